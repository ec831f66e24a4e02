// SPDX-License-Identifier: BSL-1.0
// A text of a space, with its marks, cursors and undo. replica.d.ts describes it.
import { brought, follow, taken } from "./marks.js";
import { MarkCopy } from "./replica_marks.js";
import { position, string } from "./replica_module.js";
import { SharedObject } from "./replica_objects.js";

/**
 * @typedef {import("./text.js").Step} Step
 * @typedef {import("./marks.js").Cut} Cut
 * @typedef {import("./replica.js").Text} Text
 * @typedef {import("./replica.js").TextChange} TextChange
 * @typedef {{ all: import("./replica_objects.js").Presence, person: () => string, at?: SharedText }} Cursors A page has one, in the text `at`.
 */

const typing_pause = 1000;  // ms that end a step of undo

/** @type {(value: string, step: Step) => string} */
const edited = (value, [at, removed, inserted]) => value.slice(0, at) + inserted + value.slice(at + removed);

/** Many steps copy only the pieces that they touch. @type {(value: string, steps: Step[]) => string} */
function edited_by_all(value, steps) {
  if (steps.length < 4) return steps.reduce(edited, value);
  const size = 4096, pieces = Array.from({ length: Math.floor(value.length / size) + 1 }, (_, index) => value.slice(index * size, (index + 1) * size));
  for (const step of steps) {
    let [at, removed, inserted] = step, index = 0;
    while (at > pieces[index].length) at -= pieces[index++].length;
    do {
      const here = Math.min(removed, pieces[index].length - at);
      pieces[index] = edited(pieces[index], [at, here, inserted]);
      [at, removed, inserted, index] = [0, removed - here, "", index + 1];
    } while (removed > 0);
  }
  return pieces.join("");
}

export class SharedText extends SharedObject {
  #value = "";
  #marks = new MarkCopy();
  /** @type {Map<EventTarget, TextChange[]>} what each call of `track` has yet to hear of */
  #trackers = new Map();
  /** @type {Cut | undefined} */
  #cut_out;
  #cursors;
  #whole;
  #reverting = false;
  #held = false;
  #within_step = false;  // whether the running update has begun its step of undo
  #typed_at = -Infinity;  // Infinity during a composition, whose unfinished letters undo must not bring back

  /**
   * @param {import("./replica_driver.js").Driver} driver
   * @param {string} name or the path within `whole`
   * @param {Cursors} cursors
   * @param {import("./replica_document.js").JsonDocument} [whole]
   */
  constructor(driver, name, cursors, whole) {
    super(driver, whole ? "inner_text" : "text", name, whole?.handle);
    this.#whole = whole;
    this.#cursors = cursors;
  }

  /** @type {SharedObject["write"]} */
  write(...given) { return this.#whole?.begin_step(this), super.write(...given); }
  /** @param {() => any} writes */
  update(writes) {
    this.#whole?.begin_step(this);
    this.#within_step &&= this.driver.updating === this.owner;
    return super.update(writes);
  }

  /** Comes before each write. @param {boolean} continues whether it belongs to the last step of undo */
  #begin_step(continues) {
    const updating = this.driver.updating === this.owner;
    if (!continues && !(updating && this.#within_step)) this.driver.core.call("apply", this.handle, '{"do":"end_step"}');
    this.#within_step = updating;
  }

  end_step() {
    this.#typed_at = -Infinity;
    if (!this.#whole && !this.driver.ended) this.#begin_step(false);
  }

  /** Notes an edit, and returns whether it belongs to the same step of undo as the last one. */
  types_on() {
    const now = performance.now(), last = this.#typed_at;
    this.#typed_at = this.#held ? Infinity : now;
    return now - last < typing_pause;
  }

  announce() { for (const type of ["people", "marks"]) this.driver.post(this, new Event(type)); }

  /** @param {boolean} own */
  refresh(own) { super.refresh(own), this.announce(); }

  /** @type {SharedObject["receive"]} */
  receive([news, ranges], own) {
    /** @type {Step[]} */
    const steps = typeof news !== "string" ? news : news === this.#value ? [] : [[0, this.#value.length, news]];
    /** @type {TextChange[]} */
    const changes = steps.map(([at, removed, { length }]) => ({ at, removed, inserted: length, formatted: false }));
    for (const [at, end] of typeof news === "string" ? [[0, news.length]] : ranges) changes.push({ at, removed: end - at, inserted: end - at, formatted: true });
    this.#marks.note(this.#value.length, changes);
    this.#value = edited_by_all(this.#value, steps);
    for (const [target, earlier] of this.#trackers) this.#trackers.set(target, earlier.concat(changes)), this.driver.post_first(target, new Event("change"));
    if (steps.length === 0) return undefined;
    if (!this.#reverting) return own ? { steps: [], own: steps } : { steps, own: [] };
    return { steps, own: [], cursor: steps.reduce((end, [at, removed, inserted]) => Math.max(end, at + removed) - removed + inserted.length, 0) };
  }

  /** A text within a document follows only for a listener, because it then takes time for each change of the document. */
  #has_copy() { return (!this.#whole || this.driver.followed.has(this.handle)) && this.follow(); }

  get value() { return this.#has_copy() ? this.#value : this.ask({}); }
  get marks() { return this.#has_copy() ? this.#marks.all(this.#value.length, (from, to) => this.marks_in(from, to)) : this.marks_in(0, 2 ** 31 - 1); }
  /** @type {Text["marks_in"]} */
  marks_in(from, to) {
    const found = this.ask({ ask: "spans", from: position(from), to: position(to) }), all = [];
    for (let at = 0; at < found.length; at += 5) all.push({ from: found[at], to: found[at + 1], name: found[at + 2], value: found[at + 3], grows: found[at + 4] });
    return all;
  }

  /** @type {Text["track"]} */
  track(listener) {
    if (this.#whole) throw new TypeError("a text within a document has no marks to track: use the function text of the space");
    if (!this.follow()) throw new Error("track cannot begin within an update of its text");
    const target = new EventTarget(), release = this.bind();
    this.#trackers.set(target, []);
    target.addEventListener("change", () => {
      const changes = this.#trackers.get(target)?.splice(0) ?? [];
      if (changes.length !== 0) listener(changes);
    });
    return () => (this.#trackers.delete(target), release());
  }

  get others() {
    return this.driver.ended ? [] : [...this.#cursors.all.others].flatMap(([key, each]) => {
      const found = each?.text === this.name && each.within === this.#whole?.name && this.ask({ ask: "positions", anchors: each.anchors ?? null });
      return found ? { key, name: String(each.name), from: found[0], to: found[1] } : [];
    });
  }

  /** @type {Text["edit"]} */
  edit(at, removed, inserted = "", { marks } = {}) {
    const text = string("the inserted text", inserted);
    if (!this.#whole) this.#begin_step(this.types_on());
    if (!marks) return void this.write("write", text, "", position(at), position(removed));
    this.carry_out({ do: "edit", at: position(at), count: position(removed), text, marks: marks.map(({ name, value, grows }) => ({ name, value, grows })) });
  }

  /** @param {Step[]} steps */
  apply(steps, { moves = false } = {}) {
    if (steps.length === 1 && !moves) return this.edit(...steps[0]);
    // All steps are checked before the first one, and words that one removes and another inserts keep their marks.
    let { value } = this;
    const marks = structuredClone(this.marks), cuts = moves && this.#cut_out ? [this.#cut_out] : [];
    /** @type {any[]} */
    const pastes = [];
    for (const step of steps) {
      const [at, removed, inserted] = [position(step[0]), position(step[1]), string("the inserted text", step[2])];
      if (at + removed > value.length || [at, at + removed].some((place) => /[\uDC00-\uDFFF]/.test(value[place] ?? "")))
        throw new RangeError(`the step from ${at} to ${at + removed} does not fit a text of ${value.length} units, or splits a character`);
      const cut = removed !== 0 && taken(value, marks, step);
      if (cut) cuts.unshift(cut);
      if (cut && moves && inserted === "") this.#cut_out = cut;
      for (const each of [...marks, ...pastes]) follow(each, step);
      if (inserted) pastes.push({ from: at, to: at + inserted.length, cut });
      value = edited(value, step);
    }
    this.update(() => {
      for (const step of steps) this.edit(...step);
      for (const { from, to, cut } of pastes) {
        for (const each of brought(cuts.filter((other) => other !== cut), value.slice(from, to), from)) this.carry_out({ do: "mark", ...each });
      }
    });
  }

  /** @type {(from: number, to: number, name: string, options?: { value?: string | null, grows?: boolean, joins?: boolean }) => void} */
  mark(from, to, name, { value = "", grows = false, joins = false } = {}) {
    if (!joins) this.#typed_at = -Infinity;
    if (!this.#whole) this.#begin_step(joins);
    this.carry_out({ do: "mark", from: position(from), to: position(to), name, value, grows });
  }
  /** @type {(from: number, to: number, name: string, options?: { joins?: boolean }) => void} */
  unmark(from, to, name, options) { this.mark(from, to, name, { ...options, value: null }); }

  snapshot() { return this.ask({ ask: "snapshot" }); }
  /** @type {Text["difference"]} */
  difference(before, after) { return this.ask({ ask: "difference", before, after }); }
  /** @type {Text["restore"]} */
  restore(version) {
    this.hold(false), this.end_step();
    this.carry_out({ do: "restore", version });
  }

  get can_undo() { return !this.driver.ended && this.ask({ ask: "history" }).can_undo; }
  get can_redo() { return !this.driver.ended && this.ask({ ask: "history" }).can_redo; }
  undo() { this.#revert("undo"); }
  redo() { this.#revert("redo"); }
  /** @param {string} what */
  #revert(what) {
    this.hold(false);
    this.#reverting = true;
    try {
      this.carry_out({ do: what });
    } finally {
      this.#reverting = false;
    }
  }

  /** @type {(from: number, to: number) => void} */
  select(from, to) {
    if (this.driver.ended) return;
    const { length } = this.value, within = (/** @type {number} */ place) => Math.min(position(place), length);
    const anchors = this.ask({ ask: "anchors", from: within(from), to: within(to) });
    this.#cursors.all.set({ text: this.name, within: this.#whole?.name, name: this.#cursors.person(), anchors });
    this.#cursors.at = this;
  }

  /** @param {boolean} held */
  hold(held) {
    if (this.driver.ended) return;
    held ? this.follow() : this.#end_composition();
    this.#held = Boolean(held);
    this.driver.core.call("apply", this.handle, JSON.stringify({ do: "hold", held: this.#held }));
    this.driver.refresh();
  }

  #end_composition() { [this.#held, this.#typed_at] = [false, Math.min(this.#typed_at, performance.now())]; }

  close() {
    super.close();
    if (!this.driver.followed.has(this.handle)) this.#end_composition();  // the module has ended the hold
  }

  bind() {
    let bound = true;
    this.opened();
    return () => {
      if (!bound) return;
      bound = false;
      if (this.#cursors.at === this) this.#cursors.all.clear();
      this.close();
    };
  }
}

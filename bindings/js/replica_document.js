// SPDX-License-Identifier: BSL-1.0
// A JSON document of a space, with its undo history. replica.d.ts describes it.
import { assign, copy, creation, replacement, with_copies } from "./replica_copies.js";
import { json_of, position, string, whole_key } from "./replica_module.js";
import { SharedObject } from "./replica_objects.js";
import { SharedText } from "./replica_text.js";
import { DocumentValue } from "./replica_value.js";

export class JsonDocument extends SharedObject {
  #value = new DocumentValue();
  /** @type {DocumentValue | undefined} the value within `update`, where the module has no news */
  #draft;
  #wants_history = false;
  /** @type {{ turn: number, text?: SharedText }} the last step of undo, or the turn -1 before the first one */
  #step = { turn: -1 };
  /** @type {Map<string, SharedText>} by their stable paths */
  #texts = new Map();
  #cursors;

  /** @param {import("./replica_driver.js").Driver} driver @param {string} name @param {() => import("./replica_text.js").Cursors} cursors */
  constructor(driver, name, cursors) {
    super(driver, "document", name);
    this.#cursors = cursors;
  }

  /** @type {SharedObject["receive"]} */
  receive(patch, own) {
    if (!patch?.length) return undefined;
    for (const each of patch) this.#value.apply(each);
    return { patch, own };
  }
  /** @type {SharedObject["write"]} */
  write(...given) { return this.begin_step(), super.write(...given); }
  /** @param {() => any} writes */
  update(writes) { return this.begin_step(), super.update(writes); }
  /** Comes before each write. A step of undo lasts for one turn of the driver, or as long as the typing in one text. @param {SharedText} [text] */
  begin_step(text) {
    const { turns, core, ended, updating } = this.driver, step = this.#step;
    if (!this.#wants_history || ended || updating !== undefined) return;  // a history that began within an update would miss its failure
    if (step.turn === -1) core.call("apply", this.handle, '{"do":"remember"}');
    const types_on = text?.types_on() && text === step.text;
    if (step.turn !== turns && !types_on) core.call("apply", this.handle, '{"do":"begin_step"}'), step.text = undefined;
    if (text) step.text = text;
    step.turn = turns;
  }

  /** A missing parent becomes an object, which would hide a list that has not arrived yet. Throws if the path suggests one. @param {string} path */
  #refuse_guess(path) {
    if (!this.driver.status.ready && /\/(\d{1,3}(\/|$)|-\/)/.test(path)) this.ask({ ask: "stable", path: path.replace(/\/-$/, ""), partly: true });
  }

  #current_draft() {
    if (!this.#draft) queueMicrotask(() => (this.#draft = undefined));
    this.#draft ??= new DocumentValue();
    for (const each of this.ask({ ask: "draft" })) this.#draft.apply(each);
    return this.#draft;
  }

  get value() { return this.follow() ? this.#value.snapshot : this.#current_draft().intact; }
  get(path = "") {
    if (!string("a path", path).includes("/~@") && this.follow()) return this.#value.get(path);
    return this.ask({ ask: "kind", path }).kind === "absent" ? undefined : this.ask({ ask: "value", path });
  }
  copy(path = "") { return copy(this, { path }); }
  /** @param {string | object} place */
  stable(place) {
    if (typeof place !== "object" || place === null) return this.ask({ ask: "stable", path: place });
    if (!this.follow() && this.#draft?.has(place)) return this.#current_draft().stable(place, (path) => this.ask({ ask: "stable", path }));
    if (!this.#value.has(place))
      throw new TypeError(`stable cannot find this object in a list of '${this.name}'. It takes no copy, and no element that an earlier update has read. ` +
        "Pass a path, or read the element from value again");
    return this.#value.stable(place, (path) => this.ask({ ask: "stable", path, seen: true }));
  }
  /** @type {(path: string, value: any) => void} */
  set(path, given) {
    this.#refuse_guess(string("a path", path));
    const { value, as } = typeof given === "object" ? replacement(this, { path }, given) : { value: given };
    as ? this.carry_out({ do: "set", path, value, as, keep: true }) : this.write("write", whole_key(path), json_of(value));
  }
  /** @type {(path: string, value: any, before?: any) => void} */
  assign(path, value, before) { this.#refuse_guess(string("a path", path)), assign(this, { path }, value, before); }
  /** @type {(path: string, value: any) => void} */
  set_default(path, value) { this.#refuse_guess(string("a path", path)), this.carry_out({ do: "set_default", path, ...creation(value) }); }
  /** @type {(path: string, value: any) => void} */
  insert(path, value) { this.carry_out({ do: "insert", path, ...creation(value) }); }
  /** @type {(path: string, to: number) => void} */
  move(path, to) { this.carry_out({ do: "move", path, to: position(to) }); }
  /** @param {string} path */
  delete(path) { this.carry_out({ do: "erase", path }); }
  /** @param {string} path */
  add(path, by = 1) { this.#refuse_guess(string("a path", path)), this.carry_out({ do: "add", path, by }); }
  /** @param {object[]} patch */
  patch(patch) { this.carry_out({ do: "patch", patch: with_copies(patch, true) }); }

  /** @param {string} path */
  text(path) {
    const stable = this.ask({ ask: "stable", path: string("a path", path), partly: true });
    const found = this.#texts.get(stable) ?? new SharedText(this.driver, stable, this.#cursors(), this);
    this.#texts.set(stable, found), this.remember();
    return found.opened();
  }

  remember() { this.#wants_history = true; }
  get can_undo() { return !this.driver.ended && this.ask({ ask: "history" }).can_undo; }
  get can_redo() { return !this.driver.ended && this.ask({ ask: "history" }).can_redo; }
  undo() { this.carry_out({ do: "undo" }); }
  redo() { this.carry_out({ do: "redo" }); }
}

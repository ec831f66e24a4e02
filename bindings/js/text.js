// SPDX-License-Identifier: BSL-1.0
// A text of the node in a web page; see hearsay.js.
"use strict";

import { differences } from "./difference.js";
import { at_ends, brought, covered, follow, taken } from "./marks.js";
import { identities, outside_of, runs_of, steps_between } from "./runs.js";

const longest_wait = 60_000;  // for a node that lacks what the page has edited

const characters = (text) => text.length - (text.match(/[\uDC00-\uDFFF]/g)?.length ?? 0);
/** Replaces each half of a character by U+FFFD. */
export const well_formed = (text) => text.replace(/\p{Surrogate}/gu, "\ufffd");

// The position behind all that some steps have changed.
const behind = (steps) => steps.reduce((end, [at, removed, inserted]) => Math.max(end - removed, at) + inserted.length, 0);

// A step that splits no character of a text, and inserts no half of one.
function whole(value, [at, removed, inserted]) {
  if (!(Number.isInteger(at) && Number.isInteger(removed) && at >= 0 && removed >= 0))
    throw new RangeError(`An edit needs a position and a count that are whole numbers from 0, not ${at} and ${removed}.`);
  at = Math.min(at, value.length);
  removed = Math.min(removed, value.length - at);
  const inside = (place) => value.codePointAt(place - 1) > 0xffff;
  if (inside(at + removed)) inserted += value[at + removed++];
  if (inside(at)) [at, removed, inserted] = [at - 1, removed + 1, value[at - 1] + inserted];
  return [at, removed, well_formed(inserted)];
}

/**
 * A text that many people edit at once. Positions are those of JavaScript strings.
 *
 * The text consists of pieces. Each is in one or more layers: the text of the node (`node`), the same with the changes that were
 * sent (`sent`), and the text of this page (`here`). A page sends its changes when the node has confirmed the last ones.
 *
 * Events: "change", with `detail.steps` for changes by others and `detail.own` for those of this page, "people", when cursors have
 * moved, and "marks".
 */
export class Text extends EventTarget {
  seen = 0;           // the version of the layer `node`
  people = [];        // { key, name, from, to }, with positions in the layer `node`
  most = Infinity;    // the number of characters that the text can have
  #opened = 0;        // how often the text was opened and not closed
  #bound = new Set(); // the views that show it
  #cut_out = null;    // the words that were cut last, with their marks
  #pieces = [];
  #runs = null;       // the identities of the characters in the layer `node`, once it has arrived
  #writer = null;     // { writer, written }: the name under which this page writes, and how many characters it has written
  #identity = "";     // of that writer in runs
  #request = null;    // the changes that the node has not confirmed
  #asking = false;    // whether the node has not answered them
  #accepted = 0;      // the version with these changes, or 0 if the node lacks them
  #news = [];
  #held = false;
  #waits_until = Infinity;  // see `#must_wait`; 0 once the page has a text of this run of the node
  #undone = null;     // the id of the last request to undo or redo
  #reverts = [];      // such requests wait until the node has the marks before them. A new edit drops them, since they would hit it
  #selection = null;  // waits until the node has the edits before it
  #marks = [];        // of the node: [from, to, name, value, grows], with positions in the layer `node`
  #markings = [];     // of this page, until they are in `#marks`, with positions in the layer `here`
  #marked = null;     // the version with the first of them, or Infinity until the node has answered; null if it was not sent

  constructor(node, name, known, saved) {
    super();
    this.node = node;
    this.name = name;
    if (known) this.#pieces = [{ text: known, node: true, sent: true, here: true }];
    if (!saved) return;
    [this.seen, this.#request, this.#pieces, this.#runs, this.#markings = [], this.#marks = []] = saved;
    if (this.#request) this.#deliver();
    else queueMicrotask(() => this.#send());  // once the node knows this text
  }

  /** The number of characters that still fit. */
  get room() { return this.most - characters(this.value); }

  get value() { return this.#layer("here"); }

  /** Returns a promise that is fulfilled when the text has arrived. */
  async ready() {
    while (this.seen === 0) await new Promise((done) => this.addEventListener("change", done, { once: true }));
  }

  /** Replaces a part of the text. Half a character becomes U+FFFD. An edit that does not fit is refused, and nothing else. */
  edit(at, removed, inserted) { this.apply([[at, removed, inserted]]); }

  /**
   * Makes several edits, one after the other, or refuses all. Words that one of them removes and another inserts keep their marks. With
   * `moves`, that also holds between two calls, as for cut and paste.
   */
  apply(given, { moves = false } = {}) {
    let { value } = this;
    const room = Math.max(this.room, 0);
    const steps = given.map((each) => {
      const [at, removed, inserted] = whole(value, each);
      value = value.slice(0, at) + inserted + value.slice(at + removed);
      return [at, removed, inserted];
    });
    const more = characters(value) - characters(this.value);
    if (more > room) return this.node.refuse(`This does not fit: the text has room for ${room} more characters, not for ${more}.`, 413);

    const cuts = moves && this.#cut_out ? [this.#cut_out] : [];
    const pastes = [];
    for (const step of steps) {
      const [at, removed, inserted] = step;
      const cut = removed !== 0 && (moves || steps.length > 1) && taken(this.value, this.marks, step);
      if (cut) cuts.unshift(cut);
      if (cut && moves && inserted === "") this.#cut_out = cut;
      this.#replace(step);
      for (const each of pastes) follow(each, step);
      if (inserted) pastes.push({ from: at, to: at + inserted.length, cut });
    }
    for (const { from, to, cut } of pastes) this.#markings.push(...brought(cuts.filter((each) => each !== cut), value.slice(from, to), from));
    this.#selection = null;  // the node puts the cursor behind each change
    this.#reverts = [];
    this.#send();
    this.dispatchEvent(new CustomEvent("change", { detail: { steps: [], own: steps } }));
    this.dispatchEvent(new Event("marks"));
  }

  /** The marks, by position. */
  get marks() {
    const known = this.#marks.map(([from, to, name, value, grows]) => ({ from: this.#to("here", from, true), to: this.#to("here", to, grows), name, value, grows }));
    return covered(known, this.#markings);
  }

  /** Gives characters a mark. It is sent when the node has all of them. */
  mark(from, to, name, { value = "", grows = false, joins = false } = {}) {
    if (!(Number.isInteger(from) && Number.isInteger(to) && from >= 0 && from <= to && to <= this.value.length))
      throw new RangeError(`A mark from ${from} to ${to} is not within the text, which has a length of ${this.value.length}.`);
    if (well_formed(String(name)) !== String(name)) throw new TypeError("The name of a mark has half a surrogate pair. Cut strings between characters.");
    this.#markings.push({ from, to, name, value, grows, joins });
    this.#reverts = [];
    this.#send();
    this.dispatchEvent(new Event("marks"));
  }
  unmark(from, to, name, options) { this.mark(from, to, name, { ...options, value: null, grows: true }); }

  /** Whether there are changes that were not sent yet, and whether others are on their way. */
  get unsent() { return this.#pieces.some((each) => each.here !== each.sent); }
  get sending() { return this.#request !== null; }

  /** Takes back what was not sent yet. */
  retract() {
    const steps = [];
    let at = this.value.length;
    for (const piece of [...this.#pieces].reverse()) {
      if (piece.here) at -= piece.text.length;
      if (piece.here !== piece.sent) steps.push(piece.here ? [at, piece.text.length, ""] : [at, 0, piece.text]);
      piece.here = piece.sent;
    }
    this.#tidy();
    this.#tell(steps);
  }

  /** Undoes or repeats the last edit of this page. */
  undo() { this.#revert("undo"); }
  redo() { this.#revert("redo"); }

  /** Shows others the selection at this page. */
  async select(from, to) {
    this.#selection = this.#changed() ? { from, to, grows: from === to } : null;
    if (this.#selection || this.seen === 0) return;
    const request = () => ({ do: "select", object: this.name, at: this.seen, from: this.#to("node", from), to: this.#to("node", to) });
    await this.node.ask(request, "select " + this.name).catch(() => {});
  }

  /** Whether the page uses the text. It follows the text until that ends and the node has all changes. */
  get open() { return this.#opened !== 0 || this.#bound.size !== 0; }
  /** Counts a call of `node.text`. */
  opened() { ++this.#opened; }
  /** Ends what one call of `node.text` has begun. The changes are still sent. */
  close() {
    this.#opened = Math.max(this.#opened - 1, 0);
    this.#send();
  }
  /** The same for all calls. */
  leave() {
    this.#opened = 0;
    this.#send();
  }
  /** Keeps the text open for a view. Returns a function that ends this, and takes the cursor of this page away. */
  bind() {
    const release = () => {
      if (!this.#bound.delete(release)) return;
      if (this.open && this.#bound.size === 0) this.#hide_cursor();
      this.#send();
    };
    this.#bound.add(release);
    this.node.resume(this, true);
    this.#send();
    return release;
  }

  /** The people at other pages, with positions in the text of this page. */
  get others() {
    return this.people.filter((each) => each.key !== this.node.me)
      .map((each) => ({ ...each, from: this.#to("here", each.from), to: this.#to("here", each.to) }));
  }

  /** Keeps back the news while `held` is true, for example while a composition is unfinished. */
  hold(held) {
    this.#held = held;
    this.#read();
  }

  /** The node was restarted, and does not know what this page has seen. */
  restart() {
    this.seen = this.#accepted = 0;
    this.#news = [];
    this.#waits_until = Infinity;
    if (this.#marked !== Infinity) this.#marked = null;
    if (this.#request && !this.#asking) this.#deliver();  // its answer tells whether the changes have survived
  }

  receive(news) {
    this.#news.push(news);
    this.#read();
  }

  /** What a later page needs to send the changes. Undefined if the node has all of them. */
  save() { return this.#changed() || this.#markings.length !== 0 ? [this.seen, this.#request, this.#pieces, this.#runs, this.#markings, this.#marks] : undefined; }

  #layer(name) { return this.#pieces.filter((each) => each[name]).map((each) => each.text).join(""); }
  #changed() { return this.#request !== null || this.#pieces.some((each) => each.here !== each.node); }

  #hide_cursor() { this.node.ask({ do: "leave", object: this.name }, "leave " + this.name).catch(() => {}); }

  #replace([at, removed, inserted]) {
    const markings = at_ends(this.marks, [at, removed, inserted]);
    const from = this.#cut("here", at);
    const to = this.#cut("here", at + removed);
    for (const piece of this.#pieces.slice(from, to)) piece.here = false;
    if (inserted) this.#pieces.splice(from, 0, { text: inserted, node: false, sent: false, here: true });
    for (const each of this.#markings) follow(each, [at, removed, inserted]);
    this.#markings.push(...markings);
    this.#tidy();
  }

  #tell(steps, cursor) {
    for (const step of steps) for (const each of this.#markings.concat(this.#selection ?? [])) follow(each, step);
    this.dispatchEvent(new CustomEvent("change", { detail: { steps, own: [], cursor } }));
    this.node.dispatchEvent(new Event("progress"));
  }

  // The position in one of the layers `node` and `here` that corresponds to a position in the other one: before what only that layer
  // has at this place, or `after` it.
  #to(layer, at, after = false) {
    const from = layer === "here" ? "node" : "here";
    let found = 0;
    for (const piece of this.#pieces) {
      if (at === 0 && (!after || piece[from])) break;
      const size = piece[from] ? Math.min(at, piece.text.length) : 0;
      if (piece[layer]) found += piece[from] ? size : piece.text.length;
      if (piece[from] && size < piece.text.length) break;
      at -= size;
    }
    return found;
  }

  // The index of the piece that begins at a position of a layer. Splits a piece if necessary.
  #cut(layer, at) {
    let i = 0;
    for (; at > 0 && i < this.#pieces.length; ++i) {
      const piece = this.#pieces[i];
      if (!piece[layer]) continue;
      if (piece.text.length > at)
        this.#pieces.splice(i, 1, { ...piece, text: piece.text.slice(0, at) }, { ...piece, text: piece.text.slice(at) });
      at -= this.#pieces[i].text.length;
    }
    return i;
  }

  #tidy() {
    const kept = [];
    for (const piece of this.#pieces) {
      const last = kept.at(-1);
      if (!piece.node && !piece.sent && !piece.here) continue;
      if (last && last.node === piece.node && last.sent === piece.sent && last.here === piece.here) last.text += piece.text;
      else kept.push(piece);
    }
    this.#pieces = kept;
  }

  // Applies a step of the node. Returns the same for the text of this page. transformed in open_text.cpp has to agree with this.
  #step([at, removed, inserted]) {
    const steps = [];
    const place = (i) => this.#pieces.slice(0, i).reduce((sum, each) => sum + (each.here ? each.text.length : 0), 0);
    let i = this.#cut("node", at);
    while (i < this.#pieces.length && !this.#pieces[i].node) ++i;  // what was typed here at the same place comes first
    if (inserted) {
      steps.push([place(i), 0, inserted]);
      this.#pieces.splice(i, 0, { text: inserted, node: true, sent: true, here: true });
    }
    const from = this.#cut("node", at + inserted.length);
    for (let last = this.#cut("node", at + inserted.length + removed); last-- > from;) {
      const piece = this.#pieces[last];
      if (!piece.node) continue;
      if (piece.here) steps.push([place(last), piece.text.length, ""]);
      this.#pieces.splice(last, 1);
    }
    return steps;
  }

  // The node has the changes that were sent, or has not.
  #settle(has) {
    if (!has) this.#writer = null;
    this.#request = null;
    for (const piece of this.#pieces) {
      if (has) piece.node = piece.sent;
      else piece.sent = piece.node;
    }
  }

  #read() {
    while (this.#news.length !== 0 && !this.#held) {
      const { seen, text, runs, known, steps: entries, size, most, people, marks = [] } = this.#news[0];
      if (text !== undefined && this.#asking) return;  // until it is known whether the node has the changes
      if (this.#asking && entries?.some(([, id]) => id === this.#request?.id)) return;  // only the answer says that it has saved them
      this.#news.shift();
      if (text === undefined ? this.seen === 0 : seen <= this.seen) continue;  // the whole text is on its way, or came twice
      const steps = [];
      let cursor;
      if (text !== undefined) {
        if (this.#request && this.#accepted > seen) {  // only the node knows where the changes are now, so wait for a text with them
          this.#again();
          continue;
        }
        if (this.#must_wait(known)) continue;
        const has = this.#request !== null && this.#accepted !== 0;
        const old = this.#runs && this.#identities(has);
        this.#settle(has);
        const before = this.#layer("node");  // without identities, it is what the page has shown while it waited
        for (const step of old ? steps_between(before, old, text, identities(runs)) : differences(before, text)) steps.push(...this.#step(step));
        [this.#runs, this.#writer] = [runs, null];  // the node may lack characters of the last writer, whose dots it must not use again
      } else {
        for (const [version, id, made, [first, removed, inserted]] of entries) {
          if (version <= this.seen) continue;
          this.#runs = this.#runs.slice(0, first).concat(inserted, this.#runs.slice(first + removed));
          if (id !== "" && id === this.#request?.id) {
            this.#settle(true);
            continue;
          }
          for (const step of made) steps.push(...this.#step(step));
          if (id !== "" && id === this.#undone && made.length !== 0) cursor = this.#to("here", behind(made));
        }
      }
      this.#tidy();
      this.seen = Math.max(seen, this.seen);
      if (this.seen === seen) this.#marks = marks;
      this.people = people;
      this.most = most;
      if (this.seen === seen && this.#layer("node").length !== size) this.#again();
      if (steps.length !== 0 || text !== undefined) this.#tell(steps, cursor);
      this.dispatchEvent(new Event("people"));
      this.dispatchEvent(new Event("marks"));
      this.#send();
    }
  }

  // A node that has restarted, or another one behind the same proxy, can lack characters that this page has edited. With
  // that node's text, the erasure would be lost, and the typing misplaced. So the page keeps its own text, and asks again.
  #must_wait(known) {
    if (this.#waits_until !== 0 && known && this.#runs && this.#touches(outside_of(known))) {
      this.#waits_until = Math.min(this.#waits_until, Date.now() + longest_wait);
      if (Date.now() < this.#waits_until) {
        this.seen = 0;
        this.node.follow_later(this.name, "The node does not have the text that this page has edited yet.", 503);
        return true;
      }
      this.node.refuse("The node still lacks the text that this page has edited. The typing is kept, but check its place, and repeat your erasures and formats later.", 409);
    }
    const has_waited = ![0, Infinity].includes(this.#waits_until);
    this.#waits_until = 0;
    if (!has_waited || !this.#request) return false;
    this.#deliver();  // the text that has arrived may contain this request, which the node can tell now
    this.#again();
    return true;
  }

  // Whether this page has erased or marked a character whose identity fits, or has typed beside one.
  #touches(fits) {
    const all = identities(this.#runs);
    const before = this.#layer("node");
    const index = (at) => characters(before.slice(0, this.#to("node", at)));
    const ranges = this.#markings.map(({ from, to }) => [index(from), index(to)]);
    let next = 0;
    for (const { text, node, here } of this.#pieces) {
      const first = next;
      if (node) next += characters(text);
      if (node !== here) ranges.push(node ? [first, next] : [Math.max(first - 1, 0), first + 1]);
    }
    return ranges.some(([from, to]) => all.slice(from, to).some(fits));
  }

  // The identities of the characters in the layer `node`, or in `sent` if the node has the changes.
  #identities(has) {
    const old = identities(this.#runs);
    if (!has) return old;
    const own = identities(runs_of(this.#request, this.#identity));
    return this.#pieces.flatMap(({ text, node, sent }) => {
      const some = node || sent ? (node ? old : own).splice(0, characters(text)) : [];
      return sent ? some : [];
    });
  }

  // Asks for the whole text.
  #again() {
    this.seen = 0;
    this.node.follow();
  }

  #send() {
    if (this.#marked !== null && this.#marked <= this.seen) {
      this.#marked = null;
      this.#markings.shift();
      this.dispatchEvent(new Event("marks"));
    }
    if (this.save() || this.open) this.node.resume(this);
    else if (this.node.forget(this)) this.#hide_cursor();
    this.node.dispatchEvent(new Event("progress"));
    if (this.#request || this.#asking || this.seen === 0) return;
    if (this.#selection && this.open && !this.#changed()) this.select(this.#selection.from, this.#selection.to);
    if (this.#changed()) this.#deliver();
    else if (this.#markings.length !== 0 && this.#marked === null) this.#deliver_mark();
    else for (const what of this.#reverts.splice(0)) this.#revert(what);
  }

  // The page may send a mark twice. The second one replaces the first.
  async #deliver_mark() {
    const request = { do: "mark", object: this.name, at: this.seen, ...this.#markings[0] };
    this.#marked = Infinity;
    try {
      this.#marked = (await this.node.ask(() => request)).seen ?? 0;
    } catch (error) {
      this.#marked = error.status === 409 ? null : 0;
      if (error.status === 409) this.#again();
      else this.node.dispatchEvent(new CustomEvent("refused", { detail: Object.assign(error, { mark: this.#markings[0] }) }));
    }
    this.#send();
  }

  async #deliver() {
    this.#asking = true;
    this.#accepted = 0;
    try {
      ({ seen: this.#accepted, writer: this.#identity } = await this.node.ask(() => {
        this.#request ??= this.#changes();
        this.node.dispatchEvent(new Event("progress"));  // a later page has to send the same request
        return this.#request;
      }));
    } catch (error) {
      if (error.status === 409) {
        this.#again();
      } else {  // take back what the node does not want
        const before = this.value;
        for (const piece of this.#pieces) if (piece.node !== piece.sent) piece.here = piece.node;
        this.#settle(false);
        this.#tidy();
        this.#tell(differences(before, this.value));
        this.node.dispatchEvent(new CustomEvent("refused", { detail: error }));
      }
    }
    this.#asking = false;
    this.#read();
    this.#send();
  }

  // The edits since the last request, in the order of the text. Positions are those of the layer `node`.
  #changes() {
    const changes = [];
    let at = 0;
    for (const piece of this.#pieces) {
      piece.sent = piece.here;
      if (piece.node && !piece.sent) changes.push([at, piece.text.length, ""]);
      if (!piece.node && piece.sent) changes.push([at, 0, piece.text]);
      if (piece.node) at += piece.text.length;
    }
    const { writer, written } = this.#writer ?? { writer: this.node.new_id(), written: 0 };
    this.#writer = { writer, written: changes.reduce((sum, [, , inserted]) => sum + characters(inserted), written) };
    return { do: "edit", id: this.node.new_id(), object: this.name, at: this.seen, changes, writer, written };
  }

  #revert(what) {
    if (this.node.connected && this.#markings.some((each) => !each.joins)) return this.#reverts.push(what);
    const id = this.#undone = this.node.new_id();
    this.node.revert({ do: what, id, object: this.name }).catch((detail) => this.node.dispatchEvent(new CustomEvent("refused", { detail })));
  }
}

// SPDX-License-Identifier: BSL-1.0
// Keeps a view of ProseMirror and a text equal.
import { EditorState, PluginKey, Selection, TextSelection } from "prosemirror-state";
import { Mapping, Transform } from "prosemirror-transform";
import { DecorationSet } from "prosemirror-view";
import { kept_ranges } from "./prosemirror_alignment.js";
import { redrawn } from "./prosemirror_cursors.js";
import { Layout, replace } from "./prosemirror_layout.js";

/**
 * @typedef {import("prosemirror-model").Node} Node
 * @typedef {import("prosemirror-state").Transaction} Transaction
 * @typedef {import("./replica.js").TextChange} TextChange
 */

/** The state of the plugin has the cursors of the others. The binding's own transactions have this key as a meta. @type {PluginKey<DecorationSet>} */
export const key = new PluginKey("hearsay");
const pause = 50;  // ms until a moved cursor is sent, and until ProseMirror has read the end of a composition

/** The transaction that has made a document, until the text has its change. @type {WeakMap<Node, Transaction>} */
const origins = new WeakMap();

/** Has to hear of each transaction. @param {Transaction} tr */
export function note_transaction(tr) { if (tr.doc !== tr.before && !tr.getMeta(key)) origins.set(tr.doc, tr); }

/** The transactions that have led to a document, from `start` or as far as they are known. @param {Node} doc @param {Node} [start] */
function way_to(doc, start) {
  const all = [];
  for (let tr = origins.get(doc); tr && tr.doc !== start; tr = origins.get(tr.before)) all.unshift(tr);
  return all;
}

/** A caret stays behind its character. @param {number} at @param {TextChange[]} changes */
const moved = (at, changes) => changes.reduce((now, { at: from, removed, inserted, formatted }) =>
  (formatted || now <= from ? now : now <= from + removed ? from : now + inserted - removed), at);

/** The position behind all of these changes. @param {TextChange[]} changes */
const end_of = (changes) => changes.reduce((end, { at, removed, inserted }) => Math.max(end, at + removed) - removed + inserted, 0);

export class Binding {
  #text; #on_error; #layout; #release;
  #seen;  // the state of the view at the last update
  #ended = false;
  /** @type {any} */
  #alarm;
  /** @type {"write" | "undo" | undefined} what this binding is doing to the text */
  #doing;
  #has_shown = false;

  /** @param {import("prosemirror-view").EditorView} view @param {import("./replica.js").Text} text @param {(error: Error) => void} on_error */
  constructor(view, text, on_error) {
    const layout = this.#layout = new Layout(view.state.schema, text);
    this.view = view, this.#text = text, this.#on_error = on_error, this.#seen = view.state;
    this.#release = text.track((changes) => this.#follow(changes));
    text.addEventListener("people", this.#draw_cursors);
    const start = way_to(view.state.doc)[0]?.before ?? view.state.doc;  // the state can have edits from a time without a view
    if (layout.doc.eq(start)) layout.doc = start;
    this.#later(() => (this.#take(), this.#follow([])));  // a view takes no transaction while it is being made
  }

  update() {
    const before = this.#seen, { doc, selection } = this.#seen = this.view.state;
    if (doc !== before.doc) this.#take();
    if (selection.eq(before.selection)) return;
    if (doc === before.doc && !this.view.composing) this.#text.end_step();
    clearTimeout(this.#alarm);
    this.#alarm = setTimeout(() => this.#select(), pause);
  }

  destroy() {
    this.#ended = true, clearTimeout(this.#alarm), this.#text.removeEventListener("people", this.#draw_cursors);
    this.#release(), this.#text.hold(false);
  }

  /** A change beside an unfinished composition would end it. @param {boolean} composing */
  hold(composing) { composing ? this.#text.hold(true) : setTimeout(() => this.#ended || this.view.composing || this.#text.hold(false), pause); }

  /** Undoes or repeats a step, and puts the caret there. @param {"undo" | "redo"} what */
  revert(what) {
    this.#take(), this.#text.hold(false);
    this.#attempt("undo", () => this.#text[what]());
  }

  /** @param {() => void} work */
  #later(work) { queueMicrotask(() => this.#ended || work()); }

  /** @param {Error} error */
  #report(error) { queueMicrotask(() => this.#on_error(error)); }

  /** @param {"write" | "undo"} what @param {() => void} work */
  #attempt(what, work) {
    this.#doing = what;
    try {
      work();
    } catch (error) {
      this.#report(/** @type {Error} */ (error));
    } finally {
      this.#doing = undefined;
    }
  }

  /**
   * Whether the view has edits that the text lacks. What plugins append to a change of others, or to the start, waits for the user's next edit.
   * Otherwise each editor would add its own trailing paragraph. So does an id that a plugin gives to the empty paragraph of a text that has yet to arrive.
   */
  #has_edits() {
    return way_to(this.view.state.doc, this.#layout.doc).some((tr) => {
      const root = tr.getMeta("appendedTransaction"), cause = root ?? tr;
      if (this.#layout.is_empty && cause.getMeta("addToHistory") === false && tr.doc.nodeSize === this.#layout.doc.nodeSize) return false;
      return !root || (this.#has_shown && !root.getMeta(key));
    });
  }

  /** The position in the text for one in the view, which can have what plugins have appended. @param {number} pos */
  #in_text(pos) {
    const appended = new Mapping(way_to(this.view.state.doc, this.#layout.doc).flatMap((tr) => tr.mapping.maps));
    return this.#layout.in_text(appended.invert().map(pos));
  }

  /** Writes the edits that the text lacks. */
  #take() {
    const layout = this.#layout, text = this.#text, { doc, selection } = this.view.state, transactions = way_to(doc, layout.doc);
    // Without steps from the document that the text holds, the view has another one, such as its initial content. The text replaces that.
    if ((transactions[0]?.before ?? doc) !== layout.doc) return this.#later(() => this.#follow([]));
    if (!this.#has_edits()) return;
    if (/** @type {any} */ (text).driver.updating !== undefined) return this.#later(() => this.#take());  // the layout cannot follow within an update
    const kept = kept_ranges(transactions.flatMap((tr) => tr.mapping.maps));
    const is_typing = this.view.composing ||
      (kept.length > 1 && layout.edited_textblock(doc) && selection.empty && !transactions.some((tr) => ["paste", "cut", "drop"].includes(tr.getMeta("uiEvent"))));
    this.#attempt("write", () => {
      if (!is_typing) text.end_step();
      layout.write(doc, kept);
      if (!is_typing) text.end_step();
    });
    origins.delete(doc);
    if (this.view.state.doc === doc && layout.doc !== doc) this.#follow([], selection);  // the text has refused the change, or holds it in another form
  }

  /** Shows the text. @param {TextChange[]} changes @param {Selection} [stays] */
  #follow(changes, stays) {
    const layout = this.#layout, { state } = this.view, { selection, tr } = state, doing = this.#doing, reverts = doing === "undo";
    this.#doing = undefined;  // listeners can make further edits
    if (doing === "write") {
      layout.follow(changes, new Transform(layout.doc));
      if (layout.doc.eq(state.doc)) layout.doc = state.doc;
      return;
    }
    if (this.#has_edits()) this.#report(new Error("the editor has taken an edit back, because it did not show the current text when that edit was made"));
    this.#has_shown = true;
    const carets = selection instanceof TextSelection ? [selection.anchor, selection.head].map((pos) => this.#in_text(pos)) : [];
    const is_behind = selection.from > layout.doc.content.size && carets[0] === undefined;  // in a paragraph that a plugin has appended
    if (tr.doc !== layout.doc) replace(tr, 0, tr.doc.content, layout.doc.content);
    layout.follow(changes, tr);

    const select = (/** @type {number[]} */ [anchor, head = anchor]) => {
      const [$anchor, $head] = [anchor, head].map((pos) => tr.doc.resolve(Math.min(pos, tr.doc.content.size)));
      if (tr.selection.anchor !== anchor || tr.selection.head !== head) tr.setSelection(TextSelection.between($anchor, $head));
    };
    const edits = changes.filter((each) => !each.formatted);
    if (reverts && edits.length !== 0) select([layout.in_document(end_of(edits))]), tr.scrollIntoView();
    else if (stays instanceof TextSelection) select([stays.anchor, stays.head]);
    else if (changes.length !== 0 && carets.length !== 0 && carets.every((at) => at !== undefined)) select(carets.map((at) => layout.in_document(moved(at, changes))));
    if (state.storedMarks) tr.setStoredMarks(state.storedMarks);
    this.#dispatch(tr, redrawn(this.#people(), tr.doc, key.getState(state)?.map(tr.mapping, tr.doc) ?? DecorationSet.empty));

    const { doc, tr: next } = this.view.state;
    if (is_behind && !reverts && doc.content.size > layout.doc.content.size) this.#dispatch(next.setSelection(Selection.atEnd(doc)));
  }

  /** @param {Transaction} tr @param {DecorationSet} [cursors] */
  #dispatch(tr, cursors) {
    const { view } = this, { state } = view;
    if (view.isDestroyed) return;
    view.dispatch(tr.setMeta(key, { cursors }).setMeta("addToHistory", false).setMeta("preventAutolink", true));
    // A plugin that limits the length, for example, cannot refuse what others have written.
    if (view.state === state && tr.docChanged && state.applyTransaction(tr).transactions.length === 0)
      view.updateState(EditorState.create({ doc: tr.doc, selection: tr.selection, plugins: state.plugins }));
  }

  #people() { return this.#text.others.map((each) => ({ ...each, from: this.#layout.in_document(each.from), to: this.#layout.in_document(each.to) })); }

  #draw_cursors = () => {
    const { state, composing } = this.view;
    const cursors = !composing && redrawn(this.#people().filter(({ to }) => to <= state.doc.content.size), state.doc, key.getState(state) ?? DecorationSet.empty);
    if (cursors) this.#dispatch(state.tr, cursors);
  };

  #select() {
    const { $from, $to } = this.view.state.selection, { from, to } = TextSelection.between($from, $to), { value } = this.#text;
    const [start, end] = [from, to].map((pos) => this.#in_text(pos)).map((at) => at !== undefined && /[\uDC00-\uDFFF]/.test(value[at] ?? "") ? at - 1 : at);
    if (end !== undefined) this.#text.select(start ?? end, end);
  }
}

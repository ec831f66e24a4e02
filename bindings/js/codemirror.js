// SPDX-License-Identifier: BSL-1.0
// Edits a text of a node in CodeMirror 6, with its marks, the cursors of the others, and undo of one's own steps.
//
//     new EditorView({ parent: document.body, extensions: shared(node.text("note")) });
import { EditorSelection, EditorState, Prec, Transaction } from "@codemirror/state";
import { Decoration, EditorView, RectangleMarker, ViewPlugin, keymap, layer } from "@codemirror/view";
import { difference, try_edit } from "./difference.js";
import { colour_of } from "./field.js";

/** @typedef {import("./text.js").PlainText} Text */
/** @typedef {import("./text.js").Step} Step */
/** @typedef {import("./codemirror.js").Style} Style */

const pause = 50;  // ms until a moved cursor is sent
const moving = ["delete.cut", "input.paste", "input.drop", "move"];  // kinds of transactions

/** @type {Style} */
const by_name = ({ name }) => ({ class: "hearsay-" + name.split(" ")[0] });

/** @param {Text} text */
export function shared(text, { style = by_name } = {}) {
  const undo = () => (text.undo(), true);
  const redo = () => (text.redo(), true);
  return [
    EditorState.lineSeparator.of("\n"),  // so that a \r keeps its position
    EditorView.clipboardInputFilter.of((pasted) => pasted.replace(/\r\n?/g, "\n")),
    ViewPlugin.define((view) => new Binding(view, text, style), { decorations: (binding) => binding.decorations }),
    // In a layer, because an element between two letters would let the line wrap there.
    layer({ above: true, class: "hearsay-cursors", update: () => true, markers: (view) => cursors(view, text) }),
    Prec.highest([
      keymap.of([{ key: "Mod-z", run: undo, shift: redo }, { key: "Mod-y", run: redo }]),
      EditorView.domEventHandlers({
        beforeinput: ({ inputType }) => (inputType === "historyUndo" && undo()) || (inputType === "historyRedo" && redo()),
      }),
    ]),
    theme,
  ];
}

/** When an input method replaces one emoji by another, CodeMirror reports only the half that differs. @type {(before: string, from: number, to: number, inserted: string) => Step} */
function whole_characters(before, from, to, inserted) {
  if (/^[\uDC00-\uDFFF]/.test(inserted) && /[\uDC00-\uDFFF]/.test(before[from] ?? "")) inserted = before[--from] + inserted;
  if (/[\uD800-\uDBFF]$/.test(inserted) && /[\uDC00-\uDFFF]/.test(before[to] ?? "")) inserted += before[to++];
  return [from, to - from, inserted];
}

/** Keeps a view and a text equal. */
class Binding {
  decorations = Decoration.none;
  #end = new AbortController();
  #alarm = 0;
  #equal;  // whether the view shows the text
  #taking = false;  // whether the view is the source of the edit that the text reports
  #release;

  /** @param {EditorView} view @param {Text} text @param {Style} style */
  constructor(view, text, style) {
    this.view = view;
    this.text = text;
    this.style = style;
    this.#equal = view.state.doc.toString() === text.value;
    this.#release = text.bind();
    const { signal } = this.#end;
    text.addEventListener("change", ({ detail }) => this.#taking || this.#receive([...detail.steps, ...detail.own], detail.cursor), { signal });
    text.addEventListener("marks", () => this.#show_soon(), { signal });  // also when people have moved
    // A change beside an unfinished composition would double it. CodeMirror reads its result a moment after its end.
    const release = () => window.setTimeout(() => view.compositionStarted && view.hasFocus || text.hold(false), pause);
    view.contentDOM.addEventListener("blur", release, { signal });
    queueMicrotask(() => {  // on Android, CodeMirror makes an EditContext after its plugins, which gets these events instead
      const { editContext } = /** @type {{ editContext?: EventTarget }} */ (view.contentDOM);
      const source = editContext ?? view.contentDOM;
      source.addEventListener("compositionstart", () => text.hold(true), { signal });
      source.addEventListener("compositionend", release, { signal });
    });
    this.#show_soon();
  }

  /** @param {import("@codemirror/view").ViewUpdate} update */
  update(update) {
    for (const each of update.transactions) {
      if (!each.docChanged || each.annotation(Transaction.remote) || !this.#equal) continue;
      /** @type {Step[]} */
      const steps = [];
      each.changes.iterChanges((from, to, _, __, inserted) => steps.unshift(whole_characters(this.text.value, from, to, inserted.toString())));
      this.#taking = true;
      try_edit(this.text, steps, moving.some((kind) => each.isUserEvent(kind)));
      this.#taking = false;
    }
    this.#equal = update.state.doc.toString() === this.text.value;
    if (!this.#equal) this.#show_soon();  // an edit did not fit, or had half a character
    this.decorations = this.#equal ? this.#draw() : this.decorations.map(update.changes);
    if (update.selectionSet || update.focusChanged) this.#select_soon();
  }

  destroy() {
    this.#end.abort();
    clearTimeout(this.#alarm);
    this.text.hold(false);
    this.#release();
  }

  /** @param {Step[]} steps @param {number} [cursor] */
  #receive(steps, cursor) {
    const { state } = this.view;
    const spec = (/** @type {Step} */ [from, removed, insert]) => ({ changes: { from, to: from + removed, insert }, sequential: true });
    const specs = this.#equal ? steps.map(spec) : [];
    const shown = state.update(...specs, { filter: false }).newDoc.toString();
    if (shown !== this.text.value) specs.push(spec(difference(shown, this.text.value)));
    this.view.dispatch(...specs, {
      annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)], sequential: true, filter: false,
      ...cursor !== undefined && { selection: { anchor: cursor }, scrollIntoView: true },
    });
  }

  // A view takes no transaction during an update.
  #show_soon() { queueMicrotask(() => this.#end.signal.aborted || this.#receive([])); }

  #select_soon() {
    clearTimeout(this.#alarm);
    this.#alarm = window.setTimeout(() => {
      const { from, to } = this.view.state.selection.main;
      this.text.select(from, to);
    }, pause);
  }

  #draw() {
    const { marks, others } = this.text;
    const all = marks.flatMap((mark) => {
      const look = this.style(mark);
      return look ? Decoration.mark(look).range(mark.from, mark.to) : [];
    });
    for (const { key, from, to } of others) {
      const style = `--person: ${colour_of(key)}`;
      if (from < to) all.push(Decoration.mark({ class: "hearsay-selection", attributes: { style } }).range(from, to));
    }
    return Decoration.set(all, true);
  }
}

/** The cursors of the others that are within the viewport. @param {EditorView} view @param {Text} text */
function cursors(view, text) {
  const { doc } = view.state;
  return text.others.filter(({ to }) => to <= doc.length).flatMap(({ key, name, from, to }) => {
    const place = doc.sliceString(Math.max(to - 8, 0), to) + (to - from);
    return RectangleMarker.forRange(view, "", EditorSelection.cursor(to)).map((box) => new Cursor(key, name, place, box));
  });
}

/** The cursor of another person. Their name covers the line above, so it shows only for a moment at each new place. */
class Cursor {
  /** @param {string} key @param {string} name @param {string} place @param {RectangleMarker} box */
  constructor(key, name, place, { left, top, height }) {
    this.name = name;
    this.place = place;
    this.style = `--person: ${colour_of(key)}; left: ${left}px; top: ${top}px; height: ${height}px`;
  }
  /** @param {Cursor} other */
  eq(other) { return other.name === this.name && other.style === this.style && other.place === this.place; }
  draw() {
    const element = Object.assign(document.createElement("span"), { className: "hearsay-cursor" });
    element.style.cssText = this.style;
    element.dataset.name = this.name;
    return element;
  }
  /** Moves the element of a cursor that has only moved with its words. @param {HTMLElement} element @param {Cursor} old */
  update(element, old) {
    if (old.name !== this.name || old.place !== this.place) return false;
    element.style.cssText = this.style;
    return true;
  }
}

const theme = EditorView.baseTheme({
  ".hearsay-bold": { fontWeight: "bold" },
  ".hearsay-italic": { fontStyle: "italic" },
  ".hearsay-link": { color: "LinkText", textDecoration: "underline" },
  ".hearsay-comment": { background: "#ffc80040" },
  ".hearsay-selection": { background: "color-mix(in srgb, var(--person) 20%, transparent)" },
  ".hearsay-cursors": { pointerEvents: "none" },
  ".hearsay-cursor": { marginLeft: "-1px", borderLeft: "2px solid var(--person)" },
  ".hearsay-cursor::after": {
    content: "attr(data-name)", position: "absolute", left: "-2px", bottom: "100%", padding: "0 .35em", borderRadius: "3px 3px 3px 0",
    background: "var(--person)", color: "light-dark(#fff, #000)", font: "600 .7rem/1.3 system-ui, sans-serif", whiteSpace: "nowrap",
    pointerEvents: "none", animation: "hearsay-fade .3s 2s forwards",
  },
  "@keyframes hearsay-fade": { to: { opacity: 0 } },
});

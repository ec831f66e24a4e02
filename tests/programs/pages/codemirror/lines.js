// SPDX-License-Identifier: BSL-1.0
// The first line is the title. A line that begins with "# " is a heading, and one with "- " an item of a list.
import { StateField } from "@codemirror/state";
import { Decoration, EditorView, keymap } from "@codemirror/view";

/** @param {import("@codemirror/state").Text} doc */
function decorate(doc) {
  const all = [Decoration.line({ class: "title" }).range(0)];
  for (let number = 2; number <= doc.lines; ++number) {
    const { from, text } = doc.line(number);
    if (!/^[#-] /.test(text)) continue;
    all.push(Decoration.line({ class: text[0] === "#" ? "heading" : "item" }).range(from), Decoration.mark({ class: "sign" }).range(from, from + 2));
  }
  return Decoration.set(all);
}

/** A new line after an item is an item. An empty one ends the list. @param {EditorView} view */
function continue_list(view) {
  const { main } = view.state.selection;
  const { from, to, text } = view.state.doc.lineAt(main.from);
  if (!text.startsWith("- ") || main.from < from + 2) return false;
  view.dispatch(text === "- " ? { changes: { from, to } } : view.state.replaceSelection("\n- "), { userEvent: "input", scrollIntoView: true });
  return true;
}

/** @param {EditorView} view */
export function toggle_heading(view) {
  const { from, text, number } = view.state.doc.lineAt(view.state.selection.main.head);
  if (number === 1) return;
  const changes = view.state.changes({ from, to: /^[#-] /.test(text) ? from + 2 : from, insert: text.startsWith("# ") ? "" : "# " });
  view.dispatch({ changes, selection: view.state.selection.map(changes, 1) });
}

export const lines = [
  StateField.define({
    create: (state) => decorate(state.doc),
    update: (old, change) => change.docChanged ? decorate(change.newDoc) : old,
    provide: (field) => EditorView.decorations.from(field),
  }),
  keymap.of([{ key: "Enter", run: continue_list }]),
];

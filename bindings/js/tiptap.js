// SPDX-License-Identifier: BSL-1.0
// Edits a text of a space in Tiptap. tiptap.d.ts describes it.
import { Extension } from "@tiptap/core";
import { read, redo, shared as plugin_for, undo } from "./prosemirror.js";
import { key, note_transaction } from "./prosemirror_binding.js";

/** @type {typeof import("./tiptap.js").shared} */
export function shared(text, { on_error = console.warn } = {}) {
  /** @type {WeakMap<object, import("prosemirror-state").Plugin>} An editor asks for its plugins at each mount. */
  const plugins = new WeakMap();

  /** Tiptap must not dispatch its own transaction afterwards, which has the old document. @type {(command: import("prosemirror-state").Command) => () => import("@tiptap/core").Command} */
  const as_command = (command) => () => ({ editor, tr, dispatch }) => {
    if (dispatch) queueMicrotask(() => tr.docChanged && on_error(new Error("a chain with undo or redo drops its other edits: run these in a chain of their own")));
    return tr.setMeta("preventDispatch", true), command(editor.state, dispatch);
  };

  return Extension.create({
    name: "hearsay",
    priority: 1000,  // its keys come before those of the StarterKit's history
    onBeforeCreate() { this.editor.options.content = /** @type {any} */ (read(this.editor.schema, text)); },
    onTransaction({ transaction }) { if (!key.get(this.editor.state)) note_transaction(transaction); },  // an editor has no plugins before its first mount
    addProseMirrorPlugins() {
      const plugin = plugins.get(this.editor) ?? plugin_for(text, { on_error });
      return plugins.set(this.editor, plugin), [plugin];
    },
    // Of two commands with one name, the one with the lower priority counts.
    addExtensions: () => [Extension.create({ name: "hearsayUndo", priority: 1, addCommands: () => ({ undo: as_command(undo), redo: as_command(redo) }) })],
  });
}

// SPDX-License-Identifier: BSL-1.0
// Edits a text of a space in Tiptap. tiptap.d.ts describes it.
import { Extension } from "@tiptap/core";
import { read, redo, shared as plugin_for, undo } from "./prosemirror.js";

/** Tiptap must not dispatch its own transaction afterwards, which has the old document. @type {(command: import("prosemirror-state").Command) => () => import("@tiptap/core").Command} */
const as_command = (command) => () => ({ editor, tr, dispatch }) => (tr.setMeta("preventDispatch", true), command(editor.state, dispatch));

/** @type {typeof import("./tiptap.js").shared} */
export function shared(text, options) {
  /** @type {WeakMap<object, import("prosemirror-state").Plugin>} An editor asks for its plugins at each mount. */
  const plugins = new WeakMap();
  return Extension.create({
    name: "hearsay",
    priority: 1000,  // its keys come before those of the StarterKit's history
    onBeforeCreate() { this.editor.options.content = /** @type {any} */ (read(this.editor.schema, text)); },
    addProseMirrorPlugins() {
      const plugin = plugins.get(this.editor) ?? plugin_for(text, options);
      return plugins.set(this.editor, plugin), [plugin];
    },
    // Of two commands with one name, the one with the lower priority counts.
    addExtensions: () => [Extension.create({ name: "hearsayUndo", priority: 1, addCommands: () => ({ undo: as_command(undo), redo: as_command(redo) }) })],
  });
}

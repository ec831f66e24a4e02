// SPDX-License-Identifier: BSL-1.0
// Edits a text of a space in ProseMirror, and reads and writes such a text without a view. prosemirror.d.ts describes the functions.
import { keydownHandler } from "prosemirror-keymap";
import { Plugin } from "prosemirror-state";
import { DecorationSet } from "prosemirror-view";
import { by_words } from "./prosemirror_alignment.js";
import { Binding, key, note_transaction } from "./prosemirror_binding.js";
import { START, check_schema, flat_of, flat_of_version, is_marker, tokens_of } from "./prosemirror_form.js";
import { Reader } from "./prosemirror_reader.js";
import { write_blocks } from "./prosemirror_writer.js";

/** @typedef {typeof import("./prosemirror.js")} Exports */

/** @param {any} text */
function check_text(text) {
  if (typeof text?.track !== "function") throw new TypeError("hearsay/prosemirror needs a text of a replica, as in shared(space.text('body'))");
  text.track(() => {})();
}

/** @type {(what: "undo" | "redo") => import("prosemirror-state").Command} */
const revert = (what) => (state, dispatch) => key.get(state)?.spec.revert(what, dispatch !== undefined) ?? false;
export const undo = revert("undo"), redo = revert("redo");

/** @type {Exports["is_remote"]} */
export const is_remote = (tr) => tr.getMeta(key) !== undefined;

/** @type {Exports["shared"]} */
export function shared(text, { on_error = console.warn } = {}) {
  check_text(text);
  /** @type {Binding | undefined} */
  let binding;
  let in_use = false;
  return new Plugin({
    key,
    state: {
      init: (_, { schema }) => (check_schema(schema), DecorationSet.empty),
      apply: (tr, cursors) => (note_transaction(tr), tr.getMeta(key)?.cursors ?? cursors.map(tr.mapping, tr.doc)),
    },
    revert(/** @type {"undo" | "redo"} */ what, /** @type {boolean} */ really) {
      const possible = binding !== undefined && binding.view.editable && text[`can_${what}`];
      if (possible && really) binding?.revert(what);
      return possible;
    },
    props: {
      decorations: (state) => key.getState(state),
      // The keys count as handled even if there is no step, or the browser would undo what others have typed.
      handleKeyDown: keydownHandler(Object.fromEntries(Object.entries({ "Mod-z": undo, "Shift-Mod-z": redo, "Mod-y": redo })
        .map(([keys, command]) => [keys, (state, dispatch) => (command(state, dispatch), true)]))),
      handleDOMEvents: {
        compositionstart: () => binding?.hold(true),
        compositionend: () => binding?.hold(false),
        blur: () => binding?.hold(false),
        beforeinput(view, event) {
          const command = event.inputType === "historyUndo" ? undo : event.inputType === "historyRedo" ? redo : undefined;
          if (command) event.preventDefault(), command(view.state, view.dispatch);
          return command !== undefined;
        },
      },
    },
    // A view makes this anew whenever it gets another plugin. The binding outlasts that, so that it loses no edit.
    view(view) {
      if (in_use) throw new Error("this plugin is in use in another view: call shared once for each view");
      if (binding?.view !== view) binding?.destroy(), binding = new Binding(view, text, on_error);
      const update = () => binding?.update();
      in_use = true, queueMicrotask(update);
      return { update, destroy: () => (in_use = false, queueMicrotask(() => { if (!in_use) binding?.destroy(), binding = undefined; })) };
    },
  });
}

/** @type {Exports["read"]} */
export function read(schema, source) {
  check_schema(schema);
  return new Reader(schema, "track" in source ? flat_of(source.value, source.marks) : flat_of_version(source)).document();
}

/** @type {Exports["write"]} */
export function write(text, doc) {
  check_text(text), check_schema(doc.type.schema), doc.check();
  if (doc.type !== doc.type.schema.topNodeType) throw new TypeError(`write needs a whole document, not a node '${doc.type.name}'`);
  text.end_step();
  write_blocks(text, { from: 0, to: text.value.length, first: 0, behind: 0, pos: 0 }, doc, by_words(text), () => true);
  text.end_step();
}

/** @type {Exports["read_difference"]} */
export function read_difference(schema, parts) {
  check_schema(schema);
  const flats = parts.map(flat_of_version), kinds = parts.flatMap(({ change, value }) => new Array(value.length).fill(change));
  const reader = new Reader(schema, { value: flats.map(({ value }) => value).join(""), marks: flats.flatMap(({ marks }) => marks) }), doc = reader.document();
  /** @type {ReturnType<Exports["read_difference"]>["changes"]} */
  const changes = [];
  for (const { unit, pos, raw, cell } of tokens_of(doc, 0, doc.childCount, reader.sources)) {
    const change = raw === undefined ? "same" : kinds[raw], last = changes.at(-1), block = is_marker(unit);
    if (change === "same" || (block && unit !== START && !cell)) continue;
    if (!block && last && !last.block && last.to === pos && last.change === change) ++last.to;
    else changes.push({ from: pos, to: pos + (block ? doc.nodeAt(pos)?.nodeSize ?? 1 : 1), change, block });
  }
  return { doc, changes };
}

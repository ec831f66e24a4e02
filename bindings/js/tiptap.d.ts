// SPDX-License-Identifier: BSL-1.0
// Binds a text of a space to Tiptap. docs/guide/rich-text.md is the manual.
import type { Extension } from "@tiptap/core";
import type { Options } from "./prosemirror.js";
import type { Text } from "./replica.js";

/**
 * Lets an editor of Tiptap 3 edit a text of a space, with the cursors of the others. The text replaces the option `content`, and its history that
 * of the StarterKit. `new Editor` throws a TypeError if an extension has a node that a text cannot hold.
 */
export function shared(text: Text, options?: Options): Extension;

declare module "@tiptap/core" {
  /** The extension adds these commands to those of Tiptap. */
  interface Commands<ReturnType> {
    hearsay: {
      /** Undoes the last step of this page. */
      undo: () => ReturnType;
      /** Repeats the step that `undo` has taken back last. */
      redo: () => ReturnType;
    };
  }
}

// SPDX-License-Identifier: BSL-1.0
// Binds a text of a space to ProseMirror. docs/guide/rich-text.md is the manual.
import type { Node, Schema } from "prosemirror-model";
import type { Command, Plugin, Transaction } from "prosemirror-state";
import type { Text, Version, VersionPart } from "./replica.js";

/** The options of `shared`. */
export interface Options {
  /** Hears of an edit that the text has refused, such as that of a reader. The editor has taken the edit back. The default is `console.warn`. */
  on_error?: (error: Error) => void;
}

/**
 * Lets one view of ProseMirror edit a text of a space, with the cursors of the others and the keys for undo. The text replaces the view's own
 * document, and its history that of prosemirror-history. `EditorState.create` throws a TypeError if the schema has a node that a text cannot hold.
 * The error names the node. These are the cases:
 *
 * - an inline node with content, such as the footnotes of ProseMirror's example;
 * - a textblock that restricts the number or the order of its inline nodes;
 * - a node that allows marks on its blocks;
 * - a top node with attributes or with inline content;
 * - a schema without a textblock that needs no attributes;
 * - a table without the roles of `prosemirror-tables` for rows and cells;
 * - a mark whose name has a space or begins with `@`.
 */
export function shared(text: Text, options?: Options): Plugin;

/** Commands that undo and repeat the last step of this page. They dispatch a transaction of their own. */
export const undo: Command, redo: Command;

/** Whether a transaction only shows what has happened to the text, such as the typing of others or an undo. */
export function is_remote(transaction: Transaction): boolean;

/** The document that a text or a version holds. It is valid for any content. This needs no view and no DOM. */
export function read(schema: Schema, source: Text | Version): Node;

/** Makes a text hold a document, as one step of undo. Only the words and marks that differ are written. This needs no view and no DOM. */
export function write(text: Text, doc: Node): void;

/**
 * One document with all parts of `text.difference`, and the ranges that have changed. A range that is a `block` covers a whole paragraph,
 * cell or the like, which is new, is gone, or has another type or other attributes.
 */
export function read_difference(schema: Schema, parts: readonly VersionPart[]): {
  doc: Node;
  changes: { from: number; to: number; change: "added" | "removed" | "formatted"; block: boolean }[];
};

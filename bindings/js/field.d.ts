// SPDX-License-Identifier: BSL-1.0
// Binds a text to a `<textarea>`.
import type { PlainText } from "./text.js";

/** Shows a text in a field, and edits it. The keys for undo and redo call `history`, by default the text. Returns a function that ends this. */
export function edit(text: PlainText, field: HTMLTextAreaElement, history?: { undo(): void; redo(): void }): () => void;
/** The CSS colour of a person, by their key. Text on it can be white, or black if the page is dark. */
export function colour_of(key: string): string;

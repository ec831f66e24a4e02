// SPDX-License-Identifier: BSL-1.0
// Binds a text to CodeMirror 6, which you install separately.
import type { Extension } from "@codemirror/state";
import type { Mark, PlainText } from "./text.js";

/** How a mark looks. Null hides it. */
export type Style = (mark: Mark) => { tagName?: string; class?: string; attributes?: Record<string, string> } | null;

/**
 * Lets a view of CodeMirror 6 edit a text. The text replaces the view's own document, and its history that of CodeMirror. Without
 * `style`, a mark gets the class "hearsay-" and the first word of its name. Those for bold, italic, link and comment are defined.
 */
export function shared(text: PlainText, options?: { style?: Style }): Extension;

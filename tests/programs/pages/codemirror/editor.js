// SPDX-License-Identifier: BSL-1.0
// A document that several people write and comment at once. This file connects the parts to the page.
import { standardKeymap } from "@codemirror/commands";
import { EditorView, keymap, placeholder } from "@codemirror/view";
import { shared } from "hearsay/codemirror";
import { colour_of } from "hearsay/field";
import { Comments } from "./comments.js";
import { $, make } from "./elements.js";
import { Formats, style } from "./formats.js";
import { lines, toggle_heading } from "./lines.js";

const notices = { brief: "", lasting: "" };
const show_notice = () => $("notice").textContent === (notices.brief || notices.lasting) || ($("notice").textContent = notices.brief || notices.lasting);
let alarm = 0;

/** Shows a message for a while. @param {string} message */
export function tell(message) {
  clearTimeout(alarm);
  if (message) alarm = window.setTimeout(() => tell(""), 8000);
  notices.brief = message, show_notice();
}
/** Shows a message until the next call. @param {string} message */
export function warn(message) { notices.lasting = message, show_notice(); }

/** @param {import("hearsay/replica").Text} text @param {() => string} author */
export function show(text, author) {
  const tools = {
    undo: () => text.undo(),
    redo: () => text.redo(),
    heading: () => toggle_heading(view),
    bold: () => formats.toggle("bold"),
    italic: () => formats.toggle("italic"),
    link: () => with_words((words) => formats.ask_for_link(words)),
    comment: () => with_words((words) => comments.begin(Math.random().toString(36).slice(2), words)),
  };
  const keys = { "Mod-b": tools.bold, "Mod-i": tools.italic, "Mod-k": tools.link, "Mod-Alt-m": tools.comment };

  /** @type {EditorView} */
  const view = new EditorView({
    parent: $("sheet"),
    extensions: [
      shared(text, { style }),
      lines,
      keymap.of([...Object.entries(keys).map(([key, use]) => ({ key, run: () => (use(), true) })), ...standardKeymap]),
      placeholder("Give it a title"),
      EditorView.lineWrapping,
      EditorView.scrollMargins.of(() => ({ top: $("notice").getBoundingClientRect().bottom })),
      EditorView.contentAttributes.of({ "aria-label": "Document", spellcheck: "true", autocapitalize: "sentences" }),
      EditorView.updateListener.of((update) => {
        formats.update(update);
        comments.update(update);
        if (update.docChanged) show_size();
      }),
    ],
  });
  const formats = new Formats(view, text);
  const comments = new Comments(view, text, author);
  view.focus();

  for (const [id, use] of Object.entries(tools)) $(id).onclick = () => (view.focus(), use());
  $("tools").onmousedown = (event) => event.preventDefault();  // the text keeps the focus, and a phone its keyboard

  /** Uses the selection, or the word at the cursor. @param {(words: { from: number, to: number }) => void} use */
  function with_words(use) {
    const { main } = view.state.selection;
    const words = main.empty ? view.state.wordAt(main.head) : main;
    if (words) use(words);
    else tell("Select some words first.");
  }

  function show_size() {
    document.title = $("title").textContent = view.state.doc.line(1).text.slice(0, 100).trim() || "Untitled";
    const words = text.value.split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
    $("size").textContent = `${words.toLocaleString()} ${words === 1 ? "word" : "words"}`;
  }

  text.addEventListener("people", () => $("others").replaceChildren(...text.others.map(({ key, name }) => {
    const face = Object.assign(make("li", [...name][0] ?? ""), { title: name, ariaLabel: name });
    face.style.background = colour_of(key);
    return face;
  })));
  show_size();
  return { view, comments };
}

// SPDX-License-Identifier: BSL-1.0
// Bold, italic and links, as marks of the text.
import { $ } from "./elements.js";

/** @type {import("hearsay/codemirror").Style} */
export function style({ name, value }) {
  if (name === "bold" || name === "italic") return { tagName: name === "bold" ? "strong" : "em" };
  if (name.startsWith("comment ")) return { tagName: "mark" };
  if (name !== "link" || !/^(https?|mailto):/i.test(value)) return null;  // anybody can write any address
  return { tagName: "a", attributes: { href: value, title: value + " (Ctrl+click opens it)" } };
}

export class Formats {
  /** What was switched on or off at the cursor, for the text that is typed next. @type {Map<string, boolean>} */
  #next = new Map();

  /** @param {import("@codemirror/view").EditorView} view @param {import("hearsay/replica").Text} text */
  constructor(view, text) {
    this.view = view;
    this.text = text;
    view.contentDOM.addEventListener("click", (event) => {
      const link = event.target instanceof Element && event.target.closest("a");
      if (link && (event.ctrlKey || event.metaKey)) window.open(link.href, "_blank", "noopener");
    });
  }

  /** @param {string} name */
  toggle(name) {
    const { from, to, empty } = this.view.state.selection.main;
    if (empty) this.#next.set(name, !this.#has(name));
    else this.#set(from, to, name, !this.#has(name));
    this.#show();
  }

  /** @param {{ from: number, to: number }} words */
  ask_for_link(words) {
    const old = this.text.marks.find((each) => each.name === "link" && each.from <= words.from && words.to <= each.to);
    this.view.dispatch({ selection: { anchor: (old ?? words).from, head: (old ?? words).to } });  // it follows the edits of others
    const dialog = /** @type {HTMLDialogElement} */ ($("address"));
    const [input] = dialog.getElementsByTagName("input");
    input.value = old?.value ?? "";
    dialog.returnValue = "";
    dialog.onclose = () => {
      const { from, to } = this.view.state.selection.main;
      const address = dialog.returnValue === "set" && input.value.trim();
      if (address) this.text.mark(from, to, "link", { value: /^(https?|mailto):/i.test(address) ? address : "https://" + address });
      else if (dialog.returnValue) this.text.unmark(from, to, "link");
      this.view.focus();
    };
    dialog.showModal();
  }

  /** @param {import("@codemirror/view").ViewUpdate} update */
  update(update) {
    if (update.transactions.some((each) => each.isUserEvent("input")))
      update.changes.iterChangedRanges((_, __, from, to) => this.#next.forEach((on, name) => this.#set(from, to, name, on, true)));
    if (update.selectionSet) this.#next.clear();
    this.#show();
  }

  /** @param {number} from @param {number} to @param {string} name @param {boolean} on */
  #set(from, to, name, on, joins = false) {
    if (on) this.text.mark(from, to, name, { grows: true, joins });
    else this.text.unmark(from, to, name, { joins });
  }

  /** Whether all of the selection has a mark, or the next text will. @param {string} name */
  #has(name) {
    const { from, to, empty } = this.view.state.selection.main;
    let reached = empty ? from - 1 : from;
    for (const each of this.text.marks) if (each.name === name && each.from <= reached) reached = Math.max(reached, each.to);
    return this.#next.get(name) ?? reached >= to;
  }

  #show() {
    for (const name of ["bold", "italic"]) $(name).ariaPressed = String(this.#has(name));
  }
}

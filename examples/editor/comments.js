// SPDX-License-Identifier: BSL-1.0
// Comments beside the text. Each is a mark of its own, so concurrent replies all stay.
import { Mark } from "@tiptap/core";
import { $, date_of, make, tell } from "./elements.js";

/** @typedef {import("@tiptap/pm/model").Mark} Reply */
/** @typedef {{ from: number, to: number, replies: Reply[], card: HTMLFormElement, shown?: string }} Thread */

const attribute = (/** @type {string} */ name, /** @type {string | number} */ usual) =>
  [name, { default: usual, validate: typeof usual, parseHTML: (/** @type {HTMLElement} */ from) => usual.constructor(from.dataset[name] ?? ""),
    renderHTML: (/** @type {Record<string, unknown>} */ all) => ({ [`data-${name}`]: all[name] }) }];

export const Comment = Mark.create({
  name: "comment",
  excludes: "",  // comments may overlap
  inclusive: false,
  addAttributes: () => Object.fromEntries([attribute("words", ""), attribute("thread", ""), attribute("time", 0), attribute("author", "")]),
  parseHTML: () => [{ tag: "mark[data-thread]" }],
  renderHTML: ({ HTMLAttributes }) => ["mark", HTMLAttributes, 0],
});

export class Comments {
  /** @type {Map<string, Thread>} */
  #threads = new Map();
  #alarm = 0;

  /** @param {import("@tiptap/core").Editor} editor @param {() => string} author */
  constructor(editor, author) {
    this.editor = editor;
    this.author = author;
    editor.on("transaction", ({ transaction, appendedTransactions }) => {
      for (const { mapping } of [transaction, ...appendedTransactions]) {
        for (const thread of this.#threads.values()) thread.from = mapping.map(thread.from), thread.to = Math.max(mapping.map(thread.to, -1), thread.from);
      }
      if (this.#alarm === 0) this.#alarm = window.setTimeout(() => (this.#alarm = 0, this.#find()), 100);  // it reads the whole document
    });
    addEventListener("beforeunload", (event) => {  // the browser asks before it drops an unfinished comment
      if ([...this.#threads.values()].some(({ card }) => card.words.value)) event.preventDefault();
    });
    this.#find();
  }

  /** Lets the person write the first comment on the selected words. */
  begin() {
    const { from, to, empty } = this.editor.state.selection, id = Math.random().toString(36).slice(2);
    if (empty) return tell("Select some words first.");
    const { card } = Object.assign(this.#thread(id), { from, to });
    this.#show(id);
    card.words.focus();
  }

  #find() {
    for (const thread of this.#threads.values()) thread.replies = [];
    this.editor.state.doc.descendants(({ marks, nodeSize }, pos) => {
      for (const reply of marks.filter(({ type }) => type.name === "comment")) {
        const thread = this.#thread(reply.attrs.thread);
        if (thread.replies.length === 0) thread.from = pos;
        thread.to = pos + nodeSize;
        if (!reply.isInSet(thread.replies)) thread.replies.push(reply);
      }
    });
    this.#show();
  }

  /** @param {string} id */
  #thread(id) {
    const known = this.#threads.get(id), { editor } = this;
    if (known) return known;
    const [template] = /** @type {HTMLTemplateElement} */ ($("thread")).content.querySelectorAll("form");
    const card = document.importNode(template, true);
    /** @type {Thread} */
    const thread = { from: 0, to: 0, replies: [], card };
    card.onsubmit = (event) => (event.preventDefault(), this.#send(id, thread));
    card.onkeydown = (event) => {
      if (event.key === "Escape") editor.view.focus();
      if (event.key !== "Enter" || event.target !== card.words || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      card.requestSubmit();
    };
    card.quote.onclick = () => editor.chain().setTextSelection(thread).focus().run();
    card.end.onclick = () => {
      editor.view.dispatch(thread.replies.reduce((tr, reply) => tr.removeMark(0, tr.doc.content.size, reply), editor.state.tr));
      card.reset(), editor.view.focus();
    };
    this.#threads.set(id, thread);
    return thread;
  }

  /** @param {string} id @param {Thread} thread */
  #send(id, thread) {
    const { state, view, schema } = this.editor, { from, to } = thread.from < thread.to ? thread : state.selection, words = thread.card.words.value.trim();
    const time = Math.max(Date.now(), ...thread.replies.map(({ attrs }) => attrs.time + 1));  // also with a slow clock
    const tr = state.tr.addMark(from, to, schema.mark("comment", { words, thread: id, time, author: this.author() }));
    if (!words || !tr.docChanged) return tell(words ? "Select words outside of code first." : "");
    view.dispatch(tr);
    thread.card.reset(), this.editor.commands.setTextSelection(to), view.focus();
  }

  /** A thread without comments stays while the person writes in it. @param {string} [begun] */
  #show(begun) {
    const { doc, selection: { head } } = this.editor.state;
    let index = 0;
    for (const [id, thread] of [...this.#threads].sort(([a, first], [b, second]) => first.from - second.from || a.localeCompare(b))) {
      const { from, to, replies, card } = thread;
      const focused = card.contains(document.activeElement);
      if (replies.length === 0 && id !== begun && !focused && !card.words.value) {
        card.remove();
        this.#threads.delete(id);
        continue;
      }
      const there = $("threads").children[index++] ?? null;
      if (there !== card && !focused) $("threads").insertBefore(card, there);
      card.classList.toggle("current", from <= head && head <= to);
      const quote = doc.textBetween(from, Math.min(to, from + 200), " ");
      const shown = JSON.stringify([quote, replies]);
      if (thread.shown === shown) continue;
      thread.shown = shown;
      card.quote.textContent = from < to ? quote.trim() || "(a blank)" : "These words are gone. Select others.";
      card.words.placeholder = replies.length === 0 ? "Comment" : "Reply";
      card.end.textContent = replies.length === 0 ? "Cancel" : "Resolve";
      card.querySelector("ol")?.replaceChildren(...replies.sort((a, b) => a.attrs.time - b.attrs.time)
        .map(({ attrs }) => make("li", make("b", attrs.author), make("small", date_of(attrs.time)), make("p", attrs.words))));
    }
  }
}

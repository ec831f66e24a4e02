// SPDX-License-Identifier: BSL-1.0
// Comments beside the text. Each is a mark of its own, named "comment THREAD TIME AUTHOR", so concurrent replies all stay.
import { $, make } from "./elements.js";

/** @typedef {import("hearsay/replica").Mark} Mark */
/** @typedef {{ from: number, to: number, marks: Mark[], card: HTMLFormElement, shown?: string }} Thread */

export class Comments {
  /** @type {Map<string, Thread>} */
  #threads = new Map();

  /** @param {import("@codemirror/view").EditorView} view @param {import("hearsay/replica").Text} text @param {() => string} author */
  constructor(view, text, author) {
    this.view = view;
    this.text = text;
    this.author = author;
    addEventListener("beforeunload", (event) => {  // the browser asks before it drops an unfinished comment
      if ([...this.#threads.values()].some(({ card }) => card.words.value)) event.preventDefault();
    });
  }

  /** Lets the person write the first comment on some words. @param {string} id @param {{ from: number, to: number }} words */
  begin(id, { from, to }) {
    const thread = Object.assign(this.#thread(id), { from, to });
    this.#show(id);
    thread.card.words.focus();
  }

  /** @param {import("@codemirror/view").ViewUpdate} update */
  update({ changes }) {
    for (const thread of this.#threads.values()) {
      thread.from = changes.mapPos(Math.min(thread.from, changes.length), 1);
      thread.to = Math.max(changes.mapPos(Math.min(thread.to, changes.length)), thread.from);
      thread.marks = [];
    }
    for (const mark of this.text.marks) {
      const [kind, id] = mark.name.split(" ");
      if (kind !== "comment") continue;
      const thread = this.#thread(id);
      if (thread.marks.length === 0) [thread.from, thread.to] = [mark.from, mark.to];
      thread.to = Math.max(thread.to, mark.to);
      if (!thread.marks.some((each) => each.name === mark.name)) thread.marks.push(mark);  // an edit can split it for a moment
    }
    this.#show();
  }

  /** @param {string} id */
  #thread(id) {
    const known = this.#threads.get(id);
    if (known) return known;
    const [template] = /** @type {HTMLTemplateElement} */ ($("thread")).content.querySelectorAll("form");
    const card = document.importNode(template, true);
    /** @type {Thread} */
    const thread = { from: 0, to: 0, marks: [], card };
    card.onsubmit = (event) => (event.preventDefault(), this.#send(id, thread));
    card.onkeydown = (event) => {
      if (event.key === "Escape") this.view.focus();
      if (event.key !== "Enter" || event.target !== card.words || event.shiftKey || event.isComposing) return;
      event.preventDefault();
      card.requestSubmit();
    };
    card.quote.onclick = () => {
      this.view.dispatch({ selection: { anchor: thread.from, head: thread.to }, scrollIntoView: true });
      this.view.focus();
    };
    card.end.onclick = () => {
      thread.marks.forEach(({ name }, i) => this.text.unmark(thread.from, thread.to, name, { joins: i !== 0 }));
      card.reset();
      this.view.focus();
    };
    this.#threads.set(id, thread);
    return thread;
  }

  /** @param {string} id @param {Thread} thread */
  #send(id, thread) {
    const { from, to } = thread.from < thread.to ? thread : this.view.state.selection.main;
    const value = thread.card.words.value.trim();
    if (from === to || !value) return;
    const time = Math.max(Date.now(), ...thread.marks.map((each) => Number(each.name.split(" ")[2]) + 1));  // also with a slow clock
    this.text.mark(from, to, `comment ${id} ${time} ${this.author()}`, { value });
    thread.card.reset();
    this.view.dispatch({ selection: { anchor: to } });
    this.view.focus();
  }

  /** A thread without comments stays while the person writes in it. @param {string} [begun] */
  #show(begun) {
    const { head } = this.view.state.selection.main;
    let index = 0;
    for (const [id, thread] of [...this.#threads].sort(([a, first], [b, second]) => first.from - second.from || a.localeCompare(b))) {
      const { from, to, marks, card } = thread;
      const focused = card.contains(document.activeElement);
      if (marks.length === 0 && id !== begun && !focused && !card.words.value) {
        card.remove();
        this.#threads.delete(id);
        continue;
      }
      const there = $("threads").children[index++] ?? null;
      if (there !== card && !focused) $("threads").insertBefore(card, there);
      card.classList.toggle("current", from <= head && head <= to);
      const quote = this.view.state.sliceDoc(from, Math.min(to, from + 200));
      const shown = JSON.stringify([quote, marks.map((each) => each.name)]);
      if (thread.shown === shown) continue;
      thread.shown = shown;
      card.quote.textContent = quote ? quote.trim() || "(a blank)" : "These words are gone. Select others.";
      card.words.placeholder = marks.length === 0 ? "Comment" : "Reply";
      card.end.textContent = marks.length === 0 ? "Cancel" : "Resolve";
      card.querySelector("ol")?.replaceChildren(...marks.sort((a, b) => a.name.localeCompare(b.name)).map(comment));
    }
  }
}

/** @param {Mark} mark */
function comment({ name, value }) {
  const [, , time, ...author] = name.split(" ");
  const when = new Date(Number(time)).toLocaleString([], { day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });
  return make("li", make("b", author.join(" ")), make("small", when), make("p", value));
}

// SPDX-License-Identifier: BSL-1.0
// Edits a text of a node in a <textarea>, and shows the cursors and selections of the others in it.
//
//     import { edit } from "/field.js";
//     edit(node.text("note"), document.querySelector("textarea"));
"use strict";

import { difference, try_edit } from "./difference.js";

const pause = 50;  // ms until a moved cursor is sent
const moving = ["deleteByCut", "deleteByDrag", "insertFromPaste", "insertFromDrop"];  // kinds of input

/** The colour of a person, by their key. Text on it can be white, or black if the page is dark. */
export function colour_of(key) {
  const hue = parseInt(key.slice(-4), 16) * 47 % 360;
  return `light-dark(hsl(${hue} 80% 25%), hsl(${hue} 80% 80%))`;
}

// A field has no \r, and positions after one would be wrong. A character without width takes its place.
const shown = (text) => text.replaceAll("\r", "\u200b");
const typed = (text) => text.replaceAll("\u200b\n", "\r\n");  // it may have been copied

/** Shows a text in a field, and edits it. Returns a function that ends this. `history` has functions to undo and redo. */
export function edit(text, field, history = text) {
  const end = new AbortController();
  const on = (target, type, listener) => target.addEventListener(type, listener, { signal: end.signal });
  const cursors = new Cursors(field);
  const draw = () => cursors.draw(text.others, shown(text.value));
  const release = text.bind();
  let composing = false;
  let taking = false;  // whether the field is the source of the edit that the text reports
  let start;  // of the selection before an input
  let alarm;

  const take = (event) => {
    const before = shown(text.value);
    if (!composing) {
      if (field.value !== before) {
        const [at, removed, inserted] = difference(before, field.value, start, field.selectionEnd);
        taking = true;
        try_edit(text, [[at, removed, typed(inserted)]], moving.includes(event?.inputType));
        taking = false;
        if (field.value !== shown(text.value)) {  // it was refused, or had half a character
          const [from, count, kept] = difference(field.value, shown(text.value), at);
          field.setRangeText(kept, from, from + count, "end");
        }
      }
      start = undefined;  // not every input is preceded by a "beforeinput"
    }
    draw();
  };
  on(field, "input", take);
  on(field, "compositionstart", () => {
    composing = true;
    start = field.selectionStart;
    text.hold(true);  // a change of the field would end the composition
  });
  const end_composition = () => {
    composing = false;
    take();
    text.hold(false);
  };
  on(field, "compositionend", end_composition);

  on(text, "change", ({ detail: { steps, own, cursor } }) => {
    if (taking) return;
    // Only code of this page changes the text during a composition, whose letters the text does not have yet.
    const composed = composing ? field.value.length - own.reduce((size, [, removed, inserted]) => size + removed - inserted.length, text.value.length) : 0;
    for (const [at, removed, inserted] of [...steps, ...own]) {
      const from = composing && at > start ? at + composed : at;
      field.setRangeText(shown(inserted), from, from + removed, "preserve");
      if (composing && at <= start) start = Math.max(start - removed, at) + inserted.length;
    }
    if (composing) return end_composition();  // the browser has ended it
    const now = shown(text.value);
    if (field.value !== now) field.value = now;
    if (cursor !== undefined) field.setSelectionRange(cursor, cursor);
  });
  on(text, "people", draw);

  // The browser's own history does not know what others have typed.
  const undo = { historyUndo: "undo", historyRedo: "redo" };
  on(field, "beforeinput", (event) => {
    if (!composing) start = field.selectionStart;
    if (!undo[event.inputType]) return;
    event.preventDefault();
    history[undo[event.inputType]]();
  });
  on(field, "keydown", (event) => {
    const key = event.key.toLowerCase();
    if (event.altKey || !(event.ctrlKey || event.metaKey) || (key !== "z" && key !== "y")) return;
    event.preventDefault();
    history[key === "y" || event.shiftKey ? "redo" : "undo"]();
  });

  on(document, "selectionchange", () => {
    if (document.activeElement !== field || composing) return;
    clearTimeout(alarm);
    alarm = setTimeout(() => text.select(field.selectionStart, field.selectionEnd), pause);
  });

  field.value = shown(text.value);
  text.ready().then(() => {
    if (!end.signal.aborted && field.selectionEnd === 0) field.setSelectionRange(field.value.length, field.value.length);
  }, () => {});  // the space has ended first
  draw();
  return () => {
    if (composing) end_composition();
    end.abort();
    clearTimeout(alarm);
    cursors.remove();
    release();
  };
}

/** Draws cursors over a field. Each is in a transparent copy of the text. */
class Cursors {
  #moved = new Map();  // for each person, where the cursor is, and since when
  #copies = document.createElement("div");
  #window = document.createElement("div");
  #size = new ResizeObserver(() => this.#fit());
  #scroll = () => this.#copies.style.translate = `${-this.field.scrollLeft}px ${-this.field.scrollTop}px`;

  constructor(field) {
    this.field = field;
    this.#window.setAttribute("aria-hidden", "true");
    this.#window.append(this.#copies);
    field.after(this.#window);
    field.addEventListener("scroll", this.#scroll);
    this.#size.observe(field);
  }

  draw(people, text) {
    const before = this.#moved;
    this.#moved = new Map();
    this.#copies.replaceChildren(...people.map(({ key, name, from, to }) => {
      const colour = colour_of(key);
      const label = make("span", { position: "absolute", left: "-2px", bottom: "100%", padding: "0 .3em", borderRadius: "3px", background: colour,
        color: "light-dark(#fff, #000)", font: "600 .7rem/1.3 system-ui, sans-serif", whiteSpace: "nowrap" }, name);
      // The name covers the line above, so it fades once the person rests.
      const place = text.slice(Math.max(to - 8, 0), to) + (to - from);
      const since = before.get(key)?.place === place ? before.get(key).since : performance.now();
      this.#moved.set(key, { place, since });
      label.animate({ opacity: 0 }, { delay: since + 2000 - performance.now(), duration: 300, fill: "forwards" });
      const cursor = make("span", { position: "relative", borderLeft: `2px solid ${colour}`, marginRight: "-2px" }, label);
      cursor.className = "cursor";
      const selection = make("span", { background: `color-mix(in srgb, ${colour} 30%, transparent)` }, text.slice(from, to));
      return make("div", { gridArea: "1 / 1", minWidth: "0", whiteSpace: "pre-wrap", overflowWrap: "break-word" }, text.slice(0, from), selection,
        cursor, text.slice(to) + "\n");
    }));
    this.#fit();
  }

  remove() {
    this.#size.disconnect();
    this.field.removeEventListener("scroll", this.#scroll);
    this.#window.remove();
  }

  #fit() {
    const { field } = this;
    const style = getComputedStyle(field);
    Object.assign(this.#window.style, { position: "absolute", overflow: "clip", overflowClipMargin: "1rem", pointerEvents: "none",
      color: "transparent", left: field.offsetLeft + field.clientLeft + "px", top: field.offsetTop + field.clientTop + "px",
      width: field.clientWidth + "px", height: field.clientHeight + "px" });
    Object.assign(this.#copies.style, { display: "grid", boxSizing: "border-box", width: "100%" });
    for (const each of ["font", "letterSpacing", "wordSpacing", "textIndent", "textAlign", "padding"]) this.#copies.style[each] = style[each];
    this.#scroll();
  }
}

function make(tag, style, ...children) {
  const element = document.createElement(tag);
  Object.assign(element.style, style);
  element.append(...children);
  return element;
}

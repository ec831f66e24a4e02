// SPDX-License-Identifier: BSL-1.0
// Shows the text of a note: links, **bold** words, and lines such as "- [ ] to do" as check boxes.
"use strict";

import { make } from "./make.js";

// People who change a box at the same time each write a character into it. The first one counts.
const box = /^(\s*)(?:[-*] )?\[([ xX])([ xX]*)\] /;
const inline = /\*\*(\S(?:.*?\S)?)\*\*|https?:\/\/[^\s<>"]*[^\s<>".,;:!?()'*]/g;

/** Whether a text looks different from how it is typed. */
export const has_markup = (text) => text.split("\n").some((line) => box.test(line) || line.search(inline) >= 0);

/** Returns a text, or its beginning for a card. Calls check(n, on) when the user changes the n-th check box. */
export function render(text, check, whole = false) {
  const [most_lines, most_characters] = whole ? [Infinity, Infinity] : [14, 500];
  const all = document.createDocumentFragment();
  const lines = text.slice(0, most_characters).split("\n");
  let count = 0;
  for (const [i, line] of lines.slice(0, most_lines).entries()) {
    if (i > 0) all.append("\n");
    const shown = whole ? all.appendChild(make("span")) : all;
    const [mark, indent, state] = line.match(box) ?? ["", ""];
    if (!mark) {
      shown.append(...words(line));
      continue;
    }
    const n = count++;
    const input = make("input", { type: "checkbox", value: n, tabindex: -1, onchange: () => check(n, input.checked) });
    input.checked = state !== " ";
    shown.append(indent, make("label", { class: "box" }, input, make("span", {}, ...words(line.slice(mark.length)))));
  }
  if (whole) for (const each of all.querySelectorAll("[tabindex]")) each.tabIndex = 0;
  const left = text.split("\n").length - most_lines;
  if (left > 0) all.append(make("span", { class: "more" }, left === 1 ? "\n… 1 more line" : `\n… ${left} more lines`));
  else if (text.length > most_characters) all.append(make("span", { class: "more" }, "…"));
  return all;
}

/** The position of the mark of the n-th check box in a text, or -1. */
export function box_at(text, n) {
  let at = 0;
  for (const line of text.split("\n")) {
    const found = line.match(box);
    if (found && n-- === 0) return at + line.indexOf("[") + 1;
    at += line.length + 1;
  }
  return -1;
}

/** The steps that leave one character in each check box, the last one first. Pages that do this at the same time remove the same ones. */
export function tidy_boxes(text) {
  const steps = [];
  let at = 0;
  for (const line of text.split("\n")) {
    const extra = line.match(box)?.[3];
    if (extra) steps.unshift([at + line.indexOf("[") + 2, extra.length, ""]);
    at += line.length + 1;
  }
  return steps;
}

function words(line) {
  const all = [];
  let end = 0;
  for (const found of line.matchAll(inline)) {
    all.push(line.slice(end, found.index));
    all.push(found[1] === undefined ? make("a", { href: found[0], target: "_blank", rel: "noopener noreferrer", tabindex: -1 }, found[0])
      : make("strong", {}, found[1]));
    end = found.index + found[0].length;
  }
  return [...all, line.slice(end)];
}

// SPDX-License-Identifier: BSL-1.0
// The marks of a text in a page: how they follow edits, and cover each other.

/** @typedef {import("./text.js").Mark} Mark */
/** @typedef {Omit<Mark, "value"> & { value: string | null, joins?: boolean }} Marking a mark, or its removal */

/**
 * Moves a mark with its characters.
 * @param {Marking} mark
 * @param {import("./text.js").Step} step
 */
export function follow(mark, [at, removed, inserted]) {
  const moved = (/** @type {number} */ place) => Math.max(place - removed, at) + inserted.length;
  if (mark.from >= at) mark.from = moved(mark.from);
  if (mark.to > at || (mark.to === at && mark.grows)) mark.to = moved(mark.to);
}

/**
 * The markings that new text needs at the ends of marks, where erased characters would decide otherwise. It keeps the marks of what it
 * replaces, and gets none that ends before it and does not grow.
 * @param {Mark[]} marks before the step
 * @param {import("./text.js").Step} step
 * @returns {Marking[]}
 */
export function at_ends(marks, [at, removed, inserted]) {
  const made = { from: at, to: at + inserted.length, joins: true };
  const replaced = (/** @type {Mark} */ { from, to, grows }) =>
    removed !== 0 && from <= at && at + (grows ? 1 : removed) <= to && (from === at || to <= at + removed);
  return inserted === "" ? [] : [
    ...marks.filter((each) => each.to === at && !each.grows).map(({ name }) => ({ ...made, name, value: null, grows: true })),
    ...marks.filter(replaced).map((each) => ({ ...each, ...made })),
  ];
}

/** @typedef {{ words: string, marks: Mark[] }} Cut removed words without the line ends around them, and their marks from 0 */

/** @param {string} text */
const without_line_ends = (text) => ({ skipped: text.length - text.replace(/^\n+/, "").length, words: text.replace(/^\n+|\n+$/g, "") });

/**
 * What a step removes from a text.
 * @param {string} text
 * @param {Mark[]} marks
 * @param {import("./text.js").Step} step
 * @returns {Cut}
 */
export function taken(text, marks, [at, removed]) {
  const { skipped, words } = without_line_ends(text.slice(at, at + removed));
  const within = (/** @type {number} */ place) => Math.min(Math.max(place - at - skipped, 0), words.length);
  return { words, marks: marks.map((each) => ({ ...each, from: within(each.from), to: within(each.to) })).filter(({ from, to }) => from < to) };
}

/**
 * The markings for inserted text, if it is what one of the cuts has removed.
 * @param {Cut[]} cuts
 * @param {string} inserted
 * @param {number} at
 * @returns {Marking[]}
 */
export function brought(cuts, inserted, at) {
  const { skipped, words } = without_line_ends(inserted);
  const marks = cuts.find((each) => each.words === words)?.marks ?? [];
  return marks.map((each) => ({ ...each, from: at + skipped + each.from, to: at + skipped + each.to, joins: true }));
}

/**
 * The marks after some markings, by position.
 * @param {Mark[]} marks
 * @param {Marking[]} markings
 */
export function covered(marks, markings) {
  const shown = (/** @type {Mark} */ each) => each.from < each.to;
  for (const { from, to, name, value, grows } of markings) {
    marks = marks.flatMap((each) => each.name !== name || from >= to ? each
      : [{ ...each, to: Math.min(each.to, from) }, { ...each, from: Math.max(each.from, to) }].filter(shown));
    if (value !== null) marks.push({ from, to, name, value, grows });
  }
  return marks.filter(shown).sort((a, b) => a.from - b.from);
}

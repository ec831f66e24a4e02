// SPDX-License-Identifier: BSL-1.0
// Finds the tokens that an edit has kept, and sets their `old`. What others type beside such a token stays beside it.
import { END, START, is_marker } from "./prosemirror_form.js";

/**
 * @typedef {import("./prosemirror_form.js").Token} Token
 * @typedef {{ from: number, to: number, shift: number }[]} Kept the ranges of a document that no step has replaced, and how far each has moved
 * @typedef {(olds: Token[], news: Token[]) => void} Align
 */

/** @param {readonly import("prosemirror-transform").StepMap[]} maps @returns {Kept} */
export function kept_ranges(maps) {
  let kept = [{ from: 0, to: Infinity, shift: 0 }];
  for (const map of maps) {
    map.forEach((old_start, old_end, start, end) => {
      const stop = start + old_end - old_start;  // the earlier ranges of this map are applied
      kept = kept.flatMap((each) => each.to + each.shift <= start ? each
        : [{ ...each, to: start - each.shift }, { from: Math.max(each.from, stop - each.shift), to: each.to, shift: each.shift + end - stop }].filter(({ from, to }) => from < to));
    });
  }
  return kept;
}

/** Enter at an edge of a block adds a block beside it, and splits nothing. So concurrent typing at that edge stays in the old block. @param {Token[]} news */
function keep_edges(news) {
  for (let from = 0, to = 0; from < news.length; from = ++to) {
    while (to < news.length && !news[to].old) ++to;
    if (from === to) continue;
    const added = news.slice(from, to);
    const [kept, heir] = news[to]?.unit === END ? [news[to], added.find(({ unit }) => unit === END)]
      : news[from - 1]?.unit === START && news[to] && !is_marker(news[to].unit) ? [news[from - 1], added.findLast(({ unit }) => unit === START)] : [];
    if (kept && heir) [heir.old, kept.old] = [kept.old, undefined];
  }
}

/** The two markers of a table, a row or a cell stay or go together, and so do the two halves of a character. @param {Token[]} news */
function keep_pairs(news) {
  news.forEach((token, index) => {
    const first = token.opener ?? (token.unit >= "\udc00" && token.unit <= "\udfff" ? news[index - 1] : undefined);
    const together = token.opener ? token.old?.opener === first?.old : token.old?.pos === (first?.old?.pos ?? NaN) + 1;
    if (first && !together) token.old = first.old = undefined;
  });
}

/**
 * By the ranges that the steps of transactions have kept. A comparison could not tell which of two equal letters is new.
 * @type {(kept: Kept) => Align}
 */
export const by_steps = (kept) => (olds, news) => {
  let [next_old, next_new, range, found] = [0, 0, 0, 0];
  // A marker that a step replaces by an equal one stays, and only its marks change. So two people who choose a heading get one.
  const reuse_markers = (/** @type {number} */ old_end, /** @type {number} */ new_end) => {
    const same = (/** @type {number} */ old, /** @type {number} */ fresh) =>
      next_old < old_end && next_new < new_end && is_marker(olds[old].unit) && olds[old].unit === news[fresh].unit;
    while (same(next_old, next_new)) news[next_new++].old = olds[next_old++];
    while (same(old_end - 1, new_end - 1)) news[--new_end].old = olds[--old_end];
  };
  olds.forEach((old, index) => {
    while (kept[range].to <= old.pos) ++range;
    if (old.pos < kept[range].from) return;
    const pos = old.pos + kept[range].shift;
    while (news[found]?.pos < pos) ++found;
    if (news[found]?.pos !== pos || news[found].unit !== old.unit) return;
    if (next_old < index) reuse_markers(index, found);
    news[found].old = old;
    next_old = index + 1, next_new = found + 1;
  });
  reuse_markers(olds.length, news.length);
  keep_edges(news), keep_pairs(news);
};

/** By a comparison of words, for a document that comes as a whole. @type {(text: import("./replica.js").Text) => Align} */
export const by_words = (text) => (olds, news) => {
  const [before, after] = [olds, news].map((all) => ({ value: all.map(({ unit }) => unit).join(""), marks: [] }));
  let [next_old, next_new] = [0, 0];
  for (const { change, value } of text.difference(before, after)) {
    for (let left = value.length; left > 0; --left) change === "added" ? ++next_new : change === "removed" ? ++next_old : news[next_new++].old = olds[next_old++];
  }
  keep_pairs(news);
};

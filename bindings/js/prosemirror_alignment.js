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

/** The complete textblocks with content among some tokens. @param {Token[]} tokens */
// eslint-disable-next-line no-control-regex
const textblocks_in = (tokens) => [...tokens.map(({ unit }) => unit).join("").matchAll(/\x10[^\x10-\x16\n]+\n/g)];

/** Markers at both ends stay if they are equal, and only their marks change. So two people who choose a heading get one. @type {Align} */
function keep_markers(olds, news) {
  const same = (/** @type {Token} */ old, /** @type {Token} */ fresh) => is_marker(old.unit) && old.unit === fresh.unit, most = Math.min(olds.length, news.length);
  let head = 0;
  for (; head < most && same(olds[head], news[head]); ++head) news[head].old = olds[head];
  for (let tail = 1; head + tail <= most && same(olds[olds.length - tail], news[news.length - tail]); ++tail) news[news.length - tail].old = olds[olds.length - tail];
}

/** For what a step has replaced. Some commands replace a whole list to change its type, so textblocks that come back unchanged stay. @type {Align} */
function keep_replaced(olds, news) {
  /** @type {Map<string, number[]>} the last one first */
  const starts = new Map();
  for (const { 0: content, index } of textblocks_in(olds).reverse()) starts.get(content)?.push(index) ?? starts.set(content, [index]);
  let [next_old, next_new] = [0, 0];
  for (const { 0: content, index } of starts.size === 0 ? [] : textblocks_in(news)) {
    const start = starts.get(content)?.findLast((each) => each >= next_old);
    if (start === undefined) continue;
    keep_markers(olds.slice(next_old, start), news.slice(next_new, index));
    for ([next_old, next_new] = [start, index]; next_new < index + content.length;) news[next_new++].old = olds[next_old++];
  }
  keep_markers(olds.slice(next_old), news.slice(next_new));
}

/**
 * By the ranges that the steps of transactions have kept. A comparison could not tell which of two equal letters is new.
 * @type {(kept: Kept) => Align}
 */
export const by_steps = (kept) => (olds, news) => {
  let [next_old, next_new, range, found] = [0, 0, 0, 0];
  olds.forEach((old, index) => {
    while (kept[range].to <= old.pos) ++range;
    if (old.pos < kept[range].from) return;
    const pos = old.pos + kept[range].shift;
    while (news[found]?.pos < pos) ++found;
    if (news[found]?.pos !== pos || news[found].unit !== old.unit) return;
    if (next_old < index) keep_replaced(olds.slice(next_old, index), news.slice(next_new, found));
    news[found].old = old;
    next_old = index + 1, next_new = found + 1;
  });
  keep_replaced(olds.slice(next_old), news.slice(next_new));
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

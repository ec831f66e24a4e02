// SPDX-License-Identifier: BSL-1.0
// Where two texts differ.
"use strict";

/**
 * The one place where two texts differ, as [position, removed, inserted]. If it is known, the change begins at `start` or before, and the new
 * text ends at `end` in `after`.
 * @returns {[number, number, string]}
 */
export function difference(before, after, start = before.length, end = after.length) {
  const most = Math.min(before.length, after.length);
  let tail = 0;
  while (tail < Math.min(most, after.length - end) && before.at(-1 - tail) === after.at(-1 - tail)) ++tail;
  let head = 0;
  while (head < Math.min(most - tail, start) && before[head] === after[head]) ++head;
  while (head !== start && tail < most - head && before.at(-1 - tail) === after.at(-1 - tail)) ++tail;
  // Not within a character of two units.
  if (head > 0 && /[\uD800-\uDBFF]/.test(before[head - 1])) --head;
  if (tail > 0 && /[\uDC00-\uDFFF]/.test(before.at(-tail))) --tail;
  return [head, before.length - head - tail, after.slice(head, after.length - tail)];
}

/**
 * Where two texts differ, word by word, as several such changes with the last one first. Words that occur once in both texts stay, and
 * so do those that occur once between two of them (patience diff).
 */
export function differences(before, after) {
  const words = (text) => text.match(/\p{Ideographic}|[\p{L}\p{N}]*[^\p{L}\p{N}]*/gu);
  const [old, now] = [words(before), words(after)];
  let length = 0;
  const starts = old.map((word) => (length += word.length) - word.length);
  const steps = [];
  const compare = (from, end, to, last) => {  // parts of `old` and `now`
    while (from < end && to < last && old[from] === now[to]) ++from, ++to;
    while (from < end && to < last && old[end - 1] === now[last - 1]) --end, --last;
    if (from === end && to === last) return;
    const there = once(now, to, last);
    const kept = ascending([...once(old, from, end)].filter(([word]) => there.has(word)).map(([word, at]) => ({ at, to: there.get(word) })));
    if (kept.length === 0) {
      const [at, removed, inserted] = end - from === 1 && last - to === 1 ? difference(old[from], now[to])
        : [0, old.slice(from, end).join("").length, now.slice(to, last).join("")];
      steps.push([(starts[from] ?? length) + at, removed, inserted]);
      return;
    }
    for (const each of kept.reverse()) {
      compare(each.at + 1, end, each.to + 1, last);
      [end, last] = [each.at, each.to];
    }
    compare(from, end, to, last);
  };
  compare(0, old.length, 0, now.length);
  return steps;
}

// The indices of the words that occur once in a part of `all`.
function once(all, from, end) {
  const found = new Map();
  for (let i = from; i < end; ++i) found.set(all[i], found.has(all[i]) ? -1 : i);
  return new Map([...found].filter(([, at]) => at !== -1));
}

// The longest subsequence in which `to` increases.
function ascending(all) {
  const ends = [];  // the last element of the best subsequence of each length
  for (const each of all) {
    let length = 0;
    for (let high = ends.length; length < high;) {
      const middle = (length + high) >> 1;
      if (ends[middle].to < each.to) length = middle + 1;
      else high = middle;
    }
    each.before = ends[length - 1];
    ends[length] = each;
  }
  const best = [];
  for (let each = ends.at(-1); each; each = each.before) best.push(each);
  return best.reverse();
}

/** A replica throws for an edit that it refuses, such as that of a reader. The editor then shows the text again. */
export function try_edit(text, steps, moves) {
  try {
    text.apply(steps, { moves });
  } catch (error) {
    console.warn(error);
  }
}

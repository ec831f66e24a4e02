// SPDX-License-Identifier: BSL-1.0
// The copy of the marks of a text. It asks the module only for the part of the text that has changed since it was last read.

/** @typedef {import("./text.js").Mark} Mark */

export class MarkCopy {
  /** @type {Mark[]} of the text as it was at the last read */
  #marks = [];
  /** @type {Mark[] | undefined} the same for the program, which could change them */
  #lent;
  #length = 0;  // of that text
  #head = 0;  // how many units at its beginning are as they were
  #tail = 0;  // and at its end

  /** @param {number} length of the text before the changes @param {import("./replica.js").TextChange[]} changes */
  note(length, changes) {
    for (const { at, removed, inserted } of changes) {
      [this.#head, this.#tail, this.#lent] = [Math.min(this.#head, at), Math.min(this.#tail, length - at - removed), undefined];
      length += inserted - removed;
    }
  }

  /** @param {number} length of the text @param {(from: number, to: number) => Mark[]} marks_in */
  all(length, marks_in) {
    if (this.#lent) return this.#lent;
    // One unit more on each side, so that a mark which was cut there learns whether it grows.
    const from = Math.max(this.#head - 1, 0), to = length - Math.max(this.#tail - 1, 0), shift = length - this.#length;
    const fresh = marks_in(from, to), kept = [];
    for (const old of this.#marks) {
      const continued = (/** @type {"from" | "to"} */ end, /** @type {number} */ at) =>
        fresh.find((each) => each[end] === at && each.name === old.name && each.value === old.value);
      if (old.from < from) {
        const rest = old.to >= from && continued("from", from);
        rest ? rest.from = old.from : kept.push(old.to <= from ? old : { ...old, to: from });
      }
      if (old.to + shift > to) {
        const start = old.from + shift <= to && continued("to", to), end = old.to + shift;
        start ? [start.to, start.grows] = [end, old.grows] : kept.push({ ...old, from: Math.max(old.from + shift, to), to: end });
      }
    }
    this.#marks = kept.concat(fresh).sort((a, b) => a.from - b.from || a.to - b.to || (a.name < b.name ? -1 : 1));
    this.#length = this.#head = this.#tail = length;
    return this.#lent = this.#marks.map(({ from, to, name, value, grows }) => ({ from, to, name, value, grows }));
  }
}

// SPDX-License-Identifier: BSL-1.0
// Compares two versions of a text by the identities of their characters, which the node tells as runs.

/** @typedef {[writer: string, first: number, size: number]} Run */
/** @typedef {[at: number, removed: number, inserted: string]} Step */

/**
 * The identity of each character.
 * @param {Run[]} runs
 */
export const identities = (runs) => runs.flatMap(([writer, first, size]) => Array.from({ length: size }, (_, i) => `${writer} ${first + i}`));

/**
 * Returns a function that tells whether an identity is in none of these runs.
 * @param {Run[]} runs
 */
export function outside_of(runs) {
  /** @type {Map<string, Run[]>} */
  const by_writer = new Map(runs.map(([writer]) => [writer, []]));
  for (const run of runs) by_writer.get(run[0])?.push(run);
  return (/** @type {string} */ identity) => {
    const [writer, counter] = identity.split(" ");
    return !by_writer.get(writer)?.some(([, first, size]) => first <= Number(counter) && Number(counter) < first + size);
  };
}

/**
 * The runs that the node makes of the changes of a request, in the order of the text. It inserts the last one first.
 * @param {{ changes: Step[], written: number }} request
 * @param {string} writer
 * @returns {Run[]}
 */
export function runs_of({ changes, written }, writer) {
  const sizes = changes.map(([, , inserted]) => [...inserted].length);
  let next = sizes.reduce((sum, size) => sum + size, written + 1);
  return sizes.map((size) => [writer, (next -= size), size]);
}

/**
 * The steps from one text to another, the last one first. A character stays if both have its identity.
 * @param {string} before
 * @param {string[]} old its identities
 * @param {string} after
 * @param {string[]} now its identities
 */
export function steps_between(before, old, after, now) {
  const places = new Map(now.map((identity, i) => [identity, i]));
  const characters = [...after];
  /** @type {Step[]} */
  const steps = [];
  let [at, removed, next] = [0, 0, 0];
  const reach = (/** @type {number} */ place) => {
    if (removed !== 0 || place !== next) steps.push([at - removed, removed, characters.slice(next, place).join("")]);
    [removed, next] = [0, place + 1];
  };
  [...before].forEach((character, i) => {
    const place = places.get(old[i]) ?? -1;
    if (place < next) removed += character.length;
    else reach(place);
    at += character.length;
  });
  reach(characters.length);
  return steps.reverse();
}

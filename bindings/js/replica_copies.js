// SPDX-License-Identifier: BSL-1.0
// A value in JavaScript lacks the kinds of its parts, and the digits of numbers such as 1.0 or 2^60 + 1. A write gets them back from an
// original: the same value as the module had it, with `Exact` and `Copied` in such places.
import { child, steps_of } from "./json_value.js";
import { kinds_in, origin } from "./replica_kinds.js";
import { Exact, Wrapped, json_of, parse_exactly, string } from "./replica_module.js";

/**
 * @typedef {import("./replica_objects.js").SharedObject} SharedObject
 * @typedef {{ item?: string, path: string }} Place
 */

/** A text, a counter or an atom that `copy` has found. */
class Copied extends Wrapped {}

/** @type {(part: any) => any} */
const bare = (part) => (part instanceof Wrapped || part instanceof Exact ? bare(part.value) : part);
/** @type {(part: any) => boolean} */
const has_parts = (part) => typeof part === "object" && part !== null && !part.toJSON && !(part instanceof Exact);
/** @type {(whole: any, change: (part: any, key: any) => any) => any} */
const map_parts = (whole, change) => (Array.isArray(whole) ? whole.map(change)
  : Object.fromEntries(Object.entries(whole).map(([key, part]) => [key, change(part, key)])));
/** Whether the value or a part at any depth passes a test. @type {(value: any, test: (part: any) => boolean, seen?: Set<any>) => boolean} */
function has(value, test, seen = new Set()) {
  if (test(value)) return true;
  return has_parts(value) && !seen.has(value) && (seen.add(value), Object.values(value).some((part) => has(part, test, seen)));
}

/** Equal for values that look equal to a program. @type {(part: any) => string} */
function looks(part) {
  const value = bare(part);
  return has_parts(value) ? `{${Object.keys(value).sort().map((key) => JSON.stringify(key) + looks(value[key]))}}` : JSON.stringify(value) ?? "";
}
/** Empty for all but a record with an id. @type {(part: any) => string} */
const id_of = (part) => looks(child(bare(part), "id"));
/** The number of equal parts. @type {(a: any, b: any) => number} */
const likeness = (a, b) => (has_parts(bare(a)) ? Object.entries(bare(a)).filter(([key, part]) => looks(part) === looks(child(bare(b), key))).length : 0);

/** @type {(all: Iterable<any>, key_of: (each: any) => string) => Map<string, any[]>} */
function grouped(all, key_of) {
  const groups = new Map();
  for (const each of all) {
    const key = key_of(each);
    groups.get(key)?.push(each) ?? groups.set(key, [each]);
  }
  return groups;
}

/** The original of each element: an equal one, or else the most similar one with its id. Several ids can round to one. @type {(list: any[], old: any[]) => any[]} */
function originals_of(list, old) {
  const reach = 20;  // so that the time stays linear
  const found = Array(list.length), open = new Set(list.keys()), free = new Set(old.keys());
  const pair = (/** @type {number} */ at, /** @type {number} */ from) => {
    if (open.has(at) && free.delete(from)) open.delete(at), found[at] = old[from];
  };
  if (list.length === old.length) for (const at of open) if (looks(list[at]) === looks(old[at])) pair(at, at);
  const equal = grouped([...free].reverse(), (from) => looks(old[from]));
  for (const at of open) pair(at, equal.get(looks(list[at]))?.pop());
  const by_id = grouped(free, (from) => id_of(old[from]));
  for (const [id, group] of grouped(open, (at) => id_of(list[at]))) {
    const near = (/** @type {number} */ rank) => by_id.get(id)?.slice(Math.max(rank - reach, 0), rank + reach) ?? [];
    const pairs = group.flatMap((at, rank) => near(rank).map((from) => ({ at, from, score: likeness(list[at], old[from]) })));
    for (const { at, from } of pairs.sort((a, b) => b.score - a.score)) pair(at, from);
  }
  return found;
}

/** Makes a function that finds a record or a large number anywhere in an original, unless it could be several. @type {(whole: any) => (part: any) => any} */
function finder(whole) {
  /** @type {(part: any) => any[]} */
  const all_in = (part) => (has_parts(bare(part)) ? [part, ...Object.values(bare(part)).flatMap(all_in)] : part instanceof Exact && Math.abs(part.value) >= 2 ** 53 ? [part] : []);
  const key_of = (/** @type {any} */ part) => (id_of(part) ? `id ${id_of(part)}` : looks(part));
  /** @type {Map<string, any[]> | undefined} */
  let known;
  return (part) => {
    known ??= grouped(new Map(all_in(whole).map((each) => [json_of(each, true), each])).values(), key_of);  // equal ones count once
    const all = known.get(key_of(part)) ?? [];
    const scores = all.map((each) => likeness(part, each)), most = scores.reduce((a, b) => Math.max(a, b), 0);
    const best = all.filter((_, index) => scores[index] === most);
    return best.length === 1 ? best[0] : undefined;
  };
}

/**
 * The value with the kinds of its original, and with the digits of each number that it has not changed. A copy knows its own original.
 * @type {(value: any, original: any, how?: { plain?: boolean, find?: (part: any) => any }) => any}
 */
function restored(value, original, { plain = false, find } = {}) {
  if (value instanceof Wrapped && value.kind === "atom" && !(value instanceof Copied))
    return new Wrapped("atom", restored(value.value, original, { plain: true, find }));
  if (value instanceof Wrapped || value instanceof Exact) return value;
  original = value?.[origin] ?? original ?? (has_parts(value) ? find?.(value) : undefined);
  const old = original instanceof Wrapped ? original.value : original, kind = original instanceof Copied && !plain ? original.kind : undefined;
  if (typeof value === "string") return kind === "text" ? new Copied(kind, value) : value;
  if (typeof value === "number") {
    const number = bare(old) === value ? old : (Math.abs(value) >= 2 ** 53 && find?.(value)) || value;
    return kind === "counter" && Number.isInteger(value) ? new Copied(kind, number) : number;
  }
  if (!has_parts(value)) return value;
  const parts = Array.isArray(value) && Array.isArray(old) ? originals_of(value, old) : has_parts(old) ? old : undefined;
  const how = { plain: plain || kind === "atom", find: find ?? (value[origin] && finder(original)) };
  const made = map_parts(value, (part, key) => restored(part, child(parts, key), how));
  return kind === "atom" && !kinds_in(made) ? new Copied(kind, made) : made;
}

/** The value with all that the copies in it know. With `plain`, that is only their numbers. @param {any} value */
export function with_copies(value, plain = false) {
  if (!has(value, (part) => part?.[origin] !== undefined)) return value;
  json_of(value, true);  // throws for a cycle, and for all else that is no JSON
  return restored(value, undefined, { plain });
}

/** The answer to a question in JSON, or undefined if nothing is at the place. @type {(object: SharedObject, ask: string, place: Place) => string | undefined} */
function read(object, ask, place) {
  string("a path", place.path);
  if (object.ask({ ask: "kind", ...place }).kind === "absent") return undefined;
  return object.driver.core.call("query", object.handle, json_of({ ask, ...place }), "", 0, 0, String);
}

/** What is at a place, if it has numbers that a write of this value could round. @type {(object: SharedObject, place: Place, value: any) => any} */
function stored(object, place, value) {
  const text = has(value, Number.isInteger) ? read(object, "value", place) : undefined;
  if (text === undefined || !/\.0\b|(?:^|[:,[])-?\d{16}|\de\+/.test(text)) return undefined;
  json_of(value, true);  // as above
  return parse_exactly(text);
}

/** @type {(value: any) => { value: any, as?: object }} */
const members = (value) => ({ value, as: kinds_in(value) });

/** The members of an operation that writes a value where nothing is. @param {any} value */
export const creation = (value) => members(with_copies(value));

/** Those of one that writes over what is at a place. @type {(object: SharedObject, place: Place, value: any) => { value: any, as?: object }} */
export function replacement(object, place, value) {
  const original = string("a path", place.path).endsWith("/-") ? undefined : stored(object, place, value);
  return original === undefined ? creation(value) : members(restored(with_copies(value), original, { find: finder(original) }));
}

/** @type {(object: SharedObject, place: Place, value: any, before: any) => void} */
export function assign(object, place, value, before) {
  if (value === undefined) throw new TypeError("assign needs a path and a value: use the path \"\" for the whole value, and delete to remove one");
  if (before === undefined) return void object.carry_out({ do: "assign", ...place, ...replacement(object, place, value) });
  const given = [value, before], both = with_copies(given), original = stored(object, place, given);
  if (both !== given || original !== undefined) {
    // What only one of the two knows would count as a change.
    before = restored(restored(both[1], original), both[0]);
    value = restored(both[0], before, { find: finder(before) });
  }
  object.carry_out({ do: "assign", ...place, ...members(value), before, before_as: kinds_in(before) });
}

/** @type {(object: SharedObject, place: Place) => any} */
export function copy(object, place) {
  const text = read(object, "copy", place);
  if (text === undefined) return undefined;
  const answer = parse_exactly(text);
  for (const [path, kind] of Object.entries(answer.as)) {
    const steps = ["value", ...steps_of(path)], key = /** @type {string} */ (steps.pop()), parent = steps.reduce(child, answer);
    parent[key] = new Copied(kind, parent[key]);
  }
  /** @type {(original: any) => any} */
  const copy_of = (original) => {
    if (!has_parts(bare(original))) return bare(original);
    const made = map_parts(bare(original), copy_of);
    return has(original, (part) => part instanceof Copied || part instanceof Exact) ? Object.assign(made, { [origin]: original }) : made;
  };
  return has_parts(bare(answer.value)) ? copy_of(answer.value) : answer.value;
}

// SPDX-License-Identifier: BSL-1.0
// Parts of a document that merge in another way than their JSON type suggests. replica.d.ts describes them.
import { Wrapped, json_of, string } from "./replica_module.js";

/** The key under which a result of `copy` has its original; see replica_copies.js. Unlike an entry of a WeakMap, it survives `{ ...copy }`. */
export const origin = Symbol("origin");

export const as_text = (characters = "") => new Wrapped("text", string("a text", characters));
export const as_counter = (start = 0) => new Wrapped("counter", start);
/** @param {any} value */
export function as_atom(value) {
  const content = JSON.parse(json_of(value));
  if (value?.[origin]) content[origin] = value[origin];
  return new Wrapped("atom", content);
}

/** The member `as` of an operation: the kinds of such parts by their paths, or undefined if a value has none. @param {unknown} value */
export function kinds_in(value) {
  if (typeof value !== "object") return undefined;
  /** @type {[string, string][]} */
  const found = [];
  const above = new Set();  // `json_of` reports a cycle
  const visit = (/** @type {any} */ part, /** @type {string} */ path) => {
    if (part instanceof Wrapped) return void found.push([path, part.kind]);
    if (part === null || part.toJSON || above.has(part)) return;
    above.add(part);
    for (const [key, each] of Object.entries(part)) {
      if (typeof each === "object") visit(each, `${path}/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`);
    }
    above.delete(part);
  };
  visit(value, "");
  return found.length === 0 ? undefined : Object.fromEntries(found);
}

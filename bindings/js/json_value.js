// SPDX-License-Identifier: BSL-1.0
// Immutable JSON values whose arrays know the ids of their elements; see shared_document.js.

/**
 * @typedef {string | { like: any } | null} Seen which element a step of a path has meant
 * @typedef {{ op: string, path: string, from?: string, value?: any, id?: string, ids?: any, seen?: Seen[], from_seen?: Seen[] }} Operation
 */

/** @type {WeakMap<any[], (string | undefined)[]>} An element has no id until the node has confirmed it. */
const ids_of = new WeakMap();

/** @param {string} path */
export function steps_of(path) {
  if (path !== "" && !path.startsWith("/")) throw new TypeError(`'${path}' is no JSON Pointer: it has to be empty or begin with /`);
  const steps = path.split("/").slice(1);
  return path.includes("~") ? steps.map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~")) : steps;
}

/** @type {(value: any, step: string) => any} */
export const child = (value, step) => (typeof value === "object" && value !== null && Object.prototype.propertyIsEnumerable.call(value, step) ?
  value[step] : undefined);

/** @type {(a: any, b: any) => boolean} */
function equal(a, b) {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  return Array.isArray(a) === Array.isArray(b) && Object.keys(a).length === Object.keys(b).length &&
    Object.keys(a).every((key) => equal(a[key], child(b, key)));
}

/**
 * Notes the ids that the node has sent with a value. hearsay/document/detail/element_ids.hpp has their form.
 * @param {any} value
 * @param {any} ids
 */
function identify(value, ids) {
  if (!Array.isArray(ids)) return Object.entries(ids ?? {}).forEach(([key, inner]) => identify(value[key], inner));
  let [writer, counter] = ["", 0];
  ids_of.set(value, ids.map((entry, index) => {
    const [id, inner] = Array.isArray(entry) ? entry : [entry];
    if (inner) identify(value[index], inner);
    if (typeof id === "number") return `${writer}:${counter += id}`;
    [writer, counter] = [id.split(":")[0], Number(id.split(":")[1])];
    return id;
  }));
}

/**
 * The value after an add, a replace or a remove. It shares with the old one all that has not changed.
 * @param {any} old
 * @param {string[]} steps
 * @param {string} op
 * @param {any} value
 * @param {string} [id] of an element that is added
 * @returns {any}
 */
function changed(old, [step, ...rest], op, value, id) {
  if (step === undefined) return op === "remove" ? {} : value;
  const [how, inner] = rest.length === 0 ? [op, value] : ["replace", changed(child(old, step), rest, op, value, id)];
  if (Array.isArray(old)) {
    const index = step === "-" ? old.length : Number(step);
    if (!(index <= old.length - (how === "add" ? 0 : 1)) || index < 0) throw new RangeError(`there is no index ${step}`);
    const [list, ids] = [[...old], [...ids_of.get(old) ?? old.map(() => undefined)]];
    list.splice(index, how === "add" ? 0 : 1, ...how === "remove" ? [] : [inner]);
    if (how !== "replace") ids.splice(index, how === "add" ? 0 : 1, ...how === "add" ? [id] : []);
    // The node replaces a record by one with another id.
    if (how === "replace" && rest.length === 0 && (id || !equal(child(old[index], "id"), child(inner, "id")))) ids[index] = id;
    ids_of.set(list, ids);
    return list;
  }
  if (old === null || !["object", "undefined"].includes(typeof old)) throw new RangeError(`a ${typeof old} has no key ${step}`);
  const map = { ...old, [step]: inner };
  if (how === "remove") delete map[step];
  return map;
}

/** @type {(list: any, index: string) => string | undefined} */
const id_at = (list, index) => (Array.isArray(list) ? ids_of.get(list)?.[Number(index)] : undefined);

/** Applies an operation of the node. @type {(old: any, operation: Operation) => any} */
export function patched(old, { op, path, from = "", value, id, ids }) {
  identify(value, ids);
  return op === "move" ? moved(old, steps_of(from), () => steps_of(path)) : changed(old, steps_of(path), op, value, id);
}

/** @type {(old: any, from: string[], to: (rest: any) => string[]) => any} */
function moved(old, from, to) {
  const rest = changed(old, from, "remove", null);
  return changed(rest, to(rest), "add", from.reduce(child, old), id_at(from.slice(0, -1).reduce(child, old), from.at(-1) ?? ""));
}

/**
 * Notes which elements a path means in this value. An insertion at the end stays at the end.
 * @param {any} value
 * @param {string} path
 * @param {boolean} inserts
 * @returns {[string, Seen[] | undefined]}
 */
export function pin(value, path, inserts) {
  const seen = steps_of(path).map((step, depth, { length }) => {
    const list = value;
    value = child(list, step);
    if (!Array.isArray(list)) return null;
    if (inserts && depth === length - 1 && step === `${list.length}`) path = path.replace(/\d+$/, "-");
    return value === undefined ? null : id_at(list, step) ?? { like: value };
  });
  return [path, seen.some((each) => each !== null) ? seen : undefined];
}

/**
 * The steps that a pinned path has in a later value. The node does the same in transport/dynamic/seen_path.cpp.
 * @type {(value: any, path: string, seen: Seen[] | undefined, inserts: boolean) => string[]}
 */
function follow(value, path, seen = [], inserts) {
  return steps_of(path).map((step, depth, { length }) => {
    const [list, meant] = [value, seen[depth]];
    if (meant) {
      if (!Array.isArray(list)) throw new RangeError("the list is gone");
      const distance = (/** @type {number} */ index) => Math.abs(index - Number(step) - 0.25);
      const found = typeof meant === "string" ? ids_of.get(list)?.indexOf(meant) ?? -1 :
        [...list.keys()].filter((index) => equal(list[index], meant.like)).sort((a, b) => distance(a) - distance(b))[0] ?? -1;
      if (found === -1 && !(inserts && depth === length - 1)) throw new RangeError("the element is gone");
      step = `${found === -1 ? Math.min(Number(step), list.length) : found}`;
    }
    value = child(list, step);
    return step;
  });
}

/** Applies an operation of this page. Throws RangeError if it does not fit the value. @type {(old: any, operation: Operation) => any} */
export function with_own(old, { op, path, from = "", value, seen, from_seen }) {
  const source = follow(old, from, from_seen, false);
  if (op === "move") return moved(old, source, (rest) => follow(rest, path, seen, true));
  const steps = follow(old, path, seen, op === "add" || op === "copy");
  if (op === "copy") return changed(old, steps, "add", structuredClone(source.reduce(child, old)));
  if (op === "test" ? !equal(steps.reduce(child, old), value) : op === "remove" && steps.reduce(child, old) === undefined) throw new RangeError("it fails");
  return op === "test" ? old : changed(old, steps, op, value);
}

/** The keys, paths and names in a request, among values that are no strings. @type {(request: any) => unknown[]} */
export const keys_in = ({ object, key, path, from, name, patch, marks }) =>
  [object, key, path, from, name, ...[patch, marks].flatMap((parts) => (Array.isArray(parts) ? parts.flatMap((each) => keys_in(each ?? {})) : []))];

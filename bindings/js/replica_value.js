// SPDX-License-Identifier: BSL-1.0
// The copy of a document in JavaScript. A program never reaches it, so a `push` or a `sort` cannot mislead a later patch.
import { steps_of } from "./json_value.js";

/** An array or an object, which patches change in place. */
class Branch {
  /** @type {unknown} what the program has got for it since its last change */
  shown;
  /** @type {Branch | undefined} */
  parent;
  /** @type {string | number} its key there, or the last index that is known */
  key = "";
  /** @type {string | undefined} the last answer of `DocumentValue.stable` */
  stable;

  /** @param {object} value @param {WeakMap<object, Branch>} elements of the whole document */
  constructor(value, elements) {
    this.elements = elements;
    /** @type {unknown[] | Map<string, unknown>} */
    this.parts = Array.isArray(value) ? value.map((each, index) => this.#adopt(part_of(each, elements), index))
      : new Map(Object.entries(value).map(([key, each]) => [key, this.#adopt(part_of(each, elements), key)]));
  }

  /** @type {(part: unknown, key: string | number) => unknown} */
  #adopt(part, key) {
    if (part instanceof Branch) part.parent = this, part.key = key;
    return part;
  }

  /** Its path, or undefined if it was removed. @type {(root: unknown) => string | undefined} */
  path_in(root) {
    const { parent } = this, above = parent?.path_in(root);
    if (!parent || above === undefined) return this === root ? "" : undefined;
    if (parent.at(String(this.key)) !== this) parent.parts.forEach((/** @type {unknown} */ part, /** @type {any} */ key) => parent.#adopt(part, key));
    return parent.at(String(this.key)) === this ? `${above}/${String(this.key).replaceAll("~", "~0").replaceAll("/", "~1")}` : undefined;
  }

  /** @param {string} step */
  at(step) { return Array.isArray(this.parts) ? /^(0|[1-9]\d*)$/.test(step) ? this.parts[Number(step)] : undefined : this.parts.get(step); }

  /** @type {(op: string, step: string, part: unknown) => void} */
  change(op, step, part) {
    const { parts } = this;
    this.#adopt(part, step);
    if (Array.isArray(parts)) parts.splice(step === "-" ? parts.length : Number(step), op === "add" ? 0 : 1, ...op === "remove" ? [] : [part]);
    else if (op === "remove") parts.delete(step);
    else parts.set(step, part);
  }

  /** Forgets the values at or below this one that the program has changed in place. Returns false if there were any. @returns {boolean} */
  verify() {
    const given = /** @type {any} */ (this.shown), { parts } = this;
    let intact = given !== undefined && (Array.isArray(parts) ? given.length === parts.length : Object.keys(given).length === parts.size);
    parts.forEach((/** @type {unknown} */ part, /** @type {any} */ key) => {
      if (part instanceof Branch ? !part.verify() || given?.[key] !== part.shown : given?.[key] !== part) intact = false;
    });
    if (!intact) this.shown = undefined;
    return intact;
  }

  show() {
    const made = this.shown = this.#plain();
    if (Array.isArray(this.parent?.parts)) this.elements.set(made, this);
    return made;
  }

  /** @returns {object} */
  #plain() {
    if (Array.isArray(this.parts)) return this.parts.map(shown);
    const made = Object.create(null);  // so that "__proto__" is a key like any other
    this.parts.forEach((part, key) => { made[key] = shown(part); });
    return Object.setPrototypeOf(made, Object.prototype);
  }
}

/** @type {(value: unknown, elements: WeakMap<object, Branch>) => unknown} */
const part_of = (value, elements) => (typeof value === "object" && value !== null ? new Branch(value, elements) : value);
/** @type {(part: unknown) => any} */
const shown = (part) => (part instanceof Branch ? part.shown ?? part.show() : part);

export class DocumentValue {
  /** @type {WeakMap<object, Branch>} by all values that the program has got for elements of lists */
  #elements = new WeakMap();
  #root = part_of({}, this.#elements);
  /** @type {Set<string>} the paths for which `get` has returned an array or an object since the last look */
  #lent = new Set();

  /** The parts that have not changed since the last one keep their identity. */
  get snapshot() { return this.#verify_lent(), shown(this.#root); }

  /** The same without what the program has changed in place. That takes a look at each part. */
  get intact() { return this.#root instanceof Branch && this.#root.verify(), shown(this.#root); }

  /** A part of that, or undefined. Programs look for it with `indexOf`, so it is no copy. But they also change it. @param {string} path */
  get(path) {
    const part = this.#find(path);
    if (part instanceof Branch) this.#verify(path), this.#lent.add(path);
    return shown(part);
  }

  /** Whether this or an earlier snapshot has that element in a list. @param {object} element */
  has(element) { return this.#elements.has(element); }
  /** Passes its current path to `pin`. Once it is removed, returns the last result. @type {(element: object, pin: (path: string) => string) => string | undefined} */
  stable(element, pin) {
    const branch = /** @type {Branch} */ (this.#elements.get(element)), path = branch.path_in(this.#root);
    return path === undefined ? branch.stable : branch.stable = pin(path);
  }

  /** @param {string} path */
  #verify(path) { if (!(/** @type {Branch} */ (this.#find(path))).verify()) this.#touch(steps_of(path)); }
  #verify_lent() {
    for (const path of this.#lent) this.#verify(path);
    this.#lent.clear();
  }

  /** Lets each branch on a path show anew, and returns the last one. @param {string[]} steps */
  #touch(steps) {
    let branch = /** @type {Branch} */ (this.#root);
    for (const step of steps) {
      branch.shown = undefined;
      branch = /** @type {Branch} */ (branch.at(step));
    }
    branch.shown = undefined;
    return branch;
  }

  /** @param {import("./json_value.js").Operation} operation of the module */
  apply({ op, path, from = "", value }) {
    this.#verify_lent();
    if (op !== "move") return this.#change(op, path, part_of(value, this.#elements));
    const moved = this.#find(from);
    this.#change("remove", from, undefined);
    this.#change("add", path, moved);
  }

  /** @param {string} path */
  #find(path) { return steps_of(path).reduce((part, step) => (part instanceof Branch ? part.at(step) : undefined), this.#root); }

  /** @type {(op: string, path: string, part: unknown) => void} */
  #change(op, path, part) {
    const steps = steps_of(path), last = steps.pop();
    if (last === undefined) return void (this.#root = op === "remove" ? part_of({}, this.#elements) : part);
    this.#touch(steps).change(op, last, part);
  }
}

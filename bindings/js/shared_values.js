// SPDX-License-Identifier: BSL-1.0
// The maps, sets and counters of a node in a web page. hearsay.d.ts describes them.
import { FollowedObject } from "./followed_object.js";
import { lifetime_in } from "./lifetime.js";

/**
 * @typedef {{ do: string, key?: string, value?: any, by?: number, lifetime?: number }} Write
 *
 * @typedef {object} Written A key whose writes the events of the node have not shown yet.
 * @property {any} base its value before the writes that have no answer. The events may have counted the first of them already
 * @property {Write[]} writes these writes
 * @property {number} seen the version with the other ones, or Infinity if the node does not tell it
 * @property {ReturnType<typeof setTimeout>} [alarm]
 */

const longest_echo = 2000;  // how long a write stays visible after an answer without a version

/**
 * @param {any} value
 * @param {Write} write
 */
function after(value, write) {
  if (write.do !== "add") return write.value ?? undefined;
  return typeof value === "string" ? value : (value ?? 0) + write.by;  // a string tells of an overflow
}

/** JSON values by key: those of the node, with the writes of this page on top. */
class Keyed extends FollowedObject {
  /** @type {Map<string, any>} */
  values = new Map();
  /** @type {Map<string, any>} */
  #confirmed = new Map();
  /** @type {Map<string, Written>} */
  #written = new Map();
  #arrived = false;

  /** Shows a write, and sends it. @param {Write} write */
  write(write) {
    const key = String(write.key ?? "value");
    const written = this.#written.get(key) ?? { base: this.#confirmed.get(key), writes: [], seen: 0 };
    this.#written.set(key, written);
    clearTimeout(written.alarm);
    written.writes.push(write);
    const settle = () => {
      written.writes.splice(written.writes.indexOf(write), 1);
      if (written.seen === Infinity && written.writes.length === 0) {
        written.alarm = setTimeout(() => {
          written.seen = 0;
          this.#show([key]);
        }, longest_echo);
      }
      this.#show([key]);
    };
    /** @type {Promise<any>} */
    const answered = this.node.ask({ ...write, object: this.name });
    answered.then((answer) => {
      written.seen = answer?.seen ?? Infinity;
      written.base = written.seen === Infinity ? after(written.base, write) : answer.value ?? undefined;
      settle();
    }, (error) => {
      settle();
      this.node.refuse(error.message, error.status ?? 400);
    });
    this.#show([key], { own: true });
    return answered;
  }

  /** The versions that this page knows mean nothing any more. */
  restart() {
    this.seen = 0;
    for (const each of this.#written.values()) each.seen = Math.min(each.seen, 1);
  }

  /** @param {{ seen: number, all: boolean, values: Record<string, any> }} news */
  receive({ seen, all, values }) {
    if (this.seen === 0 && !all) return;  // all values are on their way
    const [first, again] = [!this.#arrived, this.seen === 0];
    const keys = [...Object.keys(values), ...all ? this.#confirmed.keys() : [], ...this.#written.keys()];
    if (all) this.#confirmed.clear();
    for (const [key, value] of Object.entries(values)) {
      if (value === null) this.#confirmed.delete(key);
      else this.#confirmed.set(key, value);
    }
    [this.seen, this.#arrived] = [seen, true];
    if (this.node.blocks(this.name)) for (const [key, each] of this.#written) if (each.seen <= seen) each.base = this.#confirmed.get(key);
    this.#show(keys, { first, always: again });
  }

  /** @param {string[]} candidates the keys that may have changed */
  #show(candidates, { first = false, own = false, always = false } = {}) {
    const keys = [...new Set(candidates)].filter((key) => {
      const written = this.#written.get(key);
      const shown = written && (written.writes.length !== 0 || written.seen > this.seen);
      if (!shown) this.#written.delete(key);
      const value = shown ? written.writes.reduce(after, written.base) : this.#confirmed.get(key);
      const changed = value !== this.values.get(key);
      if (value === undefined) this.values.delete(key);
      else this.values.set(key, value);
      return changed || (first && value !== undefined);
    });
    if (keys.length !== 0 || always) this.dispatchEvent(new CustomEvent("change", { detail: { keys, first, own } }));
  }
}

export class Values extends Keyed {
  /** @param {string} key */
  get(key) { return this.values.get(key); }
  /**
   * @param {string} key
   * @param {any} value
   * @param {{ lifetime?: number }} [options]
   */
  set(key, value, options) { return this.write({ do: "set", key, value, lifetime: lifetime_in(options) }); }
  /** @param {string} key */
  delete(key) { return this.set(key, null); }
}

export class Counter extends Values {
  get value() { return this.get("value") ?? 0; }
  add(by = 1) { return this.write({ do: "add", by }); }
}

export class Counters extends Keyed {
  /** @param {string} key */
  get(key) { return this.values.get(key) ?? 0; }
  /**
   * @param {string} key
   * @param {{ lifetime?: number }} [options]
   */
  add(key, by = 1, options) { return this.write({ do: "add", key, by, lifetime: lifetime_in(options) }); }
  /** @param {string} key */
  delete(key) { return this.write({ do: "set", key, value: null }); }
}

export class Elements extends Keyed {
  get size() { return this.values.size; }
  [Symbol.iterator]() { return this.values.keys(); }
  /** @param {string} element */
  has(element) { return this.values.has(element); }
  /** @param {string} element */
  add(element) { return this.write({ do: "set", key: element, value: true }); }
  /** @param {string} element */
  delete(element) { return this.write({ do: "set", key: element, value: null }); }
}

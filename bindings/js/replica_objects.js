// SPDX-License-Identifier: BSL-1.0
// The classes for all objects of a space except texts and documents. replica.d.ts describes them.
import { lifetime_in } from "./lifetime.js";
import { assign, copy, creation, replacement } from "./replica_copies.js";
import { json_of, position, request_json, string, whole_key } from "./replica_module.js";
import { TreeValue } from "./replica_tree_value.js";

/** @typedef {import("./replica_driver.js").Driver} Driver */

/** An object has a copy of its value in JavaScript only while somebody reads it or listens. */
export class SharedObject extends EventTarget {
  #opened = 0;

  /** @param {Driver} driver @param {string} kind @param {string} name @param {number} [whole] the handle of the document that has this part */
  constructor(driver, kind, name, whole) {
    super();
    this.driver = driver;
    this.name = name;
    /** @type {number} */
    this.handle = driver.core.call("open", whole, kind, name);
    /** The handle whose updates have the writes of this object. */
    this.owner = whole ?? this.handle;
  }

  /** Takes news of the module, and returns the detail of their event, if there is one. @type {(news: any, own: boolean) => object | undefined} */
  receive(news, own) { return { news, own }; }

  /** @param {boolean} own */
  refresh(own) {
    const detail = this.receive(this.driver.core.call("news", this.handle), own);
    if (detail) this.driver.post(this, new CustomEvent("change", { detail }));
  }

  /** Makes the copy current. Returns false within `update`, where it cannot be. */
  follow() {
    const { driver, handle } = this;
    if (driver.updating === this.owner) return false;
    if (!driver.followed.has(handle)) {
      this.receive(driver.core.call("news", handle), false);
      driver.followed.set(handle, this);
    }
    return true;
  }

  /** @type {EventTarget["addEventListener"]} */
  addEventListener(type, listener, options) {
    if (!this.driver.core.trapped && !this.follow()) this.driver.to_follow.add(this);
    super.addEventListener(type, listener, options);
  }

  /** Calls an export that writes. */
  write(name = "write", a = "", b = "", x = 0, y = 0) {
    const { driver, handle, owner } = this;
    driver.before_write(owner);
    const result = driver.core.call(name, handle, a, b, x, y);
    driver.written();
    driver.refresh(owner);
    return result;
  }
  /** @param {Record<string, unknown>} operation */
  carry_out(operation) { return this.write("apply", request_json(operation, (operation.as ?? operation.before_as) !== undefined)); }
  /** @param {object} question */
  ask(question) { return this.driver.core.call("query", this.handle, request_json(question)); }

  /** @param {() => any} writes */
  update(writes) {
    const { driver, handle, owner } = this, outer = driver.updating;
    driver.before_write(owner);
    /** @type {any} */
    let result;
    driver.updating = owner;
    try {
      driver.core.update(handle, () => {
        result = writes();
        if (result instanceof Promise) throw new TypeError("the function of update cannot be async");
      });
      return result;
    } finally {
      driver.updating = outer;
      driver.written();
      driver.refresh(owner);
    }
  }

  ready() { return this.driver.until(() => this.driver.status.ready); }
  opened() { return ++this.#opened, this; }
  close() {
    this.#opened = Math.max(this.#opened - 1, 0);
    if (this.#opened === 0 && !this.driver.ended && this.driver.followed.delete(this.handle)) this.driver.core.call("unfollow", this.handle);
  }
}

/** JSON values by key. */
class Keyed extends SharedObject {
  /** @type {Map<string, any>} */
  #values = new Map();
  /** @type {any} */
  #snapshot;
  /** @type {Map<string, any> | undefined} the copy of the values for the program */
  #lent;

  /** Not for the program, which could change it. */
  get stored() { return this.follow() ? this.#values : this.read_all(); }
  get values() { return this.follow() ? this.#lent ??= structuredClone(this.#values) : this.read_all(); }
  get value() { return this.follow() ? this.#snapshot ??= this.value_from(this.#values) : this.value_from(this.read_all()); }

  /** @type {(values: Map<string, any>) => any} */
  value_from(values) { return new Map(values); }
  /** @returns {Map<string, any>} */
  read_all() { return new Map(Object.entries(this.ask({}))); }
  /** @param {string} key */
  at(key) { return this.follow() ? this.#values.get(key) : this.ask({ key: string("a key", key) }) ?? undefined; }
  /** @type {(old: any, value: any) => boolean} */
  equal(old, value) { return old === value; }

  /** @type {SharedObject["receive"]} */
  receive(news, own) {
    if (!news) return undefined;
    const [all, values] = news, known = this.#values;
    const keys = all ? [...known.keys()].filter((key) => !Object.hasOwn(values, key) && known.delete(key)) : [];
    for (const [key, value] of Object.entries(values)) {
      if (value === null ? known.delete(key) : !this.equal(known.get(key), value) && known.set(key, value)) keys.push(key);
    }
    if (keys.length === 0) return undefined;
    return this.on_change(keys), { keys, own };
  }

  /** @param {string[]} keys */
  on_change(keys) {
    this.#snapshot = undefined;
    for (const key of this.#lent ? keys : []) {
      const value = this.#values.get(key);
      value === undefined ? this.#lent?.delete(key) : this.#lent?.set(key, typeof value === "object" ? structuredClone(value) : value);
    }
  }
}

export class Counter extends Keyed {
  /** @type {Keyed["value_from"]} */
  value_from(values) { return values.get("value"); }
  read_all() { return new Map([["value", this.ask({})]]); }
  add(by = 1) { this.carry_out({ do: "add", by }); }
}

export class Counters extends Keyed {
  /** @param {string} key */
  get(key) { return this.at(key) ?? 0; }
  /** @param {string} key @param {{ lifetime?: number }} [options] */
  add(key, by = 1, options) { this.carry_out({ do: "add", key, by, lifetime: lifetime_in(options) }); }
  /** @param {string} key */
  delete(key) { this.carry_out({ do: "set", key, value: null }); }
}

export class Values extends Keyed {
  /** @param {string} key */
  get(key) { return this.at(key); }
  /** @param {string} key @param {string} value @param {{ lifetime?: number }} [options] */
  set(key, value, options) {
    const lifetime = lifetime_in(options);
    if (lifetime === undefined) this.write("write", whole_key(string("a key", key)), string("a value of a map", value));
    else this.carry_out({ do: "set", key, value: string("a value of a map", value), lifetime });
  }
  /** @param {string} key */
  delete(key) { this.carry_out({ do: "set", key, value: null }); }
}

export class Elements extends Keyed {
  /** @type {Keyed["value_from"]} */
  value_from(values) { return new Set([...values.keys()].sort()); }
  read_all() { return new Map(this.ask({}).map((/** @type {string} */ each) => [each, true])); }
  get size() { return this.stored.size; }
  [Symbol.iterator]() { return this.stored.keys(); }
  /** @param {string} element */
  has(element) { return this.at(element) === true; }
  /** @param {string} element */
  add(element) { this.carry_out({ do: "set", key: element, value: true }); }
  /** @param {string} element */
  delete(element) { this.carry_out({ do: "set", key: element, value: null }); }
}

export class Tree extends Keyed {
  /** @type {TreeValue | undefined} */
  #value;
  /** @type {WeakMap<object, any>} */
  #shown = new WeakMap();

  /** @type {Keyed["equal"]} */
  equal(old, value) { return JSON.stringify(old) === JSON.stringify(value); }
  read_all() {
    const all = /** @type {any[]} */ (this.ask({}));
    return new Map(all.map(({ id, parent, value }, index) => [id, { parent, value, order: String(index).padStart(10) }]));
  }
  /** @type {Keyed["value_from"]} */
  value_from(values) {
    const make = () => new TreeValue(values, (entry) => this.#shown_for(entry));
    return (this.follow() ? this.#value ??= make() : make()).snapshot;
  }
  /** @type {Keyed["on_change"]} */
  on_change(keys) { super.on_change(keys), this.#value?.note(keys); }

  /** @param {string} item */
  get(item) {
    const entry = this.stored.get(item);
    return entry && this.#shown_for(entry);
  }
  /** The same copy of an item's value, until the program changes it in place. @param {{ value: unknown }} entry */
  #shown_for(entry) {
    if (!this.equal(this.#shown.get(entry), entry.value)) this.#shown.set(entry, structuredClone(entry.value));
    return this.#shown.get(entry);
  }
  /** @param {string} item */
  copy(item, path = "") { return copy(this, { item, path }); }
  /** @param {string} item */
  parent(item) { return this.ask({ ask: "parent", item }); }
  children(item = "root") { return this.ask({ ask: "children", item }); }
  /** @type {(parent: string, value: any, at?: number) => string} */
  insert(parent, value, at) { return this.carry_out({ do: "insert", parent, ...creation(value), at: at === undefined ? at : position(at) }); }
  /** @type {(item: string, parent: string, at?: number) => void} */
  move(item, parent, at) { this.carry_out({ do: "move", item, parent, at: at === undefined ? at : position(at) }); }
  /** @type {(item: string, path: string, value: any) => void} */
  set(item, path, value) {
    this.carry_out({ do: "set", item, path, ...typeof value === "object" ? replacement(this, { item, path }, value) : { value }, keep: true });
  }
  /** @type {(item: string, path: string, value: any, before?: any) => void} */
  assign(item, path, value, before) { assign(this, { item, path }, value, before); }
  /** @type {(item: string, path: string, value: any) => void} */
  set_default(item, path, value) { this.carry_out({ do: "set_default", item, path, ...creation(value) }); }
  /** @type {(item: string, path?: string) => void} */
  delete(item, path) { this.carry_out({ do: "erase", item, path }); }
  empty_trash() { this.carry_out({ do: "empty_trash" }); }
}

/** The values that the other replicas publish, by their ids. */
export class Presence extends Keyed {
  /** @type {Map<string, [string, any]>} */
  #parsed = new Map();

  /** A program in C++ may publish a string that is no JSON. @type {Keyed["value_from"]} */
  value_from(values) {
    const parse = (/** @type {string} */ text) => { try { return JSON.parse(text); } catch { return text; } };
    const old = this.#parsed;
    this.#parsed = new Map([...values].map(([who, text]) => [who, old.get(who)?.[0] === text ? /** @type {any} */ (old.get(who)) : [text, parse(text)]]));
    return new Map([...this.#parsed].map(([who, [, value]]) => [who, value]));
  }
  get others() { return this.value; }
  /** @param {unknown} value */
  set(value) { this.#publish(json_of(value)); }
  clear() { this.#publish(null); }
  /** @param {string | null} text */
  #publish(text) {
    if (this.driver.ended) return;  // it has ended with the connection
    this.driver.core.call("apply", this.handle, JSON.stringify(text));
    queueMicrotask(() => this.driver.turn());
  }
}

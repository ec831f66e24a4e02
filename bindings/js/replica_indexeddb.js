// SPDX-License-Identifier: BSL-1.0
// The local copy of a space in a browser, and the other tabs that have it open; see docs/internals/replica.md.
//
// Each tab holds a slot by a Web Lock, and only it writes to the keys [slot, number].

import { discarded } from "./replica_module.js";

/** @typedef {import("./replica_driver.js").Driver} Driver */

const longest_start = 2000;  // ms that `open` waits for the other slots

/** @type {<T>(request: IDBRequest<T>) => Promise<T>} */
const result_of = (request) => new Promise((done, fail) => {
  request.onsuccess = () => done(request.result);
  request.onerror = () => fail(request.error);
});
/** @type {(transaction: IDBTransaction) => Promise<void>} */
const end_of = (transaction) => new Promise((done, fail) => {
  const end = (/** @type {Event} */ { type }) => {
    transaction.db.removeEventListener("close", end);
    type === "complete" ? done() : fail(type === "close" ? new Error("the browser has closed the database") : transaction.error);
  };
  transaction.oncomplete = transaction.onabort = end;
  // If Chromium closes the database during the commit, the transaction gets neither of its events.
  transaction.db.addEventListener("close", end);
  transaction.commit?.();
});
/** @param {number} slot */
const keys_of = (slot) => IDBKeyRange.bound([slot], [slot + 1]);

/** @param {Uint8Array[]} parts */
function joined(parts) {
  const all = new Uint8Array(parts.reduce((size, each) => size + each.length, 0));
  return parts.reduce((at, each) => (all.set(each, at), at + each.length), 0), all;
}

class Slots {
  entries = new Uint8Array();
  #name; #channel;
  #slot = 0;
  #last = 0;  // the number of the last entry
  /** @type {Map<number, Uint8Array>} */
  #others = new Map();
  /** @type {Map<number, Promise<unknown>>} the slots whose locks this tab waits for */
  #watched = new Map();
  /** @type {Promise<IDBDatabase> | undefined} */
  #opening;
  /** @type {IDBDatabase | undefined} */
  #database;
  /** @type {Driver | undefined} */
  #driver;
  #ending = new AbortController();
  /** @type {Promise<unknown> | undefined} */
  #released;
  #told = { changes: 0, saved: 0 };

  /** @param {string} name */
  constructor(name) {
    this.#name = name;
    this.#channel = new BroadcastChannel(name);
  }

  async take() {
    const { signal } = this.#ending;
    const lock = () => new Promise((tell, fail) => {
      const hold = (/** @type {Lock | null} */ got) => (tell(got), got && new Promise((release) => signal.addEventListener("abort", release)));
      this.#released = navigator.locks.request(`${this.#name} ${this.#slot}`, { ifAvailable: true }, hold).catch(fail);
    });
    while (!await lock()) ++this.#slot;
    this.#others = await this.#read();
    this.entries = /** @type {any} */ (this.#others.get(this.#slot)) ?? this.entries;
    this.#others.delete(this.#slot);
  }

  #connect() {
    return this.#opening ??= (async () => {
      await undefined;
      this.#ending.signal.throwIfAborted();
      const request = indexedDB.open(this.#name, 1);
      request.onupgradeneeded = () => request.result.createObjectStore("entries");
      const database = this.#database = await result_of(request);
      database.onclose = () => {  // the data of the site were cleared
        this.#opening = this.#database = undefined;
        this.#driver?.save_again();
      };
      database.onversionchange = () => this.#driver?.end(discarded("the space was discarded in another tab"), "close") ?? this.close();
      if (this.#ending.signal.aborted) database.close();
      return database;
    })().catch((error) => {
      this.#opening = undefined;
      throw error;
    });
  }

  /** The entries of one slot, or of all, at one moment. @param {number} [only] */
  async #read(only) {
    const store = (await this.#connect()).transaction("entries").objectStore("entries"), range = only === undefined ? IDBKeyRange.lowerBound([0]) : keys_of(only);
    const [keys, values] = await Promise.all([result_of(store.getAllKeys(range)), result_of(store.getAll(range))]);
    /** @type {Map<number, Uint8Array[]>} */
    const parts = new Map();
    /** @type {number[][]} */ (keys).forEach(([slot, number], index) => {
      parts.get(slot)?.push(values[index]) ?? parts.set(slot, [values[index]]);
      if (slot === this.#slot) this.#last = number;
    });
    return new Map([...parts].map(([slot, each]) => [slot, joined(each)]));
  }

  /** The next write replaces the slot. */
  async keep_damaged() {
    try {
      const entries = (await this.#read(this.#slot)).get(this.#slot), transaction = (await this.#connect()).transaction("entries", "readwrite");
      transaction.objectStore("entries").put(entries, `damaged ${this.#slot}`);
      await end_of(transaction);
    } catch { /* a full storage must not keep the space from opening */ }
  }

  /** @type {(entry: Uint8Array, replaces: boolean) => Promise<void>} */
  async write(entry, replaces) {
    const before = [this.#slot, this.#last], key = [this.#slot, ++this.#last];
    try {
      // Without a pause if possible, since the page may be leaving.
      const transaction = (this.#database ?? await this.#connect()).transaction("entries", "readwrite", { durability: "strict" });
      const store = transaction.objectStore("entries"), earlier = replaces ? undefined : store.count(before);
      if (replaces) store.delete(keys_of(this.#slot));
      store.put(entry, key);
      await end_of(transaction);
      if (earlier?.result === 0) throw new Error("its earlier entries are gone");
    } catch (error) {
      // Safari loses the connection to a database without an event.
      if (["InvalidStateError", "UnknownError"].includes(/** @type {any} */ (error)?.name)) {
        this.#database?.close();
        this.#opening = this.#database = undefined;
      }
      throw error;
    }
  }

  /** @param {Driver} driver */
  async start(driver) {
    if (this.#ending.signal.aborted) throw discarded("the space was discarded in another tab");
    this.#driver = driver;
    this.#channel.onmessage = ({ data: { from, to, frame, progress } }) => {
      if (frame && to !== this.#slot) return;
      if (frame) driver.command("tab", frame, from);
      else if (progress) driver.others.set(from, progress), driver.turn();
      else this.#channel.postMessage({ from: this.#slot, progress: this.#told }), driver.command("greet_tab", "", from);
      this.#watch(from);
    };
    // A tab that is frozen does not answer, and one that has ended may have left work.
    for (const slot of this.#others.keys()) driver.others.set(slot, { changes: 1, saved: 0 });
    const merged = Promise.all([...this.#others].map(([slot, entries]) => this.#watch(slot, this.#merge(slot, entries))));
    this.#others.clear();
    this.#channel.postMessage({ from: this.#slot });
    await Promise.race([merged, new Promise((next) => setTimeout(next, longest_start))]);
  }

  /** @type {(frame: Uint8Array, slot: number) => void} */
  to_tab(frame, slot) { this.#channel.postMessage({ from: this.#slot, to: slot, frame }); }

  /** @param {import("./replica_driver.js").Progress} progress */
  tell({ changes, saved }) {
    if (changes !== this.#told.changes || saved !== this.#told.saved) this.#channel.postMessage({ from: this.#slot, progress: this.#told = { changes, saved } });
  }

  /** Makes the changes of a slot those of this tab. Returns why that has failed, or nothing. @type {(slot: number, entries?: Uint8Array) => Promise<string>} */
  async #merge(slot, entries) {
    const driver = /** @type {Driver} */ (this.#driver), known = driver.others.get(slot);
    const failure = entries ? await driver.merge(slot, entries) : "";
    if (["", "it is damaged"].includes(failure) && driver.others.get(slot) === known) driver.others.delete(slot);
    return driver.turn(), failure;
  }

  /** When a slot is free, moves its content into the own one. @param {number} slot @param {Promise<unknown>} [after] */
  #watch(slot, after) {
    const driver = /** @type {Driver} */ (this.#driver), { signal } = this.#ending;
    const inherit = async () => {
      driver.command("forget_tab", "", slot);
      const entries = (await this.#read(slot)).get(slot);
      const failure = await this.#merge(slot, entries);
      if (failure) driver.warn(`the work of another tab cannot be merged: ${failure}`);
      if (failure || !entries) return;
      const wanted = driver.counts.changes;
      await driver.until(() => driver.counts.kept >= wanted);
      const transaction = (await this.#connect()).transaction("entries", "readwrite");
      transaction.objectStore("entries").delete(keys_of(slot));
      await end_of(transaction);
    };
    // If this fails, the slot stays for the next page.
    const once = () => inherit().catch(() => {}).finally(() => this.#watched.delete(slot));
    if (!this.#watched.has(slot))
      this.#watched.set(slot, Promise.resolve(after).then(() => navigator.locks.request(`${this.#name} ${slot}`, { signal }, once)).catch(() => {}));
    return after;
  }

  async close() {
    this.#channel.close();
    this.#database?.close();
    this.#ending.abort();
    await Promise.all([this.#released, ...this.#watched.values()]);
  }

  async discard() {
    await this.close();
    await result_of(indexedDB.deleteDatabase(this.#name));
  }
}

/** Nothing if the browser has no storage or no locks for this page. @type {import("./replica_space.js").Platform["open_store"]} */
export async function open_store(space, { user = "", folder, persist }) {
  if (folder !== undefined) throw new TypeError("the option folder is for Node.js; a browser uses IndexedDB");
  if (!navigator.locks || !globalThis.indexedDB) return undefined;
  if (persist) navigator.storage?.persist?.().catch(() => {});
  const slots = new Slots(`hearsay ${space} ${user}`);
  try {
    return await slots.take(), slots;
  } catch (error) {
    await slots.close();
    if (/** @type {any} */ (error)?.name === "SecurityError") return undefined;  // the person has blocked it
    throw new Error(`the browser cannot open its copy of '${space}': ${/** @type {Error} */ (error).message}. Try again`, { cause: error });
  }
}

// SPDX-License-Identifier: BSL-1.0
// The local copy of a space in a browser, and the other tabs that have it open; see docs/internals/replica.md.
//
// Each page draws a slot, and only it writes to the keys [slot, number]. Its Web Lock only tells the others when to take the slot over.

import { discarded } from "./replica_module.js";

/**
 * @typedef {import("./replica_driver.js").Driver} Driver
 * @typedef {{ entries: Uint8Array, mark: string }} Content of a slot, with the `mark_of` its last entry
 */

const longest_start = 2000;  // ms that `open` waits for the other slots
const tab_patience = 1000;  // ms after which a tab asks the server about the changes of another one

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

/** Begins with its checksum, which covers all earlier entries. @param {Uint8Array} [entry] */
const mark_of = (entry) => String(entry?.subarray(0, 8));

/** @param {Uint8Array[]} parts */
function joined(parts) {
  const all = new Uint8Array(parts.reduce((size, each) => size + each.length, 0));
  return parts.reduce((at, each) => (all.set(each, at), at + each.length), 0), all;
}

class Slots {
  entries = new Uint8Array();
  begins_empty = true;
  #name; #channel; #must_exist;
  #slot = 0;
  #last = 0;  // the number of the last entry
  /** @type {Map<number, Content>} */
  #others = new Map();
  /** @type {{ slot: number, mark: string } | undefined} the slot with whose entries this page has begun */
  #source;
  #has_written = false;  // to its current slot
  #unlock = () => {};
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
  #told = { changes: 0, saved: 0, kept: 0 };
  /** @type {WeakMap<object, number>} when to take over the changes of a report of another tab */
  #overdue = new WeakMap();
  /** @type {Promise<unknown> | undefined} from `freeze` until `resume` */
  #frozen;
  resume = () => {};

  /** @param {string} name @param {boolean} must_exist */
  constructor(name, must_exist) {
    this.#must_exist = must_exist;
    this.#name = name;
    this.#channel = new BroadcastChannel(name);
  }

  #draw_slot() {
    this.#unlock();
    [this.#slot, this.#last, this.#has_written] = [crypto.getRandomValues(new Uint32Array(1))[0] >>> 1, 0, false];
    const held = new Promise((release) => { this.#unlock = () => release(undefined); });
    return new Promise((tell, fail) => {
      this.#released = navigator.locks.request(`${this.#name} ${this.#slot}`, () => (tell(undefined), held)).catch(fail);
    });
  }

  /** Loading costs less than merging, so the page begins with the largest slot. */
  async take() {
    await this.#draw_slot();
    this.#others = await this.#read();
    for (const [slot, { entries, mark }] of this.#others) {
      if (entries.length > this.entries.length) [this.entries, this.#source] = [/** @type {any} */ (entries), { slot, mark }];
    }
    if (this.#source) this.#others.delete(this.#source.slot);
  }

  /** WebKit releases the locks of a page in its back/forward cache, so another page may be taking its slot over. */
  async come_back() {
    const driver = /** @type {Driver} */ (this.#driver), locked = this.#draw_slot();
    driver.save_again();
    await locked;
    this.#others = await this.#read();
    this.#others.delete(this.#slot);
    this.#watched.clear();  // the requests for their locks are gone, too
    for (const slot of driver.others.keys()) if (!this.#others.has(slot)) this.#watch(slot);
    await this.#meet_others();
  }

  /** A frozen page cannot close its database, which would block the `discard` of other tabs. */
  freeze() {
    if (this.#frozen || !this.#opening) return;
    this.#frozen = new Promise((next) => { this.resume = () => next(undefined); });
    this.#opening?.then((database) => database.close(), () => {});
    this.#opening = this.#database = undefined;
    this.#connect().catch(() => {});
  }

  #on_discarded() { this.#driver?.end(discarded("the space was discarded in another tab"), "close") ?? this.close(); }

  #connect() {
    return this.#opening ??= (async () => {
      const must_exist = this.#must_exist || this.#frozen !== undefined;
      await this.#frozen;
      this.#frozen = undefined;
      this.#ending.signal.throwIfAborted();
      const request = indexedDB.open(this.#name, 1);
      request.onupgradeneeded = () => (must_exist ? (request.transaction?.abort(), this.#on_discarded()) : request.result.createObjectStore("entries"));
      const database = this.#database = await result_of(request);
      database.onclose = () => {  // the data of the site were cleared
        this.#opening = this.#database = undefined;
        this.#driver?.save_again();
      };
      database.onversionchange = () => this.#on_discarded();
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
    /** @type {number[][]} */ (keys).forEach(([slot], index) => parts.get(slot)?.push(values[index]) ?? parts.set(slot, [values[index]]));
    return new Map([...parts].map(([slot, each]) => [slot, { entries: joined(each), mark: mark_of(each.at(-1)) }]));
  }

  /** The slot with which this page has begun will be removed. */
  async keep_damaged() {
    try {
      const slot = this.#source?.slot ?? 0, entries = (await this.#read(slot)).get(slot)?.entries;
      const transaction = (await this.#connect()).transaction("entries", "readwrite");
      transaction.objectStore("entries").put(entries, `damaged ${slot}`);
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
      if (replaces) store.delete(keys_of(key[0]));
      store.put(entry, key);
      await end_of(transaction);
      if (earlier?.result === 0) throw new Error("its earlier entries are gone");
      this.#has_written ||= key[0] === this.#slot;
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
    this.#channel.onmessage = ({ data: { from, to, frame, progress, discards } }) => {
      if (discards) return this.#on_discarded();
      if (frame && to !== this.#slot) return;
      if (frame) driver.command("tab", frame, from);
      else if (progress) driver.others.set(from, progress), driver.turn();
      else this.#channel.postMessage({ from: this.#slot, progress: this.#told }), driver.command("greet_tab", "", from);
      this.#watch(from);
    };
    if (this.#source) this.#watch(this.#source.slot);
    await Promise.race([this.#meet_others(), new Promise((next) => setTimeout(next, longest_start))]);
  }

  #meet_others() {
    // A tab that is frozen does not answer, and one that has ended may have left work.
    for (const slot of this.#others.keys()) this.#driver?.others.set(slot, { changes: 1, saved: 0 });
    const merged = Promise.all([...this.#others].map(([slot, { entries }]) => this.#watch(slot, this.#merge(slot, entries))));
    this.#others.clear();
    this.#channel.postMessage({ from: this.#slot });
    return merged;
  }

  /** @type {(frame: Uint8Array, slot: number) => void} */
  to_tab(frame, slot) { this.#channel.postMessage({ from: this.#slot, to: slot, frame }); }

  /** @param {import("./replica_driver.js").Progress} progress */
  tell({ changes, saved, kept = this.#told.kept }) {
    const old = this.#told;
    if (changes !== old.changes || saved !== old.saved || kept !== old.kept) this.#channel.postMessage({ from: this.#slot, progress: this.#told = { changes, saved, kept } });
    if (saved === changes && this.#driver?.status.connected) this.#relieve_others(this.#driver);
  }

  /** A tab that is frozen, or has no token, never learns that the server has its changes. @param {Driver} driver */
  #relieve_others(driver) {
    for (const [slot, report] of driver.others) {
      if (report.saved === report.changes || report.kept !== report.changes) continue;
      const now = performance.now(), due = this.#overdue.get(report) ?? now + tab_patience;
      this.#overdue.set(report, due > now ? due : Infinity);
      if (due > now) continue;
      const merge = async (/** @type {Content | undefined} */ found) => found && driver.others.get(slot) === report && this.#merge(slot, found.entries);
      this.#read(slot).then((all) => merge(all.get(slot))).catch(() => this.#overdue.delete(report));
    }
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
      const found = (await this.#read(slot)).get(slot), is_loaded = slot === this.#source?.slot && found?.mark === this.#source.mark;
      const failure = await this.#merge(slot, is_loaded ? undefined : found?.entries);
      if (failure) driver.warn(`the work of another tab cannot be merged: ${failure}`);
      if (failure || !found) return;
      const wanted = driver.counts.changes;
      await driver.until(() => this.#has_written && driver.counts.kept >= wanted);
      // Its page may have lost the lock, and still write.
      const store = (await this.#connect()).transaction("entries", "readwrite").objectStore("entries");
      const last = await result_of(store.openCursor(keys_of(slot), "prev"));
      if (mark_of(last?.value) === found.mark) store.delete(keys_of(slot));
      await end_of(store.transaction);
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
    this.#unlock(), this.resume();
    await Promise.all([this.#released, ...this.#watched.values()]);
  }

  async discard() {
    await this.close();
    const channel = new BroadcastChannel(this.#name);
    channel.postMessage({ from: this.#slot, discards: true }), channel.close();
    await result_of(indexedDB.deleteDatabase(this.#name));
  }
}

/** Nothing if the browser has no storage or no locks for this page. @type {import("./replica_space.js").Platform["open_store"]} */
export async function open_store(space, { user = "", folder, persist }, must_exist) {
  if (folder !== undefined) throw new TypeError("the option folder is for Node.js; a browser uses IndexedDB");
  if (!navigator.locks || !globalThis.indexedDB) return undefined;
  if (persist) navigator.storage?.persist?.().catch(() => {});
  const slots = new Slots(`hearsay ${space} ${user}`, must_exist);
  try {
    return await slots.take(), slots;
  } catch (error) {
    await slots.close();
    if (/** @type {any} */ (error)?.name === "SecurityError") return undefined;  // the person has blocked it
    throw new Error(`the browser cannot open its copy of '${space}': ${/** @type {Error} */ (error).message}. Try again`, { cause: error });
  }
}

// SPDX-License-Identifier: BSL-1.0
// The local copy of a space in a browser, and the other tabs that have it open; see docs/internals/replica.md.
//
// Each page draws a slot, and only it writes to the keys [slot, number]. Its Web Lock only tells the others when to take the slot over.

import { Database } from "./replica_indexeddb.js";
import { discarded } from "./replica_module.js";

/**
 * @typedef {import("./replica_driver.js").Driver} Driver
 * @typedef {import("./replica_indexeddb.js").Content} Content
 */

const longest_start = 2000;  // ms that `open` waits for the other slots
const tab_patience = 1000;  // ms after which a tab asks the server about the changes of another one

/** Ends a space in all tabs, and deletes it. @param {Database} database @param {number} [from] the slot of this page */
function discard(database, from = 0) {
  const channel = new BroadcastChannel(database.name);
  channel.postMessage({ from, discards: true }), channel.close();
  return database.delete();
}

class Slots {
  entries = new Uint8Array();
  begins_empty = true;
  takeovers = 0;
  #name; #channel; #database;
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
  /** @type {Driver | undefined} */
  #driver;
  #ending = new AbortController();
  /** @type {Promise<unknown> | undefined} */
  #released;
  #told = { changes: 0, saved: 0, kept: 0 };
  /** @type {WeakMap<object, number>} when to take over the changes of a report of another tab */
  #overdue = new WeakMap();

  /** @param {string} name @param {boolean} must_exist */
  constructor(name, must_exist) {
    this.#database = new Database(name, must_exist, { deleted: () => this.#on_discarded(), cleared: () => this.#driver?.save_again() });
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
    this.#others = await this.#database.read();
    for (const [slot, { entries, mark }] of this.#others) {
      if (entries.length > this.entries.length) [this.entries, this.#source] = [/** @type {any} */ (entries), { slot, mark }];
    }
    if (this.#source) this.#others.delete(this.#source.slot);
  }

  /** WebKit releases the locks of a page in its back/forward cache, so another page may be taking its slot over. */
  async come_back() {
    // Version 0.4 removes a free slot in any case, so this page draws a new one.
    const driver = /** @type {Driver} */ (this.#driver), locked = Promise.all([this.#database.come_back(), this.#draw_slot()]);
    driver.save_again();
    await locked;
    this.#others = await this.#database.read();
    this.#others.delete(this.#slot);
    this.#watched.clear();  // the requests for their locks are gone, too
    for (const slot of driver.others.keys()) if (!this.#others.has(slot)) this.#watch(slot);
    await this.#meet_others();
  }

  go_away() { this.#database.go_away(); }
  freeze() { this.#database.freeze(); }
  resume() { this.#database.resume(); }

  #on_discarded() { this.#driver?.end(discarded("the space was discarded in another tab"), "close") ?? this.close(); }

  /** The slot with which this page has begun will be removed. A full storage must not keep the space from opening. */
  keep_damaged() { return this.#database.keep_damaged(this.#source?.slot ?? 0).catch(() => {}); }

  /** @type {(entry: Uint8Array, replaces: boolean) => Promise<void>} */
  async write(entry, replaces) {
    const slot = this.#slot;
    await this.#database.write(slot, ++this.#last, entry, replaces);
    this.#has_written ||= slot === this.#slot;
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
      this.#database.read(slot).then((all) => merge(all.get(slot))).catch(() => this.#overdue.delete(report));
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
      const found = (await this.#database.read(slot)).get(slot), is_loaded = slot === this.#source?.slot && found?.mark === this.#source.mark;
      const failure = await this.#merge(slot, is_loaded ? undefined : found?.entries);
      if (failure) driver.warn(`the work of another tab cannot be merged: ${failure}`);
      if (failure || !found) return;
      const wanted = driver.counts.changes;
      await driver.until(() => this.#has_written && driver.counts.kept >= wanted);
      await this.#database.remove(slot, found.mark);  // its page may have lost the lock, and still write
    };
    // If this fails, the slot stays for the next page.
    const once = () => (++this.takeovers, inherit()).catch(() => {}).finally(() => (--this.takeovers, this.#watched.delete(slot), driver.turn()));
    if (!this.#watched.has(slot))
      this.#watched.set(slot, Promise.resolve(after).then(() => navigator.locks.request(`${this.#name} ${slot}`, { signal }, once)).catch(() => {}));
    return after;
  }

  async close() {
    this.#channel.close();
    this.#database.close();
    this.#ending.abort();
    this.#unlock();
    await Promise.all([this.#released, ...this.#watched.values()]);
  }

  async discard() {
    await this.close();
    await discard(this.#database, this.#slot);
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

/** @type {import("./replica_space.js").Platform["stored_copies"]} */
export async function stored_copies() {
  const all = await globalThis.indexedDB?.databases().catch((error) => (error?.name === "SecurityError" ? [] : Promise.reject(error))) ?? [];
  return all.flatMap((each) => {
    const [whole, name, user] = /^hearsay (\S+) (.*)$/s.exec(each.name ?? "") ?? [];
    if (whole === undefined) return [];
    let is_gone = false;
    const database = new Database(whole, true, { deleted: () => { is_gone = true; } });
    const read = () => database.read().then((slots) => [...slots.values()].map(({ entries }) => entries), (error) => (is_gone ? undefined : Promise.reject(error)));
    return { name, user, read: () => read().finally(() => database.close()), remove: () => discard(database) };
  });
}

// SPDX-License-Identifier: BSL-1.0
// Keeps what a page has not sent in the local storage, and decides which page may send it; see hearsay.js.
//
// Each page has one record, and only one page at a time owns it. The owner holds a Web Lock, which the browser takes back when a tab
// crashes. Sites without HTTPS have no such locks, so the record also says until when the others have to leave it alone.
import { new_id } from "./node_request.js";

const prefix = "hearsay unsent ";  // with the id of a page
const grace = 2000;                // for a reload, or until a lock is granted
const lease = 180_000;             // without locks. A hidden tab may run its timers only once a minute
const renewal = 20_000;
const settling = 500;              // until a write has reached all tabs

/**
 * Uses a storage. Returns undefined if that is switched off or full.
 * @template T
 * @param {() => T} use
 */
function attempt(use) {
  try {
    return use();
  } catch {
    return undefined;
  }
}

/** @param {string} page */
const read = (page) => attempt(() => localStorage.getItem(prefix + page)) ?? null;
/** @param {string | null} text */
const parse = (text) => attempt(() => JSON.parse(text ?? "")) ?? undefined;
const records = () => (attempt(() => Object.keys(localStorage)) ?? []).filter((key) => key.startsWith(prefix))
  .map((key) => key.slice(prefix.length)).map((page) => ({ page, record: parse(read(page)) }));

/**
 * @param {any} record
 * @param {string} address
 */
function is_abandoned(record, address) {
  const left = (record?.until ?? 0) - Date.now();
  return record !== undefined && (record.address ?? "/hearsay/") === address && (left < 0 || left > lease);  // or the clock was set back
}

export class UnsentWork {
  /** @type {any} what an earlier page has left */
  found;
  /** @type {Promise<unknown>} after this, `taken` tells whether another page has claimed the record at the same moment */
  ready = Promise.resolve();
  #owner = "";  // empty unless this page holds the record
  #until = 0;
  #locks = Boolean(navigator.locks);
  #unlock = () => {};
  #work = "";
  #record;  // as this page has seen it last
  #address;

  /** The record of the page that this tab has shown before a reload, or a new one. @param {string} address */
  static of_tab(address) {
    const key = "hearsay page " + address;
    const page = attempt(() => sessionStorage.getItem(key));
    attempt(() => sessionStorage.removeItem(key));  // so that a copy of this tab gets an id of its own
    const work = new UnsentWork(address, page && !parse(read(page))?.owner ? page : new_id());
    work.hold();
    return work;
  }

  /** The pages whose records may have no owner, the one that has waited longest first. @param {string} address */
  static abandoned(address) {
    return records().filter(({ record }) => is_abandoned(record, address)).sort((a, b) => a.record.until - b.record.until).map(({ page }) => page);
  }

  /** Removes all records for a node. Tabs that are still open write theirs again. @param {string} address */
  static discard(address) {
    for (const { page, record } of records()) if ((record?.address ?? "/hearsay/") === address) localStorage.removeItem(prefix + page);
  }

  /**
   * Takes over the record of a page, unless it has an owner.
   * @param {string} address
   * @param {string} page
   */
  static async adopt(address, page) {
    /** @type {(() => void) | null} */
    const unlock = !navigator.locks ? () => {} : await new Promise((granted) => navigator.locks.request(prefix + page, { ifAvailable: true },
      (lock) => lock ? new Promise((done) => granted(() => done(null))) : granted(null)).catch(() => granted(null)));
    if (!unlock) return undefined;
    const work = new UnsentWork(address, page);
    if (!is_abandoned(work.found, address)) return void unlock();
    work.#unlock = unlock;
    work.#claim();
    await work.ready;
    return work.taken ? void unlock() : work;
  }

  /**
   * @param {string} address
   * @param {string} page
   */
  constructor(address, page) {
    this.#address = address;
    this.page = page;
    this.#record = read(page);
    this.found = parse(this.#record);
    if (this.found) this.#work = JSON.stringify({ run: this.found.run, requests: this.found.requests, texts: this.found.texts });
  }

  /** Whether another page has taken over the record. One that is missing although nobody could take it was cleared by the site. */
  get taken() {
    const now = read(this.page);
    return now !== this.#record && (now !== null || !this.#owner || (!this.#locks && Date.now() > this.#until));
  }

  /** Keeps other pages from the record. */
  hold() {
    if (this.#owner || this.taken) return;
    const released = new Promise((done) => this.#unlock = () => done(null));
    navigator.locks?.request(prefix + this.page, () => released).catch(() => this.#locks = false);
    this.#claim();
  }

  /** Leaves the record to other pages. */
  release() {
    const { taken } = this;
    this.#owner = "";
    if (!taken && this.#record) this.#write();
    this.#unlock();
  }

  /** Lets the next page in this tab continue this one, or not. @param {boolean} wanted */
  pass_on(wanted) {
    const key = "hearsay page " + this.#address;
    attempt(() => wanted ? sessionStorage.getItem(key) ?? sessionStorage.setItem(key, this.page) : sessionStorage.removeItem(key));
  }

  /**
   * Stores work, or removes the record if there is none. Returns false if that fails. The record then keeps the earlier work, unless that
   * is `outdated`: a later page would send parts of it a second time.
   * @param {object | undefined} work
   */
  store(work, outdated = false) {
    const text = work ? JSON.stringify(work) : "";
    const fresh = this.#locks || !this.#owner || this.#until - Date.now() > lease - renewal;
    if (text === this.#work && (!text || (fresh && read(this.page) !== null))) return true;
    if (text && this.#write(text)) return true;
    if (!text || outdated) {
      attempt(() => localStorage.removeItem(prefix + this.page));
      [this.#work, this.#record] = ["", null];
    }
    return !text;
  }

  #claim() {
    this.#owner = new_id();
    if (!this.#record) return;
    this.#write();
    this.ready = new Promise((done) => setTimeout(done, settling));
  }

  #write(work = this.#work) {
    const until = Date.now() + (this.#owner && !this.#locks ? lease : grace);
    const record = JSON.stringify({ address: this.#address, owner: this.#owner, until }).slice(0, -1) + "," + work.slice(1);
    if (!attempt(() => (localStorage.setItem(prefix + this.page, record), true))) return false;
    [this.#work, this.#record, this.#until] = [work, record, until];
    return true;
  }
}

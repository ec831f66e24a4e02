// SPDX-License-Identifier: BSL-1.0
// The database in which a browser keeps one space of one user. Its keys are [slot, number]; see docs/internals/replica.md.

/** @typedef {{ entries: Uint8Array, mark: string }} Content of a slot, with the `mark_of` its last entry */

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

export class Database {
  #must_exist; #listeners;
  /** @type {Promise<IDBDatabase> | undefined} */
  #opening;
  /** @type {IDBDatabase | undefined} */
  #database;
  #ending = new AbortController();
  /** @type {Promise<unknown> | undefined} from `freeze` until `resume` */
  #frozen;
  resume = () => {};
  #was_away = false;
  /** @type {number | undefined} tells the database from a later one with its name */
  #id;

  /**
   * @param {string} name
   * @param {boolean} must_exist
   * @param {{ deleted: () => void, cleared?: () => void }} listeners for when a page deletes it, and when the browser clears the data of the site
   */
  constructor(name, must_exist, listeners) {
    this.name = name;
    this.#must_exist = must_exist;
    this.#listeners = listeners;
  }

  /** The page may miss a `discard` from now on. So the next connection has to find the same database. */
  go_away() { this.#was_away = true; }

  /** A frozen page cannot close its database, which would block the `discard` of other tabs. */
  freeze() {
    this.go_away();
    if (this.#frozen || !this.#opening) return;
    this.#frozen = new Promise((next) => { this.resume = () => next(undefined); });
    this.#opening?.then((database) => database.close(), () => {});
    this.#opening = this.#database = undefined;
    this.#connect().catch(() => {});
  }

  /** Connects anew, and so finds out whether the database is still there. */
  async come_back() { this.freeze(), this.resume(), await this.#connect(); }

  #connect() {
    return this.#opening ??= (async () => {
      const was_away = this.#was_away;
      await this.#frozen;
      this.#frozen = undefined;
      this.#ending.signal.throwIfAborted();
      const request = indexedDB.open(this.name, 1);
      request.onupgradeneeded = () => (this.#must_exist || was_away ? (request.transaction?.abort(), this.#listeners.deleted())
        : request.result.createObjectStore("entries").put(Math.random(), "id"));
      const database = await result_of(request);
      database.onclose = () => {
        this.#opening = this.#database = undefined;
        this.#listeners.cleared?.();
      };
      database.onversionchange = () => this.#listeners.deleted();
      const id = await result_of(database.transaction("entries").objectStore("entries").get("id")).catch((error) => (database.close(), Promise.reject(error)));
      if (was_away && id !== this.#id) this.#listeners.deleted();
      if (this.#ending.signal.aborted) database.close();
      if (was_away) this.#was_away = false;
      this.#id = id;
      return this.#database = database;
    })().catch((error) => {
      this.#opening = undefined;
      throw error;
    });
  }

  /** The entries of one slot, or of all, at one moment. @param {number} [only] */
  async read(only) {
    const store = (await this.#connect()).transaction("entries").objectStore("entries"), range = only === undefined ? IDBKeyRange.lowerBound([0]) : keys_of(only);
    const [keys, values] = await Promise.all([result_of(store.getAllKeys(range)), result_of(store.getAll(range))]);
    /** @type {Map<number, Uint8Array[]>} */
    const parts = new Map();
    /** @type {number[][]} */ (keys).forEach(([slot], index) => parts.get(slot)?.push(values[index]) ?? parts.set(slot, [values[index]]));
    return new Map([...parts].map(([slot, each]) => [slot, { entries: joined(each), mark: mark_of(each.at(-1)) }]));
  }

  /** @param {number} slot */
  async keep_damaged(slot) {
    const entries = (await this.read(slot)).get(slot)?.entries, transaction = (await this.#connect()).transaction("entries", "readwrite");
    transaction.objectStore("entries").put(entries, `damaged ${slot}`);
    await end_of(transaction);
  }

  /** @type {(slot: number, number: number, entry: Uint8Array, replaces: boolean) => Promise<void>} */
  async write(slot, number, entry, replaces) {
    try {
      // Without a pause if possible, since the page may be leaving.
      const transaction = (this.#database ?? await this.#connect()).transaction("entries", "readwrite", { durability: "strict" });
      const store = transaction.objectStore("entries"), earlier = replaces ? undefined : store.count([slot, number - 1]);
      if (replaces) store.delete(keys_of(slot));
      store.put(entry, [slot, number]);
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

  /** Removes a slot, unless it has changed. @type {(slot: number, mark: string) => Promise<void>} */
  async remove(slot, mark) {
    const store = (await this.#connect()).transaction("entries", "readwrite").objectStore("entries");
    const last = await result_of(store.openCursor(keys_of(slot), "prev"));
    if (mark_of(last?.value) === mark) store.delete(keys_of(slot));
    await end_of(store.transaction);
  }

  close() { this.#database?.close(), this.#ending.abort(), this.resume(); }
  async delete() { await result_of(indexedDB.deleteDatabase(this.name)); }
}

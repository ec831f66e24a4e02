// SPDX-License-Identifier: BSL-1.0
// The database in which a browser keeps one space of one user. Its keys are [slot, number]; see docs/internals/replica.md.
//
// When a page is left, WebKit does three things that the code has to allow for:
// - A transaction that the page has neither committed nor aborted blocks the database for all other pages.
// - One that has not begun yet loses each `put`, and commits the rest. So no transaction both puts and deletes.
// - A connection that is busy can stay open, and block the deletion of the database. So an empty database counts as deleted.

/** @typedef {{ entries: Uint8Array, mark: string }} Content of a slot, with the `mark_of` its last entry */

const deletion_patience = { blocked: 1000, queued: 10_000 };  // ms; a request behind a blocked one gets no event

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
/** Reads in a transaction that needs nothing more from the page. @type {(database: IDBDatabase, ask: (store: IDBObjectStore) => IDBRequest[]) => Promise<any[]>} */
function query(database, ask) {
  const transaction = database.transaction("entries"), results = ask(transaction.objectStore("entries")).map(result_of);
  return transaction.commit?.(), Promise.all(results);
}
/** @param {number} slot */
const keys_of = (slot) => IDBKeyRange.bound([slot], [slot + 1]);

/** Begins with its checksum, which covers all earlier entries. @param {Uint8Array} [entry] */
const mark_of = (entry) => String(entry?.subarray(0, 8));

/** True if an entry has all records, and so follows no other one. @param {Uint8Array} entry */
const begins_list = (entry) => entry.length >= 24 && entry.subarray(16, 24).every((each) => each === 0);

/** @param {Uint8Array[]} parts */
function joined(parts) {
  const all = new Uint8Array(parts.reduce((size, each) => size + each.length, 0));
  return parts.reduce((at, each) => (all.set(each, at), at + each.length), 0), all;
}

/** @type {HTMLIFrameElement | undefined} in which the running deletions were requested. A worker has none. */
let frame;
let deletions = 0;

/** Returns false if that stays blocked. Later requests would wait behind it, and only the removal of its frame withdraws it. @param {string} name */
async function try_to_delete(name) {
  try {
    if (++deletions === 1) frame = globalThis.document?.documentElement.appendChild(Object.assign(document.createElement("iframe"), { hidden: true }));
    const request = (frame?.contentWindow ?? globalThis).indexedDB.deleteDatabase(name);
    const blocked = new Promise((done) => {
      request.onblocked = () => setTimeout(done, deletion_patience.blocked, false);
      setTimeout(done, deletion_patience.queued, false);
    });
    return await Promise.race([result_of(request).then(() => true), blocked]);
  } finally {
    if (--deletions === 0) frame?.remove();
  }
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
  /** @type {Promise<void> | undefined} the removal of the list that the last one has replaced */
  #dropping;
  /** @type {Set<() => void>} each aborts a transaction that still needs this page */
  #aborts = new Set();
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
  go_away() {
    this.#was_away = true;
    this.#aborts.forEach((abort) => abort());
  }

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
      const must_exist = this.#must_exist || was_away;
      request.onupgradeneeded = () => (must_exist ? (request.transaction?.abort(), this.#listeners.deleted()) : request.result.createObjectStore("entries"));
      const database = await result_of(request);
      database.onclose = () => {
        this.#opening = this.#database = undefined;
        this.#listeners.cleared?.();
      };
      database.onversionchange = () => this.#listeners.deleted();
      const id = await this.#identify(database, must_exist).catch((error) => (database.close(), Promise.reject(error)));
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

  /** Returns the id of a database, and gives it one if it is new. @type {(database: IDBDatabase, must_exist: boolean) => Promise<number>} */
  async #identify(database, must_exist) {
    const [id, any_key] = await query(database, (store) => [store.get("id"), store.getKey(IDBKeyRange.lowerBound(0))]);
    if (id !== undefined) return id;
    if (must_exist && any_key === undefined) throw (this.#listeners.deleted(), new Error("it was deleted"));
    const transaction = database.transaction("entries", "readwrite", { durability: "relaxed" });
    transaction.objectStore("entries").add(Math.random(), "id");
    await end_of(transaction).catch(() => {});  // another tab was faster, or the storage is full
    return (await query(database, (store) => [store.get("id")]))[0];
  }

  /** The entries of one slot, or of all, at one moment. @param {number} [only] */
  async read(only) {
    const range = only === undefined ? IDBKeyRange.lowerBound([0]) : keys_of(only);
    const [keys, values] = await query(await this.#connect(), (store) => [store.getAllKeys(range), store.getAll(range)]);
    /** @type {Map<number, Uint8Array[]>} */
    const parts = new Map();
    /** @type {number[][]} */ (keys).forEach(([slot], index) => {
      const entry = values[index], list = begins_list(entry) ? undefined : parts.get(slot);
      list?.push(entry) ?? parts.set(slot, [entry]);
    });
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
      const put = store.put(entry, [slot, number]);
      await end_of(transaction);
      if (!put.result) throw new Error("the browser has dropped its last entry");
      if (earlier?.result === 0) throw new Error("its earlier entries are gone");
      if (replaces) this.#dropping = number === 1 ? undefined : this.#drop_before(slot, number);
      await this.#dropping;
    } catch (error) {
      // Safari loses the connection to a database without an event.
      if (["InvalidStateError", "UnknownError"].includes(/** @type {any} */ (error)?.name)) {
        this.#database?.close();
        this.#opening = this.#database = undefined;
      }
      throw error;
    }
  }

  /** Version 0.4 would stop reading at the end of the earlier list. @type {(slot: number, number: number) => Promise<void>} */
  async #drop_before(slot, number) {
    const transaction = (await this.#connect()).transaction("entries", "readwrite", { durability: "strict" });
    transaction.objectStore("entries").delete(IDBKeyRange.bound([slot], [slot, number - 1]));
    await end_of(transaction);
  }

  /** Removes a slot, unless it has changed, or this page is leaving. @type {(slot: number, mark: string) => Promise<void>} */
  async remove(slot, mark) {
    const database = await this.#connect();
    if (this.#was_away) return;
    const transaction = database.transaction("entries", "readwrite"), store = transaction.objectStore("entries");
    const abort = () => { try { transaction.abort(); } catch { /* it has just failed */ } };
    this.#aborts.add(abort);
    const last = await result_of(store.openCursor(keys_of(slot), "prev")).finally(() => this.#aborts.delete(abort));
    if (mark_of(last?.value) === mark) store.delete(keys_of(slot));
    await end_of(transaction);
  }

  close() { this.#aborts.forEach((abort) => abort()), this.#database?.close(), this.#ending.abort(), this.resume(); }

  async delete() {
    if (await try_to_delete(this.name)) return;
    let is_gone = false;
    const rest = new Database(this.name, true, { deleted: () => { is_gone = true; } });
    await rest.#connect().then((database) => {
      const transaction = database.transaction("entries", "readwrite", { durability: "strict" });
      return transaction.objectStore("entries").clear(), end_of(transaction);
    }, (error) => is_gone || Promise.reject(error)).finally(() => rest.close());
  }
}

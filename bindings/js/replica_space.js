// SPDX-License-Identifier: BSL-1.0
// `open`, the space that it returns, and `local_copies`. replica.d.ts describes them.
import { JsonDocument } from "./replica_document.js";
import { Driver } from "./replica_driver.js";
import { instance_of } from "./replica_instance.js";
import { compile, discarded, string, whole_key } from "./replica_module.js";
import { Counter, Counters, Elements, Presence, Tree, Values } from "./replica_objects.js";
import { send_later, stop_sending } from "./replica_senders.js";
import { server_address } from "./replica_socket.js";
import { SharedText } from "./replica_text.js";
import { Tokens } from "./replica_tokens.js";

/**
 * @typedef {import("./replica.js").Options} Options
 * @typedef {{ name: string, user: string, read: () => Promise<Uint8Array[] | undefined>, remove: () => Promise<void> }} StoredCopy `read` returns the
 *   entries of each slot, or nothing if the copy is gone.
 * @typedef {object} Platform What a browser and Node.js do in different ways.
 * @property {() => URL} wasm
 * @property {(from: string | URL) => Promise<BufferSource | Response>} read
 * @property {(name: string, options: Options, must_exist: boolean) => Promise<import("./replica_driver.js").Store | undefined>} open_store
 * @property {(options: Options) => Promise<StoredCopy[]>} stored_copies
 * @property {(driver: Driver, signal: AbortSignal) => void} [watch]
 * @property {boolean} [sends_after_close] false in Node.js, where `close` has to release the folder and the process
 */

const closing_time = { courtesy: 2000, at_stake: 10_000 };  // ms that `close` waits for the server, and for any copy

/** @type {Map<string, { space: Space, started: Promise<void>, settings: string }>} by user, folder and name */
const spaces = new Map();
/** @type {Map<string, Promise<void>>} of discarded copies, by the same keys */
const removals = new Map();
/** @type {(name: string, options: Options) => string} */
const key_of = (name, { user = "", folder = "" }) => JSON.stringify([String(user), folder, name]);

/** Lets the next `open` wait. @type {(key: string, removal: Promise<void>) => Promise<void>} */
function note_removal(key, removal) {
  removals.set(key, removal);
  return removal.finally(() => removals.get(key) === removal && removals.delete(key));
}

/** @type {(platform: Platform, source: Options["wasm"]) => Promise<import("./replica_instance.js").Instance>} */
async function load_instance(platform, source) {
  try {
    source ??= platform.wasm();
  } catch (cause) {
    throw new Error("hearsay cannot find replica.wasm, since this bundle has no usable import.meta.url. Name the file's place with the option wasm", { cause });
  }
  return instance_of(await compile(source, platform.read));
}

class Space extends EventTarget {
  #options; #tokens; #forget;
  #driver = /** @type {Driver} */ (/** @type {unknown} */ (undefined));  // from `start` on
  #ending = new AbortController();
  /** @type {Map<string, { kind: string, object: any }>} */
  #objects = new Map();
  /** @type {import("./replica_text.js").Cursors | undefined} */
  #cursors;
  #opened = 0;
  /** @type {(() => Promise<Driver>) | undefined} */
  #start_sender;

  /** @param {string} name @param {Options} options @param {() => void} forget */
  constructor(name, options, forget, tokens = new Tokens(options.token)) {
    super();
    this.name = name;
    this.#options = options;
    this.#forget = forget;
    this.#tokens = tokens;
    this.addEventListener("close", () => (this.#ending.abort(), forget()));
  }

  /** @type {(space: Space, servers: string[], platform: Platform, must_exist?: boolean) => Promise<void>} */
  static async start(space, servers, platform, must_exist = false) {
    const options = space.#options;
    if (platform.sends_after_close && servers.length !== 0) space.#start_sender = Space.#start_hidden.bind(undefined, space.name, options, space.#tokens, servers, platform);
    const [instance, store] = await Promise.allSettled([load_instance(platform, options.wasm), platform.open_store(space.name, options, must_exist)]);
    if (store.status === "rejected") throw (space.#forget(), store.reason);
    if (instance.status === "rejected") throw (await store.value?.close(), space.#forget(), instance.reason);
    space.#driver = new Driver(space, instance.value, store.value, options, space.#tokens);
    try {
      const user = options.token === undefined ? "" : String(options.user);  // a server with --dev has one name for everybody
      await space.#driver.start({ servers, space: space.name, user });
      platform.watch?.(space.#driver, space.#ending.signal);
    } catch (error) {
      await space.#driver.end(/** @type {Error} */ (error), "close");
      throw error;
    }
  }
  /** @type {(name: string, options: Options, tokens: Tokens, servers: string[], platform: Platform) => Promise<Driver>} */
  static async #start_hidden(name, options, tokens, servers, platform) {
    const hidden = new Space(name, options, () => {}, tokens);
    return await Space.start(hidden, servers, platform, /* another tab may have discarded it */ true), hidden.#driver;
  }
  /** Notes a call of `open`. @type {(space: Space, options: Options) => void} */
  static count(space, { token }) {
    ++space.#opened;
    if (token !== undefined && space.#tokens.add(token) && space.#driver?.status.problem) space.reconnect();
  }

  get status() { return this.#driver.status; }

  /** @type {(kind: string, name: string, make: () => any) => any} */
  #open(kind, name, make) {
    const key = `${kind === "presence"} ${whole_key(string("the name of an object", name))}`;
    const found = this.#objects.get(key) ?? { kind, object: make() };
    if (found.kind !== kind) throw new TypeError(`'${name}' is open as a ${found.kind}, not as a ${kind}`);
    this.#objects.set(key, found);
    return found.object.opened();
  }
  /** @type {(Type: typeof import("./replica_objects.js").SharedObject, kind: string, name: string) => any} */
  #plain(Type, kind, name) { return this.#open(kind, name, () => new Type(this.#driver, kind, name)); }

  /** @param {string} name */
  counter(name) { return this.#plain(Counter, "counter", name); }
  /** @param {string} name */
  counters(name) { return this.#plain(Counters, "counters", name); }
  /** @param {string} name */
  set(name) { return this.#plain(Elements, "set", name); }
  /** @param {string} name */
  map(name) { return this.#plain(Values, "map", name); }
  /** @param {string} name */
  expiring_map(name) { return this.#plain(Values, "expiring_map", name); }
  /** @param {string} name */
  tree(name) { return this.#plain(Tree, "tree", name); }
  /** @param {string} name */
  presence(name) { return this.#plain(Presence, "presence", name); }
  /** @param {string} name */
  document(name, { undo = false } = {}) {
    const found = this.#open("document", name, () => new JsonDocument(this.#driver, name, () => this.#all_cursors()));
    return undo && found.remember(), found;
  }
  /** @param {string} name */
  text(name) { return this.#open("text", name, () => new SharedText(this.#driver, name, this.#all_cursors())); }
  #all_cursors() {
    if (this.#cursors) return this.#cursors;
    const { user = "", name = user } = this.#options, all = this.presence("hearsay.cursors");
    all.addEventListener("change", () => this.#driver.followed.forEach((each) => each instanceof SharedText && each.announce()));
    return this.#cursors = { all, person: typeof name === "function" ? name : () => name };
  }

  /** @param {string} name */
  erase(name) {
    this.#driver.before_write();
    this.#driver.core.call("command", 0, "erase", whole_key(string("the name of an object", name)));
    this.#driver.turn();
  }

  /** @type {(what: string, holds: () => boolean, timeout?: number) => Promise<void>} */
  #wait(what, holds, timeout) {
    const late = () => Object.assign(new Error(`${what} after ${timeout} ms${this.status.problem ? `: ${this.status.problem}` : ""}`), { name: "TimeoutError" });
    return this.#driver.until(holds, timeout, late);
  }
  /** @type {(where: "saved" | "kept", what: string, timeout?: number) => Promise<void>} */
  async #reach(where, what, timeout) {
    await undefined;  // for the turn after the last writes
    const { core, counts, ended } = this.#driver, wanted = counts.changes;
    if (ended && !this.status[where]) throw ended;
    const start = JSON.stringify(core.call("start_wait"));
    const checked = where === "kept" ? this.#driver.check_storage() : undefined;
    const stored = this.#driver.storing();
    const reached = checked ? () => stored() && checked() && counts.kept >= wanted : this.#driver.saving();
    const refused = where === "saved" && Number.isFinite(timeout) ? this.#driver.refusal() : () => false;
    await this.#wait(what, () => reached() || refused(), timeout);
    if (where === "saved" && !reached()) throw Object.assign(new Error(`${what}: ${this.status.problem}`), { name: "TimeoutError" });
    const lost = core.call("take_discarded", 0, start);
    if (!lost && this.#driver.is_dropped) throw this.#driver.ended;
    if (!lost) return;
    this.#driver.turn();  // stores that it is reported
    throw Object.assign(new Error(lost), { name: "Erased" });
  }

  /** @param {{ timeout?: number }} [options] */
  ready(options) { return this.#wait("this device has not got the space", () => this.status.ready, options?.timeout); }
  /** @param {{ timeout?: number }} [options] */
  async catch_up(options) {
    if (this.#options.server === undefined) throw new Error(`'${this.name}' has no server to catch up with: set the option server`);
    const driver = this.#driver;
    return this.#wait("this device has not got the changes of the server", () => !driver.ended && driver.core.exports.caught_up(driver.core.number) !== 0, options?.timeout);
  }
  /** @param {{ timeout?: number }} [options] */
  async sync(options) {
    if (this.#options.server === undefined) throw new Error(`'${this.name}' has no server: set the option server, or call keep`);
    return this.#reach("saved", "the server has not saved the changes", options?.timeout);
  }
  /** @param {{ timeout?: number }} [options] */
  async keep(options) {
    if (!this.#driver.stores) throw new Error(`'${this.name}' has no storage: a page needs HTTPS and IndexedDB, and Node.js the option folder`);
    return this.#reach("kept", "this device has not saved the changes", options?.timeout);
  }

  reconnect() { queueMicrotask(() => this.#driver.set_online(true)); }

  async close() {
    if (this.#opened === 0 || --this.#opened !== 0) return;
    await undefined;  // for the turn after the last writes
    const driver = this.#driver, { counts } = driver, has_copy = driver.stores || this.#options.server !== undefined;
    const checked = driver.check_storage(), safe = () => counts.saved === counts.changes || (checked() && this.status.kept);
    const reopened = () => this.#opened !== 0, ignore = () => {};
    if (has_copy) await driver.until(() => reopened() || safe(), closing_time.at_stake).catch(ignore);
    await driver.until(() => reopened() || counts.saved === counts.changes || !driver.expects_server, closing_time.courtesy).catch(ignore);
    await driver.until(() => reopened() || (checked() && !driver.is_saving), closing_time.courtesy).catch(ignore);
    if (reopened() || driver.ended) return;
    if (has_copy && !safe()) {
      ++this.#opened;
      throw new Error(`'${this.name}' stays open, since neither the server nor this device has its last changes: ` +
        `${this.status.problem ?? "they do not answer"}. Close it later, or call discard`);
    }
    if (counts.saved !== counts.changes && this.#start_sender) send_later(key_of(this.name, this.#options), this.#start_sender);
    await driver.end(new Error(`the space '${this.name}' is closed`), "close");
  }

  async discard() {
    this.#forget();
    const key = key_of(this.name, this.#options), remove = () => this.#driver.end(discarded(`the space '${this.name}' was discarded`), "discard");
    // A sender that is still starting would create the database again.
    await note_removal(key, this.#driver.ended ? stop_sending(key).then(remove) : remove());
  }
}

/** @param {Options} options */
function check_names(options) {
  const known = ["server", "user", "token", "name", "folder", "persist", "wasm", "WebSocket", "allow_insecure_network"];
  for (const each of Object.keys(options)) if (!known.includes(each)) throw new TypeError(`there is no option '${each}'; the options are ${known.join(", ")}`);
}

/** @type {(platform: Platform, name: string, options?: Options) => Promise<any>} */
export async function open_on(platform, name, options = {}) {
  whole_key(string("the name of a space", name)), whole_key(options.user);
  check_names(options);
  const servers = [options.server ?? []].flat().map((each) => server_address(each, options.allow_insecure_network));
  if (options.server !== undefined) {
    if (servers.length === 0) throw new TypeError("the option server has no address");
    if (!options.WebSocket && !globalThis.WebSocket) throw new TypeError("this Node.js has no WebSocket: pass that of the package ws as the option WebSocket");
    if (options.token !== undefined && !string("with a token, the option user", options.user))
      throw new TypeError("with a token, the option user has to be its claim 'sub', so that each user has a copy of their own");
  }
  const key = key_of(name, options), settings = JSON.stringify(servers);
  let found = spaces.get(key);
  if (!found) {
    const space = new Space(name, options, () => spaces.get(key)?.space === space && spaces.delete(key));
    const started = Promise.allSettled([removals.get(key), stop_sending(key)]).then(() => Space.start(space, servers, platform));
    spaces.set(key, found = { space, settings, started });
  }
  if (found.settings !== settings) throw new Error(`'${name}' is open already, with the servers ${found.settings}: close it first`);
  Space.count(found.space, options);
  await found.started;
  return found.space;
}

/** The space if this page has it open, or is opening it. @param {string} key */
async function open_space(key) {
  const found = spaces.get(key);
  return await found?.started.catch(() => {}), found === spaces.get(key) ? found?.space : undefined;
}

/** @type {(platform: Platform, options?: Options) => Promise<import("./replica.js").LocalCopy[]>} */
export async function copies_on(platform, options = {}) {
  check_names(options);
  const { folder = "" } = options, instance = await load_instance(platform, options.wasm), all = await platform.stored_copies(options), found = [];
  const stored = new Set(all.map(({ name, user }) => key_of(name, { user, folder })));
  for (const key of spaces.keys()) {  // a page without a storage has its copies only in memory
    const [user, its_folder, name] = JSON.parse(key);
    if (its_folder === folder && !stored.has(key)) all.push({ name, user, read: async () => undefined, remove: async () => {} });
  }
  for (const { name, user, read, remove } of all.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    if (options.user !== undefined && user !== String(options.user)) continue;
    const key = key_of(name, { user, folder });
    const saved = (await open_space(key))?.status.saved ??
      await read().then((slots) => slots?.every((entries) => instance.call(0, "is_saved", 0, "", entries))).catch(() => false);
    const discard = async () => (await open_space(key))?.discard() ?? note_removal(key, stop_sending(key).then(remove));
    if (saved !== undefined) found.push({ name, user, saved, discard });
  }
  return found;
}

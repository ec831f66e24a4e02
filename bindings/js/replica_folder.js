// SPDX-License-Identifier: BSL-1.0
// The local copy of a space in Node.js: a file of entries, in a folder that one process locks.
import { createHash, randomBytes } from "node:crypto";
import * as fs from "node:fs/promises";
import { connect, createServer } from "node:net";
import { dirname, join, resolve } from "node:path";
import process from "node:process";

/** @type {(address: string) => Promise<import("node:net").Server>} */
const listen = (address) => new Promise((done, fail) => {
  const server = createServer((socket) => socket.destroy()).unref().on("error", fail).listen({ path: address, exclusive: true }, () => done(server));
});
/** @type {(address: string) => Promise<boolean>} */
const is_held = (address) => new Promise((done) => {
  const socket = connect(address, () => (socket.destroy(), done(true)));
  socket.on("error", (error) => done(!["ECONNREFUSED", "ENOENT"].includes(/** @type {any} */ (error).code)));
});

/**
 * Node.js has no locks of files. But a socket ends with its process, also after SIGKILL and in another container. Each process makes its own,
 * and then looks for others, so that two never both succeed.
 * @param {string} folder
 * @param {fs.FileHandle} [handle] of the folder
 */
async function lock(folder, handle) {
  const taken = new Error(`another process or thread uses the folder ${folder}: end it, or give each one a folder of its own`);
  if (!handle) return listen(`\\\\.\\pipe\\hearsay-${digest(await fs.realpath(folder))}`).catch(() => Promise.reject(taken));
  const within = process.platform === "linux" ? `/proc/self/fd/${handle.fd}` : folder;  // the address of a socket has about 100 bytes
  const own = `${randomBytes(6).toString("hex")}.lock`;
  if (Buffer.byteLength(join(within, own)) > 100) throw new Error(`the path ${folder} is too long for a lock: use a shorter one`);
  const server = await listen(join(within, own));
  for (const each of await fs.readdir(folder)) {
    if (each === own || !each.endsWith(".lock")) continue;
    if (await is_held(join(within, each))) throw (server.close(), taken);
    await fs.rm(join(folder, each), { force: true });
  }
  return server;
}

/** @param {string} text */
const digest = (text) => createHash("sha256").update(text).digest("hex").slice(0, 16);

/** Makes the names in a folder survive a loss of power. @param {string} folder */
async function sync_names(folder) {
  if (process.platform === "win32") return;
  const handle = await fs.open(folder);
  await handle.sync().finally(() => handle.close());
}

/** Changes when somebody removes, replaces or overwrites a file. @param {string} path */
const stamp_of = (path) => fs.stat(path, { bigint: true }).then(({ ino, size, mtimeNs }) => `${size} ${ino} ${mtimeNs}`, () => "");
/** @param {string} stamp */
const size_in = (stamp) => parseInt(stamp, 10);

/** Whose copy a folder has. Version 0.4 did not note that. @type {(path: string) => Promise<{ name: string, user: string }>} */
const label_of = (path) => fs.readFile(join(path, "label"), "utf8").then(JSON.parse).catch(() => ({ name: "", user: "" }));

class Folder {
  entries = new Uint8Array();
  #path; #file; #label;
  #stamp = "";  // of the file, as this process has left it
  #writing = 0;
  #has_label = false;
  /** @type {fs.FileHandle | undefined} */
  #handle;
  /** @type {import("node:net").Server | undefined} */
  #lock;
  /** @type {Promise<unknown>} */
  #last = Promise.resolve();

  /** @param {string} path @param {{ name: string, user: string }} [label] */
  constructor(path, label) {
    this.#label = label;
    this.#path = path;
    this.#file = join(path, "entries");
  }

  async #take() {
    const first = await fs.mkdir(this.#path, { recursive: true, mode: 0o700 });
    for (let made = this.#path; first && made.length >= first.length; made = dirname(made)) await sync_names(dirname(made));
    if (process.platform !== "win32") this.#handle = await fs.open(this.#path);
    this.#lock = await lock(this.#path, this.#handle);
    this.#has_label = false;
    await this.#write_label().catch(() => {});  // a full disk must not keep the space from opening
  }
  /** Without its label, `local_copies` would not list the copy for its user, and nobody would send its changes. */
  async #write_label() {
    if (!this.#label || this.#has_label) return;
    if (!(await label_of(this.#path)).name) await fs.writeFile(join(this.#path, "label"), JSON.stringify(this.#label), { flush: true });
    this.#has_label = true;
  }
  async #release() {
    this.#lock?.close();
    await this.#handle?.close();
    this.#lock = this.#handle = undefined;
  }

  async open() {
    await this.#take();
    this.#stamp = await stamp_of(this.#file);
    this.entries = await fs.readFile(this.#file).catch((error) => (error.code === "ENOENT" ? this.entries : Promise.reject(error)));
    // The file is created with its first entry. So an empty one is damaged, and the module reports that for an entry that is cut off.
    if (size_in(this.#stamp) === 0) this.entries = new Uint8Array(1);
  }

  /** The next write replaces the file. */
  keep_damaged() { return fs.copyFile(this.#file, `${this.#file}.damaged`); }

  /** @type {(entry: Uint8Array, replaces: boolean) => Promise<void>} */
  write(entry, replaces) { return ++this.#writing, this.#last = this.#save(entry, replaces).finally(() => --this.#writing); }

  async #has_lock() {
    const [held, found] = [await this.#handle?.stat(), await fs.stat(this.#path).catch(() => undefined)];
    return this.#lock && found && (!held || (held.ino === found.ino && await stamp_of(String(this.#lock.address())) !== ""));
  }

  /** After somebody has removed the folder or its lock, another process may have saved its changes there. */
  async #take_again() {
    if (await this.#has_lock()) return;
    await this.#release();
    if (!["", this.#stamp].includes(await stamp_of(this.#file))) throw new Error(`the folder ${this.#path} was replaced`);
    await this.#take();
  }

  /** @type {Folder["write"]} */
  async #save(entry, replaces) {
    await this.#take_again();
    await this.#write_label();
    // An entry means nothing without those before it. After this error, the next write replaces the file.
    if (!replaces && await stamp_of(this.#file) !== this.#stamp) throw this.#tampered();
    const path = replaces ? `${this.#file}.new` : this.#file;
    const file = await fs.open(path, replaces ? "w" : fs.constants.O_WRONLY | fs.constants.O_APPEND, 0o600);
    await file.writeFile(entry).then(() => file.datasync()).finally(() => file.close());
    if (replaces) await fs.rename(path, this.#file), await sync_names(this.#path);
    const stamp = await stamp_of(this.#file);
    if (size_in(stamp) !== (replaces ? 0 : size_in(this.#stamp)) + entry.length) throw this.#tampered();
    this.#stamp = stamp;
  }

  #tampered() { return new Error(`another program has changed or removed ${this.#file}`); }

  /** A write that is under way finds that out by itself. */
  async has_lost_entries() {
    const stamp = this.#writing === 0 ? this.#stamp : undefined, found = await stamp_of(this.#file);
    return this.#writing === 0 && stamp === this.#stamp && found !== stamp;
  }

  async close() {
    await this.#last.catch(() => {});
    await this.#release();
  }

  async discard() {
    await this.#last.catch(() => {});
    try {
      if (!this.#lock) await this.#take();
      await fs.rm(this.#path, { recursive: true, force: true });
    } finally {
      await this.#release();
    }
  }
}

/** @type {(folder: string, space: string, user: string) => Promise<import("./replica_driver.js").Store>} */
export async function open_folder(folder, space, user) {
  const made = new Folder(join(resolve(folder), `${space.replace(/[^\w-]+/g, "_").slice(0, 24)}-${digest(`${space} ${user}`)}`), { name: space, user });
  try {
    return await made.open(), made;
  } catch (error) {
    await made.close();
    throw error;
  }
}

/** @type {(folder: string) => Promise<import("./replica_space.js").StoredCopy[]>} */
export async function copies_in(folder) {
  const none_if_missing = (/** @type {any} */ error) => (["ENOENT", "ENOTDIR"].includes(error.code) ? [] : Promise.reject(error)), found = [];
  for (const each of await fs.readdir(folder).catch(none_if_missing)) {
    const path = resolve(folder, each), files = /^[\w-]{1,24}-[\da-f]{16}$/.test(each) ? await fs.readdir(path).catch(none_if_missing) : [];
    if (!files.some((file) => file === "entries" || file === "label")) continue;
    const read = () => fs.readFile(join(path, "entries")).then((entries) => [entries], none_if_missing);
    found.push({ ...await label_of(path), read, remove: () => new Folder(path).discard() });
  }
  return found;
}

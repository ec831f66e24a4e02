// SPDX-License-Identifier: BSL-1.0
// Calls replica.wasm, of which the spaces of a page share one instance. bindings/js/core/exports.cpp is the other side.
import { Forbidden, text_of } from "./replica_module.js";
import { Sockets } from "./replica_socket.js";

/** The list of `message` in core/imports.hpp. */
const messages = /** @type {const} */ (["failure", "result", "changed", "entry", "fetch_token", "dial", "send", "hang_up", "wake", "to_tab", "merged",
  "problem", "warning"]);
/**
 * What a space hears of the module. The functions get a view of its memory, and must not call it.
 * @typedef {Record<Exclude<typeof messages[number], "failure" | "result" | "send" | "hang_up">, (data: Uint8Array, number: number) => void>
 *   & { trap: (error: Error) => void }} Receivers
 */

const encoder = new TextEncoder();
const out_of_memory = 5;  // see `failure_kind`
const usual_room = 1 << 16;  // bytes for the arguments of a call
const full_size = 256 << 20;  // bytes of memory from which an instance takes no further spaces
const no_writes = () => {};

/** After a trap, each call throws. */
export class Instance {
  /** @type {any} */
  exports;
  /** @type {Error | undefined} */
  trapped;
  /** @type {Map<number, Receivers>} of the spaces that have not ended */
  running = new Map();
  sockets = new Sockets((socket, event, data) => this.unattended(() => this.call(0, "socket", socket, event, data)));
  #caller = 0;
  #heap = new Uint8Array();
  #input = 0;
  #room = 0;
  /** @type {any} */
  #result;
  /** @type {unknown} */
  #failure;
  #update = no_writes;

  /** @param {WebAssembly.Module} module */
  constructor(module) { this.started = this.#start(module).catch((error) => Promise.reject(this.trapped = error)); }

  get has_room() { return !this.trapped && !(this.exports?.memory.buffer.byteLength >= full_size); }

  /** @type {(name: typeof messages[number], data: Uint8Array, number: number) => void} */
  #receive(name, data, number) {
    if (name === "result") this.#result = text_of(data);
    else if (name === "send" || name === "hang_up") this.sockets[name](number, data);
    else if (name !== "failure") this.running.get(name === "wake" ? number : this.#caller)?.[name](data, number);
    else if (number === out_of_memory) throw new RangeError("the spaces need more memory than their module can get");  // half of a change may be there
    else if (number < 4) this.#failure = new [Error, TypeError, RangeError, Forbidden][number](text_of(data));
  }

  /** @param {WebAssembly.Module} module */
  async #start(module) {
    const words = () => new DataView(this.#bytes().buffer);
    /** @type {Record<string, (...numbers: any[]) => number | boolean | void>} */
    const known = {
      emit: (what, at, size, number) => this.#receive(messages[what], this.#bytes().subarray(at >>> 0, (at >>> 0) + size), number),
      run_update: () => {
        let done = true;
        try {
          this.#update();
        } catch (error) {
          [this.#failure, done] = [error, false];
        }
        if (this.trapped) throw this.trapped;
        return done;
      },
      steady_ms: () => performance.now(),
      wall_ms: () => Date.now(),
      unsent: (socket) => this.sockets.unsent(socket),
      clock_time_get: (id, _, to) => (words().setBigUint64(to >>> 0, BigInt(Math.floor(id ? performance.now() : Date.now())) * 1_000_000n, true), 0),
      fill_random: (to, size) => void crypto.getRandomValues(this.#bytes().subarray(to >>> 0, (to >>> 0) + size)),
      environ_sizes_get: (count, size) => (words().setUint32(count >>> 0, 0), words().setUint32(size >>> 0, 0), 0),
      environ_get: () => 0,
      emscripten_notify_memory_growth: () => {},
    };
    const missing = (/** @type {string} */ name) => () => { throw new Error(`the module has called ${name}`); };
    const imports = new Proxy(known, { get: (_, name) => known[String(name)] ?? missing(String(name)) });
    this.exports = (await WebAssembly.instantiate(module, { js: imports, env: imports, wasi_snapshot_preview1: imports })).exports;
    this.exports._initialize();
  }

  #bytes() { return this.#heap.length !== 0 ? this.#heap : this.#heap = new Uint8Array(this.exports.memory.buffer); }

  /** Returns its size. Half a surrogate pair becomes U+FFFD. @type {(value: string | Uint8Array, to: number) => number} */
  #pass(value, to) {
    const all = this.#bytes();
    if (typeof value !== "string") return all.set(value, to), value.length;
    let done = 0;
    if (value.length < 32) for (let unit; done < value.length && (unit = value.charCodeAt(done)) < 128; ++done) all[to + done] = unit;
    return done === value.length ? done : encoder.encodeInto(value, all.subarray(to, this.#input + this.#room)).written;
  }

  /**
   * Calls an export. Returns its result in JSON, or else its number.
   * @type {(space: number, name: string, target?: number, a?: string, b?: string | Uint8Array, x?: number, y?: number, parse?: (json: string) => any) => any}
   */
  call(space, name, target = 0, a = "", b = "", x = 0, y = 0, parse = JSON.parse) {
    if (this.trapped) throw this.trapped;
    const needed = Math.max(3 * a.length + (typeof b === "string" ? 3 : 1) * b.length, usual_room);
    const outer = this.#caller;  // the function of `update` can use another space
    let returned = -1;
    this.#caller = space;
    try {
      if (needed > this.#room || (needed === usual_room && this.#room !== needed)) {
        this.#input = needed < 2 ** 31 ? this.exports.room(needed) >>> 0 : 0;
        this.#room = this.#input === 0 ? 0 : needed;
        this.#failure = new RangeError(`hearsay has no memory for an argument of ${needed} bytes`);
      }
      if (this.#room !== 0) {
        const size = this.#pass(a, this.#input);
        this.#result = undefined;
        returned = this.exports[name](space, target, size, this.#pass(b, this.#input + size), x, y);
      }
    } catch (cause) {
      throw this.trapped ?? this.#trap(cause);
    } finally {
      this.#caller = outer;
    }
    if (returned < 0) throw this.#failure;
    const result = this.#result;
    this.#result = undefined;  // or an update would parse that of its last call again
    return result === undefined ? returned : parse(result);
  }

  /** The memory may be damaged, so nothing of it may be sent or saved. @param {unknown} cause */
  #trap(cause) {
    this.trapped = new Error(`hearsay has failed, and has stopped: ${cause}. Open the space again`, { cause });
    this.sockets.hang_up_all();
    for (const each of this.running.values()) each.trap(this.trapped);
    return this.trapped;
  }

  /** Timers and sockets have no caller who could catch a trap. The event "close" reports it. @param {() => void} work */
  unattended(work) {
    try {
      work();
    } catch (error) {
      if (!this.trapped) throw error;
    }
  }

  /** @type {(space: number, handle: number, writes: () => void) => void} */
  update(space, handle, writes) {
    this.#update = writes;
    try {
      this.call(space, "update", handle);
    } finally {
      this.#update = no_writes;  // or it would keep its space alive
    }
  }
}

/** @type {WeakMap<WebAssembly.Module, WeakRef<Instance>>} The memory of an instance never shrinks, so it goes with its last space. */
const current = new WeakMap();

/** The instance for the next space. @param {WebAssembly.Module} module */
export async function instance_of(module) {
  let found = current.get(module)?.deref();
  if (!found?.has_room) current.set(module, new WeakRef(found = new Instance(module)));
  return await found.started, found;
}

/** @type {FinalizationRegistry<[WeakRef<Instance>, number]>} A space that has ended can be read as long as the program has one of its objects. */
const unreachable = new FinalizationRegistry(([reference, space]) => {
  const instance = reference.deref();
  instance?.unattended(() => instance.call(space, "drop"));
});
let last_space = 0;

/** One space in an instance. */
export class Core {
  number = ++last_space;

  /** @param {Instance} instance */
  constructor(instance) { this.instance = instance, this.exports = instance.exports; }
  get trapped() { return this.instance.trapped; }

  /** Returns whether the entries were damaged. Without any, the space has no storage. @type {(receivers: Receivers, settings: object, entries?: Uint8Array) => boolean} */
  start(receivers, settings, entries) {
    const damaged = this.call("start", Number(entries !== undefined), JSON.stringify(settings), entries);
    this.instance.running.set(this.number, receivers);
    unreachable.register(this, [new WeakRef(this.instance), this.number]);
    return damaged;
  }

  /** Ends its messages and its connection. */
  stop() { if (this.instance.running.delete(this.number)) this.instance.unattended(() => this.call("command", 0, "stop")); }

  /** @type {(name: string, target?: number, a?: string, b?: string | Uint8Array, x?: number, y?: number, parse?: (json: string) => any) => any} */
  call(name, target, a, b, x, y, parse) { return this.instance.call(this.number, name, target, a, b, x, y, parse); }
  /** Calls `writes` within an update of a handle. @type {(handle: number, writes: () => void) => void} */
  update(handle, writes) { this.instance.update(this.number, handle, writes); }
}

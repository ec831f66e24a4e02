// SPDX-License-Identifier: BSL-1.0
// Loads replica.wasm, and calls it. bindings/js/core/exports.cpp is the other side.

/** The list of `message` in core/imports.hpp. */
const messages = /** @type {const} */ (["failure", "result", "changed", "entry", "fetch_token", "dial", "send", "hang_up", "to_tab", "merged",
  "problem", "warning"]);
/** @typedef {Record<Exclude<typeof messages[number], "failure" | "result">, (data: Uint8Array, number: number) => void>} Receivers */
/** @typedef {string | URL | BufferSource | WebAssembly.Module} Source */

const [encoder, decoder] = [new TextEncoder(), new TextDecoder("utf-8", { ignoreBOM: true })];
const out_of_memory = 5;  // see `failure_kind`
const usual_room = 1 << 16;  // bytes for the arguments of a call

/** @param {Uint8Array} data */
export const text_of = (data) => decoder.decode(data);

/** The space allows no writes: its token is for reading, or it was deleted. */
export class Forbidden extends Error {
  name = "Forbidden";
}

/** @param {string} text */
export const discarded = (text) => Object.assign(new Error(text), { name: "Discarded" });

/** @type {Map<any, Promise<WebAssembly.Module>>} */
const compiled = new Map();

/**
 * Compiles the module once for all spaces.
 * @param {Source} source
 * @param {(from: string | URL) => Promise<BufferSource | Response>} read
 */
export function compile(source, read) {
  if (source instanceof WebAssembly.Module) return Promise.resolve(source);
  const named = typeof source === "string" || source instanceof URL;
  const key = named ? String(source) : source;
  const load = async () => {
    try {
      const found = named ? await read(source) : source;
      if (!("ok" in found)) return await WebAssembly.compile(found);
      if (!found.ok) throw new Error(`the server answers with the status ${found.status}`);
      const streams = found.headers.get("content-type") === "application/wasm";
      return await (streams ? WebAssembly.compileStreaming(found) : WebAssembly.compile(await found.arrayBuffer()));
    } catch (cause) {
      compiled.delete(key);
      const remedy = /security policy|CSP|unsafe-eval/i.test(String(cause)) ? "Add 'wasm-unsafe-eval' to the script-src of the page's Content-Security-Policy"
        : "Serve replica.wasm of this package there, or name its place with the option wasm";
      throw new Error(`hearsay cannot load ${named ? key : "its module"}: ${/** @type {Error} */ (cause).message}. ${remedy}`, { cause });
    }
  };
  if (!compiled.has(key)) compiled.set(key, load());
  return /** @type {Promise<WebAssembly.Module>} */ (compiled.get(key));
}

/** An instance of the module, with a memory of its own. After a trap, each call throws. */
export class Core {
  /** @type {any} */
  exports;
  /** @type {Error | undefined} */
  trapped;
  #on_trap;
  #heap = new Uint8Array();
  #input = 0;
  #room = 0;
  /** @type {any} */
  #result;
  /** @type {unknown} */
  #failure;
  #update = () => {};

  /** @param {(error: Error) => void} on_trap */
  constructor(on_trap) { this.#on_trap = on_trap; }

  /**
   * @param {WebAssembly.Module} module
   * @param {Receivers} receivers They get a view of the module's memory, and must not call it.
   * @param {() => number} unsent
   */
  async start(module, receivers, unsent) {
    const words = () => new DataView(this.#bytes().buffer);
    /** @type {Record<string, (...numbers: any[]) => number | boolean | void>} */
    const known = {
      emit: (what, at, size, number) => {
        const [name, data] = [messages[what], this.#bytes().subarray(at >>> 0, (at >>> 0) + size)];
        if (name === "result") this.#result = text_of(data);
        else if (name !== "failure") receivers[name](data, number);
        else if (number === out_of_memory) throw new RangeError("the space needs more memory than its module can get");  // half of a change may be there
        else if (number < 4) this.#failure = new [Error, TypeError, RangeError, Forbidden][number](text_of(data));
      },
      run_update: () => {
        try {
          return this.#update(), true;
        } catch (error) {
          if (this.trapped) throw error;
          return this.#failure = error, false;
        }
      },
      steady_ms: () => performance.now(),
      wall_ms: () => Date.now(),
      unsent,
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
   * @param {string} name
   * @param {string | Uint8Array} [a]
   * @param {string | Uint8Array} [b]
   * @param {(json: string) => any} [parse]
   */
  call(name, target = 0, a = "", b = "", x = 0, y = 0, parse = JSON.parse) {
    if (this.trapped) throw this.trapped;
    const needed = Math.max(3 * a.length + (typeof b === "string" ? 3 : 1) * b.length, usual_room);
    let returned = -1;
    try {
      if (needed > this.#room || (needed === usual_room && this.#room !== needed)) {
        this.#input = needed < 2 ** 31 ? this.exports.room(needed) >>> 0 : 0;
        this.#room = this.#input === 0 ? 0 : needed;
        this.#failure = new RangeError(`hearsay has no memory for an argument of ${needed} bytes`);
      }
      if (this.#room !== 0) {
        const size = this.#pass(a, this.#input);
        this.#result = undefined;
        returned = this.exports[name](target, size, this.#pass(b, this.#input + size), x, y);
      }
    } catch (cause) {
      // Its memory may be damaged, so nothing of it may be sent or saved.
      if (!this.trapped) this.#on_trap(this.trapped = new Error(`hearsay has failed, and has stopped: ${cause}. Open the space again`, { cause }));
      throw this.trapped;
    }
    if (returned < 0) throw this.#failure;
    const result = this.#result;
    this.#result = undefined;  // or an update would parse that of its last call again
    return result === undefined ? returned : parse(result);
  }

  /** Calls `writes` within an update of a handle. @type {(handle: number, writes: () => void) => void} */
  update(handle, writes) {
    this.#update = writes;
    this.call("update", handle);
  }
}

/** A result of `as_text`, `as_counter` or `as_atom`. */
export class Wrapped {
  /** @param {string} kind @param {unknown} value */
  constructor(kind, value) { this.kind = kind, this.value = value; }
}

// Node.js 20 has no JSON.rawJSON. So digits pass through JSON as a string that begins with this.
const digits_mark = `digits${Math.random().toString(36).slice(2)}:`, marked_digits = new RegExp(`"${digits_mark}([^"]+)"`, "g");

/** A stored number that JavaScript would write in another way, such as 1.0 or 2^60 + 1. */
export class Exact {
  /** @param {string} digits */
  constructor(digits) { this.digits = digits, this.value = Number(digits); }
  valueOf() { return this.value; }
}

/** Like `JSON.parse`, with an `Exact` for each such number. @param {string} text */
export function parse_exactly(text) {
  let quoted = false;
  const marked = text.replace(/\\.|"|-?\d[\d.e+-]*/g, (token) => {
    if (token === '"') quoted = !quoted;
    const number = quoted ? NaN : Number(token);
    return Number.isInteger(number) && !(Number.isSafeInteger(number) && `${number}` === token) ? `"${digits_mark}${token}"` : token;
  });
  return JSON.parse(marked, (_, part) => (typeof part === "string" && part.startsWith(digits_mark) ? new Exact(part.slice(digits_mark.length)) : part));
}

/** True for an object whose content is not in its properties, such as a File or a Promise. @param {unknown} value */
function hides_content(value) {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (["Object", "String", "Number", "Boolean"].includes(tag)) return false;
  // A class of the program can have a tag, too. Libraries add properties to these types.
  return Object.keys(value).length === 0 || ArrayBuffer.isView(value) || ["Map", "Set", "Blob", "File", "Error", "Promise"].includes(tag);
}

/** Like `JSON.stringify`, but throws for what that would change silently. @param {any} value @param {boolean} [unwraps] if the kinds travel beside it */
export function json_of(value, unwraps = false) {
  let marked = false;
  const checked = (/** @type {string} */ _, /** @type {any} */ given) => {
    if (given instanceof Wrapped && !unwraps) throw new TypeError(`only set, assign, set_default and insert of a document or a tree take as_${given.kind}: use a plain value here`);
    const each = given instanceof Wrapped ? given.value : given;
    if (each instanceof Exact) return marked = true, digits_mark + each.digits;
    if (typeof each === "number" ? !Number.isFinite(each) : hides_content(each)) throw new TypeError(`${each} is no JSON value`);
    return each;
  };
  let text = typeof value === "object" ? JSON.stringify(value, checked) : JSON.stringify(checked("", value));
  if (text === undefined) throw new TypeError(`${String(value)} is no JSON value`);
  if (marked) text = text.replace(marked_digits, "$1");
  return text.includes("\\ud") ? text.replace(/\\(\\|ud[89a-f]..)/g, (all, rest) => (rest === "\\" ? all : "\ufffd")) : text;
}

/** @type {(what: string, value: any) => string} */
export function string(what, value) {
  if (typeof value !== "string") throw new TypeError(`${what} has to be a string, not ${value === null ? null : typeof value}`);
  return value;
}

/** The module has 32 bits, and would cut a larger one. @type {(value: any) => number} */
export function position(value) {
  if (!Number.isInteger(value) || value < 0 || value >= 2 ** 31) throw new RangeError(`${value} is no position or count`);
  return value;
}

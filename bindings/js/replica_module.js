// SPDX-License-Identifier: BSL-1.0
// Loads replica.wasm, and has the errors and the values that pass to and from it.
import { keys_in } from "./json_value.js";

/** @typedef {string | URL | BufferSource | WebAssembly.Module} Source */

const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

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
  if (!text.includes("\\ud")) return text;
  JSON.parse(text, (key) => whole_key(key));
  return text.replace(/\\(\\|ud[89a-f]..)/g, (all, rest) => (rest === "\\" ? all : "\ufffd"));
}

/** Checks a key, a path or a name. Half a surrogate pair would become U+FFFD, and so make two of them equal. @type {<T>(key: T) => T} */
export function whole_key(key) {
  if (typeof key === "string" && /\p{Surrogate}/u.test(key))
    throw new TypeError(`${JSON.stringify(key.slice(-100))} has half a surrogate pair, which no key or name can have. Cut strings between characters`);
  return key;
}

/** An operation or a question in JSON. @type {(request: any, unwraps?: boolean) => string} */
export function request_json(request, unwraps) {
  for (const each of keys_in(request)) whole_key(each);
  return json_of(request, unwraps);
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

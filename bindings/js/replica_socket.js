// SPDX-License-Identifier: BSL-1.0
// The WebSocket and the tokens of a space. `spaces::client` in the module decides when to use them.
import { text_of } from "./replica_module.js";

const token_time = 30_000;  // ms in which the function for tokens has to answer

/** Checks the address of a server, which can be relative to the page. @type {(given: string | URL, insecure?: boolean) => string} */
export function server_address(given, insecure) {
  const page = globalThis.location?.href;
  let url;
  try {
    url = new URL(given, page);
    url.protocol = url.protocol.replace(/^http/, "ws");
  } catch { /* see below */ }
  if (!url || !/^wss?:$/.test(url.protocol) || url.hash !== "") throw new TypeError(`'${given}' is no address of a server, such as wss://example.org/sync`);
  const local = /^(localhost|.*\.localhost|127(\.\d+){3}|\[::1\])$/.test(url.hostname);
  if (url.protocol === "ws:" && !local && !insecure && !page?.startsWith("http:"))
    throw new TypeError(`'${given}' would send the token without encryption: use wss://, or set allow_insecure_network`);
  return url.href;
}

export class Socket {
  /** @type {WebSocket | undefined} */
  #current;
  #Type;
  #token;
  #report;

  /**
   * @param {(new (url: string, protocol: string) => WebSocket) | undefined} Type Node.js takes 20 ms to load its own, so only `dial` asks for that
   * @param {string | (() => string | Promise<string>)} token
   * @param {(command: string, data?: string | Uint8Array) => void} report
   */
  constructor(Type, token, report) {
    this.#Type = Type;
    this.#token = token;
    this.#report = report;
  }

  get unsent() { return this.#current?.bufferedAmount ?? 0; }

  async fetch_token() {
    await undefined;  // the module is still running
    /** @type {any} */
    let alarm;
    try {
      const late = new Promise((_, fail) => { alarm = setTimeout(fail, token_time, new Error(`it has not answered for ${token_time / 1000} s`)); });
      alarm.unref?.();
      const token = await Promise.race([typeof this.#token === "function" ? this.#token() : this.#token, late]);
      if (typeof token !== "string") throw new TypeError(`it has returned ${typeof token}, not a string`);
      this.#report("token", token.trim());
    } catch (error) {
      this.#report("no_token", error instanceof Error ? error.message : String(error));
    } finally {
      clearTimeout(alarm);
    }
  }

  /** @param {Uint8Array} address */
  dial(address) {
    try {
      const socket = this.#current = new (this.#Type ?? WebSocket)(text_of(address), "hearsay.1");
      const report = (/** @type {string} */ command, /** @type {any} */ data = "") => socket === this.#current && this.#report(command, data);
      let why = "it does not answer, or has closed the connection";
      socket.binaryType = "arraybuffer";
      socket.onopen = () => report("opened");
      socket.onmessage = ({ data }) => typeof data === "string" || report("message", new Uint8Array(data));
      socket.onerror = (event) => { why = /** @type {any} */ (event).message || why; };  // a browser tells nothing
      socket.onclose = () => report("closed", why);
    } catch (error) {
      queueMicrotask(() => this.#report("closed", /** @type {Error} */ (error).message));
    }
  }

  /** @param {Uint8Array} message */
  send(message) { if (this.#current?.readyState === 1) this.#current.send(message.slice()); }

  hang_up() {
    /** @type {any} */
    const old = this.#current;
    this.#current = undefined;
    old?.close();
    // The package ws would keep the process alive until a silent server has answered that.
    if (old?.terminate) /** @type {any} */ (setTimeout(() => old.terminate(), 1000)).unref?.();
  }
}

// SPDX-License-Identifier: BSL-1.0
// The WebSockets of an instance. `spaces::connection_pool` in the module decides when to use them.

/** @typedef {new (url: string, protocol: string) => WebSocket} SocketType */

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

/** @type {WeakMap<SocketType, number>} */
const type_numbers = new WeakMap();
let last_type = 0;

/** Equal for the spaces that may share a socket. A class of the program can add headers, or a proxy. @param {import("./replica.js").Options} options */
export function socket_group({ WebSocket: Type, user = "" }) {
  if (Type && !type_numbers.has(Type)) type_numbers.set(Type, ++last_type);
  return `${Type ? type_numbers.get(Type) : 0} ${user}`;
}

export class Sockets {
  /** @type {Map<number, WebSocket>} */
  #all = new Map();
  #report;

  /** @param {(socket: number, event: "opened" | "message" | "closed", data?: string | Uint8Array) => void} report */
  constructor(report) { this.#report = report; }

  /** Node.js takes 20 ms to load its own class, so only this function asks for that. @type {(number: number, address: string, Type?: SocketType) => void} */
  dial(number, address, Type) {
    try {
      const socket = new (Type ?? WebSocket)(address, "hearsay.1");
      let why = "it does not answer, or has closed the connection";
      this.#all.set(number, socket);
      socket.binaryType = "arraybuffer";
      socket.onopen = () => this.#report(number, "opened");
      socket.onmessage = ({ data }) => typeof data === "string" || this.#report(number, "message", new Uint8Array(data));
      socket.onerror = (event) => { why = /** @type {any} */ (event).message || why; };  // a browser tells nothing
      socket.onclose = () => this.#all.delete(number) && this.#report(number, "closed", why);
    } catch (error) {
      queueMicrotask(() => this.#report(number, "closed", /** @type {Error} */ (error).message));
    }
  }

  /** @param {number} number */
  unsent(number) { return this.#all.get(number)?.bufferedAmount ?? 0; }

  /** @type {(number: number, message: Uint8Array) => void} */
  send(number, message) {
    const socket = this.#all.get(number);
    if (socket?.readyState === 1) socket.send(message.slice());
  }

  /** @param {number} number */
  hang_up(number) {
    /** @type {any} */
    const old = this.#all.get(number);
    this.#all.delete(number);
    old?.close();
    // The package ws would keep the process alive until a silent server has answered that.
    if (old?.terminate) /** @type {any} */ (setTimeout(() => old.terminate(), 1000)).unref?.();
  }

  hang_up_all() { for (const each of this.#all.keys()) this.hang_up(each); }
}

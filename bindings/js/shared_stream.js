// SPDX-License-Identifier: BSL-1.0
// The events of a node for the pages in one tab; see hearsay.js. A browser opens only six connections to a server, so all tabs share the
// one of stream_worker.js. While there is no such worker, the tab has a connection of its own.
import { EventStream } from "./event_stream.js";

const [first_answer, longest_silence] = [3000, 10_000];  // of the worker

/** @type {Map<string, SharedStream>} */
const streams = new Map();

export class SharedStream {
  /** @type {Map<string, import("./event_stream.js").Listener>} */
  #pages = new Map();
  /** @type {MessagePort | undefined} */
  #port;
  /** @type {"" | "worker" | "tab"} whether the worker or this tab holds the connection */
  #carrier = "";
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #alarm;
  #address;
  #own;

  /** The stream of this tab for a node. @param {string} address */
  static of(address) {
    const stream = streams.get(address) ?? new SharedStream(address);
    streams.set(address, stream);
    return stream;
  }

  /** @param {string} address */
  constructor(address) {
    this.#address = address;
    this.#own = new EventStream(address);
  }

  /**
   * As in EventStream.
   * @param {string} page
   * @param {import("./event_stream.js").Listener} listener
   */
  join(page, listener) {
    this.#pages.set(page, (type, data) => {
      if (type === "hello" && !this.#port) this.#start_worker();  // the node may have been away at the last attempt
      listener(type, data);
    });
    if (this.#carrier) this.#tell("join", page);
    else if (!this.#port) this.#start_worker();
  }

  /** @param {string} page */
  leave(page) {
    this.#tell("leave", page);
    this.#pages.delete(page);
    if (this.#pages.size !== 0) return;
    this.#end_worker();
    this.#carrier = "";
  }

  /**
   * @param {"join" | "leave"} type
   * @param {string} page
   */
  #tell(type, page) {
    const listener = this.#pages.get(page);
    if (this.#carrier === "worker") this.#port?.postMessage({ type, page });
    else if (this.#carrier === "tab" && listener) this.#own[type](page, listener);
  }

  /** @param {"worker" | "tab"} carrier */
  #move_to(carrier) {
    if (carrier === this.#carrier) return;
    for (const page of this.#pages.keys()) this.#tell("leave", page);
    this.#carrier = carrier;
    for (const page of this.#pages.keys()) this.#tell("join", page);
  }

  #start_worker() {
    let worker;
    try {
      // The name changes with the messages, since a worker lives as long as any tab does.
      worker = new SharedWorker(this.#address + "stream_worker.js", { type: "module", name: "hearsay 1" });
    } catch {  // the browser has none, or forbids it
      return this.#move_to("tab");
    }
    const port = this.#port = worker.port;
    const fail = () => {
      if (port !== this.#port) return;
      this.#move_to("tab");
      this.#end_worker();
    };
    worker.onerror = fail;
    this.#alarm = setTimeout(() => this.#move_to("tab"), first_answer);
    port.onmessage = ({ data: { type, page, data } }) => {
      clearTimeout(this.#alarm);
      this.#alarm = setTimeout(fail, longest_silence);
      this.#move_to("worker");
      if (type === "ping") port.postMessage({ type: "pong" });
      else if (type === "dropped") for (const page of this.#pages.keys()) this.#tell("join", page);
      else this.#pages.get(page)?.(type, data);
    };
  }

  #end_worker() {
    clearTimeout(this.#alarm);
    if (this.#port) this.#port.onmessage = null;
    this.#port?.close();
    this.#port = undefined;
  }
}

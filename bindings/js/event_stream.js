// SPDX-License-Identifier: BSL-1.0
// One connection that carries the events of many pages. It runs in stream_worker.js, or else in a tab; see shared_stream.js.
import { new_id, outcome_of, post, silence } from "./node_request.js";

// A connection that carries no byte for this time is opened again.
const longest_silence = 12_000;  // the node sends something at least every five seconds

/**
 * Gets "hello" and "message" with their JSON as a string, and "lost" with a Delay.
 * @typedef {(type: string, data: any) => void} Listener
 */

/**
 * Reads server-sent events until their stream ends.
 * @param {ReadableStream<Uint8Array>} body
 * @param {() => void} progress is called whenever bytes arrive
 * @param {(event: Record<string, string>) => void} take
 */
async function read_events(body, progress, take) {
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  /** @type {Record<string, string>} */
  let event = {};
  let rest = "";
  for (let part; !(part = await reader.read()).done;) {
    progress();
    const lines = decoder.decode(part.value, { stream: true }).split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const colon = line.indexOf(":");
      if (colon > 0) event[line.slice(0, colon)] = line.slice(colon + 1).trim();
      if (line !== "") continue;
      take(event);
      event = {};
    }
  }
}

/** Stays connected to a node while it has pages. */
export class EventStream {
  /** @type {Map<string, Listener>} */
  #pages = new Map();
  /** @type {{ end: AbortController, token: string, changed: Set<string>, greeted: Set<string>, busy?: boolean } | undefined} */
  #connection;  // with the pages that have to join or leave it, and those that have got a hello
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #alarm;
  #address;

  /** @param {string} address */
  constructor(address) { this.#address = address; }

  /**
   * Adds a page, or begins anew with it. It gets a "hello" with each connection.
   * @param {string} page
   * @param {Listener} listener
   */
  join(page, listener) {
    this.#pages.set(page, listener);
    if (this.#connection) this.#change(page);
    else this.#connect();
  }

  /**
   * @param {string} page
   * @param {Listener} listener
   */
  leave(page, listener) {
    if (this.#pages.get(page) !== listener) return;  // the page was reloaded, and has joined again
    this.#pages.delete(page);
    if (this.#pages.size !== 0) this.#change(page);
    else this.#disconnect();
  }

  /**
   * @param {number} time
   * @param {() => void} call
   */
  #after(time, call) {
    clearTimeout(this.#alarm);
    this.#alarm = setTimeout(call, time);
  }

  #disconnect() {
    clearTimeout(this.#alarm);
    this.#connection?.end.abort();
    this.#connection = undefined;
  }

  #lose({ status, message } = silence) {
    this.#disconnect();
    this.#after(status === 0 ? 1000 : 2000, () => this.#connect());
    for (const listener of [...this.#pages.values()]) listener("lost", { status, message });
  }

  async #connect() {
    const connection = this.#connection = { end: new AbortController(), token: "", changed: new Set(), greeted: new Set() };
    const { signal } = connection.end;
    const awake = () => signal.aborted || this.#after(longest_silence, () => this.#lose());
    awake();
    let why = silence;
    try {
      const response = await fetch(this.#address + "events", { signal, cache: "no-store", redirect: "manual", headers: { Accept: "text/event-stream" } });
      if (!response.ok || !response.body || !response.headers.get("Content-Type")?.startsWith("text/event-stream")) why = await outcome_of(response);
      else await read_events(response.body, awake, ({ event = "message", id, data }) => {
        if (signal.aborted) return;
        if (event === "hello") connection.greeted.add(id);
        if (event !== "connection") return this.#pages.get(id)?.(event, data);
        connection.token = JSON.parse(data).connection;
        for (const page of this.#pages.keys()) this.#change(page);
      });
    } catch {
      // The connection broke.
    }
    if (!signal.aborted) this.#lose(why);
  }

  /** Tells the node whether a page belongs to the connection. One request at a time, so that they arrive in order. @param {string} page */
  async #change(page) {
    const connection = this.#connection;
    if (!connection?.token) return;
    connection.changed.add(page);
    if (connection.busy) return;
    connection.busy = true;
    for (const page of connection.changed) {  // also those that are added meanwhile
      connection.changed.delete(page);
      connection.greeted.delete(page);
      const joins = this.#pages.has(page);
      const body = JSON.stringify({ page, id: new_id(), do: joins ? "join" : "leave", connection: connection.token });
      const { ok, status, message, answer } = await post(this.#address, body);
      if (connection !== this.#connection) return;
      if (ok || (joins && connection.greeted.has(page))) continue;
      // A request to leave could still arrive after the page has joined again.
      if (!joins || (answer.refused && status === 404)) return this.#lose();
      setTimeout(() => connection === this.#connection && this.#change(page), 2000);
      this.#pages.get(page)?.("lost", { status, message });
    }
    connection.busy = false;
  }
}

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// A browser for simulation.mjs, which runs the modules of bindings/js. Its network, clock, storage, locks and worker are simulated.
import { setMaxListeners } from "node:events";
import { readFileSync } from "node:fs";

globalThis.CustomEvent ??= class extends Event {  // Node.js 18 has none
  constructor(type, { detail }) {
    super(type);
    this.detail = detail;
  }
};

/** Waits until all promises that can be fulfilled are. */
export const done = () => new Promise(setImmediate);

const origin = "http://127.0.0.1";
const compiled = new Map();

// The exports of a module, which sees `globals` in place of those of a browser.
function load(file, globals, loaded = new Map()) {
  if (!compiled.has(file)) {
    const names = [];
    const source = readFileSync(new URL("../../../bindings/js/" + file, import.meta.url), "utf8")
      .replace(/^import (\{.*\}) from "\.\/(.*)";$/gm, 'const $1 = load("$2");')
      .replace(/^export \{(.*)\};$/gm, (_, some) => (names.push(some), ""))
      .replace(/^export ((?:async )?\w+ (\w+))/gm, (_, declaration, name) => (names.push(name), declaration));
    compiled.set(file, new Function("load", ...Object.keys(globals), `"use strict";${source}\nreturn { ${names} };\n//# sourceURL=${file}`));
  }
  if (!loaded.has(file)) loaded.set(file, compiled.get(file)((other) => load(other, globals, loaded), ...Object.values(globals)));
  return loaded.get(file);
}

/** Its entries are its own properties. */
export class Storage {
  #full = false;
  fill(full) { this.#full = full; }
  getItem(key) { return this[key] ?? null; }
  removeItem(key) { delete this[key]; }
  setItem(key, value) {
    if (this.#full && value.length > (this[key]?.length ?? 0)) throw new Error("The storage is full.");
    this[key] = value;
  }
}

/** A document or a worker. */
class Context extends EventTarget {
  ended = false;
  waiting = null;  // what happens when it is no longer frozen

  constructor(browser, file, path, more = {}) {
    super();
    setMaxListeners(0, this);
    const { random } = browser;
    this.exports = load(file, {
      crypto: { getRandomValues: (bytes) => bytes.map(() => random(256)) },
      Date: { now: () => browser.now },
      location: { origin, href: origin + path, pathname: path, reload: more.reload },
      navigator: { locks: browser.locks && { request: (...all) => browser.lock(this, ...all) } },
      localStorage: browser.storage,
      sessionStorage: more.session,
      addEventListener: (...all) => this.addEventListener(...all),
      setTimeout: (call, time) => {
        const timer = { context: this, call, at: browser.now + time };
        browser.timers.add(timer);
        return timer;
      },
      clearTimeout: (timer) => timer && (timer.cleared = true) && browser.timers.delete(timer),
      fetch: (address, options) => browser.fetch(this, address, options),
      SharedWorker: browser.workers ? function () { this.port = browser.port_for(more.self()); } : undefined,
    });
  }

  run(call) {
    if (this.waiting) this.waiting.push(call);
    else if (!this.ended) call();
  }
  freeze() { this.waiting ??= []; }
  thaw() {
    const waiting = this.waiting ?? [];
    this.waiting = null;
    for (const call of waiting) this.run(call);
  }
}

export class Browser {
  now = 1e9;
  storage = new Storage();
  timers = new Set();
  requests = [];     // that wait for an answer
  late = [];         // the bodies of those that the page has given up, and that can still arrive
  connections = [];
  #worker;

  /** `ask` talks to simulated_nodes.cpp about this browser's node. */
  constructor(ask, random, { locks = true, workers = false } = {}) {
    Object.assign(this, { ask, random, workers, locks: locks ? [] : undefined });
  }

  /** Loads hearsay.js in a new document. */
  open(session, reload) {
    const context = new Context(this, "hearsay.js", "/", { session, reload, self: () => context });
    return context;
  }

  /** Ends a document or the worker without a word. */
  end(context) {
    context.ended = true;
    for (const each of this.requests.filter((each) => each.context === context)) this.lose(each);
    for (const each of this.connections.filter((each) => each.context === context)) this.cut(each);
    for (const each of this.locks?.filter((each) => each.context === context) ?? []) this.#unlock(each);
  }
  end_worker() {
    if (this.#worker) this.end(this.#worker);
    this.#worker = undefined;
  }

  port_for(tab) {
    const worker = this.#worker ??= new Context(this, "stream_worker.js", "/hearsay/stream_worker.js");
    const ports = [tab, worker].map((_, i) => ({
      postMessage: (data) => queueMicrotask(() => [worker, tab][i].run(() => ports[1 - i].onmessage?.({ data }))),
      close() {},
    }));
    worker.dispatchEvent(Object.assign(new Event("connect"), { ports: [ports[1]] }));
    return ports[0];
  }

  async lock(context, name, options, use = options) {
    const busy = this.locks.some((each) => each.name === name);
    if (busy && options.ifAvailable) return use(null);
    const lock = { context, name };
    this.locks.push(lock);
    if (busy) await new Promise((grant) => lock.grant = grant);
    await use(lock);
    this.#unlock(lock);
  }
  #unlock(lock) {
    this.locks = this.locks.filter((each) => each !== lock);
    this.locks.find((each) => each.name === lock.name)?.grant?.();
  }

  /** Lets time pass. */
  async wait(time) {
    for (const end = this.now + time; this.now < end;) {
      this.now = Math.min(end, ...[...this.timers].map((each) => each.at));
      for (const timer of [...this.timers].filter((each) => each.at <= this.now)) {
        this.timers.delete(timer);
        timer.context.run(() => timer.cleared || timer.call());
      }
      await done();
    }
  }

  fetch(context, address, { body, signal }) {
    return new Promise((fulfil, reject) => {
      const [give, fail] = [fulfil, reject].map((call) => (value) => context.run(() => call(value)));
      const one = { context, body, give, fail, pages: new Map(), bytes: Buffer.alloc(0) };
      const asks = { "/hearsay/ask": true, "/hearsay/events": false }[address] ?? process.abort();
      (asks ? this.requests : this.connections).push(one);
      signal.onabort = () => asks ? this.lose(one) : this.cut(one);
    });
  }

  // What can happen to a request:

  async receive(request) { request.answer ??= await this.carry_out(request.body); }
  answer(request, [status, body] = request.answer ?? []) {
    if (!status) return;
    this.requests = this.requests.filter((each) => each !== request);
    request.give({ ok: status === 200, status, text: async () => typeof body === "string" ? body : JSON.stringify(body) });
  }
  lose(request) {
    if (!request.answer) this.late.push(request.body);
    this.requests = this.requests.filter((each) => each !== request);
    request.fail(new TypeError("The connection broke."));
  }

  // The server's part in joining and leaving is simulated here.
  async carry_out(body) {
    const { do: what, page, connection: token } = JSON.parse(body);
    if (what !== "join" && what !== "leave" || !token) return this.ask("ask", body);
    const connection = this.connections.find((each) => each.token === token);
    if (!connection) return [404, { error: "The connection is gone.", refused: true }];
    if (connection.pages.has(page)) await this.ask("close", connection.pages.get(page));
    connection.pages.delete(page);
    if (what === "leave") return [200, {}];
    const hello = await this.ask("open", page);
    connection.pages.set(page, hello.stream);
    this.#send(connection, `event: hello\nid: ${page}\ndata: ${JSON.stringify(hello)}`);
    return [200, {}];
  }

  // What can happen to a connection:

  accept(connection) {
    if (connection.token) return;
    connection.token = `${this.random(2 ** 31)}`;
    const read = () => new Promise((fulfil, reject) => {
      [connection.read, connection.fail] = [fulfil, reject].map((call) => (value) => connection.context.run(() => call(value)));
      if (connection.cut) reject(new TypeError("The connection broke."));
    });
    connection.give({ ok: true, status: 200, headers: new Map([["Content-Type", "text/event-stream"]]), body: { getReader: () => ({ read }) } });
    this.#send(connection, `event: connection\ndata: {"connection": "${connection.token}"}`);
  }
  async next(connection) {  // the node sends the next events
    if (!connection.token) return;
    for (const [page, stream] of connection.pages) {
      const news = await this.ask("next", stream);
      if (news) this.#send(connection, `id: ${page}\ndata: ${JSON.stringify(news)}`);
    }
    if (connection.bytes.length === 0) this.#send(connection, "event: beat\nid:\ndata: 1");
  }
  deliver(connection, count = Infinity) {
    const { read, bytes } = connection;
    if (!read || bytes.length === 0) return;
    [connection.read, connection.bytes] = [undefined, bytes.subarray(count)];
    read({ value: bytes.subarray(0, count) });
  }
  cut(connection) {
    this.connections = this.connections.filter((each) => each !== connection);
    connection.cut = true;
    connection.fail(new TypeError("The connection broke."));
  }
  #send(connection, event) { connection.bytes = Buffer.concat([connection.bytes, Buffer.from(event + "\n\n")]); }

  /** Breaks all connections. */
  disconnect() {
    for (const each of this.requests) this.lose(each);
    for (const each of this.connections) this.cut(each);
    this.late = [];
  }

  /** Lets the network work without faults for a moment. `gateway(request)` can answer in place of the node. */
  async flow(gateway = () => undefined) {
    await done();
    for (const each of this.connections) this.accept(each);
    for (const each of [...this.requests]) {
      each.answer ??= gateway(JSON.parse(each.body));
      await this.receive(each);
      this.answer(each);
    }
    await done();
    for (const each of this.connections) await this.next(each), this.deliver(each);
    await done();
  }
}

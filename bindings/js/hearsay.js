// SPDX-License-Identifier: BSL-1.0
// The objects of a hearsay node in a web page. hearsay.d.ts describes what pages use, and docs/internals/pages.md how it works.
//
//     import { connect } from "/hearsay.js";
//     const node = connect();
//     const likes = node.counter("likes");
//     likes.addEventListener("change", () => console.log(likes.value));
//     likes.add(1);
"use strict";

import { address_of } from "./node_address.js";
import { new_id } from "./node_request.js";
import { Refused, RequestQueue } from "./request_queue.js";
import { JsonDocument } from "./shared_document.js";
import { SharedStream } from "./shared_stream.js";
import { Counter, Counters, Elements, Values } from "./shared_values.js";
import { Text } from "./text.js";
import { UnsentWork } from "./unsent_work.js";

export { Counter, Counters, Elements, Refused, Values };

const classes = { text: Text, counter: Counter, counters: Counters, set: Elements, map: Values, expiring_map: Values, document: JsonDocument };
const pulse = 2000;       // between two looks at the storage, and at objects that were denied
const most_heirs = 16;    // closed pages whose work one page sends at once
const shortest_turn = 30_000;  // after which one of them makes room for another

/** Connects to a node. */
export const connect = (url) => new Node(url);

/** A page as its node knows it: the objects that it follows, and its requests. */
export class Node extends EventTarget {
  me = "";
  name = "";
  #address;
  #work;                 // in the storage
  #requests;
  #followed = new Map();
  #known = new Map();    // { kind, object: a WeakRef }. A closed object stays the only one with its name while the page refers to it
  #heirs = new Map();    // by page, { node, since }: connections that send what closed pages have left
  #is_heir;
  #run;                  // of the node
  #stream = 0;           // its number
  #here;
  #closed;
  #active;               // while the page wants events: an AbortController for its listeners
  #hidden = false;       // whether the browser has left the page
  #taken = false;        // whether another page has taken over the work of this one
  #kept = true;
  #updating = false;
  #denied = false;       // see `follow_later`
  #doubtful = 0;         // a stream for which an old request to follow can still arrive
  #alarm;

  /** Continues the page that this tab has shown last, or sends the work that a closed page has `left`. */
  constructor(url, left) {
    super();
    this.#address = address_of(url);
    this.#closed = this.#is_heir = left !== undefined;
    const work = this.#work = left ?? UnsentWork.of_tab(this.#address);
    this.#requests = new RequestQueue(this.#address, {
      id: work.page,
      get ready() { return work.ready; },
      sending: () => this.#store(true),
      delayed: (delay, request, answer) => this.#delayed(delay, request, answer),
      progress: () => this.#emit("progress"),
    });
    this.addEventListener("progress", () => this.#update_soon());
    const { run, requests = [], texts = {} } = work.found ?? {};
    this.#run = run;
    for (const what of requests) {
      const shown = what.kind === "document" || (["set", "add"].includes(what.do) && what.kind in classes && what.kind !== "text");
      (shown ? this.#object(what.kind, what.object).write(what) : this.ask(what)).catch(() => {});
    }
    for (const [name, saved] of Object.entries(texts)) this.#followed.set(name, this.#object("text", name, "", saved));
    this.#update_soon();
  }

  get saved() { return this.#requests.empty && ![...this.#followed.values()].some((each) => each.save?.()); }
  get kept() { return this.#kept; }
  get connected() { return this.#stream !== 0; }

  text(name, known = "") { return this.#open("text", name, known); }
  counter(name) { return this.#open("counter", name); }
  counters(name) { return this.#open("counters", name); }
  set(name) { return this.#open("set", name); }
  map(name) { return this.#open("map", name); }
  expiring_map(name) { return this.#open("expiring_map", name); }
  document(name) { return this.#open("document", name); }

  here(name, place = "") { return this.ask(this.#here = { do: "here", name, place }, "here"); }

  /** For `topic`, see RequestQueue. */
  ask(what, topic) {
    const with_kind = (request) => ({ kind: this.#known.get(request.object)?.kind, ...request });
    const answer = this.#requests.add(typeof what === "function" ? () => with_kind(what()) : with_kind(what), topic);
    this.#emit("progress");
    return answer;
  }

  close() {
    this.#closed = true;
    this.#update_soon();
  }

  discard() {
    this.#give_up();
    UnsentWork.discard(this.#address);
  }

  new_id() { return new_id(); }

  // For the objects:

  /** The size of the largest request that the node takes. */
  get body_bytes() { return this.#requests.body_bytes; }

  /** Reports that a write was refused. */
  refuse(reason, status) { this.#emit("refused", new Refused(reason, status)); }

  /** Whether the node has turned away the requests for an object for now. */
  blocks(name) { return this.#requests.blocks(name); }

  /** Sends a request to undo or repeat something. Takes back here what was typed a moment ago, and is not on its way yet. */
  async revert(request) {
    if (!this.connected) throw new Refused("This is possible again when the node answers.", 503);
    const typed = [...this.#followed.values()].filter((each) => each.unsent);
    if (typed.length !== 0 && request.do === "redo") return {};
    for (const each of typed) each.retract();
    return typed.length !== 0 && !typed.some((each) => each.sending) ? {} : this.ask(request);
  }

  /** Asks for the news of all open objects. */
  async follow() {
    if (!this.connected) return;
    const of_all = (look) => Object.fromEntries([...this.#followed.values()].map((each) => [each.name, look(each)]));
    const request = () => ({
      do: "follow", stream: this.#stream, objects: of_all((each) => each.seen), kinds: of_all((each) => this.#known.get(each.name).kind),
    });
    try {
      const { unknown, denied = {}, gone } = await this.ask(request, "follow");
      if (gone) this.#doubtful = gone;  // a proxy may have chosen another node than the one with the stream
      if (unknown) this.refuse(unknown, 404);
      for (const [object, { status, error }] of Object.entries(denied)) this.follow_later(object, error, status);
    } catch (error) {
      this.#emit("refused", error);
    }
  }

  /** Reports why the page cannot follow an object now, and tries again soon. */
  follow_later(object, message, status) {
    this.#denied = true;
    this.#emit("delayed", { status, message, object });
  }

  /** Follows an object no longer. Returns false if it was not followed. */
  forget(object) {
    if (this.#followed.get(object.name) !== object) return false;
    this.#followed.delete(object.name);
    this.follow();
    return true;
  }

  /** Follows an object again. If the page `opens` it, that also ends a `close()` of this connection. */
  resume(object, opens = false) {
    if (opens) this.#closed = false;
    this.#update_soon();
    if (this.#followed.get(object.name) === object) return;
    if (this.#known.get(object.name)?.object.deref() !== object)
      throw new TypeError(`'${object.name}' was closed, and then opened as another kind. Use the new object.`);
    this.#followed.set(object.name, object);
    object.restart();  // it has missed news
    this.follow();
  }

  #emit(type, detail) { this.dispatchEvent(detail ? new CustomEvent(type, { detail }) : new Event(type)); }

  #object(kind, name, ...more) {
    const known = this.#known.get(name);
    const old = known?.object.deref();
    if (old && known.kind === kind) return old;
    if (this.#followed.has(name)) throw new TypeError(`'${name}' is open as a ${known.kind}, not as a ${kind}. Close it, or choose another name.`);
    for (const [other, { object }] of this.#known) if (!object.deref()) this.#known.delete(other);
    const object = new classes[kind](this, name, ...more);
    this.#known.set(name, { kind, object: new WeakRef(object) });
    return object;
  }

  #open(kind, name, ...more) {
    const object = this.#object(kind, name, ...more);
    object.opened();
    this.resume(object, true);
    return object;
  }

  #delayed(delay, request, answer) {
    if (request.do === "follow" && answer.error === undefined) this.#doubtful = request.stream;
    if (delay.status === 500 && answer.error && ["edit", "mark"].includes(request.do)) this.refuse(delay.message, 500);  // such as a full disk
    this.#emit("delayed", delay);
  }

  // Stores the work, and connects or disconnects, once the running script has made all its changes.
  async #update_soon() {
    if (this.#updating) return;
    this.#updating = true;
    await null;
    this.#updating = false;
    this.#store();
    if (this.#closed && this.saved) this.#deactivate();
    else this.#activate();
  }

  #store(outdated = false) {
    if (this.#taken) return;
    if (this.#work.taken) {  // while this page was frozen, so it would send the same words again
      this.#give_up();
      if (!this.#closed) location.reload();
      return;
    }
    const texts = [...this.#followed].map(([name, each]) => [name, each.save?.()]).filter(([, saved]) => saved);
    const requests = this.#requests.unanswered;
    const work = texts.length + requests.length === 0 ? undefined : { run: this.#run, requests, texts: Object.fromEntries(texts) };
    const kept = this.#work.store(work, outdated);
    if (kept === this.#kept) return;
    this.#kept = kept;
    this.#emit("progress");
  }

  #activate() {
    if (this.#active || this.#taken) return;
    const { signal } = this.#active = new AbortController();
    addEventListener("pagehide", () => {
      this.#store();
      if (!this.#closed) this.#work.pass_on(true);
      this.#hidden = true;
      this.#leave();
    }, { signal });
    addEventListener("pageshow", () => {
      if (!this.#hidden) return;
      this.#hidden = false;
      this.#work.pass_on(false);
      this.#enter();
    }, { signal });
    this.#enter();
  }

  #deactivate() {
    this.#requests.drop_passing();
    this.#active?.abort();
    this.#leave();
    [this.#active, this.#hidden] = [undefined, false];
  }

  #give_up() {
    this.#taken = true;
    this.#requests.stop();
    this.#deactivate();
  }

  #enter() {
    this.#work.hold();
    this.#store();
    if (this.#taken) return;
    this.#join();
    this.#tick();
  }

  #leave() {
    clearTimeout(this.#alarm);
    if (this.#active) SharedStream.of(this.#address).leave(this.#work.page);
    this.#stream = 0;
    this.#work.release();
    for (const { node } of this.#heirs.values()) if (node) node.#give_up();
    this.#heirs.clear();
  }

  #join() { SharedStream.of(this.#address).join(this.#work.page, (type, data) => this.#receive(type, data)); }

  #receive(type, data) {
    if (type === "hello") {
      const hello = JSON.parse(data);
      [this.me, this.name, this.#stream] = [hello.me, hello.name, hello.stream];
      if (this.#run !== hello.run) for (const each of this.#followed.values()) each.restart();
      [this.#run, this.#doubtful] = [hello.run, 0];
      this.#requests.body_bytes = hello.body_bytes ?? Infinity;
      this.#requests.retry();
      this.follow();
      if (this.#here) this.ask(this.#here, "here").catch(() => {});
      this.#emit("found");
      this.#inherit();
    } else if (type === "lost") {
      this.#stream = 0;
      this.#emit("lost");
      this.#emit("delayed", data);
    } else if (type === "message" && this.connected) {
      for (const [name, news] of Object.entries(JSON.parse(data))) this.#followed.get(name)?.receive(news);
      this.#update_soon();
    }
  }

  #tick() {
    this.#alarm = setTimeout(() => {
      this.#tick();
      this.#update_soon();
      if (!this.connected) return;
      if (this.#doubtful === this.#stream) this.#join();  // for a new number
      else if (this.#denied) this.follow();
      [this.#doubtful, this.#denied] = [0, false];
      this.#inherit();
    }, pulse);
  }

  // Sends what closed pages have left.
  #inherit() {
    if (this.#is_heir || this.#closed) return;
    for (const [page, { node }] of this.#heirs) if (node && !node.#active) this.#heirs.delete(page);
    const pages = UnsentWork.abandoned(this.#address).filter((page) => page !== this.#work.page && !this.#heirs.has(page));
    const [oldest] = this.#heirs.values();
    if (pages.length !== 0 && this.#heirs.size === most_heirs && oldest.node && Date.now() - oldest.since > shortest_turn) oldest.node.#give_up();
    this.#adopt(pages);
  }

  async #adopt(pages) {
    for (const page of pages) {
      if (this.#heirs.size === most_heirs || this.#heirs.has(page) || !this.connected) continue;
      const heir = { since: Date.now() };
      this.#heirs.set(page, heir);
      const left = await UnsentWork.adopt(this.#address, page);
      if (this.#heirs.get(page) !== heir) left?.release();
      else if (left) heir.node = this.#heir_of(left);
      else this.#heirs.delete(page);
    }
  }

  #heir_of(left) {
    const heir = new Node(this.#address, left);
    heir.addEventListener("refused", ({ detail }) => this.refuse(`In a tab that was closed: ${detail.message}`, detail.status));
    heir.#activate();
    return heir;
  }
}

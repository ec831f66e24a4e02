// SPDX-License-Identifier: BSL-1.0
// The requests of a page that its node has not answered yet; see hearsay.js.
import { keys_in } from "./json_value.js";
import { new_id, post } from "./node_request.js";

const most_requests = 10_000;
const most_patience = 32;

/** A request whose content the node has refused, with its reason and an HTTP status. */
export class Refused extends Error {
  /**
   * @param {string} reason
   * @param {number} status
   */
  constructor(reason, status) {
    super(reason);
    this.status = status;
  }
}

/**
 * @typedef {object} Request
 * @property {any} what the request, or a function that returns it
 * @property {string} [topic]
 * @property {any} [sent] the request as it was sent
 * @property {(answer: any) => void} done
 * @property {(error: unknown) => void} fail
 *
 * @typedef {object} Page
 * @property {string} id
 * @property {Promise<unknown>} ready requests wait for this
 * @property {() => void} sending called before a request without a topic leaves for the first time
 * @property {(delay: import("./node_request.js").Delay, request: any, answer: any) => void} delayed
 * @property {() => void} progress
 */

/** @param {unknown} value */
const as_json = (value) => JSON.stringify(value, (_, each) => typeof each === "string" ? each.replace(/\p{Surrogate}/gu, "\ufffd") : each);

/** Requests in one lane keep their order. @param {Request} request */
const lane_of = ({ what, sent, topic }) => (sent ?? what).object ?? (topic ? "\0" + topic : "");

/**
 * Sends one request at a time, each until the node has carried it out or refused its content. If the obstacle may concern only the object of
 * a request, those for other objects go on meanwhile.
 */
export class RequestQueue {
  body_bytes = Infinity;  // the size of the largest request that the node takes
  /** @type {Request[]} */
  #requests = [];
  /** @type {Request | undefined} */
  #current;
  /** @type {Set<string>} the lanes that wait for the alarm */
  #blocked = new Set();
  #paused = false;  // whether all of them do
  #working = false;
  #stopped = false;
  #patience = 1;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #alarm;
  #address;
  #page;

  /**
   * @param {string} address
   * @param {Page} page
   */
  constructor(address, page) {
    this.#address = address;
    this.#page = page;
  }

  /** Whether all requests without a topic are answered. */
  get empty() { return this.#requests.every((each) => each.topic); }
  /** Those of them that a later page can send. */
  get unanswered() { return this.#requests.filter((each) => !each.topic && typeof each.what !== "function").map((each) => each.what); }
  /** Whether the requests for an object wait, and the node has not carried out the first. @param {string} object */
  blocks(object) { return this.#blocked.has(object); }

  /**
   * A request with a `topic` tells a passing state, such as a cursor. It replaces a waiting one with that topic, and may be sent twice.
   * @param {any} what
   * @param {string} [topic]
   * @returns {Promise<any>}
   */
  add(what, topic) {
    return new Promise((done, fail) => {
      if (typeof what !== "function") {
        if (this.#requests.length >= most_requests && !topic)
          throw new Refused(`${most_requests} requests wait for the node already. Try again when it has answered them.`, 429);
        // It would become U+FFFD, and so make two keys equal.
        if (/\p{Surrogate}/u.test(keys_in(what).join()))
          throw new Refused("A key or a name has half a surrogate pair. Cut strings between characters.", 400);
        what = JSON.parse(as_json({ id: new_id(), ...what }));
      }
      const old = topic ? this.#requests.find((each) => each.topic === topic && each !== this.#current) : undefined;
      if (old) this.#remove(old).done({});
      this.#requests.push({ what, topic, done, fail });
      this.#work();
    });
  }

  /** Tries again now. */
  retry() {
    clearTimeout(this.#alarm);
    this.#alarm = undefined;
    this.#paused = false;
    this.#blocked.clear();
    this.#work();
  }

  /** Gives up the requests with a topic. */
  drop_passing() { for (const each of this.#requests.filter(({ topic }) => topic)) this.#remove(each).done({}); }

  /** Sends nothing any more. */
  stop() { this.#stopped = true; }

  /** @param {Request} request */
  #remove(request) {
    this.#requests = this.#requests.filter((each) => each !== request);
    return request;
  }

  #next() {
    if (this.#paused || this.#stopped) return undefined;
    return this.#requests.find((each) => (typeof each.what === "function" && !each.sent) || !this.#blocked.has(lane_of(each)));
  }

  async #work() {
    if (this.#working) return;
    this.#working = true;
    await this.#page.ready;
    while ((this.#current = this.#next())) await this.#try(this.#current);
    this.#working = false;
  }

  /** @param {Request} request */
  async #try(request) {
    const first = !request.sent;
    let body;
    try {
      if (first || request.topic) request.sent = { id: new_id(), ...(typeof request.what === "function" ? request.what() : request.what) };
      body = as_json({ ...request.sent, page: this.#page.id });
    } catch (error) {
      this.#remove(request).fail(error);
      return this.#page.progress();
    }
    if (first && !request.topic) this.#page.sending();
    if (this.#stopped || this.#blocked.has(lane_of(request))) return;

    const { ok, status, message, answer, late } = await post(this.#address, body, this.#patience);
    if (late) this.#patience = Math.min(2 * this.#patience, most_patience);
    else if (status !== 0) this.#patience = 1;
    const { object } = request.sent;
    const needless = !ok && answer.denied === true && request.topic && object !== undefined;  // the cursor of somebody who may only read
    const too_long = status === 413 && new Blob([body]).size > this.body_bytes;  // a gateway has only been quicker than the node
    if (ok || needless || too_long || answer.refused === true) {
      this.#remove(request);
      if (ok || needless) request.done(ok ? answer : {});
      else request.fail(new Refused(message, status));
      return this.#page.progress();
    }
    if ([401, 403, 413].includes(status) || (status !== 408 && typeof answer.error === "string")) this.#blocked.add(lane_of(request));
    else this.#paused = true;
    this.#alarm ??= setTimeout(() => this.retry(), status === 0 ? 1000 : 2000);
    this.#page.delayed({ status, message, object }, request.sent, answer);
  }
}

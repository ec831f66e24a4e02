// SPDX-License-Identifier: BSL-1.0
// A JSON document of a node in a web page. hearsay.d.ts describes it.
import { FollowedObject } from "./followed_object.js";

/**
 * @typedef {{ op: string, path: string, from?: string, value?: any }} Operation
 * @typedef {{ do: string, path?: string, value?: any, by?: number, to?: number, patch?: Operation[] }} Write
 */

/** @param {string} path */
function steps_of(path) {
  if (path !== "" && !path.startsWith("/")) throw new TypeError(`'${path}' is no JSON Pointer: it has to be empty or begin with /`);
  return path.split("/").slice(1).map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** @type {(value: any, step: string) => any} */
const child = (value, step) => (typeof value === "object" && value !== null && Object.prototype.propertyIsEnumerable.call(value, step) ?
  value[step] : undefined);

/**
 * The value after an add, a replace or a remove. It shares with the old one all that has not changed.
 * @param {any} old
 * @param {string[]} steps
 * @param {string} op
 * @param {any} value
 * @returns {any}
 */
function changed(old, [step, ...rest], op, value) {
  if (step === undefined) return value;
  const [how, inner] = rest.length === 0 ? [op, value] : ["replace", changed(child(old, step), rest, op, value)];
  if (Array.isArray(old)) {
    const list = [...old];
    list.splice(Number(step), how === "add" ? 0 : 1, ...how === "remove" ? [] : [inner]);
    return list;
  }
  const map = { ...old, [step]: inner };
  if (how === "remove") delete map[step];
  return map;
}

/** @type {(old: any, operation: Operation) => any} */
function patched(old, { op, path, from = "", value }) {
  if (op !== "move") return changed(old, steps_of(path), op, value);
  return changed(changed(old, steps_of(from), "remove", null), steps_of(path), "add", steps_of(from).reduce(child, old));
}

/**
 * Shows a write that the node has not confirmed. It may be in the value already, so only those are shown that can be made twice.
 * @type {(old: any, write: Write) => any}
 */
function with_write(old, write) {
  if (write.do !== "set" && write.do !== "erase") return old;
  const steps = steps_of(write.path ?? "");
  if (steps.at(-1) === "-") return old;
  let at = old;
  for (const [i, step] of steps.entries()) {
    const sets_element = child(at, step) !== undefined && (write.do === "set" || i < steps.length - 1);
    if (Array.isArray(at) ? !sets_element : at === null || !["object", "undefined"].includes(typeof at)) return old;
    at = child(at, step);
  }
  if (write.do === "set") return changed(old, steps, "replace", write.value);
  return at === undefined ? old : changed(old, steps, "remove", {});
}

export class JsonDocument extends FollowedObject {
  /** @type {any} */
  value = {};
  /** @type {any} */
  #confirmed = this.value;
  /** @type {{ write: Write, seen: number }[]} `seen` is the version that has the write, or Infinity before the answer */
  #written = [];
  #arrived = false;

  get(path = "") { return steps_of(path).reduce(child, this.value); }
  /** @type {(path: string, value: any) => Promise<unknown>} */
  set(path, value) { return this.write({ do: "set", path, value }); }
  /** @type {(path: string, value: any) => Promise<unknown>} */
  insert(path, value) { return this.write({ do: "insert", path, value }); }
  /** @param {string} path */
  delete(path) { return this.write({ do: "erase", path }); }
  /** @param {string} path */
  add(path, by = 1) { return this.write({ do: "add", path, by }); }
  /** @param {Operation[]} patch */
  patch(patch) { return this.write({ do: "patch", patch }); }

  /** Shows a write, and sends it. @param {Write} given */
  write(given) {
    steps_of(given.path ?? "");
    const written = { write: JSON.parse(JSON.stringify(given)), seen: Infinity };  // the caller may change its objects
    this.#written.push(written);
    /** @type {Promise<any>} */
    const answered = this.node.ask({ ...written.write, object: this.name });
    const settle = (seen = 0) => {
      written.seen = seen;
      this.#show();
    };
    answered.then((answer) => settle(answer?.seen), (error) => {
      settle();
      this.node.refuse(error.message, error.status ?? 400);
    });
    this.#show({ own: true });
    return answered;
  }

  /** The versions that this page knows mean nothing any more. */
  restart() {
    this.seen = 0;
    for (const each of this.#written) if (each.seen !== Infinity) each.seen = 1;
  }

  /** @param {{ seen: number, from?: number, patch: Operation[] }} news without `from`, the patch has the whole value */
  receive({ seen, from, patch }) {
    if (from !== undefined && from !== this.seen) {
      if (this.seen === 0) return;  // the whole value is on its way
      this.restart();
      this.node.follow();
      return;
    }
    const [first, before] = [!this.#arrived, this.#confirmed];
    [this.#confirmed, this.seen, this.#arrived] = [patch.reduce(patched, before), seen, true];
    this.#show({ first, patch: this.value === before ? patch : undefined, always: true });
  }

  /** @param {{ first?: boolean, own?: boolean, patch?: Operation[], always?: boolean }} about `patch` leads to the confirmed value */
  #show({ first = false, own = false, patch, always = false } = {}) {
    const before = this.value;
    this.#written = this.#written.filter((each) => each.seen > this.seen);
    this.value = this.#written.reduce((value, each) => with_write(value, each.write), this.#confirmed);
    if (this.value === before && !always) return;
    if (!patch || this.value !== this.#confirmed) patch = [{ op: "replace", path: "", value: this.value }];
    this.dispatchEvent(new CustomEvent("change", { detail: { patch, first, own } }));
  }
}

// SPDX-License-Identifier: BSL-1.0
// A JSON document of a node in a web page. hearsay.d.ts describes it.
import { FollowedObject } from "./followed_object.js";
import { child, patched, pin, steps_of, with_own } from "./json_value.js";

/**
 * @typedef {import("./json_value.js").Operation} Operation
 * @typedef {{ do: string, id?: string, path?: string, value?: any, before?: any, by?: number, patch?: Operation[],
 *   seen?: import("./json_value.js").Seen[], once?: { writer: string, number: number } }} Write
 */

/**
 * Shows a write that the node has not confirmed, unless it does not fit.
 * @type {(old: any, write: Write) => any}
 */
function with_write(old, { do: what, path = "", value, seen, patch }) {
  const appends = what === "set" && path.endsWith("/-");
  const op = { set: appends ? "add" : "replace", insert: "add", erase: "remove" }[what];
  try {
    if (appends && steps_of(path).slice(0, -1).reduce(child, old) === undefined) return with_own(old, { op: "add", path: path.slice(0, -2), value: [value] });
    return (op ? [{ op, path, value, seen }] : patch ?? []).reduce(with_own, old);
  } catch {
    return old;
  }
}

/**
 * Notes in each operation which elements it means. The node refuses a patch that does not fit.
 * @type {(value: any, patch: Operation[]) => void}
 */
function pin_patch(value, patch) {
  try {
    for (const each of patch) {
      const { op, from = "" } = each;
      if (op === "move" || op === "copy") each.from_seen = pin(value, from, false)[1];
      const rest = op === "move" ? with_own(value, { op: "remove", path: from }) : value;
      [each.path, each.seen] = pin(rest, each.path, op === "add" || op === "move" || op === "copy");
      value = with_own(value, each);
    }
  } catch { /* see above */ }
}

export class JsonDocument extends FollowedObject {
  /** @type {any} */
  value = {};
  /** @type {any} */
  #confirmed = this.value;
  /** @type {{ write: Write, seen: number }[]} `seen` is the version that has the write, or Infinity before the answer */
  #written = [];
  #arrived = false;
  #has_ids = false;  // a node before version 0.4 sends none
  #writer = this.node.new_id();
  #receipts = 0;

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
    if (written.write.id === undefined) this.#pin(written.write);  // or else an earlier page has left it
    written.write.id ??= this.node.new_id();
    this.#written.push(written);
    /** @type {Promise<any>} */
    const answered = this.node.ask({ ...written.write, object: this.name });
    const settle = (seen = 0) => {
      written.seen = Math.min(written.seen, seen);
      this.#show();
    };
    answered.then((answer) => settle(answer?.seen), (error) => {
      settle();
      this.node.refuse(error.message, error.status ?? 400);
    });
    this.#show({ own: true });
    return answered;
  }

  /** Makes a write mean what this page shows now, whatever the node has when it arrives. @param {Write} write */
  #pin(write) {
    if (!this.#has_ids) return;
    const path = write.path ?? "";
    if (write.patch) pin_patch(this.value, write.patch);
    else [write.path, write.seen] = pin(this.value, path, write.do === "insert");
    if (write.do === "set" && typeof write.value === "object" && write.value !== null && !path.endsWith("/-")) {
      const before = this.get(path) ?? null;
      if (new Blob([JSON.stringify([before, write])]).size + 1000 < this.node.body_bytes) write.before = before;
    }
    const repeatable = (write.do === "set" || write.do === "erase") && !path.endsWith("/-") && !write.seen?.some((each) => each && typeof each === "object");
    if (!repeatable) write.once = { writer: this.#writer, number: ++this.#receipts };
  }

  /** The versions that this page knows mean nothing any more. */
  restart() {
    this.seen = 0;
    for (const each of this.#written) if (each.seen !== Infinity) each.seen = 1;
  }

  /** @param {{ seen: number, from?: number, patch: Operation[], done?: string[] }} news without `from`, the patch has the whole value */
  receive({ seen, from, patch, done }) {
    if (from !== undefined && from !== this.seen) {
      if (this.seen === 0) return;  // the whole value is on its way
      this.restart();
      this.node.follow();
      return;
    }
    const [first, before] = [!this.#arrived, this.#confirmed];
    [this.#confirmed, this.seen, this.#arrived] = [patch.reduce(patched, before), seen, true];
    this.#has_ids = done !== undefined;
    for (const each of this.#written) if (done?.includes(each.write.id ?? "")) each.seen = seen;
    for (const each of patch) for (const name of /** @type {const} */ (["id", "ids"])) delete each[name];
    this.#show({ first, patch: this.value === before ? patch : undefined, always: patch.length !== 0 });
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

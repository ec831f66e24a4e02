// SPDX-License-Identifier: BSL-1.0
// Runs one space in the module: its turns, its tokens, its storage, and the events of its objects.
import { Core } from "./replica_instance.js";
import { text_of } from "./replica_module.js";
import { socket_group } from "./replica_socket.js";

/**
 * @typedef {object} Store Where a device keeps the entries of a space; see core/record_log.hpp.
 * @property {Uint8Array} entries with which the engine begins
 * @property {boolean} [begins_empty] true if `write` does not continue these entries
 * @property {number} [takeovers] the free slots that it is about to remove
 * @property {() => void} [freeze] lets further writes wait until `resume`
 * @property {() => void} [resume]
 * @property {() => void} [go_away] precedes a stay in the back/forward cache
 * @property {() => Promise<void>} [come_back] follows it
 * @property {(entry: Uint8Array, replaces: boolean) => Promise<void>} write is fulfilled when the entry and all before it survive a crash
 * @property {() => Promise<boolean>} [has_lost_entries] for a storage that does not call `save_again` by itself
 * @property {(driver: Driver) => Promise<void>} [start] merges what else the device has
 * @property {() => Promise<void>} keep_damaged sets a copy of the entries aside
 * @property {(frame: Uint8Array, slot: number) => void} [to_tab]
 * @property {(progress: Progress) => void} [tell] the other tabs
 * @property {() => Promise<void>} close
 * @property {() => Promise<void>} discard closes it, and removes all entries
 *
 * @typedef {{ changes: number, saved: number, kept?: number }} Progress How many changes a tab has made, and how many of them the server and its slot have.
 * @typedef {import("./replica_objects.js").SharedObject} Followed
 * @typedef {import("./replica.js").Status} Status
 */

const first_retry = 200, last_retry = 5000;  // ms after the storage has failed
const refusal_pause = 100;  // ms
const deleted = 3;  // see gossip::write_ban

export class Driver {
  /** @type {Error | undefined} why the space has ended. Its objects can still be read, unless the module has trapped. */
  ended;
  /** The copy of this device is gone. The server may have deleted the space, too, which only one tab hears. */
  is_dropped = false;
  /** @type {Status} */
  status = Object.freeze({ connected: false, saved: false, kept: false, ready: false, may_write: true, problem: undefined });
  /** @type {Map<number, Followed>} by their handles */
  followed = new Map();
  /** @type {Set<Followed>} those that got a listener within `update`, where they could not follow */
  to_follow = new Set();
  /** @type {Map<number, Progress>} the other slots whose changes are not among those of this tab */
  others = new Map();
  /** The changes of this tab, and how many of them the server and the storage have. */
  counts = { changes: 0, saved: 0, kept: 0 };
  /** @type {number | undefined} the handle whose `update` is running */
  updating;
  /** Stays the same for the writes that follow each other without a pause. */
  turns = 0;

  #target; #store; #options; #tokens; #has_server;
  /** @type {Set<number>} */
  #changed = new Set();
  /** @type {[EventTarget, Event][]} */
  #events = [];
  /** @type {[EventTarget, Event][]} */
  #first_events = [];
  /** @type {Set<() => boolean>} */
  #waits = new Set();
  /** @type {Map<number, (failure: string) => void>} */
  #merges = new Map();
  /** @type {any} */
  #alarm;
  #alarm_at = Infinity;
  #queued = false;
  #has_written = false;  // since the last turn
  #dispatching = false;
  #writing = 0;
  #entries = { taken: 0, stored: 0 };
  #failures = 0;
  #retry = first_retry;
  #retry_at = 0;
  /** @type {[Uint8Array, boolean]} */
  #entry = [new Uint8Array(), false];
  #problems = { server: "", storage: "" };

  /**
   * @param {EventTarget} target gets the events "status", "warning" and "close"
   * @param {import("./replica_instance.js").Instance} instance
   * @param {Store | undefined} store
   * @param {import("./replica.js").Options} options
   * @param {import("./replica_tokens.js").Tokens} tokens
   */
  constructor(target, instance, store, options, tokens) {
    this.core = new Core(instance);
    this.#target = target;
    this.#store = store;
    this.#options = options;
    this.#tokens = tokens;
    this.#has_server = options.server !== undefined;
  }

  /** @param {{ servers: string[], space: string, user: string }} settings */
  async start(settings) {
    const damaged = this.core.start({
      trap: (error) => this.#stop(error, true),
      wake: () => this.#turn_soon(),
      changed: (_, handle) => this.#changed.add(handle),
      entry: (data, replaces) => { this.#entry = [data.slice(), replaces !== 0]; },
      fetch_token: () => this.#tokens.fetch().then((token) => this.command("token", token),
        (error) => this.command("no_token", error instanceof Error ? error.message : String(error))),
      dial: (address, socket) => this.core.instance.sockets.dial(socket, text_of(address), this.#options.WebSocket),
      to_tab: (frame, slot) => this.#store?.to_tab?.(frame.slice(), slot),
      merged: (why, slot) => this.#merges.get(slot)?.(text_of(why)),
      problem: (text) => { this.#problems.server = text_of(text); },
      warning: (text) => this.warn(text_of(text)),
    }, { ...settings, group: socket_group(this.#options) }, this.#store?.entries);
    if (this.#store?.begins_empty && this.#store.entries.length !== 0) this.core.call("command", 0, "begin_anew");
    if (this.#store) [this.counts.kept, this.#store.entries] = [this.core.exports.logged(this.core.number), new Uint8Array()];
    if (damaged) await this.#store?.keep_damaged();
    this.turn();
    if (this.core.trapped) throw this.core.trapped;
    await this.#store?.start?.(this);
    // The application has had no chance to listen yet.
    if (damaged) setTimeout(() => (this.warn("the local copy was damaged, so its last changes are missing unless the server has them"), this.turn()));
  }

  get stores() { return this.#store !== undefined; }
  /** Also while the engine has yet to hand over what it has received. */
  get is_saving() { return this.#writing !== 0 || Boolean(this.#store?.takeovers) || (this.stores && !this.ended && !this.core.exports.written(this.core.number)); }
  /** True unless the last attempt to reach a server has failed. */
  get expects_server() { return this.#has_server && this.#problems.server === ""; }

  /** Reports something from outside to the module. @param {string} what @param {string | Uint8Array} [data] */
  command(what, data = "", slot = 0) {
    if (this.ended) return;
    if (this.#queued) this.turn();
    this.core.instance.unattended(() => this.core.call("command", slot, what, data));
    this.turn();
  }

  #turn_soon() {
    if (!this.#queued) queueMicrotask(() => this.#queued && this.turn());
    this.#queued = true;
  }

  /** Hangs up; or dials at once, unless there is a connection. @param {boolean} online */
  set_online(online) { if (this.#has_server) this.command(online ? "online" : "offline"); }

  /** Leaves the writer id of this page to the next one, if that is safe. Later writes have a new id. */
  hand_over() { if (this.status.connected && this.updating === undefined) this.core.instance.unattended(() => this.core.call("command", 0, "hand_over")); }

  /** Merges the entries of another slot. Returns why that has failed, or nothing. @type {(slot: number, entries: Uint8Array) => Promise<string>} */
  async merge(slot, entries) {
    while (this.#merges.has(slot) && !this.ended) await this.until(() => !this.#merges.has(slot)).catch(() => {});  // one copy of a slot at a time
    return new Promise((done) => {
      this.#merges.set(slot, done);
      this.command("merge", entries, slot);
      if (this.ended) done("the space is closed");
    }).catch((error) => error.message).finally(() => this.#merges.delete(slot));
  }

  /** Throws unless a write is possible now. @param {number} [handle] of its object */
  before_write(handle) {
    if (this.ended) throw this.ended;
    if ((this.updating ?? handle) !== handle) throw new Error("the function of update can only write to its own object");
  }

  /** Has to follow each write. No write waits for a timer, which a hidden tab gets once a minute. */
  written() {
    if (this.#has_written) return;
    this.#has_written = true;
    this.#turn_soon();
    this.#store?.tell?.({ changes: this.counts.changes + 1, saved: this.counts.saved });  // before the other tabs see the write
    this.#publish(false, false);
  }

  /** Returns a test of whether the server has all changes that this device has now. */
  saving() {
    const { counts, others } = this, before = [...others];
    let wanted = counts.changes;
    return () => {
      for (const [index, [slot, { changes }]] of [...before.entries()].reverse()) {
        const now = others.get(slot);
        if (!now) wanted = counts.changes;  // this tab has merged it
        if (!now || now.saved >= Math.min(changes, now.changes)) before.splice(index, 1);
      }
      return before.length === 0 && counts.saved >= wanted;
    };
  }

  /** Returns a test of whether the storage has what this device has received so far, except a copy that is still arriving. */
  storing() {
    let wanted = Infinity;
    return () => {
      if (this.ended) return true;
      const { exports, number } = this.core;
      // Objects that have arrived as a whole get into an entry only with a checkpoint.
      if (exports.written(number) || exports.copying(number)) wanted = Math.min(wanted, this.#entries.taken + (exports.has_entry(number) ? 1 : 0));
      return this.#entries.stored >= wanted;
    };
  }

  /** Returns a test of whether the server refuses these changes. */
  refusal() {
    const since = performance.now();
    return () => {
      if (this.ended || this.#problems.server === "") return false;
      this.#wake_after(refusal_pause);  // the module makes sure in its next turns
      return this.core.call("refuses", 0, "", "", since);
    };
  }

  /** Lets the module do all that is due. */
  turn() { this.core.instance.unattended(this.#turn); }
  #turn = () => {
    if (this.ended || this.updating !== undefined) return;
    this.#queued = this.#has_written = false;
    ++this.turns;
    const pause = this.core.call("turn");
    const { exports, number } = this.core;
    [this.counts.changes, this.counts.saved] = [exports.changes(number), exports.saved(number)];
    this.#wake_after(this.#retry_at !== 0 && this.#retry_at > performance.now() ? Math.min(pause, this.#retry_at - performance.now()) : pause);
    this.save();
    this.#store?.tell?.(this.counts);
    let saved = this.counts.saved === this.counts.changes && exports.ban(number) !== deleted;
    for (const each of this.others.values()) saved &&= each.saved === each.changes;
    this.#publish(saved, this.#store !== undefined && this.counts.kept === this.counts.changes);
    if (this.status.connected) this.#tokens.on_admitted();
    this.refresh();
    for (const each of this.#waits) if (each()) this.#waits.delete(each);
    if (!this.#has_server) this.#alarm[this.#waits.size === 0 ? "unref" : "ref"]?.();  // so that Node.js can end
    if (!this.core.trapped && exports.ban(number) === deleted) this.end(new Error("the space was deleted"), "discard").catch(() => {});  // the next visit tries again
  };

  /** An alarm that rings too early costs less than setting it for each write. @param {number} pause */
  #wake_after(pause) {
    const due = performance.now() + pause;
    if (due >= this.#alarm_at) return;
    clearTimeout(this.#alarm);
    this.#alarm_at = due;
    this.#alarm = setTimeout(() => ((this.#alarm_at = Infinity), this.turn()), Math.ceil(pause));
  }

  /** Begins to save what is new. @param {boolean} [at_once] even if the last entry is still on its way */
  save(at_once = false) {
    const { exports, number } = this.core;
    if (!this.#store || this.ended || (!at_once && (this.#writing !== 0 || this.#retry_at > performance.now()))) return;
    const logged = exports.logged(number);
    if (!exports.has_entry(number) && logged === this.counts.kept) return;
    this.core.call("command", 0, "take_entry");
    ++this.#writing;
    const failures = this.#failures, entry = ++this.#entries.taken;
    this.#store.write(...this.#entry).then(() => {
      if (failures !== this.#failures) return;  // it follows an entry that is missing, so nobody can read it
      this.counts.kept = Math.max(this.counts.kept, logged);
      this.#entries.stored = Math.max(this.#entries.stored, entry);
      [this.#problems.storage, this.#retry] = ["", first_retry];
    }, (error) => {
      const stays_full = this.#retry !== first_retry && (error?.name === "QuotaExceededError" || ["ENOSPC", "EDQUOT"].includes(error?.code));
      ++this.#failures;
      this.#problems.storage = `this device cannot save the space: ${error?.message || error?.name || "its storage has refused it"}`;
      this.#retry_at = performance.now() + this.#retry;
      this.#retry = Math.min(2 * this.#retry, last_retry);
      if (!this.ended) this.core.instance.unattended(() => this.core.call("command", 0, "begin_anew"));
      if (stays_full) this.command("compact");
    }).finally(() => (--this.#writing, this.turn()));
    this.#entry = [new Uint8Array(), false];
  }

  /** @param {boolean} frozen */
  set_frozen(frozen) { frozen ? this.#store?.freeze?.() : this.#store?.resume?.(); }

  go_away() { this.#store?.go_away?.(); }

  /** The page has returned from the back/forward cache. It sends nothing before it knows that no logout has discarded the space. */
  async come_back() {
    this.set_online(false);
    await this.#store?.come_back?.().catch(() => {});  // a storage that fails shows in the next write
    this.set_online(true);
  }

  /** The storage may have lost what it has confirmed. Returns a test of whether `counts` and `status` say so by now. */
  check_storage() {
    let checking = this.ended ? undefined : this.#store?.has_lost_entries?.();
    checking?.then((has_lost) => (checking = undefined, has_lost ? this.save_again() : this.turn()));
    return () => checking === undefined;
  }

  /** The storage has lost its entries. */
  save_again() {
    this.counts.kept = -1;
    this.command("begin_anew");
  }

  /** @type {(saved: boolean, kept: boolean) => void} */
  #publish(saved, kept) {
    const { core: { exports, number }, ended } = this;
    /** @type {Status} */
    const now = ended ? { ...this.status, connected: false, kept: this.status.kept && !this.is_dropped, may_write: false, problem: ended.message } : {
      connected: exports.connected(number) !== 0, saved, kept, ready: !this.#has_server || exports.complete(number) !== 0, may_write: exports.ban(number) === 0,
      problem: this.#problems.storage || this.#problems.server || undefined,
    };
    const old = this.status;
    if (old.saved === now.saved && old.kept === now.kept && old.connected === now.connected && old.ready === now.ready &&
      old.may_write === now.may_write && old.problem === now.problem) return;
    this.status = Object.freeze(now);
    this.post(this.#target, new Event("status"));
  }

  /** @param {string} text */
  warn(text) { this.post(this.#target, new CustomEvent("warning", { detail: text })); }

  /** Queues an event. @type {(target: EventTarget, event: Event) => void} */
  post(target, event) { this.#events.push([target, event]); }
  /** The same for one that comes before all others, also if a listener is running. @type {Driver["post"]} */
  post_first(target, event) { this.#first_events.push([target, event]); }

  /**
   * Brings all objects up to date, and only then calls the listeners. If one of them writes, the others still get the events in order.
   * @param {number} [own] the handle that this page has just written to
   */
  refresh(own) {
    if (this.updating !== undefined) return;
    for (const each of this.to_follow) this.to_follow.delete(each), this.core.trapped ?? each.follow();
    for (const handle of this.#changed) {
      this.#changed.delete(handle);
      const object = this.followed.get(handle);
      if (!this.core.trapped) object?.refresh(object.owner === own);
    }
    for (let next; (next = this.#first_events.shift());) next[0].dispatchEvent(next[1]);
    if (this.#dispatching || this.#events.length === 0) return;
    this.#dispatching = true;
    for (const [target, event] of this.#events) target.dispatchEvent(event);
    this.#events.length = 0;
    this.#dispatching = false;
  }

  /**
   * Waits until a condition holds after a turn. Fails if the space ends, or with what `late` returns after the `timeout`.
   * @type {(holds: () => boolean, timeout?: number, late?: () => Error) => Promise<void>}
   */
  until(holds, timeout = Infinity, late = undefined) {
    return new Promise((done, fail) => {
      const alarm = timeout < 2 ** 31 ? setTimeout(() => (this.#waits.delete(look), fail(late?.())), timeout) : undefined;
      const look = () => {
        const over = holds();
        if (!over && !this.ended) return false;
        clearTimeout(alarm);
        return over ? done() : fail(this.ended), true;
      };
      if (!look()) this.#waits.add(look), queueMicrotask(() => this.turn());
    });
  }

  /** Ends the space at once. @type {(reason: Error, how: "close" | "discard") => Promise<void>} */
  async end(reason, how) {
    this.hand_over();
    this.is_dropped ||= how === "discard" || reason.name === "Discarded";
    if (this.ended) this.#publish(false, false), this.refresh();
    else this.#stop(reason, false);
    await this.#store?.[how]();
  }

  /** @type {(reason: Error, trapped: boolean) => void} */
  #stop(reason, trapped) {
    this.ended = reason;
    clearTimeout(this.#alarm);
    this.core.stop();
    this.updating = undefined;
    this.#publish(false, false);
    this.post(this.#target, new CustomEvent("close", { detail: reason }));
    for (const each of this.#merges.values()) each(reason.message);
    for (const each of this.#waits) this.#waits.delete(each), each();
    if (trapped) this.#store?.close();
    trapped ? queueMicrotask(() => this.refresh()) : this.refresh();
  }
}

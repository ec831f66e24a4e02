// SPDX-License-Identifier: BSL-1.0
// A page as the thin client of one node; see docs/guide/collaborative.md. For a page that has its own copy and works offline, use `hearsay/replica`.
import type { Emits, Mark, Text } from "./text.js";
export type { Mark, Person, Step, Text } from "./text.js";

/**
 * Connects to a node. Each call makes a connection of its own, which the node counts as one page.
 *
 * `url` is the address of the node within the origin of the page, such as "/notes/". Requests go to `hearsay/` under it, and a `url` that
 * ends in `/hearsay/` names that folder itself. The default is the node that has served this module, also under a path prefix. For a
 * bundle or any other copy of the module, the default is "/". Throws a TypeError for another origin.
 */
export function connect(url?: string | URL): Node;

/** A request whose content was refused, with the reason and an HTTP status. Sending it again would not help. */
export class Refused extends Error {
  /** The HTTP status. */
  status: number;
  /** The mark that was refused, if it was one. */
  mark?: Mark;
}

/** Why something has to wait. The page keeps it, and tries again after a second or two. */
export interface Delay {
  /** The HTTP status from the node or a gateway: 401 or 403 if a login is missing, 302 for any redirect, and 0 without an answer. */
  status: number;
  /** The reason, for people. */
  message: string;
  /** The object that could not be read or written, if it concerns one. */
  object?: string;
}

/** A connection to a node. Requests wait until the node answers, and each is carried out once. Only if the node dies between a write
 * and its answer, an addition to a counter can count twice. */
export interface Node extends Emits<{
  /** The connection has broken. */
  lost: Event;
  /** The connection is there again. */
  found: Event;
  /** An attempt to connect, read or write has failed. Nothing is taken back. Show a login if the status is 401. */
  delayed: CustomEvent<Delay>;
  /**
   * A write was refused and taken back, or the node has no object with a name. With the status 500, the node could not store an edit of a
   * text, and the page keeps it. With the status 409, the node lacks the text that the page has edited, so an erasure may have had no effect.
   */
  refused: CustomEvent<Refused>;
  /** `saved` or `kept` may have changed. */
  progress: Event;
}> {
  /** The key of this page among the people at a text. */
  readonly me: string;
  /** The name of people who have not entered one. */
  readonly name: string;
  /** Whether the node answers. */
  readonly connected: boolean;
  /** Whether the node has all that was done at this page. */
  readonly saved: boolean;
  /**
   * Whether the browser has stored all that is not saved, so that a later page can send it. False if there is such work and the storage is
   * full or switched off.
   */
  readonly kept: boolean;

  /**
   * Opens a text. `known` is shown until it arrives.
   *
   * All functions that open an object return the same object for the same name. It stays open until its `close()` was called as often. They
   * throw a TypeError if the name is open as another kind.
   */
  text(name: string, known?: string): Text;
  /** Opens a counter. */
  counter(name: string): Counter;
  /** Opens counters by key. */
  counters(name: string): Counters;
  /** Opens a set of strings. */
  set(name: string): Elements;
  /** Opens a map. The values are strings, unless a C++ program shares a map of its own. */
  map<Value = any>(name: string): Values<Value>;
  /** Opens a map of strings whose keys can expire. */
  expiring_map(name: string): ExpiringValues;
  /** Opens a JSON document. */
  document<Value = any>(name: string): JsonDocument<Value>;

  /** Shows others the name of the person at this page, and what they have open. The page repeats it after a restart of the node. */
  here(name: string, place?: string): Promise<unknown>;
  /**
   * Sends a request to the program, or what a function returns when its turn comes. Can fail with Refused, also if 10,000 requests wait
   * already. A later page sends what has no answer yet, except the requests of functions.
   */
  ask<Answer = any>(request: object | (() => object)): Promise<Answer>;
  /**
   * Disconnects as soon as all is saved. May be called at any time, and more than once. Later writes are still sent, and opening an object
   * or binding a text connects again.
   */
  close(): void;
  /** Drops all that this page and closed tabs have not sent, as a logout should, and ends this connection for good. */
  discard(): void;
  /** A random id. */
  new_id(): string;
}

/**
 * What all objects but texts and documents have in common. A write shows at once, with the event "change". Its promise is fulfilled when the node has it.
 * If the node refuses it, it is taken back, the promise fails with Refused, and the node has the event "refused".
 */
export interface Keyed<Value> extends Emits<{
  /** `first` is true when the values of the node arrive for the first time, and `own` during a write of this page. */
  change: CustomEvent<{ keys: string[]; first: boolean; own: boolean }>;
}> {
  /** Always the same Map, which changes. */
  readonly values: ReadonlyMap<string, Value>;
  /** Waits until the values of the node have arrived. */
  ready(): Promise<void>;
  /** Ends what one call of the node's function has begun. After the last one, no changes arrive. Writes are still sent. */
  close(): void;
}

/** Values by key. Of concurrent writes to a key, the one with the later timestamp wins. The node stamps a write or a deletion when it arrives, also one that a page has made offline. */
export interface Values<Value> extends Keyed<Value> {
  /** The value of a key, or undefined. */
  get(key: string): Value | undefined;
  /** Writes the value of a key. */
  set(key: string, value: Value): Promise<unknown>;
  /** Removes a key. */
  delete(key: string): Promise<unknown>;
}

/** Strings by key, which can expire. */
export interface ExpiringValues extends Values<string> {
  /** `lifetime` is in milliseconds, from when the node receives the write. */
  set(key: string, value: string, options?: { lifetime?: number }): Promise<unknown>;
}

/** A whole number that goes up and down. Concurrent additions all count. */
export interface Counter extends Keyed<number | string> {
  /** The current number. It is a string if it exceeds 64 bits. */
  readonly value: number | string;
  /** Adds a whole number, by default 1. */
  add(by?: number): Promise<unknown>;
}

/** Counters by key. */
export interface Counters extends Keyed<number | string> {
  /** 0 for a key that is absent. A text, if the number exceeds 64 bits. */
  get(key: string): number | string;
  /** Adds a whole number, by default 1. `lifetime` is in milliseconds, from when the node receives the write. */
  add(key: string, by?: number, options?: { lifetime?: number }): Promise<unknown>;
  /** Removes a key with its count. */
  delete(key: string): Promise<unknown>;
}

/** A set of strings. */
export interface Elements extends Keyed<true>, Iterable<string> {
  /** The number of elements. */
  readonly size: number;
  /** Whether the set has an element. */
  has(element: string): boolean;
  /** Adds an element. */
  add(element: string): Promise<unknown>;
  /** Removes an element. */
  delete(element: string): Promise<unknown>;
}

/** An operation of a JSON Patch (RFC 6902). */
export interface Operation {
  /** "add", "remove", "replace", "move", "copy" or "test". */
  op: string;
  /** The JSON Pointer of the target. */
  path: string;
  /** The JSON Pointer of the source, for "move" and "copy". */
  from?: string;
  /** The value, for "add", "replace" and "test". */
  value?: any;
}

/**
 * Any JSON value. Paths are JSON Pointers, such as "/shop/price". An index means the element that the page shows there, whatever
 * others insert meanwhile. All writes but `add` show at once, and each happens once. Their promises and refusals are those of `Keyed`.
 */
export interface JsonDocument<Value> extends Emits<{
  /** `patch` turns the value of the last event into the new one. While writes of this page wait, it replaces the whole value. */
  change: CustomEvent<{ patch: Operation[]; first: boolean; own: boolean }>;
}> {
  /** Do not change it. Each change makes a new value, which shares all other parts with the old one. */
  readonly value: Value;
  /** The value at a path, or undefined. */
  get(path?: string): any;
  /** Replaces a value, or adds a key. Missing parents become objects. What others have added, and this page has not seen, stays. */
  set(path: string, value: any): Promise<unknown>;
  /** Inserts an element. The path ends with its index, or with "-" for the end. */
  insert(path: string, value: any): Promise<unknown>;
  /** Removes the key or the element at a path. */
  delete(path: string): Promise<unknown>;
  /** Adds a whole number to a counter, by default 1. Creates the counter if nothing is at the path. */
  add(path: string, by?: number): Promise<unknown>;
  /** Applies all operations, or none. */
  patch(operations: Operation[]): Promise<unknown>;
  /** Waits until the value of the node has arrived. */
  ready(): Promise<void>;
  /** Ends what one call of the node's function has begun. After the last one, no changes arrive. Writes are still sent. */
  close(): void;
}

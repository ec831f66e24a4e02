// SPDX-License-Identifier: BSL-1.0
// A page or a Node.js process as a replica of a space. docs/guide/javascript.md is the manual.
import type { Operation } from "./hearsay.js";
import type { EditedText, Emits, Mark, PlainText } from "./text.js";
export type { Operation } from "./hearsay.js";
export type { Mark, Person, Step } from "./text.js";

/**
 * Opens this device's copy of a space. It waits for that copy, but never for the network. Calls with the same name and user return the same
 * space, which stays open until `close()` was called as often. It keeps the options of the first call, but tries the `token` of the latest one if the
 * other fails.
 */
export function open(name: string, options?: Options): Promise<Space>;

/**
 * Lists the spaces that this device has, whether they are open or not, in the order of their names. With `user`, it lists only those of that user.
 * Node.js needs `folder`. It reads each copy, and connects to no server.
 */
export function local_copies(options?: Pick<Options, "user" | "folder" | "wasm">): Promise<LocalCopy[]>;

/** The copy of a space on this device, as `local_copies` lists it. */
export interface LocalCopy {
  /** The name of the space. This and `user` are empty for a copy in a folder that only version 0.4 has opened. */
  readonly name: string;
  /** The option `user` with which the space was opened. */
  readonly user: string;
  /** As `Status.saved`, at the time of the list. False for a copy that cannot be read. */
  readonly saved: boolean;
  /** The same as `Space.discard`. */
  discard(): Promise<void>;
}

/** Marks a part of a value, for a write to a document or a tree, as a string that several people edit. It reads as a plain string. */
export function as_text(characters?: string): Wrapped<string>;
/** Marks a part of a value as a whole number to which everybody adds. It reads as a plain number. */
export function as_counter(start?: number): Wrapped<number>;
/** Marks a part of a value as an array or object that is only replaced as a whole. It reads as plain JSON. */
export function as_atom<Value>(value: Value): Wrapped<Value>;
/** What `as_text`, `as_counter` and `as_atom` return. The module exports only its type. */
declare class Wrapped<Value> {
  private readonly kind: string;
  /** The plain value. */
  readonly value: Value;
}
export type { Wrapped };
/** A value in which any part may be wrapped. */
export type Written<Value> = Wrapped<Value> | (Value extends readonly (infer Each)[] ? (Each[] extends Value ? Written<Each>[] : WrittenParts<Value>)
  : Value extends object ? WrittenParts<Value> : Value);
/** An object or a tuple whose members are `Written`. The module does not export this type. */
type WrittenParts<Value> = { [Key in keyof Value]: Written<Value[Key]> };

/** The options of `open`. */
export interface Options {
  /** The address of a sync server, or of several that have the same spaces. It can be relative to the page. Without one, only this device has the space. */
  server?: string | URL | (string | URL)[];
  /** Returns a token of your backend. It is called before the first connection, before each token expires, and after a refusal. */
  token?: string | (() => string | Promise<string>);
  /** The claim `sub` of the tokens. Each user has a copy of their own. Required with `token`. */
  user?: string;
  /** What others see at the cursor of this person. The default is `user`. A function is called for each `select` of a text. */
  name?: string | (() => string);
  /**
   * In Node.js: where to keep the copy. Without it, the copy is only in memory. If somebody removes the
   * folder or overwrites its files while the space is open, the next write, `keep` or `close` saves
   * everything again. If it was removed or emptied, and has other content by then, the replica leaves that
   * alone, keeps no more changes, and says so in `status.problem`.
   */
  folder?: string;
  /** In a browser: asks it not to evict the data of this site. Firefox asks the person. */
  persist?: boolean;
  /** The place or the content of replica.wasm, if it is not beside this module. */
  wasm?: string | URL | BufferSource | WebAssembly.Module;
  /** For Node.js 20, which has none: the class of the package `ws`. */
  WebSocket?: new (url: string, protocol: string) => any;
  /** Allows `ws://` to another machine. */
  allow_insecure_network?: boolean;
}

/** A write has thrown this because the token only allows to read, or belongs to another user. */
export class Forbidden extends Error {}

/** An immutable summary of the state of a space. */
export interface Status {
  /** A server has accepted the token, and admitted this replica. */
  readonly connected: boolean;
  /** The disk of a server has all changes that were made on this device, also in earlier visits and other tabs. `Space.sync` waits for that. */
  readonly saved: boolean;
  /** The storage of this device has all changes of this page, so they survive a reload, a crash and a closed tab. `Space.keep` waits for that. */
  readonly kept: boolean;
  /** This device has once had all that the server had. `Space.ready` waits for that. */
  readonly ready: boolean;
  /** False if the last token only allows to read, and after the end of the space. True until the first token. */
  readonly may_write: boolean;
  /**
   * Why changes cannot reach the storage or the server at the moment. The replica keeps trying,
   * with pauses of up to a minute.
   */
  readonly problem: string | undefined;
}

/** Without a `timeout` in milliseconds, the promise waits as long as the space is open. After it, it fails with an error named TimeoutError. */
export interface Wait {
  /** The longest wait, in milliseconds. */
  timeout?: number;
}

/** This device's replica of a space, as `open` returns it. The functions that open an object return the same object for the same name. */
export interface Space extends Emits<{
  /** `status` has changed. */
  status: Event;
  /** Something unusual has happened, such as an update of another client that cannot be read. */
  warning: CustomEvent<string>;
  /**
   * The space has ended: it was closed, discarded in any tab or deleted, or the module has failed. Later writes throw this error, and reads show
   * the last values, as does `status.saved` unless the space was deleted. After `discard`, its name is "Discarded". After that or a deletion, `sync` and `keep` fail.
   */
  close: CustomEvent<Error>;
}> {
  /** The name that was passed to `open`. */
  readonly name: string;
  /** The current status. Each change makes a new object, with the event "status". */
  readonly status: Status;

  /** Opens a JSON document. With `undo`, it remembers the changes of this page from now on. */
  document<Value = any>(name: string, options?: { undo?: boolean }): JsonDocument<Value>;
  /** Opens a text. */
  text(name: string): Text;
  /** Opens a tree. */
  tree<Value = any>(name: string): Tree<Value>;
  /** Opens a counter. */
  counter(name: string): Counter;
  /** Opens counters by key. */
  counters(name: string): Counters;
  /** Opens a set of strings. */
  set(name: string): Elements;
  /** Opens a map of strings. */
  map(name: string): Values;
  /** Opens a map of strings whose keys can expire. */
  expiring_map(name: string): ExpiringValues;
  /** Opens a presence, in which each replica publishes a value while it is connected. */
  presence<Value = any>(name: string): Presence<Value>;
  /** Erases the objects with this name on all replicas, also with the writes that others make to them offline. */
  erase(name: string): void;

  /** Waits until `status.ready` is true. */
  ready(options?: Wait): Promise<void>;
  /** Waits until the objects show all that the server had at some moment since `open`. Unlike `ready`, it never relies on an earlier visit. */
  catch_up(options?: Wait): Promise<void>;
  /**
   * Waits until the disk of a server has the changes so far. If another replica has erased an object without having seen some of them, the calls
   * of `sync` and `keep` that are waiting, or else the next one, fail with an error named "Erased". Its message names the object.
   * With a `timeout`, the "TimeoutError" comes early if the space is full, or the right to write is gone.
   */
  sync(options?: Wait): Promise<void>;
  /** Waits until the storage of this device has the changes so far, also those that it has received. */
  keep(options?: Wait): Promise<void>;
  /** Ends the pause before the next attempt to connect, for example after a login. Probes an open connection. */
  reconnect(): void;
  /**
   * Ends what one call of `open` has begun. The last one waits until the changes are kept, and up to two seconds until they are saved. If they are
   * neither after ten seconds, it fails, and the space stays open. A page goes on sending kept changes with its option `token`, until it ends or
   * calls `discard`.
   */
  close(): Promise<void>;
  /** Ends the space in all tabs, and removes this device's copy with all that the server lacks, as a logout should. */
  discard(): Promise<void>;
}

/** A type whose parts cannot be changed. */
export type Immutable<Value> = Value extends object ? { readonly [Key in keyof Value]: Immutable<Value[Key]> } : Value;

/**
 * What all objects have in common. A write shows at once, with the event "change", or it throws and changes
 * nothing. The error is a TypeError or a RangeError, or `Forbidden`. Half a surrogate pair becomes U+FFFD in a
 * value, and is a TypeError in a key, a path or a name.
 */
export interface SharedObject {
  /** The name of this object within its space. */
  readonly name: string;
  /**
   * Calls a function whose writes to this object arrive together, with one event. It must not be async, or write to other objects. If it throws,
   * a document takes all its writes back; the other kinds keep them.
   */
  update<Result>(writes: () => Result): Result;
  /** The same as `Space.ready`. */
  ready(): Promise<void>;
  /** Optional. After as many calls as have opened the object, its events end, and the page frees its copy of the value. */
  close(): void;
}

/** What counters, maps and sets have in common. */
export interface Keyed<Value> extends SharedObject, Emits<{
  /** These `keys` have changed. `own` is true for a write of this page. */
  change: CustomEvent<{ keys: string[]; own: boolean }>;
}> {
  /** Always the same Map, which changes. */
  readonly values: ReadonlyMap<string, Value>;
}

/** A whole number that goes up and down. Concurrent additions all count. */
export interface Counter extends Keyed<number | string> {
  /** Exact up to 2^53. A text, if the number exceeds 64 bits. */
  readonly value: number | string;
  /** Adds a whole number, by default 1. */
  add(by?: number): void;
}

/** Counters by key. */
export interface Counters extends Keyed<number> {
  /** A new Map after each change. */
  readonly value: ReadonlyMap<string, number>;
  /** 0 for a key that is absent. */
  get(key: string): number;
  /** Adds a whole number, by default 1. `lifetime` is in milliseconds. */
  add(key: string, by?: number, options?: { lifetime?: number }): void;
  /** Removes a key with its count. */
  delete(key: string): void;
}

/** Strings by key. Of concurrent writes to a key, the later one wins. */
export interface Values extends Keyed<string> {
  /** A new Map after each change. */
  readonly value: ReadonlyMap<string, string>;
  /** The value of a key, or undefined. */
  get(key: string): string | undefined;
  /** Writes the value of a key. */
  set(key: string, value: string): void;
  /** Removes a key. */
  delete(key: string): void;
}

/** Strings by key, which can expire. */
export interface ExpiringValues extends Values {
  /** `lifetime` is in milliseconds. */
  set(key: string, value: string, options?: { lifetime?: number }): void;
}

/** A set of strings. An addition wins against a concurrent deletion. */
export interface Elements extends Keyed<true>, Iterable<string> {
  /** A new Set after each change, in ascending order. */
  readonly value: ReadonlySet<string>;
  /** The number of elements. */
  readonly size: number;
  /** Whether the set has an element. */
  has(element: string): boolean;
  /** Adds an element. */
  add(element: string): void;
  /** Removes an element. */
  delete(element: string): void;
}

/** Any JSON value. Paths are JSON Pointers, such as "/shop/price". An empty document is `{}`. */
export interface JsonDocument<Value> extends SharedObject, Emits<{
  /** `patch` turns the value of the last event into the new one. */
  change: CustomEvent<{ patch: Operation[]; own: boolean }>;
}> {
  /**
   * Each change makes a new value, which shares all other parts with the old one. Changing it in place does
   * not reach the replica, but other readers in the page see it. Within `update`, each read of `value` looks
   * at the whole document, so read it once before a loop, or use `get`.
   */
  readonly value: Immutable<Value>;
  /** The part of `value` at a path, or undefined. If you change it in place, the next call returns the stored value again. */
  get(path?: string): any;
  /**
   * A deep copy that you may change, or undefined. Wherever you write it or one of its objects, it makes texts, counters and atoms again, and the
   * numbers that you have not changed keep all their digits. A symbol key has that knowledge, so `{ ...copy }` keeps it, and `structuredClone` does
   * not. If the path itself is a text, a counter or a number that JavaScript lacks, the result is a wrapper with a `value`.
   */
  copy(): Value;
  copy(path: string): any;
  /** The path with ids instead of indexes. It stays right while others insert, move and delete elements. */
  stable(path: string): string;
  /**
   * The same for an object or an array in a list of `value`. Use this in a render: React can show an earlier value, whose indexes are wrong by now.
   * Undefined if the element was deleted before the first call, or if the whole value was made anew, as after `close` and for each `update` that reads it.
   */
  stable(element: object): string | undefined;
  /**
   * Replaces a value, or adds a key. A path that ends with "/-" appends to a list, and creates it. A text or a counter keeps its kind.
   * Missing parents become objects. But until the space is `ready`, a number up to 999 below a missing parent throws a RangeError: the parent may be a
   * list that has not arrived yet.
   * If such a number is meant as a key, create the parent first with `set_default`.
   */
  set(path: string, value: unknown): void;
  /**
   * Like `set`, but writes only what differs, and atoms keep their kind, too. With the value that you have read `before`, it writes only your
   * changes to that, which merge with what has arrived since.
   */
  assign(path: string, value: unknown, before?: unknown): void;
  /** Writes a value only where nothing is. Every other write wins against it, and equal defaults count once, so it need not wait for `ready`. */
  set_default(path: string, value: unknown): void;
  /** Inserts an element. The path ends with its index, or with "-" for the end. */
  insert(path: string, value: unknown): void;
  /** Moves an element within its list, where it then has the index `to`. */
  move(path: string, to: number): void;
  /** Removes the key or the element at a path. */
  delete(path: string): void;
  /** Adds a whole number to a counter, by default 1. Creates the counter if nothing is at the path. */
  add(path: string, by?: number): void;
  /** Applies all operations, or none. They write plain values, also in place of a text or a counter. */
  patch(operations: Operation[]): void;
  /**
   * The text at a path, for an editor. It stays with its element, which has to exist. The first edit creates it, or makes it out of the string there.
   * Its `undo` is that of the document, which from now on remembers as with `{ undo: true }`.
   * Throws a RangeError if the element is not there. A plain string shows cursors only after its first edit.
   * Once the element is deleted, the text reads as "", and an edit throws. Undo brings back a copy with a new
   * path.
   */
  text(path: string): PlainText & SharedObject;

  /** Undoes the last step of this page: the writes between two pauses of the script. What others have written stays. Needs `{ undo: true }`. */
  undo(): void;
  /** Repeats the step that `undo` has taken back last. */
  redo(): void;
  /** Whether there is a step for `undo`. */
  readonly can_undo: boolean;
  /** Whether there is a step for `redo`. */
  readonly can_redo: boolean;
}

/** A text that many people edit at once. */
export interface Text extends EditedText, SharedObject {
  /**
   * Replaces a part of the text. The new characters get exactly these `marks`. By default, they get the marks around them, those that grow into them,
   * and those of what they replace.
   */
  edit(at: number, removed: number, inserted: string, options?: { marks?: readonly { name: string; value?: string; grows?: boolean }[] }): void;
  /** The parts of `marks` that lie within a range. */
  marks_in(from: number, to: number): Mark[];
  /**
   * For bindings: like `bind`, and calls the listener with the changes of the characters and of their marks, in order. The call comes before any
   * event, and before a write returns.
   */
  track(listener: (changes: TextChange[]) => void): () => void;

  /**
   * Ends a step of undo. So do a pause of a second and a mark that does not join. All writes of an `update`
   * are undone together. A pause while an input method is open does not count. Undo leaves the marks that
   * others have written since.
   */
  end_step(): void;
  /** Whether there is a step for `undo`. */
  readonly can_undo: boolean;
  /** Whether there is a step for `redo`. */
  readonly can_redo: boolean;

  /** The current version. It is plain JSON, which you can keep wherever you like. */
  snapshot(): Version;
  /** Compares two versions by lines, words and marks. The parts are in the order of the text. */
  difference(before: Version, after: Version): VersionPart[];
  /** Makes the text equal to a version, as one step of undo. Only what differs is written, so the concurrent typing of others stays. */
  restore(version: Version): void;
}

/** A range of a text that was replaced or formatted, in the units of JavaScript strings. */
export interface TextChange {
  /** Where the change begins. */
  at: number;
  /** The length of the range before the change. */
  removed: number;
  /** The length of the range after the change. */
  inserted: number;
  /** True if the characters are still there, and only their marks may have changed. */
  formatted: boolean;
}

/** A version of a text. It is the same in all languages, so its positions count code points, and not the units of JavaScript strings. */
export interface Version {
  /** The characters. */
  value: string;
  /** The marks. Each covers `count` code points from its `position` on. */
  marks: readonly { position: number; count: number; name: string; value?: string; grows?: boolean }[];
}

/** Characters to which the same has happened between two versions. They have the marks of the later version, unless they were removed. */
export interface VersionPart extends Version {
  /** What has happened to the characters. */
  change: "same" | "added" | "removed" | "formatted";
}

/** An item of a tree, with all below it. */
export interface Item<Value> {
  /** The id, which is the same on every replica. */
  readonly id: string;
  /** The JSON value of the item. */
  readonly value: Immutable<Value>;
  /** The children, in their order. */
  readonly children: readonly Item<Value>[];
}

/** Items with JSON values, which move between parents without being doubled or lost. A parent is an item, "root" or "trash". */
export interface Tree<Value> extends SharedObject, Emits<{
  /** The items whose ids are in `keys` have changed. `own` is true for a write of this page. */
  change: CustomEvent<{ keys: string[]; own: boolean }>;
}> {
  /** The children of the root. Items whose subtrees have not changed keep their identity. */
  readonly value: readonly Item<Value>[];
  /** The value of an item, or undefined. */
  get(item: string): Immutable<Value> | undefined;
  /** The id of the parent of an item. */
  parent(item: string): string;
  /** The ids of the children in their order, by default those of the root. */
  children(parent?: string): string[];
  /** Returns the id of the new item. Without `at`, it becomes the last child. */
  insert(parent: string, value: Value | Written<Value>, at?: number): string;
  /** Moves an item with all below it. Without `at`, it becomes the last child. */
  move(item: string, parent: string, at?: number): void;
  /** Sets a path in the value of an item. */
  set(item: string, path: string, value: unknown): void;
  /** Writes only what differs in the value of an item, as `JsonDocument.assign` does. */
  assign(item: string, path: string, value: unknown, before?: unknown): void;
  /** Writes a default into the value of an item, as `JsonDocument.set_default` does. */
  set_default(item: string, path: string, value: unknown): void;
  /** Copies the value of an item or a part of it, as `JsonDocument.copy` does. */
  copy(item: string): Value;
  copy(item: string, path: string): any;
  /** Moves an item with all below it to the trash, or erases a path in its value. */
  delete(item: string, path?: string): void;
  /** Destroys the items in the trash. */
  empty_trash(): void;
}

/** What each replica says about itself at the moment, such as who is here. It is never stored, and ends with the connection. */
export interface Presence<Value> extends Emits<{
  /** The values of the replicas whose ids are in `keys` have changed, or are gone. */
  change: CustomEvent<{ keys: string[] }>;
}> {
  /** The values of the other replicas, by their random ids. A new Map after each change. */
  readonly others: ReadonlyMap<string, Immutable<Value>>;
  /** The same as `others`, for `useValue`. */
  readonly value: ReadonlyMap<string, Immutable<Value>>;
  /** Publishes up to 4 KiB of JSON. Readers may do that, too. */
  set(value: Value): void;
  /** Withdraws the value of this replica. */
  clear(): void;
}

// SPDX-License-Identifier: BSL-1.0
// The value of a tree in JavaScript. A change makes only its item and the ancestors anew, so all others keep their identity.

/**
 * @typedef {{ parent: string, order: string, value: unknown }} Entry as the module reports it
 * @typedef {{ id: string, value: any, children: Item[] }} Item
 */

class Place {
  /** @type {Entry | undefined} */
  entry;
  order = "";
  /** @type {Place | undefined} */
  parent;
  /** @type {Place[]} in their order */
  below = [];
  /** @type {(Item | undefined)[]} of these */
  items = [];
  /** @type {Set<Place> | undefined} those whose items are out of date. Undefined if `children` is right. */
  stale;
  /** @type {Item[]} the copy of `items` that the program has got */
  children = [];

  /** @param {string} id */
  constructor(id) { this.id = id; }

  /** Where a child is, or belongs. @param {Place} child */
  index_of({ order }) {
    let low = 0;
    for (let high = this.below.length; low < high;) {
      const middle = (low + high) >> 1;
      this.below[middle].order < order ? low = middle + 1 : high = middle;
    }
    return low;
  }

  /** @type {(parent: Place | undefined, order?: string) => void} */
  move(parent, order = "") {
    const old = this.parent;
    if (old === parent && this.order === order) return;
    if (old) {
      const index = old.index_of(this);
      old.below.splice(index, 1), old.items.splice(index, 1), (old.stale ??= new Set()).delete(this);
    }
    [this.parent, this.order] = [parent, order];
    const index = parent?.index_of(this) ?? 0;
    parent?.below.splice(index, 0, this), parent?.items.splice(index, 0, undefined);
  }
}

export class TreeValue {
  /** @type {Map<string, Place>} */
  #places = new Map();
  #entries; #shown; #changed;

  /** @param {Map<string, Entry>} entries @param {(entry: Entry) => unknown} shown makes the value of an item */
  constructor(entries, shown) {
    this.#entries = entries;
    this.#shown = shown;
    this.#changed = new Set(entries.keys());
  }

  /** Has to follow each change of the entries. @param {string[]} ids */
  note(ids) { for (const id of ids) this.#entries.has(id) || this.#places.has(id) ? this.#changed.add(id) : this.#changed.delete(id); }

  /** @param {string} id */
  #at(id) { return this.#places.get(id) ?? /** @type {Place} */ (this.#places.set(id, new Place(id)).get(id)); }

  #take_changes() {
    const changed = [...this.#changed].map((id) => Object.assign(this.#at(id), { entry: this.#entries.get(id) }));
    const touched = changed.flatMap((each) => [each, each.parent]);
    this.#changed.clear();
    changed.sort((a, b) => ((a.entry?.order ?? "") < (b.entry?.order ?? "") ? -1 : 1));  // so that many new items are appended
    for (const each of changed) each.move(each.entry && this.#at(each.entry.parent), each.entry?.order);
    for (let each of touched) {
      if (each && !each.entry && each.below.length === 0) this.#places.delete(each.id);
      for (; each?.parent && !each.parent.stale?.has(each); each = each.parent) (each.parent.stale ??= new Set()).add(each);
    }
  }

  /** The children of the root. */
  get snapshot() {
    this.#take_changes();
    const root = this.#at("root"), stale = [root];
    for (const each of stale) for (const child of each.stale ?? []) stale.push(child);
    for (const each of stale.reverse()) {  // without recursion, since a tree can be deep
      if (each.stale) [each.children, each.stale] = [/** @type {Item[]} */ (each.items.slice()), undefined];
      const { id, entry, parent, children } = each;
      if (parent && entry) parent.items[parent.index_of(each)] = { id, value: this.#shown(entry), children };
    }
    return root.children;
  }
}

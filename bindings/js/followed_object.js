// SPDX-License-Identifier: BSL-1.0
// What the maps, sets, counters and documents of a page have in common.

/** An object that a page follows until it has closed it as often as it has opened it. */
export class FollowedObject extends EventTarget {
  seen = 0;  // the version of the node that the page has
  #opened = 0;

  /**
   * @param {any} node
   * @param {string} name
   */
  constructor(node, name) {
    super();
    this.node = node;
    this.name = name;
  }

  async ready() {
    while (this.seen === 0) await new Promise((done) => this.addEventListener("change", done, { once: true }));
  }

  opened() { ++this.#opened; }
  close() {
    this.#opened = Math.max(this.#opened - 1, 0);
    if (this.#opened === 0) this.node.forget(this);
  }
}

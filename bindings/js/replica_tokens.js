// SPDX-License-Identifier: BSL-1.0
// The tokens of a space. `spaces::client` in the module decides when it needs one.

/** @typedef {NonNullable<import("./replica.js").Options["token"]>} Source */

const token_time = 30_000;  // ms in which the function for tokens has to answer

/**
 * Has the option `token` that a server has last accepted, or else that of the first call of `open`, and that of the latest call. `close` does not
 * say which caller has gone. So the two take turns until a server accepts one.
 */
export class Tokens {
  #sources;
  #turn = 0;
  #accepted = 0;
  #unproven = false;  // no server has admitted this client since it has asked for the last token

  /** @param {Source} first */
  constructor(first = "dev") { this.#sources = [first]; }

  /** Returns whether it is a new one. @param {Source} latest */
  add(latest) {
    if (this.#sources.includes(latest)) return false;
    this.#sources = [this.#sources[this.#accepted], latest];
    [this.#accepted, this.#turn, this.#unproven] = [0, Number(this.#unproven), false];
    return true;
  }

  on_admitted() { if (this.#unproven) [this.#accepted, this.#unproven] = [this.#turn, false]; }

  async fetch() {
    if (this.#unproven) this.#turn = (this.#turn + 1) % this.#sources.length;
    this.#unproven = true;
    await undefined;  // the module is still running
    const source = this.#sources[this.#turn];
    /** @type {any} */
    let alarm;
    try {
      const late = new Promise((_, fail) => { alarm = setTimeout(fail, token_time, new Error(`it has not answered for ${token_time / 1000} s`)); });
      alarm.unref?.();
      const token = await Promise.race([typeof source === "function" ? source() : source, late]);
      if (typeof token !== "string") throw new TypeError(`it has returned ${typeof token}, not a string`);
      return token.trim();
    } finally {
      clearTimeout(alarm);
    }
  }
}

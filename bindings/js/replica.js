// SPDX-License-Identifier: BSL-1.0
// hearsay/replica in a browser. replica.d.ts describes it.
import { open_store } from "./replica_indexeddb.js";
import { open_on } from "./replica_space.js";

export { as_atom, as_counter, as_text } from "./replica_kinds.js";
export { Forbidden } from "./replica_module.js";

/** @type {import("./replica_space.js").Platform} */
const browser = {
  wasm: () => new URL("./replica.wasm", import.meta.url),  // bundlers know this form
  read: (from) => fetch(from),
  open_store,
  sends_after_close: true,
  watch(driver, signal) {
    const leave = () => (driver.turn(), driver.save(true));
    // The listeners of the application may still write, so this one is added behind them.
    const freeze = () => document.addEventListener("freeze", () => (leave(), driver.set_frozen(true)), { signal, once: true });
    globalThis.addEventListener("freeze", freeze, { signal, capture: true });
    globalThis.document?.addEventListener("resume", () => (driver.set_frozen(false), driver.redial(false)), { signal });
    globalThis.addEventListener("pagehide", leave, { signal });
    globalThis.addEventListener("pageshow", ({ persisted }) => persisted && driver.come_back(), { signal });
    globalThis.document?.addEventListener("visibilitychange", () => (document.hidden ? leave() : driver.redial(false)), { signal });
    globalThis.addEventListener("online", () => driver.redial(true), { signal });
  },
};

/** @type {(name: string, options?: import("./replica.js").Options) => Promise<import("./replica.js").Space>} */
export const open = (name, options) => open_on(browser, name, options);

// SPDX-License-Identifier: BSL-1.0
// hearsay/replica in a browser. replica.d.ts describes it.
import { watch } from "./replica_lifecycle.js";
import { copies_on, open_on } from "./replica_space.js";
import { open_store, stored_copies } from "./replica_tabs.js";

export { as_atom, as_counter, as_text } from "./replica_kinds.js";
export { Forbidden } from "./replica_module.js";

/** @type {import("./replica_space.js").Platform} */
const browser = {
  wasm: () => new URL("./replica.wasm", import.meta.url),  // bundlers know this form
  read: (from) => fetch(from),
  open_store,
  stored_copies,
  sends_after_close: true,
  watch,
};

/** @type {(name: string, options?: import("./replica.js").Options) => Promise<import("./replica.js").Space>} */
export const open = (name, options) => open_on(browser, name, options);
/** @type {typeof import("./replica.js").local_copies} */
export const local_copies = (options) => copies_on(browser, options);

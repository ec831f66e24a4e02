// SPDX-License-Identifier: BSL-1.0
// hearsay/replica in Node.js. replica.d.ts describes it.
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { string } from "./replica_module.js";
import { copies_on, open_on } from "./replica_space.js";

export { as_atom, as_counter, as_text } from "./replica_kinds.js";
export { Forbidden } from "./replica_module.js";

/** @type {import("./replica_space.js").Platform} */
const node = {
  wasm: () => new URL("./replica.wasm", import.meta.url),
  read: (from) => (/^https?:/.test(String(from)) ? fetch(from) : readFile(/^file:/.test(String(from)) ? new URL(String(from)) : String(from))),
  // Loading that module takes a tenth of the start.
  open_store: async (space, { folder, user = "" }) => folder === undefined ? undefined : (await import("./replica_folder.js")).open_folder(folder, space, user),
  stored_copies: async ({ folder }) => (await import("./replica_folder.js")).copies_in(string("the option folder", folder)),
};

/** So that two names of one folder find the same spaces. @param {import("./replica.js").Options} [options] */
const resolved = (options) => (typeof options?.folder === "string" ? { ...options, folder: resolve(options.folder) } : options);

/** @type {(name: string, options?: import("./replica.js").Options) => Promise<import("./replica.js").Space>} */
export const open = (name, options) => open_on(node, name, resolved(options));
/** @type {typeof import("./replica.js").local_copies} */
export const local_copies = (options) => copies_on(node, resolved(options));

// SPDX-License-Identifier: BSL-1.0
// Sends the changes of the spaces that a page has closed before the server had them.

/**
 * @typedef {import("./replica_driver.js").Driver} Driver
 * @type {Map<string, { stopping: AbortController, ended: Promise<unknown> }>} by the keys of their spaces
 */
const senders = new Map();

/** Opens a copy with `start`, as another tab would, until the server has it. @type {(key: string, start: () => Promise<Driver>) => void} */
export function send_later(key, start) {
  const stopping = new AbortController();
  // After a failure, the changes stay in the storage for the next `open`.
  senders.set(key, { stopping, ended: send(start, stopping.signal).catch(() => {}).then(() => senders.delete(key)) });
}

/** Ends that, because the application opens or discards the space. @param {string} key */
export async function stop_sending(key) {
  senders.get(key)?.stopping.abort();
  await senders.get(key)?.ended;
}

/** @type {(start: () => Promise<Driver>, signal: AbortSignal) => Promise<void>} */
async function send(start, signal) {
  const driver = await start();
  signal.addEventListener("abort", () => queueMicrotask(() => driver.turn()));
  await driver.until(() => signal.aborted || (driver.status.saved && !driver.is_saving));  // the storage notes that it is saved
  await driver.end(new Error("the space is closed"), "close");
}

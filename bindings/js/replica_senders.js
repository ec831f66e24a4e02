// SPDX-License-Identifier: BSL-1.0
// Sends the changes of closed spaces that only the storage of this browser has.

const most_running = 8;  // each has an instance of the module, and a socket
const turn_time = 30_000;  // ms after which a sender makes way for one that waits

/**
 * @typedef {import("./replica_driver.js").Driver} Driver
 * @type {Map<string, () => Promise<Driver>>} by the keys of their spaces, in the order of their turns
 */
const waiting = new Map();
/** @type {Map<string, { stop: () => void, ended: Promise<void> }>} */
const running = new Map();

/** Opens a copy with `start`, as another tab would, until the server has it. @type {(key: string, start: () => Promise<Driver>) => void} */
export function send_later(key, start) {
  waiting.set(key, start);
  start_next();
}

/** Ends that, because the application opens or discards the space. @param {string} key */
export async function stop_sending(key) {
  const found = running.get(key);
  waiting.delete(key), found?.stop();
  await found?.ended;
}

function start_next() {
  for (const [key, start] of waiting) {
    if (running.size === most_running) return;
    waiting.delete(key);
    const stopping = new AbortController();
    // After a failure, the changes stay in the storage for the next `open`.
    const ended = take_turn(start, stopping.signal).catch(() => true).then((is_over) => {
      running.delete(key);
      if (!is_over && !stopping.signal.aborted) waiting.set(key, start);
      start_next();
    });
    running.set(key, { stop: () => stopping.abort(), ended });
  }
}

/** Returns whether the server has the changes. @type {(start: () => Promise<Driver>, signal: AbortSignal) => Promise<boolean>} */
async function take_turn(start, signal) {
  const driver = await start(), end = performance.now() + turn_time;
  signal.addEventListener("abort", () => queueMicrotask(() => driver.turn()));
  const is_over = () => driver.status.saved && !driver.is_saving;  // the storage notes that it is saved
  await driver.until(() => is_over() || signal.aborted || (waiting.size !== 0 && performance.now() > end));
  const { saved } = driver.status;
  await driver.end(new Error("the space is closed"), "close");
  return saved;
}

// SPDX-License-Identifier: BSL-1.0
// Tells all spaces of a page when it is hidden, frozen or left, and when it or its network returns.

/** @typedef {import("./replica_driver.js").Driver} Driver */

/** @type {Set<Driver>} */
const drivers = new Set();
let listens = false;

const save = () => drivers.forEach((each) => (each.turn(), each.save(true)));
const hand_over = () => drivers.forEach((each) => each.hand_over());
const dial = () => drivers.forEach((each) => each.set_online(true));
/** The old sockets may be dead, and each ends only when all its spaces have left it. */
const dial_anew = () => (drivers.forEach((each) => each.set_online(false)), dial());

/** The listeners of the application may still write, so this one is added behind them. @type {(target: EventTarget, type: string, listener: () => void) => void} */
const listen_last = (target, type, listener) => globalThis.addEventListener(type, () => target.addEventListener(type, listener, { once: true }), { capture: true });

function listen() {
  listens = true;
  globalThis.addEventListener("online", dial_anew);
  if (!globalThis.document) return;  // a worker
  listen_last(document, "freeze", () => (save(), drivers.forEach((each) => each.set_frozen(true))));
  document.addEventListener("resume", () => (drivers.forEach((each) => each.set_frozen(false)), dial()));
  document.addEventListener("visibilitychange", () => (document.hidden ? save() : dial()));
  globalThis.addEventListener("beforeunload", hand_over);  // Firefox closes the sockets before the next event
  globalThis.addEventListener("pagehide", () => (hand_over(), save(), drivers.forEach((each) => each.go_away())));
  globalThis.addEventListener("pageshow", ({ persisted }) => persisted && drivers.forEach((each) => each.come_back()));
}

/** @type {(driver: Driver, until: AbortSignal) => void} */
export function watch(driver, until) {
  if (!listens) listen();
  if (!until.aborted) drivers.add(driver);
  until.addEventListener("abort", () => drivers.delete(driver));
}

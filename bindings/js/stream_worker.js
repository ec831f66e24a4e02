// SPDX-License-Identifier: BSL-1.0
// The SharedWorker that holds the one connection of all tabs to the node that has served it; see shared_stream.js.
import { EventStream } from "./event_stream.js";
import { silence } from "./node_request.js";

const stream = new EventStream(location.pathname.replace(/[^/]*$/, ""));
const [pulse, most_missed] = [2000, 15];

/** @type {Set<{ page: string, listener: import("./event_stream.js").Listener }>} of all tabs */
const joined = new Set();

/**
 * Ends what a tab has joined. A tab that wakes up joins before it finds that another one has taken over its page. That one gets it back.
 * @param {string} page
 * @param {import("./event_stream.js").Listener} listener
 */
function leave(page, listener) {
  for (const each of joined) if (each.listener === listener) joined.delete(each);
  const other = [...joined].filter((each) => each.page === page).pop();
  if (other) stream.join(page, other.listener);
  else stream.leave(page, listener);
}

addEventListener("connect", (event) => {
  const [port] = /** @type {MessageEvent} */ (event).ports;
  /** @type {Map<string, import("./event_stream.js").Listener>} */
  const pages = new Map();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let alarm;
  let missed = 0;

  // Nothing tells a worker that a tab has crashed or is frozen. Such a tab joins again when it answers.
  const ping = () => {
    port.postMessage({ type: "ping" });
    alarm = ++missed < most_missed ? setTimeout(ping, pulse) : undefined;
    if (alarm) return;
    for (const [page, listener] of pages) leave(page, listener), listener("lost", silence);
    pages.clear();
    port.postMessage({ type: "dropped" });
  };

  port.onmessage = ({ data: { type, page } }) => {
    missed = 0;
    if (!alarm) ping();
    if (type !== "join" && type !== "leave") return;
    const listener = pages.get(page) ?? ((type, data) => port.postMessage({ type, page, data }));
    if (type === "leave") return pages.delete(page) && leave(page, listener);
    if (!pages.has(page)) joined.add({ page, listener });
    pages.set(page, listener);
    stream.join(page, listener);
  };
  ping();
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// WebKit, the engine of Safari, with the few functions of Puppeteer that the tests need. Debian: webkit2gtk-driver, xvfb.
import { once } from "node:events";
import { folder, free_port, listens, start, until } from "./support.mjs";

export async function start_webkit() {
  const screen = start("Xvfb", ["-displayfd", "1", "-nolisten", "tcp"], { stdio: ["ignore", "pipe", "ignore"] }), port = await free_port();
  const env = { ...process.env, HOME: folder(), DISPLAY: `:${parseInt(await once(screen.stdout, "data"))}`, WEBKIT_DISABLE_COMPOSITING_MODE: "1" };
  const driver = start("WebKitWebDriver", [`--port=${port}`], { stdio: "ignore", env });
  await until(() => listens(port));

  let base = `http://127.0.0.1:${port}/session`;
  async function ask(path, body, method = body ? "POST" : "GET") {
    const answer = await fetch(base + path, { method, body: JSON.stringify(body) }), { value } = await answer.json();
    return answer.ok ? value : Promise.reject(new Error(`${value.error}: ${value.message}`));
  }
  base += `/${(await ask("", { capabilities: { alwaysMatch: { timeouts: { script: 60_000 } } } })).sessionId}`;
  const first = await ask("/window");  // the session would end with its last window
  const ask_in = async (handle, ...request) => (await ask("/window", { handle }), ask(...request));

  /** All contexts have the same storage. But each test has a site of its own. */
  function createBrowserContext() {
    const pages = new Set();
    async function newPage() {
      const { handle } = await ask_in(first, "/window/new", { type: "tab" }), page = {
        on() {}, setDefaultTimeout() {},
        goto: (url) => ask_in(handle, "/url", { url }),
        goBack: () => ask_in(handle, "/back", {}),
        evaluate: (work, ...args) => ask_in(handle, "/execute/sync", { script: `return (${work})${typeof work === "string" ? "" : "(...arguments)"}`, args }),
        /** Presses keys at the caret. "\uE007" is Enter. */
        press: (keys) => ask_in(handle, "/actions", { actions: [{ type: "key", id: "keys", actions: [...keys].flatMap((value) => [{ type: "keyDown", value }, { type: "keyUp", value }]) }] }),
        close: () => (pages.delete(page), ask_in(handle, "/window", undefined, "DELETE")),
      };
      return pages.add(page), page;
    }
    return { newPage, async close() { for (const each of pages) await each.close(); } };
  }
  return { createBrowserContext, close: () => ask("", undefined, "DELETE").finally(() => (driver.kill(), screen.kill())) };
}

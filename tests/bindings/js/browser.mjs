// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global dispatchEvent, indexedDB, PageTransitionEvent */
// Chromium, the Firefox that FIREFOX names, or WebKit if WEBKIT is set; and a site with the package as it is.
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname } from "node:path";
import { after } from "node:test";
import { start_browser } from "../../fixtures/support.mjs";
import { token } from "./support.mjs";
import { start_webkit } from "./webkit.mjs";

export const is_firefox = Boolean(process.env.FIREFOX), is_webkit = Boolean(process.env.WEBKIT);
export const browser = await (is_webkit ? start_webkit() : start_browser());
after(() => browser.close());

const types = { ".js": "text/javascript", ".wasm": "application/wasm", ".html": "text/html", ".css": "text/css" };

/** Serves a folder, an empty page at /blank, and tokens for the space "list". */
export async function site(test, root = "node_modules/hearsay") {
  const made = { headers: {}, token: (user) => token(user, "list") };
  const http = createServer(async (request, response) => {
    const url = new URL(request.url, "http://site"), path = url.pathname === "/" ? "/index.html" : url.pathname;
    const body = path === "/blank" ? "<!DOCTYPE html><title>Test</title>" : path === "/token" ? await made.token(url.searchParams.get("user") ?? "ann")
      : await readFile(root + path).catch(() => undefined);
    response.writeHead(body ? 200 : 404, { "content-type": types[extname(path)] ?? "text/html", ...made.headers }).end(body);
  }).listen(0, "127.0.0.1");
  await once(http, "listening");
  made.close = () => (http.close(), http.closeAllConnections());
  test.after(made.close);
  return Object.assign(made, { address: `http://127.0.0.1:${http.address().port}` });
}

/** A device: a profile of the browser with its own storage. An error in a script of its tabs fails the test. */
export async function device(test) {
  const context = await browser.createBrowserContext(), errors = [];
  test.after(async () => {
    await context.close();
    if (errors.length !== 0) throw errors[0];
  });
  return async (address) => {
    const page = await context.newPage();
    page.setDefaultTimeout(60_000);
    page.on("pageerror", (error) => /establish a connection|was interrupted/.test(error.message) || errors.push(error));  // Firefox, of a WebSocket
    return await page.goto(address), page;
  };
}

/** Opens the space "list" as the variable `space` of a page. */
export const open_in = (page, servers = [], options = {}) => page.evaluate(async (server, { module = "/replica.js", ...options }) => {
  const user = options.user ?? "ann", token = async () => {
    const answer = await fetch(`/token?user=${user}`);
    return answer.ok ? answer.text() : Promise.reject(new Error("please log in"));
  };
  globalThis.space = await (await import(module)).open("list", { user, ...server.length !== 0 && { server, token }, ...options });
}, servers.map((each) => each.url), options);

export async function tabs(t, servers = []) {
  const [home, new_tab] = [await site(t), await device(t)];
  const load = async (page, options) => (await page.goto(`${home.address}/blank`), await open_in(page, servers, options), page);
  return { home, new_tab, load, tab: async (options) => load(await new_tab("about:blank"), options) };
}
/** As WebKit does for a page in its back/forward cache. */
export const break_locks = (page) => page.evaluate(async () => {
  for (const { name } of (await navigator.locks.query()).held) await navigator.locks.request(name, { steal: true }, () => {});
});
export const come_back = (page) => page.evaluate(() => dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true })));
export const slots = (page) => page.evaluate(() => new Promise((done) => {
  indexedDB.open("hearsay list ann").onsuccess = ({ target: { result } }) => {
    result.transaction("entries").objectStore("entries").getAllKeys().onsuccess = ({ target }) => done(new Set(target.result.filter(Array.isArray).map(([slot]) => slot)).size);
    result.close();
  };
}));

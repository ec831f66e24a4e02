// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global show */
// The hooks for React.
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { build } from "vite";
import { device, site } from "./browser.mjs";
import { server, token, until } from "./support.mjs";

writeFileSync("index.html", `<!DOCTYPE html><title>Routes</title><main></main><script type="module">
  import { createElement } from "react";
  import { createRoot } from "react-dom/client";
  import { useSpace } from "hearsay/react";
  const Route = ({ name, server, token }) => (window.space = useSpace(name, { server, user: "ann", token }))?.name ?? "no space";
  const root = createRoot(document.querySelector("main"));
  window.show = (props) => root.render(createElement(Route, props));
</script>`);
await build({ logLevel: "error" });

async function application(t) {
  const hub = await server(), page = await (await device(t))((await site(t, "dist")).address);
  const go = async (props) => {
    await page.evaluate((all) => show(all), { server: hub.url, ...props });
    await until(() => page.evaluate("document.body.innerText.trim()"), props.name ?? "no space");
  };
  return { hub, page, go };
}

test("a space gets its token from the route that is mounted", async (t) => {
  const { hub, page, go } = await application(t);
  await go({ key: "login", name: null });
  await go({ key: "list", name: "list", token: "expired" });
  await page.evaluate("space.counter('hits').add()");
  await go({ key: "calendar", name: "list", token: token("ann", "list") });
  await until(() => hub.value("list", "hits"), 1);
});

test("the notes that were edited offline arrive after the page has gone on to others", async (t) => {
  const { hub, page, go } = await application(t), names = Array.from({ length: 10 }, (_, index) => `note/${index}`);
  await hub.kill();
  for (const name of names) {
    await go({ name, token: token("ann", name) });
    await page.evaluate("space.counter('hits').add(), (window.all ??= []).push(space), space.keep()");
  }
  await go({ name: null });
  await until(() => page.evaluate("all.every((each) => /closed/.test(each.status.problem))"));
  await page.evaluate("Promise.all([all[0].discard(), all[9].discard()])");
  await hub.start(), await page.evaluate("dispatchEvent(new Event('online'))");
  await until(() => page.evaluate("navigator.locks.query().then(({ held }) => held.length)"), 0);
  await until(() => Promise.all(names.map((name) => hub.value(name, "hits"))), [undefined, ...Array(8).fill(1), undefined]);
});

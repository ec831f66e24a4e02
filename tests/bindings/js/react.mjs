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

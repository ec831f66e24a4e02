// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The packed package in projects of webpack and Next.js, without any configuration.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { device, site } from "./browser.mjs";
import { folder, free_port, kill, listens, start, until } from "./support.mjs";

process.env.NEXT_TELEMETRY_DISABLED = "1";

function project(packages, files, command) {
  const cwd = folder();
  for (const [name, text] of Object.entries({ "package.json": '{ "type": "module" }', ...files }))
    mkdirSync(dirname(`${cwd}/${name}`), { recursive: true }), writeFileSync(`${cwd}/${name}`, text);
  execFileSync("npm", ["install", "--prefer-offline", "--no-audit", `${process.env.BUILD}/examples/pages/hearsay.tgz`, ...packages], { cwd });
  execFileSync("npx", command, { cwd });
  return cwd;
}
const shows = (page, text) => until(() => page.evaluate("document.body.innerText"), text);

test("webpack", async (t) => {
  const home = project(["webpack@5.114.5", "webpack-cli@5.1.4"], {
    "dist/index.html": '<!DOCTYPE html><title>Visits</title><script defer src="main.js"></script>',
    "src/index.js": `import { open } from "hearsay/replica";
      const space = await open("test");
      space.counter("visits").add(), await space.keep();
      document.body.textContent = space.counter("visits").value;`,
  }, ["webpack"]);
  const page = await (await device(t))((await site(t, `${home}/dist`)).address);
  await shows(page, "1"), await page.reload(), await shows(page, "2");
});

test("Next.js", async (t) => {
  const cwd = project(["next@16.5.3", "react@19.3.1", "react-dom@19.3.1"], {
    "app/layout.jsx": "export default ({ children }) => <html><body>{children}</body></html>;",
    "app/page.jsx": `"use client";
      import { useSpace, useStatus, useValue } from "hearsay/react";
      export default function Page() {
        const space = useSpace("test"), clicks = space?.counter("clicks"), value = useValue(clicks), status = useStatus(space);
        return <button onClick={() => clicks.add()}>{status?.kept ? value : "wait"}</button>;
      }`,
  }, ["next", "build"]);
  const port = await free_port(), next = start("node_modules/.bin/next", ["start", "-p", port, "-H", "127.0.0.1"], { cwd });
  t.after(() => kill(next));
  await until(() => listens(port));
  const page = await (await device(t))(`http://127.0.0.1:${port}`);
  await shows(page, "0"), await page.click("button"), await shows(page, "1"), await page.reload(), await shows(page, "1");
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Follows the README of the package from an empty folder to a shared text.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { TMPDIR, end, free_port, open, serve, until } from "./browser.mjs";

const readme = readFileSync("../../../bindings/js/README.md", "utf8");
mkdirSync(`${TMPDIR}/empty`);
process.chdir(`${TMPDIR}/empty`);
execFileSync("sh", ["-ec", readme.match(/```sh\n(.*?)```/s)[1]]);

const port = await free_port();
const pages = [];
for (const [line] of readme.matchAll(/hearsay-pages site .*/g))
  pages.push(await open(await serve(...line.replace("7401", port).replace(/840\d/, 0).split(" "))));
await pages[0].keyboard.type("Hello");
await until(() => pages[1].all(".cm-line"), "Hello");
await end();

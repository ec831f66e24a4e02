// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global document */
// status.mjs [FOLDER]: the status page of an agent. Saves pictures into the folder.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import axe from "axe-core";
import { TMPDIR, desktop, end, free_port, open, phone, start, until } from "./browser.mjs";

const seed = `tcp://127.0.0.1:${await free_port()}`, port = await free_port();
const words_for = (name) => ["--ipc", `${TMPDIR}/${name}.ipc/agent`, "--keys", `${TMPDIR}/keys`];
const agents = [["alpha", "--listen", seed, "--metrics", port], ["beta", "--seed", seed], ["gamma", "--seed", seed]].map(([name, ...options]) =>
  start("hearsay", [...words_for(name), "agent", "--name", name, "--data-dir", name, ...options], { stdio: "ignore", cwd: TMPDIR }));
const run = (words, input) => execFileSync("hearsay", [...words_for("alpha"), ...words], { input, stdio: ["pipe", "ignore", "inherit"] });
const status = () => JSON.parse(spawnSync("hearsay", [...words_for("alpha"), "--json", "status"]).stdout.toString() || "{}");
const lines = (count, line) => Array.from({ length: count }, (_, i) => line(i) + "\n").join("");

await until(() => status().members?.filter((each) => each.version).length, 2);
run(["files", "put", "photos", "cat.jpg", "-"], randomBytes(900_000));
run(["batch"], lines(2000, (i) => `put sessions ${i} ${"s".repeat(200)}`) + lines(900, (i) => `put prices ${i} ${"9".repeat(120)}`) + "incr visits\n");
agents[2].kill("SIGSTOP");
await until(() => status().problem_counts.member_dead && status().members[1].lag_seconds > 8, true);

const page = await open({ address: `http://127.0.0.1:${port}/` });
async function look(device = desktop, scheme = "light") {
  await page.setViewport(device);
  await page.emulateMediaFeatures([{ name: "prefers-color-scheme", value: scheme }]);
  await page.reload();
}
await look();
assert.equal(await page.all("h1"), "alpha has 1 problem");
assert.match(await page.all(".problem"), /A member is dead.*gamma.*hearsay forget NAME/s);
const bars = await page.$$eval("tr:has(.bar)", (rows) =>
  rows.map((row) => [row.cells[0].textContent.trim(), row.querySelector(".bar span").getBoundingClientRect().width]));
const width = (name) => bars.find(([row]) => row === name)[1];
assert(width("gamma") > 20 && width("gamma") > width("beta"), "the bars show the lags");
assert(width("photos") > width("sessions") && width("sessions") > width("prices"), "the bars show the sizes");

for (const [name, device, scheme] of [["status", { ...desktop, width: 1100 }, "light"], ["status-phone", phone, "dark"]]) {
  await look(device, scheme);
  if (process.argv[2]) await page.screenshot({ path: `${process.argv[2]}/${name}.png`, fullPage: true });
  assert(await page.evaluate(() => document.documentElement.scrollWidth <= document.documentElement.clientWidth), "the page fits");
  await page.evaluate(axe.source);
  assert.deepEqual((await page.evaluate("axe.run()")).violations.map((each) => each.id), []);
}

const hostile = `<img src=x onerror="document.title=1"></td><script>&amp;`;
run(["put", hostile, "key", "v".repeat(60_000)]);
await look();
assert((await page.all("td")).includes(hostile), "a name stays text");
assert.equal(await page.all("img, script"), "");
await end();

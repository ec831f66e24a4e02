// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Builds the application of docs/operating/pages.md from an empty folder, and uses it through Vite and through nginx.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { TMPDIR, end, free_port, open, serve, until } from "./browser.mjs";

process.env.PATH += ":/usr/sbin";
const shell = (script) => execFileSync("sh", ["-ec", script], { stdio: ["ignore", "ignore", "inherit"] });
try {
  shell("command -v nginx && command -v openssl");
} catch {
  console.log("skipped: nginx or openssl is missing (Debian: nginx-light, openssl)");
  process.exitCode = 77;
  await end();
}

const ports = {};
for (const each of [3000, 5173, 7401, 7402, 8401, 8402, 443]) ports[each] = await free_port();
const manual = readFileSync("../../../docs/operating/pages.md", "utf8").replace(/\b\d{3,4}\b/g, (port) => ports[port] ?? port);
const folder = `${TMPDIR}/empty`;
mkdirSync(folder);
process.chdir(folder);
for (const [, name, content] of manual.matchAll(/`(\w[\w.]*\.(?:html|jsx|mjs|conf))`[^\n]*:\n\n```\w+\n(.*?)```/gs)) writeFileSync(name, content);
for (const [, script] of manual.matchAll(/```sh\n(.*?)```/gs)) shell(script);

const answers = (port) => {
  const probe = connect(port, "127.0.0.1");
  return once(probe, "connect").then(() => (probe.destroy(), true), () => false);
};
async function start(port, ...command) {
  const child = spawn(command[0], command.slice(1), { stdio: ["ignore", "ignore", "inherit"], detached: true });
  process.on("exit", () => process.kill(-child.pid, "SIGKILL"));
  await until(() => answers(port));
}
await start(ports[3000], "node", "login.mjs");
const nodes = [];
for (const [line] of manual.matchAll(/hearsay-pages dist .*/g)) nodes.push(await serve(...line.split(" ")));
await start(ports[5173], "npx", "vite");

shell("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=notes.example -keyout notes.key -out notes.pem 2>&1");
const site = readFileSync("notes.conf", "utf8").replaceAll("/etc/ssl", folder).replace("listen ", "listen 127.0.0.1:");
// The same under a path, as the manual describes it, and with the second node alone.
const prefixed = site.match(/location \/ \{.*?\}/s)[0].replace("location /", "location /notes/").replace("notes/;", `127.0.0.1:${ports[8402]}/;`);
const places = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((each) => `${each}_temp_path ${folder};`).join(" ");
writeFileSync("nginx.conf", `daemon off; master_process off; pid nginx.pid; events {}
  http { access_log off; ${places} ${site.replace("location / {", () => prefixed + "\nlocation / {")} }`);
await start(ports[443], "nginx", "-p", folder, "-c", "nginx.conf", "-e", "nginx.log");

const value = (page, name) => page.$eval(`[name=${name}]`, (field) => field.value);
const saved = (page) => until(async () => (await page.all("[role=status]")).startsWith("Saved"));
async function log_in(page, user, password) {
  await (await page.waitForSelector("[name=user]")).type(user);
  await Promise.all([page.waitForNavigation(), page.type("[name=password]", password + "\n")]);
  await page.waitForSelector("textarea");
}
async function append(page, name, words) {
  await page.focus(`[name=${name}]`);
  await page.control("End");
  await page.keyboard.type(words);
}

console.log("under StrictMode in Vite's server, words that are typed before the login arrive");
const ann = await open({ address: `http://127.0.0.1:${ports[5173]}/` });
await (await ann.waitForSelector("[name=minutes]")).type("Agreed");
await log_in(ann, "ann", "apple");
await until(() => value(ann, "minutes"), "Agreed");
await append(ann, "budget", "1000");
await saved(ann);

console.log("behind nginx with HTTPS, each person has only their documents");
const bob = await open({ address: `https://notes.example:${ports[443]}/` });
await log_in(bob, "bob", "berry");
await until(() => value(bob, "minutes"), "Agreed");
await until(() => bob.all("[role=status]"), "Saved. You may not read 'budget'.");
await append(bob, "minutes", " by all");
await until(() => value(ann, "minutes"), "Agreed by all");
assert.equal(await value(bob, "budget"), "");

console.log("a page finds its node under a path");
await bob.evaluate(`import("/notes/hearsay.js").then(({ connect }) => void (window.far = connect("/notes/").text("minutes")))`);
await until(() => bob.evaluate("far.value"), "Agreed by all");

console.log("a page goes on at the other node, whichever one stops");
let words = "Agreed by all";
for (const node of nodes) {
  await node.kill();
  await append(bob, "minutes", "!");
  words += "!";
  await saved(bob);
  await node.start();
  await until(() => value(ann, "minutes"), words);
  await until(() => bob.evaluate("far.value"), words);
}
await end();

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Follows docs/guide/javascript.md from an empty folder to an application that works offline, and rich-text.md to an editor, with the installed programs.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "node:test";
import { device } from "./browser.mjs";
import { folder, free_port, kill, listens, server, start, until } from "./support.mjs";

const [sync_port, http_port] = [await free_port(), await free_port()], prefix = folder();
const manual = readFileSync(`${process.env.ROOT}/docs/guide/javascript.md`, "utf8").replaceAll("7500", sync_port).replaceAll("8400", http_port);
for (const each of ["programs", "server"]) execFileSync("cmake", ["--install", process.env.BUILD, "--component", each, "--prefix", prefix]);
process.env.PATH = `${prefix}/bin:${process.env.PATH}`;

test("the example for Node.js", async () => {
  const hub = await server("--dev");
  writeFileSync("example.js", manual.match(/## Node.js\n\n```js\n(.*?)```/s)[1].replace(/ws:\/\/localhost:\d+/, hub.url));
  for (let run = 0; run < 2; ++run) assert.deepEqual(await once(start(process.execPath, ["example.js"]), "exit"), [0, null]);
  assert.equal(await hub.value("list/42", "runs"), 2);
});

test("the offline application with a login", async (t) => {
  process.chdir(folder());
  execFileSync("sh", ["-ec", manual.match(/```sh\n(.*?)```/s)[1]], { env: { ...process.env, npm_config_prefer_offline: "true", npm_config_audit: "false" } });
  for (const [, text, name] of manual.matchAll(/```\w+\n((?:\/\/|<!--) (\S+\.(?:jsx?|html))\b.*?)```/gs)) mkdirSync(dirname(name), { recursive: true }), writeFileSync(name, text);
  const [build, ...programs] = manual.match(/^ {4}npx vite build\n.*\n.*/m)[0].split("\n").map((line) => line.trim().split(" "));
  execFileSync(build[0], build.slice(1));
  let running = [];
  const start_all = async () => {
    running = programs.map(([program, ...words]) => start(program, words));
    await until(async () => await listens(sync_port) && await listens(http_port));
  };
  const stop_all = () => Promise.all(running.map(kill));
  t.after(stop_all);

  const shows = (page, ...lines) => until(() => page.$$eval("li, [role=status]", (all) => all.map((each) => each.textContent)), lines);
  const enter = async (page, name, text) => {
    const field = await page.waitForSelector(`[name=${name}]`);
    await until(() => field.evaluate((each) => each.value), "");  // React empties a form some time after its action
    await field.type(text);
  };
  const login = async (page, user) => (await enter(page, "user", user), await enter(page, "password", "secret\n"), page);
  const address = `http://localhost:${http_port}`, laptop = await device(t);
  const visit = async (user, open) => login(await (open ?? await device(t))(address), user);

  await start_all();
  const [ann, phone, zoe] = [await visit("ann", laptop), await visit("ann"), await visit("zoë")];
  await enter(ann, "title", "Milk\n");
  await shows(ann, "Milk", "Saved"), await shows(phone, "Milk", "Saved"), await shows(zoe, "Saved");

  await phone.click("[type=checkbox]"), await ann.waitForSelector(":checked");
  await ann.evaluate("navigator.serviceWorker.ready");
  for (const each of running) each.kill("SIGSTOP");  // a network that hangs
  await ann.reload(), await shows(ann, "Milk", "Saved");
  await stop_all();
  await ann.reload();
  await enter(ann, "title", "Tea\n"), await enter(ann, "title", "Beer\n");
  await shows(ann, "Milk", "Tea", "Beer", "Saved on this device");
  await ann.click("button::-p-text(Undo)");
  await shows(ann, "Milk", "Tea", "Saved on this device");
  const dialogs = [];
  ann.on("dialog", (each) => (dialogs.push(each.type()), each.accept()));
  await ann.click("button::-p-text(Log out)"), await until(() => dialogs, ["confirm", "alert"]);
  await ann.reload();

  await start_all();  // the backend has forgotten the login
  await login(ann, "ann");
  await shows(ann, "Milk", "Tea", "Saved"), await shows(phone, "Milk", "Tea", "Saved");
  const second_tab = await laptop(address);
  await shows(second_tab, "Milk", "Tea", "Saved"), await ann.bringToFront(), await shows(ann, "Milk", "Tea", "Saved");
  await ann.click("button::-p-text(Log out)");
  await shows(second_tab);
  await until(() => ann.evaluate("indexedDB.databases()"), []);
  await stop_all(), await login(ann, "zoë"), await until(() => dialogs.length, 3), await start_all();
  await shows(await login(ann, "zoë"), "Saved"), await shows(second_tab, "Saved");
});

test("the editor in Tiptap", async (t) => {
  const [hub_port, page_port] = [await free_port(), await free_port()];
  const guide = readFileSync(`${process.env.ROOT}/docs/guide/rich-text.md`, "utf8").replaceAll("7500", hub_port).replaceAll("8400", page_port);
  process.chdir(folder());
  execFileSync("sh", ["-ec", guide.match(/```sh\n(.*?)```/s)[1]], { env: { ...process.env, npm_config_prefer_offline: "true", npm_config_audit: "false" } });
  for (const [, text, name] of guide.matchAll(/```\w+\n((?:\/\/|<!--) (\S+\.(?:js|html))\b.*?)```/gs)) writeFileSync(name, text);
  // npx would leave its child running.
  const lines = guide.match(/^ {4}hearsay-server .*\n.*/m)[0].replace("npx ", "node_modules/.bin/").replace(/$/, " --host 127.0.0.1").split("\n");
  const running = lines.map((line) => line.trim().split(" ")).map(([program, ...words]) => start(program, words));
  t.after(() => Promise.all(running.map(kill)));
  // Vite listens for a moment to see that its port is free, so a connection proves nothing.
  let printed = "";
  running[1].stdout.on("data", (text) => printed += text);
  await until(async () => await listens(hub_port) && printed.includes("Local"));
  const [ann, bob] = [await (await device(t))(`http://localhost:${page_port}`), await (await device(t))(`http://localhost:${page_port}`)];
  await (await ann.waitForSelector(".tiptap")).type("# Milk");
  await bob.waitForSelector("h1::-p-text(Milk)"), await bob.waitForSelector(".hearsay-cursor[data-name=Ann]");
});

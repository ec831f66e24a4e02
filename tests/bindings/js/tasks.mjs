// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global axe */
// The example `tasks`, as its README describes it. SCREENSHOTS names a folder for its pictures.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { device } from "./browser.mjs";
import { folder, free_port, listens, start, until } from "./support.mjs";

const { BUILD, ROOT, SCREENSHOTS } = process.env, home = folder(), ports = [await free_port(), await free_port(), await free_port()];

async function demo(t) {
  const running = start(`${ROOT}/examples/tasks/start`, [BUILD, home, ...ports]), lines = [];
  const stop = async () => {
    if (!running.kill()) return;
    await once(running, "exit");
    await until(async () => (await Promise.all(ports.map(listens))).includes(true), false);
  };
  t.after(stop);
  for await (const line of createInterface(running.stdout)) if (lines.push(line.split(/: +/)[1]) === 4) break;
  return { stop, kill: (server) => execFileSync("bash", ["-c", lines[server]]), python: lines[2] };
}

const cards = (page) => () => page.$$eval("section", (all) => all.map((each) => [...each.querySelectorAll(".title")].map((card) => card.firstChild.data)));
const status = (page, text) => until(() => page.$$eval("[role=status]", (all) => all[0]?.textContent), text);
const add = async (page, column, title) => (await page.waitForSelector(`[data-column="${column}"] input`)).type(`${title}\n`);
async function login(page, user) {
  await (await page.waitForSelector("[name=user]")).click({ count: 3 });
  await page.keyboard.type(user), await page.keyboard.press("Tab"), await page.keyboard.type("demo\n");
  return await status(page, "Saved"), page;
}
async function look(page, name) {
  await page.evaluate(readFileSync("node_modules/axe-core/axe.min.js", "utf8"));
  assert.deepEqual(await page.evaluate(async () => (await axe.run()).violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`)), []);
  assert(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"));
  if (SCREENSHOTS) await page.screenshot({ path: `${SCREENSHOTS}/tasks-${name}.png` });
}

test("two teams, two servers, a phone that is offline, and a script", async (t) => {
  let running = await demo(t);
  execFileSync(`${process.cwd()}/node_modules/.bin/tsc`, ["--noEmit", "--strict", "--jsx", "react-jsx", "--module", "preserve", "--target", "esnext", "main.tsx"],
    { cwd: `${home}/app`, stdio: "inherit" });
  const visit = async (width, height) => {
    const page = await (await device(t))(`http://localhost:${ports[0]}`);
    return await page.setViewport({ width, height }), page;
  };
  const [ann, bob, carol] = [await visit(1200, 480), await visit(390, 780), await visit(1200, 480)];
  await look(carol, "login");
  await login(ann, "ann"), await login(bob, "bob"), await login(carol, "carol");

  const [icons, colours, interviews, launch] = ["Draw the new icons", "Choose colours for dark mode", "Interview five customers", "Write the launch page"];
  for (const each of [icons, colours, launch]) await add(ann, "To do", each);
  await add(bob, "Done", interviews), await add(carol, "Doing", "Upgrade the database");
  await until(cards(bob), [[icons, colours, launch], [], [interviews]]);

  running.kill(0);
  const [from, to] = [await (await ann.$(".grip")).boundingBox(), await (await ann.$('[data-column="Doing"]')).boundingBox()];
  await ann.mouse.move(from.x + 9, from.y + 9), await ann.mouse.down(), await ann.mouse.move(to.x + 50, to.y + 50, { steps: 4 }), await ann.mouse.up();
  await until(cards(bob), [[colours, launch], [icons], [interviews]]);
  assert.equal(await ann.$(".target"), null);
  await bob.focus(".grip");
  for (const key of ["ArrowDown", "ArrowRight", "ArrowUp", "Tab", "Enter"]) await bob.keyboard.press(key);
  await until(cards(ann), [[launch], [colours, icons], [interviews]]);

  await bob.type("label textarea", "Contrast of at least 4.5 to 1.");
  await ann.click(`button.title::-p-text(${colours})`);
  await until(() => ann.$eval("label textarea", (field) => field.value), "Contrast of at least 4.5 to 1.");
  await ann.type("label textarea", " Try them on a phone in the sun.");
  await until(() => bob.$eval("label textarea", (field) => field.value), "Contrast of at least 4.5 to 1. Try them on a phone in the sun.");
  await ann.waitForSelector("dialog .cursor");
  await look(ann, "card");
  const retitle = (page, key, text) => page.focus("[aria-label=Title]").then(() => page.keyboard.press(key)).then(() => page.keyboard.type(text));
  await Promise.all([retitle(ann, "End", " and for print"), retitle(bob, "PageUp", "Very urgent: ")]);
  const renamed = `Very urgent: ${colours} and for print`;
  await ann.keyboard.press("Enter");

  execFileSync(`${ROOT}/tests/bindings/python/installed`, [`${BUILD}/bindings/python/_native.abi3.so`, "sh", "-c", running.python]);
  await until(cards(ann), [[launch, "From Python"], [renamed, icons], [interviews]]);
  await ann.waitForSelector('li .face[title="Bob"]');
  await status(ann, "Saved"), await ann.click("h1"), await look(ann, "desktop");
  assert.deepEqual(await cards(carol)(), [[], ["Upgrade the database"], []]);

  await bob.evaluate("navigator.serviceWorker.ready");
  await running.stop();
  await bob.reload();
  await add(bob, "To do", "Sketch on the train");
  await status(bob, "Offline · Saved on this device"), await look(bob, "phone");
  running = await demo(t);
  running.kill(1);
  await login(bob, "bob");
  await until(cards(ann), [[launch, "From Python", "Sketch on the train"], [renamed, icons], [interviews]]);

  // A proxy answers for a backend that is down.
  await ann.evaluate("fetch = async () => new Response('', { status: 502 }), confirm = () => true, alert = (text) => { window.told = text; }");
  await ann.bringToFront(), await ann.click("button::-p-text(Log out)");
  await until(() => ann.evaluate("window.told ?? localStorage.account"), "The server does not answer, so you stay logged in.");
});

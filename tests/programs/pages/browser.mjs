// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global document */
// Real nodes on loopback, and pages in Chromium. See run.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import puppeteer from "puppeteer-core";

export const { BUILD, TMPDIR } = process.env;
export const desktop = { width: 1200, height: 760 };
export const phone = { width: 390, height: 800 };
export const browser = await puppeteer.launch({ executablePath: process.env.CHROMIUM, pipe: true, timeout: 0, acceptInsecureCerts: true,
  args: ["--no-sandbox", "--disable-gpu", "--host-resolver-rules=MAP notes.example 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"] });

const programs = [];
process.on("exit", () => programs.forEach((each) => each.process.kill("SIGKILL")));
export const end = () => browser.close().then(() => process.exit());

let port = 10_100 + randomInt(1800);  // no other test draws these, and Chromium refuses 10080
export async function free_port() {
  const probe = createServer().listen(++port, "127.0.0.1");
  return once(probe, "listening").then(() => once(probe.close(), "close").then(() => port), free_port);
}

/** Starts a program that prints the address of its page. */
export async function serve(path, ...words) {
  const program = {
    async start() {
      this.process = spawn(path, words, { stdio: ["ignore", "pipe", "ignore"] });
      this.address = (await createInterface(this.process.stdout)[Symbol.asyncIterator]().next()).value;
      assert.match(this.address, /^http/);
      return this;
    },
    async kill() {
      assert(this.process.kill("SIGKILL"), "the program has ended by itself");
      await once(this.process, "exit");
    },
  };
  programs.push(program);
  return program.start();
}

/** One node of the editor for each name. */
export async function editors(...names) {
  const [all, seeds] = [[], []];
  for (const name of names) {
    seeds.push(`tcp://127.0.0.1:${await free_port()}`);
    all.push(await serve("hearsay-pages", `${TMPDIR}/editor`, "--text", "document", "--name", name,
      "--http", await free_port(), "--data-dir", `${TMPDIR}/${port}`, "--listen", seeds.at(-1), "--seeds", ...seeds));
  }
  return all;
}

/** Opens a page. An error in its scripts fails the test. */
export async function open({ address }, context) {
  const page = await (context ?? await browser.createBrowserContext()).newPage();
  page.setDefaultTimeout(120_000);
  const fail = (error) => (console.error(error), process.exitCode = 1);
  page.on("pageerror", fail).on("console", (line) => /CodeMirror|update listener/.test(line.text()) && fail(line.text()));
  await page.evaluateOnNewDocument(() => globalThis.view = () => document.querySelector(".cm-content").cmTile.view);
  await page.setViewport(desktop);
  await page.goto(address);
  return Object.assign(page, {
    text: () => page.evaluate("view().state.doc.toString()"),
    all: (selector) => page.$$eval(selector, (all) => all.map((each) => each.textContent).join("|")),
    saved: () => until(() => page.all("#saved"), "Saved"),
    // Finds and selects the words in one call. Between two calls, another person's edit could arrive and move the words.
    choose: (words) => page.evaluate((words) => {
      const view = globalThis.view();
      const anchor = view.state.doc.toString().indexOf(words);
      if (anchor < 0) throw new Error(`The text lacks "${words}".`);
      view.focus();
      view.dispatch({ selection: { anchor, head: anchor + words.length } });
    }, words),
    async control(key) {
      await page.keyboard.down("Control");
      await page.keyboard.press(key);
      await page.keyboard.up("Control");
    },
    async write(words, tool, typed) {
      await page.choose(words);
      await page.click(tool);
      if (typed) await page.keyboard.type(typed + "\n");
    },
  });
}

/** Waits until look() returns what is wanted. Gives up when its result has not changed for a minute. */
export async function until(look, wanted = true) {
  for (let found, last, since = Date.now(); !isDeepStrictEqual(found = await look(), wanted); last = found, await pause(20)) {
    if (!isDeepStrictEqual(found, last)) since = Date.now();
    if (Date.now() > since + 60_000) assert.deepEqual(found, wanted);
  }
}

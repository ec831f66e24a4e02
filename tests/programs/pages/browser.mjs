// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global document */
// Real nodes on loopback, and pages in Chromium. See run.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { free_port, start, start_browser, until } from "../../fixtures/support.mjs";

export { free_port, start, until };
export const { BUILD, TMPDIR } = process.env;
export const desktop = { width: 1200, height: 760 };
export const phone = { width: 390, height: 800 };
export const browser = await start_browser({ acceptInsecureCerts: true });
export const end = () => browser.close().then(() => process.exit());

/** Starts a program that prints the address of its page. */
export async function serve(path, ...words) {
  const program = {
    async start() {
      this.process = start(path, words, { stdio: ["ignore", "pipe", "ignore"] });
      this.address = (await createInterface(this.process.stdout)[Symbol.asyncIterator]().next()).value;
      assert.match(this.address, /^http/);
      return this;
    },
    async kill() {
      assert(this.process.kill("SIGKILL"), "the program has ended by itself");
      await once(this.process, "exit");
    },
  };
  return program.start();
}

/** One node of the editor for each name. */
export async function editors(...names) {
  const [all, seeds] = [[], []];
  for (const name of names) {
    const port = await free_port();
    seeds.push(`tcp://127.0.0.1:${await free_port()}`);
    all.push(await serve("hearsay-pages", `${TMPDIR}/editor`, "--text", "document", "--name", name,
      "--http", port, "--data-dir", `${TMPDIR}/${port}`, "--listen", seeds.at(-1), "--seeds", ...seeds));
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

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global document */
// The example editor in Chromium and WebKit. PICTURES names a folder for screenshots.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import axe from "axe-core";
import { open } from "hearsay/replica";
import WebSocket from "ws";
import { device } from "./browser.mjs";
import { folder, free_port, listens, start, until } from "./support.mjs";
import { start_webkit } from "./webkit.mjs";

const home = folder();

/** Starts the demo with an empty server. */
async function demo(t) {
  let port, running;
  do port = await free_port(); while (await listens(port + 1));
  execFileSync("rm", ["-rf", `${home}/spaces`]);
  const made = {
    address: `http://127.0.0.1:${port}/`, server: `ws://127.0.0.1:${port + 1}`,
    async start() {
      running = start(`${process.env.ROOT}/examples/editor/start`, [process.env.BUILD, home, port]);
      await once(running.stdout, "data"), await until(async () => await listens(port) && await listens(port + 1));
    },
    stop: () => (running.kill(), until(async () => await listens(port) || await listens(port + 1), false)),
    async visit(name) {
      const page = await (await device(t))(made.address);
      await page.setViewport({ width: 1200, height: 800 }), await shows(page, "#saved", "Saved");
      await page.type("#name", `${name}\n`), await page.evaluate("document.querySelector('.tiptap').editor.view.focus()");
      return page;
    },
  };
  t.after(made.stop);
  return await made.start(), made;
}

/** Without the names at the cursors. */
const shows = (page, selector, wanted) => until(() => page.evaluate((selector) => [...document.querySelectorAll(selector)].map((each) => {
  const copy = each.cloneNode(true);
  return copy.querySelectorAll(".hearsay-cursor").forEach((cursor) => cursor.remove()), copy.textContent;
}).join("|"), selector), wanted);
/** Selects words, or puts the caret behind them. */
const choose = (page, words, behind = false) => page.evaluate((words, behind) => {
  const { editor } = document.querySelector(".tiptap");
  let to;
  editor.state.doc.descendants(({ text }, pos) => { if (text?.includes(words)) to ??= pos + text.indexOf(words) + words.length; });
  editor.commands.setTextSelection({ from: behind ? to : to - words.length, to }), editor.view.focus();
}, words, behind);
async function press(page, ...all) {
  for (const keys of all.map((each) => each.split("+"))) {
    for (const key of keys) await page.keyboard.down(key);
    for (const key of keys.reverse()) await page.keyboard.up(key);
  }
}

async function check(name, page, before = () => {}) {
  await page.evaluate(axe.source);
  for (const [kind, width, value] of [["phone", 390, "dark"], ["desktop", 1200, "light"]]) {
    await page.setViewport({ width, height: 800 }), await page.emulateMediaFeatures([{ name: "prefers-color-scheme", value }]), await before(kind);
    if (process.env.PICTURES) await page.screenshot({ path: `${process.env.PICTURES}/${name}-${kind}.png` });
    assert.deepEqual((await page.evaluate("axe.run()")).violations.map(({ help, nodes }) => `${name}, ${kind}: ${help}: ${nodes[0].html.slice(0, 120)}`), []);
    assert(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"), `${name} is too wide for the ${kind}`);
  }
}

test("people write, comment, compare and restore with the keyboard alone", async (t) => {
  const { visit } = await demo(t), [ann, bob, cleo] = [await visit("Ann"), await visit("Bob"), await visit("Cleo")];
  await check("empty", ann);
  await ann.keyboard.type("# Four days on the ridge\nWe take the **early train** on Friday, and reach the first hut before dark. There is no signal above the lake, so save " +
    "the map tonight.\n## What to bring\n- A stove, and gas for three evenings\nThirty metres of rope\n\n");
  await press(ann, "Escape", "ArrowLeft", "ArrowLeft", "Enter");  // the table
  for (const [index, cell] of ["Day", "Hut", "Beds", "Friday", "Lakeside", "3", "Saturday", "High Pass", "2"].entries()) await press(ann, ...index ? ["Tab"] : []), await ann.keyboard.type(cell);
  await shows(bob, "#sheet td", "Friday|Lakeside|3|Saturday|High Pass|2"), await shows(bob, "#sheet strong", "early train");
  await choose(ann, "the map"), await press(ann, "Control+k"), await ann.keyboard.type("example.org\n");
  await shows(bob, "#sheet a[href='https://example.org']", "the map");

  await choose(bob, "first hut"), await press(bob, "Control+Alt+m"), await bob.keyboard.type("Has anybody booked it?\n");
  await (await cleo.waitForSelector(".thread textarea")).type("Yes, three beds.\n");
  await shows(ann, ".thread li p", "Has anybody booked it?|Yes, three beds."), await shows(ann, ".thread b", "Bob|Cleo");
  await ann.type("#save input", "First plan\n"), await shows(bob, "#versions b", "First plan");

  await choose(bob, "Friday"), await bob.keyboard.type("Thursday"), await choose(bob, "of rope", true), await bob.keyboard.type("\nCash for the huts");
  await choose(bob, "no signal"), await press(bob, "Control+i");
  await shows(ann, "#sheet em", "no signal"), await shows(cleo, "#sheet em", "no signal"), await choose(ann, "Four", true);
  await check("editor", ann, async (kind) => {
    const words = kind === "phone" ? "bring" : "three evenings";
    await choose(cleo, kind === "phone" ? "Lakeside" : "High Pass", true), await choose(bob, words), await shows(ann, ".hearsay-selection", words);
  });
  await ann.focus("#versions button"), await press(ann, "Enter");
  await shows(ann, "#difference span.removed", "Friday"), await shows(ann, "#difference span.added", "Thursday|Cash for the huts");
  await shows(ann, "#difference span.formatted", "no signal"), await check("difference", ann);
  await ann.focus("[value=restore]"), await press(ann, "Enter");
  await shows(bob, "#sheet li", "A stove, and gas for three evenings|Thirty metres of rope"), await shows(bob, "#versions b", "Before restoring “First plan”|First plan");
  await choose(ann, "Four"), await press(ann, "Control+z"), await shows(bob, "#sheet em", "no signal");
  await cleo.type(".thread textarea", "<b>Sure?</b>\n"), await shows(ann, ".thread li:last-child p", "<b>Sure?</b>");
  await shows(cleo, ".thread b", "Bob|Cleo|Cleo"), await cleo.focus(".thread [name=end]"), await press(cleo, "Enter"), await shows(ann, ".thread", "");
});

test("keys of a real keyboard are one step of undo", async (t) => {
  const ann = await (await demo(t)).visit("Ann");
  await ann.evaluate(() => { const now = performance.now(); performance.now = () => now; });  // a busy machine makes no pause in the typing
  await ann.keyboard.type("milk\nbread"), await press(ann, "Control+z"), await ann.keyboard.type("tea");
  await shows(ann, "#sheet p", "milk|tea");
});

test("a composition is not disturbed by what another person types, and is one step of undo", async (t) => {
  const { visit } = await demo(t), [ann, bob] = [await visit("Ann"), await visit("Bob")], keys = await ann.createCDPSession();
  const compose = (text) => keys.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
  await bob.keyboard.type("milk and"), await shows(ann, "#sheet p", "milk and"), await choose(ann, "milk", true);
  await compose("にほ"), await shows(bob, "#sheet p", "milkにほ and");
  await bob.keyboard.type(" tea\nbread"), await choose(bob, "milk"), await press(bob, "Control+b"), await shows(bob, "#saved", "Saved");
  await compose("にほん"), await keys.send("Input.insertText", { text: "日本" });
  for (const text of ["😀", "😁"]) await compose(text);
  await keys.send("Input.insertText", { text: "😁" });
  for (const page of [ann, bob]) await shows(page, "#sheet p", "milk日本😁 and tea|bread");
  await press(ann, "Control+z", "Control+z"), await shows(bob, "#sheet p", "milk and tea|bread");
});

test("the editor starts offline, and sends the words and the versions from there", async (t) => {
  const running = await demo(t), [ann, bob] = [await running.visit("Ann"), await running.visit("Bob")];
  await ann.keyboard.type("Milk"), await shows(bob, "#sheet p", "Milk"), await bob.waitForSelector(".hearsay-cursor[data-name=Ann]");
  await ann.evaluate("navigator.serviceWorker.ready.then(() => {})"), await running.stop();
  await ann.reload(), await shows(ann, "#sheet p", "Milk"), await ann.waitForSelector(".tiptap:focus"), await ann.keyboard.type("Oat ");
  await ann.type("#save input", "Offline\n"), await shows(ann, "#versions b", "Offline"), await shows(ann, "#saved", "Kept in this browser");
  await running.start(), await ann.reload(), await bob.reload();
  await shows(bob, "#title", "Oat Milk"), await shows(bob, "#versions b", "Offline");
  await until(async () => (await (await fetch(`${running.server.replace("ws", "http")}/spaces`, { headers: { authorization: "Bearer dev" } })).json()).spaces.length, 2);
  await bob.click("#versions button"), await shows(bob, "#since", "No changes since “Offline”");
});

test("it opens the document of its earlier version, which had plain lines", async (t) => {
  const { visit, server } = await demo(t), space = await open("editor", { server, WebSocket }), text = space.text("document");
  text.edit(0, 0, "Trip\nTake the map.\n\n# Bring\n- rope\n- cash");
  text.mark(5, 9, "bold", { grows: true }), text.mark(14, 17, "link", { value: "https://example.org" }), text.mark(30, 34, "comment a1 1700000000000 Old Bob", { value: "50 m?" });
  await space.sync(), await space.close();
  const ann = await visit("Ann");
  for (const [selector, wanted] of Object.entries({ "#sheet :is(h1, h2)": "Trip|Bring", "#sheet ul > li": "rope|cash", "#sheet strong": "Take",
    "#sheet a[href='https://example.org']": "map", "#sheet mark": "rope", ".thread :is(b, li p)": "Old Bob|50 m?" })) await shows(ann, selector, wanted);
});

test("a person in Chromium and one in WebKit write in one paragraph", async (t) => {
  try {
    execFileSync("sh", ["-c", "type WebKitWebDriver Xvfb"]);
  } catch {
    return t.skip("WebKit is missing (Debian: webkit2gtk-driver, xvfb)");
  }
  const { visit, address } = await demo(t), ann = await visit("Ann"), webkit = await start_webkit();
  t.after(webkit.close);
  const bob = await webkit.createBrowserContext().newPage();
  await bob.goto(address), await ann.keyboard.type("one two"), await shows(bob, "#sheet p", "one two");
  await choose(bob, "one", true), await Promise.all([bob.press(" more\uE007- item"), ann.keyboard.type(" and three")]);
  for (const page of [ann, bob]) await shows(page, "#sheet > * > p:first-child, #sheet li", "one more|item two and three");
  await bob.evaluate(() => { while (document.querySelector(".tiptap").editor.commands.undo()); });
  await shows(ann, "#sheet p:first-child", "one two and three");
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The bindings of a text to a field and to CodeMirror, beside other code of the same page.
import assert from "node:assert/strict";
import { BUILD, editors, end, free_port, open, serve, until } from "./browser.mjs";

const [node] = await editors("Ann");
const [ann, bob] = [await open(node), await open(node)];
const set_text = async (text) => {
  await ann.evaluate(`view().dispatch({ changes: { from: 0, to: view().state.doc.length, insert: ${JSON.stringify(text)} } })`);
  await until(bob.text, text);
};
// A field in Ann's page for the same text, on a connection of its own.
await ann.evaluate(`Promise.all([import("/hearsay.js"), import("/field.js")]).then(async ([{ connect }, { edit }]) => {
  const field = document.body.appendChild(Object.assign(document.createElement("textarea"), { id: "field" }));
  Object.assign(window, { field, edit, node: connect() });
  window.text = node.text("document");
  await text.ready();
})`);
const field = () => ann.evaluate("field.value");

// In a page: the answers to its edits arrive after `release()`, so its texts lag behind its maps.
function hold_answers_to_edits() {
  const { fetch, JSON: { parse } } = globalThis;
  const released = new Promise((release) => Object.assign(globalThis, { release, heard: "" }));
  JSON.parse = (text) => (globalThis.heard += text, parse(text));
  globalThis.fetch = async (address, options) => {
    const answer = await fetch(address, options);
    if (options?.body?.includes('"do":"edit"')) await released;
    return answer;
  };
}

const steps = {
  async "a field that is bound again, after its text and its node were closed, saves"() {
    await ann.evaluate("edit(text, field)(), text.close(), node.close(), void (window.unbind = edit(text, field))");
    await ann.type("#field", "meeting");
    await until(bob.text, "meeting");
  },
  async "a field shows an edit of its page at once"() {
    assert.equal(await ann.evaluate(`text.edit(0, 0, "Monday: "), field.value`), "Monday: meeting");
    await ann.keyboard.type("s");
    await until(bob.text, "Monday: meetings");
  },
  async "such an edit and an unfinished composition both stay"() {
    const keys = await ann.createCDPSession();
    await keys.send("Input.imeSetComposition", { text: "にほ", selectionStart: 2, selectionEnd: 2 });
    await ann.evaluate(`text.edit(0, 8, "Two ")`);
    await until(bob.text, "Two meetingsにほ");
  },
  async "after an undo, the cursor is behind all that has returned"() {
    await set_text("good morning");
    await until(field, "good morning");
    await ann.evaluate("text.mark(0, 1, 'ends the last step'), field.focus(), field.setSelectionRange(12, 12)");
    for (let size = 11; size >= 9; --size) await ann.keyboard.press("Backspace"), await until(async () => (await bob.text()).length, size);
    while (await field() !== "good morning") {  // a slow machine makes several steps of it
      const before = await field();
      await ann.control("z");
      await until(async () => await field() !== before);
    }
    assert.equal(await ann.evaluate("field.selectionStart"), 12);
    await ann.evaluate("unbind(), field.remove()");
  },
  async "formats and comments move with cut and paste, and with a transaction"() {
    await set_text("Title\nstays\nmoves");
    await ann.write("moves", "#bold");
    await ann.write("moves", "#comment", "Why?");
    await ann.choose("moves");
    await ann.control("x");
    await ann.choose("stays");
    await ann.keyboard.press("ArrowLeft");
    await ann.control("v");
    await until(bob.text, "Title\nmovesstays\n");
    for (const selector of ["mark", "strong"]) await until(() => bob.all(selector), "moves");
    await ann.evaluate(`view().dispatch({ changes: [{ from: 6, to: 11 }, { from: 17, insert: "moves" }] })`);
    await until(bob.text, "Title\nstays\nmoves");
    for (const selector of ["mark", "strong"]) await until(() => bob.all(selector), "moves");
  },
  async "a move in a full text is whole"() {
    const rest = "more text\n".repeat(9990);
    await set_text("keep ".repeat(20) + rest);
    await ann.evaluate("view().dispatch({ changes: [{ from: 0, to: 100 }, { from: 110, insert: view().state.sliceDoc(0, 100) }] })");
    await until(bob.text, rest.slice(0, 10) + "keep ".repeat(20) + rest.slice(10));
  },
  async "the cursor of another person is not among the letters, where it would let a line wrap"() {
    await set_text("Title");
    await ann.choose("T");
    await ann.keyboard.press("ArrowRight");
    await bob.waitForSelector(".hearsay-cursor");
    assert.equal(await bob.$(".cm-content .hearsay-cursor"), null);
  },
  async "a composition on Android is not doubled by what another person types"() {
    await set_text("they say ");
    const phone = await open({ address: "about:blank" });
    await phone.setUserAgent("Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Mobile Safari/537.36");
    await phone.goto(node.address);
    await until(phone.text, "they say ");
    await phone.evaluate("view().dispatch({ selection: { anchor: 9 } })");
    const keys = await phone.createCDPSession();
    const compose = (text) => keys.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
    await compose("he");
    await ann.evaluate(`view().dispatch({ changes: { from: 0, insert: "Now " } })`);
    await until(bob.text, "Now they say he");
    await compose("hell");
    await keys.send("Input.insertText", { text: "hello" });
    for (const page of [bob, phone]) await until(page.text, "Now they say hello");
  },
  async "a circle that is dragged by its edge does not jump"() {
    const page = await open(await serve(`${BUILD}/examples/07_shared_canvas/07_shared_canvas`, await free_port(), await free_port()));
    await page.mouse.click(200, 300);
    await page.waitForSelector("g");
    const left = () => page.$eval("circle", (circle) => Math.round(circle.getBoundingClientRect().left));
    const before = await left();
    await page.mouse.move(225, 300), await page.mouse.down(), await page.mouse.move(235, 300), await page.mouse.up();
    await until(left, before + 10);
  },
  async "a box that two people tick stays a box"() {
    const board = await serve(`${BUILD}/examples/board/board`, "--http", await free_port(), "--listen", `tcp://127.0.0.1:${await free_port()}`);
    const pages = [await open(board), await open(board)];
    await (await pages[0].waitForSelector("#example", { visible: true })).click();
    for (const page of pages) await until(async () => (await page.$$(".note input")).length, 3);
    const id = await pages[0].$eval(".note:has(input)", (note) => note.closest("[data-id]").dataset.id);
    for (const page of pages) {  // each knows the text, and hears nothing of the other's tick
      await page.evaluate((id) => globalThis.location.hash = id, id);
      await page.reload();
      await page.waitForSelector("#reading input");
      await until(() => page.$eval("#text", (text) => text.value.includes("[ ]")));
    }
    const text = await pages[0].$eval("#text", (text) => text.value);
    for (const page of pages) await page.evaluate(hold_answers_to_edits);
    board.process.kill("SIGSTOP");
    for (const page of pages) await page.$$eval("#reading input", (all) => all[1].click());
    board.process.kill("SIGCONT");
    for (const page of pages) await until(() => page.evaluate("heard.includes('[xx]')"));
    for (const page of pages) await page.evaluate("release()");
    for (const page of pages) await until(async () => (await page.$$(".note input:checked")).length, 2);
    for (const page of pages) await until(() => page.$eval("#text", (text) => text.value), text.replace("[ ]", "[x]"));
  },
};
for (const [name, run] of Object.entries(steps)) console.log(name), await run();
await end();

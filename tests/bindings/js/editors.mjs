// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The bindings for CodeMirror and for text fields on a replica, as Vite bundles them.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { build } from "vite";
import { device, site } from "./browser.mjs";
import { free_port, server, token, until } from "./support.mjs";

writeFileSync("index.html", `<!DOCTYPE html><title>Editors</title><textarea></textarea><script type="module">
  import { EditorView } from "@codemirror/view";
  import { shared } from "hearsay/codemirror";
  import { edit } from "hearsay/field";
  import { open } from "hearsay/replica";
  Object.assign(window, { open_space: open, edit });
  window.start = async (options, inner) => {
    const space = await open("list", options);
    await space.ready();
    window.note = inner ? space.document("plan").text("/note") : space.text("note");
    window.view = new EditorView({ parent: document.body, extensions: shared(note) });
    edit(note, document.querySelector("textarea"));
  };
</script>`);
await build({ logLevel: "error" });

async function people(t, rights, inner = false) {
  const hub = await server(), { address } = await site(t, "dist"), pages = [];
  for (const [index, access] of rights.entries()) {
    const page = await (await device(t))(address), user = `user ${index}`;
    await page.evaluate((...given) => globalThis.start(...given), { server: hub.url, user, token: token(user, "list", access) }, inner);
    pages.push(page);
  }
  return pages;
}
const all_show = (pages, text) => Promise.all(pages.map((page) =>
  until(() => page.evaluate("[note.value, view.state.doc.toString(), document.querySelector('textarea').value]"), [text, text, text])));

test("two people see each other's text, marks and cursor, and undo only their own typing", async (t) => {
  const pages = await people(t, ["write", "write"]), [ann, bob] = pages;
  await ann.type(".cm-content", "milk");
  await all_show(pages, "milk");
  await ann.evaluate("note.mark(0, 4, 'bold')");
  await bob.waitForSelector(".hearsay-bold"), await bob.waitForSelector('.hearsay-cursor[data-name="user 0"]');
  await bob.evaluate("view.dispatch({ changes: { from: 4, insert: ' and tea' } })");
  await all_show(pages, "milk and tea");
  for (const key of ["Control", "z"]) await bob.focus(".cm-content"), await bob.keyboard.down(key);
  await all_show(pages, "milk");
});

test("an input method replaces one emoji by another", async (t) => {
  const pages = await people(t, ["write"]), debug = await pages[0].createCDPSession();
  await pages[0].focus(".cm-content");
  for (const text of ["😀", "😁"]) await debug.send("Input.imeSetComposition", { text, selectionStart: 2, selectionEnd: 2 });
  await debug.send("Input.insertText", { text: "😁" });
  await pages[0].keyboard.type(" and more");
  await all_show(pages, "😁 and more");
});

test("the editors of a reader drop what is typed, and go on following", async (t) => {
  const pages = await people(t, ["write", "read"]), [ann, reader] = pages;
  await reader.type(".cm-content", "x"), await reader.type("textarea", "y");
  await ann.type("textarea", "one");
  await all_show(pages, "one");
  assert.equal(await reader.evaluate("note.value"), "one");
});

test("a text within a document works in both editors, also during a composition", async (t) => {
  const pages = await people(t, ["write", "write"], true), [ann, bob] = pages, debug = await ann.createCDPSession();
  const compose = (text) => debug.send("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
  await ann.type(".cm-content", "milk ");
  await bob.waitForSelector('.hearsay-cursor[data-name="user 0"]'), await compose("にほ");
  await until(() => bob.evaluate("note.value"), "milk にほ");
  await bob.evaluate("document.querySelector('textarea').setSelectionRange(0, 0)"), await bob.type("textarea", "oat ");
  await compose("にほん"), await debug.send("Input.insertText", { text: "日本" });
  await all_show(pages, "oat milk 日本");
  for (const key of ["Control", "z"]) await bob.keyboard.down(key);
  await until(async () => !(await ann.evaluate("note.value")).startsWith("oat "));
});

test("a field reports no error if its space is closed before it is ready", async (t) => {
  const page = await (await device(t))((await site(t, "dist")).address);
  await page.evaluate(`open_space("list", { server: "ws://127.0.0.1:${await free_port()}" }).then((opened) => void (window.space = opened))`);
  await page.evaluate("errors = [], onunhandledrejection = ({ reason }) => errors.push(reason.message), edit(space.text('note'), document.querySelector('textarea'))(), space.close()");
  assert.deepEqual(await page.evaluate("new Promise((next) => setTimeout(next)).then(() => errors)"), []);
});

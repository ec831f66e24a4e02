// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The bindings for CodeMirror and for text fields on a replica, as Vite bundles them.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { build } from "vite";
import { device, site } from "./browser.mjs";
import { server, token, until } from "./support.mjs";

writeFileSync("index.html", `<!DOCTYPE html><title>Editors</title><textarea></textarea><script type="module">
  import { EditorView } from "@codemirror/view";
  import { shared } from "hearsay/codemirror";
  import { edit } from "hearsay/field";
  import { open } from "hearsay/replica";
  window.start = async (options) => {
    const space = await open("list", options);
    await space.ready();
    window.note = space.text("note");
    window.view = new EditorView({ parent: document.body, extensions: shared(note) });
    edit(note, document.querySelector("textarea"));
  };
</script>`);
await build({ logLevel: "error" });

async function people(t, ...rights) {
  const hub = await server(), { address } = await site(t, "dist"), pages = [];
  for (const [index, access] of rights.entries()) {
    const page = await (await device(t))(address), user = `user ${index}`;
    await page.evaluate((options) => globalThis.start(options), { server: hub.url, user, token: token(user, "list", access) });
    pages.push(page);
  }
  return pages;
}
const all_show = (pages, text) => Promise.all(pages.map((page) =>
  until(() => page.evaluate("[note.value, view.state.doc.toString(), document.querySelector('textarea').value]"), [text, text, text])));

test("two people see each other's text, marks and cursor, and undo only their own typing", async (t) => {
  const pages = await people(t, "write", "write"), [ann, bob] = pages;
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
  const pages = await people(t, "write"), debug = await pages[0].createCDPSession();
  await pages[0].focus(".cm-content");
  for (const text of ["😀", "😁"]) await debug.send("Input.imeSetComposition", { text, selectionStart: 2, selectionEnd: 2 });
  await debug.send("Input.insertText", { text: "😁" });
  await pages[0].keyboard.type(" and more");
  await all_show(pages, "😁 and more");
});

test("the editors of a reader drop what is typed, and go on following", async (t) => {
  const pages = await people(t, "write", "read"), [ann, reader] = pages;
  await reader.type(".cm-content", "x"), await reader.type("textarea", "y");
  await ann.type("textarea", "one");
  await all_show(pages, "one");
  assert.equal(await reader.evaluate("note.value"), "one");
});

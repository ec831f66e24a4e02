// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Rich text with killed and brief processes, an idle editor, and a deleted document.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { devices, html, hub, load, parse, schema, team, view_of } from "./rich_editors.mjs";
import { read, shared, write } from "hearsay/prosemirror";
import { open } from "hearsay/replica";
import WebSocket from "ws";
import { folder, kill, random, scaled, seeds, start } from "./support.mjs";

/** A process with the `text` of a room. `append` adds a bold heading. */
const script = (room, options, source) => start(process.execPath, ["--input-type=module", "-e", `
  import { read, write } from "hearsay/prosemirror"; import { open } from "hearsay/replica"; import { schema } from "prosemirror-schema-basic"; import WebSocket from "ws";
  const space = await open("${room}", { ...${JSON.stringify({ server: hub.url, ...options })}, WebSocket }), text = space.text("body");
  const append = (words) => {
    const doc = read(schema, text);
    write(text, doc.copy(doc.content.addToEnd(schema.node("heading", { level: 2 }, schema.text(words, [schema.mark("strong")])))));
  };
  await space.catch_up(); ${source}`]);

for (const seed of seeds(scaled(4))) test(`a block that was confirmed is whole after its writer was killed, seed ${seed}`, async (t) => {
  const draw = random(seed), { all: [ann], room, settle, close } = await team([schema]), homes = [folder(), folder()], confirmed = [];
  t.after(close), load("<p>start</p>")(ann), await ann.space.sync();
  for (let round = 0; round < 3; ++round) {
    await Promise.all(homes.map(async (home, index) => {
      const child = script(room, { user: `${index}`, folder: home }, `for (let i = 0; ; ++i) {
        const words = "w${index}x${round}x" + i;
        append(words), (i % 2 ? space.keep() : space.sync()).then(() => console.log(words));
        await new Promise((next) => setTimeout(next, 5));
      }`);
      await once(createInterface(child.stdout).on("line", (line) => confirmed.push(line)), "line");
      await pause(draw(300)), await kill(child);
    }));
  }
  for (const [index, home] of homes.entries()) await once(script(room, { user: `${index}`, folder: home }, "await space.sync(); await space.close();"), "exit");
  await ann.space.catch_up(), await settle();
  const [first, ...blocks] = html(ann.view.state.doc).split(/(?=<h2>)/), words = blocks.map((each) => /^<h2><strong>(w\dx\dx\d+)<\/strong><\/h2>$/.exec(each)?.[1] ?? assert.fail(each));
  assert.deepEqual([first, confirmed.filter((each) => !words.includes(each)), new Set(words).size], ["<p>start</p>", [], words.length]);
});

test("an editor shows what a brief process has written, and writes nothing while nobody types", async (t) => {
  const { all: [ann], room, close } = await devices(1), view = view_of(schema, [shared(ann.text)]);
  t.after(() => (view.destroy(), close()));
  assert.deepEqual(await once(script(room, { user: "job" }, 'append("Report"); await space.close();'), "exit"), [0, null]);
  const stored = async () => (await hub.ask("GET", `/spaces/${room}`, "dev")).objects, before = await stored();
  await ann.space.catch_up(), await ann.space.sync();
  assert.equal(html(view.state.doc), "<p></p><h2><strong>Report</strong></h2>");
  assert.deepEqual(await stored(), before);
});

test("a saved version gives the whole document when all else is gone", async (t) => {
  const doc = parse('<h2>Plan 😀</h2><ol start="3"><li><a href="/x">one</a></ol><table><tr><td colspan=2><span data-comment="7">a</span><tr><td>b<td><img src="c"></table>');
  const connect = (name, user) => open(name, { server: hub.url, user, WebSocket }), [notes, place] = [await connect("notes", "ann"), await connect("notes/version", "ann")];
  write(notes.text("body"), doc), place.document("version").set("/json", JSON.stringify(notes.text("body").snapshot()));
  await Promise.all([notes.close(), place.close()]), await hub.ask("DELETE", "/spaces/notes", "dev");

  const [saved, fresh] = [await connect("notes/version", "bob"), await connect("others", "bob")];
  t.after(() => Promise.all([saved.discard(), fresh.discard()]));
  await saved.catch_up(), fresh.text("body").restore(JSON.parse(saved.document("version").get("/json")));
  assert.equal(html(read(schema, fresh.text("body"))), html(doc));
});

// SPDX-License-Identifier: BSL-1.0
// node main.mjs URL FOLDER: uses hearsay/replica and hearsay/react with a `hearsay-server --dev` and an empty folder.
import assert from "node:assert/strict";
import { once } from "node:events";
import { useSpace, useStatus, useValue } from "hearsay/react";
import { Forbidden, as_atom, as_counter, as_text, open } from "hearsay/replica";
import { createElement } from "react";
import { renderToString } from "react-dom/server";
import WebSocket from "ws";

const [server, folder] = process.argv.slice(2), patience = { timeout: 120_000 }, day = 86_400_000;
const same = (found, promised) => assert.deepEqual(JSON.parse(JSON.stringify(found)), promised);

async function changed_until(object, holds) {
  const signal = AbortSignal.timeout(patience.timeout);
  while (!holds()) await once(object, "change", { signal });
}

function keyed(space) {
  const [visits, hits, tags] = [space.counter("visits"), space.counters("hits"), space.set("tags")], events = [];
  visits.add(), visits.add(4);
  hits.add("ann", 2, { lifetime: day }), hits.add("bob"), hits.delete("bob");
  same([visits.value, [...hits.value], hits.get("bob")], [5, [["ann", 2]], 0]);
  tags.addEventListener("change", ({ detail }) => events.push([[...detail.keys].sort(), detail.own]));
  tags.update(() => (tags.add("pear"), tags.add("fig")));
  tags.delete("pear");
  same([[...tags], tags.size, tags.has("fig"), events], [["fig"], 1, true, [[["fig", "pear"], true], [["pear"], true]]]);
  space.map("flags").set("ann", "1");
  space.expiring_map("sessions").set("ann", "1", { lifetime: day });
  for (const each of [space.map("flags"), space.expiring_map("sessions")]) {
    each.set("bob", "2"), each.delete("bob");
    same([each.get("ann"), [...each.values]], ["1", [["ann", "1"]]]);
  }
  space.erase("flags");
  same([...space.map("flags").value], []);
}

async function documents(space) {
  const plan = space.document("plan", { undo: true });
  plan.set("/todos/-", { title: as_text("milk"), votes: as_counter(1) });
  const milk = plan.stable("/todos/0");
  plan.insert("/todos/0", as_atom([1, 2]));
  plan.add(`${milk}/votes`, 2);
  plan.text(`${milk}/title`).edit(0, 0, "Buy ");
  plan.move(milk, 0);
  plan.patch([{ op: "add", path: "/open", value: true }]);
  assert.throws(() => plan.update(() => (plan.delete("/open"), plan.insert("/todos/9", 1))), RangeError);
  same(plan.value, { open: true, todos: [{ title: "Buy milk", votes: 3 }, [1, 2]] });
  await space.keep(patience);  // the pause ends a step
  plan.delete("/open");
  plan.undo();
  same([plan.get("/open"), plan.can_undo, plan.can_redo], [true, true, true]);
  plan.redo();
  assert.equal(plan.get("/open"), undefined);
}

function texts(space) {
  const note = space.text("note");
  note.edit(0, 0, "The 🦊");
  note.apply([[6, 0, "!"]]);
  note.mark(0, 6, "link", { value: "#top", grows: false });
  note.unmark(3, 6, "link");
  same([note.value, note.marks.map(({ from, to, name, value }) => [from, to, name, value])], ["The 🦊!", [[0, 3, "link", "#top"]]]);
}

function trees(space) {
  const folders = space.tree("folders"), home = folders.insert("root", { name: "home" }), garden = folders.insert("root", {}, 0);
  folders.move(garden, home);
  folders.set(garden, "/done", true);
  same([folders.children(), folders.get(home), folders.value[0].children[0].value], [[home], { name: "home" }, { done: true }]);
  folders.delete(garden);
  same(folders.parent(garden), "trash");
  folders.empty_trash();
  same(folders.children("trash"), []);
}

function hooks(space) {
  const Summary = () => `${useSpace(undefined)} ${useValue(space.counter("visits"))} ${useStatus(space).may_write}`;
  same(renderToString(createElement(Summary)), "undefined 5 true");
}

const offline = await open("list/42", { folder });
for (const use of [keyed, documents, texts, trees, hooks]) await use(offline);
await offline.close();

const ann = await open("list/42", { server, folder, WebSocket }), bob = await open("list/42", { server: [server], user: "dev", WebSocket });
await Promise.all([ann.sync(patience), ann.ready(patience), ann.keep(patience)]);
for (const each of ["connected", "saved", "kept", "ready", "may_write"]) assert.equal(ann.status[each], true, each);
const plan = bob.document("plan"), here = bob.presence("here");
await changed_until(plan, () => plan.get("/todos/0/title") === "Buy milk");
ann.presence("here").set({ name: "Ann" });
await changed_until(here, () => here.others.size === 1);
same([...here.others.values()], [{ name: "Ann" }]);

const [[ended]] = await Promise.all([once(ann, "close"), ann.discard(), bob.close()]);
same([ann.name, ended.detail.name, Forbidden.prototype instanceof Error], ["list/42", "Discarded", true]);
console.log("All calls work.");

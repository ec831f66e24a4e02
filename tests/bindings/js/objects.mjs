// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// What the objects of a space do, in Node.js.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as next_task } from "node:timers/promises";
import { open } from "hearsay/replica";
import { client, events } from "./clients.mjs";
import { folder, random, server, until } from "./support.mjs";

const hub = await server();
const pair = async (t) => {
  const both = [await client(t, hub, "ann"), await client(t, hub, "bob")];
  return await Promise.all(both.map((each) => each.ready())), both;
};

test("all kinds show a write at once, and arrive at another replica and the server", async (t) => {
  const [ann, bob] = await pair(t);
  const read = (space) => [space.counter("a").value, space.counters("b").value, space.set("c").value, space.map("d").value, space.expiring_map("e").value,
    space.text("f").value, space.document("g").value, space.tree("h").value];
  assert.deepEqual(read(bob), [0, new Map(), new Set(), new Map(), new Map(), "", {}, []]);
  ann.counter("a").add(-2), ann.counters("b").add("x", 3), ann.set("c").add("y"), ann.map("d").set("__proto__", "ü");
  ann.expiring_map("e").set("long", "1", { lifetime: 600_000 }), ann.expiring_map("e").set("brief", "2", { lifetime: 100 });
  ann.text("f").edit(0, 0, "a😀b"), ann.document("g").set("/todos/-", { done: false });
  const top = ann.tree("h").insert("root", { name: "top" }), inner = ann.tree("h").insert(top, 1);
  assert.equal(ann.expiring_map("e").get("brief"), "2");
  await ann.sync();
  assert.deepEqual(await hub.value("list", "g"), { todos: [{ done: false }] });
  const wanted = [-2, new Map([["x", 3]]), new Set(["y"]), new Map([["__proto__", "ü"]]), new Map([["long", "1"]]), "a😀b", { todos: [{ done: false }] },
    [{ id: top, value: { name: "top" }, children: [{ id: inner, value: 1, children: [] }] }]];
  for (const each of [ann, bob]) await until(() => read(each), wanted);
  for (const name of "abcdefgh") bob.erase(name);
  await until(() => read(ann), [0, new Map(), new Set(), new Map(), new Map(), "", {}, []]);
});

test("a wrong write throws an ordinary error, and changes nothing", async (t) => {
  const space = await client(t, null, "ann");
  const [plan, notes, map] = [space.document("plan"), space.text("notes"), space.map("map")];
  plan.set("/list", [1]), notes.edit(0, 0, "a😀");
  for (const [Type, write] of [
    [TypeError, () => plan.set("list", 1)], [RangeError, () => plan.set("/list/5", 1)], [TypeError, () => plan.set("/x", { y: NaN })],
    [TypeError, () => plan.set("/x", undefined)], [TypeError, () => plan.set("/x", [new Map()])], [TypeError, () => plan.add("/n", 0.5)],
    [RangeError, () => plan.move("/list/0", 2 ** 32)], [TypeError, () => plan.patch([{ op: "add", path: "/x", value: 1 }, { op: "test", path: "/x", value: 2 }])],
    [RangeError, () => notes.edit(2 ** 32, 1, "x")], [RangeError, () => notes.edit(2, 0, "x")], [RangeError, () => notes.edit(0, 9, "")],
    [RangeError, () => notes.apply([[0, 1, "b"], [9, 0, "c"]])], [RangeError, () => notes.mark(0, 9, "bold")],
    [TypeError, () => map.set("key", 5)], [RangeError, () => map.set("key", "x".repeat(70_000))], [TypeError, () => space.counter("map")],
    [TypeError, () => space.map("")], [TypeError, () => plan.undo()],
    [TypeError, () => space.expiring_map("codes").set("key", "1", { ttl: 5000 })], [TypeError, () => space.counters("hits").add("key", 1, 5000)],
  ]) assert.throws(write, (error) => error.constructor === Type && error.message.length > 10, String(write));
  assert.deepEqual([plan.value, notes.value, map.value], [{ list: [1] }, "a😀", new Map()]);
  plan.set("/half", ["\ud83d", "\\ud83d"]), notes.edit(0, 0, "\ud83d"), map.set("k", "\ufeff");
  assert.deepEqual([plan.get("/half"), notes.value, map.get("k")], [["\ufffd", "\\ud83d"], "\ufffda😀", "\ufeff"]);
  await assert.rejects(open("list", { servers: "x" }), /no option 'servers'/);
  await assert.rejects(open("a b"), /name of a space/);
  await assert.rejects(open("list", { server: "ws://192.0.2.1", WebSocket: Object }), /without encryption/);
  await assert.rejects(open("list", { server: hub.url, token: "x", WebSocket: Object }), /option user/);
  await assert.rejects(open("other", { wasm: "/nowhere.wasm" }), /cannot load \/nowhere.wasm/);
  await assert.rejects(space.sync(), /has no server/);
  await assert.rejects(space.keep(), /has no storage/);
});

test("a key with half a surrogate pair cannot overwrite another key", async (t) => {
  const space = await client(t, null, "ann"), [half, other] = ["a\ud83d", "a\ufffd"];
  const [plan, map, counts, tags] = [space.document("plan"), space.map(other), space.counters("counts"), space.set("tags")];
  plan.set(`/${other}`, 1), map.set(other, "kept"), map.set("a😀", "whole"), counts.add(other), tags.add(other);
  const notes = space.text("notes");
  notes.edit(0, 0, "text");
  for (const write of [
    () => map.set(half, "x"), () => map.set(half, "x", { lifetime: 5000 }), () => map.delete(half), () => counts.add(half), () => tags.delete(half),
    () => plan.set(`/${half}`, 2), () => plan.delete(`/${half}`), () => plan.assign("", { [half]: 2 }), () => plan.set("/x", { y: { [half]: 2 } }),
    () => plan.patch([{ op: "move", from: `/${half}`, path: "/x" }]), () => plan.text(`/${half}`), () => space.map(half), () => space.erase(half),
    () => notes.mark(0, 1, half), () => notes.edit(0, 0, "x", { marks: [{ name: half }] }),
  ]) assert.throws(write, { name: "TypeError", message: /a\\ud83d" has half a surrogate pair/ }, String(write));
  assert.deepEqual([plan.value, [...map.value.values()].sort(), counts.get(other), [...tags]], [{ [other]: 1 }, ["kept", "whole"], 1, [other]]);
});

test("parts that have not changed keep their identity, and a stable path follows its element", async (t) => {
  const space = await client(t, null, "ann");
  const [plan, tree] = [space.document("plan"), space.tree("tree")];
  plan.set("", { todos: [{ title: "milk" }, { title: "tea" }], other: {} });
  const [before, tea] = [plan.value, plan.stable("/todos/1")];
  plan.insert("/todos/0", { title: "eggs" }), plan.set(`${tea}/title`, "green tea");
  assert(plan.value.other === before.other && plan.value.todos[1] === before.todos[0] && before.todos[1].title === "tea");
  assert.deepEqual(plan.get(tea), { title: "green tea" });
  plan.delete(tea);
  assert.equal(plan.get(tea), undefined);

  const [a, b] = [tree.insert("root", "a"), tree.insert("root", "b")], c = tree.insert(a, { n: 1 }), old = tree.value;
  tree.set(c, "/n", 2);
  assert(tree.value[1] === old[1] && tree.value[0].children[0].value.n === 2 && old[0].children[0].value.n === 1);
  tree.move(a, b), tree.delete(c);
  assert.deepEqual([tree.value, tree.parent(a), tree.children(b)], [[{ id: b, value: "b", children: [{ id: a, value: "a", children: [] }] }], b, [a]]);
  assert(space.map("map").value === space.map("map").value);
});

test("update makes one event, and a document takes all its writes back", async (t) => {
  const space = await client(t, null, "ann");
  const [plan, map] = [space.document("plan", { undo: true }), space.map("map")], seen = events(plan);
  assert.equal(plan.update(() => (plan.set("/a", 1), plan.set("/b", plan.get("/a") + 1), plan.value.b)), 2);
  assert.equal(seen.length, 1);
  const failure = new Error("no");
  assert.throws(() => plan.update(() => { plan.delete("/a"), plan.set("/c", 3); throw failure; }), (error) => error === failure);
  assert.throws(() => plan.update(() => (plan.set("/c", 3), map.set("k", "v"))), /only write to its own object/);
  assert.throws(() => plan.update(async () => plan.set("/c", 3)), /cannot be async/);
  assert.deepEqual([plan.value, seen.length, map.value.size], [{ a: 1, b: 2 }, 1, 0]);
  plan.undo();
  assert.deepEqual([plan.value, plan.can_undo, plan.can_redo], [{}, false, true]);
  assert.equal(map.update(() => (map.set("k", "v"), map.get("k"))), "v");
});

test("a listener can be added within update, and a space can be opened while it is discarded", async () => {
  const options = { folder: folder() }, space = await open("list", options), plan = space.document("plan");
  const seen = plan.update(() => events(plan));
  plan.set("/a", 1);
  assert.equal(seen.length, 1);
  const [, again] = await Promise.all([space.discard(), open("list", options)]);
  assert.deepEqual(again.document("plan").value, {});
  await again.close();
});

test("listeners get the events in order, also if one of them writes", async (t) => {
  const notes = (await client(t, null, "ann")).text("notes");
  notes.addEventListener("change", () => notes.value === "a" && notes.edit(1, 0, "b"));
  const seen = events(notes);
  notes.edit(0, 0, "a");
  assert.deepEqual(seen, [{ steps: [], own: [[0, 0, "a"]] }, { steps: [], own: [[1, 0, "b"]] }]);
});

test("undo takes back only what this page has done in its last step", async (t) => {
  const [ann, bob] = await pair(t);
  const [mine, theirs] = [ann.document("undone", { undo: true }), bob.document("undone")];
  mine.set("/todos/-", "milk"), mine.set("/title", "Ann's");
  await next_task();
  mine.add("/edits");
  await until(() => theirs.value.edits, 1);
  theirs.set("/todos/-", "tea"), theirs.set("/title", "Bob's"), theirs.add("/edits", 10);
  await until(() => mine.value.edits, 11);
  mine.undo();
  assert.deepEqual(mine.value, { todos: ["milk", "tea"], title: "Bob's", edits: 10 });
  mine.undo();
  await until(() => theirs.value, { todos: ["tea"], title: "Bob's", edits: 10 });
  mine.redo();
  assert.deepEqual(mine.value.todos, ["milk", "tea"]);
});

test("a text has marks, cursors and undo, and can hold the changes of others back", async (t) => {
  const [ann, bob] = await pair(t);
  const [mine, theirs] = [ann.text("notes"), bob.text("notes")];
  mine.edit(0, 0, "😀 The fox"), mine.mark(7, 10, "bold"), mine.select(7, 10);
  await until(() => theirs.others.map(({ name, from, to }) => [name, from, to]), [["ann", 7, 10]]);
  await until(() => theirs.marks, [{ from: 7, to: 10, name: "bold", value: "", grows: false }]);

  mine.hold(true), theirs.edit(0, 2, "Look:"), bob.counter("sent").add();
  await until(() => ann.counter("sent").value, 1);
  const seen = events(mine);
  mine.edit(7, 0, "red ");
  assert.equal(mine.value, "😀 The red fox");
  mine.hold(false);
  assert.deepEqual([mine.value, seen.length], ["Look: The red fox", 2]);
  await until(() => theirs.value, "Look: The red fox");

  mine.undo();
  assert.deepEqual([mine.value, seen.at(-1).cursor, mine.marks.length], ["Look: The fox", 10, 1]);
  mine.apply([[10, 3, ""]], { moves: true }), mine.apply([[0, 0, "fox"]], { moves: true });
  assert.deepEqual([mine.value, mine.marks.map(({ from, to }) => [from, to])], ["foxLook: The ", [[0, 3]]]);
  mine.undo(), mine.undo();
  assert.deepEqual([mine.value, mine.marks], ["Look: The fox", []]);
  mine.bind()();
  await until(() => theirs.others, []);
});

test("a text forgets its oldest steps, and a presence has a limit", async () => {
  const space = await open("limits"), note = space.text("note");
  for (let step = 0; step < 150; ++step) note.edit(0, 0, "x"), note.undo(), note.redo();
  for (let step = 0; step < 150; ++step) note.undo();
  assert.equal(note.value.length, 50);
  assert.throws(() => space.presence("here").set("x".repeat(5000)), RangeError);
  await space.close();
});

test("a presence reaches the others, and ends with its replica", async (t) => {
  const [ann, bob] = await pair(t);
  ann.presence("here").set({ card: 7 });
  await until(() => [...bob.presence("here").others.values()], [{ card: 7 }]);
  assert.throws(() => ann.presence("here").set("x".repeat(5000)), RangeError);
  await ann.close();
  await until(() => bob.presence("here").others.size, 0);
});

test("open and close are counted, and a closed space can be read but not written", async () => {
  const first = open("counted");
  first.then((space) => space.close());
  const space = await open("counted"), hits = space.counter("hits"), ended = events(space, "close");
  assert(space === await first && hits === space.counter("hits"));
  await next_task();
  hits.add();
  assert.equal(hits.value, 1);
  await space.close();
  assert.throws(() => hits.add(), /is closed/);
  assert.deepEqual([hits.value, ended.length, space.status.may_write, space.document("new").value], [1, 1, false, {}]);
  assert(space !== await open("counted"));
});

test("a write refuses an object that JSON would empty", async (t) => {
  const plan = (await client(t, undefined, "ann")).document("plan"), { Blob, File, FormData } = globalThis;
  const dropped = Object.assign(new File(["23.50"], "receipt.txt"), { path: "receipt.txt" });
  for (const part of [dropped, new Blob(["a"]), new FormData(), new Error("a"), Promise.resolve(1), /a/, new ArrayBuffer(1)])
    assert.throws(() => plan.set("/row", { part }), TypeError);
  plan.set("/row", [new Date(0), new (class { x = 1; })(), Object.create(null)]);
  assert.deepEqual(plan.value, { row: ["1970-01-01T00:00:00.000Z", { x: 1 }, {}] });
});

test("a program that changes a value in place does not mislead the replica", async (t) => {
  const space = await client(t, undefined, "ann"), plan = space.document("plan"), tree = space.tree("tree");
  plan.addEventListener("change", ({ detail }) => detail.patch.forEach((each) => each.value?.push?.("stray")));
  plan.set("/other", JSON.parse('{ "__proto__": { "a": 1 } }'));
  plan.set("/tags", ["c"]);
  const { other } = plan.value;
  for (const [tag, read] of [["b", () => plan.get("/tags")], ["a", () => plan.value.tags]]) {
    const tags = read();
    tags.push(tag), plan.set("/tags", tags);
  }
  plan.value.tags.sort(), plan.delete("/tags/0");
  plan.get("/tags").sort();
  assert.deepEqual(plan.value.tags, ["b", "a"]);
  assert.equal(plan.get("/other"), other);
  assert.deepEqual([plan.value.other === other, Object.keys(other), plan.get("/tags/length")], [true, ["__proto__"], undefined]);

  const item = tree.insert("root", { count: 0 }), changes = events(tree);
  tree.set(item, "/count", ++tree.get(item).count);
  tree.set(item, "/count", ++tree.value[0].value.count);
  assert.deepEqual([changes.length, tree.get(item)], [2, { count: 2 }]);
});

test("many edits of a long text in one update give the same value as one after the other", async (t) => {
  const text = (await client(t, undefined, "ann")).text("book"), draw = random(1);
  let expected = Array.from({ length: 20_000 }, (_, index) => index).join(" ");
  text.edit(0, 0, expected.slice(0, 60_000)), text.edit(text.value.length, 0, expected.slice(60_000));
  text.update(() => {
    for (let step = 0; step < 200; ++step) {
      const at = step % 50 ? draw(expected.length) : expected.length, removed = Math.min(step % 40 === 1 ? 9000 : draw(3), expected.length - at);
      text.edit(at, removed, `<${step}>`);
      expected = `${expected.slice(0, at)}<${step}>${expected.slice(at + removed)}`;
    }
  });
  assert.equal(text.value, expected);
});

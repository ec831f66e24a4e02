// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Texts within documents, in Node.js.
import assert from "node:assert/strict";
import { test } from "node:test";
import { as_atom, as_counter, as_text } from "hearsay/replica";
import { client, events } from "./clients.mjs";
import { folder, random, scaled, seeds, server, until } from "./support.mjs";

const edited = (value, [at, removed, inserted]) => value.slice(0, at) + inserted + value.slice(at + removed);
async function pair(t) {
  const hub = await server(), spaces = [await client(t, hub, "ann"), await client(t, hub, "bob")];
  await Promise.all(spaces.map((each) => each.ready()));
  return spaces.map((each) => each.document("plan"));
}

test("a key in a long text is one step, and the text stays with its element", async (t) => {
  const [ann, bob] = await pair(t), long = "😀 word ".repeat(12_000);
  ann.set("/todos", [{ done: false }]);
  const mine = ann.text("/todos/0/notes");
  mine.edit(0, 0, long);
  await until(() => bob.get("/todos/0/notes"), long);
  const theirs = bob.text("/todos/0/notes"), seen = events(theirs);
  ann.insert("/todos/0", { notes: "other" }), mine.edit(80, 0, "x"), mine.edit(801, 2, "");
  await until(() => seen, [{ steps: [[80, 0, "x"], [801, 2, ""]], own: [] }]);
  assert(theirs === bob.text("/todos/1/notes") && theirs.value === bob.value.todos[1].notes);
  mine.select(83, 87);
  await until(() => theirs.others.map(({ name, from, to }) => [name, from, to]), [["ann", 83, 87]]);
  assert.deepEqual(bob.text("/todos/0/notes").others, []);
  ann.delete("/todos/1");
  await until(() => theirs.value, "");
  assert.throws(() => theirs.edit(0, 0, "x"), RangeError);
});

test("two people who edit a plain string at once keep it once", async (t) => {
  const both = await pair(t), [ann, bob] = both;
  for (const round of [1, 2]) {
    ann.set("/title", "Milk"), ann.set("/round", round);
    await until(() => bob.value, { title: "Milk", round });
    ann.text("/title").edit(0, 0, "Oat "), bob.text("/title").edit(4, 0, "!");
    for (const each of both) await until(() => each.value.title, "Oat Milk!");
  }
});

test("texts, counters and atoms are made with their records, and keep their kinds in a set", async (t) => {
  const both = await pair(t), [ann, bob] = both, row = { "a/~": as_text("Boil water."), votes: as_counter(1), at: [as_atom({ x: 1 })], on: new Date(0) };
  ann.set("/rows/-", row), ann.insert("/rows/0", as_text("first"));
  await until(() => bob.value, { rows: ["first", { "a/~": "Boil water.", votes: 1, at: [{ x: 1 }], on: "1970-01-01T00:00:00.000Z" }] });
  ann.set("/rows/1/a~1~0", "Boil milk."), ann.set("/rows/1/votes", 5), ann.text("/rows/0").edit(0, 0, "the ");
  bob.text("/rows/1/a~1~0").edit(0, 0, "1. "), bob.add("/rows/1/votes"), bob.set("/rows/0", "first row");
  for (const each of both) await until(() => [each.get("/rows/0"), each.get("/rows/1/a~1~0"), each.get("/rows/1/votes")], ["the first row", "1. Boil milk.", 6]);

  const tree = (await client(t, null, "cleo")).tree("tree"), item = tree.insert("root", { votes: as_counter(2) }), cycle = [as_text()];
  tree.set(item, "/at", as_atom([1]));
  assert.deepEqual(tree.get(item), { votes: 2, at: [1] });
  cycle.push(cycle, cycle);
  const before = ann.value;
  for (const write of [() => ann.set("/rows/1/at/0/x", 2), () => tree.set(item, "/at/0", 2), () => ann.set("/x", cycle), () => ann.set("/x", as_counter(0.5)),
    () => ann.set("/x", as_counter(NaN)), () => as_text(1), () => as_atom([as_text()]), () => ann.patch([{ op: "add", path: "/x", value: as_text() }])])
    assert.throws(write, TypeError, String(write));
  assert.equal(ann.value, before);
});

test("a record that was set offline stays whole although somebody has deleted its key", async (t) => {
  const hub = await server(), home = { folder: folder() }, ann = await client(t, hub, "ann"), first = await client(t, hub, "bob", home);
  ann.document("plan").set("/pie", { tags: ["egg"], votes: as_counter(5), notes: as_text("Mix") });
  await until(() => first.document("plan").get("/pie/votes"), 5), await first.close();
  ann.document("plan").delete("/pie"), await ann.sync();
  const offline = await client(t, null, "bob", home), pie = { tags: ["egg"], votes: 6, notes: "Mix well" };
  offline.document("plan").set("/pie", pie), await offline.close();
  const bob = await client(t, hub, "bob", home);
  for (const each of [ann, bob]) await until(() => each.document("plan").value, { pie });
});

test("a pause ends a step of undo, but not during a composition", async (t) => {
  const space = await client(t, null, "ann"), now = performance.now.bind(performance);
  let paused = 0;
  t.mock.method(performance, "now", () => now() + paused);
  for (const text of [space.text("note"), space.document("plan").text("/note")]) {
    await text.edit(0, 0, "a"), paused += 2000;
    text.hold(true), await text.edit(1, 0, "ni"), paused += 2000, await text.edit(1, 2, "你"), paused += 2000, text.hold(false);
    await text.edit(2, 0, "!"), paused += 2000, await text.edit(3, 0, "?");
    assert.deepEqual([1, 2, 3].map(() => (text.undo(), text.value)), ["a你!", "a", ""]);
    text.hold(true), await text.edit(0, 0, "a"), text.close(), paused += 2000, await text.edit(1, 0, "b"), text.undo();
    assert.equal(text.value, "a");
  }
});

test("its writes are a part of the document's updates and undo, and wrong ones change nothing", async (t) => {
  const space = await client(t, null, "ann"), plan = space.document("plan"), title = plan.text("/title"), seen = events(title);
  await plan.set("", { title: "Milk", count: 1, list: ["a"] });
  for (const [at, key] of [..."shake"].entries()) await title.edit(4 + at, 0, key);
  assert.throws(() => plan.update(() => { title.edit(0, 4, "😀"), assert.equal(title.value, "😀shake"), title.edit(1, 0, "x"); }), RangeError);
  for (const [Type, write] of [[RangeError, () => title.edit(9, 1, "")], [TypeError, () => title.mark(0, 1, "bold")],
    [TypeError, () => plan.text("/count").edit(0, 0, "x")], [TypeError, () => plan.text("title")]]) assert.throws(write, Type);
  assert.deepEqual([plan.value, title.value], [{ title: "Milkshake", count: 1, list: ["a"] }, "Milkshake"]);
  title.undo();
  assert.deepEqual([plan.value.title, seen.at(-1).cursor], ["Milk", 4]);
  plan.redo(), plan.text("/list/0").edit(1, 0, "b");
  assert.deepEqual([plan.value.list, seen.flatMap(({ steps, own }) => [...steps, ...own]).reduce(edited, "")], [["ab"], "Milkshake"]);

  plan.delete("/title"), space.erase("plan"), plan.undo();
  assert.deepEqual([plan.value, plan.can_undo], [{}, false]);
});

test("undo of the first edit leaves the string, and the edits of others", async (t) => {
  const both = await pair(t), [ann, bob] = both, mine = ann.text("/title");
  ann.set("/title", "Milk");
  await until(() => bob.value.title, "Milk");
  mine.edit(0, 0, "Oat "), mine.undo(), bob.text("/title").edit(4, 0, "!");
  for (const each of both) await until(() => each.value.title, "Milk!");
  bob.undo();
  await until(() => mine.value, "Milk");
  ann.undo();
  assert.deepEqual(ann.value, {});
});

test("an edit during a composition goes to its own letters", async (t) => {
  const [ann, bob] = await pair(t);
  const cases = [["one cat", [4, 1, "b"], [[6, 1, "r"]], "one bar"], ["x", [1, 0, "好"], [[1, 0, "好"]], "x好好"],
    ["go", [2, 0, "o"], [[2, 0, "o"], [2, 1, ""]], "goo"], ["abcd", [2, 0, "-"], [[0, 4, "😀"]], "😀-"],
    ["abc", [1, 1, ""], [[2, 0, "2"], [2, 0, "1"], [1, 0, "0"], [3, 0, "-"]], "a0-12c"], ["abc", [1, 1, ""], [[1, 1, ""], [2, 0, "!"]], "ac!"],
    ["a b c", [2, 1, "B"], [[3, 0, "2"], [3, 0, "1"]], /^a (B12|12B) c$/]];
  for (const [index, [first, theirs, own, wanted]] of cases.entries()) {
    const path = `/case ${index}`, mine = ann.text(path);
    mine.edit(0, 0, first), mine.hold(true);
    await until(() => bob.get(path), first);
    bob.text(path).edit(...theirs);
    await until(() => ann.get(path), edited(first, theirs));
    assert.throws(() => ann.update(() => (mine.edit(0, 0, "never"), mine.edit(99, 0, ""))), RangeError);
    own.reduce((before, step) => (mine.edit(...step), assert.equal(mine.value, edited(before, step)), mine.value), first);
    mine.hold(false);
    wanted instanceof RegExp ? assert.match(mine.value, wanted) : assert.equal(mine.value, wanted);
  }
});

test("a text needs its element, and a step of undo is a turn or the typing in one text", async (t) => {
  const plan = (await client(t, null, "ann")).document("plan");
  assert.throws(() => plan.text("/todos/0/notes"), { name: "RangeError", message: /no element .\/todos\/0/ });
  plan.set("/cards", {}), plan.add("/count", 10);
  assert.throws(() => plan.update(() => (plan.text("/cards/7/notes"), plan.add("/count", 5), plan.delete("no path"))), TypeError);
  assert.equal(plan.can_undo, false);
  const notes = plan.text("/cards/7/notes");
  await plan.set("/before", true);
  for (const [at, key] of [..."tea"].entries()) await (notes.edit(at, 0, key), plan.set("/typed", at));
  plan.undo();
  assert.deepEqual(plan.value, { cards: {}, count: 10, before: true });
});

test("texts that are only read, or are closed, take no part in the changes of their document", async (t) => {
  const plan = (await client(t, null, "ann")).document("plan"), notes = Array.from({ length: 2000 }, (_, index) => `card ${index}`);
  plan.set("/notes", notes);
  const texts = notes.map((_, index) => plan.text(`/notes/${index}`)), [seen] = texts.slice(0, 2).map((each) => events(each));
  assert.deepEqual(texts.map((each) => each.value), notes);
  texts[1].close(), texts[2].undo(), texts[2].redo();
  const refreshes = texts.map((each) => t.mock.method(each, "refresh").mock);
  plan.set("/notes/0", "card"), plan.set("/notes/1", "one"), plan.set("/notes/2", "two");
  assert.deepEqual([texts.slice(0, 3).map((each) => each.value), seen.length], [["card", "one", "two"], 1]);
  assert.equal(refreshes.filter((each) => each.callCount() !== 0).length, 1);
});

for (const seed of seeds(scaled(8))) test(`no letter is lost or misplaced, and the steps lead to the value, also during compositions, seed ${seed}`, async (t) => {
  const draw = random(seed), wanted = new Set(), views = [];
  const people = (await pair(t)).map((plan) => ({ plan, text: plan.text("/a/notes"), copy: "" }));
  for (const each of people) each.text.addEventListener("change", ({ detail }) => { each.copy = [...detail.steps, ...detail.own].reduce(edited, each.copy); });
  for (let step = 0; step < 300; ++step) {
    const { text, copy } = people[draw(2)], letters = [...copy], first = draw(letters.length + 1), gone = letters.slice(first, first + (draw(4) ? 0 : 2));
    const added = String.fromCodePoint((draw(2) ? 0x4e00 : 0x20000) + step);  // each letter is there once
    assert.equal(text.value, copy);
    text.edit(letters.slice(0, first).join("").length, gone.join("").length, added);
    wanted.add(added), gone.forEach((each) => wanted.delete(each));
    views.push(letters.toSpliced(first, gone.length, added));
    if (draw(5) === 0) text.hold(draw(2) === 0);
    if (draw(3) === 0) await new Promise((next) => setTimeout(next, draw(8)));
  }
  for (const { text } of people) text.hold(false);
  for (const each of people) await until(() => [[...each.copy].sort(), each.plan.value.a.notes === each.copy], [[...wanted].sort(), true]);
  for (const view of views) assert.deepEqual([...people[0].copy].filter((each) => view.includes(each)), view.filter((each) => wanted.has(each)));
});

for (const seed of seeds(scaled(5))) test(`a set keeps what others have typed and counted, through offline visits and wrong clocks, seed ${seed}`, async (t) => {
  const draw = random(seed), hub = await server(), homes = [folder(), folder(), folder()], letters = [], { now } = Date;
  const visit = (device, online) => client(t, online ? hub : null, `user ${device}`, { folder: homes[device] });
  let votes = 1000, clock_error = 0;  // a counter near 0 would begin again
  t.mock.method(Date, "now", () => now() + clock_error);
  for (const device of homes.keys()) {
    const space = await visit(device, true);
    if (device === 0) space.document("plan").set("/rows/-", { notes: as_text(), votes: as_counter(votes), place: as_atom({}) });
    await space.ready(), await space.sync(), await space.close();
  }
  for (let step = 0; step < 60; ++step) {
    clock_error = draw(4) === 0 ? -86_400_000 : 0;
    const online = draw(2) === 0, space = await visit(draw(homes.length), online), plan = space.document("plan"), row = plan.get("/rows/0");
    const letter = String.fromCodePoint(0x4e00 + step), at = draw(row.notes.length + 1), more = draw(9) - 4;
    const next = { notes: edited(row.notes, [at, 0, letter]), votes: row.votes + more, place: as_atom({ [step]: true }) };
    [() => plan.set("/rows/0", next),
      () => Object.entries(next).forEach(([key, value]) => plan.set(`/rows/0/${key}`, value)),
      () => (plan.text("/rows/0/notes").edit(at, 0, letter), plan.add("/rows/0/votes", more))][draw(3)]();
    letters.push(letter), votes += more;
    if (online) await space.sync();
    await space.close();
  }
  clock_error = 0;
  const summary = (row) => [[...row.notes].sort(), row.votes, Object.keys(row.place).length];
  for (const space of await Promise.all(homes.map((_, device) => visit(device, true))))
    await until(() => space.document("plan").value.rows.map(summary), [[letters, votes, 1]]);
});

test("a record that is set offline stays whole through two erases, and through an undo", async (t) => {
  const hub = await server(), homes = {};
  async function visit(user, online, action = () => {}) {
    const space = await client(t, online ? hub : null, user, { folder: homes[user] ??= folder() });
    await action(space.document("plan", { undo: true }));
    if (online) await space.sync();
    await space.close();
  }
  const row = (count) => ({ notes: "Mix" + "!".repeat(count), tags: ["egg"], votes: 100 + count });
  const shows = (count) => (plan) => until(() => plan.get("/row"), row(count));
  await visit("ann", true, (plan) => plan.set("/row", { ...row(0), notes: as_text("Mix"), votes: as_counter(100) }));
  await visit("bob", true, shows(0));
  await visit("bob", false, (plan) => plan.delete("/row"));
  await visit("ann", true, (plan) => plan.set("/row", row(1)));
  await visit("ann", false, (plan) => plan.set("/row", row(2)));
  await visit("bob", true, shows(1));
  await visit("cleo", true, async (plan) => (await shows(1)(plan), plan.delete("/row"), plan.set("/erased", true)));
  await visit("ann", true, (plan) => until(() => plan.value, { row: row(2), erased: true }));
  await visit("dan", true, async (plan) => (await shows(2)(plan), plan.delete("/row"), plan.undo()));
  for (const user of Object.keys(homes)) await visit(user, true, shows(2));
});

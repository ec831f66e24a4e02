// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The marks, the undo and the versions of a text, in Node.js.
import assert from "node:assert/strict";
import { test } from "node:test";
import { as_text } from "hearsay/replica";
import { client, events } from "./clients.mjs";
import { random, scaled, seeds, server, until } from "./support.mjs";

const shown = (text) => text.marks.map(({ from, to, name, value }) => `${name}${value}(${text.value.slice(from, to)})`).join("");
async function pair(t) {
  const hub = await server(), spaces = [await client(t, hub, "ann"), await client(t, hub, "bob")];
  return await Promise.all(spaces.map((each) => each.ready())), [...spaces, hub];
}

test("a corrected word keeps its comment, and an edit can name its marks", async (t) => {
  const text = (await client(t, null, "ann")).text("note");
  text.edit(0, 0, "😀 teh plan"), text.mark(3, 6, "comment"), text.edit(3, 3, "our");
  assert.equal(shown(text), "comment(our)");
  text.edit(4, 0, "-", { marks: [{ name: "link", value: "/x" }] });
  assert.equal(shown(text), "comment(o)link/x(-)comment(ur)");
  assert.deepEqual(text.marks_in(6, 99), [{ from: 6, to: 7, name: "comment", value: "", grows: false }]);
  assert.throws(() => text.edit(0, 0, "x", { marks: [{ name: "link", value: "x".repeat(70_000) }] }), RangeError);
  assert.throws(() => text.edit(0, 0, "x", { marks: [{}] }), TypeError);
  text.marks[0].to = 99, text.edit(12, 0, "!");
  assert.deepEqual([text.value, shown(text)], ["😀 o-ur plan!", "comment(o)link/x(-)comment(ur)"]);
});

test("an update is one step of undo, with its characters and its marks", async (t) => {
  const text = (await client(t, null, "ann")).text("note");
  assert.deepEqual([text.can_undo, text.can_redo], [false, false]);
  text.edit(0, 0, "a **bold** word"), text.end_step();
  text.update(() => (text.edit(8, 2, ""), text.mark(4, 8, "bold"), text.edit(2, 2, ""), text.mark(0, 1, "link")));
  text.undo();
  assert.deepEqual([text.value, shown(text), text.can_undo, text.can_redo], ["a **bold** word", "", true, true]);
  text.redo();
  assert.deepEqual([text.value, shown(text)], ["a bold word", "link(a)bold(bold)"]);
  text.update(() => text.mark(7, 11, "em")), text.edit(0, 0, "!"), text.undo();
  assert.deepEqual([text.value, shown(text)], ["a bold word", "link(a)bold(bold)em(word)"]);
});

test("a version can be compared and restored, and a backend reads the same marks", async (t) => {
  const [ann, bob, hub] = await pair(t), [hers, his] = [ann.text("note"), bob.text("note")];
  hers.edit(0, 0, "😀 Buy oat milk today"), hers.mark(7, 15, "bold", { grows: true });
  const version = JSON.parse(JSON.stringify({ ...hers.snapshot(), name: "Draft" }));
  await ann.sync();
  const { value, marks } = (await hub.ask("GET", "/spaces/list")).objects.find(({ name }) => name === "note");
  assert.deepEqual({ value, marks, name: "Draft" }, version);
  assert.deepEqual(marks, [{ position: 6, count: 8, name: "bold", value: "", grows: true }]);

  hers.edit(7, 3, "soy"), hers.mark(16, 21, "em");
  assert.deepEqual(hers.difference(version, hers.snapshot()).map(({ change, value }) => `${change}(${value})`).join(""),
    "same(😀 Buy )removed(oat)added(soy)same( milk )formatted(today)");
  await until(() => his.snapshot(), hers.snapshot());
  hers.restore(version), his.edit(6, 0, " some");
  for (const each of [hers, his]) await until(() => [each.value, shown(each)], ["😀 Buy some oat milk today", "bold(oat milk)"]);
  hers.undo();
  assert.deepEqual([hers.value, shown(hers)], ["😀 Buy some soy milk today", "bold(soy milk)em(today)"]);
  assert.throws(() => hers.restore({ value: hers.value, marks: hers.marks }), { name: "TypeError", message: /needs "position"/ });
  assert.throws(() => ann.document("plan").text("/note").snapshot(), { name: "TypeError", message: /within a document/ });
});

test("a text within a document reports the real edits of others", async (t) => {
  const [ann, bob] = (await pair(t)).slice(0, 2).map((each) => each.document("plan"));
  ann.set("/notes", as_text("Agenda\nmonday"));
  await until(() => bob.value.notes, "Agenda\nmonday");
  const seen = events(bob.text("/notes")), steps = [[7, 1, "M"], [6, 0, "\n"], [0, 0, "A"]];
  for (const [index, step] of steps.entries()) ann.text("/notes").edit(...step), await until(() => seen.length, index + 1);
  assert.deepEqual(seen.flatMap((each) => each.steps), steps);
});

test("a text within a document follows an erasure that comes with new content of the same size", async (t) => {
  for (let round = 0; round < 8; ++round) {  // both have to arrive in one turn
    const [ann, bob] = await pair(t), hers = ann.document("plan");
    hers.set("/notes", as_text("old secret")), await ann.sync();
    const his = bob.document("plan").text("/notes");
    events(his), await until(() => his.value, "old secret");
    ann.erase("plan"), hers.set("/notes", as_text("new words!"));
    await until(() => bob.document("plan").get("/notes"), "new words!");
    assert.equal(his.value, "new words!");
    await Promise.all([ann.discard(), bob.discard()]);
  }
});

test("a text that nobody follows has the new marks after an erasure that comes with content of the same size", async (t) => {
  const [ann, bob] = await pair(t), hers = ann.text("note"), his = bob.text("note");
  for (const name of ["old", "new"]) {
    ann.erase("note"), hers.edit(0, 0, `${name} words`), hers.mark(0, 3, name);
    await until(() => his.snapshot().value, `${name} words`), await until(() => his.snapshot().marks.length, 1);
    assert.deepEqual(his.marks_in(0, 9).map((each) => each.name), [name]);
  }
});

for (const seed of seeds(scaled(20))) test(`track names all that changes, and marks is what the module has, seed ${seed}`, async (t) => {
  const draw = random(seed), [ann, bob] = await pair(t), people = [ann, bob].map((space) => ({ space, text: space.text("note"), units: [] }));
  const units_in = (text, from, to) => {
    const marks = text.marks_in(from, to);
    return text.value.slice(from, to).split("").map((unit, index) => [unit, ...marks.filter((each) => each.from <= from + index && from + index < each.to).map(({ name, value }) => name + value).sort()]);
  };
  for (const me of people) {
    me.text.track((changes) => {
      for (const { at, removed, inserted } of changes) me.units.splice(at, removed, ...Array(inserted));
      me.units = me.units.map((each, at) => each ?? units_in(me.text, at, at + 1)[0]);
    });
  }
  for (let step = 0; step < 300; ++step) {
    const { text, space } = people[draw(2)], places = [0];
    for (const each of text.value) places.push(places.at(-1) + each.length);
    const first = draw(places.length), [from, to] = [places[first], places[Math.min(first + draw(6), places.length - 1)]], name = ["bold", "link"][draw(2)];
    const write = [() => text.edit(from, 0, ["ab", "😀", "é"][draw(3)]), () => text.edit(from, to - from, ["", "cde"][draw(2)]), () => text.unmark(from, to, name),
      () => text.mark(from, to, name, { value: `${draw(2)}`, grows: name === "bold" })][draw(4)];
    [write, write, write, write, () => text.update(() => (write(), text.edit(0, 0, "u"))), () => text.undo(), () => text.redo(), () => text.hold(draw(3) === 0)][draw(8)]();
    if (draw(200) === 0) text.hold(false), space.erase("note");
    if (draw(2) === 0) text.end_step();
    if (draw(3) === 0) await new Promise((next) => setTimeout(next, draw(4)));
    for (const { text, units } of people) {
      assert.deepEqual(units, units_in(text, 0, text.value.length));
      if (draw(2) === 0) assert.deepEqual(text.marks, text.marks_in(0, text.value.length));
    }
  }
  for (const { text } of people) text.hold(false);
  await until(() => JSON.stringify(people[0].text.snapshot()) === JSON.stringify(people[1].text.snapshot()));
  for (const { text } of people) assert.equal(shown(text), text.snapshot().marks.map((each) => `${each.name}${each.value}(${[...text.value].splice(each.position, each.count).join("")})`).join(""));
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The copies of trees and documents in JavaScript, which follow each change, against those that the module makes at once.
import assert from "node:assert/strict";
import { test } from "node:test";
import { client } from "./clients.mjs";
import { random, scaled, seeds } from "./support.mjs";

for (const seed of seeds(scaled(20))) test(`the value of a tree follows any number of changes, seed ${seed}`, async (t) => {
  const draw = random(seed), space = await client(t, undefined, "ann"), tree = space.tree("tree"), any = (all) => all[draw(all.length)];
  const below = (parent) => tree.children(parent).flatMap((id) => [id, ...below(id)]);
  const expected = (parent) => tree.children(parent).map((id) => ({ id, value: tree.copy(id), children: expected(id) }));
  for (let turn = 0; turn < 300; ++turn) {
    const all = [...below("root"), ...below("trash")], item = any(all), parent = draw(3) && any(all) || "root", choice = draw(100);
    if (!item || choice < 35) tree.insert(parent, { turn }, draw(tree.children(parent).length + 1));
    else if (choice < 55) tree.set(item, "/turn", turn);
    else if (choice < 85) [item, ...below(item)].includes(parent) || tree.move(item, parent, draw(2) ? 0 : undefined);
    else if (choice < 95) tree.delete(item);
    else choice < 99 ? tree.empty_trash() : space.erase("tree");
    if (draw(4) === 0) assert.deepEqual(tree.value, expected("root"));
  }
});

test("a program that changes the Map `values` harms nothing else", async (t) => {
  const map = (await client(t, undefined, "ann")).map("map"), { values } = map;
  map.set("a", "1"), values.clear(), map.set("b", "2");
  assert.deepEqual([map.get("a"), map.value.size, map.values === values, values.get("b")], ["1", 2, true, "2"]);
});

for (const seed of seeds(scaled(20))) test(`the value within an update follows its writes, and its failures, seed ${seed}`, async (t) => {
  const draw = random(seed), plan = (await client(t, undefined, "ann")).document("plan", { undo: true }), notes = plan.text("/notes");
  const write = (depth) => {
    const count = plan.copy("/rows")?.length, row = `/rows/${draw(count || 1)}`, choice = draw(depth < 3 ? 9 : 7);
    if (!count || choice < 2) plan.set("/rows/-", { n: draw(99) });
    else if (choice < 7) [() => plan.set(`${plan.stable(row)}/n`, draw(99)), () => plan.move(row, draw(count)), () => plan.delete(row), () => notes.edit(0, 0, "a"), () => plan.add("/sum")][choice - 2]();
    else if (choice < 8) plan.update(() => several(depth + 1));
    else assert.throws(() => notes.update(() => { throw (several(depth + 1), new Error("on purpose")); }), /on purpose/);
    if (draw(2)) assert.deepEqual(plan.value, plan.ask({}));
  };
  const several = (depth) => { for (let left = draw(8); left > 0; --left) write(depth); };
  for (let turn = 0; turn < 30; ++turn) plan.update(() => several(1)), await write(0);
  plan.set("/other", {});
  plan.update(() => {
    const { other } = plan.value;
    plan.add("/sum"), assert.equal(plan.value.other, other);
    other.sorted = true, assert.deepEqual(plan.value.other, {});
  });
});

test("stable finds the elements of an earlier value", async (t) => {
  const plan = (await client(t, undefined, "ann")).document("plan");
  plan.set("/a~1b", [{ id: 0 }, { id: 1 }, { id: 2, parts: [{}] }, { id: 3 }]);
  const rows = plan.value["a/b"], paths = rows.map((_, index) => plan.stable(`/a~1b/${index}`)), inner = plan.stable("/a~1b/2/parts/0");
  plan.stable(rows[0]), plan.delete(paths[0]), plan.delete(paths[1]), plan.move(paths[3], 0), plan.set(`${paths[2]}/done`, true);
  assert.deepEqual([...rows, rows[2].parts[0]].map((each) => plan.stable(each)), [...paths.with(1, undefined), inner]);
  plan.update(() => {
    plan.insert("/a~1b/0", {});
    assert.deepEqual([plan.stable(rows[3]), plan.stable(plan.value["a/b"][1])], [paths[3], paths[3]]);
  });
  assert.throws(() => plan.stable({ ...rows[3] }), /no copy/);
});

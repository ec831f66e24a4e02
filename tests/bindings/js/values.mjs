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

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// assign, set_default and copy, and the numbers that JavaScript lacks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as next_task } from "node:timers/promises";
import { as_atom, as_counter, as_text } from "hearsay/replica";
import { client, events } from "./clients.mjs";
import { server, until } from "./support.mjs";

// These two handle JSON as text, as another language would see it.
const store = (object, path, json, item) => object.write("apply", `{"value":${json},${JSON.stringify({ do: "set", item, path }).slice(1)}`);
const stored = (object, path, item) => object.driver.core.call("query", object.handle, JSON.stringify({ ask: "value", item, path }), "", 0, 0, String);
const kinds = (object, path, item) => object.ask({ ask: "copy", item, path }).as;
const alone = async (t) => (await client(t, null, "ann")).document("plan", { undo: true });
/** The ids of all these records round to one number. */
const record = (n, done = false) => `{"done":${done},"id":115292150460684700${n},"more":[${n}.0,${n},-0.0,1e+18,18446744073709551615],"title":"\\"${n}.0"}`;
const card = () => ({ "a/b": as_text("Milk"), votes: as_counter(2), at: as_atom([1, 2]), notes: ["plain", as_text("text")] });

test("assign leaves the title of a colleague, set wins against an erase, and defaults count once", async (t) => {
  const hub = await server(), both = [await client(t, hub, "ann"), await client(t, hub, "bob")];
  const [mine, theirs] = both.map((each) => each.document("plan")), todo = { title: "Milk", done: false };
  mine.set("/a", todo), store(mine, "/b", record(1));
  await until(() => theirs.value, mine.value);
  const b = { ...mine.value.b, done: true };
  theirs.set("/a/title", "Tea"), theirs.delete("/b"), theirs.set("/size", 9), theirs.set_default("/tags", [as_text("new")]);
  mine.assign("/a", { ...todo, done: true }), mine.set("/b", b), mine.set_default("/size", 1), mine.set_default("/tags", [as_text("new")]);
  for (const each of [mine, theirs]) await until(() => each.value, { a: { title: "Tea", done: true }, b, size: 9, tags: ["new"] });
  assert.deepEqual([stored(theirs, "/b"), kinds(mine, "/tags")], [record(1, true), { "/0": "text" }]);
});

for (const read of ["get", "copy"]) {
  for (const how of ["set", "assign", "assign with before"]) {
    test(`${read} and ${how} keep the numbers that the program has not touched`, async (t) => {
      const plan = await alone(t), tick = (todo) => ({ ...todo, done: true });
      const save = (path, change) => plan[how.split(" ")[0]](path, change(plan[read](path)), how.endsWith("before") ? plan.get(path) : undefined);
      store(plan, "", `{"a":[${[record(1), record(2), record(3), record(4)]}],"b":[]}`);
      const first = plan.stable("/a/0");
      save("/a/0", tick);
      save("/a", ([one, two, three, four]) => [tick(three), four, tick(two), one]);
      assert.deepEqual([stored(plan, "/a"), plan.stable("/a/3")], [`[${[record(3, true), record(4), record(2, true), record(1, true)]}]`, first]);
      save("", ({ a }) => ({ a: a.slice(2), b: [tick(a[1])] }));
      assert.equal(stored(plan, ""), `{"a":[${[record(2, true), record(1, true)]}],"b":[${record(4, true)}]}`);
      store(plan, "/c", '{"ids":[9007199254740993,-9007199254740995],"x":1.0,"y":1.0}');
      save("/c", (old) => ({ ...old, ids: [7, ...old.ids.toReversed()], y: 2, z: 1 }));
      assert.equal(stored(plan, "/c"), '{"ids":[7,-9007199254740995,9007199254740993],"x":1.0,"y":2,"z":1}');
    });
  }

  for (const read_before of ["get", "copy"]) {
    test(`assign undoes nothing since a value from ${read} and a before from ${read_before}`, async (t) => {
      const plan = await alone(t);
      plan.set("", card()), store(plan, "/x", "1.0"), store(plan, "/l", `[${[record(1), record(2)]}]`);
      const before = plan[read_before](), value = plan[read]();
      plan.set("/x", 5), plan.set("/at", as_atom([3])), plan.add("/votes"), plan.delete("/l/0");
      plan.assign("", { ...value, votes: 3, l: [{ ...value.l[0], title: "gone" }, { ...value.l[1], done: true }] }, before);
      assert.deepEqual([plan.value.x, plan.value.at, plan.value.votes, stored(plan, "/l")], [5, [3], 4, `[${record(2, true)}]`]);
    });
  }
}

test("a copy can be changed, and keeps its kinds and numbers in each write", async (t) => {
  const plan = await alone(t);
  plan.set("", { old: card(), list: [] }), store(plan, "/old/todo", record(1));
  const copy = plan.copy("/old"), { todo } = copy;
  copy["a/b"] += "!", ++copy.votes, copy.at.push(3), copy.notes = copy.notes.slice(1);
  assert.deepEqual([plan.value.old.at, plan.copy("/none"), plan.copy("/list")], [[1, 2], undefined, []]);
  plan.set("/single", [plan.copy("/old/votes"), plan.copy("/old/todo/id")]), plan.delete("/old");
  assert.deepEqual([stored(plan, "/single"), kinds(plan, "/single")], ["[2,1152921504606847001]", { "/0": "counter" }]);
  for (const [write, path] of [["set", "/a"], ["assign", "/b"], ["set_default", "/c"], ["insert", "/list/0"]]) {
    plan[write](path, { ...copy });
    assert.equal(stored(plan, path), `{"a/b":"Milk!","at":[1,2,3],"notes":["text"],"todo":${record(1)},"votes":3}`);
    assert.deepEqual(kinds(plan, path), { "/a~1b": "text", "/at": "atom", "/notes/0": "text", "/votes": "counter" });
  }
  plan.patch([{ op: "add", path: "/d", value: copy }]), plan.set("/e", as_atom(todo)), plan.set("/e", as_atom({ ...plan.value.e, done: true }));
  assert.deepEqual([stored(plan, "/d/todo"), stored(plan, "/e")], [record(1), record(1, true)]);
});

test("the items of a tree have the same functions", async (t) => {
  const tree = (await client(t, null, "ann")).tree("tree"), item = tree.insert("root", card());
  store(tree, "/todo", record(1), item);
  const before = tree.get(item);
  tree.set(item, "/todo", { ...before.todo, done: true }), tree.assign(item, "", { ...before, votes: 3 }, before);
  tree.set_default(item, "/votes", 0), tree.set_default(item, "/size", 1);
  const twin = tree.insert("root", tree.copy(item));
  assert.deepEqual([stored(tree, "/todo", twin), tree.get(twin).votes, tree.copy(twin, "/size")], [record(1, true), 3, 1]);
  assert.deepEqual(kinds(tree, "", twin), kinds(tree, "", item));
});

test("undo takes an assign back, and a wrong or empty one changes nothing", async (t) => {
  const plan = await alone(t);
  store(plan, "/a", record(1));
  await next_task();
  plan.update(() => plan.assign("/a", { ...plan.copy("/a"), done: true }));
  plan.undo();
  const seen = events(plan), cycle = plan.copy("/a");
  cycle.self = cycle;
  plan.assign("", plan.value), plan.assign("/a/id", plan.value.a.id);
  for (const [message, write] of [
    [/a path has to be a string/, () => plan.assign({}, {})], [/a path has to be a string/, () => plan.copy(1)], [/delete to remove/, () => plan.assign("/a")],
    [/circular/, () => plan.set("/b", cycle)], [/no JSON/, () => plan.assign("/a", { n: 1, map: new Map() })], [/no JSON/, () => plan.assign("/a", {}, NaN)],
    [/needs "value"/, () => plan.set_default("/b")],
  ]) assert.throws(write, { name: "TypeError", message });
  assert.deepEqual([stored(plan, ""), seen], [`{"a":${record(1)}}`, []]);
});

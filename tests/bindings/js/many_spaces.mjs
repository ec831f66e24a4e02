// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// What the spaces of one process share: an instance of the module, and sockets.
import assert from "node:assert/strict";
import * as fs from "node:fs";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { local_copies, open } from "hearsay/replica";
import WebSocket from "ws";
import { client, events } from "./clients.mjs";
import { folder, server, token, until, writer_in } from "./support.mjs";

const collect_garbage = (setFlagsFromString("--expose-gc"), runInNewContext("gc"));
const instance_of = (space) => space.counter("hits").driver.core.instance;

test("200 spaces of two users take two sockets, which end with their last spaces", async () => {
  const hub = await server(), sockets = [];
  class Counted extends WebSocket { constructor(...given) { super(...given), sockets.push(this); } }
  const notes = await Promise.all(Array.from({ length: 200 }, (_, index) => {
    const [name, user] = [`note/${index}`, index % 2 ? "ann" : "bob"];
    return open(name, { server: hub.url, user, token: token(user, name), WebSocket: Counted });
  }));
  await Promise.all(notes.map((each, index) => (each.counter("hits").add(index + 1), each.sync())));
  for (const [index, each] of notes.entries()) await each.close(), assert.equal(await hub.value(each.name, "hits"), index + 1);
  await until(() => sockets.map((each) => each.readyState), [WebSocket.CLOSED, WebSocket.CLOSED]);
});

test("an update can write to another space, and takes back only its own writes", async (t) => {
  const [one, two] = [(await client(t, undefined, "ann")).document("plan"), (await client(t, undefined, "bob")).document("plan")];
  const seen = [events(one), events(two)];
  assert.throws(() => one.update(() => {
    two.update(() => (two.set("/b", 2), one.set("/a", 1)));
    throw new Error("stop");
  }), /stop/);
  assert.deepEqual([one.value, two.value, seen.map((each) => each.length)], [{}, { b: 2 }, [0, 1]]);
});

test("a closed space can be read, and is freed once nobody has it", async (t) => {
  const instance = instance_of(await client(t, undefined, "ann")), calls = [], { call } = instance;
  instance.call = (space, name, ...rest) => (name === "drop" && calls.push(space), call.call(instance, space, name, ...rest));
  const closed = async (name) => {
    const space = await open(name), plan = space.document("plan");
    return plan.update(() => plan.set("/name", name)), await space.close(), plan;
  };
  const held = await closed("held"), dropped = await closed("dropped").then((plan) => plan.driver.core.number);
  await until(() => (collect_garbage(), calls.includes(dropped)));
  assert.deepEqual(held.value, { name: "held" });
});

test("a large instance takes no further spaces, and a trap ends those of one instance", async (t) => {
  const [ann, bob] = [await client(t, undefined, "ann"), await client(t, undefined, "bob")];
  instance_of(ann).exports.memory.grow(4096);
  const cleo = await client(t, undefined, "cleo");
  t.mock.method(Date, "now", () => { throw new Error("the clock has failed"); }, { times: 1 });
  assert.throws(() => ann.map("map").set("key", "value"), /hearsay has failed/);
  assert.deepEqual([ann, bob, cleo].map((each) => each.status.may_write), [false, false, true]);
});

test("a space tries the token of a later open, but only if its own one fails", async (t) => {
  const hub = await server(), ann = await client(t, hub, "ann", { token: "expired" });
  await until(() => /refuses the token/.test(ann.status.problem));
  let asked = 0;
  await client(t, hub, "ann", { token: () => (++asked, token("ann", "list", "write", 6)) });
  ann.counter("hits").add(), await ann.sync();
  await client(t, hub, "ann", { token: () => (asked = -Infinity) });
  await until(() => asked >= 2);
});

test("local_copies says which copies in a folder are saved, and removes only these", async (t) => {
  const [hub, home] = [await server(), folder()], list = async (user) => (await local_copies({ folder: home, user })).map((each) => [each.name, each.user, each.saved]);
  assert.deepEqual(await local_copies({ folder: `${home}/missing` }), []);
  for (const space of [await client(t, hub, "ann", { folder: home }), await open("note/1", { user: "zoë b", folder: home })]) {
    space.counter("hits").add(), space.name === "list" && await space.sync(), await space.close();
  }
  const running = await open("open", { user: "ann", folder: home });
  for (const each of ["old-0c91dd162ace2900", "photos-0c91dd162ace2900"]) fs.mkdirSync(`${home}/${each}`);
  fs.writeFileSync(`${home}/old-0c91dd162ace2900/entries`, "damaged");
  assert.deepEqual(await list(), [["", "", false], ["list", "ann", true], ["note/1", "zoë b", false], ["open", "ann", true]]);
  running.counter("hits").add();
  assert.deepEqual(await list("ann"), [["list", "ann", true], ["open", "ann", false]]);
  for (const each of await local_copies({ folder: `${home}/` })) await each.discard();
  assert.deepEqual([fs.readdirSync(home), running.status.may_write], [["photos-0c91dd162ace2900"], false]);
});

test("visits that change every kind share one writer id", async (t) => {
  const [hub, home, writers] = [await server(), folder(), new Set()];
  for (let visit = 0; visit < 20; ++visit) {
    const space = await client(t, hub, "ann", { folder: visit % 4 ? home : undefined }), plan = space.document("plan");
    await space.catch_up();
    plan.set("/list", []), plan.set("/list/-", visit), writers.add(writer_in(plan.stable("/list/0")));
    space.counter("hits").add(), space.counters("by key").add(`${visit}`), space.set("set").add(`${visit}`), space.text("text").edit(0, 0, "a");
    space.map("map").set(`${visit}`, "a"), space.expiring_map("brief").set(`${visit}`, "a", { lifetime: 60_000 }), space.tree("tree").insert("root", visit);
    for (const each of [space.counters("by key"), space.set("set"), space.map("map"), space.expiring_map("brief")]) each.delete(`${visit - 1}`);
    await space.sync(), await space.close();
  }
  assert.deepEqual([await hub.value("list", "hits"), await hub.value("list", "by key"), writers.size], [20, { 19: 1 }, 1]);
});

test("a page that is left stays saved", async (t) => {
  const space = await client(t, await server(), "ann"), counts = space.counters("counts");
  counts.add("a"), counts.add("b"), counts.delete("a"), space.map("map").set("key", "value"), await space.sync();
  counts.driver.hand_over(), counts.driver.turn();
  assert(space.status.saved);
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Replicas in Node.js with killed processes, damaged folders, wrong clocks and refused tokens.
import assert from "node:assert/strict";
import { once } from "node:events";
import * as fs from "node:fs";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { Forbidden, local_copies, open } from "hearsay/replica";
import WebSocket from "ws";
import { client, events } from "./clients.mjs";
import { folder, kill, random, scaled, seeds, server, start, token, until } from "./support.mjs";

const script = (text) => start(process.execPath, ["--input-type=module", "-e", `import { open } from "hearsay/replica"; import WebSocket from "ws"; ${text}`]);
const file_in = (home) => `${home}/${fs.readdirSync(home)[0]}/entries`;

for (const seed of seeds(scaled(4))) test(`no confirmed write is lost or doubled while replicas and servers are killed, seed ${seed}`, async (t) => {
  const draw = random(seed), first = await server(), servers = [first, await first.follower()];
  await until(async () => "spaces" in await servers[1].ask("GET", "/spaces"), true);  // a new follower sends clients on
  const users = ["ann", "bob", "cleo"].map((name) => ({ name, home: name === "cleo" ? undefined : folder(), written: 0, confirmed: new Set() }));
  const run = async (user) => {
    const options = { server: servers.map((each) => each.url), user: user.name, token: token(user.name, "list"), folder: user.home };
    const child = script(`const space = await open("list", { ...${JSON.stringify(options)}, WebSocket }), all = space.document("all");
      const notes = all.text("/notes");
      for (let i = ${user.written += 100_000}; ; ++i) {
        all.update(() => {
          all.set("/list/-", "${user.name} " + i), all.add("/counts/${user.name} " + i), all.set("/filler", "x".repeat(i % 7 ? 0 : 20_000) + i);
          notes.edit(notes.value.length, 0, "${user.name} " + i + ";");
        });
        (i % 3 && ${user.home !== undefined} ? space.keep() : space.sync()).then(() => console.log(i));
        await new Promise((next) => setTimeout(next, i % 5));
      }`);
    const lines = createInterface(child.stdout).on("line", (line) => user.confirmed.add(`${user.name} ${line}`));
    await once(lines, "line");
    await pause(draw(300));
    await kill(child);
  };
  for (let round = 0; round < 6; ++round) {
    const victim = servers[draw(2)];
    await Promise.all([...users.map(run), pause(draw(500)).then(() => victim.kill())]);
    await victim.start();
  }
  const spaces = await Promise.all(users.map((each) => client(t, servers, each.name, { folder: each.home })));
  await Promise.all(spaces.map((each) => each.sync()));
  for (const read of [...servers.map((each) => () => each.value("list", "all")), ...spaces.map((each) => () => each.document("all").value)]) {
    await until(async () => {
      const { list = [], counts = {}, notes = "" } = await read() ?? {}, found = new Set(list), typed = notes.split(";").slice(0, -1);
      return {
        lost: users.flatMap((each) => [...each.confirmed].filter((item) => !found.has(item))), doubled: list.length - found.size,
        torn: [...list, ...Object.keys(counts)].filter((item) => counts[item] !== 1 || !found.has(item)),
        typed: String(typed.sort()) === String(list.toSorted()),
      };
    }, { lost: [], doubled: 0, torn: [], typed: true });
  }
  await Promise.all(servers.map((each) => each.kill()));
});

test("a process that writes once and ends loses nothing, and two cannot share a folder", async (t) => {
  const [home, hub] = [`${folder()}/${"long".repeat(40)}`, await server("--dev")];
  assert.deepEqual(await once(script(`(await open("list", { folder: "${home}" })).counter("hits").add(1);`), "exit"), [0, null]);
  const brief = `const space = await open("list", { server: "${hub.url}", user: "bob", WebSocket }); space.counter("hits").add(10); await space.close();`;
  assert.deepEqual(await once(script(brief), "exit"), [0, null]);
  const space = await open("list", { folder: home, server: hub.url, WebSocket });
  t.after(() => space.close());
  assert.deepEqual([space.counter("hits").value, space.status.saved, space.status.kept, space.status.ready], [1, false, true, false]);
  await space.sync(), await space.ready();
  assert.deepEqual([space.counter("hits").value, await hub.value("list", "hits")], [11, 11]);
  const second = script(`await open("list", { folder: "${home}" }).catch((error) => console.log(error.message));`);
  assert.match(String((await once(second.stdout, "data"))[0]), /another process or thread uses the folder/);
});

test("after ready and keep, a device has the space without its server", async (t) => {
  const [home, hub] = [folder(), await server()], ann = await client(t, hub, "ann");
  for (let i = 0; i < 30; ++i) ann.map("photos").set(`${i}`, `${i}`.repeat(20_000));
  await ann.sync();
  const options = JSON.stringify({ server: hub.url, user: "bob", token: token("bob", "list"), folder: home });
  await once(script(`const space = await open("list", { ...${options}, WebSocket }); await space.ready(), await space.keep(), process.exit();`), "exit");
  await hub.kill();
  assert.equal((await client(t, hub, "bob", { folder: home })).map("photos").get("29"), "29".repeat(20_000));
});

test("a copy gets its label with its first changes if it could not get it when it was opened", async () => {
  const home = folder(), options = { folder: home, user: "ann" };
  await (await open("list", options)).close();
  const label = file_in(home).replace(/entries$/, "label");
  fs.rmSync(label), fs.mkdirSync(label);  // fails the write, as a full disk does
  const space = await open("list", options);
  fs.rmdirSync(label);
  space.counter("hits").add(), await space.keep(), await space.close();
  assert.deepEqual((await local_copies(options)).map((each) => each.name), ["list"]);
});

test("a replica starts offline with what it had, and close does not drop the only copy of a change", async (t) => {
  const [home, hub] = [folder(), await server()];
  const before = await client(t, hub, "ann", { folder: home });
  before.counter("hits").add();
  await before.ready(), await before.sync(), await before.close(), await hub.kill();
  const after = await open("list", { server: hub.url, user: "ann", token: () => token("ann", "list"), folder: home, WebSocket });
  assert.deepEqual([after.counter("hits").value, after.status.saved, after.status.ready], [1, true, true]);
  after.counter("hits").add();
  await assert.rejects(after.sync({ timeout: 300 }), { name: "TimeoutError", message: /no connection to/ });
  await after.close();

  const diskless = await client(t, hub, "bob");
  diskless.counter("hits").add(10);
  await assert.rejects(diskless.close(), /stays open/);
  await hub.start(), await diskless.sync(), await diskless.close();
  assert.equal(await hub.value("list", "hits"), 11);
});

test("a new device cannot hide a list that it has not got yet", async (t) => {
  const hub = await server(), ann = await client(t, hub, "ann");
  ann.document("plan").set("/todos", [{ done: false }]), await ann.sync(), await hub.kill();
  const bob = await client(t, hub, "bob"), plan = bob.document("plan");
  for (const write of [() => plan.set("/todos/0/done", true), () => plan.set("/todos/0", {}), () => plan.set("/todos/0/tags/-", "a"), () => plan.add("/todos/0/votes"),
    () => plan.set("/todos/-/done", true)]) assert.throws(write, { name: "RangeError", message: /no element .\/todos\/[0-].*wait for ready/ });
  plan.set("/votes", {}), plan.set("/votes/7", true), plan.set("/rows/-", {}), plan.set("/rows/0/cells/-", 1), plan.set("/years/2020s/best", 1);
  plan.set("/budget/2027", 1);
  await hub.start(), bob.reconnect(), await bob.ready();
  plan.set("/todos/0/done", true), plan.set("/users/42/name", "Bob"), await bob.sync();
  assert.deepEqual(await hub.value("list", "plan"),
    { todos: [{ done: true }], votes: { 7: true }, rows: [{ cells: [1] }], years: { "2020s": { best: 1 } }, budget: { 2027: 1 }, users: { 42: { name: "Bob" } } });
});

test("a torn entry, damage and a removed folder lose no more than they must", async () => {
  const home = folder(), hits = async (add) => {
    const space = await open("list", { folder: home }), warnings = events(space, "warning");
    for (let i = 0; i < add; ++i) space.counter("hits").add(), await space.keep();
    const { value } = space.counter("hits");
    return await pause(1), await space.close(), [value, warnings.length];
  };
  await hits(5);
  const whole = fs.readFileSync(file_in(home));
  fs.writeFileSync(file_in(home), whole.subarray(0, -3));
  assert.deepEqual([await hits(1), await hits(0)], [[5, 0], [5, 0]]);
  fs.writeFileSync(file_in(home), whole.with(40, whole[40] ^ 1));
  assert.deepEqual([await hits(0), fs.statSync(`${file_in(home)}.damaged`).size], [[0, 1], whole.length]);
  const middle = 24 + whole.readUInt32LE(8);  // the header of the second entry
  fs.writeFileSync(file_in(home), Buffer.from(whole).fill(0, middle, middle + 24));
  assert.equal((await hits(0))[1], 1);
  fs.truncateSync(file_in(home));
  assert.deepEqual([await hits(1), await hits(0)], [[1, 1], [1, 0]]);
  fs.rmSync(file_in(home));

  const space = await open("list", { folder: home });
  space.counter("hits").add(7), await space.keep();
  fs.rmSync(home, { recursive: true });
  space.counter("hits").add(), await space.close();
  assert.deepEqual(await hits(0), [8, 0]);
});

test("a copy of format 1 opens whole", async () => {
  const home = folder(), inner = `${home}/list-0c91dd162ace2900`;
  fs.mkdirSync(inner), fs.copyFileSync(`${process.env.ROOT}/tests/fuzz/corpus/entries/format_1`, `${inner}/entries`);
  const space = await open("list", { folder: home, user: "ann" });
  assert.deepEqual([space.counter("a").value, space.counters("b").get("x"), [...space.set("c").value], space.map("d").get("k"), space.expiring_map("e").get("k"),
    space.text("f").value, space.document("g").value, space.tree("h").value.map((each) => each.value)], [3, 3, ["1", "2"], "2", "2", "2😀1😀", { l: [1, 2] }, [1, 2]]);
  await space.close();
});

test("a copy of a later format stays as it is", async () => {
  const home = folder(), later = Buffer.from("f7df7f55c164b7e100000000020000000000000000000000", "hex");
  const space = await open("list", { folder: home });
  space.counter("hits").add(), await space.close();
  fs.writeFileSync(file_in(home), later);
  await assert.rejects(open("list", { folder: home }), /has format 2.*use a later version/);
  assert.deepEqual(fs.readFileSync(file_in(home)), later);
});

test("overwrites do not fill the folder", async (t) => {
  const home = folder(), space = await client(t, await server("--rate", "64MB"), "ann", { folder: home });
  for (let i = 0; i < scaled(4000); ++i) space.map("map").set(`key ${i % 10}`, String(i).padEnd(5000)), await space.keep();
  assert(fs.statSync(file_in(home)).size < 1_000_000);
});

test("a clock that is a day off delays no write", async (t) => {
  const hub = await server();
  for (const error of [86_400_000, -86_400_000]) {
    const options = { server: hub.url, user: "ann", token: token("ann", "list"), folder: folder() };
    const wrong = (key) => script(`const { now } = Date; Date.now = () => now() + ${error};
      const space = await open("list", { ...${JSON.stringify(options)}, WebSocket });
      ${key === "ready" ? "await space.ready();" : ""}
      space.map("map").set("${key}", "${error}"), space.document("plan").set("/${key}", ${error}), await space.sync(), await space.close();`);
    for (const key of ["ready", "again"]) assert.deepEqual(await once(wrong(key), "exit"), [0, null]);
    const bob = await client(t, hub, `bob ${error}`);
    await until(() => [bob.map("map").value, bob.document("plan").value],
      [new Map([["again", `${error}`], ["ready", `${error}`]]), { again: error, ready: error }]);
  }
});

test("a clock that was a day behind and is corrected delays no write", async (t) => {
  const hub = await server(), options = { server: hub.url, user: "ann", token: token("ann", "list"), folder: folder() };
  for (const error of [-86_400_000, 0]) {
    const run = script(`const { now } = Date; Date.now = () => now() + ${error};
      const space = await open("list", { ...${JSON.stringify(options)}, WebSocket });
      await space.ready(), space.map("map").set("key", "${error}"), await space.sync(), await space.close();`);
    assert.deepEqual(await once(run, "exit"), [0, null]);
  }
  const bob = await client(t, hub, "bob");
  await until(() => bob.map("map").get("key"), "0");
});

test("sync waits for the first of 300 visits without a server", async (t) => {
  const hub = await server(), home = folder();
  for (let visit = 0; visit < 300; ++visit) {
    const space = await open("list", { user: "ann", folder: home });
    space.counter("hits").add();
    for (let key = 0; visit < 3 && key < 10; ++key) space.map("map").set(`${visit} ${key}`, "x".repeat(60_000));
    await space.close();
  }
  const space = await client(t, hub, "ann", { folder: home });
  await space.sync(), await hub.kill(), await space.discard(), await hub.start();
  assert.equal(await hub.value("list", "hits"), 300);
});

test("an expired login loses nothing, a reader cannot write, and another user gets nothing", async (t) => {
  const hub = await server();
  let login = () => token("ann", "list", "write", 1);
  const ann = await client(t, hub, "ann", { token: () => login() });
  await ann.ready();
  login = () => Promise.reject(new Error("please log in"));
  await until(() => /please log in/.test(ann.status.problem));
  ann.counter("hits").add();
  login = () => token("eve", "list");
  await until(() => /belong to the user "ann"/.test(ann.status.problem));
  assert.throws(() => ann.counter("hits").add(), Forbidden);
  assert.equal(await hub.value("list", "hits"), undefined);
  login = () => token("ann", "list");
  await ann.sync();

  const carol = await client(t, hub, "carol", { access: "read" });
  await carol.ready();
  assert.throws(() => carol.counter("hits").add(), { name: "Forbidden", message: /may only read/ });
  assert.deepEqual([carol.counter("hits").value, carol.status.may_write, carol.status.saved], [1, false, true]);
});

test("in a full space, only a sync with a timeout fails, and does so early", async (t) => {
  const hub = await server("--space-bytes", "20KB"), ann = await client(t, hub, "ann"), notes = ann.map("notes");
  notes.set("large", "x".repeat(30_000));
  const patient = ann.sync();
  await assert.rejects(ann.sync({ timeout: 3_600_000 }), { name: "TimeoutError", message: /is full/ });
  notes.delete("large"), notes.set("small", "y");
  await Promise.all([patient, ann.sync({ timeout: 3_600_000 })]);
  assert.deepEqual(await hub.value("list", "notes"), { small: "y" });
});

test("a deleted space leaves the device", async (t) => {
  const [home, hub] = [folder(), await server()], space = await client(t, hub, "ann", { folder: home });
  const [diary, ended] = [space.document("diary"), events(space, "close")];
  diary.set("/today", "secret"), await space.sync();
  assert.equal(diary.value.today, "secret");
  await hub.ask("DELETE", "/spaces/list");
  await until(() => [ended.map((each) => each.message), fs.readdirSync(home), diary.value], [["the space was deleted"], [], {}]);
  for (const wait of ["sync", "keep", "catch_up"]) await assert.rejects(space[wait](), { message: "the space was deleted" }, wait);
  assert.deepEqual([space.status.kept, space.status.saved], [false, false]);
});

test("a copy that is discarded after its close is not kept", async () => {
  const home = folder(), space = await open("list", { folder: home });
  space.counter("hits").add(), await space.close();
  assert.equal(space.status.kept, true);
  await space.discard();
  assert.deepEqual([space.status.kept, fs.readdirSync(home)], [false, []]);
});

test("after a trap, nothing more is saved, and the space can be opened again", async (t) => {
  const home = folder(), space = await open("list", { folder: home }), ended = events(space, "close");
  space.counter("hits").add(), await space.keep();
  t.mock.method(Date, "now", () => { throw new Error("the clock has failed"); }, { times: 1 });
  assert.throws(() => space.map("map").set("key", "value"), /hearsay has failed/);
  assert.throws(() => space.counter("hits").add(), /hearsay has failed/);
  await until(() => ended.length, 1);
  const again = await open("list", { folder: home });
  assert.deepEqual([again.counter("hits").value, again.map("map").value.size], [1, 0]);
  await again.close();
});

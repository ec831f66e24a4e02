// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Replicas in Node.js that are large, many, slow or long away, and their limits. ENTRIES sets the size of the large space.
import assert from "node:assert/strict";
import { once } from "node:events";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { as_counter, as_text, open } from "hearsay/replica";
import { client } from "./clients.mjs";
import { effort, folder, scaled, server, server_with, start, token, until } from "./support.mjs";

/** A link of so many bytes a second in each direction. After `forget`, its connections stay open and carry nothing, as behind a NAT. */
async function link(t, hub, rate) {
  const sockets = [];
  let lives = 0;
  const proxy = createServer((near) => {
    const far = connect(new URL(hub.url).port, "127.0.0.1"), life = lives;
    for (const [from, to] of [[near, far], [far, near]]) {
      sockets.push(from.on("error", () => {}).on("close", () => life === lives && to.destroy()));
      from.on("data", async (data) => {
        from.pause(), await pause(1000 * data.length / rate), from.resume();
        if (life === lives) to.write(data);
      });
    }
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  t.after(() => (proxy.close(), sockets.forEach((each) => each.destroy())));
  return { url: `ws://127.0.0.1:${proxy.address().port}/sync`, forget: () => ++lives };
}

test("a large space with one large update reaches a second device, and opens again", async (t) => {
  const count = Number(process.env.ENTRIES ?? scaled(200_000)), home = folder(), block = "x".repeat(scaled(10_000));
  const hub = await server("--rate", "1GB", "--space-bytes", "1GB"), ann = await client(t, hub, "ann", { folder: home }), map = ann.map("map");
  for (let key = 0; key < count; ++key) if (map.set(`${key}`, "v") ?? key % 10_000 === 0) await pause(0);
  map.update(() => { for (let key = 0; key < 1000; ++key) map.set(`large ${key}`, block); });
  await ann.sync(), await ann.close();
  const bob = await client(t, hub, "bob");
  await bob.ready();
  for (const each of [bob, await client(t, null, "ann", { folder: home })])
    assert.deepEqual([each.map("map").values.size, each.map("map").get("large 999")], [count + 1000, block]);
});

test("many clients write at once, and each gets all", async (t) => {
  const hub = await server(), count = scaled(200);
  const all = await Promise.all(Array.from({ length: count }, (_, index) => client(t, hub, `user ${index}`)));
  await Promise.all(all.map(async (each) => { for (let i = 0; i < 3; ++i) each.counter("hits").add(), await each.sync(); }));
  for (const each of all) await until(() => each.counter("hits").value, 3 * count);
});

test("a replica that opens nothing has all objects when it is offline, and its folder stays small", async (t) => {
  const hub = await server("--rate", "64MB"), home = folder(), idle = await client(t, hub, "ann", { folder: home }), bob = await client(t, hub, "bob");
  await idle.ready();
  for (let i = 0; i < 400; ++i) bob.map("map").set("key", String(i).padEnd(5000)), await bob.sync();
  bob.document("plan").text("/notes").edit(0, 0, "tea"), await bob.sync(), bob.counter("end").add();
  await until(() => idle.counter("end").value, 1), await idle.close();
  assert(fs.statSync(`${home}/${fs.readdirSync(home)[0]}/entries`).size < 1_000_000);
  const offline = await client(t, null, "ann", { folder: home });
  assert.deepEqual([offline.map("map").get("key").trim(), offline.document("plan").value], ["399", { notes: "tea" }]);
});

test("what a device has shown during a brief visit is there offline", async (t) => {
  const hub = await server(), ann = await client(t, hub, "ann");
  for (let visit = 1; visit <= 30; ++visit) {
    ann.counter("hits").add(), await ann.sync();
    const home = { folder: folder() }, brief = await client(t, hub, "bob", home);
    await (visit % 2 ? brief.ready() : until(() => brief.counter("hits").value, visit)), await brief.close();
    const offline = await client(t, null, "bob", home);
    assert.equal(offline.counter("hits").value, visit);
    await offline.close();
  }
});

test("offline work passes a link of 128 KiB/s in both directions", async (t) => {
  const hub = await server(), slow = await link(t, hub, 128 << 10), home = folder(), count = scaled(200);
  const offline = await open("list", { user: "ann", folder: home });
  for (let key = 0; key < count; ++key) await offline.map("map").set(`${key}`, "x".repeat(10_000));
  offline.document("plan").text("/notes").edit(0, 0, "word ".repeat(100 * count));
  offline.text("rich").restore({ value: "word ".repeat(100 * count), marks: Array.from({ length: 15 * count }, (_, index) => ({ position: 30 * index, count: 4, name: "bold" })) });
  await offline.close();
  await (await client(t, slow, "ann", { folder: home })).sync();
  const bob = await client(t, slow, "bob");
  await bob.ready();
  assert.deepEqual([bob.map("map").values.size, bob.document("plan").text("/notes").value.length, bob.text("rich").marks.length], [count, 500 * count, 15 * count]);
});

if (effort >= 100) test("a connection that a NAT has forgotten is replaced", async (t) => {
  const hub = await server(), nat = await link(t, hub, Infinity), space = await client(t, nat, "ann");
  await space.ready(), nat.forget(), space.counter("hits").add(), await space.sync();
  assert.equal(await hub.value("list", "hits"), 1);
});

test("a hanging disk delays neither a write nor the server, and is not reported as kept", async (t) => {
  const hub = await server(), home = folder(), space = await client(t, hub, "ann", { folder: home }), real = fs.promises.open;
  await space.ready();
  let resume;
  const hang = new Promise((done) => { resume = done; });
  t.mock.method(fs.promises, "open", (...given) => hang.then(() => real(...given))), syncBuiltinESMExports();
  for (let i = 0; i < 20; ++i) space.counter("hits").add(), await space.sync();
  assert.deepEqual([space.status.saved, space.status.kept, await hub.value("list", "hits")], [true, false, 20]);
  resume(), t.mock.restoreAll(), syncBuiltinESMExports(), await space.keep(), await space.close();
  assert.equal((await client(t, null, "ann", { folder: home })).counter("hits").value, 20);
});

for (const [mishap, happen] of Object.entries({
  "removed": (home) => fs.rmSync(home, { recursive: true }),
  "overwritten with an earlier copy": (home, earlier) => fs.cpSync(earlier, home, { recursive: true }),
})) for (const step of ["a write", "keep", "close"]) test(`after its folder was ${mishap}, ${step} saves everything again`, async (t) => {
  const [home, earlier, later] = [folder(), folder(), folder()], space = await client(t, null, "ann", { folder: home });
  const copy = (to) => fs.cpSync(home, to, { recursive: true, filter: (path) => !path.endsWith(".lock") });
  space.counter("hits").add(), await space.keep(), copy(earlier);
  space.counter("hits").add(), await space.keep(), happen(home, earlier);
  if (step === "a write") space.counter("hits").add(), await until(() => space.status.kept);
  else await space[step]();
  copy(later);
  assert.equal((await client(t, null, "ann", { folder: later })).counter("hits").value, step === "a write" ? 3 : 2);
});

for (const ending of ["", ".lock"]) test(`a process whose files *${ending} were removed locks its folder again`, async (t) => {
  const home = folder(), space = await client(t, null, "ann", { folder: home });
  space.counter("hits").add(), await space.keep();
  const files = () => fs.readdirSync(home, { recursive: true }).filter((path) => path.includes("/"));
  for (const each of files()) if (each.endsWith(ending)) fs.rmSync(`${home}/${each}`);
  space.counter("hits").add(), await space.keep();
  assert.deepEqual(files().map((path) => path.split(/[/.]/).at(-1)).sort(), ["entries", "label", "lock"]);
});

test("changes that a restored server lacks are not saved until it has them again", async (t) => {
  const [data, backup, home] = [folder(), folder(), folder()], hub = await server_with({ data });
  const first = await client(t, hub, "ann", { folder: home });
  first.counter("hits").add(), await first.sync();
  await hub.kill(), fs.cpSync(data, backup, { recursive: true, filter: (path) => !fs.statSync(path).isSocket() }), await hub.start();
  first.counter("hits").add(), await first.sync(), await first.close(), await hub.kill();
  const restored = await server_with({ data: backup }), second = await client(t, restored, "ann", { folder: home }), saved = [];
  second.addEventListener("status", () => saved.push(second.status.saved));
  await second.catch_up(), await second.sync(), await second.close(), await restored.kill(), await restored.start();
  assert(saved.includes(false));
  assert.equal(await restored.value("list", "hits"), 2);
});

test("a device that was away for a month brings its writes, and nothing that others have deleted", async (t) => {
  if (!process.env.FAKETIME_LIBRARY) return console.log("skipped: libfaketime is missing");
  const home = folder(), month = 31 * 86_400, { now } = Date;
  const hub = await server(), [ann, bob] = [await client(t, hub, "ann", { folder: home }), await client(t, hub, "bob")];
  ann.document("card").set("", { notes: as_text("old tea"), votes: as_counter(1) });
  ann.map("map").set("old", "1"), ann.document("plan").set("/list", ["old"]), ann.text("note").edit(0, 0, "old "), await ann.sync(), await ann.close();
  await until(() => [bob.map("map").get("old"), bob.document("plan").value, bob.text("note").value], ["1", { list: ["old"] }, "old "]);
  await until(() => bob.document("card").get("/votes"), 1), bob.document("card").set("", { notes: "tea", votes: 3 });
  bob.map("map").delete("old"), bob.document("plan").delete("/list/0"), bob.text("note").edit(0, 4, ""), await bob.sync(), await bob.close();
  const away = await open("list", { user: "ann", folder: home });
  away.document("card").set("", { notes: "old tea!", votes: 11 });
  away.map("map").set("new", "2"), away.document("plan").set("/list/-", "new"), away.text("note").edit(2, 0, "new"), await away.close();

  await hub.kill(), await hub.start({ LD_PRELOAD: process.env.FAKETIME_LIBRARY, FAKETIME: `+${month}`, FAKETIME_DONT_FAKE_MONOTONIC: "1" });
  t.mock.method(Date, "now", () => now() + 1000 * month);
  const later = (user, more) => client(t, hub, user, { token: token(user, "list", "write", 600, month), ...more });
  const cleo = await later("cleo");
  await cleo.ready();
  for (const each of [await later("ann", { folder: home }), cleo]) {
    await until(() => [each.map("map").value, each.document("plan").value, each.text("note").value], [new Map([["new", "2"]]), { list: ["new"] }, "new"]);
    await until(() => each.document("card").value, { notes: "tea!", votes: 13 });
  }
});

test("a replica follows the correction of its server's clock, but no jump of it", async (t) => {
  if (!process.env.FAKETIME_LIBRARY) return console.log("skipped: libfaketime is missing");
  const hub = await server(), file = `${folder()}/clock`, lasting = token("ann", "list", "write", 3 * 86_400);
  const set_clock = (seconds) => (fs.writeFileSync(`${file}.new`, `+${seconds}`), fs.renameSync(`${file}.new`, file));
  set_clock(86_400), await hub.kill();
  await hub.start({ LD_PRELOAD: process.env.FAKETIME_LIBRARY, FAKETIME_TIMESTAMP_FILE: file, FAKETIME_NO_CACHE: "1", FAKETIME_DONT_FAKE_MONOTONIC: "1" });
  const ann = await client(t, hub, "ann", { token: lasting });
  await ann.ready(), set_clock(0);
  const bob = await client(t, hub, "bob");
  bob.expiring_map("codes").set("bob", "1", { lifetime: 3_600_000 }), await bob.sync();
  await until(() => ann.expiring_map("codes").get("bob"), "1");

  set_clock(86_400);
  for (const end = performance.now() + 3000; performance.now() < end;) {  // a pulse follows a write within a second
    bob.counter("hits").add();  // `sync` would wait, since the server has dropped the code
    await until(() => ann.counter("hits").value, bob.counter("hits").value);
    assert.equal(bob.expiring_map("codes").get("bob"), "1");
  }
});

test("a function for tokens that never answers is called again", async (t) => {
  const hub = await server(), { setTimeout } = globalThis;
  t.mock.method(globalThis, "setTimeout", (run, time, ...rest) => setTimeout(run, time === 30_000 ? 1 : time, ...rest));
  let answers = false;
  const space = await client(t, hub, "ann", { token: () => (answers ? token("ann", "list") : new Promise(() => {})) });
  await until(() => /has not answered for 30 s/.test(space.status.problem));
  answers = true;
  await space.ready();
});

test("a space without more memory ends, and what was kept opens again", async (t) => {
  const home = folder(), child = start(process.execPath, ["--wasm-max-mem-pages=400", "--input-type=module", "-e", `
    const space = await (await import("hearsay/replica")).open("list", { user: "ann", folder: "${home}" });
    let kept = 0;
    space.addEventListener("close", ({ detail }) => console.log(JSON.stringify([kept, detail.message])));
    try {
      for (; ; ++kept) space.map("map").set(String(kept), "x".repeat(60_000)), await space.keep();
    } catch {}`]);
  const [[line], ending] = await Promise.all([once(child.stdout, "data"), once(child, "exit")]), [kept, message] = JSON.parse(line);
  assert.deepEqual(ending, [0, null]);
  assert.match(message, /need more memory/);
  const { size } = (await client(t, null, "ann", { folder: home })).map("map").values;
  assert(kept > 10 && size >= kept, `${kept} keys were kept, and ${size} are there`);
});

test("a bundle without import.meta asks for the option wasm, and then opens the space", async () => {
  const home = folder();
  fs.cpSync("node_modules/hearsay", home, { recursive: true });
  fs.writeFileSync(`${home}/replica_node.js`, fs.readFileSync(`${home}/replica_node.js`, "utf8").replaceAll("import.meta", "({})"));  // as esbuild does
  const bundled = await import(`${home}/replica_node.js`), options = { folder: folder() };
  await assert.rejects(bundled.open("list", options), /option wasm/);
  const space = await bundled.open("list", { ...options, wasm: `${home}/replica.wasm` });
  space.counter("visits").add(2);
  assert.equal(space.counter("visits").value, 2);
  await space.close();
});

test("a large document that the page already shows is whole when the space is ready", async (t) => {
  const hub = await server(), ann = await client(t, hub, "ann"), hers = ann.document("book");
  for (let id = 0; id < 2000; ++id) await hers.set("/notes/-", { id, body: "word ".repeat(100) });
  await ann.sync();
  const bob = await client(t, hub, "bob"), his = bob.document("book");
  his.addEventListener("change", () => {});
  await bob.ready();
  assert.equal(his.value.notes?.length, 2000);
});

test("catch_up waits for the server also on a later visit", async (t) => {
  const hub = await server(), ann = await client(t, hub, "ann"), options = { folder: folder() };
  for (let day = 1; day <= 3; ++day) {
    ann.counter("orders").add(1), await ann.sync();
    const bob = await client(t, hub, "bob", options);
    await bob.catch_up();
    assert.equal(bob.counter("orders").value, day);
    await bob.close();
  }
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global IDBTransaction, dispatchEvent, space, IDBObjectStore, IDBDatabase, XMLHttpRequest */
// Replicas in a real browser: reloads, several tabs, and a storage that fails.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { break_locks, come_back, is_firefox, open_in, slots, tabs } from "./browser.mjs";
import { free_port, server, until } from "./support.mjs";

const chromium_test = is_firefox ? () => {} : test;  // no skip, since the run with Chromium has these cases

const hits = (page) => () => page.evaluate("space.counter('hits').value");

test("tabs see each other without a server, and a write just before a reload survives", async (t) => {
  const { tab, load } = await tabs(t), [one, two] = [await tab(), await tab()];
  await one.evaluate("space.counter('hits').add(1), space.presence('here').set('one')");
  await until(hits(two), 1);
  await until(() => two.evaluate("[...space.presence('here').others.values()]"), ["one"]);
  await two.close();
  await Promise.all([one.waitForNavigation(), one.evaluate("space.counter('hits').add(10), location.reload()")]);
  await open_in(one);
  assert.equal(await hits(one)(), 11);
  assert.equal(await hits(await load(one, { user: "bob" }))(), 0);
});

test("a tab is not saved while the work of another one has not reached the server", async (t) => {
  const hub = await server(), { tab, load } = await tabs(t, [hub]), [one, two] = [await tab(), await tab()];
  await hub.kill();
  await two.evaluate("space.counter('hits').add(), space.keep()");
  await until(hits(one), 1);
  await assert.rejects(two.evaluate("space.sync({ timeout: 300 })"), /has not saved/);  // a tab is no server
  assert.equal(await one.evaluate("space.status.saved"), false);
  await assert.rejects(one.evaluate("space.sync({ timeout: 300 })"), /has not saved/);
  await two.close();
  await until(() => slots(one), 1);
  assert.deepEqual(await (await load(one)).evaluate("[space.status.saved, space.status.kept]"), [false, true]);
  await hub.start(), await one.evaluate("space.sync()");
  assert.equal(await hub.value("list", "hits"), 1);
});

chromium_test("a new tab has the work of one that is frozen", async (t) => {
  const { tab } = await tabs(t), frozen = await tab();
  await frozen.evaluate("space.counter('hits').add(), space.keep()");
  const debug = await frozen.createCDPSession();
  await debug.send("Debugger.enable"), await debug.send("Debugger.pause");
  assert.equal(await hits(await tab())(), 1);
});

chromium_test("a tab saves everything again after its database was cleared", async (t) => {
  const { home, tab, load } = await tabs(t), page = await tab();
  await page.evaluate("space.counter('hits').add(), space.keep()");
  await (await page.createCDPSession()).send("Storage.clearDataForOrigin", { origin: home.address, storageTypes: "indexeddb" });
  await page.evaluate("space.counter('hits').add(), space.keep()");
  assert.equal(await hits(await load(page))(), 2);
});

chromium_test("a tab saves a write that begins before it has noticed that its database was cleared", async (t) => {
  const { home, tab, load } = await tabs(t), page = await tab(), tools = await page.createCDPSession();
  await page.evaluate("space.counter('hits').add(), space.keep()");
  home.token = async () => (await tools.send("Storage.clearDataForOrigin", { origin: home.address, storageTypes: "indexeddb" }), "cleared");
  await page.evaluate(() => {
    const request = new XMLHttpRequest();
    request.open("GET", "/token", false), request.send();  // the page handles no events meanwhile
    return space.counter("hits").add(), space.keep({ timeout: 20_000 });
  });
  assert.equal(await hits(await load(page))(), 2);
});

test("while the storage fails, kept is false, and the server gets the writes", async (t) => {
  const hub = await server(), { tab } = await tabs(t, [hub]), page = await tab();
  await page.evaluate(() => {
    globalThis.works = IDBDatabase.prototype.transaction;
    IDBDatabase.prototype.transaction = () => { throw new DOMException("the quota is exceeded", "QuotaExceededError"); };
    return space.counter("hits").add(), space.sync();
  });
  assert.deepEqual(await page.evaluate("[space.status.kept, space.status.problem]"), [false, "this device cannot save the space: the quota is exceeded"]);
  await page.evaluate("IDBDatabase.prototype.transaction = works, space.keep()");
});

test("an entry that follows a failed one does not count as kept", async (t) => {
  const page = await (await tabs(t)).tab();
  await assert.rejects(page.evaluate(async () => {
    const hits = space.counter("hits"), { commit } = IDBTransaction.prototype;
    let count = 0;
    hits.add(), await space.keep();
    IDBTransaction.prototype.commit = function () { ++count === 1 || count > 3 ? this.abort() : commit.call(this); };
    for (const leaves of [false, true, true]) hits.add(), await undefined, leaves && dispatchEvent(new Event("pagehide"));
    await space.keep({ timeout: 1000 });
  }), /has not saved/);
});

test("discard ends the space in all tabs, and leaves nothing", async (t) => {
  const { tab } = await tabs(t), [one, two] = [await tab(), await tab()];
  await two.evaluate("space.counter('hits').add(), space.keep()");
  await one.evaluate("space.discard()");
  await assert.rejects(two.evaluate("space.counter('hits').add()"), /discarded in another tab/);
  await assert.rejects(two.evaluate("space.keep()"), /discarded in another tab/);
  assert.deepEqual(await one.evaluate("indexedDB.databases()"), []);
});

test("sync fails in a tab that another one has told to drop its copy, since the space may be deleted", async (t) => {
  const hub = await server(), { tab } = await tabs(t, [hub]), [one, two] = [await tab(), await tab()];
  await two.evaluate("space.counter('hits').add(), space.sync()");
  await until(() => two.evaluate("space.status.saved"), true);
  await one.evaluate("space.discard()");
  await until(() => two.evaluate("space.status.problem"), "the space was discarded in another tab");
  await assert.rejects(two.evaluate("space.sync()"), /discarded in another tab/);
});

test("a presence lasts in a tab whose timers do not run", async (t) => {
  const hub = await server(), hidden = await (await tabs(t, [hub])).tab(), bob = await (await tabs(t, [hub])).tab({ user: "bob" });
  await hidden.evaluate("space.presence('here').set('ann'), setTimeout = () => 0");
  await until(() => bob.evaluate("space.presence('here').others.size"), 1);
  await bob.evaluate("space.presence('here').addEventListener('change', () => globalThis.changed = true)");
  await pause(14_000);  // its TTL is 10 s
  assert.equal(await bob.evaluate("globalThis.changed"), undefined);
  await hidden.evaluate("space.counter('hits').add(), space.sync()");
});

chromium_test("errors name what keeps the module from loading, and a page without HTTPS stores nothing", async (t) => {
  const { home, new_tab, tab } = await tabs(t);
  await assert.rejects(tab({ wasm: "/missing.wasm" }), /cannot load \/missing.wasm: the server answers with the status 404/);
  const plain = await new_tab(`${home.address.replace("127.0.0.1", "plain.example")}/blank`);
  await open_in(plain);
  assert.deepEqual(await plain.evaluate("space.counter('hits').add(), [space.counter('hits').value, space.status.kept]"), [1, false]);
  home.headers = { "content-security-policy": "default-src 'self'" };
  await assert.rejects(tab(), /Add 'wasm-unsafe-eval'/);
});

test("a damaged slot is set aside, and the server has the rest", async (t) => {
  const hub = await server(), { tab } = await tabs(t, [hub]), page = await tab();
  await page.evaluate("space.counter('hits').add(), space.close()");
  const in_store = (work) => page.evaluate(`new Promise((done) => { indexedDB.open("hearsay list ann").onsuccess = ({ target: { result } }) => {
    const store = result.transaction("entries", "readwrite").objectStore("entries"), request = ${work};
    store.transaction.oncomplete = () => (result.close(), done(String(request.result)));
  }; })`);
  await in_store("(store.clear(), store.put(new Uint8Array([1, 2, 3]), [0, 1]))");
  await open_in(page, [hub]);
  await until(hits(page), 1);
  assert.equal(await in_store("store.get('damaged 0')"), "1,2,3");
});

chromium_test("open does not wait long for a large slot, and is not saved until it has that", async (t) => {
  const hub = await server("--rate", "64MB"), { home, new_tab, tab } = await tabs(t), [first, second] = [await tab(), await tab()];
  await second.evaluate("for (let key = 0; key < 100; ++key) space.map('map').set(`${key}`, 'x'.repeat(50_000)); space.keep()");
  await first.close(), await second.close();
  const page = await new_tab(`${home.address}/blank`);
  await page.evaluate(() => {  // only the timer of `open` rings, at once
    const real = globalThis.works = setTimeout;
    globalThis.held = [];
    globalThis.setTimeout = (run, time, ...rest) => (time === 2000 ? real(run) : (globalThis.held.push(() => run(...rest)), 0));
  });
  await open_in(page, [hub]);
  assert.equal(await page.evaluate("space.status.saved"), false);
  await page.evaluate("setTimeout = works, held.forEach((run) => run()), space.sync()");
  assert.equal(Object.keys(await hub.value("list", "map")).length, 100);
});

for (const notices of [false, true]) test(`a page that has lost its lock overwrites nothing, ${notices ? "with" : "without"} the event pageshow`, async (t) => {
  const { tab, load } = await tabs(t), first = await tab(), add = (page, amount) => page.evaluate(`space.counter('hits').add(${amount}), space.keep()`);
  await first.evaluate("BroadcastChannel.prototype.postMessage = () => {}");
  await add(first, 1), await break_locks(first);
  const second = await tab();
  await add(second, 10), await add(second, 100);
  if (notices) await come_back(first), await until(hits(first), 111);
  await add(first, 1000), await first.close();
  await until(hits(await load(second)), 1111);
});

chromium_test("a frozen tab holds up neither sync nor discard, and does not bring a discarded copy back", async (t) => {
  const hub = await server(), { tab } = await tabs(t, [hub]);
  await hub.kill();
  const old = await tab(), tools = await old.createCDPSession(), become = (state) => tools.send("Page.setWebLifecycleState", { state });
  await become("frozen"), await become("active");
  await old.evaluate("space.counter('hits').add(), space.keep()");
  await become("frozen"), await hub.start();
  const fresh = await tab();
  await fresh.evaluate("space.sync().then(() => space.discard())");
  assert.equal(await hub.value("list", "hits"), 1);
  assert.deepEqual(await fresh.evaluate("indexedDB.databases()"), []);
  await open_in(fresh), await become("active");
  await until(() => old.evaluate("space.status.problem"), "the space was discarded in another tab");
  assert.equal(await hits(fresh)(), 0);
});

chromium_test("a page stores what its own listener writes when it is frozen", async (t) => {
  const { tab } = await tabs(t), page = await tab();
  await page.evaluate("BroadcastChannel.prototype.postMessage = () => {}");  // so only the storage can bring the write
  await page.evaluate("document.addEventListener('freeze', () => space.counter('hits').add())");
  await (await page.createCDPSession()).send("Page.setWebLifecycleState", { state: "frozen" });
  await until(hits(await tab()), 1);
});

for (const offline of [false, true]) test(`after a quota error, deleting the large value helps, ${offline ? "offline" : "without a server"}`, async (t) => {
  const { tab, load } = await tabs(t, offline ? [{ url: `ws://127.0.0.1:${await free_port()}` }] : []), page = await tab();
  await page.evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (entry, key) {
      if (entry.length > 50_000) throw new DOMException("the quota is exceeded", "QuotaExceededError");
      return put.call(this, entry, key);
    };
    space.document("plan").set("/photo", "x".repeat(60_000)), space.counter("hits").add();
  });
  await until(() => page.evaluate("/quota/.test(space.status.problem)"));
  await page.evaluate("space.document('plan').delete('/photo'), space.keep({ timeout: 30_000 })");
  assert.equal(await hits(await load(page))(), 1);
});

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global indexedDB */
// released.mjs make|check RELEASE: writes the local copies of replicas into a folder of tests/released, or opens them and runs its program.
// Each copy comes with the folder of its server, and has writes that this server lacks.
import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { device, open_in, site } from "./browser.mjs";
import { client } from "./clients.mjs";
import { at, keep, sync, values_after, values_of, write } from "./samples.mjs";
import { folder, server, server_with, start, until } from "./support.mjs";

const [action, release] = process.argv.slice(2);
const save = (file, value) => writeFileSync(file, `${JSON.stringify(value, null, 1)}\n`), load = (file) => JSON.parse(readFileSync(file));
const copy = (from, to = folder()) => (cpSync(from, to, { recursive: true }), to);

/** In a page: all databases of its site. */
async function dump_databases() {
  const result = (request) => new Promise((done, onerror) => Object.assign(request, { onsuccess: () => done(request.result), onerror }));
  return Promise.all((await indexedDB.databases()).map(async ({ name, version }) => {
    const database = await result(indexedDB.open(name)), stores = {};
    for (const each of database.objectStoreNames) {
      const store = database.transaction(each).objectStore(each);
      const [keys, values] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
      if (store.keyPath || store.autoIncrement || store.indexNames.length !== 0 || !values.every((value) => value instanceof Uint8Array))
        throw new Error(`the store ${each} has more than keys and bytes: extend the dump`);
      stores[each] = keys.map((key, index) => ({ key, base64: btoa(String.fromCharCode(...values[index])) }));
    }
    return database.close(), { name, version, stores };
  }));
}

/** In a page: creates the databases of such a dump. */
const load_databases = (dump) => Promise.all(dump.map(({ name, version, stores }) => new Promise((done, fail) => {
  const request = indexedDB.open(name, version);
  request.onupgradeneeded = () => {
    for (const [each, entries] of Object.entries(stores)) {
      const store = request.result.createObjectStore(each);
      for (const { key, base64 } of entries) store.put(Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0)), key);
    }
  };
  request.onsuccess = () => done(request.result.close());
  request.onerror = () => fail(request.error);
})));

/** Returns a function that opens an empty tab of one device. */
async function tabs(t) {
  const [home, new_tab] = [await site(t), await device(t)];
  return () => new_tab(`${home.address}/blank`);
}

/** Writes with a server, and then without it. `reopen` returns a replica of one device. */
async function make(to, reopen) {
  const data = folder(), remote = await server_with({ data }), first = await reopen([remote]);
  await at(first, (space) => space.ready({ timeout: 60_000 }));
  await at(first, write, "online"), await at(first, sync);
  remote.process.ref(), remote.process.kill();
  await once(remote.process, "exit");
  await at(first, write, "offline"), await at(first, keep);
  const second = await reopen([remote]);
  await until(() => at(second, values_of), values_after(["online", "offline"]));
  await at(second, write, "later"), await at(second, keep);
  copy(data, `${to}/server`);
  save(`${to}/values.json`, { server: values_after(["online"]), device: values_after(["online", "offline", "later"]) });
  return second;
}

async function check(t, from, reopen) {
  const values = load(`${from}/values.json`), remote = await server_with({ data: copy(`${from}/server`) });
  const bob = await client(t, remote, "bob");
  await until(() => values_of(bob), values.server);
  await remote.kill();
  const ann = await reopen([remote]);
  await until(() => at(ann, values_of), values.device);
  assert.deepEqual(await at(ann, ({ status: { ready, saved } }) => ({ ready, saved })), { ready: true, saved: false });
  await remote.start();
  for (const each of [ann, bob]) await at(each, (space) => space.reconnect());
  await at(ann, sync);
  assert.equal(await remote.value("list", "visits"), values.device.visits);
  await at(ann, (space) => space.counter("visits").add(1));
  await until(() => values_of(bob), { ...values.device, visits: values.device.visits + 1 });
}

const in_node = `${release}/replica-node`, in_browser = `${release}/replica-browser`, program = `${release}/programs/js`;
if (action === "make") {
  test("a folder is written", async (t) => {
    let space;
    await make(in_node, async (servers) => (await space?.close(), space = await client(t, servers, "ann", { folder: `${in_node}/folder` })));
    await space.close();
  });

  test("IndexedDB is written by two tabs", async (t) => {
    const tab = await tabs(t), last = await make(in_browser, async (servers) => {
      const page = await tab();
      await page.evaluate((now) => { Date.now = () => now + Math.floor(performance.now()); }, Date.now());  // `make` has put this clock back
      await page.evaluate("BroadcastChannel.prototype.postMessage = () => {}");  // so only the second tab stores the last write
      return await open_in(page, servers), page;
    });
    save(`${in_browser}/indexeddb.json`, await last.evaluate(dump_databases));
  });
} else {
  test("the folder opens, and its offline writes arrive", (t) => (
    check(t, in_node, (servers) => client(t, servers, "ann", { folder: copy(`${in_node}/folder`) }))));

  test("IndexedDB opens, and the offline writes of both tabs arrive", async (t) => {
    const page = await (await tabs(t))();
    await page.evaluate(load_databases, load(`${in_browser}/indexeddb.json`));
    await check(t, in_browser, async (servers) => (await open_in(page, servers), page));
  });

  if (existsSync(program)) test("the program runs", async () => {
    const running = start(process.execPath, [`${copy(program, "program")}/main.mjs`, (await server("--dev")).url, folder()]);
    assert.deepEqual(await once(running, "exit"), [0, null]);
  });
}

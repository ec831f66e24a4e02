// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
/* global addEventListener, space, IDBObjectStore, indexedDB */
// visits.mjs [BUILD]: pages that are loaded, left, frozen and closed, in any of the three browsers. With BUILD, some tabs run that earlier release.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { setTimeout as pause } from "node:timers/promises";
import { break_locks, come_back, is_firefox, is_webkit, open_in, slots, tabs } from "./browser.mjs";
import { random, scaled, seeds, server, token, until, writer_in } from "./support.mjs";

const old_build = process.argv[2];
if (old_build) execFileSync("tar", ["-xzf", `${old_build}/examples/pages/hearsay.tgz`, "-C", "node_modules/hearsay"]);

/** Follows a link. The result presses Back, and says whether the page was in the back/forward cache. */
async function leave(page, home, servers) {
  await page.goto(`${home.address}/blank?away`);
  return async () => (await go_back(page), await page.evaluate("'space' in globalThis") || (await open_in(page, servers), false));
}
/** In Firefox, Puppeteer loses track of a page that returns from the back/forward cache, so such a page navigates itself. */
function go_back(page) {
  if (!is_firefox) return page.goBack();
  const navigate = async (script) => {
    const mark = await page.evaluate(`setTimeout(() => ${script}), globalThis.left_at = Date.now()`);
    await until(() => page.evaluate(`globalThis.left_at !== ${mark} && document.readyState`).catch(String), "complete");  // fails between two documents
  };
  page.goto = (address) => navigate(`location.assign(${JSON.stringify(address)})`);
  return navigate("history.back()");
}
/** Only Chromium lets a test do that. The result resumes the page. */
async function freeze(page) {
  const tools = await page.createCDPSession(), become = (state) => tools.send("Page.setWebLifecycleState", { state });
  return await become("frozen"), () => become("active");
}

/** Lets all transactions of the space wait, until the result is called. */
async function block_database(page) {
  await page.evaluate(() => new Promise((done) => {
    indexedDB.open("hearsay list ann").onsuccess = ({ target: { result } }) => {
      const store = result.transaction("entries", "readwrite").objectStore("entries");
      const go_on = () => { store.count().onsuccess = () => (done(), globalThis.released ? result.close() : go_on()); };
      go_on();
    };
  }));
  return () => page.evaluate("globalThis.released = true");
}

for (const seed of seeds(scaled(8))) test(`no write that was kept or saved is lost or doubled, seed ${seed}`, async (t) => {
  const draw = random(seed), first = await server(), servers = [first, await first.follower()];
  const { home, new_tab, tab, load } = await tabs(t, servers), open = [], old = new Set(), asleep = new Map();
  const good_token = home.token = (user) => token(user, "list", "write", 2);
  const witness = await new_tab(`${home.address}/blank`);
  // If one tab created this map, the counts of another tab would be hidden at a server that has only got the second tab's update.
  const founder = await tab();
  await founder.evaluate("space.document('all').set('/counts', {}), Promise.all([space.keep(), space.sync()])");
  for (const each of servers) await until(() => each.value("list", "all"), { counts: {} });
  await founder.close();
  let written = 0;
  const write = (page, count) => page.evaluate((from, count) => {
    const all = space.document("all");
    for (let item = from; item < from + count; ++item) {
      all.update(() => (all.set("/list/-", item), all.add(`/counts/n${item}`), item % 9 || all.set("/filler", "x".repeat(50_000) + item)));
      const tell = () => {
        if (space.status.kept) localStorage.setItem(`kept ${item}`, "");
        if (space.status.saved) localStorage.setItem(`saved ${item}`, ""), space.removeEventListener("status", tell);
      };
      tell(), space.addEventListener("status", tell);
      space.keep().then(() => localStorage.setItem(`kept ${item}`, ""), () => {});
    }
  }, (written += count) - count, count);
  // In WebKit, version 0.4 empties its own slot if it replaces the entries while its page is left.
  const spare_old = (page) => is_webkit && old.has(page) && page.evaluate("void (IDBDatabase.prototype.transaction = () => { throw new Error('it leaves'); })");
  const add_tab = async (is_old) => (open.push(await tab(is_old ? { module: "/package/replica.js" } : {})), is_old && old.add(open.at(-1)));

  for (let turn = 0; turn < 60; ++turn) {
    const choice = draw(23), page = open[draw(open.length || 1)];
    if (!page || (choice < 2 && open.length < 3)) await add_tab(old_build && draw(2));
    else if (asleep.has(page)) await asleep.get(page)(), asleep.delete(page);
    // Version 0.4 relies on the locks.
    else if (choice < 3 && !old_build) await break_locks(page), draw(2) && await come_back(page);
    else if (choice >= 20 && !old.has(page)) await write(page, 1), asleep.set(page, await (is_webkit || is_firefox || draw(2) ? leave(page, home, servers) : freeze(page)));
    else if (choice < 10) await write(page, 1 + draw(3));
    else if (choice < 12) await write(page, 1), await spare_old(page), await load(page), old.delete(page);
    else if (choice < 14) await write(page, 1), await spare_old(page), await open.splice(open.indexOf(page), 1)[0].close();
    else if (choice < 16) await page.evaluate((period) => {
      const put = globalThis.put ??= IDBObjectStore.prototype.put;
      let count = 0;
      IDBObjectStore.prototype.put = function (...given) {
        const request = put.apply(this, given);
        if (++count % period === 0) this.add(...given);  // fails later, and aborts the transaction
        return request;
      };
    }, [1, 2, 1e9][draw(3)]);
    else if (choice < 17) home.token = draw(2) ? () => undefined : good_token;
    else await servers[draw(2)][draw(2) ? "kill" : "start"]();
    await pause(draw(4) ? draw(10) : draw(200));
  }

  // The device alone has all that was kept, and the servers alone all that was saved.
  await Promise.all(servers.map((each) => each.kill()));
  for (const page of open.splice(0)) await spare_old(page), await page.close();
  const claims = await witness.evaluate("Object.keys(localStorage)");
  const [confirmed, saved] = ["", "saved"].map((word) => new Set(claims.filter((each) => each.startsWith(word)).map((each) => Number(each.split(" ")[1]))));
  const faults = (wanted, { list = [], counts = {} } = {}) => ({
    lost: [...wanted].filter((item) => !list.includes(item)), doubled: list.length - new Set(list).size,
    torn: [...list, ...Object.keys(counts).map((key) => Number(key.slice(1)))].filter((item) => counts[`n${item}`] !== 1 || !list.includes(item)),
  });
  const none = { lost: [], doubled: 0, torn: [] };
  home.token = () => undefined;
  await Promise.all(servers.map((each) => each.start()));
  for (const each of servers) await until(async () => faults(saved, await each.value("list", "all")), none);
  const last = await tab(), value = () => last.evaluate("space.document('all').value");
  await until(async () => faults([...confirmed].filter((item) => !saved.has(item)), await value()), none);
  await until(() => slots(last), 1);
  home.token = good_token;
  await last.evaluate("space.sync()");
  for (const read of [value, ...servers.map((each) => () => each.value("list", "all"))]) await until(async () => faults(confirmed, await read()), none);
  assert(confirmed.size > written / 4, `only ${confirmed.size} of ${written} writes were confirmed`);
  await Promise.all(servers.map((each) => each.kill()));
});

test("a page that returns by Back loses nothing that the next one has kept", async (t) => {
  const { home, tab, load } = await tabs(t), page = await tab(), add = (amount) => page.evaluate(`space.counter('hits').add(${amount}), space.keep()`);
  await add(1);
  const back = await leave(page, home, []);
  await open_in(page), await add(10), await add(100);
  assert(await back() || !is_webkit, "the page was not in the back/forward cache");
  await add(1000), await load(page);
  await until(() => page.evaluate("space.counter('hits').value"), 1111);
});

test("a page that is left while it replaces its entries loses nothing that it has kept", async (t) => {
  const { home, tab, load } = await tabs(t), page = await tab();
  await page.evaluate("space.counter('hits').add(), space.keep()");
  await page.evaluate(() => {  // after a failure, a page writes all its records again
    const put = IDBObjectStore.prototype.put;
    IDBObjectStore.prototype.put = function () { throw this.transaction.abort(), new Error("it fails"); };
    addEventListener("pagehide", () => (IDBObjectStore.prototype.put = put), { capture: true });
    space.counter("other").add();
  });
  await until(() => page.evaluate("space.status.problem !== undefined"), true);
  await leave(page, home, []), await load(page);
  assert.equal(await page.evaluate("space.counter('hits').value"), 1);
});

test("a page that is left while it reads the database holds up no other page", async (t) => {
  const { home, new_tab, tab, load } = await tabs(t), page = await tab();
  await page.evaluate("space.close()");
  const release = await block_database(await new_tab(`${home.address}/blank`));
  await page.evaluate(() => new Promise((done) => {
    const get = IDBObjectStore.prototype.get;
    IDBObjectStore.prototype.get = function (key) { return done(), get.call(this, key); };
    import("/replica.js").then((hearsay) => hearsay.local_copies());
  }));
  await leave(page, home, []), await release(), await load(page);
  await page.evaluate("space.counter('hits').add(), space.keep({ timeout: 30_000 })");
});

test("a page that is left while it removes a slot holds up no other page", async (t) => {
  const { home, tab, load } = await tabs(t), page = await tab(), other = await tab();
  await other.evaluate("space.counter('hits').add(), space.keep()");
  await page.evaluate(() => {
    IDBObjectStore.prototype.openCursor = function never_ends() { return globalThis.removes = true, this.count().onsuccess = never_ends.bind(this), {}; };
  });
  await other.evaluate("space.close()"), await until(() => page.evaluate("globalThis.removes"), true);
  await leave(page, home, []), await load(page);
  assert.equal(await page.evaluate("space.counter('hits').value"), 1);
});

for (const reopens of [false, true]) test(`Back does not undo a logout${reopens ? ", also after the next login" : ""}`, async (t) => {
  const { home, tab, load } = await tabs(t), page = await tab();
  await page.evaluate("space.counter('hits').add(), space.keep()");
  const back = await leave(page, home, []);
  await page.evaluate("import('/replica.js').then((hearsay) => hearsay.local_copies()).then(([copy]) => copy.discard())");
  if (reopens) await open_in(page);
  if (await back()) await until(() => page.evaluate("space.status.problem"), "the space was discarded in another tab");
  assert.equal(await (await load(page)).evaluate("space.counter('hits').value"), 0);
});

if (is_webkit) test("a connection that never closes holds up neither a logout nor the next login", async (t) => {
  const { home, new_tab, tab } = await tabs(t), page = await tab(), other = await new_tab(`${home.address}/blank`);
  await page.evaluate("space.counter('hits').add(), space.keep()");
  await other.evaluate(() => new Promise((done) => { indexedDB.open("hearsay list ann").onsuccess = ({ target }) => done(void (globalThis.leak = target.result)); }));
  await page.evaluate("Promise.all([space.discard(), space.discard()]).then(() => {})");
  assert.deepEqual(await page.evaluate("import('/replica.js').then((hearsay) => hearsay.local_copies())"), []);
  await open_in(page);
  assert.equal(await page.evaluate("space.counter('hits').value"), 0);
});

test("loads of a page share one writer id", async (t) => {
  const hub = await server(), { tab, load } = await tabs(t, [hub]), page = await tab(), writers = new Set();
  for (let visit = 0; visit < 5; ++visit, await load(page)) {
    writers.add(writer_in(await page.evaluate(async (index) => {
      await space.catch_up(), space.document("plan").set("/list/-", index), await space.sync();
      return space.document("plan").stable(`/list/${index}`);
    }, visit)));
  }
  assert.equal(writers.size, 1);
});

test("after a reload, a page finds the notes that were edited offline, sends them, and removes them", async (t) => {
  const hub = await server("--dev"), { home, new_tab } = await tabs(t), page = await new_tab(`${home.address}/blank`), names = ["note/1", "note/2", "note/3"];
  const visit = async () => {
    await page.goto(`${home.address}/blank`);
    await page.evaluate(async (server) => void Object.assign(globalThis, { hearsay: await import("/replica.js"), options: { server, user: "ann b" } }), hub.url);
  };
  const copies = () => page.evaluate("hearsay.local_copies().then((all) => all.map(({ name, user, saved }) => [name, user, saved]))");
  await hub.kill(), await visit();
  for (const name of names) await page.evaluate(`hearsay.open("${name}", options).then((note) => (note.counter("hits").add(), note.close()))`);
  await visit(), await hub.start();
  assert.deepEqual(await copies(), names.map((name) => [name, "ann b", false]));
  for (const name of names) await page.evaluate(`hearsay.open("${name}", options).then((note) => note.close())`);
  await until(copies, names.map((name) => [name, "ann b", true]));
  for (const name of names) assert.equal(await hub.value(name, "hits"), 1);
  await page.evaluate("hearsay.local_copies(options).then((all) => Promise.all(all.map((each) => each.discard())))");
  assert.deepEqual(await copies(), []);
});

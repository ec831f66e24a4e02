// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// `sync` and `keep` after an erasure that has not seen a write, in Node.js and in the tabs of a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { device, open_in, site } from "./browser.mjs";
import { client } from "./clients.mjs";
import { folder, server, until } from "./support.mjs";

const erased = { name: "Erased", message: /'hits'/ };

async function erase(t, hub, after = 0) {
  const bob = await client(t, hub, "bob");
  await until(() => bob.counter("hits").value, after);
  bob.erase("hits");
  await bob.sync();
}

test("each waiting sync fails, and the next one succeeds", async (t) => {
  const hub = await server(), home = folder(), offline = await client(t, null, "ann", { folder: home });
  offline.counter("hits").add();
  await offline.close();
  await erase(t, hub);
  const ann = await client(t, hub, "ann", { folder: home });
  await Promise.all([ann.sync(), ann.sync()].map((each) => assert.rejects(each, erased)));
  ann.counter("hits").add(5);
  await ann.sync();
  assert.equal(await hub.value("list", "hits"), 5);
});

for (const wait of ["sync", "keep"]) for (const reopens of [false, true]) test(`the next ${wait} fails once${reopens ? ", in the next visit" : ""}`, async (t) => {
  const hub = await server(), home = folder(), bob = await client(t, hub, "bob");
  let ann = await client(t, hub, "ann", { folder: home });
  const reopen = () => ann.close().then(() => client(t, hub, "ann", { folder: home }));
  await Promise.all([ann.ready(), bob.ready()]);
  ann.counter("hits").add();
  bob.erase("hits");
  await until(() => ann.counter("hits").value, 0);
  if (reopens) ann = await reopen();
  await assert.rejects(ann[wait](), erased);
  ann = await reopen();
  await Promise.all([ann.sync(), ann.keep()]);
});

/** Two tabs that get no token until `log_in`. The second one has made a write. */
async function two_tabs(t) {
  const hub = await server(), home = await site(t), new_tab = await device(t), { token } = home;
  const load = async (page) => {
    await page.goto(`${home.address}/blank`);
    await open_in(page, [hub]);
    return page;
  };
  const log_in = (page) => {
    home.token = token;
    return page.evaluate("space.reconnect()");
  };
  home.token = () => undefined;
  const one = await load(await new_tab("about:blank")), two = await load(await new_tab("about:blank"));
  await two.evaluate("space.counter('hits').add(), space.keep()");
  await shows(one, 1);
  return { hub, one, two, load, log_in };
}
const shows = (page, value) => until(() => page.evaluate("space.counter('hits').value"), value);
/** Waits until a tab has taken over the slots of all others. */
const is_alone = (page) => until(() => page.evaluate("navigator.locks.query().then(({ held, pending }) => held.length + pending.length)"), 1);

const histories = {
  async "is merged before the erasure arrives"({ one, two }) {
    await two.close();
    await is_alone(one);
  },
  async "is merged before a reload"({ one, two, load }) {
    await two.close();
    await is_alone(one);
    await load(one);
  },
  async "is merged by a new tab"({ one, two, load }) {
    await one.evaluate("space.close()");
    await two.close();
    await load(one);
  },
  async "has learned of the erasure"({ one, two, log_in }) {
    await log_in(two);
    await shows(two, 0);
    await two.evaluate("space.close()");
    await is_alone(one);
  },
  async "is merged again after the report"({ one, two, load, log_in }) {
    // A lock keeps the first tab from taking over the slot.
    await one.reload();
    await is_alone(two);
    const { name } = await two.evaluate("navigator.locks.query().then(({ held }) => held[0])");
    await two.reload();
    await two.evaluate((lock) => new Promise((held) => navigator.locks.request(lock, () => new Promise(() => held()))), name);
    await load(one);
    await log_in(one);
    await shows(one, 0);
  },
};
for (const [name, history] of Object.entries(histories)) test(`sync fails once for the write of a closed tab that ${name}`, async (t) => {
  const scene = await two_tabs(t), { hub, one, two, load, log_in } = scene;
  await erase(t, hub);
  await history(scene);
  await log_in(one);
  await assert.rejects(one.evaluate("space.sync()"), erased.message);
  if (!two.isClosed()) await two.close();
  await is_alone(one);
  await one.evaluate("space.sync().then(() => space.close())");
  await load(one);
  await one.evaluate("space.sync()");
});

test("no wait fails if the erasure has seen the write of a closed tab", async (t) => {
  const { hub, one, two, log_in } = await two_tabs(t);
  await two.close();
  await is_alone(one);
  await log_in(one);
  await erase(t, hub, 1);
  await shows(one, 0);
  await one.evaluate("Promise.all([space.sync(), space.keep()])");
});

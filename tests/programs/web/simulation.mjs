// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
//
// simulation.mjs NODES [SEED]: three pages at two nodes edit one text and count, while requests and connections are delayed, lost and
// turned away by gateways, tabs are closed, frozen and crash, storage is full, and nodes restart. Afterwards all have the same text, with
// each character once that was typed and not deleted. NODES is the program made of simulated_nodes.cpp.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { createInterface } from "node:readline";
import { Browser, Storage, done } from "./simulated_browser.mjs";

const [program, only] = process.argv.slice(2);
const nodes = spawn(program, { stdio: ["pipe", "pipe", "inherit"] });
const answers = createInterface({ input: nodes.stdout })[Symbol.asyncIterator]();
const ask = async (...request) => {
  nodes.stdin.write(JSON.stringify(request) + "\n");
  return JSON.parse((await answers.next()).value);
};

let state = 0;
const random = (below) => {  // an integer; mulberry32 by Tommy Ettinger
  let t = (state = (state + 0x6d2b79f5) | 0);
  t = Math.imul(t ^ (t >>> 15), t | 1);
  t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
  return ((t ^ (t >>> 14)) >>> 0) % below;
};

function browser_at(node, options) {
  const browser = new Browser((what, ...more) => ask(what, browser.node, ...more), random, options);
  return Object.assign(browser, { node });
}

/** A tab whose user is simulated. */
class Page {
  session = new Storage();

  /** Opens it in a browser, or in a new one for a node. */
  constructor(where) {
    this.browser = typeof where === "number" ? browser_at(where) : where;
    this.node = this.browser.node;
    this.load();
  }

  load() {
    this.context = this.browser.open(this.session, () => queueMicrotask(() => this.reload()));
    this.connect();
  }
  connect() {
    this.hearsay = this.context.exports.connect();
    this.counts = this.hearsay.counters("counts");
    this.open();
  }

  hide() { this.context.dispatchEvent(new Event("pagehide")); }
  reload() {
    this.hide();
    this.browser.end(this.context);
    this.load();
  }
  /** The tab ends without an event, and the user opens another one. */
  crash() {
    this.browser.end(this.context);
    this.session = new Storage();
    this.load();
  }

  open() {
    const text = this.hearsay.text("note");
    if (text === this.text) return;
    this.text = text;
    this.shown = text.value;
    text.addEventListener("change", ({ detail: { steps, own } }) => {
      if (text !== this.text) return;  // of a connection that was closed
      for (const [at, removed, inserted] of [...steps, ...own]) this.shown = this.shown.slice(0, at) + inserted + this.shown.slice(at + removed);
      assert.equal(this.shown, text.value, "the steps lead to the text");
    });
  }

  /** Types some new characters in place of others. */
  type_randomly(run) {
    const all = [...this.shown];
    const from = random(all.length + 1);
    let to = from;
    for (let left = random(4); left > 0 && to < all.length; --left) run.deleted.add(all[to++]);
    let inserted = "";
    for (let left = random(4); left > 0; --left) {
      const one = String.fromCodePoint((random(3) === 0 ? 0x20000 : 0x4e00) + run.typed.size);
      run.typed.set(one, this);
      inserted += one;
    }
    if (from === to && !inserted) return;
    this.type(all.slice(0, from).join("").length, inserted, all.slice(from, to).join("").length);
  }
  type(at, inserted, removed = 0) { this.text.edit(at, removed, inserted); }

  leave() {
    this.text.leave();
    this.open();
  }
}

async function settle(...pages) {
  for (const page of pages) {
    page.text.hold(false);
    await page.browser.wait(1000);
    for (let step = 0; step < 10; ++step) await page.browser.flow(page.gateway);
  }
}

// Answers that say nothing about the content of a request. A gateway can give the first ones after the node has carried it out.
const gateway_errors = [[502, "<h1>Bad Gateway</h1>"], [503, { message: "busy" }], [504, { error: "timeout" }], [500, null]];
const obstacles = [...gateway_errors, [200, "<form>"], [400, { error: "bad header" }], [401, { error: "expired" }], [404, ""],
  [408, { error: "The request did not arrive in time." }], [413, "<h1>Too large</h1>"], [429, { error: "slow down" }],
  [403, { error: "Log in.", denied: true }]];

async function run(seed) {
  state = seed;
  await ask("reset");
  const browsers = [0, 1].map((node) => browser_at(node, { locks: random(2) === 0, workers: random(2) === 0 }));
  const pages = [0, 1, 0].map((node) => new Page(browsers[node]));
  const run = { typed: new Map(), deleted: new Set(), restarts: seed % 2 === 0, counts: [0, 0] };
  const any = (all) => all[random(all.length)];
  const on = (list, act) => ({ browser }) => browser[list].length !== 0 && act(browser, any(browser[list]));
  const awake = (act) => async (page) => {
    page.context.thaw();
    await done();
    return act(page);
  };
  const stored = (act) => awake(async (page) => {  // work that does not fit into the storage ends with its tab
    page.browser.storage.fill(false);
    await page.browser.wait(2000);
    return act(page);
  });
  const actions = [
    [30, awake((page) => page.type_randomly(run))],
    [4, awake((page) => {
      const before = page.counts.get("clicks");
      page.counts.add("clicks");
      ++run.counts[page.node];
      assert.equal(page.counts.get("clicks"), before + 1, "a page sees its own write");
    })],
    [2, awake((page) => page.text.hold(random(2) === 0))],
    [1, awake((page) => page.leave())],
    [1, awake((page) => (page.hearsay.close(), page.text.hold(false), random(2) === 0 ? page.connect() : page.open()))],
    [1, stored((page) => page.reload())],
    [1, stored((page) => (random(2) === 0 && page.hide(), page.crash()))],
    [1, (page) => (page.context.freeze(), random(4) === 0 && page.browser.wait(200_000))],
    [1, ({ browser }) => browser.storage.fill(browser.locks !== undefined && random(2) === 0)],
    [1, ({ browser }) => random(3) === 0 && browser.end_worker()],
    [5, ({ browser }) => browser.wait(random(10) === 0 ? 12_000 : 1000)],
    [20, ({ browser }) => browser.flow()],
    [15, on("requests", (browser, request) => browser.receive(request))],
    [12, on("requests", (browser, request) => browser.answer(request))],
    [3, on("requests", (browser, request) => browser.answer(request, any(request.answer ? gateway_errors : obstacles)))],
    [3, on("requests", (browser, request) => browser.lose(request))],
    [2, on("late", (browser, body) => browser.carry_out(body))],
    [5, on("connections", (browser, connection) => browser.accept(connection))],
    [10, on("connections", (browser, connection) => browser.next(connection))],
    [12, on("connections", (browser, connection) => browser.deliver(connection, random(2) === 0 ? Infinity : 1 + random(300)))],
    [1, on("connections", (browser, connection) => browser.cut(connection))],
    [3, () => ask("merge", ...(random(2) === 0 ? [0, 1] : [1, 0]))],
    [2, async (page) => {
      if (!run.restarts || random(3) !== 0) return;
      if (random(2) === 0) return ask("churn", page.node);
      await ask("restart", page.node);
      page.browser.disconnect();
    }],
  ];
  const urn = actions.flatMap(([count, act]) => Array(count).fill(act));
  for (let step = 0; step < 200; ++step) {
    await any(urn)(any(pages));
    await done();
  }

  for (const page of pages) page.context.thaw(), page.browser.storage.fill(false);
  const expected = [...run.typed.keys()].filter((each) => !run.deleted.has(each)).sort().join("");
  const is_over = async () => {
    const text = await ask("text", 0);
    const counts = [await ask("clicks", 0), await ask("clicks", 1)];
    const shows_all = (page) => page.shown === text && page.text.value === text && page.counts.get("clicks") === counts[page.node];
    return text === await ask("text", 1) && pages.every((page) => shows_all(page) && page.hearsay.saved)
      && browsers.every(({ storage }) => Object.keys(storage).length === 0);
  };
  for (let round = 0; round < 100 && !await is_over(); ++round) {
    await settle(...pages);
    await ask("merge", 0, 1);
    await ask("merge", 1, 0);
    if (round % 10 === 9) for (const each of browsers) await each.wait(200_000);  // for the work of a crashed tab, without locks
  }
  assert.equal([...await ask("text", 0)].sort().join(""), expected, "each character is there once");
  for (const [node, count] of run.counts.entries()) {
    const counted = await ask("clicks", node);
    assert(run.restarts ? counted >= count : counted === count, `${count} clicks count as ${counted}`);
  }
  assert(await is_over(), "all pages show what their nodes have, and nothing is left");
}

/** Ann's node dies before the other one has her last sentence. She edits on, and her page continues at the other node. */
async function moved_page(edit) {
  const ann = new Page(0);
  ann.type(0, "Dear Bob. ");
  await settle(ann);
  await ask("merge", 1, 0);
  ann.type(10, "Come on Monday.");
  await settle(ann);
  ann.browser.disconnect();
  ann.browser.node = 1;
  edit(ann);
  return ann;
}

const cases = {
  async "a page keeps its edits until its new node has the edited text, also across a reload"() {
    const ann = await moved_page((page) => page.type(18, "Tues", 3));
    for (const reloads of [false, true]) {
      if (reloads) ann.reload();
      const statuses = new Set();
      ann.hearsay.addEventListener("delayed", ({ detail }) => statuses.add(detail.status));
      await settle(ann, ann, ann, ann, ann);
      assert.deepEqual([ann.shown, ann.hearsay.saved, statuses.has(503)], ["Dear Bob. Come on Tuesday.", false, true]);
    }
    await ask("merge", 1, 0);
    await settle(ann, ann, ann, ann);
    assert(ann.hearsay.saved);
    await ask("merge", 0, 1);
    return "Dear Bob. Come on Tuesday.";
  },
  async "an edit that has waited is not made twice if the first node had carried it out"() {
    const ann = await moved_page((page) => page.type(18, "Tues", 3));
    await done();
    await ask("ask", 0, ann.browser.requests[0].body);
    await settle(ann, ann, ann, ann);
    await ask("merge", 1, 0);
    await settle(ann, ann, ann, ann);
    assert(ann.hearsay.saved);
    await ask("merge", 0, 1);
    return "Dear Bob. Come on Tuesday.";
  },
  async "an edit that the node has shown but not saved survives its restart"() {
    const ann = new Page(0);
    await settle(ann);
    ann.type(0, "milk");
    await done();
    await ask("ask", 0, ann.browser.requests[0].body);
    ann.gateway = (request) => request.do === "edit" ? [500, { error: "The disk is full." }] : undefined;
    await settle(ann, ann);
    await ask("reset");
    ann.browser.disconnect();
    ann.gateway = undefined;
    await settle(ann, ann, ann, ann);
    assert(ann.hearsay.saved);
    return "milk";
  },
  async "a mark waits for its text, too"() {
    const ann = await moved_page((page) => page.text.mark(18, 24, "bold"));
    ann.gateway = (request) => request.do === "mark" ? [409, { error: "Load it again.", refused: true }] : undefined;
    await settle(ann, ann, ann, ann);
    assert.deepEqual([ann.text.marks.map(({ from, to }) => [from, to]), ann.hearsay.saved], [[[18, 24]], false]);
    return "Dear Bob. Come on Monday.";
  },
  async "an open page reports what a closed one could not erase"() {
    const ann = await moved_page((page) => page.type(18, "", 3));
    await settle(ann);
    ann.crash();
    const refusals = [];
    ann.hearsay.addEventListener("refused", ({ detail }) => refusals.push(detail.status));
    await settle(...Array(80).fill(ann));
    assert.deepEqual(refusals, [409]);
    return "Dear Bob. Come on Monday.";
  },
  async "an edit of the text that the new node has does not wait"() {
    const ann = await moved_page((page) => page.type(5, "Eve", 3));
    await settle(ann, ann, ann, ann);
    assert(ann.hearsay.saved);
    await ask("merge", 0, 1);
    return "Dear Eve. Come on Monday.";
  },
  async "after a minute, the page goes on without the edited text, and says so"() {
    const ann = await moved_page((page) => page.type(25, " Bye"));
    const refusals = [];
    ann.hearsay.addEventListener("refused", ({ detail }) => refusals.push(detail.status));
    await settle(...Array(50).fill(ann));
    assert.deepEqual([refusals, ann.hearsay.saved], [[], false]);
    await settle(...Array(20).fill(ann));
    assert.deepEqual([refusals, ann.hearsay.saved, await ask("text", 1)], [[409], true, "Dear Bob.  Bye"]);
    return "Dear Bob. Come on Monday.";
  },
  async "others see a selection that a person makes while an edit is on its way"() {
    const [ann, bob] = [new Page(0), new Page(0)];
    await settle(ann, bob);
    ann.type(0, "one two");
    ann.text.select(0, 3);
    await settle(ann, bob);
    assert.deepEqual(bob.text.others.map(({ from, to }) => [from, to]), [[0, 3]]);
    return "one two";
  },
  async "two people type at one place within a phrase while a node restarts"() {
    const [ann, bob] = [new Page(0), new Page(1)];
    ann.type(0, "Bring bread, cheese");
    await settle(ann);
    await ask("merge", 1, 0);
    await settle(bob);
    ann.type(11, " and butter");
    bob.type(11, " or rolls");
    await settle(bob);
    await ask("merge", 0, 1);
    await ask("restart", 0);
    ann.browser.disconnect();
    await settle(ann, ann, ann);
    return "Bring bread and butter or rolls, cheese";
  },
  async "somebody types the same word as a request that a restart has lost"() {
    const [ann, bob] = [new Page(0), new Page(0)];
    await settle(ann, bob);
    for (const page of [ann, bob]) page.type(0, "milk ");
    await settle(bob);
    await ask("restart", 0);
    ann.browser.disconnect();
    await settle(ann, ann, ann);
    return "milk milk ";
  },
  async "halves of characters and a paste that does not fit take nothing else with them"() {
    const page = new Page(0);
    await settle(page);
    let refusals = 0;
    page.hearsay.addEventListener("refused", () => ++refusals);
    page.text.edit(0, 0, "a😀\ud83d");
    page.text.edit(2, 0, "b");
    assert.throws(() => page.text.mark(0, 1, "comment \ud83d"), TypeError);
    page.text.edit(0, 0, "x".repeat(100_000));
    await settle(page);
    assert.equal(refusals, 1);
    return "a\ufffdb\ufffd\ufffd";
  },
  async "somebody types the same word while a page is away for long"() {
    const [away, other] = [new Page(0), new Page(0)];
    await settle(away, other);
    away.type(0, "milk ");
    await done();
    away.browser.disconnect();
    other.type(0, "Ann has milk already. ");
    await settle(other);
    await ask("churn", 0);
    await settle(other, away, other);
    return "milk Ann has milk already. ";
  },
  async "a request from before a restart names the stream of another page"() {
    const [first, second] = [new Page(0), new Page(0)];
    await settle(first, second);
    first.hearsay.forget(first.text);
    first.hearsay.counter("other");
    await done();
    await ask("restart", 0);
    for (const page of [first, second]) page.browser.disconnect();
    await settle(second, first);
    const third = new Page(0);
    third.type(0, "one ");
    await settle(third, third, second);
    assert.equal(second.shown, "one ");
    return "one ";
  },
  async "a page that was left returns, and is loaded again later"() {
    const page = new Page(0);
    await settle(page);
    page.type(0, "one ");
    await done();
    page.type(4, "two ");
    page.hide();
    page.context.dispatchEvent(new Event("pageshow"));
    await settle(page, page);
    page.reload();
    await settle(page, page);
    return "one two ";
  },
  async "the whole text comes again, without what was typed since"() {
    const [page, other] = [new Page(0), new Page(0)];
    other.type(0, "one two ");
    await settle(other);
    while (!page.hearsay.connected) await page.browser.flow();
    page.hearsay.counter("other");  // so the page asks for the news twice before it has the text
    await page.browser.flow();
    page.type(4, "three ");
    other.type(0, "four ", 8);
    await settle(other, page, other);
    assert.equal(page.shown, "three four ");
    return "three four ";
  },
  async "no answer of a gateway takes anything back, and the page learns its status"() {
    const page = new Page(0);
    await settle(page);
    const statuses = new Set();
    page.hearsay.addEventListener("delayed", ({ detail }) => statuses.add(detail.status));
    page.type(0, "one ");
    page.counts.add("clicks");
    for (const obstacle of obstacles) {
      page.gateway = () => obstacle;
      await settle(page, page);
      assert(statuses.has(obstacle[0]) && !page.hearsay.saved && page.hearsay.kept);
      assert.deepEqual([page.shown, page.counts.get("clicks")], ["one ", 1]);
    }
    page.gateway = undefined;
    await settle(page, page);
    assert.equal(await ask("clicks", 0), 1);
    return "one ";
  },
  async "a denied object holds up no other one, and is sent after a login"() {
    const page = new Page(0);
    await settle(page);
    page.gateway = ({ object }) => object === "counts" ? [401, { error: "Log in.", denied: true }] : undefined;
    page.counts.add("clicks");
    page.type(0, "one ");
    await settle(page);
    assert.deepEqual([await ask("text", 0), await ask("clicks", 0), page.hearsay.saved], ["one ", 0, false]);
    page.gateway = undefined;
    await settle(page, page);
    assert.deepEqual([await ask("clicks", 0), page.hearsay.saved], [1, true]);
    return "one ";
  },
  async "a click counts once on its page, whether its answer or its event comes first"() {
    const page = new Page(0);
    await settle(page);
    const { browser, counts } = page;
    const shown = [];
    counts.addEventListener("change", () => shown.push(counts.get("clicks")));
    for (const event_first of [true, false]) {
      counts.add("clicks");
      await done();
      await browser.receive(browser.requests[0]);
      if (event_first) await browser.next(browser.connections[0]), browser.deliver(browser.connections[0]), await done();
      await settle(page);
    }
    await assert.rejects(Promise.all([counts.add("clicks", 0.5), settle(page)]), { status: 400 });
    await settle(page);
    assert.deepEqual(shown, [1, 2, 2.5, 2]);
    return "";
  },
  async "a page that is loaded again without its node shows its writes"() {
    const page = new Page(0);
    page.counts.add("clicks", 3);
    page.type(0, "one ");
    await done();
    page.reload();
    assert.deepEqual([page.shown, page.counts.get("clicks"), page.hearsay.saved], ["one ", 3, false]);
    await settle(page, page);
    assert.equal(await ask("clicks", 0), 3);
    return "one ";
  },
  async "a page learns that the storage is full, and survives that the site clears it"() {
    const page = new Page(0);
    const { storage } = page.browser;
    storage.fill(true);
    page.type(0, "one ");
    await done();
    assert.equal(page.hearsay.kept, false);
    storage.fill(false);
    await page.browser.wait(2000);
    assert.equal(page.hearsay.kept, true);
    for (const key of Object.keys(storage)) storage.removeItem(key);
    await page.browser.wait(2000);
    page.crash();
    await settle(page, page, page, page, page, page);
    return "one ";
  },
  async "without locks, a tab that wakes up does not send what another one has sent for it"() {
    const browser = browser_at(0, { locks: false });
    const [frozen, other] = [new Page(browser), new Page(browser)];
    frozen.type(0, "one ");
    await done();
    frozen.context.freeze();
    await browser.wait(200_000);
    await settle(...Array(15).fill(other));
    assert.equal(other.shown, "one ");
    frozen.context.thaw();
    await settle(frozen, frozen, frozen);
    assert.equal(frozen.shown, "one ");
    return "one ";
  },
  async "a record that a full storage cannot update is not sent a second time"() {
    const page = new Page(0);
    const { browser } = page;
    page.type(0, "one ");
    await done();
    browser.storage.fill(true);
    while (!browser.requests[0]?.body.includes('"edit"')) await browser.flow();
    await browser.receive(browser.requests[0]);
    page.crash();
    browser.storage.fill(false);
    await settle(...Array(8).fill(page));
    return "one ";
  },
  async "no tab takes the work of one that is open"() {
    const page = new Page(0);
    const [other, { context }] = [new Page(page.browser), page];
    other.gateway = ({ object }) => object === "note" ? [401, { error: "Log in.", denied: true }] : undefined;
    page.type(0, "one ");
    await settle(...Array(10).fill(other));
    await settle(page, page, page);
    assert(page.context === context, "the page was not reloaded");
    return "one ";
  },
  async "a request to follow that arrives late takes no object away"() {
    const [page, other] = [new Page(0), new Page(0)];
    const { browser } = page;
    page.counts.close();
    await settle(page, other);
    page.hearsay.follow();
    await done();
    browser.lose(browser.requests[0]);
    await done();
    await settle(page);
    page.hearsay.counters("counts");
    await settle(page);
    await browser.carry_out(browser.late[0]);
    other.counts.add("clicks");
    await settle(other, page, page, page);
    assert.equal(page.counts.get("clicks"), 1);
    return "";
  },
  async "many closed tabs whose work cannot be sent do not hold up another one"() {
    const page = new Page(0);
    for (let i = 0; i < 20; ++i) {
      page.hearsay.text("misspelt").edit(0, 0, "old");
      await page.browser.wait(10);
      page.crash();
    }
    page.type(0, "one ");
    await done();
    page.crash();
    for (let round = 0; round < 60 && page.shown === ""; ++round) await settle(page);
    return "one ";
  },
  async "objects and connections are closed in any order, and as often as one likes"() {
    const [page, other] = [new Page(0), new Page(0)];
    const { hearsay, counts, text, browser } = page;
    assert.equal(hearsay.counters("counts"), counts);
    assert.throws(() => hearsay.map("counts"), TypeError);
    counts.close();
    other.counts.add("clicks");
    await settle(other, page);
    assert.equal(counts.get("clicks"), 1, "opened twice and closed once");
    for (const each of [hearsay, counts, text, text, hearsay, counts]) each.close();
    await settle(page);
    assert.deepEqual([browser.connections, browser.timers.size, browser.locks], [[], 0, []]);
    page.type(0, "one ");
    assert.equal(hearsay.saved, false);
    await settle(page, page, other);
    assert.deepEqual([other.shown, hearsay.saved, browser.connections], ["one ", true, []]);
    text.bind();
    other.type(4, "two ");
    other.counts.add("clicks");
    await settle(other, page);
    assert.deepEqual([page.shown, counts.get("clicks")], ["one two ", 1]);
    hearsay.counters("counts");
    await settle(page);
    assert.equal(counts.get("clicks"), 2);
    return "one two ";
  },
  async "a request without an answer is sent again, and a large one gets more time"() {
    const page = new Page(0);
    await settle(page);
    page.type(0, "x".repeat(60_000));
    await done();
    const lasts = async ([request] = page.browser.requests, seconds = 0) => {
      for (; page.browser.requests.includes(request); ++seconds) {
        for (const each of page.browser.connections) await page.browser.next(each), page.browser.deliver(each);
        await page.browser.wait(1000);
      }
      await page.browser.wait(1000);
      return seconds;
    };
    assert.deepEqual([await lasts(), await lasts()], [14, 26]);
    await settle(page);
    return "x".repeat(60_000);
  },
  async "a text that arrives slowly keeps its connection"() {
    const [writer, page] = [new Page(0), new Page(0)];
    writer.type(0, "一二三".repeat(1000));
    await settle(writer);
    const { browser } = page;
    while (!page.hearsay.connected) await browser.flow();
    const [connection] = browser.connections;
    await browser.receive(browser.requests[0]);
    browser.answer(browser.requests[0]);
    await browser.next(connection);
    while (connection.bytes.length !== 0 && !connection.cut) browser.deliver(connection, 400), await done(), await browser.wait(5000);
    assert(page.shown === writer.shown && !connection.cut);
    return writer.shown;
  },
  async "a person keeps their name when the node restarts"() {
    const [zoe, other] = [new Page(0), new Page(0)];
    zoe.hearsay.here("Zoe");
    await settle(zoe);
    await ask("restart", 0);
    zoe.browser.disconnect();
    zoe.type(0, "one ");
    await settle(zoe, zoe, other);
    assert.deepEqual(other.text.others.map(({ name }) => name), ["Zoe"]);
    return "one ";
  },
};
for (const [name, make] of Object.entries(only ? {} : cases)) {
  await ask("reset");
  const expected = await make().catch((error) => {
    console.error(`This case fails: ${name}.`);
    throw error;
  });
  assert.equal(await ask("text", 0), expected, name);
}

const first = only ? Number(only) : randomInt(2 ** 31);
let seed = only ? first : 1852868554;  // a frozen tab wakes up after another one has taken over its work
process.on("exit", (code) => code !== 0 && console.error(`The seed ${seed} fails.`));  // also in a listener
if (!only) await run(seed);
const count = only ? 1 : 200 * Number(process.env.HEARSAY_EFFORT ?? 100) / 100;
for (seed = first; seed < first + count; ++seed) await run(seed);
nodes.stdin.end();

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The connection of a page to hearsay-pages, through a gateway: what needs the workers, locks and storage of a real browser.
// ../web/simulation.mjs has the faults that need time.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { resolve } from "node:path";
import { TMPDIR, browser, end, free_port, open, serve, until } from "./browser.mjs";

const site = `${TMPDIR}/connection`;
mkdirSync(`${site}/deep`, { recursive: true });
for (const folder of ["", "/deep"]) writeFileSync(`${site}${folder}/index.html`, "<!DOCTYPE html><title>Test</title>");
const node = await serve("hearsay-pages", site, "--open", "--host", "notes.example", "--http", await free_port(),
  "--listen", `tcp://127.0.0.1:${await free_port()}`);

/** A reverse proxy that serves the node under a path. `takes(asked, answer)` returns true if it answers a request itself. */
async function gateway(path = "/") {
  const made = { streams: 0, takes: () => false };
  const server = createServer((asked, answer) => {
    if (made.takes(asked, answer)) return;
    if (!asked.url.startsWith(path)) return answer.writeHead(404).end();
    if (asked.url.endsWith("/events")) ++made.streams, answer.on("close", () => --made.streams);
    const on = request(node.address + asked.url.slice(path.length), { method: asked.method, headers: asked.headers, agent: false },
      (from) => from.on("error", () => answer.destroy()).pipe(answer.writeHead(from.statusCode, from.headers)));
    answer.on("close", () => on.destroy());
    asked.pipe(on.on("error", () => answer.destroy()));
  });
  await once(server.listen(await free_port(), "127.0.0.1"), "listening");
  return Object.assign(made, { address: `http://127.0.0.1:${server.address().port}${path}` });
}

/** Opens a tab with the variables `connect` and `node`. Runs a script before it connects. */
async function tab(where, context, before = "") {
  const page = await open(where, context);
  await page.evaluate(`${before}; import("${where.address}hearsay.js").then((all) => void (window.node = (window.connect = all.connect)()))`);
  return Object.assign(page, { until: (code, wanted) => until(() => page.evaluate(code), wanted) });
}

const other = await tab(node);

const cases = {
  async "a page reads a document, sees its own writes at once, and follows the patches of others"(context) {
    const page = await tab(node, context);
    await other.evaluate('node.document("plan").set("/todos", ["a", "b", "c"])');
    await page.evaluate(`window.plan = node.document("plan"); window.patches = [];
      plan.ready().then(() => plan.addEventListener("change", ({ detail }) => patches.push(...detail.patch)))`);
    await page.until("plan.value", { todos: ["a", "b", "c"] });
    await other.evaluate('node.document("plan").patch([{ op: "move", from: "/todos/0", path: "/todos/2" }])');
    await page.until("patches", [{ op: "move", from: "/todos/0", path: "/todos/2" }]);
    assert.equal(await page.evaluate('plan.set("/shop/__proto__/open", true), plan.get("/shop/__proto__/open") && ({}).open === undefined'), true);
    await page.evaluate('plan.delete("/todos/0"), plan.insert("/todos/-", "d"), plan.add("/likes", 2), plan.delete("/shop")');
    assert.equal(await page.evaluate('plan.set("/todos/9", 1).catch((error) => error.status)'), 400);
    for (const each of [page, other]) await each.until('node.document("plan").value', { todos: ["c", "a", "d"], likes: 2 });
  },

  async "the writes of a page mean the elements that it has shown, and each happens once"(context) {
    const front = await gateway();
    const page = await tab(front, context);
    await other.evaluate('node.document("shop").set("/l", ["milk", "eggs", { n: 1 }, "rent"])');
    await page.evaluate('(window.shop = node.document("shop")).ready()');
    await page.until("shop.value.l?.length", 4);
    front.takes = (asked, answer) => asked.url.endsWith("/ask") && answer.writeHead(502).end();
    const shown = { l: ["rent", { n: 2 }, { n: 4 }], new: ["mine"] };
    assert.deepEqual(await page.evaluate(`window.sent = []; window.plain = fetch;
      window.fetch = (url, options) => (sent.push([url, options]), plain(url, options));
      shop.delete("/l/0"), shop.delete("/l/0"), shop.set("/l/0/n", 2), shop.insert("/l/1", { n: 3 }), shop.set("/l/1/n", 4);
      shop.patch([{ op: "move", from: "/l/2", path: "/l/0" }]), shop.set("/new", ["mine"]), shop.add("/likes"), shop.value`), shown);
    await other.evaluate('Promise.all([node.document("shop").insert("/l/0", "tea"), node.document("shop").set("/new", ["theirs"])])');
    front.takes = () => false;
    const wanted = { l: ["tea", ...shown.l], new: ["mine", "theirs"], likes: 1 };
    await page.until("node.saved");
    await page.until("shop.value", wanted);
    // The node does not know the requests of another page, as after a restart.
    await page.evaluate(`(async () => { for (const [url, options] of sent.splice(0))
      await plain(url, { ...options, signal: undefined, body: JSON.stringify({ ...JSON.parse(options.body), page: node.new_id() }) }); })()`);
    await other.evaluate('node.document("shop").set("/last", 1)');
    await other.until('node.document("shop").value', { ...wanted, last: 1 });
  },

  async "eight tabs share one connection, which outlives the first and ends with the last"(context) {
    const front = await gateway();
    const tabs = [];
    for (let i = 0; i < 8; ++i) tabs.push(await tab(front, context));
    for (const each of tabs) await each.evaluate('node.counter("tabs").add()');
    await tabs.shift().close();
    await other.evaluate('node.counter("tabs").add()');
    for (const each of tabs) await each.until('node.counter("tabs").value', 9);
    await until(() => front.streams, 1);
    for (const each of tabs) await each.evaluate("node.close()");
    await until(() => front.streams, 0);
  },

  async "a tab without a worker has one connection of its own"(context) {
    for (const before of ["delete window.SharedWorker", ""]) {
      const front = await gateway();
      front.takes = (asked, answer) => asked.url.endsWith("/stream_worker.js") && answer.writeHead(502).end();
      const page = await tab(front, context, before);
      await page.evaluate('Promise.all(Array.from({ length: 8 }, () => connect().counter("alone").ready()))');
      await until(() => front.streams, 1);
    }
  },

  async "a module finds its node under a path, and a bundle at the root or where it is told"(context) {
    const under = await gateway("/notes/");
    await (await tab(under, context)).until("node.connected");
    for (const format of ["esm", "iife"]) {
      const input = `import { connect } from "${resolve("../../../bindings/js/hearsay.js")}"; window.connect = connect;`;
      execFileSync("../../node_modules/.bin/esbuild", ["--bundle", "--log-level=warning", `--format=${format}`, `--outfile=${site}/deep/${format}.js`],
        { input });
      for (const [front, url] of [[node, ""], [under, '"/notes"'], [under, '"../hearsay/"']]) {
        const page = await open({ address: front.address + "deep/" }, context);
        await page.evaluate(`import("${front.address}deep/${format}.js").then(() => connect(${url}).counter("bundles").ready())`);
        await assert.rejects(page.evaluate('connect("http://127.0.0.1:1/")'), /origin/);
        await page.close();
      }
    }
  },

  async "each kind shows a write at once, and a refused one is taken back"(context) {
    const page = await tab(node, context);
    const objects = 'window.all = ["counter", "counters", "set", "map", "expiring_map"].map((kind) => node[kind]("a " + kind))';
    const shown = "all.map((each) => Object.fromEntries(each.values))";
    for (const each of [page, other]) await each.evaluate(`${objects}; Promise.all(all.map((each) => each.ready()))`);
    const written = [{ value: 2 }, { a: -3 }, { b: true }, { title: "Report" }, { c: "long" }];
    assert.deepEqual(await page.evaluate(`{
      const [counter, counters, set, map, expiring] = all;
      let events = 0;
      for (const each of all) each.addEventListener("change", () => ++events);
      counter.add(2), counters.add("a", -3), set.add("b"), expiring.set("c", "long", { lifetime: 3_600_000 });
      for (const letter of "Report") map.set("title", (map.get("title") ?? "") + letter);
      [events, node.saved, ${shown}];
    }`), [10, false, written]);
    await other.until(shown, written);
    await page.evaluate('all[4].set("d", "short", { lifetime: 50 })');
    await page.until(shown, written);
    assert.deepEqual(await page.evaluate(`Promise.all([all[3].set("title", 7).catch(({ status }) => status), all[3].get("title"),
      new Promise((done) => node.addEventListener("refused", () => done(all[3].get("title"))))])`), [400, 7, "Report"]);
    assert.equal(await page.evaluate('all[3].set("half \\ud83d", "of a pair").catch(({ status }) => status)'), 400);
    await page.evaluate('all[1].delete("a"), all[2].delete("b"), all[3].delete("title"), all[4].delete("c")');
    for (const each of [page, other]) await each.until(shown, [{ value: 2 }, {}, {}, {}, {}]);
  },

  async "a write that is too long for the node is refused, also if a gateway says so first"(context) {
    const front = await gateway();
    front.takes = (asked, answer) => asked.headers["content-length"] > 4 << 20 && asked.resume().on("end", () => answer.writeHead(413).end());
    const page = await tab(front, context);
    await page.evaluate('(window.map = node.map("sizes")).ready()');
    assert.equal(await page.evaluate('map.set("huge", "x".repeat(45e5)).catch(({ status }) => status)'), 413);
  },

  async "a logout discards what a page may not write"(context) {
    const front = await gateway();
    front.takes = (asked, answer) => asked.method === "POST" && answer.writeHead(403).end();
    const page = await tab(front, context);
    await page.evaluate('void node.counter("discarded").add()');
    await page.until("localStorage.length", 1);
    await page.evaluate("node.discard()");
    await page.reload();
    assert.equal(await page.evaluate("localStorage.length"), 0);
  },

  async "words outlast a missing login, a reload and a crash, and only one tab sends them"(context) {
    const front = await gateway();
    const page = await tab(front, context);
    await page.evaluate('node.addEventListener("delayed", ({ detail }) => window.last = detail.status), node.text("idea").ready()');
    const id = await page.evaluate('node.text("idea").edit(0, 0, "An "), Promise.resolve().then(() => Object.keys(localStorage)[0])');
    assert.match(id, /^hearsay unsent/);
    await page.until("node.saved");
    for (const status of [401, 302]) {
      front.takes = (asked, answer) => asked.method === "POST" && answer.writeHead(status, { Location: "/" }).end('{"error": "Log in."}');
      await page.evaluate(`node.text("idea").edit(3, 0, "${status} ")`);
      await page.until("window.last", status);
    }
    await page.reload();
    await page.evaluate('import("/hearsay.js").then(({ connect }) => void (window.node = connect()))');
    assert.deepEqual(await page.evaluate('[node.text("idea").value, node.saved, node.kept]'), ["An 302 401 ", false, true]);
    const crashed = new Promise((done) => page.once("error", done));
    (await page.createCDPSession()).send("Page.crash").catch(() => {});
    await crashed;
    front.takes = () => false;
    const heirs = await Promise.all([tab(front, context), tab(front, context)]);
    for (const each of heirs) await each.until("localStorage.length", 0);
    await other.until('node.text("idea").value', "An 302 401 ");
  },

  async "without HTTPS, and so without locks, one of two tabs sends the words of a closed one"(context) {
    const front = await gateway();
    const plain = { address: front.address.replace("127.0.0.1", "notes.example") };
    const [page, ...heirs] = [await tab(plain, context), await tab(plain, context), await tab(plain, context)];
    assert.equal(await page.evaluate("navigator.locks"), undefined);
    front.takes = (asked, answer) => asked.method === "POST" && answer.writeHead(503).end();
    await page.evaluate('node.text("plain").edit(0, 0, "once"), node.counter("once").add(), 0');
    await page.goto("about:blank");
    front.takes = () => false;
    for (const each of heirs) await each.until("localStorage.length", 0);
    await other.until('[node.text("plain").value, node.counter("once").value]', ["once", 1]);
  },

  async "a page that the browser has kept goes on when the user returns to it"(context) {
    const front = await gateway();
    front.takes = (asked, answer) => ["/", "/away"].includes(asked.url) && answer.writeHead(200, { "Content-Type": "text/html" }).end("<!DOCTYPE html>");
    const page = await tab(front, context);
    await page.evaluate('(window.text = node.text("back")).ready()');
    await page.goto(front.address + "away");
    await other.evaluate('node.text("back").edit(0, 0, "one")');
    await page.goBack();
    if (!await page.evaluate("window.text")) return console.log("  the browser has not kept it");
    await page.until("text.value", "one");
    await page.evaluate('text.edit(3, 0, " two")');
    await other.until('node.text("back").value', "one two");
  },

  async "a write that is too long for the node is taken back, and holds up nothing"(context) {
    const page = await tab(node, context);
    assert.deepEqual(await page.evaluate(`Promise.all([node.map("long").set("a", "x".repeat(6e6)).catch(({ status }) => status),
      node.map("long").set("b", "y")]).then(([status]) => [status, [...node.map("long").values.keys()]])`), [413, ["b"]]);
  },

  async "a page works without storage, and knows that its words are not kept"(context) {
    const page = await tab(node, context, `for (const name of ["sessionStorage", "localStorage"])
      Object.defineProperty(window, name, { get() { throw new DOMException("no access", "SecurityError"); } })`);
    await page.evaluate('window.states = new Set(), node.addEventListener("progress", () => states.add(node.kept)), node.text("bare").edit(0, 0, "Hi")');
    await page.until("[node.saved, node.kept, states.has(false)]", [true, true, true]);
    await other.until('node.text("bare").value', "Hi");
  },

  async "a page connects, closes and connects again, as in the StrictMode of React"(context) {
    const page = await tab(node, context);
    await page.evaluate(`{
      const [first, text] = [node, node.text("strict")];
      text.edit(0, 0, "one");
      first.close(), text.close();
      window.node = connect();
      window.text = node.text("strict");
      text.close(), first.close();
    }`);
    await page.until("text.value", "one");
    await page.evaluate('text.edit(3, 0, " two"), node.close()');
    await other.until('node.text("strict").value', "one two");
    await page.until("[node.saved, node.connected]", [true, false]);
  },
};

for (const [name, test] of Object.entries(cases)) {
  console.log(name);
  const context = await browser.createBrowserContext();
  await test(context);
  await context.close();
}
await end();

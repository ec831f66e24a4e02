// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// node --expose-gc figures.mjs SERVER TRACE [PART...]; see run.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { gunzipSync, gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { open } from "hearsay/replica";
import { LoroDoc, LoroMap } from "loro-crdt";
import puppeteer from "puppeteer-core";
import WebSocket from "ws";
import * as Y from "yjs";
import { rich_text } from "./rich_text.mjs";
import { shown, spaces } from "./shown.mjs";

const [server_program, trace_file, ...wanted] = process.argv.slice(2);
function read_trace() {
  const trace = JSON.parse(gunzipSync(readFileSync(trace_file)));
  return { trace, edits: trace.txns.flatMap((each) => each.patches) };
}
const home = mkdtempSync(`${tmpdir()}/replica`);
process.on("exit", () => rmSync(home, { recursive: true }));

const bundle = (contents) => buildSync({ stdin: { contents, resolveDir: "." }, bundle: true, minify: true, format: "esm", write: false }).outputFiles[0].contents;
const kilobytes = (...files) => Math.round(files.reduce((sum, each) => sum + gzipSync(each, { level: 9 }).length, 0) / 1000);
const median = (all) => all.sort((a, b) => a - b)[all.length >> 1];
const wasm = readFileSync("node_modules/hearsay/replica.wasm");

const size = () => ({
  "KB with gzip": {
    hearsay: kilobytes(wasm, bundle('export * from "hearsay/replica"')),
    yjs: kilobytes(bundle('export * from "yjs"; export * from "y-indexeddb"')),
    loro: kilobytes(readFileSync("node_modules/loro-crdt/web/loro_wasm_bg.wasm")),
  },
});

function start() {
  const first_writes = {
    hearsay: '(await (await import("hearsay/replica")).open("a")).map("m").set("k", "v")',
    yjs: 'new (await import("yjs")).Doc().getMap("m").set("k", "v")',
    loro: 'new (await import("loro-crdt")).LoroDoc().getMap("m").set("k", "v")',
  };
  const time = (first_write) => JSON.parse(execFileSync("node", ["--input-type=module", "--eval",
    `const used = process.cpuUsage(), began = performance.now(); ${first_write}; const { user, system } = process.cpuUsage(used);
    const times = [performance.now() - began, (user + system) / 1000]; console.log(JSON.stringify(times)); process.exit()`]));
  const rounds = Array.from({ length: 15 }, () => Object.values(first_writes).map(time));
  const row = (which) => Object.fromEntries(Object.keys(first_writes).map((name, index) => [name, Math.round(median(rounds.map((each) => each[index][which])))]));
  return { "ms from the import to the first write": row(0), "ms of processor time for that": row(1) };
}

/** Each library encodes an update for every write. hearsay does that in a microtask, so the loop awaits one for all of them. */
async function writes() {
  const { trace, edits } = read_trace();
  const keys = Array.from({ length: 20_000 }, (_, index) => `key ${index}`), rows = keys.slice(0, 100);
  const splice = (text, [at, count, inserted]) => (count && text.delete(at, count), inserted && text.insert(at, inserted));
  const libraries = {
    async hearsay(options) {
      const space = await open("writes", options), [map, plan, text] = [space.map("m"), space.document("d"), space.text("t")];
      return { map: (i) => map.set(keys[i], "value"), document: (i) => plan.set(`/rows/${rows[i % 100]}/price`, i), text: (i) => text.edit(...edits[i]),
        value: () => text.value, close: () => space.close() };
    },
    "hearsay with a folder": () => libraries.hearsay({ folder: mkdtempSync(`${home}/folder`) }),
    yjs() {
      const doc = new Y.Doc(), [map, plan, text] = [doc.getMap("m"), doc.getMap("rows"), doc.getText("t")];
      for (const row of rows) plan.set(row, new Y.Map());
      doc.on("update", () => {});
      return { map: (i) => map.set(keys[i], "value"), document: (i) => plan.get(rows[i % 100]).set("price", i),
        text: (i) => doc.transact(() => splice(text, edits[i])), value: () => text.toString(), close: () => doc.destroy() };
    },
    loro() {
      const doc = new LoroDoc(), [map, plan, text] = [doc.getMap("m"), doc.getMap("rows"), doc.getText("t")];
      const all = rows.map((row) => plan.setContainer(row, new LoroMap()));
      return { map: (i) => (map.set(keys[i], "value"), doc.commit()), document: (i) => (all[i % 100].set("price", i), doc.commit()),
        text: (i) => (splice(text, edits[i]), doc.commit()), value: () => text.toString(), close: doc.subscribeLocalUpdates(() => {}) };
    },
  };
  const table = {};
  for (const work of ["map", "document", "text"]) {
    const count = work === "text" ? edits.length : keys.length, row = table[`µs for a write to a ${work}`] = {};
    // The libraries take turns, since the speed of a machine drifts. The best round counts.
    for (const [name, make] of Array(work === "text" ? 3 : 9).fill(Object.entries(libraries)).flat()) {
      const one = await make(), began = (globalThis.gc(), process.cpuUsage());
      for (let i = 0; i < count; ++i) await one[work](i);
      const { user, system } = process.cpuUsage(began);
      row[name] = Math.min(row[name] ?? Infinity, Number(((user + system) / count).toFixed(1)));
      if (work === "text" && one.value() !== trace.endContent) throw new Error(`${name} has another text`);
      await one.close();
    }
  }
  return table;
}

/** Types the trace into IndexedDB, and then loads the page again. The times include loading the library from the browser's cache. Yjs gets a compacted copy. */
async function opening() {
  const { trace, edits } = read_trace();
  const files = { "/replica.wasm": wasm, "/edits": JSON.stringify(edits), "/": "<!DOCTYPE html>",
    "/hearsay.js": bundle('export { open } from "hearsay/replica"'), "/yjs.js": bundle('export * as Y from "yjs"; export { IndexeddbPersistence, storeState } from "y-indexeddb"') };
  const types = { "/replica.wasm": "application/wasm", "/hearsay.js": "text/javascript", "/yjs.js": "text/javascript" };
  const site = createServer(({ url }, response) => response.writeHead(200, { "content-type": types[url] ?? "text/html", "cache-control": "max-age=3600" })
    .end(files[url])).listen(0, "127.0.0.1");
  await once(site, "listening");
  const browser = await puppeteer.launch({ executablePath: "/usr/bin/chromium-headless-shell", pipe: true, protocolTimeout: 0, userDataDir: `${home}/profile`, args: ["--no-sandbox"] });
  const page = await browser.newPage(), times = { hearsay: [], yjs: [] };
  async function visit(name, types) {
    const edits = types ? await (await fetch("/edits")).json() : [], began = performance.now();
    const { open, Y, IndexeddbPersistence, storeState } = await import(`/${name}.js`), doc = Y && new Y.Doc();
    const space = name === "hearsay" && await open("paper"), text = space ? space.text("t") : doc.getText("t");
    for (const [index, [at, count, inserted]] of edits.entries()) {
      await (space ? text.edit(at, count, inserted) : doc.transact(() => (text.delete(at, count), text.insert(at, inserted))));
      if (index % 1000 === 0) await new Promise((done) => setTimeout(done));
    }
    const stored = space || await new IndexeddbPersistence("paper", doc).whenSynced;
    const { length } = space ? text.value : text.toString(), took = performance.now() - began;
    await (space ? space.close() : storeState(stored).then(() => storeState(stored, false)));
    return [Math.round(took), length];
  }
  for (let load = 0; load <= 21; ++load) {
    for (const name in times) {
      await page.goto(`http://127.0.0.1:${site.address().port}/`);
      const [took, length] = await page.evaluate(visit, name, load === 0);
      if (load !== 0 && length !== trace.endContent.length) throw new Error(`${name} has stored another text`);
      if (load !== 0) times[name].push(took);
    }
  }
  await browser.close(), site.close();
  return { "ms to open the stored text": { hearsay: median(times.hearsay), yjs: median(times.yjs) } };
}

async function loads() {
  const count = Number(process.env.LOADS ?? 10_000);
  const port = 17_500, server = spawn(server_program, ["--dev", "--no-writer-reuse", "--data-dir", `${home}/spaces`, "--listen", port], { stdio: "ignore" });
  process.on("exit", () => server.kill("SIGKILL"));
  let bytes = 0, done = 0;
  class Counted extends WebSocket {
    constructor(...given) { super(...given), this.on("message", (data) => (bytes += data.byteLength)); }
    send(data) { bytes += data.byteLength, super.send(data); }
  }
  async function visit(device) {
    const space = await open("visited", { server: `ws://127.0.0.1:${port}`, user: `device ${device}`, WebSocket: Counted });
    await space.ready(), await space.sync();
    const before = bytes;
    space.map("m").set("key", "value");
    await space.sync();
    const cost = bytes - before;
    return await space.close(), cost;
  }
  await Promise.all(Array.from({ length: 20 }, async (_, device) => { while (done++ < count) await visit(device); }));
  bytes = 0;
  const cost = await visit(0);
  server.kill(), await once(server, "exit");
  return { [`bytes for a first write after ${count} loads`]: { hearsay: cost }, "bytes of that whole visit": { hearsay: bytes } };
}

const parts = { size, start, spaces, writes, shown, opening, loads, rich_text }, table = {};
for (const each of wanted.length !== 0 ? wanted : Object.keys(parts)) Object.assign(table, await parts[each](server_program, home));
console.table(table);

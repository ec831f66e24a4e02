// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// The parts `shown` and `spaces` of figures.mjs. As in a page, each library has a listener that reads the whole value.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { open } from "hearsay/replica";
import { LoroDoc, LoroMap, UndoManager } from "loro-crdt";
import WebSocket from "ws";
import * as Y from "yjs";

const range = (count) => Array.from({ length: count }, (_, index) => index);
const shapes = range(4000), row = (id) => ({ id, title: `Row ${id}` });
const show = (object) => (object.addEventListener("change", () => object.value), object);
const show_yjs = (type) => (type.observeDeep(() => type.toJSON()), type);
const show_loro = (part) => (part.subscribe(() => part.toJSON()), part);

/** The median time of some calls, in milliseconds. `work` can return the time that counts. */
async function time(count, work) {
  const all = [];
  for (const round of range(count)) {
    const began = performance.now();
    all.push(await work(round + 1) ?? performance.now() - began);
  }
  return Number(all.sort((a, b) => a - b)[count >> 1].toPrecision(3));
}

async function with_server(program, home, work) {
  const port = 17_501, server = spawn(program, ["--dev", "--data-dir", `${home}/shown`, "--listen", port, "--rate", "64MB"], { stdio: "ignore" });
  process.on("exit", () => server.kill("SIGKILL"));
  return work({ server: `ws://127.0.0.1:${port}`, WebSocket }).finally(() => (server.kill(), once(server, "exit")));
}

/** Each returns the times at the writer and at a reader. */
const moves = {
  async hearsay(remote) {
    let busy = 0;
    class Timed extends WebSocket {  // a replica works on a message in a microtask
      set onmessage(listener) {
        super.onmessage = (event) => {
          const began = performance.now();
          listener(event), queueMicrotask(() => (busy += performance.now() - began));
        };
      }
    }
    const ann = await open("board", { ...remote, user: "ann" }), bob = await open("board", { ...remote, user: "bob", WebSocket: Timed });
    const [here, there] = [ann, bob].map((each) => show(each.document("d")));
    const move = async (x) => {
      const began = (busy = 0, performance.now());
      await here.update(() => shapes.forEach((id) => here.set(`/shapes/s${id}/x`, x)));
      const took = performance.now() - began;
      while (there.value.shapes?.s0.x !== x) await once(there, "change");
      return await ann.sync(), took;
    };
    here.set("/shapes", Object.fromEntries(shapes.map((id) => [`s${id}`, { x: 0, y: id }]))), await ann.sync();
    const times = [await time(25, move), await time(25, async (x) => (await move(-x), busy))];
    return await ann.close(), await bob.close(), times;
  },
  async yjs() {
    const [here, there] = [new Y.Doc(), new Y.Doc()], [all] = [here, there].map((each) => show_yjs(each.getMap("shapes"))), updates = [];
    here.on("update", (each) => updates.push(each));
    here.transact(() => shapes.forEach((id) => all.set(`s${id}`, new Y.Map([["x", 0], ["y", id]])))), Y.applyUpdate(there, updates[0]);
    return [await time(25, (x) => here.transact(() => shapes.forEach((id) => all.get(`s${id}`).set("x", x)))), await time(25, (x) => Y.applyUpdate(there, updates[x]))];
  },
  async loro() {
    const [here, there] = [new LoroDoc(), new LoroDoc()], [all] = [here, there].map((each) => show_loro(each.getMap("shapes"))), updates = [];
    const stop = here.subscribeLocalUpdates((each) => updates.push(each));
    shapes.forEach((id) => all.setContainer(`s${id}`, new LoroMap()).set("y", id)), await here.commit(), there.import(updates[0]);
    const writer = await time(25, (x) => (shapes.forEach((id) => all.get(`s${id}`).set("x", x)), here.commit()));
    return stop(), [writer, await time(25, (x) => void there.import(updates[x]))];
  },
};

/** Each makes a list with 5,000 rows and undo, and returns a function that appends one. */
const lists = {
  async hearsay() {
    const plan = show((await open("rows")).document("d", { undo: true }));
    return plan.set("/rows", range(5000).map(row)), (id) => plan.set("/rows/-", row(id));
  },
  yjs() {
    const doc = new Y.Doc(), all = show_yjs(doc.getArray("rows")), append = (id) => all.push([new Y.Map(Object.entries(row(id)))]);
    return doc.on("update", () => {}), doc.transact(() => range(5000).forEach(append)), new Y.UndoManager(all, { captureTimeout: 0 }), append;
  },
  loro() {
    const doc = new LoroDoc(), all = show_loro(doc.getList("rows"));
    const append = (id) => Object.entries(row(id)).reduce((map, entry) => (map.set(...entry), map), all.pushContainer(new LoroMap()));
    range(5000).forEach(append), doc.commit();
    const history = new UndoManager(doc, { mergeInterval: 0 });
    return (id) => void (append(id), doc.commit(), history.canUndo());
  },
};

async function tree_change(count, children) {
  const space = await open("tree"), tree = show(space.tree("t")), items = ["root"];
  for (const id of range(count)) items.push(tree.insert(items[Math.floor(id / children)], row(id)));
  return time(2001, (turn) => tree.set(items[1 + (turn * 7919) % count], "/title", `${turn}`)).finally(() => space.close());
}

export async function shown(program, home) {
  const [writer, reader, append, trees] = [{}, {}, {}, {}];
  for (const name in moves) {
    [writer[name], reader[name]] = await with_server(program, home, moves[name]);
    append[name] = await time(201, await lists[name]());
  }
  await tree_change(1000, 10);  // compiles the code
  for (const [shape, children] of [["tree", 10], ["flat tree", Infinity]]) {
    for (const count of [1000, 10_000]) trees[`ms for a change in a ${shape} of ${count} items`] = { hearsay: await tree_change(count, children) };
  }
  return { "ms for an update of 4,000 keys": writer, "ms for that at a reader": reader, "ms for an append with undo at 5,000 rows": append, ...trees };
}

export const spaces = (program, home) => with_server(program, home, async (remote) => {
  const memory = () => (globalThis.gc(), process.memoryUsage().rss), before = memory();
  const all = await Promise.all(range(1000).map((id) => open(`note/${id}`, remote)));
  await Promise.all(all.map((each) => (show(each.document("d")), each.ready())));
  const size = (memory() - before) / 1024 / all.length, began = (await pause(10_000), process.cpuUsage());
  await pause(24_000);  // the pause between probes
  const { user, system } = process.cpuUsage(began);
  await Promise.all(all.map((each) => each.close()));
  return { "KiB for each of 1,000 connected spaces": { hearsay: Math.round(size) }, "% of a core while they are idle": { hearsay: Math.round((user + system) / 24_000) / 10 } };
});

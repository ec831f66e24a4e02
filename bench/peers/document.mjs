// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
//
// node --expose-gc document.mjs PEER: does the work of document.cpp with one peer, and prints a line of JSON for each row.
const leaves = 100_000;
let state = 1;
const draw = (bound) => (state = state * 48_271 % 2_147_483_647) % bound;
const path_of = (leaf) => [leaf % 10, leaf / 10 % 10, leaf / 100 % 10, leaf / 1000 % 10, leaf / 10_000]
  .map((each) => `key${String(Math.floor(each)).padStart(3, "0")}`);
const report = (row, value) => console.log(JSON.stringify({ peer: process.argv[2], row, value }));

/** The median of five runs, in nanoseconds for each call of `work(i)`. */
function median(changes, work) {
  const times = [0, 1, 2, 3, 4].map((run) => {
    const start = process.hrtime.bigint();
    for (let i = 0; i < changes; ++i) work(run * changes + i);
    return Number(process.hrtime.bigint() - start) / changes;
  });
  return times.sort((a, b) => a - b)[2];
}

/** The heap of JavaScript, and the memory of WebAssembly. */
function memory() {
  globalThis.gc();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** Sets a leaf. `inner(map, key)` returns a nested map, and creates it if there is none. */
const set = (root, path, inner, put) => put(path.slice(0, -1).reduce(inner, root), path.at(-1));

const peers = {
  async yjs() {
    const Y = await import("yjs");
    const put = (doc, path, value) => set(doc.getMap("m"), path, (map, key) => map.get(key) ?? map.set(key, new Y.Map()),
      (map, key) => map.set(key, value));
    const doc = new Y.Doc();
    let last;
    doc.on("update", (update) => last = update);
    const other = new Y.Doc();
    return {
      fill: (each) => (doc.transact(() => each((path, value) => put(doc, path, value))), last = undefined),
      copy: () => Y.applyUpdate(other, Y.encodeStateAsUpdate(doc)),
      write: (path, value) => (put(doc, path, value), last),
      merge: (delta) => Y.applyUpdate(other, delta),
      read: (path) => path.reduce((map, key) => map.get(key), other.getMap("m")),
    };
  },

  async loro() {
    const { LoroDoc, LoroMap } = await import("loro-crdt");
    const [doc, other] = [new LoroDoc(), new LoroDoc()];
    const root = doc.getMap("m");
    const put = (path, value) => set(root, path, (map, key) => map.get(key) ?? map.setContainer(key, new LoroMap()),
      (map, key) => map.set(key, value));
    let last;
    return {
      fill: (each) => (each(put), doc.commit()),
      copy: () => (other.import(doc.export({ mode: "snapshot" })), other.toJSON(), doc.subscribeLocalUpdates((update) => last = update)),
      write: (path, value) => (put(path, value), doc.commit(), last),
      merge: (delta) => other.import(delta),
      read: (path) => other.getByPath(["m", ...path].join("/")),
      move() {
        const moving = new LoroDoc();
        const [tree, ids] = [moving.getTree("t"), []];
        for (let i = 0; i < leaves; ++i) ids.push(tree.createNode(i < 100 ? undefined : ids[i < 1000 ? i - 100 : draw(1000)]).id);
        moving.commit();
        const end = moving.subscribeLocalUpdates((update) => last = update);
        report("move", median(2000, () => (tree.move(ids[1000 + draw(leaves - 1000)], ids[draw(1000)]), moving.commit())));
        end();
      },
    };
  },

  async automerge() {
    const A = await import("@automerge/automerge");
    let [doc, other] = [A.init(), undefined];
    const put = (root, path, value) => set(root, path, (map, key) => (map[key] ??= {}, map[key]), (map, key) => map[key] = value);
    return {
      changes: 200,
      fill(each) {
        const plain = {};
        each((path, value) => put(plain, path, value));
        doc = A.from(plain);
      },
      copy: () => other = A.clone(doc),
      write: (path, value) => A.getLastLocalChange(doc = A.change(doc, (root) => void put(root, path, value))),
      merge: (delta) => [other] = A.applyChanges(other, [delta]),
      read: (path) => path.reduce((map, key) => map[key], other),
    };
  },
};

const peer = await peers[process.argv[2]]();
const changes = peer.changes ?? 4000;
const before = memory();
peer.fill((put) => { for (let i = 0; i < leaves; ++i) put(path_of(i), i); });
report("memory", (memory() - before) / leaves);
const subscription = peer.copy();
const paths = Array.from({ length: 5 * changes }, () => path_of(draw(leaves)));
const deltas = [];
report("write", median(changes, (i) => deltas.push(peer.write(paths[i], leaves + i))));
report("merge", median(changes, (i) => peer.merge(deltas[i])));
if (peer.read(paths.at(-1)) !== leaves + paths.length - 1) throw new Error("the result is wrong");
if (typeof subscription === "function") subscription();
peer.move?.();

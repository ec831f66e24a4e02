// SPDX-License-Identifier: BSL-1.0
//
// hocuspocus.mjs serve PORT FILE: Hocuspocus with its SQLite extension, and default settings.
// hocuspocus.mjs run PORT SPACES: two clients for each document, which work like those of clients.cpp.
// @ts-nocheck: only ./run installs the packages.
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { SQLite } from "@hocuspocus/extension-sqlite";
import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { Hocuspocus } from "@hocuspocus/server";
import WebSocket from "ws";

const [role, port, last] = process.argv.slice(2);
let delays = [];

function write(map, item, size) {
  map.set(`item ${item}`, String(performance.now()).padEnd(size));
}

/** Without awareness, since the clients of hearsay publish no presence here. */
async function join(name) {
  const websocketProvider = new HocuspocusProviderWebsocket({
    url: `ws://127.0.0.1:${port}`,
    WebSocketPolyfill: WebSocket,
    messageReconnectTimeout: 3_600_000,
  });
  const provider = new HocuspocusProvider({ websocketProvider, name, awareness: null, broadcast: false });
  await new Promise((done) => provider.on("synced", done));
  return provider.document.getMap("list");
}

async function run(count) {
  process.setMaxListeners(0);
  const writers = [];
  for (let space = 0; space < count; ++space) {
    const writer = await join(`space${space}`);
    writer.doc.transact(() => {
      for (let item = 0; item < 100; ++item) write(writer, item, 40);
    });
    const reader = await join(`space${space}`);
    reader.observe((event) => event.keysChanged.forEach((key) => delays.push(performance.now() - Number(reader.get(key)))));
    writers.push(writer);
  }
  console.log("ready");
  for await (const line of createInterface({ input: process.stdin })) {
    const [rate, seconds, size] = line.split(" ").map(Number);
    const total = rate * seconds * count;
    const begin = performance.now();
    delays = [];
    for (let done = 0; done < total; ++done) {
      const early = begin + (done * 1000) / rate / count - performance.now();
      if (early > 0 || done % 16 === 0) await sleep(Math.max(early, 0));
      write(writers[done % count], Math.floor(done / count) % 100, size);
    }
    for (const end = performance.now() + 5000; delays.length < total && performance.now() < end; ) await sleep(10);
    delays.sort((a, b) => a - b);
    console.log(total, delays.length, ...[50, 99, 100].map((percent) => delays[Math.floor(((delays.length - 1) * percent) / 100)].toFixed(2)));
  }
}

if (role === "serve") {
  await new Hocuspocus({ address: "127.0.0.1", port: Number(port), quiet: true, extensions: [new SQLite({ database: last })] }).listen();
} else {
  await run(Number(last));
}

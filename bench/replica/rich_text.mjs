// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// hearsay/prosemirror beside y-prosemirror, with real views in jsdom. The document has 100,000 characters and 3,000 marks.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setImmediate as turn, setTimeout as pause } from "node:timers/promises";
import { shared } from "hearsay/prosemirror";
import { open } from "hearsay/replica";
import { JSDOM } from "jsdom";
import { schema } from "prosemirror-schema-basic";
import { EditorState, TextSelection } from "prosemirror-state";
import { EditorView } from "prosemirror-view";
import WebSocket from "ws";
import { ySyncPlugin, yUndoPlugin } from "y-prosemirror";
import * as Y from "yjs";

const median = (all) => all.sort((a, b) => a - b)[all.length >> 1];
/** Milliseconds of processor time. */
async function time(work) {
  const began = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(began);
  return (user + system) / 1000;
}

/** Each block has 100 characters and three marks. */
function blocks(count) {
  const text = (value, ...mark) => schema.text(value, mark.length === 0 ? null : [schema.mark(...mark)]);
  return Array.from({ length: count }, (_, index) => schema.node(index % 20 === 0 ? "heading" : "paragraph", null, [text(`Part ${String(index).padStart(4)} says that `),
    text("the quick", "strong"), text(" brown fox jumps "), text("over the", "em"), text(" lazy dog, and then runs to "), text("the old forest", "link", { href: `/${index}` }), text(" now")]));
}
const view_of = (plugins) => new EditorView(globalThis.document.createElement("div"), { state: EditorState.create({ schema, plugins }), handleScrollToSelection: () => true });

/** Each has the plugins for a view, a second replica in which a script types, and a way to open the stored copy. */
const libraries = {
  async hearsay(server, folder, name) {
    let bytes = 0;
    class Counted extends WebSocket { send(data) { bytes += data.byteLength, super.send(data); } }
    const space = await open(name, { server, folder, user: "ann", WebSocket: Counted }), text = space.text("body");
    await space.ready();
    return {
      plugins: [shared(text)],
      bytes: async () => (await space.sync(), bytes),
      async other() {
        const second = await open(name, { server, user: "bob", WebSocket });
        await second.ready();
        return { close: () => second.close(), type: (at) => (second.text("body").edit(at, 0, "x"), once(text, "change")) };
      },
      close: () => space.close(),
      async reopen() {
        const again = await open(name, { folder, user: "ann" });
        return { plugins: [shared(again.text("body"))], close: () => again.close() };
      },
    };
  },
  "y-prosemirror"() {
    const doc = new Y.Doc(), plugins = (of) => [ySyncPlugin(of.getXmlFragment("body")), yUndoPlugin()];
    let stored;
    const copy = (update) => { const made = new Y.Doc(); return Y.applyUpdate(made, update), made; };
    doc.on("update", () => {});  // so that it encodes each one
    return {
      plugins: plugins(doc),
      bytes: () => Y.encodeStateAsUpdate(doc).length,
      other() {
        const second = copy(Y.encodeStateAsUpdate(doc)), body = second.getXmlFragment("body"), line = body.get(body.length >> 2).get(0);
        second.on("update", (update) => Y.applyUpdate(doc, update));
        return { close() {}, type: () => line.insert(5, "x") };
      },
      close() { stored = Y.encodeStateAsUpdate(doc); },
      reopen: () => ({ plugins: plugins(copy(stored)), close() {} }),
    };
  },
};

async function measure(library, count) {
  const view = view_of(library.plugins), content = blocks(count), keys = 50;
  await pause(10);
  const paste = await time(async () => (view.dispatch(view.state.tr.replaceWith(0, 2, content)), await turn())), bytes = await library.bytes();
  view.dispatch(view.state.tr.setSelection(TextSelection.create(view.state.doc, 51 * count + 10)));
  const each_key = async (press) => await time(async () => { for (let left = keys; left > 0; --left) await press(), await turn(); }) / keys;
  const own = await each_key(() => view.dispatch(view.state.tr.insertText("x")));
  const enter = await each_key(() => view.dispatch(view.state.tr.split(view.state.selection.from)));
  await library.bytes();
  const other = await library.other(), size = view.state.doc.content.size, remote = await each_key(() => other.type(25 * count + 5)), { doc } = view.state;
  if (doc.content.size !== size + keys) throw new Error("the keys have not arrived");
  view.destroy(), await turn(), await other.close(), await library.close();

  let again, second;
  const opening = await time(async () => {
    again = await library.reopen(), second = view_of(again.plugins);
    while (second.state.doc.childCount !== doc.childCount) await pause(0);
  });
  if (!second.state.doc.eq(doc)) throw new Error("the stored document differs");
  second.destroy(), await turn(), await again.close();
  return { "own key, ms": own, "remote key, ms": remote, "Enter, ms": enter, "paste, ms": paste, "opening, ms": opening, "KB": bytes / 1000 };
}

export async function rich_text(server_program, home) {
  const { window } = new JSDOM("", { pretendToBeVisual: true }), port = 27_431, table = {};
  Object.assign(globalThis, { window, document: window.document, getSelection: () => window.getSelection() }).navigator ??= window.navigator;
  const server = spawn(server_program, ["--dev", "--data-dir", `${home}/rich`, "--listen", port], { stdio: "ignore" });
  process.on("exit", () => server.kill("SIGKILL"));
  for (const count of [100, 1000]) {
    const runs = Object.fromEntries(Object.keys(libraries).map((name) => [name, []]));
    for (let run = 0; run < 5; ++run) {
      for (const [name, make] of Object.entries(libraries)) runs[name].push(await measure(await make(`ws://127.0.0.1:${port}`, `${home}/copies`, `text-${count}-${run}`), count));
    }
    for (const row of Object.keys(runs.hearsay[0]))
      table[`${count * 100} characters: ${row}`] = Object.fromEntries(Object.entries(runs).map(([name, all]) => [name, Number(median(all.map((each) => each[row])).toPrecision(3))]));
  }
  return server.kill(), await once(server, "exit"), table;
}

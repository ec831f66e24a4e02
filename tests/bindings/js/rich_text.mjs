// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// hearsay/prosemirror and hearsay/tiptap in jsdom: the stored form, schemas, scripts, versions and cursors.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { act, devices, edit, html, load, parse, run, schema, team, type, view_of, whole } from "./rich_editors.mjs";
import { Editor } from "@tiptap/core";
import Image from "@tiptap/extension-image";
import { TaskItem, TaskList } from "@tiptap/extension-list";
import { TableKit } from "@tiptap/extension-table";
import TextAlign from "@tiptap/extension-text-align";
import UniqueID from "@tiptap/extension-unique-id";
import StarterKit from "@tiptap/starter-kit";
import { is_remote, read, read_difference, shared, write } from "hearsay/prosemirror";
import { shared as extension } from "hearsay/tiptap";
import { splitBlock } from "prosemirror-commands";
import { Schema } from "prosemirror-model";
import { EditorState, Plugin } from "prosemirror-state";
import { client } from "./clients.mjs";
import { server, until } from "./support.mjs";

const new_text = async (t) => (await client(t, null, "ann")).text("body");
const shown = ({ view }) => html(view.state.doc);
async function people(t, count, start, more) {
  const made = await team(Array(count).fill(schema), more);
  t.after(made.close), load(start)(made.all[0]), await made.settle();
  return [...made.all, made.settle];
}

test("the examples of the stored form are what the binding writes and reads", async (t) => {
  const page = readFileSync(`${process.env.ROOT}/docs/reference/rich-text.md`, "utf8"), space = await client(t, null, "ann");
  const rows = [...page.slice(page.indexOf("## Examples")).matchAll(/^\| `(<.*?)` \| `(.*?)` \|(.*)\|$/gm)];
  assert(rows.length >= 8);
  for (const [, source, pictures, listed] of rows) {
    const value = pictures.replace(/[\u2400-\u241f]/g, (each) => String.fromCharCode(each.charCodeAt(0) - 0x2400)).replaceAll("▢", "\ufffc").replaceAll("↵", "\u2028");
    const marks = [...listed.matchAll(/(\d+)(?:–(\d+))?: `(.*?)`(?: = `(.*?)`)?( grows)?/g)].map(([, first, last = first, name, value = "", grows]) =>
      ({ position: Number(first), count: last - first + 1, name, value, grows: Boolean(grows) }));
    const text = space.text(source), ids = [];
    write(text, parse(source));
    const stored = text.snapshot(), id_of = (id) => "ab"[(ids.includes(id) || ids.push(id), ids.indexOf(id))];
    assert.deepEqual({ ...stored, marks: stored.marks.map((each) => (each.name === "@column" ? { ...each, value: id_of(each.value) } : each)) }, { value, marks });
    assert.equal(html(read(schema, { value, marks })), html(parse(source)));
  }
});

test("a schema that a text cannot hold is refused at the start, by the name of the node", async (t) => {
  const text = await new_text(t), { nodes, marks } = schema.spec;
  for (const [name, spec] of [["footnote", { inline: true, group: "inline", content: "text*" }], ["title", { group: "block", content: "image? text*" }],
    ["section", { group: "block", content: "block+", marks: "_" }], ["doc", { content: "text*" }], ["doc", { content: "block+", attrs: { lang: { default: "en" } } }]]) {
    const wrong = new Schema({ nodes: nodes.update(name, spec), marks });
    assert.throws(() => EditorState.create({ schema: wrong, plugins: [shared(text)] }), { name: "TypeError", message: new RegExp(`node '${name}'`) });
    assert.throws(() => read(wrong, text), TypeError);
  }
  assert.throws(() => shared({ value: "" }), { name: "TypeError", message: /space\.text/ });
});

test("a schema can have a required title, containers that may be empty, and no paragraph", async (t) => {
  const own = new Schema({ nodes: { doc: { content: "title (line | box)*" }, title: { content: "text*", toDOM: () => ["h1", 0] },
    line: { content: "text*", toDOM: () => ["p", 0] }, box: { content: "line*", toDOM: () => ["div", 0] }, text: {} } });
  const { all: [ann, bob], settle, close } = await team([own, own]);
  t.after(close);
  act(ann, type("Plan"), edit((tr) => tr.insert(6, [own.node("box"), own.node("box")]))), await settle();
  act(bob, edit((tr) => tr.insert(9, own.node("line", null, own.text("one"))))), await settle();
  ann.text.edit(ann.text.value.length, 0, "two\n"), await settle();
  for (const each of [ann, bob]) assert.equal(shown(each), "<h1>Plan</h1><div></div><div><p>one</p></div><p>two</p>");
});

test("any text reads as a valid document, and what others have written stays text", async (t) => {
  const [ann, settle] = await people(t, 1, "<p>one</p>"), { text } = ann;
  const add = (value, marks = {}) => text.edit(text.value.length, 0, value, { marks: Object.entries(marks).map(([name, value]) => ({ name, value })) });
  add("\x10", { "@type": "heading", "@.level": '"1 onclick=alert(1)"', "@.__proto__": '{"level":3}' }), add("<b>two</b>", { blink: "", link: '{"href":[1]}' }), add("\n");
  add("\x10", { "@type": "constructor", "@in": '[{"type":"doc"},null,{"type":"text"},{"type":"paragraph"}]' }), add("three"), add("\ufffc", { "@type": "table" }), add("\x14\x13\n");
  add("\x10", { "@type": "doc", "@in": JSON.stringify(Array(2000).fill({ type: "blockquote" })) }), add("deep\n"), add("four", { link: "/plain" });
  add("\ufffc", { "@type": "image", "@.src": '"a.png"', "@.alt": "5", "@.title": '"A"', link: '{"href":"/a","title":5}' });
  await settle(), ann.view.state.doc.check();
  assert.equal(shown(ann), `<p>one</p><h1>&lt;b&gt;two&lt;/b&gt;</h1><p>three</p>${"<blockquote>".repeat(32)}<p>deep</p>${"</blockquote>".repeat(32)}<p><a href="/plain">four</a><a href="/a"><img src="a.png" title="A"></a></p>`);
  add(`${"\x11\x12\x13".repeat(3000)}five${"\x16\x15\x14".repeat(3000)}`), ann.view.state.doc.check();
  const wide = { value: "\x11\x12\x13\x16\x15\x12\x15\x14", marks: [{ position: 2, count: 1, name: "@.colspan", value: "1000000" }] };
  assert.equal(read(schema, wide).firstChild.lastChild.childCount, 256);
  act(ann, "two|", type("!\x10\u2028"));
  assert.match(shown(ann), /two!\ufffd\n&lt;/);
  assert(text.marks.some(({ name }) => name === "blink"));
});

test("a table shows all its text, and can be edited, whichever of its markers are missing", async (t) => {
  const [ann] = await people(t, 1, "<table><tr><td>one<td>two<tr><td>six<td>ten</table>"), { text } = ann, start = text.snapshot();
  const markers = [...start.value].flatMap((unit, at) => (unit > "\x10" && unit <= "\x16" ? at : []));
  for (const first of markers) {
    for (const second of markers.filter((each) => each >= first)) {
      text.restore(start), new Set([second, first]).forEach((at) => text.edit(at, 1, ""));
      assert.equal(ann.view.state.doc.textContent, "onetwosixten", `without ${first} and ${second}`);
      act(ann, "one|", run(splitBlock), type("!"));
      assert.deepEqual([ann.view.state.doc.textContent, html(whole(ann)), ann.errors], ["one!twosixten", shown(ann), []]);
    }
  }
});

test("a script reads and writes without a view, and keeps what its schema hides", async (t) => {
  const [ann, settle] = await people(t, 1, "<h2>Plan</h2><p>Buy <em>oat</em> milk</p><table><tr><td>a<td>b</table>");
  const plain = new Schema({ nodes: schema.spec.nodes, marks: schema.spec.marks.remove("em") }), before = ann.text.snapshot();
  write(ann.text, read(plain, ann.text));
  assert.deepEqual(ann.text.snapshot(), before);
  write(ann.text, plain.nodeFromJSON(JSON.parse(JSON.stringify(read(plain, before)).replace("milk", "tea 😀"))));
  ann.text.edit(ann.text.value.length, 0, "A line of a script\n"), await settle();
  assert.equal(shown(ann), "<h2>Plan</h2><p>Buy <em>oat</em> tea 😀</p><table><tbody><tr><td><p>a</p></td><td><p>b</p></td></tr></tbody></table><p>A line of a script</p>");
  assert.equal(html(whole(ann)), shown(ann));
});

test("a version shows its difference, and its restore keeps concurrent typing and can be undone", async (t) => {
  const start = "<h1>Plan</h1><p>Buy <strong>oat milk</strong> today</p><ul><li><p>one</p></li></ul>", [ann, bob, settle] = await people(t, 2, start), version = ann.text.snapshot();
  act(ann, "|oat|", type("soy"), "today|", run(splitBlock), type("Now"), edit((tr) => tr.setBlockType(1, 1, schema.nodes.paragraph))), await settle();
  const { doc, changes } = read_difference(schema, ann.text.difference(version, ann.text.snapshot())), later = shown(ann);
  assert.deepEqual(changes.map(({ from, to, change, block }) => `${change}${block ? " block" : ""} ${doc.textBetween(from, to)}`),
    ["formatted block Plan", "removed oat", "added soy", "added block Now", "added Now"]);
  ann.text.restore(version), act(bob, "Buy|", type(" some")), await settle();
  for (const each of [ann, bob]) assert.equal(shown(each), start.replace("Buy", "Buy some"));
  ann.undo();
  assert.equal(shown(ann), later.replace("Buy", "Buy some"));
});

test("an editor follows an update with more edits than it reads one by one", async (t) => {
  const [ann, bob, settle] = await people(t, 2, "<p>one <b>two</b></p>".repeat(300));
  ann.text.update(() => { for (let index = 300; index-- > 0;) ann.text.edit(9 * index + 4, 0, index % 2 ? "!" : "\n\x10"); }), await settle();
  for (const each of [ann, bob]) assert.equal(shown(each), "<p>one</p><p> <strong>two</strong></p><p>one! <strong>two</strong></p>".repeat(150));
});

test("a burst of typing is one step, and undo puts the caret there", async (t) => {
  const [ann] = await people(t, 1, "<p>one</p><p>two</p>");
  act(ann, "one|", type("a"), type("b"), "two|", type("c"), run(splitBlock), type("d"));
  assert.deepEqual([1, 2, 3, 4].map(() => (ann.undo(), `${ann.view.state.doc.textBetween(0, ann.view.state.doc.content.size, "/")} ${ann.view.state.selection.head}`)),
    ["oneab/twoc/ 14", "oneab/twoc 12", "oneab/two 11", "one/two 4"]);
});

test("undo puts the caret behind all letters that Backspace has erased", async (t) => {
  const [ann] = await people(t, 1, "<p>hello world</p>"), backspace = edit((tr, { head }) => tr.delete(head - 1, head).setMeta("uiEvent", "input"));
  act(ann, "hello|", backspace, backspace, backspace), ann.undo(), act(ann, type("X"));
  assert.equal(shown(ann), "<p>helloX world</p>");
});

test("a command that only changes marks is a step of its own, and so are all commands within an update", async (t) => {
  const [ann] = await people(t, 1, "<p><b>one</b></p><p>two</p>");
  act(ann, "two|", type("!"), edit((tr) => tr.removeMark(1, 4))), ann.undo();
  assert.equal(shown(ann), "<p><strong>one</strong></p><p>two!</p>");
  ann.text.update(() => act(ann, "one|", type("AAAA"), "two|", type("B"))), await turn();
  assert.equal(html(whole(ann)), "<p><strong>oneAAAA</strong></p><p>twoB!</p>");
  ann.undo(), ann.text.update(() => (act(ann, "two|", type("B")), ann.text.edit(1, 0, "-"))), await turn();
  assert.deepEqual([shown(ann), ann.errors.length], ["<p>-<strong>one</strong></p><p>two!</p>", 1]);
});

test("each sees the selection of the other, whose name is text", async (t) => {
  const [ann, bob, settle] = await people(t, 2, "<ul><li>😀 one two</ul>"), drawn = (selector) => [...bob.view.dom.querySelectorAll(selector)].map((each) => each.textContent);
  act(ann, "|two|");
  await until(() => [drawn(".hearsay-selection"), drawn(".hearsay-cursor")], [["two"], ["user 0"]]);
  act(bob, "one|", run(splitBlock), type("more")), await settle();
  assert.deepEqual(drawn(".hearsay-selection"), ["two"]);
  ann.view.destroy(), ann.view = undefined;
  await until(() => drawn(".hearsay-cursor"), []);
});

test("an edit that the text refuses disappears, and the application hears of it", async (t) => {
  const [ann] = await people(t, 1, "<p>one</p>");
  act(ann, "one|", edit((tr) => tr.insertText("x").replaceSelectionWith(schema.node("image", { src: `data:,${"é".repeat(31_000)}` })))), await turn();
  assert.deepEqual([shown(ann), ann.text.value], ["<p>one</p>", "\x10one\n"]);
  assert.match(ann.errors[0].message, /'@\.src' takes 62\d+ bytes/);

  const hub = await server(), space = await client(t, hub, "reader", { access: "read" }), errors = [];
  await until(() => space.status.may_write, false);
  const reader = { view: view_of(schema, [shared(space.text("body"), { on_error: ({ name }) => errors.push(name) })]) };
  act(reader, type("x")), await turn();
  assert.deepEqual([shown(reader), errors], ["<p></p>", ["Forbidden"]]);
  reader.view.destroy();
});

test("no edit is lost to a listener that edits, to a new plugin, or to one that filters", async (t) => {
  const [ann, bob, settle] = await people(t, 2, "<p>one</p><p>two</p>", () => [new Plugin({ filterTransaction: (tr) => !tr.doc.textContent.includes("long") })]);
  bob.text.addEventListener("change", () => act(bob, "two|", type("!")), { once: true });
  act(ann, "one|", type("?")), await settle(), await settle();
  ann.view.updateState(ann.view.state.reconfigure({ plugins: [...ann.view.state.plugins, new Plugin({})] })), act(ann, type("a"));
  ann.text.edit(1, 0, "long "), await settle();
  for (const each of [ann, bob]) assert.equal(shown(each), "<p>long one?a</p><p>two!</p>");
});

test("a change redraws only its own block, and leaves the caret in a trailing paragraph", async (t) => {
  const trailing = () => [new Plugin({ appendTransaction: (_, __, { doc, tr }) => (doc.lastChild.type.name === "paragraph" ? null : tr.insert(doc.content.size, schema.node("paragraph"))) })];
  const [ann, bob, settle] = await people(t, 2, "<p>one</p><ul><li>two<li>three</ul><p>four</p>", trailing), before = bob.view.state.doc;
  act(ann, "one|", type("!"), "four|", type("!")), await settle();
  assert.equal(bob.view.state.doc.child(1), before.child(1));
  ann.text.edit(ann.text.value.length - 7, 7, ""), await settle();
  act(bob, edit((tr, { constructor }) => tr.setSelection(constructor.create(tr.doc, tr.doc.content.size - 1))));
  ann.text.edit(1, 0, "-"), await settle(), act(bob, type("end")), await settle();
  assert.equal(shown(ann), "<p>-one!</p><ul><li><p>two</p></li><li><p>three</p></li></ul><p>end</p>");
});

/** Two editors of Tiptap with this content. */
async function in_tiptap(t, content) {
  const { all, settle, close } = await devices(2);
  const editors = all.map(({ text }) => new Editor({ editorProps: { handleScrollToSelection: () => true },
    extensions: [StarterKit, TableKit, TaskList, TaskItem.configure({ nested: true }), extension(text, { on_error: assert.fail })] }));
  t.after(() => (editors.forEach((each) => each.destroy()), close()));
  editors[0].commands.setContent(content), await settle();
  const both_show = async (look, wanted) => (await settle(), assert.deepEqual(editors.map(look), [wanted, wanted]));
  return { ann: editors[0], bob: editors[1], both_show };
}
const all_of = (editor, selector, look = (each) => each.textContent) => [...parse_html(editor.getHTML()).querySelectorAll(selector)].map(look).join("|");
const parse_html = (innerHTML) => Object.assign(globalThis.document.createElement("div"), { innerHTML });

test("a command that replaces a whole list to convert it copies no text", async (t) => {
  const { ann, bob, both_show } = await in_tiptap(t, "<ul><li>buy milk<li>call Bob</ul><p>end</p>");
  act(ann, "call|"), act(bob, "buy |", type("oat "));
  for (const each of [ann, bob]) each.commands.toggleTaskList();
  await both_show((each) => all_of(each, "[data-type=taskItem]"), "buy oat milk|call Bob");
});

test("the ticks of a task, of its subtask, and of one that is being indented all count", async (t) => {
  const item = (words, within = "") => `<li data-type="taskItem"><p>${words}</p>${within}</li>`, list = (items) => `<ul data-type="taskList">${items}</ul>`;
  const { ann, bob, both_show } = await in_tiptap(t, list(item("parent", list(item("child"))) + item("other")));
  const tick = (editor, words) => (act(editor, `${words}|`), editor.view.dispatch(editor.state.tr.setNodeAttribute(editor.state.selection.$from.before(-1), "checked", true)));
  tick(ann, "parent"), tick(ann, "other"), tick(bob, "child"), act(bob, "other|"), bob.commands.sinkListItem("taskItem");
  await both_show((each) => [all_of(each, "li", ({ dataset }) => dataset.checked), all_of(each, "li li")], ["true|true|true", "child|other"]);
});

test("a table with a merged cell does not grow while people type elsewhere", async (t) => {
  const { ann, bob, both_show } = await in_tiptap(t, "<table><tr><td colspan=2>head<tr><td>a1<td>b1</table><p>end</p>");
  act(ann, "a1|"), ann.commands.addRowAfter(), act(bob, "a1|"), bob.commands.addColumnAfter();
  for (let round = 0; round < 4; ++round) {
    await both_show((each) => all_of(each, "tr", ({ children }) => children.length), "1|3|3");
    for (const each of [ann, bob]) act(each, "end|", type("x"));
  }
});

test("Tiptap loses no command before its mount, and reports one that is chained to an undo", async (t) => {
  const text = await new_text(t), errors = [], editor = new Editor({ element: null, extensions: [StarterKit, extension(text, { on_error: ({ message }) => errors.push(message) })] });
  editor.commands.insertContent("one"), editor.mount(globalThis.document.createElement("div")), await turn();
  assert.deepEqual([text.value, errors], ["\x10one\n", []]);
  editor.chain().undo().command(({ tr }) => Boolean(tr.insertText("two", 1))).run(), await turn();
  assert.match(errors.join(), /^a chain with undo/);
  editor.destroy();
});

test("the extension UniqueID writes nothing to a text that has yet to arrive", async (t) => {
  const text = await new_text(t), ids = UniqueID.configure({ types: ["paragraph"], filterTransaction: (tr) => !is_remote(tr) });
  const editor = new Editor({ extensions: [StarterKit, ids, extension(text, { on_error: assert.fail })] });
  await until(() => editor.state.doc.firstChild.attrs.id !== null);
  assert.equal(text.value, "");
  editor.commands.insertContent("one");
  assert.deepEqual([text.value, text.marks.map(({ name }) => name)], ["\x10one\n", ["@.id"]]);
  editor.destroy();
});

test("the id of such an empty paragraph is no edit that the arriving text would take back", async (t) => {
  const text = await new_text(t), errors = [], ids = UniqueID.configure({ types: ["paragraph"], filterTransaction: (tr) => !is_remote(tr) });
  const editor = new Editor({ extensions: [StarterKit, ids, extension(text, { on_error: (error) => errors.push(error) })] });
  await until(() => editor.state.doc.firstChild.attrs.id !== null);
  text.edit(0, 0, "\x10one\n"), await turn();
  assert.deepEqual([editor.getText(), errors], ["one", []]);
  editor.destroy();
});

test("Tiptap writes no trailing paragraph when it opens", async (t) => {
  const text = await new_text(t);
  write(text, parse("<h1>Title</h1>"));
  const editor = new Editor({ extensions: [StarterKit, extension(text)] });
  editor.commands.setTextSelection(2), await turn();
  assert.deepEqual([text.value, editor.getHTML()], ["\x10Title\n", "<h1>Title</h1><p></p>"]);
  editor.destroy();
});

test("Tiptap needs one extension, and opening a document writes nothing", async (t) => {
  const { all, settle, close } = await devices(3);
  t.after(close);
  const start = ({ text }) => new Editor({ content: "<p>ignored</p>", editorProps: { handleScrollToSelection: () => true },
    extensions: [StarterKit, TableKit, TaskList, TaskItem, Image, TextAlign.configure({ types: ["heading", "paragraph"] }), extension(text, { on_error: assert.fail })] });
  const [ann, bob] = all.slice(0, 2).map(start);
  ann.commands.setContent('<p>Title</p><p>milk</p><pre>x\ny</pre><img src="a.png"><table><tr><td colspan=2>wide<tr><td>😀<td>d</table>'), await settle();
  ann.chain().setTextSelection(2).toggleHeading({ level: 2 }).run(), ann.chain().setTextSelection(9).toggleTaskList().updateAttributes("taskItem", { checked: true }).run();
  bob.chain().setTextSelection(2).setTextAlign("center").run(), bob.chain().setTextSelection(8).insertContent("oat ").run(), await settle();
  assert.match(bob.getHTML(), /^<h2 style="text-align: center;">Title<\/h2><ul data-type="taskList"><li data-checked="true".*<p>oat milk<\/p>.*x\ny.*<img src="a.png">.*colspan="2".*😀/s);

  const before = all[0].text.snapshot(), late = start(all[2]);
  late.commands.setTextSelection(2);
  assert.equal(late.getHTML(), ann.getHTML());
  await settle();
  assert.deepEqual([all[0].text.snapshot(), late.can().undo(), bob.can().undo()], [before, false, true]);
  bob.chain().undo().run(), await settle();
  assert.match(late.getHTML(), /center.*<p>milk<\/p>/);
  ann.unmount(), await turn(), ann.commands.insertContentAt(1, "My "), ann.mount(globalThis.document.createElement("div")), await settle();
  assert.match(late.getHTML(), />My Title</);
  [ann, bob, late].forEach((each) => each.destroy());
});

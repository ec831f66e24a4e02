// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Views of ProseMirror in jsdom, joined by a real server. Edits between two calls of `settle` are concurrent.
import assert from "node:assert/strict";
import { setImmediate as turn } from "node:timers/promises";
import { read, redo, shared, undo } from "hearsay/prosemirror";
import { open } from "hearsay/replica";
import { JSDOM } from "jsdom";
import { DOMParser, DOMSerializer, Schema } from "prosemirror-model";
import { schema as basic } from "prosemirror-schema-basic";
import { addListNodes } from "prosemirror-schema-list";
import { EditorState, TextSelection } from "prosemirror-state";
import { CellSelection, mergeCells, nextCell, selectionCell, tableEditing, tableNodes } from "prosemirror-tables";
import { EditorView } from "prosemirror-view";
import RealSocket from "ws";
import { server } from "./support.mjs";

const { window } = new JSDOM("", { pretendToBeVisual: true }), { document } = window;
Object.assign(globalThis, { window, document, getSelection: () => window.getSelection(), requestAnimationFrame: window.requestAnimationFrame });
globalThis.navigator ??= window.navigator;

export const hub = await server("--dev");
export const schema = new Schema({
  nodes: addListNodes(basic.spec.nodes, "paragraph block*", "block").append(tableNodes({ tableGroup: "block", cellContent: "block+" })),
  marks: basic.spec.marks.addToEnd("comment", { attrs: { id: {} }, excludes: "", inclusive: false, toDOM: ({ attrs }) => [`c${attrs.id}`],
    parseDOM: [{ tag: "[data-comment]", getAttrs: ({ dataset }) => ({ id: Number(dataset.comment) }) }] }),
});
export const parse = (innerHTML) => DOMParser.fromSchema(schema).parse(Object.assign(document.createElement("div"), { innerHTML }));
export const html = (doc) => DOMSerializer.fromSchema(doc.type.schema).serializeFragment(doc.content, {}, document.createElement("div")).innerHTML;

export const view_of = (schema, plugins) =>
  new EditorView(document.createElement("div"), { state: EditorState.create({ schema, plugins: [...plugins, tableEditing()] }), handleScrollToSelection: () => true });

/** Actions of a person. */
export const edit = (make) => ({ view }) => view.dispatch(make(view.state.tr, view.state.selection));
export const run = (command) => ({ view }) => assert(command(view.state, view.dispatch), "the command does not apply");
export const type = (text) => edit((tr) => tr.insertText(text));
export const load = (source) => edit((tr) => tr.replaceWith(0, tr.doc.content.size, parse(source).content));
/** A command that merges the cell of the caret with the next one, along "horiz" or "vert". */
export const merge = (axis) => (state, dispatch) => {
  const $cell = selectionCell(state);
  return mergeCells(state.apply(state.tr.setSelection(new CellSelection($cell, nextCell($cell, axis, 1)))), dispatch);
};
/** Selects by a pattern such as "The |fox|" or "fox|". */
export const at = (pattern) => edit((tr) => {
  const places = [], [left, middle, right] = pattern.split("|");
  tr.doc.descendants((node, pos) => { for (let i = 0; i < node.text?.length; ++i) places.push(pos + i); });
  const first = tr.doc.textContent.indexOf(pattern.replaceAll("|", "")) + left.length;
  const from = left && right === undefined ? places[first - 1] + 1 : places[first];
  return tr.setSelection(TextSelection.create(tr.doc, from, right === undefined ? from : places[first + middle.length - 1] + 1));
});
export const act = (person, ...actions) => actions.forEach((each) => (typeof each === "string" ? at(each) : each)(person));

let rooms = 0;

/** Replicas of a new space. Each can `leave` until it takes part in a `settle`. */
export async function devices(count) {
  const room = `room${rooms++}`;
  const all = await Promise.all(Array.from({ length: count }, async (_, index) => {
    const me = { online: true, sent: 0, leave: () => (me.online = false, me.socket.terminate()) };
    class WebSocket extends RealSocket {
      constructor(...given) {
        assert(me.online, "offline");
        me.socket = super(...given);
      }
      send(data) { me.sent += data.length, super.send(data); }
    }
    me.space = await open(room, { server: hub.url, user: `user ${index}`, WebSocket });
    return await me.space.ready(), Object.assign(me, { text: me.space.text("body") });
  }));
  let rounds = 0;
  /** Waits until each of them has the edits of the others. The updates of one writer arrive in order. */
  async function settle(some = all) {
    const round = `${++rounds}`, end = Date.now() + 60_000;
    const wait = async (holds) => { while (!holds()) assert(Date.now() < end, "the texts stay different"), await new Promise((next) => setTimeout(next, 1)); };
    for (const each of some) each.online = true, await wait(() => (each.space.status.connected && each.socket.readyState === 1) || void each.space.reconnect());
    await turn(), some.forEach(({ space }, index) => space.map("seen").set(`${index}`, round));
    await wait(() => some.every(({ space }) => some.every((_, index) => space.map("seen").get(`${index}`) === round)) &&
      new Set(some.map(({ text }) => JSON.stringify([text.value, text.marks]))).size === 1);
  }
  return { all, room, settle, close: () => Promise.all(all.map(({ view, space }) => (view?.destroy(), space.discard()))) };
}

/** One editor for each schema. `more` makes further plugins. */
export async function team(schemas, more = () => []) {
  const made = await devices(schemas.length);
  made.all.forEach((me, index) => {
    me.errors = [];
    me.view = view_of(schemas[index], [shared(me.text, { on_error: (error) => me.errors.push(error) }), ...more()]);
    me.undo = () => undo(me.view.state, me.view.dispatch), me.redo = () => redo(me.view.state, me.view.dispatch);
  });
  return made;
}

/** The binding reads only what has changed. This reads the whole text, and asks the module for all its marks. */
export const whole = ({ view, text }) => read(view.state.schema, text.snapshot());

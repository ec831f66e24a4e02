// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Three editors run random commands, and one of them is often offline. Each typed letter is unique. HEARSAY_RUNS is the number of seeds.
import assert from "node:assert/strict";
import { test } from "node:test";
import * as commands from "prosemirror-commands";
import { Slice } from "prosemirror-model";
import * as lists from "prosemirror-schema-list";
import { TextSelection } from "prosemirror-state";
import * as tables from "prosemirror-tables";
import { load, parse, schema, team, whole } from "./rich_editors.mjs";
import { random, scaled, seeds } from "./support.mjs";

const { nodes, marks } = schema, json = JSON.stringify, edit = (make) => (state, dispatch) => dispatch(make(state.tr));
const letters_in = (string) => [...string].filter((each) => each >= "\u4e00" && each <= "\u9fff"), letters_of = ({ view }) => letters_in(view.state.doc.textContent);

function commands_with(word, erases) {
  const type = edit((tr) => tr.insertText(word()));
  const at_caret = [...Array(6).fill(type), edit((tr) => tr.insertText("😀")),
    commands.chainCommands(lists.splitListItem(nodes.list_item), commands.newlineInCode, commands.splitBlock), commands.splitBlock,
    commands.joinBackward, commands.joinForward, tables.addRowAfter, tables.addRowBefore, tables.addColumnAfter, tables.addColumnBefore, tables.toggleHeaderRow,
    ...["hard_break", "horizontal_rule"].map((name) => edit((tr) => tr.replaceSelectionWith(nodes[name].create()))),
    edit((tr) => tr.replaceSelection(Slice.maxOpen(parse(`<p>${word()}<ul><li><b>${word()}</b></ul><h2>${word()}</h2>`).content)))];
  const on_range = [...["strong", "em", "code"].map((name) => commands.toggleMark(marks[name])), commands.toggleMark(marks.link, { href: "a" }),
    commands.setBlockType(nodes.heading, { level: 2 }), commands.setBlockType(nodes.paragraph), commands.setBlockType(nodes.code_block),
    commands.wrapIn(nodes.blockquote), commands.lift, lists.wrapInList(nodes.bullet_list), lists.wrapInList(nodes.ordered_list),
    lists.sinkListItem(nodes.list_item), lists.liftListItem(nodes.list_item),
    ...erases ? [commands.deleteSelection, commands.deleteSelection, type, tables.deleteRow, tables.deleteColumn, "undo", "undo", "redo"] : []];
  return [...at_caret.map((command) => ({ command, reach: 1 })), ...on_range.map((command) => ({ command, reach: 12 }))];
}

/** The letters of a text that are within a table, but in none of its cells: somebody has erased the cell while another person typed in it. */
function in_erased_cells({ value }) {
  const open = [];
  return [...value].filter((unit) => {
    if ("\x11\x12\x13".includes(unit)) open.push(unit);
    if ("\x14\x15\x16".includes(unit)) open.pop();
    const table = open.lastIndexOf("\x11");
    return table >= 0 && open.slice(table, table + 3).join("") !== "\x11\x12\x13";
  });
}

for (const erases of [false, true]) {
  for (const seed of seeds(scaled(Number(process.env.HEARSAY_RUNS ?? 50)))) test(`editors stay valid and equal, and ${erases ? "lose only what was erased" : "no letter is lost or doubled"}, seed ${seed}`, async (t) => {
    let next_letter = 0x4e00;
    const draw = random(seed), word = () => String.fromCharCode(next_letter++, next_letter++, next_letter++), choices = commands_with(word, erases);
    const { all, settle, close } = await team([schema, schema, schema]), typed = new Set(), erased = new Set(), row = () => `<tr><td>${word()}<td>${word()}`;
    t.after(close);
    const note_hidden = (me) => erases && in_erased_cells(me.text).forEach((each) => erased.add(each));
    load(`<h1>${word()}</h1><p>${word()}${word()}<ul><li>${word()}<li>${word()}</ul><table>${row()}${row()}</table><p>${word()}`)(all[0]);
    await settle();

    function act(me) {
      const { view } = me, { doc } = view.state, { command, reach } = choices[draw(choices.length)], before = letters_of(me);
      const from = draw(doc.content.size), ends = [from, Math.min(from + draw(reach), doc.content.size)];
      const whole_character = (pos) => doc.resolve(/[\udc00-\udfff]/.test(doc.resolve(pos).nodeAfter?.text?.[0] ?? "") ? pos - 1 : pos);
      view.dispatch(view.state.tr.setSelection(TextSelection.between(...ends.map(whole_character))));
      if (typeof command !== "string") {
        let tr, wanted;
        try {
          command(view.state, (made) => tr = made), wanted = view.state.apply(tr).doc, wanted.check();
        } catch {
          return;  // the command does not apply
        }
        view.dispatch(tr);
        assert.equal(json(view.state.doc), json(wanted), "the text holds another document than the user has made");
      } else if (me !== all[0]) {  // who would undo the start
        me[command]();
      }
      const after = letters_of(me);
      for (const each of after) typed.add(each);
      for (const each of before) if (!after.includes(each)) erased.add(each);
    }
    const check = (me) => {
      const { state } = me.view, { text } = me;
      state.doc.check(), note_hidden(me);
      assert.equal(json(state.doc), json(whole(me)));
      assert.equal(tables.fixTables(state), undefined);
      assert.deepEqual([text.marks, me.errors], [text.marks_in(0, text.value.length), []]);
    };

    for (let round = 0; round < 6; ++round) {
      const away = round < 5 ? all[draw(5)] : undefined;
      away?.leave();
      for (const me of all) for (let step = 0; step < 4; ++step) act(me), check(me);
      await settle(all.filter((each) => each !== away)), all.forEach(check);
    }
    for (const { view } of all) assert.equal(json(view.state.doc), json(all[0].view.state.doc));
    const end = letters_of(all[0]);
    assert.deepEqual([...typed].filter((each) => !end.includes(each) && !(erases && erased.has(each))), [], "letters are lost");
    if (!erases) assert.equal(new Set(end).size, end.length, "letters are doubled");
  });
}

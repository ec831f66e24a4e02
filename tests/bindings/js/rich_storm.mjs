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
import { load, merge, parse, schema, team, whole } from "./rich_editors.mjs";
import { random, scaled, seeds } from "./support.mjs";

const { nodes, marks } = schema, json = JSON.stringify, edit = (make) => (state, dispatch) => dispatch(make(state.tr));
const letters_in = (string) => [...string].filter((each) => each >= "\u4e00" && each <= "\u9fff"), letters_of = ({ view }) => letters_in(view.state.doc.textContent);
const count_of = (letter, all) => all.filter((each) => each === letter).length;

/** The letters that a call inserts into a text. */
function written_by(text, call) {
  const is_new = Array(text.value.length).fill(false);
  const release = text.track((changes) => changes.forEach(({ at, removed, inserted, formatted }) => formatted || is_new.splice(at, removed, ...Array(inserted).fill(true))));
  call(), release();
  return letters_in(text.value.split("").filter((_, at) => is_new[at]));
}

/** Only a command that `erases` may take letters away. Only an undo, a restore and one that `copies` may write letters again, which two people can do at once. */
function commands_with(word, mode) {
  const type = edit((tr) => tr.insertText(word()));
  const at_caret = [...Array(6).fill(type), edit((tr) => tr.insertText("😀")),
    commands.chainCommands(lists.splitListItem(nodes.list_item), commands.newlineInCode, commands.splitBlock), commands.splitBlock,
    commands.joinBackward, commands.joinForward, tables.addRowAfter, tables.addRowBefore, tables.addColumnAfter, tables.addColumnBefore, tables.toggleHeaderRow,
    ...["hard_break", "horizontal_rule"].map((name) => edit((tr) => tr.replaceSelectionWith(nodes[name].create()))),
    edit((tr) => tr.replaceSelection(Slice.maxOpen(parse(`<p>${word()}<ul><li><b>${word()}</b></ul><h2>${word()}</h2>`).content)))];
  const on_range = [...["strong", "em", "code"].map((name) => commands.toggleMark(marks[name])), commands.toggleMark(marks.link, { href: "a" }),
    commands.setBlockType(nodes.heading, { level: 2 }), commands.setBlockType(nodes.paragraph), commands.setBlockType(nodes.code_block),
    commands.wrapIn(nodes.blockquote), commands.lift, lists.wrapInList(nodes.bullet_list), lists.wrapInList(nodes.ordered_list),
    lists.sinkListItem(nodes.list_item), lists.liftListItem(nodes.list_item)];
  const moving = [merge("horiz"), merge("horiz"), merge("vert"), merge("vert"), tables.splitCell, tables.moveTableRow({ from: 0, to: 1 }), tables.moveTableColumn({ from: 0, to: 1 })];
  const erasing = [commands.deleteSelection, commands.deleteSelection, type, tables.deleteRow, tables.deleteColumn];
  return [...at_caret.map((command) => ({ command, reach: 1 })), ...on_range.map((command) => ({ command, reach: 12 })),
    ...mode.moves ? moving.map((command) => ({ command, reach: 1, copies: true })) : [],
    // Erasing a row moves a cell that reaches into the next one.
    ...mode.erases ? erasing.map((command) => ({ command, reach: 12, erases: true, copies: command === tables.deleteRow && mode.moves })) : [],
    ...mode.erases ? ["undo", "undo", "redo", "restore"].map((command) => ({ command, reach: 1, erases: true })) : []];
}

const modes = { "lose and double no letter": {}, "lose only what was erased": { erases: true }, "lose nothing in cells that move": { moves: true },
  "lose only what was erased, also in cells that move": { erases: true, moves: true } };

for (const [title, mode] of Object.entries(modes)) {
  for (const seed of seeds(scaled(Number(process.env.HEARSAY_RUNS ?? 25)))) test(`editors stay valid and equal, and ${title}, seed ${seed}`, async () => {
    let next_letter = 0x4e00;
    const draw = random(seed), word = () => String.fromCharCode(next_letter++, next_letter++, next_letter++), choices = commands_with(word, mode);
    const { all, settle, close } = await team([schema, schema, schema]), row = () => `<tr><td>${word()}<td>${word()}`;
    // For each letter, the copies that commands have added, less those that they have erased. Two people can erase the same copy, so more may stay.
    const owed = new Map(), copied = [];

    /** The letters in a text that are, or were typed, in the cells that a command has erased. */
    const in_erased_cells = ({ text }) => text.marks.filter(({ name }) => name === "@erased").flatMap(({ from, to }) => letters_in(text.value.slice(from, to)));

    function act(me) {
      const { view, text } = me, { doc } = view.state, { command, reach, erases, copies } = choices[draw(choices.length)];
      const before = letters_in(text.value), shown = letters_of(me);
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
        const { mark } = text;
        text.mark = (...given) => (assert(erases || given[2] !== "@erased" || given[3].value === null, "a command that erases nothing hides cells"), mark.apply(text, given));
        const written = written_by(text, () => view.dispatch(tr));
        delete text.mark;
        if (copies) copied.push(...written);
        assert.equal(json(view.state.doc), json(wanted), "the text holds another document than the user has made");
      } else if (command === "restore") {
        copied.push(...written_by(text, () => text.restore(me.versions[draw(me.versions.length)])));
      } else if (me !== all[0]) {  // who would undo the start
        copied.push(...written_by(text, me[command]));
      }
      const after = letters_in(text.value);
      for (const each of new Set([...before, ...after])) {
        const left = count_of(each, after);
        assert(erases || left >= count_of(each, shown), "a command that erases nothing removes a letter");
        owed.set(each, (owed.get(each) ?? 0) + left - count_of(each, before));
      }
    }
    /** Call it when all editors are equal. */
    function owe_all() {
      const stored = letters_in(all[0].text.value);
      assert.deepEqual([...owed].filter(([each, copies]) => count_of(each, stored) < copies), [], "letters are lost");
      for (const each of [...owed.keys(), ...stored]) owed.set(each, count_of(each, stored));
    }
    const check = (me) => {
      const { state } = me.view, { text } = me, shown = letters_of(me), excused = in_erased_cells(me);
      const hidden = letters_in(text.value).filter((each) => !shown.includes(each));
      assert.deepEqual(hidden.filter((each) => !excused.includes(each)), [], "letters are hidden");
      state.doc.check();
      assert.equal(json(state.doc), json(whole(me)));
      assert.equal(tables.fixTables(state), undefined);
      assert.deepEqual([text.marks, me.errors], [text.marks_in(0, text.value.length), []]);
    };

    try {
      load(`<h1>${word()}</h1><p>${word()}${word()}<ul><li>${word()}<li>${word()}</ul><table>${row()}${row()}</table><p>${word()}`)(all[0]);
      await settle(), owe_all();
      for (let round = 0; round < 6; ++round) {
        const away = round < 5 ? all[draw(5)] : undefined;
        away?.leave();
        for (const me of all) (me.versions ??= []).push(me.text.snapshot());
        for (const me of all) for (let step = 0; step < 4; ++step) act(me), check(me);
        await settle(all.filter((each) => each !== away)), all.forEach(check);
        if (away === undefined) owe_all();
      }
      for (const { view } of all) assert.equal(json(view.state.doc), json(all[0].view.state.doc));
      const end = letters_of(all[0]);
      assert.deepEqual(end.filter((each) => count_of(each, end) > Math.max(count_of(each, copied), 1)), [], "letters are doubled");
    } finally {
      await close();
    }
  });
}

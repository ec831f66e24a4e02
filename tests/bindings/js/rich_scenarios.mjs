// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// Two people act at once in ProseMirror. The first cases are the examples of Peritext (Litt, Lim, Kleppmann and van Hardenberg, 2022).
import assert from "node:assert/strict";
import { test } from "node:test";
import { joinBackward, setBlockType, splitBlock, wrapIn } from "prosemirror-commands";
import { Schema, Slice } from "prosemirror-model";
import { liftListItem, sinkListItem, splitListItem, wrapInList } from "prosemirror-schema-list";
import { Plugin } from "prosemirror-state";
import { addColumnAfter, addRowAfter, deleteColumn, deleteRow, goToNextCell, moveTableRow, splitCell } from "prosemirror-tables";
import { act, edit, html, load, merge, parse, run, schema, team, type } from "./rich_editors.mjs";
import { scaled } from "./support.mjs";

const { nodes } = schema, erase = edit((tr) => tr.deleteSelection()), enter = run(splitBlock), join = run(joinBackward);
const mark = (name, attrs) => edit((tr, { from, to }) => tr.addMark(from, to, schema.mark(name, attrs))), bold = mark("strong");
const plain = edit((tr, { from, to }) => tr.removeMark(from, to)), heading = (level) => run(setBlockType(nodes.heading, { level })), list = run(wrapInList(nodes.bullet_list));
const paste = (source) => edit((tr) => tr.replaceSelection(Slice.maxOpen(parse(source).content))), undo = (me) => me.undo(), redo = (me) => me.redo();
const drop = edit((tr, { $from }) => tr.delete($from.before(), $from.after())), tab = run(goToNextCell(1));
const append = (source) => edit((tr) => tr.insert(tr.doc.content.size, parse(source).content));
const save = (me) => me.version = me.text.snapshot(), restore = (me) => me.text.restore(me.version);
const item_before = (text) => edit((tr) => tr.insert(1, parse(ul(text)).firstChild.content));
const p = (...all) => all.map((each) => `<p>${each}</p>`).join(""), ul = (...all) => `<ul>${all.map((each) => `<li>${p(each)}</li>`).join("")}</ul>`, b = (text) => `<strong>${text}</strong>`;
/** A slash separates paragraphs. A cell that ends with ">" is two columns wide, and one that ends with "!" is two rows high. */
const cell = (content) => `<td${{ ">": ' colspan="2"', "!": ' rowspan="2"' }[content.at(-1)] ?? ""}>${p(...content.replace(/[>!]$/, "").split("/"))}</td>`;
const table = (...rows) => `<table><tbody>${rows.map((row) => `<tr>${row.split(",").map(cell).join("")}</tr>`).join("")}</tbody></table>`;
const fox = p("The fox jumped."), two = p("one", "two"), grid = table("a,b", "c,d");
const older = new Schema({ nodes: schema.spec.nodes.remove("heading"), marks: schema.spec.marks.remove("em") });
const trailing = () => [new Plugin({ appendTransaction: (_, __, { doc, tr }) => doc.lastChild.type === nodes.paragraph ? null : tr.insert(doc.content.size, nodes.paragraph.create()) })];

// The start; the actions of Ann and of Bob, in rounds; what Ann then sees, or the choices if a tie decides.
const cases = {
  "Peritext: bold, insert": [fox, [["|The fox jumped.|", bold], ["The |fox", type("brown ")]], p(b("The brown fox jumped."))],
  "Peritext: bold, bold": [fox, [["|The fox|", bold], ["|fox jumped.|", bold]], p(b("The fox jumped."))],
  "Peritext: bold, italic": [fox, [["|The fox|", bold], ["|fox jumped.|", mark("em")]], p(`${b("The ")}<em>${b("fox")} jumped.</em>`)],
  "Peritext: two values": [fox, [["|The fox|", mark("link", { href: "r" })], ["|fox jumped.|", mark("link", { href: "b" })]],
    [p('<a href="r">The fox</a><a href="b"> jumped.</a>'), p('<a href="r">The </a><a href="b">fox jumped.</a>')]],
  "Peritext: unbold, bold": [fox, [["|The fox jumped.|", bold, "| fox jumped.|", plain], ["|jumped|", bold]], [p(`${b("The")} fox jumped.`), p(`${b("The")} fox ${b("jumped")}.`)]],
  "Peritext: two comments": [fox, [["|The fox|", mark("comment", { id: 1 })], ["|fox jumped.|", mark("comment", { id: 2 })]],
    [p("<c1>The <c2>fox</c2></c1><c2> jumped.</c2>"), p("<c1>The </c1><c2><c1>fox</c1> jumped.</c2>")]],
  "Peritext: ends of bold": [fox, [["|fox jumped|", bold], [], [], ["The |", type("quick "), "jumped|", type(" far")]], p(`The quick ${b("fox jumped far")}.`)],
  "Peritext: ends of a link": [fox, [["|fox jumped|", mark("link", { href: "r" })], ["The |", type("quick "), "jumped|", type(" far")]], p('The quick <a href="r">fox jumped</a> far.')],
  "split, type": [fox, [["The |", enter], ["jumped|", type(" far")]], p("The ", "fox jumped far.")],
  "split, split": [fox, [["The |", enter], ["fox |", enter]], p("The ", "fox ", "jumped.")],
  "split, erase": [fox, [["The |", enter], ["| jumped|", erase]], p("The ", "fox.")],
  "split, bold": [fox, [["The |", enter], ["|jumped|", bold]], p("The ", `fox ${b("jumped")}.`)],
  "split, caret": [fox, [["The |", enter, ".|", type("!")], ["jum|"], [], [type("X")]], p("The ", "fox jumXped.!")],
  "join, type": [two, [["|two", join], ["two|", type("X")]], p("onetwoX")],
  "join, join": [two, [["|two", join], ["|two", join]], p("onetwo")],
  "heading, type": [two, [["t|wo", heading(1)], ["two|", type("X")]], `${p("one")}<h1>twoX</h1>`],
  "heading, heading": [two, [["t|wo", heading(2)], ["t|wo", heading(3)]], [`${p("one")}<h2>two</h2>`, `${p("one")}<h3>two</h3>`]],
  "heading, quote": [two, [["t|wo", heading(2)], ["t|wo", run(wrapIn(nodes.blockquote))]], `${p("one")}<blockquote><h2>two</h2></blockquote>`],
  "heading, list": [two, [["t|wo", heading(2)], ["t|wo", list]], [p("one") + ul("two"), `${p("one")}<h2>two</h2>`]],
  "list, type": [two, [["|onetwo|", list], ["two|", type("X")]], ul("one", "twoX")],
  "list, list": [two, [["|onetwo|", list], ["|onetwo|", list]], ul("one", "two")],
  "indent, type": [ul("one", "two"), [["t|wo", run(sinkListItem(nodes.list_item))], ["two|", type("X")]], `<ul><li>${p("one")}${ul("twoX")}</li></ul>`],
  "lift, type": [ul("one", "two", "six"), [["t|wo", run(liftListItem(nodes.list_item))], ["six|", type("X")]], ul("one") + p("two") + ul("sixX")],
  "two last items": [ul("one"), ["X", "Y"].map((each) => ["one|", run(splitListItem(nodes.list_item)), type(each)]), [ul("one", "X", "Y"), ul("one", "Y", "X")]],
  "two first items": [ul("one"), [[item_before("X")], [item_before("Y")]], [ul("X", "Y", "one"), ul("Y", "X", "one")]],
  "Enter at the end, type there": [two, [["one|", enter, type("new")], ["one|", type("X")]], p("oneX", "new", "two")],
  "heading, split": [fox, [["f|ox", heading(2)], ["The |", enter]], ["<h2>The </h2><h2>fox jumped.</h2>", `<h2>The </h2>${p("fox jumped.")}`]],
  "bold at the end, new paragraph": [two, [["|one|", bold], ["one|", enter, type("new")]], p(b("one"), "new", "two")],
  "plain text after bold": [p(`${b("one")} two`), [["one|", edit((tr) => tr.setStoredMarks([])), type("X")], []], p(`${b("one")}X two`)],
  "erase a paragraph, type in it": [two, [["t|wo", drop], ["tw|o", type("X")]], [p("one"), p("one", "X")]],
  "paste, type": [fox, [["The |", paste(`${p("P")}${ul("Q")}${p("R")}`)], ["jumped|", type("X")]], p("The P") + ul("Q") + p("Rfox jumpedX.")],
  "row, column": [grid, [["c|", run(addRowAfter), "d|", tab, type("e"), tab, type("f")], ["a|", run(addColumnAfter), tab, type("X")]], table("a,X,b", "c,,d", "e,,f")],
  "last row, last column": [grid, [["d|", run(addRowAfter)], ["d|", run(addColumnAfter), tab, type("X")], ["a|", type("1")], ["b|", type("2")]], table("a1,b2,", "c,d,X", ",,")],
  "column, column": [grid, ["X", "Y"].map((each) => ["a|", run(addColumnAfter), tab, type(each), "c|", tab, type(each)]), [table("a,X,Y,b", "c,X,Y,d"), table("a,Y,X,b", "c,Y,X,d")]],
  "erase a column, type in it": [grid, [["b|", run(deleteColumn)], ["d|", type("X")]], table("a", "c")],
  "erase a row, add a column": [grid, [["c|", run(deleteRow)], ["a|", run(addColumnAfter)]], table("a,,b")],
  "erase a row, type in it, undo": [grid, [["c|", run(deleteRow)], ["d|", type("X")], [undo], []], table("a,b", "c,dX")],
  "erase two rows, add one between": [table("a,b", "c,d", "e,f"), [[edit((tr) => tr.delete(1, 25))], ["b|", run(addRowAfter), tab, type("X")]], table("X,", "e,f")],
  "erase a column under a merged cell, type in it": [table("a>", "c,d"), [["d|", run(deleteColumn)], ["d|", type("X")]], table("a", "c")],
  "merge cells, type in one": [grid, [["a|", run(merge("horiz"))], ["b|", type("X")], [], [type("Y")]], table("a/bXY>", "c,d")],
  "both merge cells": [grid, [["a|", run(merge("horiz"))], ["a|", run(merge("horiz"))]], table("a/b>", "c,d")],
  "merge empty cells, type in one": [table("a,", "c,d"), [["a|", run(merge("horiz"))], ["a|", tab, type("X")]], table("a/X>", "c,d")],
  "merge cells and split them, type in one": [grid, [["a|", run(merge("horiz")), run(splitCell)], ["b|", type("X")]], table("a/bX,", "c,d")],
  "merge down, erase the lower row": [table("a,b", "c,d"), [["a|", run(merge("vert"))], ["d|", run(deleteRow)]], table("a/c,b")],
  "undo a split after typing": [fox, [["The |", enter], [], [], ["jumped|", type("X")], [undo], []], p("The fox jumpedX.")],
  "undo a list after typing": [two, [["|onetwo|", list], [], [], ["two|", type("X")], [undo], []], p("one", "twoX")],
  "undo a row after typing in it": [grid, [["d|", run(addRowAfter)], [], [], ["d|", tab, type("12"), tab, type("34")], [undo], []], table("a,b", "c,d", "12,34")],
  "undo a column after typing in it": [grid, [["a|", run(addColumnAfter)], [], [], ["a|", tab, type("X")], [undo], []], table("a,X,b", "c,,d")],
  "undo a column through a merged cell after typing in it": [table("a>", "c,d"), [["c|", run(addColumnAfter)], [], [], ["c|", tab, type("X")], [undo], []],
    table("a>", "c,X,d").replace('"2"', '"3"')],
  "undo the split of a cell after typing in it": [table("a>", "c,d"), [["a|", run(splitCell)], [], [], ["a|", tab, type("X")], [undo], []], table("a,X", "c,d")],
  "undo a row that is still empty": [grid, [["d|", run(addRowAfter)], [], [], ["d|", type("X")], [undo], []], table("a,b", "c,dX")],
  "undo two tables after typing in one": [two, [[append(table("a,b", "c,d") + table("e"))], [], [], ["a|", type("1"), "d|", type("2")], [undo], []], two + table("1,", ",2")],
  "undo and redo a table after typing in it": [two, [[append(grid)], [], [], ["a|", type("1")], [undo, redo], []], two + table("a1,b", "c,d")],
  "undo new blocks after typing in them": [two, [[append(`<h2>A</h2>${p("B")}${ul("C")}`)], [], [], ["A|", type("1"), "C|", type("2")], [undo], []], `${two}<h2>1</h2>${ul("2")}`],
  "undo an erased row that has returned": [grid, [["d|", run(addRowAfter)], [], [], ["d|", tab, type("1"), tab, type("2")], ["1|", run(deleteRow), undo, undo], []], table("a,b", "c,d", "1,2")],
  "undo a table within a heading after typing in it": ["<h1>pre post</h1>",
    [["pre |post", edit((tr) => tr.replaceSelectionWith(parse(grid).firstChild))], [], [], ["a|", type("X")], [undo], []], `<h1>pre </h1>${table("X,", ",")}<h1>post</h1>`],
  "undo a restore of two tables after typing in one": [table("a,b", "c,d") + p("-") + table("m", "n"),
    [[save, "a|", run(merge("horiz")), "n|", run(deleteRow), restore], [], [], ["n|", type("X")], [undo], []], table("a/b>", "c,d") + p("-") + table("m", "X")],
  "restore, type in a new row": [grid, [[save, "b|", run(addRowAfter), tab, type("e")], [], ["c|", type("!"), restore], ["e|", type("X"), "d|", type("Y")]], table("a,b", "X,", "c,dY")],
  "restore, type beside a new column": [grid, [[save, "a|", run(addColumnAfter)], [], [restore], ["b|", type("X")]], table("a,bX", "c,d")],
  "undo an input rule": [p("#one"), [[edit((tr) => tr.delete(1, 2).setBlockType(1, 1, nodes.heading)), undo], []], p("#one")],
  "erase all, type": [p("one"), [["|one|", erase], ["one|", type("X")]], p("X")],
  "equal letters": [p("ab"), [["|ab", type("a")], ["a|b", type("X")]], p("aaXb")],
  "both type in an empty line": [p("one", ""), [...["X", "Y"].map((each) => [edit((tr) => tr.insertText(each, 6))]), ["one|", type("1")], ["|one", type("2")]], [p("2one1", "XY"), p("2one1", "YX")]],
  "both empty a quote": [`<blockquote>${two}</blockquote>${p("end")}`, [["o|ne", drop], ["t|wo", drop]], p("end")],
  "older schema": [p("end"), [[edit((tr) => tr.insert(0, parse(`<h2>one</h2>${p("<em>two</em>")}`).content))], [], [], ["end|", type("X")]], `<h2>one</h2>${p("<em>two</em>", "endX")}`, older],
  "bold, code": [fox, [["|fox|", bold], ["f|ox", run(setBlockType(nodes.code_block))]], "<pre><code>The fox jumped.</code></pre>"],
  "two lists in a row": [ul("one") + ul("two"), [[], []], ul("one") + ul("two")],
  "attribute to null": [p('<img src="s" title="t">'), [[], [edit((tr) => tr.setNodeAttribute(1, "title", null))]], p('<img src="s">')],
  "trailing paragraph": [`<h1>top</h1>${two}`, [["o|ne", drop], ["t|wo", drop]], `<h1>top</h1>${p("")}`, schema, trailing],

  // No letter is lost in these, but a person would have wanted another result. The guide lists them.
  "list, split": [two, [["|onetwo|", list], ["o|ne", enter]], ul("o") + p("ne") + ul("two")],
  "both erase and undo": [fox, [["|fox |", erase, undo], ["|fox |", erase, undo]], p("The fox fox jumped.")],
  "erase a column, add a row": [grid, [["a|", run(deleteColumn)], ["d|", run(addRowAfter)]], table(",b", ",d", ",")],
  "erase an item, type in it": [ul("one", "two", "six"), [[edit((tr) => tr.delete(8, 15))], ["tw|o", type("X")]], ul("one") + p("X") + ul("six")],
  "move a paragraph, type in it": [two, [["t|wo", drop, edit((tr) => tr.insert(0, parse(p("two")).content))], ["two|", type("X")]], p("two", "one", "X")],
  "merge down, type in the lower cell": [grid, [["a|", run(merge("vert"))], ["c|", type("X")]], table("a/c!,b", "X/d")],
  "merge down, erase the upper row": [grid, [["a|", run(merge("vert"))], ["b|", run(deleteRow)]], table("d")],
  "both merge down": [grid, [["a|", run(merge("vert"))], ["a|", run(merge("vert"))]], table("a/c/c!,b", "d")],
  "move a row, type in both": [grid, [["a|", run(moveTableRow({ from: 0, to: 1 }))], ["a|", type("X"), "c|", type("Y")]], table("X,", "cY,d", "a,b")],
  "undo a moved row after typing in it": [table("a,b", "c,d", "e,f"), [["a|", run(moveTableRow({ from: 0, to: 1 }))], [], [], ["a|", type("X")], [undo], []], table("a,b", "c,d", "X/e,f")],
  "undo and redo a join": [`${p("one")}<h2>two</h2>`, [["|two", join, undo, redo, undo], ["one|", type("X")]], [`${p("oneX")}<h2>two</h2>`, `${p("one")}<h2>Xtwo</h2>`]],
};

for (const [title, [start, turns, wanted, second = schema, more]] of Object.entries(cases)) test(title, async () => {
  for (let round = 0; round < Math.max(scaled(8), 2); ++round) {  // ties depend on random ids
    const { all, settle, close } = await team([schema, second], more);
    try {
      load(start)(all[second === schema ? round % 2 : 0]), await settle();
      for (const [index, actions] of turns.entries()) {
        act(all[index % 2], ...actions);
        if (index % 2) await settle();
      }
      const [hers, his] = all.map(({ view }) => (view.state.doc.check(), html(view.state.doc)));
      if (![wanted].flat().includes(hers)) assert.equal(hers, [wanted].flat().join(" or "));
      if (second === schema) assert.equal(his, hers);
      assert.deepEqual(all.flatMap(({ errors }) => errors), []);
    } finally {
      await close();
    }
  }
});

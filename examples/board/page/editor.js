// SPDX-License-Identifier: BSL-1.0
// The editor of one note. Several people can write in it at once.
"use strict";

import { edit } from "/field.js";
import { make, set_text } from "./make.js";

const colours = ["yellow", "orange", "red", "purple", "blue", "green", "grey"];

const $ = (id) => document.getElementById(id);

export class Editor {
  id = null;
  fresh = null;  // the note that this page has created last
  #end = [];  // functions that end the editing of the title and the text

  /** `act` has a function for each action. */
  constructor(node, cards, act) {
    this.node = node;
    this.cards = cards;
    this.act = act;
    for (const colour of colours) {
      const radio = make("input", { type: "radio", name: "colour", value: colour, "aria-label": colour,
        onchange: () => act.write(this.id, { colour }) });
      $("colours").append(make("label", { class: "swatch", "data-colour": colour, title: colour }, radio));
    }
    $("editor").addEventListener("input", ({ target }) => {
      if (!target.matches("textarea") || this.id === null) return;
      const { room, most } = node.text(`${target.id} ${this.id}`);
      set_text($("room"), room < most / 10 ? `The ${target.id} has room for ${Math.max(room, 0)} more characters.` : "");
    });
    $("close").onclick = () => this.close();
    $("remove").onclick = () => act.remove(this.id);
    $("vote").onclick = () => act.vote(this.id);
    $("up").onclick = () => this.#step("ArrowUp");
    $("down").onclick = () => this.#step("ArrowDown");
    $("to-column").onchange = () => act.move(this.id, { column: $("to-column").value });
    $("add-tag").onsubmit = (event) => {
      event.preventDefault();
      act.tag(this.id, $("new-tag").value.trim());
      $("new-tag").value = "";
    };
    $("title").addEventListener("keydown", (event) => {
      if (event.key !== "Enter" || event.isComposing) return;
      event.preventDefault();
      $("text").focus();
    });
    $("text").addEventListener("keydown", (event) => {
      if (event.key === "Enter" && !event.isComposing && !event.shiftKey) this.#continue_list(event);
    });
    for (const field of ["title", "text"]) {
      $(field).addEventListener("input", () => {
        $("undo").disabled = false;
        const note = cards.notes.get(this.id);  // the card follows at once if the node cannot tell it
        if (note && document.documentElement.dataset.connected === "false") cards.set({ ...note, [field]: $(field).value });
      });
    }
  }

  open(id) {
    if (this.id === id) return;
    this.#leave();
    this.id = id;
    $("editor").hidden = false;
    const note = this.cards.notes.get(id);
    const steps = { undo: () => this.act.revert_in(id, "undo"), redo: () => this.act.revert_in(id, "redo") };
    this.#end = ["title", "text"].map((field) => edit(this.node.text(`${field} ${id}`, note?.[field]), $(field), steps));
    history.replaceState(null, "", "#" + id);
    set_text($("room"), "");
    this.show();
    $(note?.title ? "text" : "title").focus();
    this.act.here();
  }

  close() {
    const id = this.id;
    if (id === null) return;
    const empty = $("title").value === "" && $("text").value === "" && $("tags").childElementCount === 0 && $("others").textContent === "";
    this.#leave();
    $("editor").hidden = true;
    history.replaceState(null, "", location.pathname);
    this.cards.focus(id);
    this.act.here();
    if (empty && this.fresh === id) this.act.drop(id);  // the person has changed their mind
  }

  /** Shows the note as it is now. The title and the text are up to date by themselves. */
  show() {
    if (this.id === null) return;
    const note = this.cards.notes.get(this.id);
    $("gone").hidden = note !== undefined;
    if (!note) return;
    $("editor").dataset.colour = note.colour || "yellow";
    const radio = document.querySelector(`#colours [value=${note.colour || "yellow"}]`);
    if (radio) radio.checked = true;
    const select = $("to-column");
    select.replaceChildren(...this.cards.columns.map((each) => make("option", { value: each.id }, each.title)));
    select.value = note.column;
    $("up").disabled = !this.cards.step(this.id, "ArrowUp");
    $("down").disabled = !this.cards.step(this.id, "ArrowDown");
    $("tags").replaceChildren(...note.tags.map((tag) => make("li", {}, tag,
      make("button", { type: "button", "aria-label": "Remove the tag " + tag, onclick: () => this.act.untag(this.id, tag) }, "×"))));
    set_text($("vote"), note.votes === 0 ? "Vote" : `Vote (${note.votes})`);
  }

  /** Shows who else has this note open. */
  show_others(names) {
    set_text($("others"), names.length === 0 ? "" : `${names.join(", ")} ${names.length === 1 ? "is" : "are"} here, too.`);
  }

  #leave() {
    for (const end of this.#end) end();
    this.#end = [];
    this.id = null;
  }

  // A new line after one that begins with "- " or "- [ ] " begins likewise.
  #continue_list(event) {
    const text = $("text");
    const line = text.value.slice(0, text.selectionStart).split("\n").at(-1);
    const [mark] = line.match(/^\s*(?:[-*] )?(?:\[[ xX]\] )?/);
    if (mark.trim() === "") return;
    event.preventDefault();
    if (line === mark) {  // an empty item ends the list
      text.setSelectionRange(text.selectionStart - mark.length, text.selectionEnd);
      document.execCommand("delete");
    } else {
      document.execCommand("insertText", false, "\n" + mark.replace(/[xX]/, " "));
    }
  }

  #step(key) {
    const to = this.cards.step(this.id, key);
    if (to) this.act.move(this.id, to);
  }
}

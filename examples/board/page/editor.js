// SPDX-License-Identifier: BSL-1.0
// The editor of one note. Several people can write in it at once.
"use strict";

import { edit } from "/field.js";
import { make, set_text } from "./make.js";
import { has_markup, render } from "./markup.js";

const colours = ["yellow", "orange", "red", "purple", "blue", "green", "grey"];

const $ = (id) => document.getElementById(id);

export class Editor {
  id = null;
  fresh = null;  // the note that this page has created last
  #texts;  // of the open note, by field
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
      const { room, most } = this.#texts[target.id];
      set_text($("room"), room < most / 10 ? `The ${target.id} has room for ${Math.max(room, 0)} more characters.` : "");
    });
    $("text").addEventListener("blur", () => this.#show_reading());
    $("text").addEventListener("focus", () => this.#show_reading());
    $("reading").onclick = (event) => this.#write_at(event);
    $("reading").onkeydown = (event) => {
      const { key, target, ctrlKey, metaKey } = event;
      if (ctrlKey || metaKey || (key.length > 1 && key !== "Enter") || target.matches(key === " " ? "input" : "a")) return;
      if (key === "Enter") event.preventDefault();
      event.stopPropagation();
      $("text").focus();  // a letter is typed there
    };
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
    const [title, text] = ["title", "text"].map((field) => this.node.text(`${field} ${id}`, note?.[field]));
    this.#texts = { title, text };
    this.#end = Object.entries(this.#texts).flatMap(([field, each]) => [() => each.close(), edit(each, $(field), steps)]);
    const changed = () => this.#show_reading();
    text.addEventListener("change", changed);
    this.#end.push(() => text.removeEventListener("change", changed));
    changed();
    history.replaceState(null, "", "#" + id);
    set_text($("room"), "");
    this.show();
    $(!note?.title ? "title" : $("reading").hidden ? "text" : "reading").focus();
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

  // The text shows its markup only while the person writes in it.
  #show_reading() {
    const field = $("text");
    $("reading").hidden = document.activeElement === field || !has_markup(field.value);
    const check = (n, on) => this.act.check(this.id, n, on);
    if ($("reading").hidden) return;
    // Lines that stay keep a click that has begun, and the focus.
    const [old, now] = [[...$("reading").childNodes], [...render(field.value, check, true).childNodes]];
    const focused = $("reading").contains(document.activeElement);
    now.forEach((line, i) => {
      if (!line.isEqualNode(old[i])) return old[i] ? old[i].replaceWith(line) : $("reading").append(line);
      const box = line.querySelector?.("input");
      if (box) old[i].querySelector("input").checked = box.checked;
    });
    for (const line of old.slice(now.length)) line.remove();
    if (focused && document.activeElement === document.body) $("reading").focus();
  }

  // A click beside a check box or a link puts the cursor at the end of its line.
  #write_at(event) {
    if (event.target.closest("input, a")) return;
    event.preventDefault();
    if (String(getSelection()) !== "") return;
    const above = [...$("reading").children].filter((line) => line.getBoundingClientRect().top <= event.clientY);
    const end = $("text").value.split("\n", Math.max(above.length, 1)).join("\n").length;
    $("text").setSelectionRange(end, end);
    $("text").focus();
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

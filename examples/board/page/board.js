// SPDX-License-Identifier: BSL-1.0
// The main module of the page: its header, and the requests to the node.
"use strict";

import { connect } from "/hearsay.js";
import { ago, avatar, Cards, name_of } from "./cards.js";
import { draggable } from "./drag.js";
import { Editor } from "./editor.js";
import { make, set_text } from "./make.js";
import { box_at, tidy_boxes } from "./markup.js";

const $ = (id) => document.getElementById(id);
const root = document.documentElement;

// Reports script errors, to readers and to tests.
addEventListener("error", (event) => {
  root.dataset.error = event.message;
  tell("This page has an error: " + event.message);
});
addEventListener("unhandledrejection", (event) => root.dataset.error = String(event.reason));

/** Shows a message for a while, with buttons. */
function tell(text, ...buttons) {
  const toast = $("toast");
  toast.replaceChildren(text, ...buttons);
  toast.hidden = false;
  clearTimeout(toast.timer);
  toast.timer = setTimeout(() => toast.hidden = true, 6000);
}

const node = connect();
const notes = node.map("notes");
const about = node.map("board");

/** Sends a request and returns the answer, or shows why the node refused it. */
async function act(what, ask = (request) => node.ask(request)) {
  if (root.dataset.connected === "false") tell("The board does not answer. This will be done when it is back.");
  else $("toast").hidden = true;
  try {
    const answer = await ask(what);
    $("undo").disabled = answer.undo === 0;
    $("redo").disabled = answer.redo === 0;
    return answer;
  } catch (error) {
    tell(error.message);
    return undefined;
  }
}


const my_name = () => $("name").value.trim();
let dragged = "";  // what this page drags, for the others

const ticked = new Set();  // the notes in which this page has changed a check box

async function with_text(note, use) {
  const text = node.text("text " + note);
  await text.ready();
  await use(text);
  text.close();
}

const next_change = (of) => new Promise((done) => of.addEventListener("change", done, { once: true }));
const untidy = (text) => tidy_boxes(text).length !== 0;

// Two people who tick a box at the same time leave two characters in it. The note can show them before the text has them.
const tidy = (note) => with_text(note, async (text) => {
  while (untidy(notes.get(note)?.text ?? "") && !untidy(text.value)) await Promise.race([next_change(text), next_change(notes)]);
  text.apply(tidy_boxes(text.value));
});

const acts = {
  open: (id) => editor.open(id),
  here: () => node.here(my_name(), dragged || editor.id || "").catch((error) => tell(error.message)),
  async create(column) {
    const made = await act({ do: "create", column, title: "" });
    if (!made) return;
    editor.fresh = awaited = made.id;
    open_awaited();
  },
  write: (note, fields) => act({ do: "write", note, ...fields }),
  move: (note, to) => act({ do: "move", note, ...to }),
  vote: (note) => act({ do: "vote", note }),
  keep: (note) => act({ do: "keep", note }),
  tag: (note, tag) => act({ do: "tag", note, tag }),
  untag: (note, tag) => act({ do: "untag", note, tag }),
  check: (note, n, on) => with_text(note, (text) => {
    ticked.add(note);
    const at = box_at(text.value, n);
    if (at >= 0) text.edit(at, 1, on ? "x" : " ");
  }),
  async remove(note) {
    const name = name_of(cards.notes.get(note) ?? {});
    const on = (visitors.get(note) ?? []).map((each) => each.name).join(", ");
    const next = cards.card(note)?.nextElementSibling ?? cards.card(note)?.previousElementSibling;
    if (!await act({ do: "remove", note })) return;
    if (editor.id === note) editor.close();
    cards.focus(next?.dataset.id);
    tell(`“${name}” was deleted.` + (on ? ` It is still open for ${on}, and comes back if they write in it.` : ""),
      make("button", { type: "button", onclick: acts.undo }, "Undo"));
  },
  drop: (note) => act({ do: "remove", note }),
  undo: () => act({ do: "undo" }, (request) => node.revert(request)),
  redo: () => act({ do: "redo" }, (request) => node.revert(request)),
  revert_in: (within, what) => act({ do: what, within }, (request) => node.revert(request)),
  create_column: (title) => act({ do: "create column", title }),
  rename_column: (column, title) => act({ do: "write column", column, title }),
  remove_column: (column) => act({ do: "remove column", column }),
  move_column: (column, after) => act({ do: "move column", column, after }),
  step_column(id, by) {
    const ids = cards.columns.map((each) => each.id);
    const at = ids.indexOf(id) + by;
    if (at < 0 || at >= ids.length) return;
    ids.splice(at - by, 1);
    acts.move_column(id, ids[at - 1] ?? null);
  },
  show_tag: (tag) => toggle(shown.tags, tag),
};

const cards = new Cards($("columns"), acts);
const editor = new Editor(node, cards, acts);

let awaited = location.hash.slice(1) || null;  // a note that this page has created or that a link names, until it arrives in an event
function open_awaited() {
  if (awaited === null || !cards.notes.has(awaited)) return;
  editor.open(awaited);
  awaited = null;
}

addEventListener("hashchange", () => {
  awaited = location.hash.slice(1) || null;
  open_awaited();
});

// Dragging. The others see where the note is held.
const put_back = (card) => {
  const note = cards.notes.get(card.dataset.id);
  if (note) cards.set(note);
};
const carry = (what) => {
  dragged = what;
  acts.here();
};
draggable($("columns"), {
  items: ".note",
  lists: ".notes",
  over(card, list, before) {
    if (!list) put_back(card);
    carry(list ? `drag ${card.dataset.id} ${list.closest(".column").dataset.id} ${before?.dataset.id ?? ""}` : "");
  },
  async drop(card, list, before) {
    if (!await acts.move(card.dataset.id, { column: list.closest(".column").dataset.id, after: before?.dataset.id ?? null })) put_back(card);
    carry("");
  },
});
draggable($("columns"), {
  items: ".column",
  handle: ".column > .head",
  across: true,
  drop: (column, list, before) => acts.move_column(column.dataset.id, before?.dataset.id ?? null),
});

// Search and filters
const shown = { words: "", tags: new Set(), people: new Set() };
function toggle(set, value) {
  if (!set.delete(value)) set.add(value);
  filter();
}
function filter() {
  shown.words = $("search").value.trim().toLowerCase();
  cards.filter(({ id, title, text, tags, by, author }) => {
    const all = [title, text, by, author, ...tags].join("\n").toLowerCase();
    return id === editor.id || id === awaited || (shown.words.split(/\s+/).every((word) => all.includes(word)) &&
      [...shown.tags].every((tag) => tags.includes(tag)) && (shown.people.size === 0 || shown.people.has(by) || shown.people.has(author)));
  });
  const filters = $("filters");
  const any = shown.words !== "" || shown.tags.size !== 0 || shown.people.size !== 0;
  filters.hidden = !any && document.activeElement !== $("search") && !filters.contains(document.activeElement);
  if (filters.hidden) return;
  const all = [...cards.notes.values()];
  const buttons = (set, values, sign) => [...new Set([...set, ...values])].sort().slice(0, 30).map((value) => ({ set, value, label: sign + value }));
  const wanted = [...buttons(shown.tags, all.flatMap((each) => each.tags), "#"), ...buttons(shown.people, all.flatMap((each) => [each.by, each.author]), "")];
  if (any) wanted.push({ label: "Show all notes" });
  // The buttons stay while the same ones are wanted, since somebody may be pressing one.
  if (wanted.map((each) => each.label).join("\n") !== [...filters.children].map((each) => each.textContent).join("\n")) {
    filters.replaceChildren(...wanted.map(({ set, value, label }) => make("button", set ? { type: "button", onclick: () => toggle(set, value) }
      : { type: "button", class: "clear", onclick: show_all }, label)));
  }
  wanted.forEach(({ set, value }, i) => {
    if (set) filters.children[i].setAttribute("aria-pressed", set.has(value));
  });
}
function show_all() {
  $("search").value = "";
  shown.tags.clear();
  shown.people.clear();
  $("search").focus();
  filter();
}
for (const event of ["input", "focus"]) $("search").addEventListener(event, filter);
for (const each of [$("search"), $("filters")]) each.addEventListener("focusout", () => setTimeout(filter, 200));

// Announces changes by others to screen readers. Those within 1.5 seconds are announced together.
const to_announce = new Map();
function announce(note) {
  if (to_announce.size === 0) {
    setTimeout(() => {
      const all = [...to_announce.values()];
      to_announce.clear();
      const first = all.slice(0, 3).map((each) => `${name_of(each)}, by ${each.by}`).join("; ");
      set_text($("live"), `${all.length === 1 ? "A note" : all.length + " notes"} changed: ${first}`);
    }, 1500);
  }
  to_announce.set(note.id, note);
}

let visitors = new Map();
let connecting = false;  // from going online until another node answers, or for ten seconds
function show_members(members) {
  const carried = new Map();
  const people = members.flatMap((member) => member.people).filter((each) => each.key !== node.me);
  visitors = new Map();
  for (const each of people) {
    const [what, id, column, after] = each.place.split(" ");
    if (what === "drag") carried.set(id, { column, after, name: each.name });
    else if (what) visitors.set(what, [...visitors.get(what) ?? [], each]);
  }
  cards.set_visitors(visitors);
  cards.set_carried(carried);
  editor.show_others((visitors.get(editor.id) ?? []).map((each) => each.name));

  connecting = connecting && members.length === 1;
  const on_way = members.reduce((sum, each) => sum + (each.self ? 0 : each.behind), 0);
  const summary = document.querySelector("#people summary");
  const shown = people.slice(0, 4);
  summary.replaceChildren(...shown.map((each) => avatar(each)), people.length > shown.length ? `+${people.length - shown.length}` : people.length === 0 ? (connecting ? "Connecting…" : "Only you") : "");
  summary.dataset.waiting = on_way !== 0;
  summary.title = on_way !== 0 ? "Changes are on their way to the others" : "";
  set_text($("others-join"), "--seeds " + members.find((each) => each.self)?.endpoint);
  $("members").replaceChildren(...members.map((member) => {
    const changes = member.behind === 1 ? "1 change on its way" : `${member.behind} changes on their way`;
    const state = member.self ? "this one" : member.state !== "alive" ? "does not answer" : member.behind === 0 ? "up to date" : changes;
    return make("li", { class: "member", "data-state": member.state, "data-behind": member.behind },
      make("strong", {}, member.name), make("span", { class: "soft" }, state),
      make("span", { class: "people" }, ...member.people.map((each) => avatar(each)), " " + member.people.map((each) => each.name).join(", ")));
  }));
}

let known = false;  // whether the page has shown the whole board
notes.addEventListener("change", ({ detail: { keys } }) => {
  const changed = [];
  for (const id of keys) {
    const note = notes.get(id);
    if (!note) cards.drop(id);
    else changed.push(note);
  }
  changed.sort((a, b) => a.place < b.place ? -1 : 1);
  for (const note of changed) {
    const before = JSON.stringify(cards.notes.get(note.id));
    cards.set(note);
    if (ticked.has(note.id) && untidy(note.text)) tidy(note.id);
    if (!known || note.from === node.me || before === JSON.stringify(note)) continue;
    cards.flash(note.id);
    announce(note);
  }
  cards.counts();
  if (keys.includes(editor.id)) editor.show();
  open_awaited();
  if (!known) root.dataset.ready = Math.round(performance.now());
  known = true;
  if (!$("filters").hidden) filter();
});

about.addEventListener("change", ({ detail: { keys } }) => {
  if (keys.includes("columns")) {
    cards.set_columns(about.get("columns"));
    $("empty").hidden = about.get("columns").length !== 0;
    editor.show();
  }
  if (keys.includes("members")) show_members(about.get("members"));
  const online = about.get("online");
  $("online").checked = online;
  $("offline").hidden = online;
  root.dataset.online = online;
});

node.addEventListener("lost", () => {
  $("lost").hidden = false;
  root.dataset.connected = "false";
});
node.addEventListener("found", () => {
  $("lost").hidden = true;
  root.dataset.connected = "true";
  $("name").placeholder = node.name;
  acts.here();
  act({ do: "history" });  // whether this page can still undo something after a reload
});
node.addEventListener("progress", () => set_text($("saved"), node.saved ? "Saved" : "Saving…"));
node.addEventListener("refused", ({ detail }) => tell(detail.message));

try {  // a browser may have no storage
  $("name").value = localStorage.name ?? "";
  $("name").addEventListener("change", () => localStorage.name = my_name());
} catch { /* the name lasts until the page is closed */ }
$("name").addEventListener("change", () => acts.here());
$("undo").onclick = acts.undo;
$("redo").onclick = acts.redo;
$("online").onchange = () => {
  connecting = $("online").checked;
  setTimeout(() => {
    connecting = false;
    show_members(about.get("members"));
  }, 10_000);
  act({ do: "online", on: $("online").checked });
};
$("begin").onclick = () => act({ do: "begin" });
$("example").onclick = async () => {
  const { columns } = await act({ do: "begin" }) ?? {};
  const note = (column, title, text, colour) => columns && act({ do: "create", column: columns[column].id, title, text, colour });
  await note(0, "Summer party", "- [x] Choose a day\n- [ ] Invite **everybody**\n- [ ] Find a ladder for the lights", "yellow");
  await note(0, "Drag me to another column", "With the mouse, a finger, or Alt and an arrow key.", "blue");
  await note(1, "Write here together", "Open this board in a second window, and type in both.", "green");
  await note(2, "Go offline", "The menu at the top has a switch. Go on working, and come back later: nothing is lost.", "purple");
};

const deleted = $("deleted");
$("show-deleted").onclick = () => {
  const all = node.map("deleted");
  const show = () => $("deleted-notes").replaceChildren(...[...all.values].sort(([, a], [, b]) => b.at - a.at).map(([id, note]) =>
    make("li", {}, make("strong", {}, note.title || "(no title)"), make("span", { class: "soft" }, `${note.by}, ${ago(note.at)}`),
      make("button", { type: "button", onclick: () => acts.keep(id) }, "Restore"))), ...all.values.size === 0 ? ["There are none."] : []);
  show();
  all.addEventListener("change", show);
  deleted.addEventListener("close", () => {
    all.removeEventListener("change", show);
    node.forget(all);
    node.follow();
  }, { once: true });
  deleted.showModal();
};
$("show-help").onclick = () => $("help").showModal();

// Menus close when something else is pressed.
addEventListener("click", (event) => {
  for (const menu of document.querySelectorAll(".menu[open]")) {
    if (!menu.contains(event.target) || event.target.closest("#more button")) menu.open = false;
  }
});
addEventListener("keydown", (event) => {
  if (event.key === "Escape") {
    const menus = document.querySelectorAll(".menu[open]");
    for (const menu of menus) menu.open = false;
    if (menus.length === 0 && !document.querySelector("dialog[open], .dragged")) editor.close();
  }
  if (event.target.matches("input:not([type=radio], [type=checkbox]), textarea") || event.altKey) return;
  const key = event.key.toLowerCase();
  if (event.ctrlKey || event.metaKey) {
    if (key !== "z" && key !== "y") return;
    acts[key === "y" || event.shiftKey ? "redo" : "undo"]();
  } else if (key === "?") {
    $("help").showModal();
  } else if (key === "/") {
    $("search").focus();
  } else if (event.target === document.body && key.startsWith("arrow")) {
    cards.focus();
  } else if (event.target === document.body && key === "n" && cards.columns.length !== 0) {
    acts.create(cards.columns[0].id);
  } else {
    return;
  }
  event.preventDefault();
});

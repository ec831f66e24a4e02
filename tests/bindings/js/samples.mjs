// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// An object of each kind, for the tests of releases. The functions also run in pages, so they use nothing else of this file.

/** Changes each object. */
export function write(space, word) {
  space.counter("visits").add(5);
  space.counters("stock").add(word, -3);
  for (const each of [word, "removed"]) space.set("fruit").add(each);
  space.set("fruit").delete("removed");
  space.map("prices").set(word, "1.20");
  space.expiring_map("sessions").set(word, "here", { lifetime: 99 * 365 * 86_400_000 });
  const note = space.text("note"), end = note.value.length, plan = space.document("plan");
  note.edit(end, 0, `${word} 🦊 `);
  note.mark(end, end + word.length, "link", { value: word, grows: false });
  plan.set("/todos/-", { id: word });
  plan.add("/votes", 2);
  plan.text("/title").edit(0, 0, "!");
  space.tree("folders").insert("root", { name: word });
}

/** The values of all objects, as JSON. */
export function values_of(space) {
  const note = space.text("note"), plain = (object) => Object.fromEntries(object.value);
  return JSON.parse(JSON.stringify({
    visits: space.counter("visits").value, stock: plain(space.counters("stock")), fruit: [...space.set("fruit").value],
    prices: plain(space.map("prices")), sessions: plain(space.expiring_map("sessions")),
    note: note.value, marks: note.marks.map(({ from, to, name, value }) => `${note.value.slice(from, to)}: ${name} ${value}`),
    plan: space.document("plan").value, folders: space.tree("folders").value.map((each) => each.value.name),
  }));
}

/** The result of `values_of` after a `write` of each word, if each writer has seen the earlier ones. */
export function values_after(words) {
  const all = (value) => Object.fromEntries(words.map((each) => [each, value]));
  return {
    visits: 5 * words.length, stock: all(-3), fruit: words.toSorted(), prices: all("1.20"), sessions: all("here"),
    note: words.map((each) => `${each} 🦊 `).join(""), marks: words.map((each) => `${each}: link ${each}`),
    plan: { todos: words.map((id) => ({ id })), votes: 2 * words.length, title: "!".repeat(words.length) }, folders: words,
  };
}

/** Calls a function with a space of this process, or with that of a page. */
export const at = (place, use, word) => (place.evaluate ? place.evaluate(`(${use})(space, ${JSON.stringify(word)})`) : use(place, word));
export const sync = (space) => space.sync({ timeout: 60_000 });
export const keep = (space) => space.keep({ timeout: 60_000 });

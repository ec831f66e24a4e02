// SPDX-License-Identifier: BSL-1.0
// Saves, compares and restores versions. Only their list is beside the text. Each version has a space of its own, which a device loads when it needs it.
import { EditorState } from "@tiptap/pm/state";
import { Decoration, DecorationSet, EditorView } from "@tiptap/pm/view";
import { read_difference } from "hearsay/prosemirror";
import { local_copies, open } from "hearsay/replica";
import { $, ask, date_of, make, tell } from "./elements.js";

/** @typedef {{ id: string, label: string, time: number, author: string }} Entry */

/**
 * @param {import("@tiptap/pm/model").Schema} schema
 * @param {import("hearsay/replica").Space} space
 * @param {import("hearsay/replica").Text} text
 * @param {string} server
 * @param {() => string} author
 */
export function show_versions(schema, space, text, server, author) {
  const list = space.document("versions"), report = (/** @type {Error} */ { message }) => tell(message);

  /** @template T @param {string} name @param {(opened: import("hearsay/replica").Space) => Promise<T>} use */
  async function with_space(name, use) {
    const opened = await open(name, { server });
    return use(opened).finally(() => void opened.close().catch(() => {}));  // a closed space goes on sending
  }
  local_copies({}).then((all) => Promise.all(all.map(({ name, saved }) => saved || with_space(name, async () => {})))).catch(report);

  /** @param {string} label */
  async function save(label) {
    const id = Math.random().toString(36).slice(2), json = JSON.stringify(text.snapshot());
    await with_space(`editor/versions/${id}`, async (place) => {
      place.document("version").set("/json", json);
      await (isSecureContext ? place.keep() : place.sync({ timeout: 10_000 }));
    });
    list.set("/all/-", { id, label, time: Date.now(), author: author() });
  }

  /** @param {string} id @returns {Promise<import("hearsay/replica").Version>} */
  const load = (id) => with_space(`editor/versions/${id}`, async (place) => {
    const json = () => place.document("version").get("/json");
    if (!json()) await place.catch_up({ timeout: 5000 }).catch(() => {});
    if (!json()) throw new Error("This version has not reached this device yet. Try again when you and its author have been online.");
    return JSON.parse(json());
  });

  /** @param {Entry} entry */
  async function compare({ id, label }) {
    const version = await load(id), { doc, changes } = read_difference(schema, text.difference(version, text.snapshot()));
    const decorations = DecorationSet.create(doc, changes.map(({ from, to, change, block }) =>
      (block ? Decoration.node(from, to, { class: `block ${change}` }) : Decoration.inline(from, to, { class: change }))));
    const view = new EditorView($("difference"), { state: EditorState.create({ doc }), editable: () => false, decorations: () => decorations });
    $("since").textContent = `${changes.length === 0 ? "No changes" : "Changes"} since “${label}”`;
    const choice = ask("comparison");
    view.dom.querySelector(".added, .removed, .formatted")?.scrollIntoView({ block: "nearest" });
    if (await choice.finally(() => view.destroy()) !== "restore") return;
    await save(`Before restoring “${label}”`);
    text.restore(version);
  }

  const form = /** @type {HTMLFormElement} */ ($("save"));
  form.onsubmit = (event) => {
    event.preventDefault();
    save(form.label.value.trim() || "Version").then(() => form.reset(), report);
  };

  const show = () => $("versions").replaceChildren(.../** @type {Entry[]} */ (list.get("/all") ?? []).map((entry) => {
    const button = make("button", make("b", entry.label), make("small", `${entry.author}, ${date_of(entry.time)}`));
    button.onclick = () => compare(entry).catch(report);
    return make("li", button);
  }).reverse());
  list.addEventListener("change", show);
  show();
}

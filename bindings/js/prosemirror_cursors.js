// SPDX-License-Identifier: BSL-1.0
// Draws the cursors and selections of other people in ProseMirror. It needs no style sheet.
import { Decoration, DecorationSet } from "prosemirror-view";
import { colour_of } from "./field.js";

/** @typedef {import("./text.js").Person} Person */

/** The name covers the line above, so it fades once the person rests. @param {Person} person */
function cursor({ key, name }) {
  const [line, label] = [document.createElement("span"), document.createElement("span")];
  Object.assign(line, { className: "hearsay-cursor", ariaHidden: "true" }).dataset.name = label.textContent = name;
  Object.assign(line.style, { position: "relative", margin: "0 -1px", borderLeft: `2px solid ${colour_of(key)}`, pointerEvents: "none" });
  Object.assign(label.style, { position: "absolute", left: "-2px", bottom: "100%", padding: "0 .35em", borderRadius: "3px 3px 3px 0", background: colour_of(key),
    color: "light-dark(#fff, #000)", font: "600 .7rem/1.3 system-ui, sans-serif", whiteSpace: "nowrap", userSelect: "none", webkitUserSelect: "none" });
  label.animate?.({ opacity: 0 }, { delay: 2000, duration: 300, fill: "forwards" });
  return line.append(label), line;
}

/**
 * The decorations for some people, with positions in a document. Returns nothing if those that are `drawn` are still right.
 * @type {(people: Person[], doc: import("prosemirror-model").Node, drawn: DecorationSet) => DecorationSet | undefined}
 */
export function redrawn(people, doc, drawn) {
  const all = people.flatMap((person) => {
    const { key, name, from, to } = person, spec = { who: `${key} ${name}` };
    const style = `background: color-mix(in srgb, ${colour_of(key)} 20%, transparent)`;
    return [Decoration.widget(to, () => cursor(person), { ...spec, side: 1, ignoreSelection: true }),
      ...from < to ? [Decoration.inline(from, to, { class: "hearsay-selection", style }, spec)] : []];
  });
  const summary = (/** @type {Decoration[]} */ some) => some.map(({ from, to, spec }) => `${from} ${to} ${spec.who}`).sort().join();
  return summary(all) === summary(drawn.find()) ? undefined : DecorationSet.create(doc, all);
}

// SPDX-License-Identifier: BSL-1.0
// Before version 0.5, this example stored plain lines. They would show as paragraphs. This gives the title, the headings, the lists and the
// comments their form; see docs/reference/rich-text.md. Bold, italic and links need no change.

/** @param {import("hearsay/replica").Text} text */
export function upgrade(text) {
  if (text.value === "" || text.value.includes("\x10")) return;
  const heading = (/** @type {number} */ level) => [{ name: "@type", value: "heading" }, { name: "@.level", value: `${level}` }];
  const item = [{ name: "@in", value: JSON.stringify([{ type: "bulletList" }, { type: "listItem", starts: 1 }]) }];
  text.update(() => {
    for (const { from, to, name, value: words } of text.marks) {
      const [kind, thread, time, ...author] = name.split(" ");
      if (kind !== "comment" || thread.startsWith("{")) continue;
      text.unmark(from, to, name);
      text.mark(from, to, `comment ${JSON.stringify({ author: author.join(" "), thread, time: Number(time), words })}`);
    }
    for (const { index, 0: sign } of [...text.value.matchAll(/^[#-] /gm)].reverse()) {
      if (index !== 0) text.edit(index, sign.length, "\x10", { marks: sign === "# " ? heading(2) : item });
    }
    text.edit(0, 0, "\x10", { marks: heading(1) });
  });
}

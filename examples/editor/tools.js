// SPDX-License-Identifier: BSL-1.0
// The buttons above the text, and their keys.
import { $, ask } from "./elements.js";

/** Returns the address that the person has typed, "" if they remove it, and nothing if they cancel. @param {string} label @param {string} old */
async function ask_for_address(label, old = "") {
  const [[caption], [input]] = [$("address").getElementsByTagName("span"), $("address").getElementsByTagName("input")];
  caption.textContent = label, input.value = old;
  const choice = await ask("address"), address = choice === "set" ? input.value.trim() : "";
  return !choice ? undefined : !address || /^(https?|mailto):/i.test(address) ? address : `https://${address}`;
}

/** A toolbar is one stop for Tab, and the arrows move within it. @param {HTMLElement} toolbar */
function add_arrow_keys(toolbar) {
  const buttons = [...toolbar.querySelectorAll("button")];
  const choose = (/** @type {number} */ chosen) => buttons.forEach((each, index) => each.tabIndex = index === chosen ? 0 : -1);
  choose(0);
  toolbar.onmousedown = (event) => event.preventDefault();  // the text keeps the focus, and a phone its keyboard
  toolbar.onkeydown = ({ key, target }) => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[key], next = (buttons.findIndex((each) => each === target) + (step ?? 0) + buttons.length) % buttons.length;
    if (step) choose(next), buttons[next].focus();
  };
}

/** @param {import("@tiptap/core").Editor} editor @param {import("./comments.js").Comments} comments */
export function connect_tools(editor, comments) {
  const chain = () => (editor.view.focus(), editor.chain().scrollIntoView());
  const tools = {
    undo: () => chain().undo().run(),
    redo: () => chain().redo().run(),
    heading: () => chain().toggleHeading({ level: editor.state.selection.$from.index(0) === 0 ? 1 : 2 }).run(),
    bold: () => chain().toggleBold().run(),
    italic: () => chain().toggleItalic().run(),
    bulletList: () => chain().toggleBulletList().run(),
    orderedList: () => chain().toggleOrderedList().run(),
    async link() {
      const href = await ask_for_address("Address of the link", editor.getAttributes("link").href), words = chain().extendMarkRange("link");
      if (href !== undefined) (href ? words.setLink({ href }) : words.unsetLink()).run();
    },
    async image() {
      const src = await ask_for_address("Address of the image");
      if (src) chain().setImage({ src, alt: "" }).run();
    },
    table: () => chain().insertTable({ rows: 3, cols: 3 }).run(),
    comment: () => comments.begin(),
    "add-row": () => chain().addRowAfter().run(),
    "add-column": () => chain().addColumnAfter().run(),
    "delete-row": () => chain().deleteRow().run(),
    "delete-column": () => chain().deleteColumn().run(),
    "delete-table": () => chain().deleteTable().run(),
  };
  for (const [id, use] of Object.entries(tools)) $(id).onclick = use;
  [$("tools"), $("cells")].forEach(add_arrow_keys);

  editor.view.dom.addEventListener("keydown", (event) => {
    const control = event.ctrlKey || event.metaKey;
    // Tab cannot leave a table or a list, where it has other meanings.
    const use = event.key === "Escape" && !event.isComposing ? () => [...$("tools").querySelectorAll("button")].find((each) => each.tabIndex === 0)?.focus()
      : control && event.code === "KeyK" ? tools.link : control && event.altKey && event.code === "KeyM" ? tools.comment : undefined;
    if (use) event.preventDefault(), use();
  });
  editor.view.dom.addEventListener("click", ({ target, ctrlKey, metaKey }) => {
    const link = target instanceof Element && target.closest("a");
    if (link && (ctrlKey || metaKey)) window.open(link.href, "_blank", "noopener");
  });

  function show() {
    for (const name of ["heading", "bold", "italic", "bulletList", "orderedList"]) $(name).ariaPressed = String(editor.isActive(name));
    $("undo").ariaDisabled = String(!editor.can().undo()), $("redo").ariaDisabled = String(!editor.can().redo());
    $("cells").hidden = !editor.isActive("table");
  }
  editor.on("transaction", show);
  show();
}

// SPDX-License-Identifier: BSL-1.0
// Opens the local replica and creates the Tiptap editor. Also shows the connected users and the save status.
import { Editor } from "@tiptap/core";
import Image from "@tiptap/extension-image";
import { TableKit } from "@tiptap/extension-table";
import StarterKit from "@tiptap/starter-kit";
import { colour_of } from "hearsay/field";
import { open } from "hearsay/replica";
import { shared } from "hearsay/tiptap";
import { Comment, Comments } from "./comments.js";
import { $, make, tell, warn } from "./elements.js";
import { connect_tools } from "./tools.js";
import { upgrade } from "./upgrade.js";
import { show_versions } from "./versions.js";

const name = /** @type {HTMLInputElement} */ ($("name"));
const author = () => name.value.trim() || name.placeholder;
name.placeholder = "Guest";
name.value = localStorage.name ?? "";
name.onchange = () => { localStorage.name = name.value.trim(); };
navigator.serviceWorker?.register("offline.js");

const server = `ws://${location.hostname}:${Number(location.port) + 1}`;  // the port after that of this page
const space = await open("editor", { server, name: author });
const text = space.text("document");
space.ready().then(() => upgrade(text));

const editor = new Editor({
  element: $("sheet"),
  extensions: [StarterKit.configure({ undoRedo: false, link: { openOnClick: false } }), TableKit, Image, Comment, shared(text, { on_error: ({ message }) => tell(message) })],
  editorProps: { attributes: { "aria-label": "Document", "aria-multiline": "true" }, scrollMargin: 140, scrollThreshold: { top: 140, bottom: 0, left: 0, right: 0 } },
  autofocus: "start",
});
connect_tools(editor, new Comments(editor, author));
show_versions(editor.schema, space, text, server, author);

function show_size() {
  const { doc } = editor.state, words = doc.textBetween(0, doc.content.size, " ", " ").split(/\s+/).filter((word) => /[\p{L}\p{N}]/u.test(word)).length;
  document.title = $("title").textContent = doc.firstChild?.textContent.slice(0, 100).trim() || "Untitled";
  $("size").textContent = `${words.toLocaleString()} ${words === 1 ? "word" : "words"}`;
}
let alarm = 0;
editor.on("update", () => { alarm ||= window.setTimeout(() => (alarm = 0, show_size()), 200); });  // it reads the whole document
show_size();

text.addEventListener("people", () => $("others").replaceChildren(...text.others.map(({ key, name }) => {
  const face = Object.assign(make("li", [...name][0] ?? ""), { title: name, ariaLabel: name });
  face.style.background = colour_of(key);
  return face;
})));

function show_status() {
  const { saved, kept, connected, problem } = space.status;
  $("saved").textContent = saved ? "Saved" : connected ? "Saving…" : kept ? "Kept in this browser" : "Not saved";
  warn(problem ?? "");
}
space.addEventListener("status", show_status);
show_status();

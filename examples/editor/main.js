// SPDX-License-Identifier: BSL-1.0
// Opens this device's copy of the document, and shows whether it is saved.
import { open } from "hearsay/replica";
import { show, warn } from "./editor.js";
import { $ } from "./elements.js";

const name = /** @type {HTMLInputElement} */ ($("name"));
const author = () => name.value.trim() || name.placeholder;
name.placeholder = "Guest";
name.value = localStorage.name ?? "";
navigator.serviceWorker?.register("offline.js");

// The sync server has the port after that of this page.
const space = await open("editor", { server: `ws://${location.hostname}:${Number(location.port) + 1}`, name: author });
const text = space.text("document");
const { view } = show(text, author);

name.onchange = () => {
  localStorage.name = name.value.trim();
  text.select(view.state.selection.main.from, view.state.selection.main.to);  // others see the name at the cursor
};

function show_status() {
  const { saved, kept, connected, problem } = space.status;
  $("saved").textContent = saved ? "Saved" : connected ? "Saving…" : kept ? "Kept in this browser" : "Not saved";
  warn(problem ?? "");
}
space.addEventListener("status", show_status);
show_status();

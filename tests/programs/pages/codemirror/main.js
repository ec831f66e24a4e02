// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
// An editor with formats and comments, which tests `hearsay/codemirror` and the texts of `connect()` in a whole application.
import { connect } from "hearsay";
import { show, tell } from "./editor.js";
import { $ } from "./elements.js";

const node = connect("."), text = node.text("document");
const { view, comments } = show(text, () => node.name);

const show_saved = () => $("saved").textContent = node.saved ? "Saved" : node.connected ? "Saving…" : node.kept ? "Kept in this browser" : "Not saved";
node.addEventListener("progress", show_saved);
node.addEventListener("lost", show_saved);
node.addEventListener("refused", ({ detail: { message, mark } }) => {
  tell(message);
  if (!mark?.name.startsWith("comment ") || !mark.value) return;
  comments.begin(mark.name.split(" ")[1], mark);
  document.activeElement.value = mark.value;
});
node.addEventListener("found", () => {
  show_saved();
  $("name").placeholder = node.name;
  node.here("");
  text.ready().then(() => text.select(view.state.selection.main.from, view.state.selection.main.to));
});

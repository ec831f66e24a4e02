// SPDX-License-Identifier: BSL-1.0
// Helpers for elements, messages and dialogs.

/** The element with an id, which index.html has. @param {string} id */
export const $ = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Creates an element. Text is inserted as text, never as HTML. @param {string} tag @param {...(Node | string)} children */
export function make(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

/** @param {number} time */
export const date_of = (time) => new Date(time).toLocaleString([], { day: "numeric", month: "short", hour: "numeric", minute: "2-digit" });

const notices = { brief: "", lasting: "" };
const show_notice = () => $("notice").textContent === (notices.brief || notices.lasting) || ($("notice").textContent = notices.brief || notices.lasting);
let alarm = 0;

/** Shows a message for a while. @param {string} message */
export function tell(message) {
  clearTimeout(alarm);
  if (message) alarm = window.setTimeout(() => tell(""), 8000);
  notices.brief = message, show_notice();
}
/** Shows a message until the next call. @param {string} message */
export function warn(message) { notices.lasting = message, show_notice(); }

/** Shows a dialog, and returns the value of the button that has closed it. @param {string} id @returns {Promise<string>} */
export function ask(id) {
  const dialog = /** @type {HTMLDialogElement} */ ($(id));
  dialog.returnValue = "";
  dialog.showModal();
  return new Promise((done) => { dialog.onclose = () => done(dialog.returnValue); });
}

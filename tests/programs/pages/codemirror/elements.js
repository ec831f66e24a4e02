// SPDX-License-Identifier: BSL-1.0
// Helpers for elements.

/** The element with an id, which index.html has. @param {string} id */
export const $ = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** Creates an element. Text is inserted as text, never as HTML. @param {string} tag @param {...(Node | string)} children */
export function make(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

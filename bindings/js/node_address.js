// SPDX-License-Identifier: BSL-1.0
// Where the node of a page answers; see hearsay.js.

// In the copy that a node serves, embed.cmake puts the address of this module here. Other copies can be anywhere, also within a bundle.
const served_at = "/";

/**
 * The path under which a node has `ask` and `events`. It ends in "/hearsay/".
 * @param {string | URL} [url]
 */
export function address_of(url = served_at.replace(/[^/]*$/, "")) {
  const { origin, pathname } = new URL(url, location.href);
  if (origin !== location.origin)
    throw new TypeError(`The node at ${url} is not within the origin of this page, ${location.origin}. Let the server of the page forward a path to it.`);
  return pathname.replace(/(\/hearsay)?\/?$/, "/hearsay/");
}

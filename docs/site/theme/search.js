// SPDX-License-Identifier: BSL-1.0
// Lists the sections that contain all words of the query. finish.py writes the sections.
"use strict";

const most = 100;  // results shown
const parts = { "api/c/": "C", "api/python/": "Python", "api/js/": "JavaScript", "api/": "C++" };  // by the start of an address
const field = /** @type {HTMLInputElement} */ (document.querySelector("input[name=q]"));

/** @typedef {{ url: string, page: string, heading: string, text: string }} Section */
/** @type {Section[]} */
const all = Reflect.get(globalThis, "sections");

/** @param {string} tag @param {(Node | string)[]} children */
function make(tag, ...children) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

/**
 * Returns 0 if a word is missing. A heading that is the word counts most, then a heading with the word, then the text.
 * @param {Section} section
 * @param {{ word: string, pattern: RegExp }[]} words
 */
function score({ url, page, heading, text }, words) {
  const name = heading.replace(/\(\).*|<.*/, "").split(/::|\.(?=\w)/).at(-1)?.toLowerCase();
  const points = words.map(({ word, pattern }) => {
    const count = (/** @type {string} */ where) => where.match(pattern)?.length ?? 0;
    const own = (name === word ? 20 : 0) + (count(heading) ? 10 : 0) + Math.min(count(text), 8);
    return own + (count(page) ? 0.5 : 0);
  });
  if (points.includes(0) || points.every((each) => each < 1)) return 0;
  const weight = url.startsWith("api/") ? (heading === page ? 1 : 0.7) : url.startsWith("CHANGELOG") ? 0.3 : 1;
  const repeats = /\[(?!1\/)\d+\/\d+\]/.test(heading);  // the further overloads of a function in C++ would hide the other languages
  return (repeats ? 0.5 : 1) * weight * points.reduce((sum, each) => sum + each);
}

/** @param {Section} section @param {RegExp} pattern */
function result({ url, page, heading, text }, pattern) {
  const marked = (/** @type {string} */ words) => words.split(pattern).map((part, i) => i % 2 ? make("mark", part) : part);
  const from = text.lastIndexOf(" ", text.search(pattern) - 80) + 1;
  const excerpt = (from ? "… " : "") + text.slice(from, from + 240) + (from + 240 < text.length ? " …" : "");
  const link = Object.assign(make("a", ...marked(heading === page ? page : `${page} › ${heading}`)), { href: url });
  const part = Object.entries(parts).find(([start]) => url.startsWith(start))?.[1] ?? "Manual";
  return make("li", link, make("small", part), make("p", ...marked(excerpt)));
}

function search() {
  // A word matches at the start of a word or after an underscore, so that "ttl" finds "default_ttl", but not "little".
  const source = (/** @type {string} */ word) => "(?<![a-z])" + word.replace(/[^\w]/g, "\\$&");
  const words = (field.value.toLowerCase().match(/[^\s:()"]+/g) ?? []).map((word) => ({ word, pattern: new RegExp(source(word), "gi") }));
  const found = all.map((section) => ({ ...section, score: score(section, words) }))
    .filter((each) => each.score > 0).sort((a, b) => b.score - a.score);
  const any = new RegExp(`(${words.map(({ word }) => source(word)).join("|")})`, "i");
  document.getElementById("results")?.replaceChildren(...found.slice(0, most).map((each) => result(each, any)));
  const count = `${found.length} ${found.length === 1 ? "result" : "results"}${found.length > most ? `; these are the first ${most}` : ""}.`;
  document.getElementById("count")?.replaceChildren(words.length ? count : "Type a word of the manual, or a name of the API.");
}

field.value = new URLSearchParams(location.search).get("q") ?? "";
field.addEventListener("input", () => {
  history.replaceState(null, "", "?" + new URLSearchParams({ q: field.value }));  // so that the back button returns to these results
  search();
});
field.focus();
search();

// SPDX-License-Identifier: BSL-1.0
// @ts-nocheck
//
// Prints the table of bench/peers/run_document from the lines on standard input.
import { readFileSync } from "node:fs";

const lines = readFileSync(0, "utf8").trim().split("\n").map((line) => JSON.parse(line));
const peers = [...new Set(lines.map((each) => each.peer))];
const rows = {
  write: "write a leaf, with its encoded delta, ns",
  merge: "decode and merge that delta, ns",
  memory: "memory for each value, bytes",
  move: "move an item of a tree, with its encoded delta, ns",
  growth: "growth after a million overwrites, bytes",
  erased_elements: "what remains of an erased element, bytes",
  erased_items: "what remains of an erased item, bytes",
  patch: "the patch for one leaf in a list, in merges",
};
const value = (peer, row) => lines.find((each) => each.peer === peer && each.row === row)?.value;
const shown = (number) => (Number.isFinite(number) ? number.toFixed(Math.abs(number) < 100 ? 1 : 0) : "");

console.log(`| | ${peers.join(" | ")} | best peer / hearsay | hearsay with ten times the values, for each |\n${"|---".repeat(peers.length + 3)}|`);
for (const [row, title] of Object.entries(rows)) {
  const [own, ...others] = peers.map((peer) => value(peer, row));
  const best = Math.min(...others.filter(Number.isFinite));
  console.log(`| ${title} | ${[own, ...others, best / own, value("hearsay", `${row}_large`)].map(shown).join(" | ")} |`);
}

// SPDX-License-Identifier: BSL-1.0
// How a text with marks holds the nodes of ProseMirror. docs/reference/rich-text.md specifies this form.

/**
 * @typedef {import("prosemirror-model").Node} Node
 * @typedef {import("prosemirror-model").NodeType} NodeType
 * @typedef {ReadonlyMap<string, string>} Marks those of one unit of the text, by name
 * @typedef {{ value: string, marks: Marks[] }} Flat A part of the text. Neighbouring units share their Map.
 * @typedef {{ type: string, attrs: string[][], starts: boolean }} Container one around a block. Only its first block has the last two
 *
 * @typedef {object} Source The units of a Flat from which a node was read.
 * @property {number} at the first one
 * @property {number} [open] its marker
 * @property {number} [close] the marker at its end
 * @property {number} [from] where the inline content begins
 * @property {number} [to] and ends
 * @property {Set<number>} [hidden] the units between these that the node does not show
 * @property {string} [column] the id of the column of a cell
 *
 * @typedef {object} Token One unit of the text that a document needs.
 * @property {string} unit
 * @property {number} pos in the document
 * @property {Marks} marks
 * @property {number} [raw] the unit of the Flat that it shows. There is none if the reader has made it up
 * @property {Token} [old] the same token before an edit
 * @property {Token} [opener] of the table, row or cell that it closes
 * @property {{ table: number, index: number }} [cell] the position of the table, and the index in the row
 */

export const START = "\x10", END = "\n";  // of a block
export const OPEN = "\x11\x12\x13", CLOSE = "\x14\x15\x16";  // of a table, a row and a cell
export const ATOM = "\ufffc", LINE = "\u2028";
export const ERASED = "@erased";  // a mark
/** @type {Marks} */
export const no_marks = new Map();

export function is_marker(unit = "") {
  const code = unit.charCodeAt(0);
  return code === 0x0a || (code >= 0x10 && code <= 0x16);
}

const roles = ["table", "row", "cell"];
/** 0 for a table, 1 for a row, 2 for a cell, and -1 for all other nodes. @param {NodeType} type */
export const level_of = (type) => roles.indexOf(type.spec.tableRole === "header_cell" ? "cell" : type.spec.tableRole);
/** Whether this is the type of a marker without `@type`. @param {NodeType} type */
export const is_usual = (type) => type.name === "paragraph" || roles.includes(type.spec.tableRole);

/** Throws for a schema with documents that this form cannot hold. @param {import("prosemirror-model").Schema} schema */
export function check_schema(schema) {
  const types = Object.values(schema.nodes), top = schema.topNodeType;
  const holds_blocks = (/** @type {NodeType} */ type) => !type.isLeaf && !type.inlineContent;
  const takes_any_order = (/** @type {NodeType} */ { contentMatch: first }) => first.validEnd &&
    Array.from({ length: first.edgeCount }, (_, index) => first.edge(index).next).every((next) => next.validEnd && next.edgeCount === first.edgeCount);
  for (const type of types) {
    const reason = type === top && !holds_blocks(type) ? "it is the top node, and holds no blocks. Put a paragraph into it"
      : type === top && Object.keys(type.spec.attrs ?? {}).length !== 0 ? "it is the top node, and has attributes. Keep these in a document of the space"
      : type === top && !types.some((each) => each.isTextblock && !each.hasRequiredAttrs()) ? "it has no textblock without required attributes. Add a paragraph"
      : type.isInline && !type.isLeaf ? "it is inline, and has content. Make it a mark, or keep its content in an attribute"
      : type.isTextblock && !takes_any_order(type) ? "it does not take inline content in any number and order. Use content such as 'inline*'"
      : holds_blocks(type) && Object.values(schema.marks).some((mark) => type.allowsMarkType(mark)) ? "it allows marks on blocks. Use attributes instead"
      : level_of(type) >= 0 && !roles.every((role) => types.some((each) => each.spec.tableRole === role)) ? "a table needs the roles table, row and cell"
      : undefined;
    if (reason) throw new TypeError(`hearsay cannot share the node '${type.name}': ${reason}`);
  }
  const spaced = Object.keys(schema.marks).find((name) => /^@| /.test(name));
  if (spaced) throw new TypeError(`hearsay cannot share the mark '${spaced}': its name has a space, or begins with @. Rename it`);
}

/**
 * @param {string} value
 * @param {readonly { from: number, to: number, name: string, value?: string }[]} spans
 * @param {number} offset the position of `value` in the text
 * @returns {Flat}
 */
export function flat_of(value, spans, offset = 0) {
  const ends = spans.flatMap((span) => [{ at: span.from - offset, span, opens: 1 }, { at: span.to - offset, span, opens: 0 }]);
  const marks = new Array(value.length).fill(no_marks), open = new Map();
  ends.sort((a, b) => a.at - b.at || a.opens - b.opens).forEach(({ at, span, opens }, index) => {
    opens ? open.set(span.name, span.value ?? "") : open.delete(span.name);
    if (open.size !== 0 && ends[index + 1].at > at) marks.fill(new Map(open), at, ends[index + 1].at);
  });
  return { value, marks };
}

/** The same for a version, whose positions count code points. @param {import("./replica.js").Version} version */
export function flat_of_version({ value, marks }) {
  const units = [0];
  for (const character of value) units.push(units[units.length - 1] + character.length);
  const spans = marks.map((each) => ({ ...each, from: units[each.position], to: units[each.position + each.count] }));
  const wrong = spans.find(({ from, to }) => !(from <= to));
  if (wrong) throw new RangeError(`the mark '${wrong.name}' has no position and count within its version, which has ${units.length - 1} code points`);
  return flat_of(value, spans.filter(({ from, to }) => from < to));
}

/** The attributes that differ from their defaults, as JSON. @param {Node | import("prosemirror-model").Mark} of */
const unusual = ({ type, attrs }) => Object.keys(attrs).sort().map((key) => [key, JSON.stringify(attrs[key])])
  .filter(([key, json]) => json !== undefined && json !== JSON.stringify(type.spec.attrs?.[key].default));

/** What precedes the name of an attribute of a container. It does not change when a list is indented. @type {(types: unknown[], index: number) => string} */
export function prefix_of(types, index) {
  const within = types.slice(index + 1).filter((each) => each === types[index]).length;
  return within === 0 ? `@${types[index]}.` : `@${types[index]} ${within}.`;
}

/** The marks that name a node and hold its attributes. @param {Node} node */
function marks_for(node) {
  const all = new Map(unusual(node).map(([key, json]) => [`@.${key}`, json]));
  return is_usual(node.type) ? all : all.set("@type", node.type.name);
}

/** @type {(block: Node, start: number, source?: Source, all?: Token[]) => Token[]} */
export function inline_tokens(block, start, source, all = []) {
  let raw = source?.from;
  block.forEach((child, offset) => {
    const marks = child.isText ? new Map() : marks_for(child);
    for (const mark of child.marks) {
      const attrs = unusual(mark), json = attrs.length === 0 ? "" : `{${attrs.map(([key, value]) => `${JSON.stringify(key)}:${value}`)}}`;
      mark.type.excludes(mark.type) ? marks.set(mark.type.name, json) : marks.set(`${mark.type.name} ${json}`.trim(), "");
    }
    // eslint-disable-next-line no-control-regex
    const units = child.text?.replace(/[\x10-\x16\ufffc\p{Surrogate}]/gu, "\ufffd").replaceAll("\n", LINE) ?? ATOM;
    for (let index = 0; index < units.length; ++index) {
      while (raw !== undefined && source?.hidden?.has(raw)) ++raw;
      all.push({ unit: units[index], pos: start + offset + index, marks, raw: raw === undefined ? raw : raw++ });
    }
  });
  return all;
}

/**
 * The tokens for the children of a document from the index `first` up to `end`.
 * @type {(doc: Node, first: number, end: number, sources?: Map<Node, Source>) => Token[]}
 */
export function tokens_of(doc, first, end, sources) {
  /** @type {Token[]} */
  const all = [];
  /** @type {(parent: Node, start: number, path: Container[], table: number) => void} */
  const walk = (parent, start, path, table) => parent.forEach((node, offset, index) => {
    if (parent === doc && (index < first || index >= end)) return;
    const pos = start + offset, level = level_of(node.type), source = sources?.get(node);
    if (index === 1) path = path.map(({ type }) => ({ type, attrs: [], starts: false }));
    if (level < 0 && !node.isTextblock && node.childCount !== 0) {
      const starts = parent.type.contentMatch.edgeCount === 1 || parent.maybeChild(index - 1)?.type === node.type;
      return walk(node, pos + 1, [...path, { type: node.type.name, attrs: unusual(node), starts }], table);
    }
    const marks = marks_for(node), last = pos + node.nodeSize - 1;
    if (path.length !== 0) marks.set("@in", JSON.stringify(path.map(({ type, starts }) => (starts ? { type, starts: 1 } : { type }))));
    path.forEach(({ attrs }, depth) => attrs.forEach(([key, json]) => marks.set(prefix_of(path.map(({ type }) => type), depth) + key, json)));
    if (source?.column !== undefined) marks.set("@column", source.column);
    const opener = { unit: OPEN[level] ?? START, pos, marks, raw: source?.open, cell: level === 2 ? { table, index } : undefined };
    all.push(opener);
    if (level >= 0) walk(node, pos + 1, [], level === 0 ? pos : table), all.push({ unit: CLOSE[level], pos: last, marks: no_marks, raw: source?.close, opener });
    if (node.isTextblock) inline_tokens(node, pos + 1, source, all).push({ unit: END, pos: last, marks: no_marks, raw: source?.close });
  });
  return walk(doc, 0, [], 0), all;
}

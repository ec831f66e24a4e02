// SPDX-License-Identifier: BSL-1.0
// Reads valid nodes of a schema from any text. Whatever others have written goes through the schema: the reader hides what that forbids, and fills
// in what it requires. The text stays as it is.
import { Fragment, Mark } from "prosemirror-model";
import { ATOM, CLOSE, END, ERASED, LINE, OPEN, START, is_marker, is_usual, level_of, no_marks, prefix_of } from "./prosemirror_form.js";

/**
 * @typedef {import("prosemirror-model").Node} Node
 * @typedef {import("prosemirror-model").NodeType} NodeType
 * @typedef {import("./prosemirror_form.js").Source} Source
 * @typedef {{ type: NodeType, prefix: string, starts: boolean }[]} Path the containers around a block, from the outside in
 * @typedef {{ node: Node, path: Path, at: number }} Leaf
 * @typedef {{ from: number, to: number, at?: number, open?: number, close?: number }} Frame The content of a table, a row or a cell, the unit with
 *   its marks, and those of its markers that enclose all of the content
 */

const most_depth = 32;  // of the containers around a block, and of tables within tables
const most_filled = 256;  // columns of a table with merged cells

/** @template T @param {() => T} make */
function attempt(make) {
  try {
    return make();
  } catch {
    return undefined;
  }
}

/**
 * Makes a node or a mark. An attribute that the schema refuses gets its default.
 * @template T @param {{ spec: { attrs?: Record<string, object> } }} type @param {any} attrs @param {(attrs: object) => T} make
 */
function with_valid({ spec }, attrs, make) {
  const given = Object.keys(spec.attrs ?? {}).filter((key) => Object.hasOwn(attrs ?? {}, key));
  const made_with = (/** @type {string[]} */ keys) => attempt(() => make(Object.assign(Object.create(null), Object.fromEntries(keys.map((key) => [key, attrs[key]])))));
  const required = () => given.filter((key) => !Object.hasOwn(spec.attrs?.[key] ?? {}, "default"));
  return made_with(given) ?? made_with(given.filter((key) => made_with([...required(), key])));
}

const is_container = (/** @type {NodeType} */ type) => type.isBlock && !type.isTextblock && !type.isLeaf && level_of(type) < 0 && type !== type.schema.topNodeType;

export class Reader {
  /** @type {Map<Node, Source>} */
  sources = new Map();
  /** False if the markers of tables do not nest properly. A part of the text may then read differently by itself. */
  regular = true;
  #schema; #value; #marks;
  /** @type {Map<number, number>} the end for each opening marker */
  #partners = new Map();
  /** @type {Map<string, any>} most blocks and marks are like earlier ones */
  #known = new Map();

  /** @param {import("prosemirror-model").Schema} schema @param {import("./prosemirror_form.js").Flat} flat */
  constructor(schema, { value, marks }) {
    const open = /** @type {number[]} */ ([]), parts = [];
    /** What somebody has typed in an erased cell becomes a marker without a partner, which nothing shows. @type {(from: number, to: number) => string} */
    const shown = (from, to) => {
      const is_in_cell = open.length % 3 === 0 && open.length !== 0 && open.every((at, depth) => value[at] === OPEN[depth % 3]), part = value.slice(from, to);
      if (is_in_cell || !marks.slice(from, to).some((each) => each.has(ERASED))) return part;
      return part.replace(/[^]/g, (unit, offset) => (marks[from + offset].has(ERASED) ? CLOSE[2] : unit));
    };
    let next = 0;
    // eslint-disable-next-line no-control-regex
    for (const { 0: unit, index } of value.matchAll(/[\x11-\x16]/g)) {
      parts.push(shown(next, index), unit), next = index + 1;
      const opens = OPEN.includes(unit), found = opens ? -1 : open.findLastIndex((at) => value[at] === OPEN[CLOSE.indexOf(unit)]);
      this.regular &&= opens ? unit === OPEN[open.length % 3] : found >= 0 && found === open.length - 1;
      if (opens && open.length < 3 * most_depth) open.push(index);
      // A row or a cell that has lost its closing marker ends with what is around it.
      for (const [depth, at] of found >= 0 ? open.splice(found).entries() : []) if (depth === 0 || value[at] !== OPEN[0]) this.#partners.set(at, index);
    }
    this.regular &&= open.length === 0;
    this.#schema = schema, this.#value = parts.join("") + shown(next, value.length), this.#marks = marks;
  }

  /** The blocks at the top, which need not fit into the top node. */
  blocks() { return this.#blocks(0, this.#value.length); }

  /** The whole document. @param {Node[]} blocks */
  document(blocks = this.blocks()) {
    const top = this.#schema.topNodeType;
    return this.#fit(top.create(), blocks) ?? top.createAndFill() ?? top.create();
  }

  /** Fills a textblock. @param {Node} empty @param {Source} source */
  textblock(empty, { at, open, close, from = at, to = at }) {
    const value = this.#value, marks = this.#marks, { type } = empty, nodes = [], hidden = new Set();
    const is_plain = (/** @type {number} */ index) => value[index] !== ATOM && !is_marker(value[index]);
    for (let first = from, end = from + 1; first < to; first = end++) {
      while (is_plain(first) && end < to && marks[end] === marks[first] && is_plain(end)) ++end;
      const node = is_plain(first) ? this.#schema.text(value.slice(first, end).replaceAll(LINE, "\n"))
        : value[first] === ATOM ? this.#named(first, (each) => each.isInline && !each.isText) : undefined;
      if (node && type.contentMatch.matchType(node.type)) nodes.push(node.mark(this.#formats(marks[first], type)));
      else for (let index = first; index < end; ++index) hidden.add(index);
    }
    return this.#from(type.create(empty.attrs, nodes), { at, open, close, from, to, hidden });
  }

  /** @type {(node: Node, source: Source) => Node} */
  #from(node, source) { return this.sources.set(node, source), node; }

  /** @template T @param {string} key @param {() => T} make @returns {T} */
  #once(key, make) { return this.#known.has(key) ? this.#known.get(key) : this.#known.set(key, make()).get(key); }

  /** A node without content. @type {(name: any, attrs: unknown) => Node | undefined} */
  #empty(name, attrs) {
    const type = typeof name === "string" && this.#schema.nodes[name];
    return type && !type.isText ? with_valid(type, attrs, (valid) => this.#schema.nodeFromJSON({ type: name, attrs: valid })) : undefined;
  }

  /** The attributes in the marks of a unit. @type {(at: number | undefined, prefix: string) => object} */
  #attributes(at, prefix) {
    const all = Object.create(null);
    for (const [name, json] of at === undefined ? [] : this.#marks[at]) if (name.startsWith(prefix)) all[name.slice(prefix.length)] = attempt(() => JSON.parse(json));
    return all;
  }

  /** The node that the marks of a unit name, or else the usual one. @type {(at: number | undefined, fits: (type: NodeType) => boolean) => Node | undefined} */
  #named(at, fits) {
    const attrs = this.#attributes(at, "@."), name = at === undefined ? at : this.#marks[at].get("@type"), named = this.#empty(name, attrs);
    if (named && fits(named.type)) return named;
    const types = Object.values(this.#schema.nodes).filter(fits), usual = types.find(is_usual) ?? types.find((each) => each.isTextblock && !each.hasRequiredAttrs());
    return usual && this.#empty(usual.name, name === undefined ? attrs : {});
  }

  /** @param {import("./prosemirror_form.js").Marks} marks @param {NodeType} parent */
  #formats(marks, parent) {
    let all = Mark.none;
    for (const name of marks.size === 0 ? [] : [...marks.keys()].sort()) {
      const [head] = name.split(" ", 1), type = this.#schema.marks[head], given = marks.get(name) || name.slice(head.length + 1);
      const mark = type && parent.allowsMarkType(type) && this.#once(`${head} ${given}`, () => {
        const json = attempt(() => JSON.parse(given || "{}")), [first] = Object.keys(type.spec.attrs ?? {});
        return with_valid(type, json && typeof json === "object" ? json : { [first]: given }, (attrs) => this.#schema.markFromJSON({ type: head, attrs }));
      });
      if (mark) all = mark.addToSet(all);
    }
    return all;
  }

  /** @param {number | undefined} at the marker of a block @returns {Path} */
  #path(at) {
    const json = at !== undefined && this.#marks[at].get("@in");
    return !json ? [] : this.#once(`@in ${json}`, () => {
      const given = [attempt(() => JSON.parse(json))].flat().slice(0, most_depth), names = given.map((each) => each?.type);
      return names.flatMap((name, depth) => {
        const type = typeof name === "string" && this.#schema.nodes[name];
        return type && is_container(type) ? { type, prefix: prefix_of(names, depth), starts: Boolean(given[depth].starts) } : [];
      });
    });
  }

  /**
   * Fills a node with blocks. One that does not fit becomes the expected textblock, gets what has to precede or to wrap it, or is unwrapped.
   * @type {(empty: Node, children: Node[]) => Node | undefined}
   */
  #fit({ type, attrs }, children) {
    let match = type.contentMatch;
    const done = /** @type {Node[]} */ ([]), add = (/** @type {Node} */ node) => (done.push(node), match = match.matchType(node.type) ?? match);
    const place = (/** @type {Node} */ node) => {
      if (match.matchType(node.type)) return add(node);
      const source = this.sources.get(node), expected = match.defaultType;
      if (source && node.isTextblock && expected?.isTextblock) return add(this.textblock(expected.create(), source));
      const before = match.fillBefore(Fragment.from(node));
      if (before) return before.forEach(add), add(node);
      const wrapped = match.findWrapping(node.type)?.reduceRight((/** @type {Node | null} */ inner, outer) => inner && outer.createAndFill(null, inner), node);
      return wrapped ? add(wrapped) : node.isTextblock || node.forEach(place);
    };
    children.forEach(place);
    const rest = match.fillBefore(Fragment.empty, true);
    return rest ? type.create(attrs, Fragment.from(done).append(rest)) : undefined;
  }

  /** Puts neighbouring blocks into their containers. @type {(leaves: Leaf[], depth: number) => Node[]} */
  #nest(leaves, depth) {
    const nodes = [];
    for (let first = 0, end = 1; first < leaves.length; first = end++) {
      const { node, path: { [depth]: outer }, at } = leaves[first];
      while (outer && leaves[end]?.path[depth]?.type === outer.type && !leaves[end].path[depth].starts) ++end;
      const inner = outer ? this.#nest(leaves.slice(first, end), depth + 1) : [node];
      const empty = outer && this.#empty(outer.type.name, this.#attributes(at, outer.prefix)), filled = empty && this.#fit(empty, inner);
      for (const each of filled ? [this.#from(filled, { at })] : inner) nodes.push(each);
    }
    return nodes;
  }

  /** @type {(start: number, end: number) => Node[]} */
  #blocks(start, end) {
    const value = this.#value, leaves = [], has_tables = Object.values(this.#schema.nodes).some((each) => level_of(each) === 0);
    const opens_table = (/** @type {number} */ at) => value[at] === OPEN[0] && has_tables && this.#partners.has(at);
    for (let at = start, next = start; at < end; at = next) {
      const open = value[at] === START || opens_table(at) ? at : undefined, from = open === undefined ? at : at + 1;
      const empty = this.#named(open, (each) => each.isBlock && level_of(each) < 0 && each !== this.#schema.topNodeType);
      let node;
      if (opens_table(at) || !empty?.isTextblock) {
        node = opens_table(at) ? this.#table(at) : empty && this.#fit(empty, []);
        if (node && !opens_table(at)) this.#from(node, { at, open });
        next = (opens_table(at) && this.#partners.get(at) || at) + 1;
      } else {
        let to = from, has_content = false;
        for (; to < end && value[to] !== START && value[to] !== END && !opens_table(to); ++to) has_content ||= !is_marker(value[to]);
        const close = to < end && value[to] === END ? to : undefined;
        if (open !== undefined || has_content) node = this.textblock(empty, { at, open, close, from, to });
        next = close === undefined ? to : to + 1;
      }
      if (node) leaves.push({ node, path: this.#path(open), at });
    }
    return this.#nest(leaves, 0);
  }

  /** The part of the text that belongs to an opening marker, within `limit`. @type {(at: number, limit: number) => Frame} */
  #frame_at(at, limit) {
    const to = Math.min(this.#partners.get(at) ?? at, limit);
    return { at, open: at, from: at + 1, to, close: this.#value[to] === CLOSE[OPEN.indexOf(this.#value[at])] ? to : undefined };
  }

  /**
   * The rows of a table, or the cells of a row. Somebody can have typed between these, in a cell that another person has merged or moved.
   * Such words join a cell beside them, since a further cell would push the others under the wrong headings.
   * @type {(outer: Frame, level: number) => Frame[]}
   */
  #within({ from, to }, level) {
    const value = this.#value, found = /** @type {Frame[]} */ ([]);
    for (let gap = from; gap < to;) {
      let at = gap;
      while (at < to && !(value[at] === OPEN[level] && this.#partners.has(at))) at = Math.min((value[at] === OPEN[0] && this.#partners.get(at) || at) + 1, to);
      const last = found.at(-1), next = at < to ? this.#frame_at(at, to) : undefined;
      if (![...value.slice(gap, at)].every(is_marker)) {
        if (level === 2 && last) last.to = at, last.close = undefined;
        else if (level === 2 && next) next.from = gap, next.open = undefined;
        else found.push({ from: gap, to: at });
      }
      if (next) found.push(next);
      gap = (next?.to ?? to) + 1;
    }
    return found;
  }

  /** A table, a row or a cell. A missing cell has no frame, and a doubled one has several. @type {(level: number, frames: Frame[], children: (Node | undefined)[], column?: string) => Node | undefined} */
  #framed(level, frames, children, column) {
    const { at, open, from } = frames[0] ?? {}, empty = this.#named(at, (each) => level_of(each) === level);
    const node = empty && this.#fit(empty, children.filter((each) => each !== undefined));
    return node && this.#from(node, { at: open ?? from, open, close: frames.at(-1)?.close, column });
  }

  /**
   * Makes a rectangle of rows with merged cells: it cuts cells that overlap or reach beyond the last row, and fills up short rows.
   * Each editor would do that by itself, and all these repairs would arrive.
   * @param {(Node | undefined)[][]} grid
   */
  #square(grid) {
    const free_from = /** @type {number[]} */ ([]);  // for each column, the first row in which no cell covers it
    const widths = grid.map((cells, row) => {
      let column = 0;
      cells.forEach((cell, index) => {
        while (free_from[column] > row) ++column;
        const { colspan: across = 1, rowspan: down = 1 } = cell?.attrs ?? {}, source = cell && this.sources.get(cell);
        const rowspan = column < most_filled && down > 1 ? Math.min(Math.floor(down), grid.length - row) : 1;
        let colspan = 0;
        do free_from[column++] = row + rowspan; while (++colspan < across && column < most_filled && !(free_from[column] > row));
        if (source && (colspan !== across || rowspan !== down)) cells[index] = this.#from(cell.type.create({ ...cell.attrs, colspan, rowspan }, cell.content), source);
      });
      return free_from.filter((each) => each > row).length;
    });
    grid.forEach((cells, row) => { for (let count = widths[row]; count < Math.min(free_from.length, most_filled); ++count) cells.push(this.#framed(2, [], [])); });
  }

  /** Aligns the cells by the ids of their columns, unless some are merged. @param {number} start */
  #table(start) {
    const marks_of = (/** @type {Frame} */ { at }) => (at === undefined ? no_marks : this.#marks[at]);
    const whole = this.#frame_at(start, Infinity), columns = /** @type {string[]} */ ([]);
    const rows = this.#within(whole, 1).map((row) => {
      const cells = this.#within(row, 2), by_column = /** @type {Map<string, Frame[]>} */ (new Map());
      let last = -1;
      cells.forEach((frame, index) => {
        if (frame.at === undefined) return;  // it is the only one in its row, and goes to the first column
        let id = marks_of(frame).get("@column") || `${index}`;
        while (columns.includes(id) && columns.indexOf(id) < last) id += "+";  // the rows disagree about the order
        columns.includes(id) ? last = columns.indexOf(id) : columns.splice(++last, 0, id);
        by_column.set(id, [...by_column.get(id) ?? [], frame]);
      });
      return { row, cells, by_column };
    });
    /** @type {(frames: Frame[], column?: string) => Node | undefined} */
    const cell = (frames, column) => this.#framed(2, frames, frames.flatMap(({ from, to }) => this.#blocks(from, to)), column);
    const merged = rows.some(({ cells }) => cells.map(marks_of).some((each) => each.has("@.colspan") || each.has("@.rowspan")));
    if (columns.length === 0 && rows.some(({ cells }) => cells.length !== 0)) columns.push("0");
    const grid = rows.map(({ cells, by_column }) => (merged ? cells.map((frame) => cell([frame], marks_of(frame).get("@column")))
      : columns.map((id, index) => cell(by_column.get(id) ?? (by_column.size === 0 && index === 0 ? cells : []), id))));
    if (merged) this.#square(grid);
    return columns.length === 0 ? undefined : this.#framed(0, [whole], rows.map(({ row }, index) => this.#framed(1, [row], grid[index])));
  }
}

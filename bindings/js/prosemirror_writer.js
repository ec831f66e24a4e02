// SPDX-License-Identifier: BSL-1.0
// Writes the change of a document to its text. It writes only what the user has changed, so that what this schema hides stays for other schemas.
// The repairs of the reader are written only if the text would otherwise not read as the new document.
import { ATOM, END, ERASED, OPEN, START, flat_of, inline_tokens, is_marker, no_marks, tokens_of } from "./prosemirror_form.js";
import { Reader } from "./prosemirror_reader.js";

/**
 * @typedef {import("prosemirror-model").Node} Node
 * @typedef {import("./replica.js").Text} Text
 * @typedef {import("./prosemirror_form.js").Flat} Flat
 * @typedef {import("./prosemirror_form.js").Marks} Marks
 * @typedef {import("./prosemirror_form.js").Token} Token
 * @typedef {import("./prosemirror_alignment.js").Align} Align
 * @typedef {Flat & { raws: (number | undefined)[] }} Plan What a part of the text is to become. `raws` has the old index of each unit that stays.
 */

const most_mark_bytes = 60_000;

/** @type {(text: Text, from: number, to: number) => Flat} */
export const part_of = (text, from, to) => flat_of(text.value.slice(from, to), text.marks_in(from, to), from);

/** @type {(stored: Marks, shown: Marks, wanted: Marks) => Marks} */
function with_changes(stored, shown, wanted) {
  const all = new Map(stored);
  for (const name of shown.keys()) if (!wanted.has(name)) all.delete(name);
  for (const [name, value] of wanted) if (shown.get(name) !== value) all.set(name, value);
  return all;
}

/** What the reader has made up or hidden changes only where `repairs` holds. @type {(flat: Flat, olds: Token[], news: Token[], repairs: (pos: number) => boolean) => Plan} */
function plan(flat, olds, news, repairs) {
  const shown = new Uint8Array(flat.value.length), units = /** @type {string[]} */ ([]), marks = /** @type {Marks[]} */ ([]), raws = /** @type {Plan["raws"]} */ ([]);
  for (const { raw } of olds) if (raw !== undefined) shown[raw] = 1;
  /** @type {(unit: string, its: Marks, raw?: number) => void} */
  const add = (unit, its, raw) => { units.push(unit), marks.push(its), raws.push(raw); };
  let next = 0, last = [no_marks, no_marks, no_marks, no_marks];  // the arguments and the result of `with_changes`
  /** Hidden units go only with a neighbour. @type {(end: number, pos: number) => void} */
  const pass = (end, pos) => {
    if (next < end && !shown.subarray(next, end).includes(1) && !repairs(pos)) for (; next < end; ++next) add(flat.value[next], flat.marks[next], next);
    next = end + 1;
  };
  news.forEach(({ unit, pos, marks: wanted, old }, index) => {
    if (old?.raw === undefined) {
      const inside = unit === START ? news[index + 1] : unit === END ? news[index - 1] : undefined;
      if (!old || (inside && !inside.old) || repairs(pos)) add(unit, wanted);
      return;
    }
    const stored = flat.marks[old.raw];
    if (last[0] !== stored || last[1] !== old.marks || last[2] !== wanted) last = [stored, old.marks, wanted, with_changes(stored, old.marks, wanted)];
    pass(old.raw, pos), add(unit, repairs(pos) ? wanted : last[3], old.raw);
  });
  pass(flat.value.length, news.at(-1)?.pos ?? 0);
  return { value: units.join(""), marks, raws };
}

/** A cell keeps the id of its column, and a new one gets that of the cells above and below it. @param {Token[]} news */
function name_columns(news) {
  const ids = new Map(), taken = new Set(), cells = news.flatMap((token) => token.cell ? { token, ...token.cell } : []);
  for (const { token, table, index } of cells) {
    const id = token.old?.marks.get("@column");
    if (id !== undefined && !ids.has(`${table} ${index}`) && !taken.has(`${table} ${id}`)) ids.set(`${table} ${index}`, id), taken.add(`${table} ${id}`);
  }
  for (const { token, table, index } of cells) {
    if (!ids.has(`${table} ${index}`)) ids.set(`${table} ${index}`, Math.random().toString(36).slice(2, 8));
    token.marks = new Map(token.marks).set("@column", ids.get(`${table} ${index}`));
  }
}

/**
 * The units of the rows and cells that a user has erased from a table. There are none if the edit has also added something, or merged cells:
 * it may then have moved their content, and what others type there has to stay visible.
 * @type {(olds: Token[], news: Token[]) => number[][]}
 */
function erased_frames(olds, news) {
  const grows = (/** @type {Token} */ { marks, old }) => ["@.colspan", "@.rowspan"].some((name) => Number(marks.get(name) ?? 1) > Number(old?.marks.get(name) ?? 1));
  if (news.some((token) => !token.old || (token.cell && grows(token)))) return [];
  const kept = new Set(news.map(({ old }) => old)), found = [];
  for (const { opener, raw } of olds) {
    if (opener?.raw === undefined || raw === undefined || kept.has(opener)) continue;
    while (found.length !== 0 && found[found.length - 1][0] > opener.raw) found.pop();
    if (opener.unit !== OPEN[0]) found.push([opener.raw, raw + 1]);
  }
  return found;
}

/** The ids of columns do not count. Unlike `Node.eq`, nor does the order of two comments. @type {(some: Token[], others: Token[]) => boolean} */
function are_equal(some, others) {
  const covers = (/** @type {Marks} */ a, /** @type {Marks} */ b) => [...a].every(([name, value]) => name === "@column" || b.get(name) === value);
  return some.length === others.length && some.every(({ unit, marks }, index) => {
    const other = others[index], is_checked = marks === some[index - 1]?.marks && other.marks === others[index - 1].marks;
    return unit === other.unit && (is_checked || (covers(marks, other.marks) && covers(other.marks, marks)));
  });
}

/** Throws before anything has changed. @param {Plan} wanted */
function check_sizes({ marks }) {
  for (const [name, value] of marks.filter((each, index) => each !== marks[index - 1]).flatMap((each) => [...each])) {
    const bytes = name.length + value.length > most_mark_bytes / 3 ? new TextEncoder().encode(name + value).length : 0;
    if (bytes > most_mark_bytes)
      throw new RangeError(`'${name.slice(0, 40)}' takes ${bytes} bytes, but an attribute can have ${most_mark_bytes}. Upload an image, and insert its address`);
  }
}

/** New units have taken marks from their neighbours. This writes what still differs. @type {(text: Text, at: number, wanted: Plan, schema: Node["type"]["schema"]) => void} */
function write_marks(text, at, { value, marks }, schema) {
  const actual = flat_of(value, text.marks_in(at, at + value.length), at).marks;
  /** @type {Map<string, { from: number, value?: string }>} the differences that reach up to the current unit */
  const open = new Map();
  for (let index = 0, is_letter = false; index <= value.length; ++index) {
    const unit = value[index], follows_letter = is_letter;
    is_letter = unit !== ATOM && !is_marker(unit);
    if (is_letter && follows_letter && marks[index] === marks[index - 1] && actual[index] === actual[index - 1]) continue;
    const [should, is] = [marks[index] ?? no_marks, actual[index] ?? no_marks];
    // A format may pass over markers, as it does when Enter splits a bold word.
    const differs = (/** @type {string} */ name) => should.get(name) !== is.get(name) && (name[0] === "@" || !is_marker(unit));
    for (const [name, { from, value }] of open) {
      if (differs(name) && should.get(name) === value && (name[0] !== "@" || value === undefined)) continue;
      const type = schema.marks[name.split(" ", 1)[0]], grows = type !== undefined && type.spec.inclusive !== false;
      value === undefined ? text.unmark(at + from, at + index, name, { joins: true }) : text.mark(at + from, at + index, name, { value, grows, joins: true });
      open.delete(name);
    }
    for (const name of [...should.keys(), ...is.keys()]) if (differs(name) && !open.has(name)) open.set(name, { from: index, value: should.get(name) });
  }
}

/** @type {(text: Text, at: number, length: number, wanted: Plan, schema: Node["type"]["schema"], erased?: number[][]) => void} */
function carry_out(text, at, length, wanted, schema, erased = []) {
  check_sizes(wanted);
  text.update(() => {
    for (const [from, to] of erased) text.mark(at + from, at + to, ERASED, { joins: true });  // it stays on what others type there meanwhile
    let next = 0, first = 0;  // the next old unit, and the first new one that is not written yet
    [...wanted.raws, length].forEach((raw, index) => {
      if (raw === undefined) return;
      if (first < index || next < raw) text.edit(at + first, raw - next, wanted.value.slice(first, index));
      next = raw + 1, first = index + 1;
    });
    write_marks(text, at, wanted, schema);
  });
}

/**
 * Writes a part of one textblock, whose old content is the text from `at` on.
 * @type {(text: Text, at: number, pos: number, before: Node, after: Node, align: Align) => void}
 */
export function write_inline(text, at, pos, before, after, align) {
  const { schema } = after.type, flat = part_of(text, at, at + before.content.size);
  const olds = inline_tokens(before, pos, { at: 0, from: 0 }), news = inline_tokens(after, pos);
  align(olds, news);
  const wanted = plan(flat, olds, news, () => false), result = new Reader(schema, wanted).textblock(after, { at: 0, to: wanted.value.length });
  const is_right = result.eq(after) || are_equal(inline_tokens(result, pos), news);
  carry_out(text, at, flat.value.length, is_right ? wanted : plan(flat, olds, news, () => true), schema);
}

/**
 * Writes a range of the document's top-level blocks. It skips `first` blocks at the beginning, and `behind` blocks at the end.
 * @param {Text} text
 * @param {{ from: number, to: number, first: number, behind: number, pos: number }} part where they are in the text, and where they begin in the document
 * @param {Node} after
 * @param {Align} align
 * @param {(pos: number) => boolean} is_near whether a position of the new document is in a block that has changed
 */
export function write_blocks(text, { from, to, first, behind, pos }, after, align, is_near) {
  const { schema } = after.type, flat = part_of(text, from, to), news = tokens_of(after, first, after.childCount - behind);
  const tokens_in = (/** @type {Flat} */ content) => {
    const reader = new Reader(schema, content), blocks = reader.blocks();
    const doc = first === 0 && behind === 0 ? reader.document(blocks) : after.type.create(null, after.content.cut(0, pos).append(after.type.create(null, blocks).content));
    return tokens_of(doc, first, doc.childCount, reader.sources);
  };
  const olds = tokens_in(flat);
  align(olds, news), name_columns(news);
  let wanted = plan(flat, olds, news, () => false);
  for (const repairs of [is_near, () => true]) {
    if (are_equal(tokens_in(wanted), news)) break;
    wanted = plan(flat, olds, news, repairs);
  }
  carry_out(text, from, to - from, wanted, schema, erased_frames(olds, news));
}

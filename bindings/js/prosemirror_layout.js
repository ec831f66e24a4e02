// SPDX-License-Identifier: BSL-1.0
// The document that a text holds, and where its blocks are in the text. With that, a change takes time only for its textblock. If it goes beyond one,
// it takes time for the blocks at the top of the document that it touches, such as a list or a table, and for their two neighbours.
import { Fragment, Slice } from "prosemirror-model";
import { ReplaceStep } from "prosemirror-transform";
import { by_steps } from "./prosemirror_alignment.js";
import { Reader } from "./prosemirror_reader.js";
import { part_of, write_blocks, write_inline } from "./prosemirror_writer.js";

/**
 * @typedef {import("prosemirror-model").Node} Node
 * @typedef {import("prosemirror-transform").Transform} Transform
 * @typedef {import("./replica.js").TextChange} TextChange
 * @typedef {import("./prosemirror_alignment.js").Kept} Kept
 * @typedef {{ at: number, removed: number, inserted: number }} Splice
 * @typedef {object} Block A textblock that is in the text.
 * @property {number} pos of its content in the document
 * @property {number} at the same in the text
 * @property {number} size of its content
 * @property {boolean} plain whether it shows each unit of that part of the text
 */

const most_splices = 256;  // more are read as one

/** Makes some blocks or some inline content equal to others, and leaves what they have in common at both ends. @type {(tr: Transform, pos: number, old: Fragment, fresh: Fragment) => void} */
export function replace(tr, pos, old, fresh) {
  const start = old.findDiffStart(fresh), end = old.findDiffEnd(fresh);
  if (start === null || !end) return;
  const overlap = Math.max(start - Math.min(end.a, end.b), 0);
  const narrow = new ReplaceStep(pos + start, pos + end.a + overlap, tr.doc.copy(fresh).slice(start, end.b + overlap));
  const fits = () => {
    try {
      return narrow.apply(tr.doc).doc?.slice(pos, pos + fresh.size).content.eq(fresh);
    } catch {
      return false;
    }
  };
  tr.step((old.firstChild ?? fresh.firstChild)?.isInline || fits() ? narrow : new ReplaceStep(pos, pos + old.size, new Slice(fresh, 0, 0)));
}

/** Joins changes into splices that do not touch, in ascending order. Each applies after those before it. @param {TextChange[]} changes */
function splices_of(changes) {
  /** @type {Splice[]} */
  let all = [];
  for (const { at, removed, inserted } of changes) {
    const is_joined = (/** @type {Splice} */ each) => all.length >= most_splices || (each.at <= at + removed && at <= each.at + each.inserted);
    const joined = all.filter(is_joined), others = all.filter((each) => !is_joined(each));
    const from = Math.min(at, ...joined.map((each) => each.at)), to = Math.max(at + removed, ...joined.map((each) => each.at + each.inserted));
    const grown = joined.reduce((sum, each) => sum + each.inserted - each.removed, 0), later = others.filter((each) => each.at > at);
    for (const each of later) each.at += inserted - removed;
    all = [...others.slice(0, others.length - later.length), { at: from, removed: to - from - grown, inserted: to - from + inserted - removed }, ...later];
  }
  return all;
}

/** How many children are the same at the beginning of two nodes, and at their end. @type {(old: Node, fresh: Node) => [number, number]} */
function common_children(old, fresh) {
  let head = 0, tail = 0;
  const most = Math.min(old.childCount, fresh.childCount);
  while (head < most && old.child(head) === fresh.child(head)) ++head;
  while (head + tail < most && old.child(old.childCount - 1 - tail) === fresh.child(fresh.childCount - 1 - tail)) ++tail;
  return [head, tail];
}

/** The position of a child, or of the end. @type {(parent: Node, index: number) => number} */
function offset_of(parent, index) {
  let sum = 0;
  while (index > 0) sum += parent.child(--index).nodeSize;
  return sum;
}

export class Layout {
  /** @type {Node} */
  doc;
  #text; #schema;
  #length = 0;  // of the text
  /** @type {Block[]} */
  #blocks = [];
  /** @type {number[] | undefined} where each child of the document begins in the text. Nothing if they cannot be read one by one */
  #starts;

  /** @param {import("prosemirror-model").Schema} schema @param {import("./replica.js").Text} text */
  constructor(schema, text) {
    this.#schema = schema, this.#text = text;
    this.doc = this.#read_all();
  }

  /** Whether the text was empty when this layout last followed it. */
  get is_empty() { return this.#length === 0; }

  /** The position in the text, unless the reader has made this place up. @param {number} pos */
  in_text(pos) {
    const block = this.#blocks.findLast((each) => each.pos <= pos);
    return block && pos <= block.pos + block.size ? block.at + pos - block.pos : undefined;
  }
  /** The position in the document. @param {number} at */
  in_document(at) {
    const block = this.#blocks.findLast((each) => each.at <= at) ?? this.#blocks[0];
    return block ? block.pos + Math.max(Math.min(at - block.at, block.size), 0) : 0;
  }

  /** Follows the text. `tr` begins with a document that is equal to `doc`, and gets the steps. @param {TextChange[]} changes @param {Transform} tr */
  follow(changes, tr) {
    for (const splices = splices_of(changes); splices.length !== 0;) {
      if (this.#follow_inline(splices, tr) || this.#follow_blocks(splices, tr)) continue;
      replace(tr, 0, tr.doc.content, this.#read_all().content);
      break;
    }
    this.doc = tr.doc;
  }

  /** The one textblock in which a document differs from `doc`, if only its content does. @param {Node} after */
  edited_textblock(after) {
    let before = this.doc, pos = 0;
    while (!before.isTextblock) {
      const [head, tail] = common_children(before, after);
      if (before.childCount !== after.childCount || head + tail + 1 !== before.childCount) return undefined;
      [pos, before, after] = [pos + offset_of(before, head) + 1, before.child(head), after.child(head)];
      if (!before.sameMarkup(after)) return undefined;
    }
    return { pos, before, after };
  }

  /** Makes the text hold a document, which has kept these ranges of `doc`. @param {Node} after @param {Kept} kept */
  write(after, kept) {
    const edited = this.edited_textblock(after), block = edited && this.#blocks.find((each) => each.pos === edited.pos);
    if (edited && block?.plain && edited.after.content.size !== 0) return this.#write_inline(block, edited.before, edited.after, kept);
    const [head, tail] = common_children(this.doc, after), starts = this.#starts;
    const [first, behind] = starts ? [Math.max(head - 1, 0), Math.max(tail - 1, 0)] : [0, 0];
    const part = { from: this.#start_of(first), to: behind === 0 ? this.#length : this.#start_of(this.doc.childCount - behind), first, behind, pos: offset_of(after, first) };
    const [from, to] = [offset_of(after, head), offset_of(after, after.childCount - tail)];
    write_blocks(this.#text, part, after, by_steps(kept), (pos) => from <= pos && pos <= to);
  }

  /** Leaves out both ends, as far as they have neither other content nor a step. @type {(block: Block, before: Node, after: Node, kept: Kept) => void} */
  #write_inline({ at, pos, size }, before, after, kept) {
    const most = Math.min(size, after.content.size), splits = (/** @type {number} */ offset) => /[\uDC00-\uDFFF]/.test(this.#text.value[at + offset] ?? "");
    let head = Math.max(Math.min(before.content.findDiffStart(after.content) ?? most, kept[0].to - pos), 0);
    let tail = Math.max(Math.min(size - Math.max(before.content.findDiffEnd(after.content)?.a ?? 0, kept[kept.length - 1].from - pos), most - head), 0);
    if (splits(head)) --head;
    if (splits(size - tail)) --tail;
    write_inline(this.#text, at + head, pos + head, before.cut(head, size - tail), after.cut(head, after.content.size - tail), by_steps(kept));
  }

  /** @param {number} index of a child of the document */
  #start_of(index) { return index === 0 ? 0 : this.#starts?.[index] ?? this.#length; }

  /** The textblocks in some blocks that were read. @type {(content: Fragment, reader: Reader, pos: number, at: number) => Block[]} */
  #blocks_in(content, { sources }, pos, at) {
    /** @type {Block[]} */
    const all = [];
    content.descendants((node, offset) => {
      const { from, hidden } = sources.get(node) ?? {};
      if (from !== undefined) all.push({ pos: pos + offset + 1, at: at + from, size: node.content.size, plain: hidden?.size === 0 });
      return !node.isTextblock;
    });
    return all;
  }

  #read_all() {
    this.#length = this.#text.value.length;
    const reader = new Reader(this.#schema, part_of(this.#text, 0, this.#length)), blocks = reader.blocks(), doc = reader.document(blocks);
    const is_unrepaired = doc.childCount === blocks.length && blocks.every((each, index) => each === doc.child(index));
    this.#starts = reader.regular && is_unrepaired ? blocks.map((each) => reader.sources.get(each)?.at ?? 0) : undefined;
    this.#blocks = this.#blocks_in(doc.content, reader, 0, 0);
    return doc;
  }

  /** Moves the blocks and the children from these indexes on. @type {(block: number, child: number, in_document: number, in_text: number) => void} */
  #shift(block, child, in_document, in_text) {
    for (const each of this.#blocks.slice(block)) each.pos += in_document, each.at += in_text;
    for (let index = child; this.#starts && index < this.#starts.length; ++index) this.#starts[index] += in_text;
    this.#length += in_text;
  }

  /** Takes the first splice, if it is within the content of one textblock. @type {(splices: Splice[], tr: Transform) => boolean} */
  #follow_inline(splices, tr) {
    const [{ at, removed, inserted }] = splices, index = this.#blocks.findLastIndex((each) => each.at <= at), block = this.#blocks[index], grown = inserted - removed;
    if (!block?.plain || at + removed > block.at + block.size || block.size + grown === 0) return false;  // a block without a marker ends with its content
    const $block = tr.doc.resolve(block.pos), offset = at - block.at;
    const { content } = new Reader(this.#schema, part_of(this.#text, at, at + inserted)).textblock($block.parent, { at: 0, to: inserted });
    if (content.size !== inserted) return false;
    replace(tr, block.pos + offset, $block.parent.content.cut(offset, offset + removed), content);
    block.size += grown;
    this.#shift(index + 1, $block.index(0) + 1, grown, grown);
    return splices.shift(), true;
  }

  /** Takes the first splices, for whole children of the document. A block can join its neighbour, so these are read, too. @type {(splices: Splice[], tr: Transform) => boolean} */
  #follow_blocks(splices, tr) {
    const starts = this.#starts, { doc } = tr;
    if (!starts) return false;
    const child_at = (/** @type {number} */ at) => Math.max(starts.findLastIndex((each) => each <= at), 0), first = Math.max(child_at(splices[0].at) - 1, 0);
    let count = 0, end = first, grown = 0;
    do {
      const { at, removed, inserted } = splices[count++];
      end = Math.min(child_at(at - grown + removed) + 2, starts.length), grown += inserted - removed;
    } while (splices[count]?.at - grown <= this.#start_of(end));
    const from = this.#start_of(first), reader = new Reader(this.#schema, part_of(this.#text, from, this.#start_of(end) + grown));
    const blocks = reader.blocks(), content = Fragment.from(blocks), [pos, old_end] = [offset_of(doc, first), offset_of(doc, end)];
    if (!reader.regular || blocks.length === 0 || !doc.canReplace(first, end, content)) return false;
    replace(tr, pos, doc.content.cut(pos, old_end), content);
    const [head, tail] = [pos, old_end].map((border) => this.#blocks.findLastIndex((each) => each.pos <= border) + 1);
    this.#shift(tail, end, content.size - (old_end - pos), grown);
    this.#blocks = this.#blocks.slice(0, head).concat(this.#blocks_in(content, reader, pos, from), this.#blocks.slice(tail));
    this.#starts = starts.slice(0, first).concat(blocks.map((each) => from + (reader.sources.get(each)?.at ?? 0)), starts.slice(end));
    return splices.splice(0, count), true;
  }
}

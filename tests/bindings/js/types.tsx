// SPDX-License-Identifier: BSL-1.0
// Uses of the declarations that have to compile, and some that must not. The stage lint checks them.
import { as_atom, as_counter, as_text, type Tree } from "hearsay/replica";

type Json = null | boolean | number | string | Json[] | { [key: string]: Json };
type Card = { title: string; votes?: number; at: [number, number] };

export function insert_any<Value>(tree: Tree<Value>, value: Value): string { return tree.insert("root", value); }
export function insert_json(tree: Tree<Json>, value: Json): string { return tree.insert("root", { value, list: [as_text()] }); }
export function rename(tree: Tree<Card>, item: string): void {
  const card = tree.copy(item);
  card.title = "Tea";
  tree.assign(item, "", card, tree.get(item));
  // @ts-expect-error a copy has the type of the item
  card.title = 1;
}
export function insert_cards(tree: Tree<Card>): void {
  tree.insert("root", { title: as_text("Milk"), votes: as_counter(), at: as_atom([1, 2]) });
  // @ts-expect-error a counter is no string
  tree.insert("root", { title: as_counter(), at: [1, 2] });
  // @ts-expect-error only as_text makes a text
  tree.insert("root", { title: { kind: "text", value: "Milk" }, at: [1, 2] });
}

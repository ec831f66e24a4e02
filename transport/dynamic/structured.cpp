// SPDX-License-Identifier: BSL-1.0
#include "structured.hpp"

#include <fmt/format.h>

#include <optional>
#include <set>
#include <string>

#include "document_operations.hpp"
#include "operation_reader.hpp"

namespace hearsay::dynamic {
namespace {

using nlohmann::json;

std::string id_text(dot id) {
  return id == tree_root ? "root" : id == tree_trash ? "trash" : fmt::format("{}", id);
}

json ids_json(const std::vector<dot>& ids) {
  json all = json::array();
  for (const dot each : ids) all.push_back(id_text(each));
  return all;
}

dot id_in(operation_reader& in, std::string_view name) {
  const std::string& given = in.string(name);
  const auto id = given == "root" ? tree_root : given == "trash" ? tree_trash : parse_dot(given);
  if (!id) in.refuse(name, R"("root", "trash" or the id of an item)");
  return *id;
}

json item_json(const tree<document>& state, dot item) {
  const document_contents* const content = state.get(item);
  if (content == nullptr) return nullptr;
  const auto& store = detail::causal_access::store(state);
  const detail::slot_number slot = store.find(item);
  std::string order;
  for (const std::uint64_t digit :
       detail::digits_of(store.order().place(slot, *store[slot].cell.edge().second)))
    order += fmt::format("{:016x}", digit);
  json made{{"parent", id_text(state.parent(item))},
            {"order", fmt::format("{} {:016x}{:016x}", order, item.by.value, item.counter)}};
  made["value"] = content->get();
  return made;
}

}  // namespace

any_object::outcome carry_out(document& state, replica& me, const json& operation) {
  operation_reader in(kind::document, operation);
  return change_document(state, me, in, in.string("do"));
}

any_object::outcome carry_out(tree<document>& state, replica& me, const json& operation) {
  operation_reader in(kind::tree, operation);
  const std::string& what = in.string("do");
  any_object::outcome result{.existed = true};
  if (in.has("item") && (in.has("path") || in.has("patch") || in.has("operations"))) {
    state.update(me, id_in(in, "item"),
                 [&](document& content) { result = change_document(content, me, in, what); });
  } else if (what == "empty_trash") {
    in.require_no_others();
    state.empty_trash(me);
  } else if (what == "erase") {
    const dot item = id_in(in, "item");
    in.require_no_others();
    state.erase(me, item);
  } else if (what == "move" || what == "insert") {
    const dot parent = id_in(in, "parent"), item = what == "move" ? id_in(in, "item") : state.next_id(me);
    const auto position = in.has("at") ? std::optional(in.size("at")) : std::nullopt;
    json spare;
    const json& value = what == "insert" ? value_in(in, spare) : spare;
    in.require_no_others();
    const auto fill = [&](document& content) { content.set(me, {}, value); };
    what == "move" ? state.move(me, item, parent, position)
                   : state.insert(me, parent, position.value_or(state.count(parent)), fill);
    result = {what == "move", id_text(item)};
  } else {
    in.refuse("do",
              R"("insert", "move", "erase", "empty_trash", or an operation of a document with an "item")");
  }
  return result;
}

json answer(const document& state, const json& question) {
  operation_reader in(kind::document, question);
  return ask_document(state, in, in.string("ask"));
}

json answer(const tree<document>& state, const json& question) {
  operation_reader in(kind::tree, question);
  const std::string& what = in.string("ask");
  if (what == "orphans") return in.require_no_others(), ids_json(state.orphans());
  const dot item = id_in(in, "item");
  if (in.has("path")) {
    if (state.get(item) == nullptr) detail::refuse_missing_item(item);
    return ask_document(*state.get(item), in, what);
  }
  in.require_no_others();
  if (what == "children") return ids_json(state.children(item));
  if (what == "items") return items_below(state, item);
  if (what != "parent")
    in.refuse("ask",
              R"("children", "items", "parent", "orphans", or a question of a document with a "path")");
  return id_text(state.parent(item));
}

json merge_items(tree<document>& copy, const tree<document>& changes) {
  const auto& store = detail::causal_access::store(copy);
  std::set<dot> touched;
  const auto add_yielded = [&] {  // a move of another item can change their parents
    for (const detail::slot_number each : store.order().yielded()) touched.insert(store[each].key);
  };
  const auto add_changed = [&] {
    changes.context().for_each_interval([&](replica_id by, interval within) {
      store.for_each(by, within,
                     [&](interval, const auto& leaf) { return touched.insert(leaf.at->key), true; });
    });
  };
  add_yielded(), add_changed();
  copy.merge(changes);
  add_yielded(), add_changed();
  json values = json::object();
  for (const dot each : touched) values[id_text(each)] = item_json(copy, each);
  return values;
}

json items_below(const tree<document>& state, dot parent) {
  json all = json::array();
  state.walk(parent, [&](dot item, std::size_t) {
    all.push_back({{"id", id_text(item)}, {"parent", id_text(state.parent(item))}});
    all.back()["value"] = state.get(item)->get();
  });
  return all;
}

}  // namespace hearsay::dynamic

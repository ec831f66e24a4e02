// SPDX-License-Identifier: BSL-1.0
#include "structured.hpp"

#include <fmt/format.h>

#include <limits>
#include <optional>
#include <stdexcept>
#include <string>

#include "operation_reader.hpp"

namespace hearsay::dynamic {
namespace {

using nlohmann::json;

std::size_t size_in(operation_reader& in, std::string_view name) {
  return static_cast<std::size_t>(in.number(name, 0));
}

// Reads "value", and wraps the parts that "as" names. Returns it, or a changed copy in `spare`.
const json& value_in(operation_reader& in, json& spare) {
  const json& plain = in.member("value");
  if (!in.has("as")) return plain;
  constexpr std::string_view expected =
      R"(an object such as {"/title": "text"}, with "text", "counter" or "atom" for parts of the value)";
  const json& kinds = in.member("as");
  if (!kinds.is_object()) in.refuse("as", expected);
  if (!detail::nests_within(plain, 2 * detail::most_steps))
    throw std::length_error("document: the value is too deep");
  spare = plain;
  for (auto each = kinds.begin(); each != kinds.end(); ++each) {
    json* part = nullptr;
    try {
      part = &spare.at(json::json_pointer(each.key()));
    } catch (const json::exception&) {
      in.refuse("as", expected);
    }
    if (*each == "text" && part->is_string()) {
      *part = as_text(part->get_ref<const std::string&>());
    } else if (*each == "counter" && part->is_number_integer() &&
               (!part->is_number_unsigned() || part->get<std::int64_t>() >= 0)) {
      *part = as_counter(part->get<std::int64_t>());
    } else if (*each == "atom") {
      *part = as_atom(*part);
    } else {
      throw std::invalid_argument(
          fmt::format("document: {} cannot be written as {}", excerpt(*part), excerpt(*each)));
    }
  }
  return spare;
}

any_object::outcome change_document(document& state, replica& me, operation_reader& in,
                                    const std::string& what) {
  any_object::outcome result{.existed = true};
  if (what == "patch") {
    const json& operations = in.member("patch");
    in.require_no_others();
    state.patch(me, operations);
    return result;
  }
  if (what != "set" && what != "set_default" && what != "insert" && what != "erase" && what != "move" &&
      what != "splice" && what != "add")
    in.refuse("do", R"("set", "set_default", "insert", "erase", "move", "splice", "add" or "patch")");
  const json_path path = in.string("path");
  result.existed = state.contains(path);
  if (what == "erase") {
    in.require_no_others();
    state.erase(me, path);
  } else if (what == "move") {
    const std::size_t to = size_in(in, "to");
    in.require_no_others();
    state.move(me, path, to);
  } else if (what == "splice") {
    const std::size_t at = in.has("at") ? size_in(in, "at") : state.size(path), count = size_in(in, "count");
    const std::string& characters = in.string("text");
    in.require_no_others();
    state.splice(me, path, at, count, characters);
  } else if (what == "add") {
    const std::int64_t amount = in.number("by", std::numeric_limits<std::int64_t>::min());
    in.require_no_others();
    state.increment(me, path, amount);
    result.value = state.find(path).value_or(amount);  // a path that ends with "-" has appended the counter
  } else {
    json spare;
    const json& value = value_in(in, spare);
    in.require_no_others();
    what == "set"      ? state.set(me, path, value)
    : what == "insert" ? state.insert(me, path, value)
                       : state.set_default(me, path, value);
  }
  return result;
}

// Names the texts, counters and atoms in a value, as the member "as" of an operation does.
void add_kinds(const document_contents& state, const std::string& base, const json_path& below,
               const json& value, json& kinds) {
  const json_kind found = state.kind(base + below.str());
  if (found == json_kind::text || found == json_kind::counter) kinds[below.str()] = to_string(found);
  if (found == json_kind::scalar && value.is_structured()) kinds[below.str()] = "atom";
  if (found < json_kind::list) return;
  for (const auto& each : value.items()) add_kinds(state, base, below / each.key(), each.value(), kinds);
}

json ask_document(const document_contents& state, operation_reader& in, const std::string& what) {
  const json_path path = in.string("path");
  in.require_no_others();
  if (what == "value") return state.get(path);
  if (what == "copy") {
    json made{{"as", json::object()}, {"value", nullptr}};
    add_kinds(state, path.str(), {}, made["value"] = state.get(path), made["as"]);
    return made;
  }
  if (what == "size") return state.size(path);
  if (what == "keys") return state.keys(path);
  if (what == "conflicts") return state.conflicts(path);
  if (what != "kind") in.refuse("ask", R"("value", "copy", "kind", "size", "keys" or "conflicts")");
  const json_kind found = state.kind(path);
  json made{{"kind", to_string(found)}};
  if (found > json_kind::scalar) made["path"] = state.stable(path).str();
  if (found != json_kind::absent && found < json_kind::list) made["value"] = state.get(path);
  return made;
}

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

}  // namespace

any_object::outcome carry_out(document& state, replica& me, const json& operation) {
  operation_reader in(kind::document, operation);
  return change_document(state, me, in, in.string("do"));
}

any_object::outcome carry_out(tree<document>& state, replica& me, const json& operation) {
  operation_reader in(kind::tree, operation);
  const std::string& what = in.string("do");
  any_object::outcome result{.existed = true};
  if (in.has("item") && (in.has("path") || in.has("patch"))) {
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
    const auto position = in.has("at") ? std::optional(size_in(in, "at")) : std::nullopt;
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

json items_below(const tree<document>& state, dot parent) {
  json all = json::array();
  state.walk(parent, [&](dot item, std::size_t) {
    all.push_back({{"id", id_text(item)}, {"parent", id_text(state.parent(item))}});
    all.back()["value"] = state.get(item)->get();
  });
  return all;
}

}  // namespace hearsay::dynamic

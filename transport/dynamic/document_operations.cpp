// SPDX-License-Identifier: BSL-1.0
#include "document_operations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <numeric>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include <hearsay/document/detail/element_ids.hpp>
#include <hearsay/document/detail/transaction.hpp>

#include "crdt/document/change.hpp"
#include "seen_path.hpp"

namespace hearsay::dynamic {
namespace {

using nlohmann::json;

json wrapped(const json& value, const json& kind) {
  if (kind == "text" && value.is_string()) return as_text(value.get_ref<const std::string&>());
  if (kind == "counter" && value.is_number_integer() &&
      (!value.is_number_unsigned() || value.get<std::int64_t>() >= 0))
    return as_counter(value.get<std::int64_t>());
  if (kind == "atom") return as_atom(value);
  throw std::invalid_argument(
      fmt::format("document: {} cannot be written as {}", excerpt(value), excerpt(kind)));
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

bool has_kinds(const document_contents& state, operation_reader& in, const char* name) {
  const auto is_kind = [](const json& each) {
    for (int number = 0; each.is_string() && number <= static_cast<int>(json_kind::map); ++number) {
      if (each.get_ref<const std::string&>() == to_string(static_cast<json_kind>(number))) return true;
    }
    return false;
  };
  const json& kinds = in.member(name);
  if (!kinds.is_object() || !std::ranges::all_of(kinds, is_kind))
    in.refuse(name,
              R"(an object such as {"/tasks/t1": "map"}, with kinds as the question "kind" names them)");
  bool all = true;
  for (const auto& each : kinds.items())
    all &= each.value().get_ref<const std::string&>() == to_string(state.kind(each.key()));
  return all;
}

json copy_with_kinds(const document_contents& state, const json_path& path) {
  json made{{"as", json::object()}, {"value", nullptr}};
  add_kinds(state, path.str(), {}, made["value"] = state.get(path), made["as"]);
  return made;
}

json description(const document_contents& state, const json_path& path) {
  const json_kind found = state.kind(path);
  json made{{"kind", to_string(found)}};
  if (found > json_kind::scalar) made["path"] = state.stable(path).str();
  if (found != json_kind::absent && found < json_kind::list) made["value"] = state.get(path);
  return made;
}

json element_at(const document_contents& state, const json_path& list, std::int64_t at) {
  const auto size = static_cast<std::int64_t>(state.size(list));
  if (at < -size || at >= size) return {{"kind", to_string(json_kind::absent)}};
  const auto index = static_cast<std::size_t>(at < 0 ? at + size : at);
  json made = description(state, list / index);
  made["path"] = state.stable(list / index).str();
  return made;
}

// The elements that are not named keep their indexes.
std::vector<std::size_t> order_in(const document& state, const json_path& list, operation_reader& in) {
  constexpr std::string_view expected = "an array of the ids of elements";
  if (!in.member("ids").is_array()) in.refuse("ids", expected);
  std::vector<std::size_t> named, order(state.size(list));
  for (const json& each : in.member("ids")) {
    const auto id = each.is_string() ? parse_dot(each.get_ref<const std::string&>()) : std::nullopt;
    if (!id) in.refuse("ids", expected);
    if (state.contains(list / *id)) named.push_back(state.index(list / *id));
  }
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::vector<std::size_t> places = named;
  std::ranges::sort(places);
  for (std::size_t i = 0; i < named.size(); ++i) order[places[i]] = named[i];
  return order;
}

// Carries out an operation of a patch whose paths have "seen" and "from_seen".
void patch_seen(document& state, replica& me, json operation) {
  const std::string name = operation.at("op");
  const auto follow = [&](const char* path, const char* seen, path_use use) {
    const auto found = operation.contains(seen) ? follow_seen(state, operation.at(path), operation[seen], use)
                                                : json_path(operation.at(path).get<std::string>());
    if (found) operation[path] = found->str();
    return found;
  };
  const auto from =
      name == "move" || name == "copy" ? follow("from", "from_seen", path_use::other) : std::nullopt;
  const auto to = follow("path", "seen",
                         name == "remove"        ? path_use::removal
                         : name == "add" || from ? path_use::insertion
                                                 : path_use::other);
  if (!to) return;
  if (name == "move" && operation.contains("seen") && operation.contains("from_seen")) {
    // A patch counts the indexes of the destination without the element that moves.
    const std::size_t cut = from->str().rfind('/') + 1;
    const std::string list = from->str().substr(0, cut),
                      rest = to->str().substr(std::min(cut, to->str().size()));
    const std::size_t end = rest.find_first_not_of("0123456789");
    if (to->str().starts_with(list) && end != 0 && !rest.empty() &&
        state.kind(list.substr(0, cut - 1)) == json_kind::list && std::stoull(rest) > state.index(*from))
      operation["path"] =
          list + std::to_string(std::stoull(rest) - 1) + rest.substr(std::min(end, rest.size()));
  }
  state.patch(me, json::array({std::move(operation)}));
}

void patch(document& state, replica& me, const json& operations) {
  const auto has_seen = [](const json& each) {
    return (each.contains("seen") || each.contains("from_seen")) && each.value("op", json()).is_string() &&
           each.value("path", json()).is_string() && each.value("from", json("")).is_string();
  };
  if (!operations.is_array() || std::ranges::none_of(operations, has_seen))
    return void(state.patch(me, operations));
  detail::transaction::run(state, me, [&] {
    for (const json& each : operations)
      has_seen(each) ? patch_seen(state, me, each) : void(state.patch(me, json::array({each})));
  });
}

void carry_out_all(document& state, replica& me, operation_reader& in) {
  const json& all = in.member("operations");
  if (!all.is_array()) in.refuse("operations", "an array");
  in.require_no_others();
  detail::transaction::run(state, me, [&] {
    for (const json& each : all) {
      operation_reader one(kind::document, each);
      if (one.string("do") == "all") one.refuse("do", R"(another operation than "all")");
      change_document(state, me, one, one.string("do"));
    }
  });
}

void write(document& state, replica& me, operation_reader& in, const std::string& what,
           const json_path& path) {
  json spare, spare_before;
  const json* value = &value_in(in, spare);
  const bool assigns = what == "set" || what == "assign";
  const json* const before =
      assigns && in.has("before") ? &value_in(in, spare_before, "before", "before_as") : nullptr;
  const bool keeps = what == "set" && in.has("keep") && in.member("keep") == true;
  in.require_no_others();
  if (assigns && before == nullptr && path == json_path() && state.is_bottom())
    return detail::transaction::begin(state, me, *value);
  if (keeps) return detail::set_keeping_kind(state, me, path, *value, before);
  if (what == "set")
    return void(before != nullptr ? state.set(me, path, *before, *value) : state.set(me, path, *value));
  if (what == "assign")
    return void(before != nullptr ? state.assign(me, path, *before, *value) : state.assign(me, path, *value));
  what == "insert" ? state.insert(me, path, *value) : state.set_default(me, path, *value);
}

}  // namespace

const json& value_in(operation_reader& in, json& spare, const char* name, const char* kinds_name) {
  const json& plain = in.member(name);
  if (!in.has(kinds_name)) return plain;
  constexpr std::string_view expected =
      R"(an object such as {"/title": "text"}, with "text", "counter" or "atom" for parts of the value)";
  const json& kinds = in.member(kinds_name);
  if (!kinds.is_object()) in.refuse(kinds_name, expected);
  if (!detail::nests_within(plain, 2 * detail::most_steps))
    throw std::length_error("document: the value is too deep");
  spare = plain;
  for (auto each = kinds.begin(); each != kinds.end(); ++each) {
    json* part = nullptr;
    try {
      part = &spare.at(json::json_pointer(each.key()));
    } catch (const json::exception&) {
      in.refuse(kinds_name, expected);
    }
    *part = wrapped(*part, *each);
  }
  return spare;
}

any_object::outcome change_document(document& state, replica& me, operation_reader& in,
                                    const std::string& what) {
  any_object::outcome result{.existed = true};
  if (what == "all") return carry_out_all(state, me, in), result;
  if (what == "patch") {
    const json& operations = in.member("patch");
    in.require_no_others();
    return patch(state, me, operations), result;
  }
  const bool writes = what == "set" || what == "assign" || what == "set_default" || what == "insert",
             removes = what == "erase" || what == "take";
  if (!writes && !removes && what != "move" && what != "reorder" && what != "splice" && what != "add")
    in.refuse(
        "do",
        R"("set", "assign", "set_default", "insert", "erase", "take", "move", "reorder", "splice", "add", "patch" or "all")");
  const std::string& named = in.string("path");
  if (in.has("only_if") && !has_kinds(state, in, "only_if")) return {.existed = false};
  const path_use use = removes ? path_use::removal : what == "insert" ? path_use::insertion : path_use::other;
  const auto found = in.has("seen") ? follow_seen(state, named, in.member("seen"), use) : json_path(named);
  if (!found) return in.require_no_others(), any_object::outcome{.existed = false};
  const json_path& path = *found;
  result.existed = state.contains(path);
  if (writes) {
    write(state, me, in, what, path);
  } else if (removes) {
    in.require_no_others();
    if (what == "take" && result.existed) result.value = copy_with_kinds(state, path);
    state.erase(me, path);
  } else if (what == "move") {
    const std::size_t to = in.size("to");
    in.require_no_others();
    state.move(me, path, to);
  } else if (what == "reorder") {
    const std::vector<std::size_t> order = order_in(state, path, in);
    in.require_no_others();
    state.reorder(me, path, order);
  } else if (what == "splice") {
    const std::size_t at = in.has("at") ? in.size("at") : state.size(path), count = in.size("count");
    const std::string& characters = in.string("text");
    in.require_no_others();
    state.splice(me, path, at, count, characters);
  } else {
    const std::int64_t amount = in.number("by", std::numeric_limits<std::int64_t>::min());
    in.require_no_others();
    state.increment(me, path, amount);
    result.value = state.find(path).value_or(amount);  // a path that ends with "-" has appended the counter
  }
  return result;
}

json ask_document(const document_contents& state, operation_reader& in, const std::string& what) {
  const json_path path = in.string("path");
  const std::int64_t at = what == "element" ? in.number("at", std::numeric_limits<std::int64_t>::min()) : 0;
  in.require_no_others();
  if (what == "value") return state.get(path);
  if (what == "copy") return copy_with_kinds(state, path);
  if (what == "draft") {
    json made = copy_with_kinds(state, path);
    made["ids"] = detail::ids_within(state, path);
    return made;
  }
  if (what == "size") return state.size(path);
  if (what == "keys") return state.keys(path);
  if (what == "conflicts") return state.conflicts(path);
  if (what == "element") return element_at(state, path, at);
  json all = json::array();
  if (what == "ids") {
    for (const dot each : state.ids(path)) all.push_back(fmt::format("{}", each));
    return all;
  }
  if (what == "remnants") {
    for (const json_path& each : state.remnants(path)) all.push_back(each.str());
    return all;
  }
  if (what != "kind")
    in.refuse(
        "ask",
        R"("value", "copy", "draft", "kind", "element", "ids", "size", "keys", "conflicts" or "remnants")");
  return description(state, path);
}

}  // namespace hearsay::dynamic

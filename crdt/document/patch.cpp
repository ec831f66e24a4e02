// SPDX-License-Identifier: BSL-1.0
//
// Carries out a JSON Patch (RFC 6902).
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <vector>

#include "change.hpp"
#include "values.hpp"

namespace hearsay::detail {
namespace {

struct patch_operation {
  std::string_view name;
  route path;
  std::optional<route> from{};
  const nlohmann::json* value = nullptr;
};

patch_operation parse_patch_operation(const nlohmann::json& given) {
  const auto string = [&](const char* name) -> const std::string& {
    const auto found = given.find(name);
    if (found == given.end() || !found->is_string())
      throw std::invalid_argument(
          fmt::format(R"(document: an operation of a patch needs the string "{}")", name));
    return found->get_ref<const std::string&>();
  };
  patch_operation made{string("op"), route(string("path"))};
  if (made.name == "move" || made.name == "copy") {
    made.from.emplace(string("from"));
  } else if (made.name == "add" || made.name == "replace" || made.name == "test") {
    if (!given.contains("value"))
      throw std::invalid_argument(
          fmt::format(R"(document: the operation "{}" of a patch needs a "value")", made.name));
    made.value = &given.at("value");
  } else if (made.name != "remove") {
    throw std::invalid_argument(R"(document: "op" has to be add, remove, replace, move, copy or test)");
  }
  return made;
}

void add(document& state, replica& by, const route& path, const nlohmann::json& value) {
  const path_store& store = causal_access::store(state);
  const bool into_list =
      !path.tokens.empty() && store.kind_of(path.parent().require(store)) == json_kind::list;
  into_list ? void(state.insert(by, path.path(), value)) : set_keeping_kind(state, by, path.path(), value);
}

void move(document& state, replica& by, const route& from, const route& to) {
  const path_store& store = causal_access::store(state);
  const slot_number x = from.require(store);
  if (from.tokens == to.tokens) return;
  if (std::ranges::mismatch(from.tokens, to.tokens).in1 == from.tokens.end())
    throw std::invalid_argument(fmt::format("document: a patch cannot move {} into itself", from.quoted()));
  if (store[x].is_element && !to.tokens.empty() && from.parent().tokens == to.parent().tokens) {
    const std::size_t size = store[store[x].parent].elements;
    const route::token& last = to.tokens.back();
    if (const auto index = last.is_end() ? size - 1 : last.index())
      return void(state.move(by, from.path(), *index));
  }
  const nlohmann::json value = json_of(store, x, true);
  state.erase(by, from.path());
  add(state, by, to, value);
}

void carry_out(document& state, replica& by, const patch_operation& wanted) {
  if (wanted.name == "add") return add(state, by, wanted.path, *wanted.value);
  if (wanted.name == "copy") return add(state, by, wanted.path, state.copy(wanted.from->path()));
  if (wanted.name == "move") return move(state, by, *wanted.from, wanted.path);
  if (wanted.name == "test") {
    if (state.get(wanted.path.path()) == *wanted.value) return;
    throw std::invalid_argument(
        fmt::format("document: a test of a patch fails: {} has another value", wanted.path.quoted()));
  }
  wanted.path.require(causal_access::store(state));
  wanted.name == "remove" ? void(state.erase(by, wanted.path.path()))
                          : set_keeping_kind(state, by, wanted.path.path(), *wanted.value);
}

}  // namespace

void carry_out_patch(document& state, replica& by, const nlohmann::json& operations) {
  if (!operations.is_array())
    throw std::invalid_argument(
        fmt::format("document: a patch has to be a JSON array, not a JSON {}", operations.type_name()));
  std::vector<patch_operation> all;
  for (const auto& each : operations) all.push_back(parse_patch_operation(each));
  for (const patch_operation& each : all) carry_out(state, by, each);
}

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
//
// Turns a JSON Patch (RFC 6902) into a delta.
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

/// Each operation has to see those before it, while the state stays as it is. So they change a copy of the
/// smallest container that holds all their paths, and of the nodes above it.
class patcher {
 public:
  patcher(const document& state, replica& by, std::vector<patch_operation>& all) : state_(state), by_(by) {
    std::vector<route*> paths;
    for (patch_operation& each : all) {
      paths.push_back(&each.path);
      if (each.from) paths.push_back(&*each.from);
    }
    route common = *paths.front();
    for (const route* const each : paths) {
      const auto parent_end = each->tokens.end() - (each->tokens.empty() ? 0 : 1);
      const auto differs =
          std::mismatch(common.tokens.begin(), common.tokens.end(), each->tokens.begin(), parent_end);
      common.tokens.erase(differs.first, common.tokens.end());
    }
    const route::spot reached = common.follow(causal_access::store(state));
    container_ = reached.at;
    for (route* const each : paths)
      each->pin(causal_access::store(state), reached);  // the copy lacks other elements
  }

  void carry_out(const patch_operation& wanted) {
    if (wanted.name == "add") return add(wanted.path, *wanted.value);
    if (wanted.name == "copy") return add(wanted.path, now().copy(wanted.from->path()));
    if (wanted.name == "move") return move(*wanted.from, wanted.path);
    if (wanted.name == "test") {
      if (now().get(wanted.path.path()) == *wanted.value) return;
      throw std::invalid_argument(
          fmt::format("document: a test of a patch fails: {} has another value", wanted.path.quoted()));
    }
    wanted.path.require(store());
    wanted.name == "remove" ? change().erase(wanted.path) : change().set(wanted.path, *wanted.value);
  }

  document finish() {
    causal_access::join(delta_, last_);
    return std::move(delta_);
  }

 private:
  // The document after all changes so far. The last change needs no copy.
  const document& now() {
    if (!last_.is_bottom()) {
      if (!copy_) make_copy();
      causal_access::join(*copy_, last_);
      causal_access::join(delta_, last_);
      last_ = {};
    }
    return copy_ ? *copy_ : state_;
  }
  const path_store& store() { return causal_access::store(now()); }
  document_change change() { return {now(), by_, written_, last_}; }

  void make_copy() {
    const path_store& all = causal_access::store(state_);
    if (container_ == all.root()) return void(copy_.emplace(state_));
    causal_context wanted;
    path_store ignored;
    all.describe_removal(container_, true, wanted, ignored);  // these are all its dots
    for (auto x = all[container_].parent; x != no_slot; x = all[x].parent) {
      all[x].items.for_each_dot([&](replica_id by, interval run) { wanted.insert(by, run); });
      if (all[x].is_element) wanted.insert(all[x].step().id());
    }
    causal_access::context(copy_.emplace(causal_access::restrict(state_, wanted))) = state_.context();
  }

  void add(const route& path, const nlohmann::json& value) {
    const bool into_list =
        !path.tokens.empty() && store().kind_of(path.parent().require(store())) == json_kind::list;
    into_list ? change().insert(path, value) : change().set(path, value);
  }

  void move(const route& from, const route& to) {
    const slot_number x = from.require(store());
    if (from.tokens == to.tokens) return;
    if (std::ranges::mismatch(from.tokens, to.tokens).in1 == from.tokens.end())
      throw std::invalid_argument(fmt::format("document: a patch cannot move {} into itself", from.quoted()));
    if (store()[x].is_element && !to.tokens.empty() && from.parent().tokens == to.parent().tokens) {
      const std::size_t size = store()[store()[x].parent].elements;
      const route::token& last = to.tokens.back();
      if (const auto index = last.is_end() ? size - 1 : last.index()) return change().move(from, *index);
    }
    const nlohmann::json value = json_of(store(), x, true);
    change().erase(from);
    add(to, value);
  }

  const document& state_;
  replica& by_;
  const timestamp written_ = by_.time().now();
  slot_number container_ = no_slot;
  std::optional<document> copy_;
  document delta_;  // of the changes that the copy has
  document last_;   // of the one after them
};

}  // namespace

document delta_of_patch(const document& state, replica& by, const nlohmann::json& operations) {
  if (!operations.is_array())
    throw std::invalid_argument(
        fmt::format("document: a patch has to be a JSON array, not a JSON {}", operations.type_name()));
  std::vector<patch_operation> all;
  for (const auto& each : operations) all.push_back(parse_patch_operation(each));
  if (all.empty()) return {};
  patcher work(state, by, all);
  for (const patch_operation& each : all) work.carry_out(each);
  return work.finish();
}

}  // namespace hearsay::detail

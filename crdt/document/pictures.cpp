// SPDX-License-Identifier: BSL-1.0
#include "pictures.hpp"

#include <algorithm>
#include <utility>

#include "route.hpp"

namespace hearsay::detail::undoing {

using nlohmann::json;

std::string parent_of(const std::string& path) { return path.substr(0, path.rfind('/')); }
std::string last_step(const std::string& path) { return path.substr(path.rfind('/') + 1); }
std::string step_of(dot id) { return last_step((json_path() / id).str()); }

slot_number slot_at(const document& x, const std::string& path) {
  const route way{json_path(path)};
  const auto [at, steps] = way.follow(causal_access::store(x));
  return steps == way.tokens.size() ? at : no_slot;
}

picture picture_of(const document& x, const std::string& path, std::string step) {
  picture made{x.kind(path), std::move(step)};
  const auto add = [&](std::string inner) {
    made.children.push_back(picture_of(x, path + '/' + inner, inner));
  };
  if (made.kind == json_kind::list) {
    for (const dot each : x.ids(path)) add(step_of(each));
  } else if (made.kind == json_kind::map) {
    for (const std::string& each : x.keys(path)) add(last_step((json_path() / each).str()));
    std::ranges::sort(made.children, {}, &picture::step);
  } else if (made.kind != json_kind::absent) {
    made.value = x.get(path);
    if (made.kind == json_kind::text) made.runs = runs_at(x, slot_at(x, path));
  }
  return made;
}

json value_of(const picture& of) {
  if (of.kind == json_kind::text) return as_text(of.value.get_ref<const std::string&>());
  if (of.kind == json_kind::counter && of.value.is_number_integer()) return as_counter(of.value);
  if (of.kind < json_kind::list) return of.value.is_structured() ? as_atom(of.value) : of.value;
  json made = of.kind == json_kind::list ? json::array() : json::object();
  for (const picture& each : of.children)
    made[json::json_pointer(of.kind == json_kind::list ? "/-" : '/' + each.step)] = value_of(each);
  return made;
}

void for_each_item(const document& x, const std::string& path,
                   function_ref<void(dot, const json_item&)> use) {
  if (const slot_number at = slot_at(x, path); at != no_slot) causal_access::store(x)[at].items.for_each(use);
}

}  // namespace hearsay::detail::undoing

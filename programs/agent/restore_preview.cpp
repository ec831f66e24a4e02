// SPDX-License-Identifier: BSL-1.0
#include "restore_preview.hpp"

#include <cstddef>
#include <set>
#include <string>
#include <utility>

#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/dynamic.hpp>

namespace program {
namespace {

using json = nlohmann::json;
using object_set = std::set<std::pair<std::string, std::string>>;  // names and types

constexpr std::size_t most_examples = 1000;

object_set objects_of(const hearsay::node& node) {
  object_set all;
  for (const auto& each : node.objects()) all.emplace(each.name, each.type);
  return all;
}

/// The content of an object as values by keys. Null if the agent cannot read it.
json entries_of(hearsay::node& node, const std::string& name, const std::string& type) try {
  using hearsay::kind;
  json all = json::object();
  if (type == hearsay::files::type()) {
    node.open<hearsay::lww_map<std::string, hearsay::file_info>>(name).read([&](const auto& files) {
      for (const auto& [key, file] : files) all[key] = file.hash_text();
    });
    return all;
  }
  const auto known = hearsay::kind_of_type(type);
  if (!known) return nullptr;
  json value = hearsay::any_object(node, *known, name).value();
  if (known == kind::document) {
    const json leaves = value.flatten();  // has null for an empty list or map
    for (const auto& each : leaves.items()) {
      const json& leaf = value.at(json::json_pointer(each.key()));
      if (!each.key().empty() || leaf != json::object()) all[each.key()] = leaf;  // `{}` is no document
    }
    return all;
  }
  if (known == kind::counter || known == kind::text) return {{"", std::move(value)}};
  if (value.is_object()) return value;
  for (json& each : value) {
    std::string key = known == kind::set ? each : each.at("id");
    all[std::move(key)] = std::move(each);
  }
  return all;
} catch (const std::exception&) {  // such as a counter beyond 64 bits
  return nullptr;
}

json compare(const json& now, const json& then) {
  json found;
  for (const char* const what : {"returns", "changes", "goes"})
    found[what] = {{"count", 0}, {"examples", json::array()}};
  const auto note = [&](const char* what, const std::string& key) {
    json& to = found[what];
    to["count"] = to["count"].get<std::size_t>() + 1;
    if (to["examples"].size() < most_examples) to["examples"].push_back(key);
  };
  for (const auto& each : then.items()) {
    if (!now.contains(each.key())) note("returns", each.key());
    if (now.contains(each.key()) && now.at(each.key()) != each.value()) note("changes", each.key());
  }
  for (const auto& each : now.items()) {
    if (!then.contains(each.key())) note("goes", each.key());
  }
  return found;
}

}  // namespace

json restore_preview(hearsay::node& now, hearsay::node& backup, const hearsay::backup_report& restored) {
  std::set<std::string> names;
  object_set saved;
  for (const auto& each : restored.objects) names.insert(each.name), saved.emplace(each.name, each.type);
  const object_set current = objects_of(now);
  object_set all = saved;
  for (const auto& each : current) {
    if (names.contains(each.first)) all.insert(each);
  }
  json changes = json::array();
  for (const auto& each : all) {
    const auto& [name, type] = each;
    const json before = current.contains(each) ? entries_of(now, name, type) : json::object(),
               after = saved.contains(each) ? entries_of(backup, name, type) : json::object();
    json& row = changes.emplace_back(json{
        {"name", name}, {"type", type}, {"kind", hearsay::detail::kind_name(type)}, {"entries", nullptr}});
    if (before.is_null() || after.is_null()) continue;
    row["entries"] = compare(before, after);
    if (row["kind"] == "counter")
      row["now"] = before.value("", json(0)), row["then"] = after.value("", json(0));
  }
  return changes;
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#include "data.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <exception>
#include <stdexcept>
#include <utility>

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace program {
namespace {

using nlohmann::json;

json set_operation(const std::string& key, json value) {
  return {{"do", "set"}, {"key", key}, {"value", std::move(value)}};
}

json with_lifetime(json operation, std::optional<std::int64_t> lifetime) {
  if (lifetime) operation["lifetime"] = *lifetime;
  return operation;
}

/// Returns to the system what a large JSON value and its delta have taken.
struct freed_memory {
  ~freed_memory() {
#ifdef __GLIBC__
    if (json_bytes > std::size_t{1} << 20) malloc_trim(0);
#endif
  }

  std::size_t json_bytes;
};

/// Stores a value of `any_object` in the member of its kind.
void fill(objects& found, hearsay::kind type, const json& value) {
  const auto into = [&]<class T>(std::optional<T>& member) { member = value.get<T>(); };
  switch (type) {
    case hearsay::kind::counter:
      return into(found.counter);
    case hearsay::kind::counters:
      return into(found.counters);
    case hearsay::kind::set:
      return into(found.set);
    case hearsay::kind::map:
      return into(found.map);
    case hearsay::kind::text:
      return into(found.text);
    case hearsay::kind::expiring_map:
      return into(found.expiring_map);
    case hearsay::kind::document:
      return void(found.document = value.dump());
    case hearsay::kind::tree:
      return void(found.tree = value.dump());
  }
}

}  // namespace

hearsay::any_object data::open(kind type, const std::string& name) {
  const std::lock_guard lock(opening_);
  if (const auto found = open_.find(name); found != open_.end()) {
    if (const auto known = found->second.find(type); known != found->second.end()) return known->second;
  }
  hearsay::any_object fresh(node_, type, name);
  return open_[name].emplace(type, std::move(fresh)).first->second;
}

bool data::exists(kind type, const std::string& name) const {
  return hearsay::any_object::exists(node_, type, name);
}

json data::at(kind type, const std::string& name, const std::string& key) {
  return exists(type, name) ? open(type, name).at(key) : json();
}

bool data::remove(kind type, const std::string& name, const std::string& key) {
  // A map notes this also without a value here, so that an older one cannot arrive later.
  return exists(type, name) && open(type, name).apply(set_operation(key, nullptr)).existed;
}

void data::wake(const std::string& name) {
  const std::lock_guard lock(watching_);
  const auto [first, last] = watchers_.equal_range(name);
  for (auto at = first; at != last; ++at) at->second->notify();
}

std::pair<hearsay::kind, json> data::operation_of(const request& wanted) {
  const std::string key = wanted.key.value_or("");
  const auto& lifetime = wanted.lifetime;
  switch (wanted.command) {
    case operation::incr:
      return {kind::counter, {{"do", "add"}, {"by", wanted.amount}}};
    case operation::count:
      if (!lifetime && is_in_document(wanted.name, key))
        return {kind::document, {{"do", "add"}, {"path", key}, {"by", wanted.amount}}};
      return {kind::counters, with_lifetime({{"do", "add"}, {"key", key}, {"by", wanted.amount}}, lifetime)};
    case operation::add:
      return {kind::set, set_operation(key, true)};
    case operation::put:
      if (lifetime && !at(kind::map, wanted.name, key).is_null()) {
        throw std::invalid_argument(fmt::format(
            "the key '{}' of {} has a value without a TTL, which would hide this one: erase the key first",
            key, wanted.name));
      }
      return {lifetime ? kind::expiring_map : kind::map,
              with_lifetime(set_operation(key, wanted.value), lifetime)};
    case operation::append:
      return {kind::text, {{"do", "append"}, {"text", wanted.value}}};
    case operation::replace:
      return {kind::text,
              {{"do", "replace"}, {"at", wanted.position}, {"count", wanted.amount}, {"text", wanted.value}}};
    case operation::apply:
      if (const auto type = hearsay::kind_named(key)) return {*type, json::parse(wanted.json)};
      throw std::invalid_argument(fmt::format("there is no kind '{}'", key));
    default:
      throw std::logic_error("this command has no operation");
  }
}

reply data::write(const request& wanted) {
  const operation command = wanted.command;
  reply made;
  if (command == operation::remove || command == operation::erase) {  // these create no object
    const std::string key = wanted.key.value_or("");
    made.changed =
        command == operation::remove ? remove(kind::set, wanted.name, key) : erase(wanted.name, key);
    if (!made.changed) made.result = result::missing;
    return made;
  }
  const freed_memory afterwards{wanted.json.size()};
  const auto [type, change] = operation_of(wanted);
  const auto [existed, value] = open(type, wanted.name).apply(change);
  if (command == operation::incr || command == operation::count) {
    made.found.counter = value.is_null() ? 0 : value.get<std::int64_t>();  // adding 0 creates no key
  } else if (command == operation::append || command == operation::replace) {
    made.changed = !wanted.value.empty() || (command == operation::replace && wanted.amount != 0);
  } else {
    made.changed = command != operation::add || !existed;
  }
  if (command == operation::apply && !existed && value.is_string())
    made.text = value.get<std::string>();  // the id of a new item of a tree
  return made;
}

bool data::has(const std::string& name, const std::string& element) {
  return !at(kind::set, name, element).is_null();
}

bool data::is_in_document(const std::string& name, const std::string& key) {
  return key.starts_with('/') && exists(kind::document, name) && !open(kind::document, name).is_bottom();
}

std::optional<std::string> data::trash(const std::string& name) {
  if (!exists(kind::tree, name) || open(kind::tree, name).is_bottom()) return std::nullopt;
  return open(kind::tree, name).query({{"ask", "items"}, {"item", "trash"}}).dump();
}

std::optional<std::string> data::part(const std::string& name, const std::string& key) {
  if (!is_in_document(name, key)) return std::nullopt;
  const auto look = [&](const hearsay::document& all) {
    return all.contains(key) ? std::optional(all.get(key).dump()) : std::nullopt;
  };
  return open(kind::document, name).as<hearsay::document>().read(look);
}

bool data::erase(const std::string& name, const std::string& key) {
  const bool is_a_path = is_in_document(name, key);
  bool found = is_a_path && open(kind::document, name).apply({{"do", "erase"}, {"path", key}}).existed;
  for (const kind each : {kind::map, kind::expiring_map, kind::counters}) {
    if (!is_a_path || !at(each, name, key).is_null()) found = remove(each, name, key) || found;
  }
  return found;
}

std::optional<std::string> data::get(const std::string& name, const std::string& key) {
  for (const kind each : {kind::map, kind::expiring_map}) {
    if (const json value = at(each, name, key); !value.is_null()) return value.get<std::string>();
  }
  return std::nullopt;
}

std::optional<std::int64_t> data::count(const std::string& name, const std::string& key) {
  const json total = at(kind::counters, name, key);
  return total.is_null() ? std::nullopt : std::optional(total.get<std::int64_t>());
}

reply data::get(const std::string& name, bool watched) {
  reply made;
  for (const kind each : hearsay::all_kinds) {
    if (!watched && !exists(each, name)) continue;
    try {
      if (const auto object = open(each, name); !object.is_bottom()) fill(made.found, each, object.value());
    } catch (const std::invalid_argument&) {  // the name is wrong for all of them
      throw;
    } catch (const std::exception& error) {
      made.cannot_show(to_string(each), error.what());
    }
  }
  return made;
}

std::string data::other_types(const std::string& name) {
  {  // A missing key should not cost a list of all objects.
    const std::lock_guard lock(opening_);
    const auto found = open_.find(name);
    const auto written = [](const auto& each) { return !each.second.is_bottom(); };
    if (found != open_.end() && std::ranges::any_of(found->second, written)) return {};
  }
  std::vector<std::string> types;
  for (const auto& each : node_.objects()) {
    if (each.name != name) continue;
    if (hearsay::kind_of_type(each.type)) return {};
    types.push_back(each.type.empty() ? "(not known yet)" : each.type);
  }
  if (types.empty()) return {};
  return fmt::format(
      "{} has the type {}, which this command cannot read; it knows the types in hearsay/common.hpp", name,
      fmt::join(types, " and "));
}

bool data::drop(const std::string& name) {
  const auto all = node_.objects();
  const bool found = std::ranges::any_of(all, [&](const auto& each) { return each.name == name; });
  if (found) node_.erase(name);
  dropped(name);
  return found;
}

std::vector<name_row> data::names() const {
  std::vector<name_row> rows;
  for (const auto& [name, type] : node_.objects()) {
    if (!name.starts_with("hearsay.")) rows.push_back({name, type});  // the others belong to the library
  }
  return rows;
}

void data::dropped(const std::string& name) {
  decltype(open_)::node_type
      released;  // destroyed without the lock, since subscriptions wait for their listeners
  {
    const std::lock_guard lock(opening_);
    released = open_.extract(name);
  }
  wake(name);
}

data::watcher::watcher(data& all, const std::string& name) : all_(all) {
  {
    const std::lock_guard lock(all_.watching_);
    place_ = all_.watchers_.emplace(name, &event_);
  }
  subscribe();
}

void data::watcher::clear() {
  event_.clear();
  subscribe();
}

void data::watcher::subscribe() {
  for (const kind each : hearsay::all_kinds) {
    try {
      if (!changes_.contains(each))
        changes_.emplace(each, all_.open(each, place_->first).on_change([this] { event_.notify(); }));
    } catch (const std::exception&) {
      continue;  // `get` reports why the object cannot be opened
    }
  }
}

data::watcher::~watcher() {
  const std::lock_guard lock(all_.watching_);
  all_.watchers_.erase(place_);
}

}  // namespace program

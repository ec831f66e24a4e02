// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>

namespace hearsay::gossip {

object_table::object_table(const options& limits, const version_vector& versions, event_list& events,
                           std::function<void(const causal_context&)> repaired)
    : limits_(limits),
      versions_(versions),
      events_(events),
      gaps_(events,
            [this, repaired = std::move(repaired)](const object_key& key, const causal_context& closed) {
              changed(key);
              if (!closed.empty()) repaired(closed);
            }) {}

std::vector<object_info> object_table::list() const {
  std::vector<object_info> all;
  for (const auto& [key, slot] : objects_) {
    if (key.type != 0 && !(slot.state && slot.state->looks_empty()))
      all.push_back({key.name, type_name(key.type)});
  }
  return all;
}

std::vector<std::shared_ptr<object>> object_table::opened() const {
  std::vector<std::shared_ptr<object>> found;
  for (const auto& [key, slot] : objects_) {
    if (slot.state) found.push_back(slot.state);
  }
  return found;
}

const object_table::entry* object_table::find(const object_key& key) const {
  const auto found = objects_.find(key);
  return found == objects_.end() ? nullptr : &found->second;
}

object_table::row* object_table::locate(const object_key& key) {
  const auto found = objects_.find(key);
  return found == objects_.end() ? nullptr : &*found;
}

object_table::row* object_table::first_named(const std::string& name) {
  const auto first = objects_.lower_bound({name});
  return first != objects_.end() && first->first.name == name ? &*first : nullptr;
}

// All objects with the same name are in the same era.
std::uint64_t object_table::era(const std::string& name) const {
  const auto first = objects_.lower_bound({name});
  return first != objects_.end() && first->first.name == name ? first->first.era : 0;
}

object_table::row* object_table::make(const object_key& key, instant now) {
  changed(key);
  const gap& unlisted = gaps_.of(gaps::unlisted());
  gaps_.add(key, unlisted.batches, unlisted.cause, now);
  if (unlisted.doubt) gaps_.doubt(key, *unlisted.doubt, unlisted.cause, now);
  return insert(key, {});
}

object_table::row* object_table::insert(const object_key& key, entry known) {
  assert(known.waiting.all().empty() && "only `add_waiting` counts their memory");
  const auto [at, added] = objects_.try_emplace(key, std::move(known));
  erased_names_ += added && key.type == 0 ? 1 : 0;
  additions_ += added ? 1 : 0;
  return &*at;
}

void object_table::remove(row* which) {
  assert(which->second.waiting.size_bytes() == 0 &&
         "its deltas would count against set_aside_bytes for ever");
  gaps_.erase(which->first);
  changed(which->first);
  erased_names_ -= which->first.type == 0 ? 1 : 0;
  uncounted_.erase(which->first);
  if (which->second.usage.entries != 0) uncounted_.emplace(which->first, which->second.usage);
  objects_.erase(objects_.find(which->first));
}

std::map<object_key, std::optional<usage_record>> object_table::take_uncounted() {
  for (const auto& each : uncounted_) {
    if (row* const which = locate(each.first)) which->second.usage.uncounted = false;
  }
  return std::exchange(uncounted_, {});
}

bool object_table::add_waiting(row* to, set_aside_delta delta) {
  set_aside_deltas& waiting = to->second.waiting;
  const std::size_t before = waiting.size_bytes();
  if (!waiting.add(std::move(delta))) return false;
  by_size_.erase({before, to->first});
  by_size_.emplace(waiting.size_bytes(), to->first);
  set_aside_bytes_ += waiting.size_bytes() - before;
  return true;
}

std::vector<set_aside_delta> object_table::take_waiting(row* of) {
  by_size_.erase({of->second.waiting.size_bytes(), of->first});
  assert(of->second.waiting.size_bytes() <= set_aside_bytes_);
  set_aside_bytes_ -= of->second.waiting.size_bytes();
  return of->second.waiting.take();
}

bool object_table::waits_for_time() const {
  return std::ranges::any_of(by_size_, [this](const auto& each) {
    const entry& slot = at(each.second);
    const auto& waiting = slot.waiting.all();
    return slot.state &&
           std::ranges::find(waiting, obstacle::future, &set_aside_delta::reason) != waiting.end();
  });
}

bool object_table::is_current(const object_key& key) const {
  const entry* const slot = find(key);
  return slot != nullptr && slot->waiting.all().empty() && !gaps_.all().contains(key);
}

causal_context object_table::missing(const object_key& key, std::uint64_t given) const {
  const entry* const slot = find(key);
  // What an object of a later era lacks is in the gap of the one that waits for its erasure.
  if (const object_key here{key.name, key.type, era(key.name)};
      here.era < key.era && gaps_.of(here).awaited_era() != 0)
    return missing(here);
  const gap& lacks = gaps_.of(slot != nullptr ? key : gaps::unlisted());
  causal_context all = gaps::encode(lacks.batches, lacks.doubt.has_value());
  if (slot != nullptr && slot->state) {
    for (const set_aside_delta& each : slot->waiting.all()) {
      if (each.number <= given || each.is_receipt()) continue;
      if (each.is_named_in(versions_)) {
        all.insert(each.batch);
      } else if (each.batch.counter == 0) {
        all.merge(version_vector::batches(versions_.entries()));
      } else {
        all.insert(each.batch);  // this node may have merged it ahead of its vector
        all.merge(version_vector::batches(versions_.folds()));
      }
    }
  }
  return all;
}

std::string object_table::type_name(std::uint32_t tag) const {
  const auto found = types_.find(tag);
  return found == types_.end() ? std::string() : found->second;
}

void object_table::report_conflict(const std::string& name) {
  // Objects with the same name are adjacent in the table.
  std::string mine;
  std::vector<object_key> others;
  for (auto at = objects_.lower_bound({name, 0}); at != objects_.end() && at->first.name == name; ++at) {
    if (at->second.used) {
      mine = at->second.state->type_name();
    } else {
      others.push_back(at->first);
    }
  }
  if (mine.empty()) return;
  for (const object_key& other : others) {
    const std::string theirs = type_name(other.type);
    if (theirs.empty() || !conflicts_.insert(other).second) continue;
    events_.add(event_kind::type_conflict, {}, name,
                fmt::format("'{}' is a {} here and a {} elsewhere, so these are two separate objects", name,
                            mine, theirs));
  }
}

}  // namespace hearsay::gossip

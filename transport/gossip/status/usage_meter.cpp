// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/status/usage_meter.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <set>
#include <string_view>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr duration count_pause = std::chrono::seconds(1);
constexpr duration least_size_age = std::chrono::milliseconds(500);  // longer than a status takes
constexpr duration loss_window = std::chrono::minutes(10);
constexpr duration loss_memory = std::chrono::hours(24);
constexpr std::uint64_t least_peak = 20;
constexpr std::size_t least_step = 1024;  // what a small object costs of `most_bytes`

bool is_of_program(const object_key& key) { return key.type != 0 && !key.name.starts_with(reserved_names); }

// An object is measured again after a microsecond for each of its bytes, which costs a hundredth of the time
// or less. Entries can also expire without any update.
bool has_fresh_size(const usage_record& of, instant now) {
  if (!of.measured_at) return false;
  const duration age = now - *of.measured_at;
  return age < std::max<duration>(std::chrono::microseconds(of.measured), least_size_age) ||
         (of.bound == of.measured && age < loss_window);
}

std::uint64_t size_of(const usage_record& of, instant now) {
  return has_fresh_size(of, now) ? of.measured : of.bound;
}

// Keeps the `most` items with the highest ranks, in descending order.
template <class Item>
void keep_highest(std::vector<Item>& all, std::size_t most) {
  const auto end = all.begin() + static_cast<std::ptrdiff_t>(std::min(most, all.size()));
  std::partial_sort(all.begin(), end, all.end(),
                    [](const Item& a, const Item& b) { return a.first > b.first; });
  all.erase(end, all.end());
}

}  // namespace

void usage_meter::tick(instant now) {
  if (next() > now) return;
  next_count_ = now + count_pause;
  for (auto& [key, before] : objects_.take_uncounted()) {
    object_table::row* const row = objects_.locate({key.name, key.type, objects_.era(key.name)});
    const bool open = row != nullptr && row->second.state;
    const object::turn locked = open ? row->second.state->try_turn() : nullptr;
    const std::uint64_t entries = locked ? locked->entries() : 0;
    if (open && !locked) objects_.count_later(*row);                          // the program uses it
    if (before && (locked || !open)) note_count(key, *before, entries, now);  // it was erased
    if (locked) note_count(key, row->second.usage, entries, now);
  }
}

void usage_meter::note_count(const object_key& key, usage_record& of, std::uint64_t entries, instant now) {
  if (!is_of_program(key)) return;
  // The peak before a pause is the number of entries during it.
  if (now - of.peak_at > loss_window) of.peak = of.entries, of.peak_at = now;
  if (entries >= of.peak) of.peak = entries, of.peak_at = now;
  of.entries = entries;
  const auto known = std::ranges::find_if(losses_, [&](const loss& each) {
    return each.object.name == key.name && each.object.type == key.type;
  });
  if (known != losses_.end()) {
    known->after = entries;
    if (2 * entries <= known->before && now - known->noticed < loss_memory) return;
    losses_.erase(known);
  }
  if (of.peak < least_peak || 2 * entries > of.peak) return;
  losses_.insert(losses_.begin(), {key, of.peak, entries, now});
  if (losses_.size() > engine_status::most_listed) losses_.pop_back();
}

void usage_meter::begin(instant now) {
  std::vector<std::pair<std::uint64_t, const object_key*>> stale;
  largest_.clear();
  for (const auto& [key, each] : objects_.all()) {
    if (!is_of_program(key)) continue;
    if (has_fresh_size(each.usage, now)) {
      note_size(each.usage.measured);
    } else if (each.usage.bound != 0) {
      stale.emplace_back(each.usage.bound, &key);
    }
  }
  keep_highest(stale, most_candidates);
  candidates_.clear();
  std::map<object_key, progress> continued;
  for (const auto& [bound, key] : stale) {
    candidates_.push_back(*key);
    continued.insert(unfinished_.extract(*key));
  }
  unfinished_ = std::move(continued);
  left_ = most_bytes;
}

void usage_meter::note_size(std::uint64_t bytes) {
  if (largest_.size() == engine_status::most_listed) {
    if (bytes <= *largest_.begin()) return;
    largest_.erase(largest_.begin());
  }
  largest_.insert(bytes);
}

// The candidates take turns, so that a huge one does not keep the others from being measured.
bool usage_meter::measure(instant now) {
  for (const std::size_t end = left_ - std::min(left_, step_bytes); left_ > end && !candidates_.empty();) {
    object_table::row* const row = objects_.locate(candidates_.front());
    candidates_.pop_front();
    const bool too_small = row != nullptr && largest_.size() == engine_status::most_listed &&
                           row->second.usage.bound <= *largest_.begin();
    if (row != nullptr && !too_small && measure_part(*row, now)) candidates_.push_back(row->first);
  }
  return left_ > 0 && !candidates_.empty();
}

// Returns true if the object has further parts.
bool usage_meter::measure_part(object_table::row& of, instant now) {
  auto& [key, entry] = of;
  progress& done = unfinished_[key];
  std::size_t size = 0;
  if (entry.state) {
    const object::turn locked = entry.state->try_turn();
    if (!locked) return false;  // the program uses it
    try {
      size = locked->empty() ? 0 : entry.state->encode(*locked->part(done.at, step_bytes)).front().size();
    } catch (const std::exception&) {  // a flush reports that
      return false;
    }
  }
  done.bytes += size;
  left_ -= std::min(left_, std::max(size, least_step));
  if (size != 0 && !done.at.end) return true;
  for (const set_aside_delta& each : entry.waiting.all()) done.bytes += each.parts.size_bytes();
  entry.usage.measured = entry.usage.bound = done.bytes;
  entry.usage.measured_at = now;
  note_size(done.bytes);
  unfinished_.erase(key);
  return false;
}

std::uint64_t usage_meter::size(instant now) {
  std::uint64_t sum = 0;
  for (const auto& [key, each] : objects_.all()) {
    // Entries with a TTL leave without any delta.
    if (key.type != 0 &&
        (each.usage.bound != each.usage.measured || (each.state && each.state->has_ttls()))) {
      unfinished_.erase(key);
      while (measure_part(*objects_.locate(key), now)) {
      }
    }
    sum += object_bytes + key.name.size() + each.usage.bound;
    if (const object::turn locked = each.state ? each.state->try_turn() : nullptr)
      sum += encoded_bytes(locked->all_receipts());
  }
  return sum;
}

void usage_meter::report(engine_status& to, instant shared_until, instant now) const {
  std::vector<std::pair<double, const object_table::row*>> sizes, rates;
  const auto list_as_unshared = [&](const std::string& name) {
    if (++to.objects_only_here <= engine_status::most_listed) to.names_only_here.push_back(name);
  };
  std::set<std::string_view> erased, written;  // a restore is both
  for (const object_table::row& each : objects_.all()) {
    const usage_record& usage = each.second.usage;
    const std::uint64_t size = is_of_program(each.first) ? size_of(usage, now) : 0;
    const bool matters = size != 0 || each.first.type == 0 || each.first.name == key_list_name;
    const bool unshared = matters && std::max(usage.changed, each.second.since) >= shared_until;
    if (unshared) (each.first.type == 0 ? erased : written).insert(each.first.name);
    if (unshared && each.first.type != 0) list_as_unshared(each.first.name);
    if (size == 0) continue;
    ++to.objects;
    sizes.emplace_back(static_cast<double>(size), &each);
    if (const double rate = usage.rate(now); rate > 0) rates.emplace_back(rate, &each);
  }
  for (const std::string_view name : erased) {
    if (!written.contains(name)) list_as_unshared(std::string(name));
  }
  for (auto [ranked, list] : {std::pair(&sizes, &to.largest), std::pair(&rates, &to.busiest)}) {
    keep_highest(*ranked, engine_status::most_listed);
    for (const auto& [rank, row] : *ranked) {
      const usage_record& usage = row->second.usage;
      list->push_back({row->first.name, objects_.type_name(row->first.type), size_of(usage, now),
                       has_fresh_size(usage, now), usage.rate(now)});
    }
  }
  for (const loss& each : losses_) {
    if (now - each.noticed < loss_memory)
      to.shrunk.push_back({each.object.name, each.before, each.after, now - each.noticed});
  }
}

}  // namespace hearsay::gossip

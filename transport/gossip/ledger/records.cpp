// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/records.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <hearsay/wire/codec.hpp>

namespace hearsay::gossip::records {
namespace {

// These records belong to the object whose number is first in their key.
constexpr std::array of_objects{kind::part, kind::ended, kind::receipts, kind::ages, kind::history};

std::uint64_t number_in(std::string_view key, std::size_t index) {
  std::uint64_t number = 0;
  for (const char each : key.substr(1 + 8 * index, 8))
    number = number << 8 | static_cast<unsigned char>(each);
  return number;
}

template <class T>
T decoded(std::span<const std::byte> value) {
  return wire::decode<T>(value, wire::limits::none());
}

// The version vector that the storage would have without its damage.
std::vector<version_vector::entry> whole_vector(const content& found, version_vector all) {
  for (const saved_version& each : found.vector) {
    if (each.folded != 1) all.raise(each.origin, each.sequence);
  }
  for (const std::vector<version_vector::entry>& fold : found.folds) {
    for (const auto& [origin, sequence] : fold) {
      if (all.at(origin) <= sequence) all.drop(origin);
    }
    all.raise(fold_name(fold).origin, version_vector::fold_sequence);
  }
  return {all.entries().begin(), all.entries().end()};
}

}  // namespace

std::string own_since_key(const object_key& object) {
  return key(kind::own_since, std::uint64_t{object.type}, object.era) + object.name;
}

std::string times_key(const object_key& object) {
  return key(kind::times, std::uint64_t{object.type}, object.era) + object.name;
}

storage_write::range only(const std::string& key) { return {key, key + '\0'}; }

void erase_object(std::uint64_t number, storage_write& changes) {
  if (number == 0) return;
  const auto erase = [&](kind which) {
    changes.erased.push_back({key(which, number), key(which, number + 1)});
  };
  erase(kind::object);
  std::ranges::for_each(of_objects, erase);
}

content read(storage& from) {
  return read([&](const storage::reader& take) { from.load(take); });
}

content read(const std::function<void(const storage::reader&)>& load) {
  content found;
  std::map<std::uint64_t, std::size_t> index;               // of the objects, by their numbers
  std::map<std::size_t, std::vector<saved_part>> receipts;  // by the index of their object
  std::uint64_t expected = 0;                               // objects
  version_vector logged;                                    // by the keys, so with the damaged batches
  bool lost_track = false;                                  // of the version vector
  const auto drop = [&](std::string_view key) { found.useless.erased.push_back(only(std::string(key))); };
  load([&](std::string_view key, std::optional<std::span<const std::byte>> value) {
    const auto is = [&](kind which) { return key.starts_with(static_cast<char>(which)); };
    if (is(kind::batch) && key.size() == 1 + 2 * 8 && number_in(key, 0) != copied_restores.value)
      logged.raise({number_in(key, 0)}, number_in(key, 1));
    try {
      if (!value) throw decode_error("damaged");
      const std::uint64_t number = key.size() > 1 ? number_in(key, 0) : 0;
      const auto which = static_cast<kind>(key.at(0));
      const auto of = index.find(number);
      if (std::ranges::count(of_objects, which) != 0 && of == index.end()) {
        found.layout.next_number = std::max(found.layout.next_number, number + 1);
        return drop(key);
      }
      switch (which) {
        case kind::head: {
          head read = decoded<head>(*value);
          found.vector = std::move(read.vector);
          found.last = std::max(found.last, read.last);
          found.layout.next_number = std::max(found.layout.next_number, read.next_number);
          expected = read.objects;
          break;
        }
        case kind::object:
          found.objects.emplace_back(decoded<saved_object>(*value), std::vector<saved_part>());
          index.emplace(number, found.objects.size() - 1);
          found.layout.places[found.objects.back().first.key] = {number, 0};
          found.layout.next_number = std::max(found.layout.next_number, number + 1);
          break;
        case kind::part: {
          auto& [object, parts] = found.objects[of->second];
          parts.push_back(decoded<saved_part>(*value));
          parts.back().place = number_in(key, 1);
          found.layout.places[object.key].bytes += value->size();
          found.layout.object_bytes += value->size();
          break;
        }
        case kind::batch: {
          logged_batch read = decoded<logged_batch>(*value);
          found.last = std::max(found.last, read.last);
          found.layout.batch_bytes += value->size();
          found.batches.emplace_back(dot{replica_id{number}, number_in(key, 1)}, std::move(read.body));
          break;
        }
        case kind::ended:
          found.expired[found.objects[of->second].first.key] = decoded<std::vector<expiry_note>>(*value);
          break;
        case kind::receipts:
          receipts[of->second].push_back({{}, {}, decoded<causal_context>(*value), number_in(key, 1)});
          break;
        case kind::ages:
          found.ages[found.objects[of->second].first.key].assign(value->begin(), value->end());
          break;
        case kind::contacts:
          found.contacts = decoded<saved_contacts>(*value);
          break;
        case kind::more_head:
          std::tie(found.accepted, found.unlisted) = decoded<std::pair<timestamp, causal_context>>(*value);
          break;
        case kind::own_origins:
          found.own_origins = decoded<std::vector<replica_id>>(*value);
          break;
        case kind::own_since:
          found.own_since.insert(decoded<std::pair<object_key, std::uint64_t>>(*value));
          break;
        case kind::refused:
          found.refused[{replica_id{number}, number_in(key, 1)}] = decoded<std::vector<object_key>>(*value);
          break;
        case kind::offline:
          found.offline[{number}] = decoded<offline_process>(*value);
          break;
        case kind::fold:
          found.folds.push_back(decoded<std::vector<version_vector::entry>>(*value));
          found.layout.next_fold = number + 1;
          found.layout.batch_bytes += value->size();
          break;
        case kind::history:
          found.histories[found.objects[of->second].first.key] = decoded<history>(*value);
          break;
        case kind::delivered:
          std::tie(found.delivered, found.delivered_at) =
              decoded<std::pair<std::vector<version_vector::entry>, std::uint64_t>>(*value);
          break;
        case kind::tidying:
          found.tidyings.emplace(dot{{number}, number_in(key, 1)}, decoded<object_key>(*value));
          break;
        case kind::discards:
          found.discards = decoded<std::vector<std::string>>(*value);
          break;
        case kind::times:
          found.times.insert(decoded<std::pair<object_key, write_times>>(*value));
          break;
        case kind::completeness:
          found.completeness = decoded<completeness>(*value);
          break;
        case kind::leftovers:
          found.leftovers = decoded<std::vector<version_vector::entry>>(*value);
          break;
        case kind::sources:
          found.sources = decoded<seed_addresses>(*value);
          break;
        case kind::dead_entries:
          found.dead_entries = true;
          break;
        case kind::dropped:
          found.dropped = decoded<bool>(*value);
          break;
        case kind::damage:
          found.damage = decoded<damage>(*value);
          break;
        default:  // of a later version, which may be back soon
          break;
      }
    } catch (const decode_error&) {
      ++found.damaged;
      found.unknown |= key.empty();
      lost_track |= key.empty() || is(kind::head) || is(kind::completeness);
      // Nobody knows any more what an earlier damage has taken. No peer has this batch.
      if (is(kind::damage)) found.damage = {{{copied_restores, 1}}};
      drop(key);
    }
  });
  for (const auto& [object, parts] : found.objects) found.missing += object.parts != parts.size() ? 1 : 0;
  if (expected > found.objects.size()) found.missing += expected - found.objects.size();
  found.damaged += found.missing != 0 || expected != found.objects.size() ? 1 : 0;
  if (found.damaged != 0) {
    // What was missing before this damage is still missing.
    if (found.completeness && !found.completeness->caught_up) {
      for (const auto& [origin, sequence] : found.completeness->had) logged.raise(origin, sequence);
    }
    const damage earlier = found.damage.value_or(damage());
    version_vector all = logged;
    for (const auto& [origin, sequence] : earlier.had) all.raise(origin, sequence);
    found.damage = {whole_vector(found, std::move(all)), lost_track || earlier.may_have_had_more};
    lost_track |= found.completeness && !found.completeness->caught_up && found.completeness->had.empty();
    found.completeness = completeness();
    if (!lost_track) found.completeness->had = whole_vector(found, std::move(logged));
    found.vector.clear();
    drop(key(kind::head));
    // Receipts would cover the entries of a part that is lost, and this node would erase these everywhere.
    found.useless.erased.push_back({key(kind::receipts), key(kind::ages)});
    receipts.clear();
  }
  for (auto& [object, more] : receipts) {
    std::vector<saved_part>& parts = found.objects[object].second;
    std::ranges::move(more, std::back_inserter(parts));
    std::ranges::stable_sort(parts, {}, &saved_part::place);
  }
  return found;
}

}  // namespace hearsay::gossip::records

// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/exports.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include <hearsay/gossip/detail/ledger/delta_parts.hpp>

namespace hearsay::gossip {
namespace {

std::string warning_of(const std::set<std::string>& silent) {
  if (silent.empty()) return {};
  std::vector<std::string> names(silent.begin(), silent.end());
  if (names.size() > export_wait::most_named) {
    names.resize(export_wait::most_named);
    names.push_back(fmt::format("and {} more", silent.size() - export_wait::most_named));
  }
  return fmt::format("the backup may lack confirmed writes, because these nodes do not answer: {}",
                     fmt::join(names, ", "));
}

// Takes the receipts from the parts of an object, and returns those for stamps. The others number the deltas
// of a writer, which begins at 1 again in each era.
causal_context take_stamps(std::vector<object_delta>& parts) {
  constexpr std::uint64_t earliest_stamp = std::uint64_t{1} << 40;  // in 1970
  causal_context stamps;
  for (object_delta& each : parts) {
    if (!each.receipt) continue;
    std::exchange(each.receipt, {})->for_each_interval([&](replica_id by, interval times) {
      if (times.lo >= earliest_stamp) stamps.insert(by, times);
    });
  }
  return stamps;
}

}  // namespace

bool export_wait::ready(instant now) {
  const recorder& records = *with_.recorder;
  if (!copies_) {
    const auto& all = with_.gaps.all();
    const auto lacking = std::ranges::find_if(
        all, [](const auto& each) { return !each.first.name.starts_with(reserved_names); });
    const auto fetched = fetching_(now);
    const bool joining = fetched.has_value();
    const bool moves =
        joining && (std::exchange(fetched_, fetched->count) != fetched->count ||
                    (with_.origins.beyond_vector() && (fetched->is_first || now < begun_ + copy_time)));
    // Batches go on arriving at a node whose gap never ends, but a copy can close it.
    if (moves && (lacking == all.end() || !with_.origins.ahead().empty()))
      repair_until_ = std::min(now + repair_time, begun_ + longest_fetch);
    if ((joining || lacking != all.end()) && now < repair_until_) return false;
    if (with_.has_expired_early(now))
      flaw_ =
          "the clock of this machine is or was ahead of another one, and has ended entries with a TTL that "
          "are alive there. Correct the wrong clock, and export again";
    if (joining) flaw_ = "this node has not got all data of its peers yet. Try again when they answer";
    if (lacking != all.end()) {
      const std::string& name = lacking->first.name;
      flaw_ = fmt::format("in {}, {}", name.empty() ? "some objects" : "'" + name + "'",
                          to_string(lacking->second.cause));
    }
    warning_ = warning_of(with_.silent_nodes(now));
    copies_ = records.copies();
  }
  if (!write_ && records.has_written(*copies_)) write_ = records.writes();
  return write_ && records.confirmed() >= *write_;
}

std::vector<object_delta> deltas_of(records::content found) {
  std::vector<object_delta> all;
  for (auto& [object, parts] : found.objects) {
    all.push_back({object.key, object.type_name, {}});
    causal_context receipts;
    for (auto& each : parts) {
      receipts.merge(each.receipts);
      if (each.receipts.empty()) all.push_back({object.key, object.type_name, std::move(each.body)});
    }
    if (!receipts.empty()) all.back().receipt = std::move(receipts);
  }
  std::size_t train_start = all.size();
  bool in_train = false, torn = false;
  dot first, expected;
  // Damage can tear a train, and a half could remove old values without their replacements.
  const auto end_train = [&] {
    if (found.damaged != 0 && (torn || in_train)) all.resize(train_start);
    train_start = all.size();
  };
  for (auto& [name, body] : found.batches) {
    batch contents = decode_batch(body, name, wire::limits::none());
    if (!in_train || name != expected) {
      end_train();
      first = name;
      torn = (contents.train & batch::continues) != 0;
    }
    // Such a delta may have overtaken its erasure, and would stand for the whole object.
    if (const auto refused = found.refused.find(first); refused != found.refused.end()) {
      std::erase_if(contents.deltas, [&](const object_delta& each) {
        return each.object.era != 0 && std::ranges::count(refused->second, each.object) != 0;
      });
    }
    for (object_delta& each : contents.deltas) {
      if (torn) each.receipt.reset();  // it also covers the parts in the batches before
      all.push_back(std::move(each));
    }
    in_train = (contents.train & batch::more_follows) != 0;
    expected = {name.by, name.counter + 1};
  }
  end_train();
  return all;
}

std::vector<object_delta> to_import(std::vector<object_delta> all) {
  std::map<std::string, std::uint64_t> eras;  // earlier ones were erased
  for (const auto& each : all) eras[each.object.name] = std::max(eras[each.object.name], each.object.era);
  std::erase_if(all, [&](const object_delta& each) {
    return each.object.era != eras[each.object.name] || each.object.name.starts_with(reserved_names);
  });
  return all;
}

std::vector<std::vector<object_delta>> by_object(std::vector<object_delta> all, std::size_t most_bytes) {
  std::map<object_key, std::vector<object_delta>> sorted;
  for (object_delta& each : all) {
    if (!each.delta.empty() || each.object.type == 0)  // 0: the name was erased
      sorted[each.object].push_back(std::move(each));
  }
  std::vector<std::vector<object_delta>> groups;
  for (auto& [key, parts] : sorted) {
    causal_context stamps = take_stamps(parts);
    std::size_t size = most_bytes;
    for (object_delta& each : parts) {
      if (size + each.delta.size() >= most_bytes) groups.emplace_back(), size = 0;
      size += each.delta.size();
      groups.back().push_back(std::move(each));
    }
    // A node can get one group and refuse another one. It would take the entries that it lacks for dead ones.
    if (!stamps.empty() && groups.back().size() == parts.size() && size + encoded_bytes(stamps) < most_bytes)
      groups.back().back().receipt = std::move(stamps);
  }
  return groups;
}

}  // namespace hearsay::gossip

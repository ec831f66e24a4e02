// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/discards.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace hearsay::gossip {

void discards::add(const std::string& name, std::uint64_t last) {
  with_.events.add(
      event_kind::updates_lost, {}, name,
      "updates of this node are discarded, because another node has erased or restored the object "
      "without having seen them");
  note(name);
  with_.written.note_discard(name);
  last_write_ = std::max(last_write_, last);
  // The storage gets this no later than the erasure.
  if (with_.recorder) with_.recorder->note(records::kind::discards, wire::encode(names_after(reported_)));
}

void discards::restore(const std::vector<std::string>& names) {
  for (const std::string& each : names) note(each);
}

void discards::note(const std::string& name) {
  std::erase_if(latest_, [&](const object& each) { return each.name == name; });
  if (latest_.size() > most_names) latest_.erase(latest_.begin());
  latest_.push_back({name, ++count_});
}

std::vector<std::string> discards::names_after(std::uint64_t count) const {
  std::vector<std::string> names;
  for (const object& each : latest_) {
    if (each.count > count) names.push_back(each.name);
  }
  return names;
}

std::string discards::take(const wait_start& wait) {
  if (!concern(wait)) return {};
  // The caller of a wait that began before a write has not asked about that write.
  if (reported_ != count_ && (wait.discards == count_ || wait.writes >= last_write_)) {
    reported_ = count_;
    last_write_ = 0;
    if (with_.recorder) {
      with_.recorder->note(records::kind::discards, wire::encode(names_after(reported_)));
      with_.recorder->write_notes();
    }
  }
  std::vector<std::string> names = names_after(wait.reported);
  const bool more = names.size() > most_names;
  if (more) names.erase(names.begin());
  return fmt::format(
      "updates of '{}'{} are discarded, because another node has erased or restored the object without "
      "having "
      "seen them. Read it, and repeat the updates that are missing",
      fmt::join(names, "', '"), more ? " and others" : "");
}

}  // namespace hearsay::gossip

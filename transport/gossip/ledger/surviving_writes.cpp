// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/surviving_writes.hpp"

#include <algorithm>
#include <iterator>

namespace hearsay::gossip {

// Writes outlive an erasure if this node had opened the object after it, and has only learned of it now.
std::optional<own_updates> surviving_writes::outliving(const object_key& key, const object_table::entry& of,
                                                       std::uint64_t era) {
  const auto written = with_.written.objects.extract(key);
  const object_key next{key.name, key.type, era};
  own_updates own{.deltas = {},
                  .whole_state = of.own_since > era_start(era),
                  .imported = written && written.mapped().imported};
  // This process may have removed some writes of earlier ones.
  if (!own.whole_state && repeat_offline(key, era)) own.imported = true;
  if (!own.whole_state && of.opened <= era_start(era)) return std::nullopt;
  // The next holder may have continued the sums, and would send other totals under the same author.
  if (written && with_.tickets.has_handed_on_own()) {
    report_lost(key, era, "the node had already handed its writer id on");
    return std::nullopt;
  }
  const own_writes::to_object mine = written ? written.mapped() : own_writes::to_object();
  if (mine.has_inherited) {
    report_lost(key, era, "the node has sent it again with the writes of earlier holders of its writer id");
    return std::nullopt;
  }
  if (own.whole_state) {
    for (const set_aside_delta& each : of.waiting.all())
      std::ranges::copy(each.parts.encoded, std::back_inserter(own.deltas));
  } else if (auto updates = with_.logged.parts_of(key, mine.batches.minus(mine.imports)),
             imports = with_.logged.parts_of(key, mine.imports);
             updates && imports) {
    own.deltas = std::move(*updates);
    own.imports = std::move(*imports);
  } else {
    report_lost(key, era, "it had left the log by then (option log_bytes)");
  }
  if (own.imported) with_.written.objects[next].imported = true;
  if (of.state) {
    repeat(next, {});  // an open object sends its writes itself
    return own;
  }
  std::ranges::move(own.imports, std::back_inserter(own.deltas));
  repeat(next, std::move(own.deltas));
  return std::nullopt;
}

void surviving_writes::report_lost(const object_key& key, std::uint64_t era, const std::string& reason) {
  const std::string why = "it was made before this node learned of an earlier erasure, and " + reason;
  with_.events.add(event_kind::updates_lost, {}, key.name, "an update of this node is lost: " + why);
  with_.own.note_unsent({key.name, 0, era}, why);
}

bool surviving_writes::needs_eras(instant now) {
  // The batches of peers could push the writes out of a log that is small, or almost full.
  const bool roomy = with_.log.floor(with_.identity.id()) == 0 &&
                     with_.log.size_bytes() + with_.options.wire.frame_bytes < with_.options.log_bytes / 2;
  if ((with_.notes.has_peer_data() || !with_.recorder) && roomy) return false;
  if (with_.written.objects.empty()) with_.own.flush(now);
  return !with_.written.objects.empty();
}

void surviving_writes::restore(offline_writes saved) {
  offline_ = std::move(saved);
  std::vector<object_key> erased;
  for (const auto& [key, parts] : offline_.objects()) {
    if (key.era < with_.objects.era(key.name)) {
      erased.push_back(key);
    } else if (key.type != 0) {
      with_.written.objects[key].last = ++with_.written.number;  // `stop` owes them
    }
  }
  // The last process has learned of these erasures, but may have crashed before it had repeated everything.
  for (const object_key& key : erased) repeat_offline(key, with_.objects.era(key.name));
}

void surviving_writes::repeat(const object_key& key, std::vector<bytes> deltas) {
  std::vector<object_delta>& parts = to_repeat_.emplace_back();
  for (bytes& each : deltas) parts.push_back({key, with_.objects.type_name(key.type), std::move(each)});
}

// Returns true if some writes of earlier processes outlive the erasure.
bool surviving_writes::repeat_offline(const object_key& key, std::uint64_t era) {
  if (key.type != 0 && offline_.lost_since(era)) {
    with_.events.add(
        event_kind::updates_lost, {}, key.name,
        "earlier processes of this node did not know that the object was erased. Any updates that "
        "they made to it may be lost, because they wrote too much while offline (option log_bytes)");
  }
  std::vector<bytes> deltas = offline_.take(key, era);
  if (deltas.empty()) return false;
  repeat({key.name, key.type, era}, std::move(deltas));
  return true;
}

}  // namespace hearsay::gossip

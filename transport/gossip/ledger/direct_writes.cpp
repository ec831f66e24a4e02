// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/direct_writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <stdexcept>
#include <utility>

namespace hearsay::gossip {

void direct_writes::erase(const std::string& name, instant now) {
  object_delta made = with_.erased.erase(name, now);
  with_.flushes.erased(made.object, std::move(made.delta), now);
}

void direct_writes::check_restore(whole_delta& content, std::optional<timestamp> shown, instant now) {
  const object_key here = in_current_era(with_.objects, content.object);
  with_.opener.prepare_import(here, now);
  const std::shared_ptr<object> state = with_.objects.at(here).state;
  while (state && content.parts.decode_next(*state, with_.options.wire)) {
    const timestamp latest = content.parts.decoded.back()->deciding;
    // An entry that was waiting for its time at the exporting node may as well wait here.
    if (!with_.identity.time().is_future(std::min(latest, shown.value_or(latest)))) continue;
    throw std::runtime_error(
        fmt::format("'{}' is not restored: the backup has entries that are {} s ahead of this node's clock, "
                    "so no node would show them. Correct the clock, or use a backup from another node",
                    here.name, (latest.milliseconds() - with_.identity.wall()) / 1000));
  }
}

void direct_writes::restore(std::vector<object_delta> parts, std::optional<timestamp> shown, instant now) {
  with_.own.flush(now);
  std::ranges::stable_sort(parts, {}, &object_delta::object);
  const object_key first = parts.front().object;
  std::vector<whole_delta> content;
  for (object_delta& each : parts) {
    each.receipt.reset();
    add_part(content, each);
  }
  for (whole_delta& each : content) check_restore(each, shown, now);
  // An old machine may have the era of the backup.
  object_delta erasure =
      with_.erased.erase(first.name, now, content, valid_era(first.name, first.era) ? first.era : 0);
  for (object_delta& each : parts) each.object.era = erasure.object.era;
  const dot batch{with_.identity.id(), with_.own.sealed() + 1};
  for (whole_delta& each : content)
    with_.deltas.apply(std::move(each), batch, delta_intake::source::own, now);
  parts.insert(parts.begin(), std::move(erasure));
  with_.own.seal(std::move(parts), now);
}

void direct_writes::adopt_era(const std::string& name, std::uint64_t era, instant now) {
  const object_key key{name, 0, era};
  const bytes told = with_.erased.describe({.made = era_start(era), .adopts = true});
  with_.flushes.erased(key, told, now);
  with_.erased.enter_era(key, with_.identity.id(), now, told);
  repeat_writes(now);
}

void direct_writes::import(std::vector<object_delta> parts, instant now, bool even_if_known) {
  const bool keeps = !parts.empty() && parts.back().receipt && takes_receipts(parts.back().object);
  for (object_delta& each : parts) {
    each.object.era = with_.objects.era(each.object.name);
    if (!keeps) each.receipt.reset();
  }
  merge_as_own(std::move(parts), now, even_if_known || keeps);  // the receipts may be the only news
}

// Receipts remove no entry that an object has. A key that a restore or an older backup has brought back would
// stay, and vanish when some node happens to get these receipts before the key.
bool direct_writes::takes_receipts(const object_key& key) const {
  if (key.era != with_.objects.era(key.name)) return false;
  const object_table::entry* const mine = with_.objects.find(key);
  return mine == nullptr || (mine->waiting.all().empty() && !with_.objects.gaps().all().contains(key) &&
                             (!mine->state || mine->state->looks_empty()));
}

void direct_writes::take_over(std::vector<object_delta> parts, instant now) {
  for (object_delta& each : parts) each.receipt.reset();  // see `takes_receipts`
  merge_as_own(std::move(parts), now, false);
}

void direct_writes::merge_as_own(std::vector<object_delta> parts, instant now, bool even_if_known) {
  with_.own.flush(now);
  std::vector<whole_delta> deltas;
  for (const object_delta& each : parts) add_part(deltas, each);
  if (deltas.empty()) return;
  assert(deltas.size() == 1);
  const object_key key = deltas.front().object;
  const bool needed = even_if_known || key.era > with_.objects.era(key.name);
  if (!enter_era(key, with_.identity.id(), now, key.type == 0 ? parts.front().delta : bytes())) return;
  if (key.type != 0) with_.opener.prepare_import(key, now);
  const dot batch{with_.identity.id(), with_.own.sealed() + 1};
  if (!with_.deltas.apply(std::move(deltas.front()), batch, delta_intake::source::own, now).news && !needed)
    return;
  with_.own.seal(std::move(parts), now);
  if (const auto written = with_.written.objects.find(key); written != with_.written.objects.end())
    written->second.imported = true;
}

bool direct_writes::enter_era(const object_key& key, replica_id by, instant now, const bytes& told,
                              std::span<whole_delta> content) {
  if (key.era > with_.objects.era(key.name)) {
    with_.unbatched.add(key);
    if (with_.recorder) with_.recorder->copied();
  }
  const std::uint64_t discards = with_.discards.count();
  const bool current = with_.erased.enter_era(key, by, now, told, content);
  // A checkpoint may come too late. The next process would then discard, and report, the same writes again.
  // After a crash, a write of this node would also begin the era of a restore without its content.
  if (current && with_.recorder && (!content.empty() || with_.discards.count() != discards)) {
    save_erasure(key.name, content, now);
  } else {
    repeat_writes(now);
  }
  return current;
}

void direct_writes::save_erasure(const std::string& name, std::span<const whole_delta> content, instant now) {
  const object_key erased{name, 0, with_.objects.era(name)};
  std::vector<object_delta> parts{{erased, {}, erasure_of(with_.objects, name)}};
  const auto add = [&](const whole_delta& delta) {
    if (delta.object != object_key{name, delta.object.type, erased.era}) return;
    for (const bytes& each : delta.parts.encoded)
      parts.push_back({delta.object, with_.objects.type_name(delta.object.type), each});
  };
  std::ranges::for_each(content, add);
  // A copy can have half of each of these updates.
  for (const whole_delta* const each : with_.deltas.waiting_for(erased)) add(*each);
  with_.recorder->note_restore(std::move(parts));
  repeat_writes(now);
  with_.own.flush(now);
  with_.recorder->write_notes();
}

void direct_writes::repeat_writes(instant now) {
  with_.deltas.take_early(now);
  auto writes = with_.survivors.take();
  if (writes.empty()) return;
  with_.written.note_repeat();
  for (std::vector<object_delta>& parts : writes) take_over(std::move(parts), now);
  if (with_.recorder)
    with_.recorder->copied();  // a running checkpoint would remove the old era without saving the new one
}

}  // namespace hearsay::gossip

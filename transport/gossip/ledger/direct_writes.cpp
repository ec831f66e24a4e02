// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/direct_writes.hpp"

#include <cassert>
#include <utility>

namespace hearsay::gossip {

void direct_writes::erase(const std::string& name, instant now) {
  with_.survivors.forget(name);
  with_.flushes.erased(with_.erased.erase(name, now), now);
}

void direct_writes::import(std::vector<object_delta> parts, instant now, bool even_if_known) {
  for (object_delta& each : parts) each.object.era = with_.objects.era(each.object.name);
  take_over(std::move(parts), now, even_if_known);
}

void direct_writes::take_over(std::vector<object_delta> parts, instant now, bool even_if_known) {
  with_.own.flush(now);
  std::vector<whole_delta> deltas;
  for (object_delta& each : parts) {
    each.receipt.reset();  // the parts that it covers may be in another call, or of another era
    add_part(deltas, each);
  }
  if (deltas.empty()) return;
  assert(deltas.size() == 1);
  const object_key key = deltas.front().object;
  const bool needed = even_if_known || key.era > with_.objects.era(key.name);
  if (!enter_era(key, with_.identity.id(), now)) return;
  if (key.type != 0) with_.opener.prepare_import(key, now);
  const dot batch{with_.identity.id(), with_.own.sealed() + 1};
  if (!with_.deltas.apply(std::move(deltas.front()), batch, delta_intake::source::own, now).news && !needed)
    return;
  with_.own.seal(std::move(parts), now);
  if (const auto written = with_.written.objects.find(key); written != with_.written.objects.end()) {
    written->second.imports.insert(batch.by, {batch.counter, with_.own.sealed()});
    written->second.imported = true;
  }
}

bool direct_writes::enter_era(const object_key& key, replica_id by, instant now) {
  if (key.era > with_.objects.era(key.name)) {
    with_.unbatched.add(key);
    if (with_.recorder) with_.recorder->copied();
  }
  const bool current = with_.erased.enter_era(key, by, now);
  repeat_writes(now);
  return current;
}

void direct_writes::repeat_writes(instant now) {
  auto writes = with_.survivors.take();
  if (writes.empty()) return;
  with_.notes.note_repeat();
  for (std::vector<object_delta>& parts : writes) take_over(std::move(parts), now);
  if (with_.recorder)
    with_.recorder->copied();  // a running checkpoint would remove the old era without saving the new one
}

}  // namespace hearsay::gossip

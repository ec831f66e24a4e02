// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/write_notes.hpp"

#include <utility>

namespace hearsay::gossip {

void write_notes::note_write(const object_key& key, dot batch) {
  with_.objects.changed(key);
  if (key.name.starts_with(reserved_names))
    return;  // nobody erases these, and the program does not write them
  if (with_.written.add_origin(batch.by) && with_.recorder)
    with_.recorder->note_own_origins(with_.written.origins);
  const object_table::entry* const entry =
      with_.recorder && !has_peer_data_ ? with_.objects.find(key) : nullptr;
  if (entry != nullptr && entry->own_since != 0 && with_.written.objects[key].batches.empty())
    with_.recorder->note_own_since(key, entry->own_since);
  if (offline_since_ != 0 && !knows_all_eras_)
    with_.recorder->note_offline(batch.by, {offline_since_, batch.counter});
  if (!knows_all_eras_) with_.log.spare(batch.by);  // this write may have to outlive an erasure
  with_.written.add(key, batch);
}

void write_notes::adopt(const std::vector<replica_id>& origins) {
  for (const replica_id each : origins) {
    if (std::ranges::count(with_.written.origins, each) == 0) with_.written.add_origin(each);
  }
  if (with_.recorder) with_.recorder->note_own_origins(with_.written.origins);
}

// From now on, the next process cannot tell this node's writes from those of others.
void write_notes::on_peer_data() {
  if (!std::exchange(has_peer_data_, true) && with_.recorder) with_.recorder->forget_own_since();
}

void write_notes::eras_known(bool of_all) {
  knows_all_eras_ |= of_all;
  if (of_all) with_.log.spare({});
  if (with_.recorder && with_.flushes.has_flushed(repeat_touches_)) with_.recorder->forget_offline();
}

}  // namespace hearsay::gossip

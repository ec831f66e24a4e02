// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <hearsay/gossip/message.hpp>

namespace hearsay::gossip {

/// The writes that earlier processes have left in the storage before any peer could tell them of erasures.
/// They outlive an erasure from before the start of their process, so the node sends them again.
class offline_writes {
 public:
  /// What a process saves with its first such write.
  struct process {
    std::uint64_t started = 0;  ///< by the wall clock, in milliseconds
    std::uint64_t first = 0;    ///< the batch of that write

    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(started, first);
    }
  };

  /// Some of these writes.
  struct part {
    std::uint64_t started;  ///< see `process`
    bytes body;             ///< the encoded delta
  };

  /// Notes a delta or an erasure in a stored batch of a process that began at this time.
  void add(const object_delta& delta, std::uint64_t started) {
    if (!delta.object.name.starts_with(reserved_names))
      objects_[delta.object].push_back({started, delta.delta});
  }
  /// Notes that the storage lacks some batches of such a process.
  void add_loss(std::uint64_t started) { last_loss_ = std::max(last_loss_, started); }

  /// The objects that they have written to.
  const std::map<object_key, std::vector<part>>& objects() const { return objects_; }
  /// Forgets an object. Returns its deltas that outlive the erasure which begins `era`.
  std::vector<bytes> take(const object_key& key, std::uint64_t era) {
    std::vector<bytes> later;
    const auto found = objects_.extract(key);
    // An erasure on this node comes after all its writes, whatever its clock has said.
    if (!found || key.type == 0 || objects_.contains({key.name, 0, era})) return later;
    for (part& each : found.mapped()) {
      if (each.started > era_start(era)) later.push_back(std::move(each.body));
    }
    return later;
  }
  /// True if batches are gone that would have outlived this erasure.
  bool lost_since(std::uint64_t era) const { return last_loss_ > era_start(era); }
  /// Forgets the objects with this name.
  void forget(const std::string& name) {
    objects_.erase(objects_.lower_bound({name}), objects_.lower_bound({name + '\0'}));
  }

 private:
  std::map<object_key, std::vector<part>> objects_;
  std::uint64_t last_loss_ = 0;
};

}  // namespace hearsay::gossip

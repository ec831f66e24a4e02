// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/ledger/batch_log.hpp>
#include <hearsay/gossip/detail/ledger/object_table.hpp>

#include "transport/gossip/ledger/flush_queue.hpp"
#include "transport/gossip/ledger/recorder.hpp"

namespace hearsay::gossip {

/// Knows which objects the program has written to, and in which batches, also in earlier processes. A peer
/// that knows a later era of such an object drops these writes. So the node asks for the eras before it
/// counts a copy, and `surviving_writes` decides about them.
///
/// > With each batch, the storage gets what the next process needs for that decision.
class own_writes {
 public:
  struct needs {
    batch_log& log;
    object_table& objects;
    std::optional<gossip::recorder>& recorder;
    const flush_queue& flushes;
  };

  static constexpr std::size_t most_origins = 256;    ///< ids of its own that a node remembers
  static constexpr std::size_t most_erasures = 1024;  ///< likewise
  static constexpr std::size_t most_runs = 16;        ///< that a checkpoint saves for one object

  /// The writes to one object, or the erasure of one name.
  struct to_object {
    std::uint64_t last = 1;            ///< the `number` after the latest one
    dot last_batch{};                  ///< of the latest one, if this process has made it
    std::vector<records::run> runs{};  ///< the latest one last
    bool imported = false;             ///< see `own_updates`
    bool resent = false;               ///< true if the batches contain whole states
    bool mixed = false;  ///< true if a delta of another node has followed a write that may outlive an erasure

    /// Notes a write in a batch, or in the train that begins with it.
    void add(dot batch, std::uint64_t wall, bool by_this_process);
  };

  explicit own_writes(const needs& with) : with_(with) {}

  /// Notes a delta in a new batch. `wall` is 0 if hearsay has made it by itself, so nobody would miss it.
  void note_write(const object_key& key, dot batch, std::uint64_t wall);
  /// Notes the writes of another engine as those of earlier processes. Both must have the same batches.
  void adopt(const own_writes& other, replica_id self);
  /// Notes that writes are sent again, with the next flush.
  void note_repeat();
  /// Notes that a peer has taken these batches, and knew no later era of their objects.
  void note_delivered(const version_vector::entry& batches);
  /// True if peers have taken all writes to an object.
  bool is_delivered(const object_key& key) const;
  /// Saves `delivered`, if it has changed.
  void save_delivered(std::uint64_t wall);
  /// The runs of an object, for a checkpoint.
  std::vector<records::run> runs_of(const object_key& key) const;

  /// Notes that an erasure has discarded writes under this name.
  void note_discard(const std::string& name) { ++discards_[slot_of(name)]; }
  /// See `detail::discard_mark`.
  std::uint64_t discard_mark(const std::string& name) const {
    const auto found = discards_.find(slot_of(name));
    return found == discards_.end() ? 0 : found->second;
  }

  /// Notes that an object gets a delta of another node.
  void on_peer_write(const object_key& key);
  /// Notes that this process has got data from a peer.
  void on_peer_data();
  /// Notes that a peer has told the eras of all writes so far. `of_all` is true if it has told all eras.
  void eras_known(bool of_all);
  bool knows_all_eras() const { return knows_all_eras_; }

  std::map<object_key, to_object> objects;  ///< in their current eras
  std::vector<replica_id>
      origins;                   ///< under which this process and earlier ones have written, the latest last
  version_vector delivered;      ///< see `note_delivered`
  std::uint64_t number = 1;      ///< rises with each write; 1 stands for those of earlier processes
  std::uint64_t by_program = 0;  ///< the `number` after the latest write that hearsay has not made by itself
  dot last_batch{};              ///< the last one of the latest write
  std::uint64_t repeats = 0;     ///< counts the times that writes had to be sent again
  std::uint64_t misses = 0;  ///< counts the servers whose first version vector has lacked some of the writes
  /// The start of this process by the wall clock. With 0, no later process sends its writes again.
  std::uint64_t started = 0;

 private:
  void add_origin(replica_id id);
  auto delivered_runs() const {
    return [this](const records::run& each) { return delivered.at(each.origin) >= each.last; };
  }
  // Names share slots, which bounds the memory. At worst, a caller checks a write that has stayed.
  static std::size_t slot_of(const std::string& name) { return std::hash<std::string>()(name) % 4096; }

  const needs with_;
  std::map<std::size_t, std::uint64_t> discards_;

  std::list<object_key> erasures_;    // among the `objects`, the latest last
  std::uint64_t repeat_touches_ = 0;  // `touches` when writes last had to be sent again
  bool delivered_more_ = false;       // than the storage says
  bool knows_all_eras_ = false;
  bool has_peer_data_ = false;
};

}  // namespace hearsay::gossip

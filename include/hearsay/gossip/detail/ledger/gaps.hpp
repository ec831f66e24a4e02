// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string_view>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// Why an object lacks updates.
enum class gap_cause : std::uint8_t {
  no_room,           ///< see `options::set_aside_bytes`
  too_many_objects,  ///< see `options::max_objects`
  unreadable,        ///< a delta or a peer's copy could not be merged
  locked,            ///< a program kept the object locked during a comparison
  expired_early,     ///< a wrong clock has ended entries
  inherited,         ///< the peer or the storage from which the object came lacked them
  early,             ///< they belong to a later era, whose erasure has not arrived
};
/// Describes the cause and the remedy.
std::string_view to_string(gap_cause) noexcept;

/// What one object lacks.
struct gap {
  /// The batches, as (origin, sequence), whose deltas may be missing. The first batch stands for a train.
  causal_context batches{};
  /// Set if entries of unknown batches may be missing, too. A complete peer with these batches has them. They
  /// are not in `batches`: if a node with a fast clock had the only copy of one, all nodes would stay
  /// incomplete for ever.
  std::optional<causal_context> doubt{};
  gap_cause cause = gap_cause::inherited;  ///< the latest one
  instant since{0};                        ///< when the gap or its doubt began
  bool shared_by_peer = false;             ///< true if a peer has lacked all these batches, too

  /// The later era for whose erasure the object waits, or 0. A reserved batch stands for it.
  std::uint64_t awaited_era() const;
};

/// Knows what each object lacks. Acknowledgements, repairs, exports, events and `engine::health` follow from
/// it. An object without a gap is *complete*.
class gaps {
 public:
  /// Called after each change of a gap. `closed` are the batches that the object no longer lacks.
  using observer = std::function<void(const object_key& key, const causal_context& closed)>;
  /// A gap with more intervals than this, beyond one for each origin, includes the batches between new ones.
  static constexpr std::size_t most_intervals = 16;
  /// The key that stands for all objects for which the node had no room.
  static object_key unlisted() { return {}; }

  gaps(event_list& events, observer changed) : events_(events), changed_(std::move(changed)) {}

  /// All gaps.
  const std::map<object_key, gap>& all() const { return gaps_; }
  /// The gap of an object, which is empty if the object is complete.
  const gap& of(const object_key& key) const;
  /// How many of the first `known` batches of an origin no object lacks. O(gaps) after a gap has shrunk.
  std::uint64_t complete_up_to(replica_id origin, std::uint64_t known) const;

  /// Notes that an object lacks these batches.
  void add(const object_key& key, const causal_context& batches, gap_cause why, instant now);
  /// The same for one batch.
  void add(const object_key& key, dot batch, gap_cause why, instant now);
  /// Notes that an object waits for the erasure that begins an era. With 0, it waits no longer.
  void await(const object_key& key, std::uint64_t era, instant now);
  /// Since when some object has waited for an erasure. O(gaps).
  std::optional<instant> awaits_erasure() const;
  /// Notes that an object has these batches.
  void close(const object_key& key, const causal_context& batches);
  /// Makes each object that lacks some of the batches `from` lack all of `to`.
  void inherit(const causal_context& from, const causal_context& to, instant now);
  /// Forgets these batches, because the version vector has dropped their entries. Call `inherit` before.
  void drop(const causal_context& batches);
  /// Notes that a peer has sent all it has of an object.
  void compared(const object_key& key);
  /// Sets `gap::doubt`.
  void doubt(const object_key& key, causal_context all_batches, gap_cause why, instant now);
  /// Clears it.
  void end_doubt(const object_key& key);
  /// Forgets an object that was erased.
  void erase(const object_key& key);

  /// A gap as frames and records have it: a reserved batch stands for the doubt.
  static causal_context encode(causal_context batches, bool doubt);
  /// The opposite. A doubt has no batches.
  static gap decode(const causal_context& lacks);

 private:
  gap& open(const object_key& key, gap_cause why, instant now);
  void shrunk(const object_key& key, const causal_context& closed);

  event_list& events_;
  observer changed_;
  std::map<object_key, gap> gaps_;
  mutable std::optional<causal_context> in_any_;  // the union of all gaps, unless one has shrunk since
};

}  // namespace hearsay::gossip

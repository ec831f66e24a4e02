// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/detail/engaging_optional.hpp>
#include <hearsay/crdt/detail/renamed.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/gossip/role.hpp>
#include <hearsay/gossip/storage.hpp>
#include <hearsay/membership/options.hpp>
#include <hearsay/wire/limits.hpp>

namespace hearsay {

/// An option has a wrong value, or does not fit another option.
class option_error : public std::invalid_argument {
 public:
  /// `message` is the result of `what`.
  option_error(std::string_view name, const std::string& message)
      : std::invalid_argument(message), option_(name) {}

  /// The option to change, as a field of the options that the caller has passed: for example `listen` or
  /// `gossip.round_min` for a node, and `round_min` for an engine.
  const std::string& option() const noexcept { return option_; }

 private:
  std::string option_;
};

}  // namespace hearsay

namespace hearsay::gossip {

class object;

/// A point in time on the caller's monotonic clock. Only differences matter.
using instant = std::chrono::nanoseconds;
/// A span of time.
using duration = std::chrono::nanoseconds;
/// Longer times in options and calls count as this one, a century, so that no sum of times overflows.
inline constexpr duration for_ever = std::chrono::hours(24 * 36'525);

/// The direction in which batches flow in the rounds that this node starts.
enum class mode : std::uint8_t {
  push,       ///< the peer may request batches that it lacks, but sends none
  pull,       ///< the peer sends batches that this node lacks, but requests none
  push_pull,  ///< both
};

/// The settings of an engine: its limits and times. Most programs take `lan()` or `wan()` as it is; see
/// docs/reference/options.md.
struct options {
  /// For members at one site: the default times, and `members`.
  static options lan();
  /// For members at several sites, or behind mobile links. They wait longer for answers, so they take an
  /// outage of some seconds for no death.
  static options wan();

  /// The name of the cluster. Frames from other clusters are refused.
  std::string cluster = "hearsay";
  /// The address at which peers reach this node. The engine passes it on as it is.
  std::string endpoint{};
  /// Endpoints of the first peers to contact. This node's own endpoint may be among them.
  std::vector<std::string> seeds{};

  /// @name Tuning, which the presets cover
  /// @{

  /// The direction of the rounds that this node starts.
  gossip::mode mode = gossip::mode::push_pull;
  /// The number of peers contacted in a round, one after the other. Sensible values are 1 to 3.
  unsigned fanout = 1;
  /// The number of further peers that a round contacts if there are changes to spread and no peer answers.
  /// Under heavy loss, one retry halves the time of the slowest updates. More gain less, and cost digests.
  unsigned retries = 1;

  /// The shortest pause between rounds, even if there are changes to spread.
  duration round_min = std::chrono::milliseconds(10);
  /// The pause between rounds while the cluster is idle.
  duration round_max = std::chrono::seconds(1);
  /// The shortest time between two flushes, which put updates into batches. An update after a pause leaves at
  /// once, and those that follow within this time share a batch.
  duration flush_delay = std::chrono::milliseconds(3);
  /// The round-trip time assumed until one has been measured.
  duration first_rtt = std::chrono::milliseconds(25);
  /// The longest wait for the answer to a digest.
  duration max_wait = std::chrono::milliseconds(500);
  /// Digests list the origins that changed within this time. 0 means (log2(origins) + 4) * round_max.
  duration hot_window{0};
  /// The pause before an unanswered hello is repeated for the first time. It doubles with each hello.
  duration hello_min = std::chrono::milliseconds(100);
  /// The longest pause between hellos.
  duration hello_max = std::chrono::seconds(30);
  /// A peer that is silent for this time gets a hello. With many peers the time is longer.
  HEARSAY_RENAMED(duration, hello_after, std::chrono::seconds(10), silence);
  /// A peer that is silent for this time is forgotten, unless it is a seed or a member.
  duration forget_peer = std::chrono::minutes(10);
  /// A peer that sent a malformed frame is left out of rounds for this time.
  HEARSAY_RENAMED(duration, demotion_time, std::chrono::seconds(30), demotion);
  /// The pause between audits, which compare the states of two nodes. 0 turns audits off.
  HEARSAY_RENAMED(duration, audit_interval, std::chrono::seconds(10), audit);
  /// An update is set aside if its stamp is further ahead of this node's clock.
  duration max_clock_lead = std::chrono::seconds(60);
  /// @}

  /// The program's promise that no node is away for longer. Nodes then remove old tombstones of texts and
  /// counters, and report `storage_old` if the promise is broken. The default 0 promises nothing: a node can
  /// be away for any time. `duration::max()` also keeps the erased keys of an lww_map for ever. Set the same
  /// time on all nodes; see docs/operating/absence.md.
  duration keep_removals{0};

  /// @name Limits; see docs/reference/limits.md
  /// @{

  /// A value that a node publishes with `node::presence` disappears if the node is silent for this time.
  duration presence_ttl = std::chrono::seconds(10);
  /// The size limit of such a value.
  std::size_t presence_bytes = 4096;

  /// The size at which a batch is split. The batches of one update form a train; see `update_bytes`.
  std::size_t flush_bytes = 32 * 1024;
  /// The size limit of what a peer sends at once of objects that differ.
  std::size_t chunk_bytes = 256 * 1024;
  /// The size limit of the log, which keeps recent batches for peers that lack them.
  std::size_t log_bytes = std::size_t{64} << 20;
  /// The size limit for deltas that are set aside because their objects cannot take them yet. One reason is
  /// that the program has not opened the object. It counts their memory. At the limit, the node refuses new
  /// deltas, and does not confirm them.
  HEARSAY_RENAMED(std::size_t, set_aside_bytes, std::size_t{64} << 20, unopened_bytes);
  /// The bytes of updates and objects that one peer can get per second.
  std::size_t answer_rate = std::size_t{256} << 20;
  /// The most frames that wait for the transport. Beyond the limit, the oldest are dropped.
  std::size_t outbox_frames = 1024;
  /// The most objects on this node. Unopened ones count, too. Empty and erased ones without a handle do not.
  std::size_t max_objects = 65'536;
  /// The longest name of an object and the longest endpoint, in bytes.
  std::size_t max_name_bytes = 256;
  /// The most entries of the version vector. This node's own entries always have room.
  std::size_t max_origins = 65'536;
  /// The most peers that are not members. Seeds are always accepted.
  std::size_t max_peers = 256;
  /// @}

  /// Where the node keeps its state. Empty: only in memory.
  std::shared_ptr<gossip::storage> storage{};
  /// The storage keeps this many bytes of batches, or half as many as the objects take, before a checkpoint
  /// replaces them by the objects that have changed.
  std::size_t checkpoint_bytes = std::size_t{4} << 20;

  /// Limits on every frame and on the values in it.
  wire::limits wire{};

  /// Returns the id for a new replica of this node, from a random number. Empty: the number itself.
  std::function<replica_id(std::uint64_t random)> make_id{};

  /// Turns on membership. Each node then learns of all others from any seed, and the nodes monitor each
  /// other. Set it on all nodes of a cluster or on none. See membership/options.hpp. This is a std::optional,
  /// except that setting an option through `->` turns membership on.
  hearsay::detail::engaging_optional<membership::options> members{};

  /// The size up to which an update arrives as a whole, in encoded bytes. A larger one travels in pieces, and
  /// causes the event `update_split`. Set the same size on all nodes.
  std::size_t update_bytes = std::size_t{16} << 20;
  /// Creates an empty object with this name and `type_tag`, or returns null for a type that it does not know.
  /// The node then merges the object before the program opens it. `hearsay::merge_all_kinds` sets this.
  std::function<std::shared_ptr<object>(const std::string& name, std::uint32_t type,
                                        const wire::limits& most)>
      make_object{};

  /// The most names of erased objects that this node remembers. Beyond it, the node forgets the oldest one.
  std::size_t max_erased_names = std::size_t{1} << 20;
  /// Lets a process that has caught up continue the writer id of one that has ended, so that objects do not
  /// grow with each process. Turn it off on all nodes if you ever start a copy of the memory of a running
  /// process, such as a snapshot of a virtual machine. See docs/operating/short-lived.md.
  bool reuse_writers = true;
  /// Lets the node write what a merge has damaged in a document or a tree; see `merge_and_repair`. Without
  /// that, a state is exactly the join of the program's updates.
  bool repair_merges = true;
  /// The node only shows data that another node keeps for it. It counts as no copy, and confirms a batch only
  /// when its objects show it. `node_options::shared_dir` sets this.
  bool mirror = false;
  /// Set if the node belongs to a space. It then has no members and no seeds; see `engine::attach`.
  /// `node_options::server` sets this.
  std::optional<gossip::role> role{};

  /// True for a writer and a reader.
  bool is_client() const { return role && role != gossip::role::server; }
};

/// Moves what a program has set under earlier names of options to the current ones. An engine does it itself.
/// Also shortens times whose sums would overflow. Throws `std::invalid_argument` if a time is negative, or if
/// `keep_removals` has two different values.
options with_current_names(options all);

/// Selects the changes that a listener receives.
struct listen_options {
  bool local = false;  ///< true: changes made on this node, too; false: only changes from other nodes
};

}  // namespace hearsay::gossip

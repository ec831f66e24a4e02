// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

struct resources;

/// What a node saves about its contacts. Times are milliseconds since the Unix epoch.
struct saved_contacts {
  /// A node that has stopped answering.
  struct lost_peer {
    std::string name;         ///< of the member; empty for a seed
    std::string endpoint;     ///< where it was
    std::uint64_t since = 0;  ///< when this node noticed

    bool operator==(const lost_peer&) const = default;
    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(name, endpoint, since);
    }
  };

  std::uint64_t last = 0;         ///< when this node last heard from any peer, or 0
  std::vector<lost_peer> lost{};  ///< the latest one last

  bool operator==(const saved_contacts&) const = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(last, lost);
  }
};

/// Remembers which nodes this node has lost, and when it last heard from any.
///
/// Members forget a dead member after a day. So this class keeps sending hellos to the lost ones, or a longer
/// partition would end only through a seed. It also reports `storage_old` if a node was away for longer than
/// `options::keep_removals` has promised.
class contacts {
 public:
  /// Beyond this number of lost peers, the oldest is forgotten.
  static constexpr std::size_t most_lost = 256;

  /// Continues with what an earlier process has saved. `shared` must outlive this object.
  contacts(const resources& shared, saved_contacts saved, instant now);

  /// Notes that a peer has sent a frame. Returns true if this is the first one for so long that the other
  /// members have forgotten this node.
  bool heard();
  /// Notes that a member has died without a successor, or that a seed has fallen silent.
  void lost(const std::string& name, const std::string& endpoint);
  /// Notes that a node with this name, or at this endpoint, is there. O(lost peers).
  void found(const std::string& name, const std::string& endpoint);

  /// The lost peers.
  const std::vector<saved_contacts::lost_peer>& all_lost() const { return all_.lost; }
  /// Sends a hello to one of the lost members, if that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  std::uint64_t promised() const;
  void check(const std::string& who, std::uint64_t since);
  void save();

  const resources& shared_;
  saved_contacts all_;
  std::uint64_t saved_last_;       // `all_.last` in the storage
  std::uint64_t reported_at_ = 0;  // the last `storage_old`
  std::size_t turn_ = 0;           // counts the hellos
  instant next_hello_;
};

}  // namespace hearsay::gossip

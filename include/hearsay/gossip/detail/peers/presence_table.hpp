// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

class outbox;

/// Ephemeral state: each node publishes values about itself, such as the position of its cursor. Only the
/// latest value of a node counts. It travels at once and is never stored. The next value replaces a lost one.
/// An object would send each move of a cursor through every log and disk.
///
/// A node sends its values, and new ones of others, to a few random peers, and to all that only dial out. A
/// new peer gets all of them. A node repeats its own values several times in `options::presence_ttl`. A value
/// that is not repeated for that long disappears.
///
/// > A value replaces only a lower version of the same node.
class presence_table {
 public:
  struct needs {
    const gossip::options& options;
    peer_table::generator& random;
    const gossip::identity& identity;
    const peer_table& peers;
    outbox& out;
  };

  /// Identifies values of one kind.
  using topic = std::uint64_t;
  /// Called when the values of a topic have changed. It must not use the engine.
  using listener = std::function<void()>;

  /// Creates an empty table.
  explicit presence_table(const needs& with) : with_(with) {}

  /// Publishes a value of this node, or withdraws it. Throws `std::length_error` if the value is longer than
  /// `options::presence_bytes`.
  void publish(topic about, std::optional<bytes> value, instant now);
  /// Withdraws all values of this node, because it stops.
  void withdraw(instant now);
  /// The values of the other nodes.
  std::map<replica_id, bytes> all(topic about) const;
  /// Adds a listener. Returns its place for `ignore`.
  std::list<listener>::iterator on_change(topic about, listener listen) {
    auto& all = listeners_[about];
    return all.insert(all.end(), std::move(listen));
  }
  /// Removes a listener.
  void ignore(topic about, std::list<listener>::iterator place) {
    auto& all = listeners_.at(about);
    all.erase(place);
    if (all.empty()) listeners_.erase(about);
  }

  /// Takes over what is new in a message.
  void receive(replica_id from, const presence& body, instant now);
  /// Sends all values to a new peer.
  void greet(const std::string& endpoint);
  /// Withdraws the values of every node for which `gone(id)` is true.
  void remove(const std::function<bool(replica_id)>& gone);
  /// Withdraws the values of a node whose only connection has ended, and tells the peers.
  void end(replica_id who, instant now);
  /// Does all work that is due.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const { return (std::min)({send_at_, repeat_at_, expire_at_}); }

 private:
  struct value {
    std::uint64_t version = 0;
    std::optional<bytes> content{};        // nothing if it was withdrawn
    instant until{0};                      // when it ends; if it was withdrawn, when its version is forgotten
    instant remind_at = (instant::max)();  // when to wake the client whose value it is
  };
  using key = std::pair<topic, replica_id>;

  void schedule(instant now) { send_at_ = (std::min)(send_at_, (std::max)(now, earliest_)); }
  void send(instant now);
  void remind(replica_id who);
  void expire(instant now);
  void changed(topic about) const;

  const needs with_;
  std::map<key, value> others_;
  std::map<topic, value> own_;
  std::map<key, replica_id> unsent_;  // new values, and the peer that has sent them
  key last_sent_{};
  std::map<topic, std::list<listener>> listeners_;
  instant send_at_ = (instant::max)();    // when to send `unsent_`
  instant earliest_{0};                   // nothing is sent before that
  instant repeat_at_ = (instant::max)();  // when to publish this node's values again
  instant expire_at_ = (instant::max)();  // when the next value of another node ends
};

}  // namespace hearsay::gossip

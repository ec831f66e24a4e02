// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <zmq.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/keys.hpp>

namespace hearsay::transport {

/// The keys of a node: its own, and those that may connect.
///
/// Connections are encrypted with CURVE, and both sides prove their keys. Each frame also names its sender,
/// by a replica id. A node's id is the hash of its public key and of a random salt, which each of its
/// connections announces in the ZeroMQ routing id. So the receiver can verify that a frame comes from the
/// node that it names. Any thread may call.
class security {
 public:
  security(const key_pair& own, std::set<public_key> trusted);

  const public_key& id() const { return own_.id(); }
  bool trusts(const public_key& key) const;
  /// Whether a connection with this user id is a trusted or invited node.
  bool admits(std::string_view user_id) const;
  /// Replaces the keys of the nodes that may connect. Connections with a key of `invited` can only register a
  /// new node. Returns whether a node is not trusted any more.
  bool set_trusted(std::set<public_key> trusted, const std::set<public_key>& invited = {});

  /// Returns the id of a new replica of this node, and remembers its salt. The result is the same for the
  /// same random number.
  replica_id new_replica(std::uint64_t random);
  /// The salt of the newest replica.
  std::uint64_t salt() const;
  /// Identifies the sender of a frame by the routing id and the user id of its connection. Empty if its key
  /// is not trusted, or the routing id is not one of `secure_link`.
  std::optional<gossip::verified_peer> sender(std::string_view routing_id, std::string_view user_id) const;
  /// The same for the node with this key and salt.
  std::optional<gossip::verified_peer> sender(std::string_view user_id, std::uint64_t salt) const;
  /// The salt in a routing id of `secure_link`. Empty for any other routing id.
  static std::optional<std::uint64_t> salt_in(std::string_view routing_id);
  /// A short hash of a key, from which nobody can tell the key.
  static std::uint64_t fingerprint(const public_key& key);
  /// The trusted key with this fingerprint, if there is one. O(keys).
  std::optional<public_key> trusted_key(std::uint64_t fingerprint) const;
  /// The key of an invitation, if that is the user id of a connection.
  std::optional<public_key> invited(std::string_view user_id) const;

  /// Makes a socket accept trusted nodes only. Has to be called before it is bound, and while `doorman`
  /// exists.
  void secure_inbox(zmq::socket_t& socket) const;
  /// Makes a socket connect only to the node with this key.
  void secure_link(zmq::socket_t& socket, const public_key& peer) const;

  /// The user id of a connection with this CURVE key: the text of the public key. Empty if it may not
  /// connect.
  std::string user_id(std::string_view curve_key) const;

 private:
  struct entry {
    public_key key;
    std::string curve_key;
    std::uint64_t fingerprint;
  };
  using key_map = std::map<std::string, entry, std::less<>>;  // by the texts of the keys

  const key_pair own_;
  mutable std::mutex mutex_;
  key_map trusted_, invited_;
  std::map<std::string, std::string, std::less<>> user_ids_;  // by their CURVE keys
  std::uint64_t salt_ = 0;
};

/// Decides which nodes may connect, when ZeroMQ asks for it (RFC 27, ZAP). While there is none, nobody may.
class doorman {
 public:
  /// Has to be constructed before a socket is bound in this context.
  doorman(zmq::context_t& context, const security& keys);

  /// Answers all requests that wait. Returns how many nodes were refused.
  std::size_t answer();
  /// A file that gets readable at the next request after `answer`.
  int file() const { return socket_.get(zmq::sockopt::fd); }

  /// The reply to a request, both without the empty part in front. Empty for a malformed request.
  static std::vector<std::string> reply_to(const std::vector<std::string>& request, const security& keys);

 private:
  const security& keys_;
  zmq::socket_t socket_;
};

}  // namespace hearsay::transport

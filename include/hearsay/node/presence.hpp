// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/crdt/type_name.hpp>
#include <hearsay/node/detail/core.hpp>
#include <hearsay/node/subscription.hpp>
#include <hearsay/wire/codec.hpp>

namespace hearsay {

namespace detail {

/// The encoded values of a `presence`.
class presence_topic {
 public:
  presence_topic(core_ptr core, const std::string& name);

  void publish(std::optional<bytes> value) const;
  std::map<replica_id, bytes> others() const;
  subscription on_change(std::function<void()> listen) const;

 private:
  core_ptr core_;
  std::uint64_t topic_;
};

}  // namespace detail

/// Ephemeral state (the *awareness* of Yjs): each node publishes one value about itself, such as the position
/// of its cursor, who is typing, or what is being dragged.
///
///     auto cursors = node.presence<text_anchor>("cursors");
///     cursors.set(notes.read([](auto& text) { return text.anchor(12); }));
///     for (const auto& [who, anchor] : cursors.others()) …
///
/// Only the latest value of a node counts. It reaches the other nodes at once, but a value that is replaced
/// soon may be skipped. Values are never stored. A value disappears when its node withdraws it, stops or is
/// declared dead, or after `gossip::options::presence_ttl` of silence.
///
/// Any thread may call these functions.
template <class T>
class presence {
 public:
  /// Publishes the value of this node. Throws `std::length_error` if it is encoded in more than
  /// `gossip::options::presence_bytes`. Other nodes skip values that follow each other within 15 ms.
  void set(const T& value) const { topic_.publish(wire::encode(value)); }
  /// Withdraws the value of this node.
  void clear() const { topic_.publish(std::nullopt); }

  /// The values of the other nodes.
  std::map<replica_id, T> others() const {
    std::map<replica_id, T> found;
    for (const auto& [who, value] : topic_.others()) {
      try {
        found.emplace(who, wire::decode<T>(value));
      } catch (const decode_error&) {
        // a node with another version of `T`
      }
    }
    return found;
  }

  /// Calls `listen()` after values of other nodes have changed or disappeared. The rules for listeners are
  /// those of shared::on_change. Changes that come while it runs cause one more call.
  [[nodiscard]] subscription on_change(std::function<void()> listen) const {
    return topic_.on_change(std::move(listen));
  }

 private:
  friend class node;
  presence(detail::core_ptr core, const std::string& name)
      : topic_(std::move(core), name + '\0' + type_name<T>()) {}

  detail::presence_topic topic_;
};

}  // namespace hearsay

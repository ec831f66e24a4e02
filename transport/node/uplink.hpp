// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/options.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/node/mailbox.hpp"
#include "transport/node/publisher.hpp"

namespace hearsay::transport {

/// The parts of a node that its uplink uses. They outlive it.
struct uplink_needs {
  const node_options& options;
  gossip::engine& engine;
  transport_counters& counters;
  std::shared_ptr<mailbox> mail;
  publisher& out;
};

/// The way of a node to its peers: a `frame_pump`, or the connection of `hearsay::client` to the server of a
/// space. All functions need the engine's lock.
class uplink {
 public:
  using instant = gossip::instant;

  uplink() = default;
  uplink(const uplink&) = delete;
  uplink& operator=(const uplink&) = delete;
  virtual ~uplink() = default;

  /// Passes what has arrived to the engine. Returns whether there was anything.
  virtual bool receive(instant now) = 0;
  /// Sends the frames of the engine, does all work that is due, and publishes events. Returns whether there
  /// were any.
  virtual bool send(instant now) = 0;
  /// When that is due.
  virtual instant next() const = 0;
  virtual bool online() const = 0;
  virtual void set_online(bool online, instant now) = 0;
  /// See `spaces::client::renew_token`. Any thread may call it, without the lock.
  virtual void renew_token() {}
  /// See `spaces::client::refuses`.
  virtual bool refuses(instant /*since*/, instant /*now*/) { return false; }
  /// Ends the connection and its thread.
  virtual void close() {}
  /// See `spaces::client::problem`.
  virtual std::optional<gossip::diagnosis> problem() const { return std::nullopt; }
};

/// The file in the data folder of a client that says whose data it has.
inline constexpr const char* owner_file = "space";

/// Keeps clients out of the folder of a cluster, and other nodes out of that of a space. The data of the one
/// would go to the other. Throws `option_error`.
void check_kind_of_folder(const node_options& options);

}  // namespace hearsay::transport

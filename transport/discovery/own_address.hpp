// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/node/options.hpp>

#include "transport/discovery/name_watch.hpp"
#include "transport/discovery/seed_sources.hpp"
#include "transport/system/reporter.hpp"
#include "transport/zmq/endpoint.hpp"

namespace hearsay::transport {

/// The value of `node_options::advertise` for a node that nobody should dial.
inline constexpr std::string_view no_address = "none";

/// Chooses the endpoint that a node announces, and notices when the machine loses its address. Used by the
/// node's thread only.
///
/// The endpoint is always numeric, since nodes of version 0.2 save it and cannot start with a name.
class own_address {
 public:
  using instant = gossip::instant;

  /// `options.listen` is bound. Keeps references to `seeds` and `log`. Another thread calls `wake` when
  /// `tick` has work.
  own_address(const node_options& options, const seed_sources& seeds, reporter& log,
              std::function<void()> wake);

  const std::string& endpoint() const { return endpoint_; }
  /// Whether the node has chosen its endpoint itself, so that it can do without.
  bool can_move() const { return !advertised_ && listen_.scheme == parsed_endpoint::kind::tcp && !hidden_; }
  /// Gives the endpoint up, because it leads to another node. Requires `can_move`.
  void hide();

  /// Looks at the addresses of the machine, if that is due. Returns true if the connections that the node has
  /// made are dead, or if there is a network again. `endpoint` can change in any call.
  bool tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  bool fits(std::string_view address) const;
  bool choose_local();
  std::string resolved();
  void choose_endpoint();

  const parsed_endpoint listen_;
  const std::optional<public_key> key_;
  const seed_sources& seeds_;
  reporter& log_;
  const std::string undialable_;
  std::optional<parsed_endpoint> advertised_;
  std::optional<name_watch> name_;  // if that has a name
  bool hidden_;
  const bool always_hidden_;
  std::string local_;     // the address of this machine that its connections use; empty without a network
  bool settled_ = false;  // `local_` comes from the route to a seed
  bool guessed_ = false;  // it comes from no route at all, and may be that of a bridge for containers
  std::string resolved_;  // the address of `name_` in the endpoint
  std::string endpoint_;
  instant next_{0};
};

}  // namespace hearsay::transport

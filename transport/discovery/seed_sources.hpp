// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/options.hpp>

#include "transport/discovery/lan.hpp"
#include "transport/discovery/name_watch.hpp"
#include "transport/gossip/peers/seed_names.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/security.hpp"

namespace hearsay::transport {

using gossip::lan_seed;

/// Returns a seed in canonical form. Throws `std::invalid_argument` if a node with these options cannot use
/// it.
std::string check_seed(const std::string& seed, const node_options& options);

/// Turns the seeds of a node into the numeric endpoints that the engine and ZeroMQ need, and keeps these
/// current. Used by the node's thread only.
class seed_sources {
 public:
  using instant = gossip::instant;
  /// For the key in a seed whose node has rotated it: the keys that this node may have now.
  using rotations = std::map<public_key, std::vector<public_key>>;

  static constexpr std::size_t most_names = 256;

  /// Begins with the seeds in `options`, whose `listen` is bound. Keeps a reference to them. Other threads
  /// call `wake` when `tick` has work. Throws like `add`.
  seed_sources(const node_options& options, const security* keys, std::function<void()> wake);

  /// Adds a seed. Throws like `check_seed`, `std::length_error` beyond `most_names`, and like `lan`.
  void add(const std::string& seed);
  /// Lets seeds stand for the present keys of their nodes.
  void set_rotations(const rotations& all);
  /// Tells the engine what has changed, and begins the lookups that are due.
  void tick(gossip::engine& engine, instant now);
  /// When `tick` must be called next.
  instant next() const { return next_; }
  /// Searches again at once, because the network of this machine has changed.
  void restart();
  /// Stops all searches and closes their socket, or begins again. Throws like `lan`.
  void set_online(bool online);

  /// Readable when `receive` has work; -1 without the seed `lan`.
  int handle() const { return lan_ ? lan_->handle() : -1; }
  void receive(instant now);

  /// Whether a seed may be another node than this one, which announces the endpoint `own`.
  bool has_other_than(const std::string& own) const;
  /// Whether a seed may be on another machine.
  bool remote() const { return remote_; }
  /// Some addresses of the seeds on other machines, as far as they are known.
  std::vector<std::string> addresses() const;

 private:
  struct source {
    parsed_endpoint where;
    std::optional<name_watch> name{};
    std::vector<std::string> addresses{};  // without those of this node
    bool changed = true;
    bool is_sibling = false;  // see `gossip::sibling_seed`
    bool had_others = false;  // `addresses` was not empty at some time
  };

  bool is_own(const parsed_endpoint& where) const;
  void publish(gossip::engine& engine, source& seed, instant now) const;
  void publish_lan(gossip::engine& engine, bool alone, instant now);

  const node_options& options_;
  const security* const keys_;
  const parsed_endpoint listen_;
  const std::function<void()> wake_;
  std::vector<source> sources_;
  rotations rotations_;
  std::size_t names_ = 0;
  bool online_ = true;
  bool remote_ = false;
  bool wants_lan_ = false;
  std::optional<lan> lan_;
  std::vector<std::string> lan_addresses_;
  std::optional<instant> searching_since_, alone_since_;  // on the local network
  instant published_{0};                                  // when the engine was last told of that network
  instant next_{0};
};

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "transport/spaces/size_limit.hpp"

namespace hearsay::spaces {

/// The options of the engine of a space on a server, without its storage.
gossip::options engine_options(const server_options& of);

/// A space in memory: its engine, its size, and the memory that it takes.
///
/// Nobody knows what a delta adds before it is merged. So each step is a transaction: the engine merges, and
/// only if the result fits do the store and the other peers learn of it. Otherwise the caller destroys this
/// object, and loads the space again.
class loaded_space {
 public:
  /// Reads the store, and merges the objects. Runs on any thread. Throws what the store throws.
  loaded_space(const std::string& name, const server_options& options, store& disk, std::uint64_t seed,
               instant now);

  gossip::engine& engine() { return engine_; }
  const gossip::engine& engine() const { return engine_; }
  const space_storage& storage() const { return *storage_; }

  /// See `size_limit::step`.
  std::optional<std::uint64_t> step(const std::optional<size_limit::writer>& by,
                                    const std::function<void()>& work, instant now);
  /// Passes the writes of the steps so far on to the store.
  void hand_over() { storage_->hand_over(size_bound()); }

  /// True if the space can be unloaded.
  bool is_settled() const { return engine_.is_written(); }
  /// Nothing if it is damaged or incomplete, since the next peer may be able to repair it.
  std::optional<fingerprint> content() const;
  /// At least the size of the objects.
  std::uint64_t size_bound() const { return size_.bound(); }
  /// The memory that the server reserves while it loads a space of this size. Only its objects know better.
  static std::uint64_t memory_for(std::uint64_t size) { return engine_bytes + usual_ratio * size; }
  /// About the memory of this one.
  std::uint64_t memory() const;

 private:
  static constexpr std::uint64_t engine_bytes = 32 << 10;
  static constexpr std::uint64_t usual_ratio = 8;  // of the memory of an object to its encoded size

  void weigh_if_due();

  const std::shared_ptr<space_storage> storage_;
  gossip::engine engine_;
  size_limit size_;
  std::uint64_t weight_ = 0;  // the memory of the objects at the last `weigh_if_due`
  std::uint64_t weighed_size_ = 0, weighed_growth_ = 0;  // `size_bound` and `engine::growth` then
};

}  // namespace hearsay::spaces

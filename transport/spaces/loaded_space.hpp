// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "transport/spaces/link.hpp"
#include "transport/spaces/space_storage.hpp"

namespace hearsay::spaces {

/// The options of the engine of a space on a server, without its storage.
gossip::options engine_options(const server_options& of);

/// A space in memory: its engine, and the check that its clients stay within their sizes.
///
/// Nobody knows what a delta adds before it is merged. So each step is a transaction: the engine merges, and
/// only if the result fits do the store and the other peers learn of it. Otherwise the caller destroys this
/// object, and loads the space again.
///
/// > A client's step is kept only if the size is within its limit afterwards, or is no larger than before.
class loaded_space {
 public:
  /// The client whose data a step may merge.
  struct writer {
    link at;
    std::uint64_t limit = 0;
    bool patient = false;  ///< true if the space may be too large for a while, since erasures follow
  };
  /// A step did not fit.
  struct overflow {
    link by;
    std::uint64_t allowed = 0;
  };

  /// For how long a `patient` writer may keep the other peers waiting.
  static constexpr duration longest_trial = std::chrono::seconds(2);

  /// Reads the store, and merges the objects. Runs on any thread. Throws what the store throws.
  loaded_space(const std::string& name, const server_options& options, store& disk, std::uint64_t seed,
               instant now);

  gossip::engine& engine() { return engine_; }
  const gossip::engine& engine() const { return engine_; }
  const space_storage& storage() const { return *storage_; }

  /// Calls `work`, which uses the engine. `by` is empty if what it merges counts against no limit.
  std::optional<overflow> step(const std::optional<writer>& by, const std::function<void()>& work,
                               instant now);
  /// The writer whose data do not fit yet. Until they do, the engine must talk to no other peer.
  std::optional<link> on_trial() const { return trial_ ? std::optional(trial_->by) : std::nullopt; }
  /// Passes the writes of the steps so far on to the store, unless there is a trial.
  void hand_over();

  /// When a step with `engine::tick` is due.
  instant next() const { return std::min(engine_.next_tick(), trial_ ? trial_->next_look : instant::max()); }
  /// True if the space can be unloaded.
  bool is_settled() const { return !trial_ && engine_.is_written(); }
  /// Nothing if it is damaged or incomplete, since the next peer may be able to repair it.
  std::optional<fingerprint> content() const;
  /// At least the size of the objects.
  std::uint64_t size_bound() const { return measured_ + (engine_.growth() - measured_growth_); }
  /// The memory that the server reserves while it loads a space of this size. Only its objects know better.
  static std::uint64_t memory_for(std::uint64_t size) { return engine_bytes + usual_ratio * size; }
  /// About the memory of this one.
  std::uint64_t memory() const;

 private:
  static constexpr std::uint64_t engine_bytes = 32 << 10;
  static constexpr std::uint64_t usual_ratio = 8;  // of the memory of an object to its encoded size

  struct trial : overflow {
    instant until;
    instant next_look;
  };

  std::uint64_t measure(instant now);
  void weigh_if_due();
  std::optional<overflow> judge_trial(instant now);

  const std::shared_ptr<space_storage> storage_;
  gossip::engine engine_;
  std::uint64_t measured_ = 0;         // the size at the last `measure`
  std::uint64_t measured_growth_ = 0;  // `engine::growth` then
  std::uint64_t weight_ = 0;           // the memory of the objects at the last `weigh_if_due`
  std::uint64_t weighed_size_ = 0, weighed_growth_ = 0;  // `size_bound` and `engine::growth` then
  std::optional<trial> trial_;
};

}  // namespace hearsay::spaces

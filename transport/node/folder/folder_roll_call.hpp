// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <hearsay/gossip/engine.hpp>

/// The protocol of a shared folder. It does no I/O, so that a simulation can run it.
namespace hearsay::transport {

/// The options for the engine of a process, whose only seed will be the keeper. The keeper itself is an
/// ordinary member with a disk.
inline gossip::options as_mirror(gossip::options common, std::string name) {
  common.members->name = std::move(name);
  common.mirror = true;
  return common;
}

/// Asks first the keeper and then the other processes to confirm the updates that a process has made before
/// the first look. `shared_folder` explains this order.
class folder_roll_call {
 public:
  using instant = gossip::instant;

  /// Says whether only the keeper must confirm the updates, or every process of the folder.
  enum class reach { keeper, all_processes };

  explicit folder_roll_call(reach wanted) : wanted_(wanted) {}

  /// Returns true if the call is complete. `keeper()` returns the name of the keeper, which is empty while
  /// there is none. `others()` returns the set of the names of the other processes that run.
  bool look(gossip::engine& engine, instant now, const auto& keeper, const auto& others) {
    if (!saved_ && is_due(now)) call(engine, {keeper()}, now);
    if (!saved_ && !call_->complete) return false;
    if (wanted_ == reach::all_processes && (!saved_ || is_due(now))) call(engine, others(), now);
    saved_ = true;
    return call_->complete;
  }

  bool asks_all() const { return wanted_ == reach::all_processes; }
  /// True if the keeper has been asked.
  bool has_begun() const { return begun_.has_value(); }
  /// True if a look has found that the keeper has saved the updates.
  bool is_saved() const { return saved_; }
  /// When to look again, even if no frame arrives.
  instant next() const { return next_; }

 private:
  bool is_due(instant now) const { return !call_->complete && next_ <= now; }

  // Nothing wakes the node when the keeper changes or a process ends, so a call reads the names again and
  // again. It does so less often as it gets older, since many calls pile up behind a stopped process.
  void call(gossip::engine& engine, std::set<std::string> names, instant now) {
    using namespace std::chrono_literals;
    if (!begun_) begun_ = now;
    next_ = now + std::clamp<gossip::duration>((now - *begun_) / 16, 10ms, 500ms);
    call_->names = std::move(names);
    call_->complete = call_->names.empty();
    if (!call_->complete) engine.call_roll(call_, now);
  }

  reach wanted_;
  std::shared_ptr<gossip::roll_call> call_ = std::make_shared<gossip::roll_call>();
  bool saved_ = false;  // `call_` is for the other processes then
  std::optional<instant> begun_;
  instant next_ = instant::min();
};

}  // namespace hearsay::transport

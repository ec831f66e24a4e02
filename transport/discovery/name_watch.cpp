// SPDX-License-Identifier: BSL-1.0
#include "transport/discovery/name_watch.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <system_error>
#include <utility>

#include "transport/system/system.hpp"

namespace hearsay::transport {

name_watch::name_watch(std::string name, std::function<void()> wake)
    : name_(std::move(name)), wake_(std::move(wake)) {}

bool name_watch::tick(instant now, gossip::duration longest_pause) {
  pause_ = std::min(pause_, longest_pause);
  if (running_ || ended_ + pause_ > now) return false;
  const auto next = std::make_shared<errand>();
  try {
    start_quiet_thread([next, name = name_, wake = wake_] {
      lookup found;
      try {
        found = look_up(name);
      } catch (const std::exception&) {  // no memory is left; the next lookup may have some
      }
      {
        const std::lock_guard lock(next->mutex);
        next->result = std::move(found);
      }
      wake();
    }).detach();
    running_ = next;
  } catch (const std::system_error&) {  // no thread is left; the next tick tries again
  }
  return running_ != nullptr;
}

bool name_watch::update(instant now) {
  if (!running_) return false;
  std::unique_lock lock(running_->mutex);
  std::optional<lookup> found = std::move(running_->result);
  lock.unlock();
  if (!found) return false;
  running_.reset();
  ended_ = now;
  const bool changed = !found->addresses.empty() && found->addresses != known_.addresses;
  pause_ = std::max<gossip::duration>(changed ? gossip::duration{0} : 2 * pause_, std::chrono::seconds(1));
  if (changed) known_.addresses = std::move(found->addresses);
  known_.failure = std::move(found->failure);
  return true;
}

}  // namespace hearsay::transport

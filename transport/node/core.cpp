// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <thread>
#include <utility>

#include <hearsay/node/detail/core.hpp>

#include "transport/node/runner.hpp"
#include "transport/system/system.hpp"

namespace hearsay::detail {

void rest_after(std::size_t updates) {
  constexpr std::size_t few = 16, many = 100;  // a program that waits for each call makes few
  if (updates >= few) std::this_thread::sleep_for(std::chrono::microseconds(10 * std::min(updates, many)));
}

replica& core_ptr::self() const { return (*this)->writer(); }

void core_ptr::renew_identity() const {
  (*this)->run([](gossip::engine& engine) { engine.renew_identity(transport::steady_now()); });
}

void core_ptr::wait_to_update(const gossip::object& object) const {
  (*this)->require_writer();
  transport::database* const disk = (*this)->disk();
  if (disk != nullptr && disk->full() && lock_count::held == 0) disk->wait_for_room();
  if (!object.flush_waits() || lock_count::held != 0) return;
  (*this)->mail().wait_for(gossip::object::longest_flush_wait, [&] { return !object.flush_waits(); });
}

void core_ptr::touched(const std::shared_ptr<gossip::object>& object) const {
  (*this)->mail().touched(object);
}

void core_ptr::flush() const {
  if (lock_count::held == 0) (*this)->pace_writer();
}

std::shared_ptr<callback> core_ptr::add_listener(std::string object, std::function<void()> listen) const {
  return (*this)->out().add_listener(std::move(object), std::move(listen));
}

}  // namespace hearsay::detail

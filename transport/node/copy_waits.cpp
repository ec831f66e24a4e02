// SPDX-License-Identifier: BSL-1.0
#include "transport/node/copy_waits.hpp"

#include <chrono>
#include <utility>
#include <vector>

namespace hearsay::transport {

std::optional<saved_copies> copy_waits::wait(std::size_t copies, gossip::instant end) {
  const auto mine = std::make_shared<waiter>(copies);
  std::unique_lock lock(mutex_);
  if (closed_) return std::nullopt;
  new_.push_back(mine);
  lock.unlock();
  mail_.wake();
  lock.lock();
  mine->ended.wait_until(lock, std::chrono::steady_clock::time_point(end), [&] { return mine->over; });
  mine->over = true;
  return mine->found;
}

void copy_waits::begin(gossip::engine& engine, gossip::instant now) {
  std::unique_lock lock(mutex_);
  const std::size_t before = begun_.size();
  begun_.insert(begun_.end(), new_.begin(), new_.end());
  new_.clear();
  lock.unlock();                                            // a flush can take long
  if (begun_.size() != before) mail_.take_updates(engine);  // those that came before these waits
  for (std::size_t i = before; i < begun_.size(); ++i) {
    if (engine.options().members || engine.options().is_client())
      begun_[i]->count = engine.sync(begun_[i]->copies, now);
  }
}

void copy_waits::report(const gossip::engine& engine) {
  if (begun_.empty()) return;
  const bool fails = !engine.can_save();
  std::vector<std::shared_ptr<waiter>> ended;
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(begun_, [&](const std::shared_ptr<waiter>& each) {
      if (each->over) return true;
      const gossip::copy_count* const count = each->count.get();
      each->found.reset();
      if (count != nullptr && !fails) each->found = {count->own + count->others.size(), count->enough};
      each->over = !each->found || each->found->enough;
      if (each->over) ended.push_back(each);
      return each->over;
    });
  }
  for (const auto& each : ended) each->ended.notify_one();
}

void copy_waits::close() {
  const std::lock_guard lock(mutex_);
  closed_ = true;
  for (auto* const list : {&new_, &begun_}) {
    for (const auto& each : std::exchange(*list, {})) {
      if (!std::exchange(each->over, true)) each->found.reset();
      each->ended.notify_one();
    }
  }
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <utility>

#include <hearsay/sim/disk.hpp>

namespace hearsay::sim {

void disk::load(const reader& take) {
  for (std::uint64_t left = random_() % (waiting_.size() + 1); left > 0; --left) confirm();
  waiting_.clear();
  confirmed_ = collected_ = 0;
  ++process_;
  for (const auto& [key, value] : records_)
    take(key, value.empty() ? std::nullopt : std::optional<std::span<const std::byte>>(value));
}

void disk::write(gossip::storage_write changes) {
  waiting_.push_back(std::move(changes));
  ++collected_;
  hurry();
}

void disk::write_later(gossip::storage_write changes) {
  waiting_.push_back(std::move(changes));
  if (collected_++ == 0) collect(random_() % longest_collection);
}

void disk::collect(std::uint64_t turns) {
  if (turns == 0 || collected_ == 0) return hurry();
  soon([this, turns] { collect(turns - 1); });
}

void disk::hurry() {
  for (; collected_ > 0 && !stuck; --collected_) {
    soon([this] {
      if (!stuck) return confirm();
      ++collected_;  // the next `hurry` or `write` tries again
    });
  }
}

void disk::soon(std::function<void()> action) {
  later_([this, here = std::weak_ptr(here_), process = process_, action = std::move(action)] {
    if (here.lock() && process == process_) action();
  });
}

void disk::confirm() {
  if (waiting_.empty()) return;
  gossip::storage_write next = std::move(waiting_.front());
  waiting_.pop_front();
  if (next.losses == losses_) {
    if (on_rollback) std::ranges::for_each(next.rollbacks, on_rollback);
    for (const auto& [first, end] : next.erased)
      records_.erase(records_.lower_bound(first), records_.lower_bound(end));
    for (auto& [key, value] : next.records) records_[key] = std::move(value);
  }
  ++confirmed_;
}

}  // namespace hearsay::sim

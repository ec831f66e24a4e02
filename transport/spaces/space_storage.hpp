// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <list>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/spaces/store.hpp>
#include <hearsay/wire.hpp>

namespace hearsay::spaces {

/// The storage of one space's engine. It holds the writes back until the server knows that they fit.
///
/// > Without `hand_over`, the store stays as it is, and the engine confirms nothing new to its peers.
class space_storage final : public gossip::storage {
 public:
  space_storage(store& disk, std::string space) : store_(disk), space_(std::move(space)) {}

  void load(const reader& take) override {
    store_.load(space_, [&](std::string_view key, std::optional<std::span<const std::byte>> value) {
      if (key != base_key) return take(key, value);
      try {
        if (value) base_ = saved_base_ = wire::decode<std::uint64_t>(*value);
      } catch (const decode_error&) {  // no data are lost, and the size of the space takes its place
        base_ = 0;
      }
    });
  }
  void write(gossip::storage_write changes) override { write_later(std::move(changes)), hurry(); }
  void write_later(gossip::storage_write changes) override { held_.push_back(std::move(changes)); }
  void hurry() override { urgent_ = true; }
  std::uint64_t confirmed() const override {
    for (const std::uint64_t last = store_.confirmed(); !handed_.empty() && handed_.front() <= last;
         ++confirmed_)
      handed_.pop_front();
    return confirmed_;
  }
  bool full() const override { return store_.full(); }
  std::string failure() const override { return store_.failure(); }

  /// See `size_limit`. It is 0 if the space is within its limit.
  std::uint64_t base() const { return base_; }
  /// The next write saves it.
  void set_base(std::uint64_t size) { base_ = size; }

  /// Passes the writes on to the store. `size` is that of the objects.
  void hand_over(std::uint64_t size) {
    const bool urgent = std::exchange(urgent_, false);
    if (urgent && held_.empty() && is_writing()) store_.hurry();
    for (gossip::storage_write& each : held_) {
      if (std::exchange(saved_base_, base_) != base_) each.records.push_back({base_key, wire::encode(base_)});
      last_write_ = store_.write(
          {.space = {.name = space_, .bytes = size}, .changes = std::move(each), .urgent = urgent});
      handed_.push_back(last_write_);
    }
    held_.clear();
  }
  /// The store's number of the last write, or 0.
  std::uint64_t last_write() const { return last_write_; }
  /// True if the engine has not seen the confirmation of all writes that were passed on.
  bool is_writing() const { return !handed_.empty(); }

 private:
  static constexpr const char* base_key = "s";  // no record of an engine begins like that

  store& store_;
  const std::string space_;
  std::vector<gossip::storage_write> held_;
  bool urgent_ = false;
  mutable std::list<std::uint64_t> handed_;  // the store's numbers of the unconfirmed writes
  mutable std::uint64_t confirmed_ = 0;
  std::uint64_t last_write_ = 0;
  std::uint64_t base_ = 0, saved_base_ = 0;
};

}  // namespace hearsay::spaces

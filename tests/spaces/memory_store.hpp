// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <string>

#include <hearsay/spaces/store.hpp>

namespace spaces_test {

/// The disk of a simulated server. The test confirms its writes with `confirm`.
class memory_store final : public hearsay::spaces::store {
 public:
  using stored_space = hearsay::spaces::stored_space;
  struct content {
    stored_space about;
    std::map<std::string, hearsay::bytes> records;
  };

  std::optional<stored_space> find(const std::string& space) override {
    const auto found = all.find(space);
    return found == all.end() ? std::nullopt : std::optional(found->second.about);
  }
  std::vector<stored_space> list(const std::string& prefix, const std::string& after,
                                 std::size_t most) override {
    std::vector<stored_space> page;
    for (auto each = all.upper_bound(after); each != all.end() && page.size() < most; ++each) {
      if (each->first.starts_with(prefix)) page.push_back(each->second.about);
    }
    return page;
  }
  void load(const std::string& space, const hearsay::gossip::storage::reader& take) override {
    if (space == unreadable) throw std::runtime_error("the disk fails");
    if (!all.contains(space)) return;
    for (const auto& [key, value] : all.at(space).records) take(key, value);
  }
  std::uint64_t write(hearsay::spaces::space_write change) override {
    const bool urgent = change.urgent;
    waiting_.push_back(std::move(change));
    on_write(urgent);
    return confirmed_ + waiting_.size();
  }
  void hurry() override { on_write(true); }
  std::uint64_t confirmed() const override { return confirmed_; }
  bool full() const override { return filled; }
  std::string failure() const override { return filled ? "the disk is full" : ""; }

  /// Saves the next `count` writes.
  void confirm(std::size_t count) {
    for (; count != 0 && !waiting_.empty(); --count, ++confirmed_, waiting_.pop_front()) {
      hearsay::spaces::space_write& next = waiting_.front();
      content& to = all[next.space.name];
      to.about = next.space;
      for (const auto& [first, end] : next.changes.erased)
        to.records.erase(to.records.lower_bound(first), to.records.lower_bound(end));
      for (auto& [key, value] : next.changes.records) to.records[key] = std::move(value);
      if (next.erases) all.erase(next.space.name);
    }
  }
  std::size_t unconfirmed() const { return waiting_.size(); }
  /// Keeps `kept` of the unconfirmed writes.
  void crash(std::size_t kept) { confirm(kept), waiting_.clear(), confirmed_ = 0; }
  std::size_t bytes_of(const std::string& space) const {
    std::size_t sum = 0;
    for (const auto& [key, value] : all.at(space).records) sum += key.size() + value.size();
    return sum;
  }

  std::map<std::string, content> all;
  std::function<void(bool urgent)> on_write;
  bool filled = false;
  std::string unreadable = "*";

 private:
  std::deque<hearsay::spaces::space_write> waiting_;
  std::uint64_t confirmed_ = 0;
};

}  // namespace spaces_test

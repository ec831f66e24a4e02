// SPDX-License-Identifier: BSL-1.0
#include "record_log.hpp"

#include <fmt/format.h>

#include <cstring>
#include <stdexcept>

#include <hearsay/wire.hpp>

namespace hearsay::js {
namespace {

constexpr std::uint64_t log_format = 1;
constexpr std::uint64_t most_formats = 255;    // so that a search for entries computes few checksums
constexpr std::size_t least_list = 256 << 10;  // bytes before the list begins anew
constexpr std::size_t entry_cost = 512;        // reading an entry of IndexedDB takes as long as so many bytes

struct entry_header {
  std::uint64_t checksum = 0;  // of all that follows
  std::uint32_t size = 0;      // of the content
  std::uint32_t format = log_format;
  std::uint64_t follows = 0;  // the checksum of the entry before, or 0
};

std::uint64_t checksum_of(std::span<const std::byte> entry) {
  return wire::hash(entry.subspan(sizeof(std::uint64_t))) | 1;
}

// The entry with which `data` begins, or nothing if that is torn or damaged.
std::span<const std::byte> first_entry(std::span<const std::byte> data, entry_header& head) {
  if (data.size() < sizeof(head)) return {};
  std::memcpy(&head, data.data(), sizeof(head));
  if (head.size > data.size() - sizeof(head) || head.format == 0 || head.format > most_formats) return {};
  const auto whole = data.first(sizeof(head) + head.size);
  return head.checksum == checksum_of(whole) ? whole : std::span<const std::byte>();
}

bool has_entry(std::span<const std::byte> data) {
  for (entry_header head; !data.empty(); data = data.subspan(1)) {
    if (!first_entry(data, head).empty()) return true;
  }
  return false;
}

}  // namespace

struct record_log::content {
  notes noted;
  std::vector<change> changes;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(noted, changes);
  }
};

record_log::record_log(std::span<const std::byte> entries) {
  for (entry_header head; !entries.empty();) {
    const auto whole = first_entry(entries, head);
    if (whole.empty()) {
      // Only the last entry can be torn, and a first one is written as a whole.
      damaged_ = last_checksum_ == 0 || has_entry(entries);
      break;
    }
    if (head.format > log_format)
      throw std::runtime_error(
          fmt::format("the local copy has format {}, and this version of hearsay reads formats up to {}: use "
                      "a later version",
                      head.format, log_format));
    if (head.follows != last_checksum_) break;  // its transaction has overtaken one that has failed
    auto found = wire::decode<content>(whole.subspan(sizeof(head)), wire::limits::none());
    for (change& each : found.changes) apply(std::move(each));
    taken_ = noted = found.noted;
    last_checksum_ = head.checksum;
    list_bytes_ += whole.size() + entry_cost;
    entries = entries.subspan(whole.size());
  }
  if (!entries.empty()) begin_anew();
}

void record_log::load(const reader& take) {
  for (const auto& [key, value] : records_) take(key, value);
}

void record_log::apply(change what) {
  const auto erase = [this](auto first, auto end) {
    for (; first != end; first = records_.erase(first))
      record_bytes_ -= first->first.size() + first->second.size();
  };
  for (const auto& [first, end] : what.erased) {
    if (first < end) erase(records_.lower_bound(first), records_.lower_bound(end));
  }
  for (auto& [key, value] : what.records) {
    const auto [old, next] = records_.equal_range(key);
    erase(old, next);
    record_bytes_ += key.size() + value.size();
    records_.emplace_hint(next, std::move(key), std::move(value));
  }
}

void record_log::write(gossip::storage_write changes) {
  change made;
  for (auto& [first, end] : changes.erased) {
    if (first.empty()) noted.complete = false;  // the engine drops all records
    list_bytes_ += first.size() + end.size();
    made.erased.emplace_back(std::move(first), std::move(end));
  }
  for (auto& [key, value] : changes.records) {
    list_bytes_ += key.size() + value.size();
    made.records.emplace_back(std::move(key), std::move(value));
  }
  if (list_bytes_ > 2 * record_bytes_ + least_list) begin_anew();
  if (last_checksum_ != 0) waiting_.push_back(made);
  apply(std::move(made));
  changed_ = true;
  ++writes_;
}

void record_log::begin_anew() {
  last_checksum_ = 0;
  waiting_.clear();
  changed_ = true;
}

record_log::entry record_log::take() {
  content all{noted, std::exchange(waiting_, {})};
  entry_header head{.follows = last_checksum_};
  if (head.follows == 0) {
    all.changes = {{{}, {records_.begin(), records_.end()}}};
    list_bytes_ = record_bytes_;
  }
  bytes data = wire::encode(all, wire::limits::none());
  head.size = static_cast<std::uint32_t>(data.size());
  const auto prefix = std::as_bytes(std::span(&head, 1));
  data.insert(data.begin(), prefix.begin(), prefix.end());
  last_checksum_ = checksum_of(data);
  std::memcpy(data.data(), &last_checksum_, sizeof(last_checksum_));
  list_bytes_ += entry_cost;
  taken_ = noted;
  changed_ = false;
  return {std::move(data), head.follows == 0};
}

}  // namespace hearsay::js

// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/exports.hpp"

#include <utility>

#include "transport/gossip/ledger/exports.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/sqlite/record_file.hpp"

namespace hearsay::transport {
namespace {

/// Records as a storage that nobody can write.
class saved_records final : public gossip::storage {
 public:
  explicit saved_records(std::function<void(const reader&)> read) : read_(std::move(read)) {}
  void load(const reader& take) override { read_(take); }
  void write(gossip::storage_write) override {}
  std::uint64_t confirmed() const override { return 0; }

 private:
  const std::function<void(const reader&)> read_;
};

gossip::records::content load(const std::string& file) {
  saved_records source([&](const auto& take) { record_file::read_only(file, take); });
  return gossip::records::read(source);
}

}  // namespace

std::vector<gossip::object_delta> read_rest(const std::string& file, const std::function<void()>& on_damage) {
  gossip::records::content found;
  try {
    found = load(file);
    if (found.damaged != 0) on_damage();
  } catch (const sqlite_error&) {
    on_damage();  // first, since the disk may have no room for the copy
    record_file::rebuild(file);
    found = load(file);
  }
  return gossip::deltas_of(std::move(found));
}

std::vector<gossip::object_delta> read_deltas(const record_file& saved,
                                              std::span<const gossip::storage_write* const> waiting) {
  saved_records source([&](const gossip::storage::reader& take) {
    std::string first;
    saved.read(first, take);
    for (const gossip::storage_write* const each : waiting) {
      for (const auto& [key, value] : each->records) {
        if (key.starts_with(static_cast<char>(gossip::records::kind::batch))) take(key, value);
      }
    }
  });
  return gossip::deltas_of(gossip::records::read(source));
}

}  // namespace hearsay::transport

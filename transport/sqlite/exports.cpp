// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/exports.hpp"

#include <utility>

#include "transport/gossip/ledger/exports.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/sqlite/record_file.hpp"

namespace hearsay::transport {
namespace {

/// A file as a storage that nobody can write.
class saved_records final : public gossip::storage {
 public:
  explicit saved_records(std::string file) : file_(std::move(file)) {}
  void load(const reader& take) override { record_file::read_only(file_, take); }
  void write(gossip::storage_write) override {}
  std::uint64_t confirmed() const override { return 0; }

 private:
  const std::string file_;
};

gossip::records::content load(const std::string& file) {
  saved_records source(file);
  return gossip::records::read(source);
}

}  // namespace

std::vector<gossip::object_delta> read_rest(const std::string& file) {
  try {
    return gossip::deltas_of(load(file));
  } catch (const sqlite_error&) {
    record_file::rebuild(file);
    return gossip::deltas_of(load(file));
  }
}

}  // namespace hearsay::transport

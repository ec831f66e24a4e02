// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/map.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/utility.hpp>
#include <cereal/types/vector.hpp>

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/storage.hpp>

namespace hearsay::js {

/// A storage that JavaScript keeps as a list of *entries*. The first entry has all records, and each later
/// one has the writes since the one before it. The records are in memory, too, so the list can begin anew at
/// any time.
///
/// It confirms each write at once. That is safe because no later engine continues the id of this one.
///
/// > Any prefix of the list is a state that the storage has had.
class record_log final : public gossip::storage {
 public:
  /// What a replica knows beside the records of its engine.
  struct notes {
    bool unsaved = false;          ///< the server may lack updates that were made on this device
    bool complete = false;         ///< it has once had all that the server had
    bool may_write = true;         ///< by the last token
    std::int64_t clock_lead = 0;   ///< of this device before the server, in milliseconds, if it is ahead
    std::int64_t server_time = 0;  ///< the least that its clock showed when the entry was made, or 0

    bool operator==(const notes&) const = default;
    template <class Archive>
    void serialize(Archive& archive) {
      archive(unsaved, complete, may_write, clock_lead, server_time);
    }
  };
  struct entry {
    bytes data;
    bool replaces = false;  ///< all earlier ones
  };

  /// Reads the entries up to the first one that is torn or damaged. Throws `std::runtime_error` for a later
  /// format.
  explicit record_log(std::span<const std::byte> entries);

  void load(const reader& take) override;
  void write(gossip::storage_write changes) override;
  std::uint64_t confirmed() const override { return writes_; }

  /// True if an entry was damaged that no crash can have torn.
  bool was_damaged() const { return damaged_; }
  /// The bytes of all records.
  std::size_t size() const { return record_bytes_; }
  /// True if `take` has something new.
  bool has_changes() const { return changed_ || noted != taken_; }
  /// Returns the next entry.
  entry take();
  /// Lets the next entry replace all earlier ones, since one of them may be missing.
  void begin_anew();

  notes noted;

 private:
  struct change {
    std::vector<std::pair<std::string, std::string>> erased;
    std::vector<std::pair<std::string, bytes>> records;

    template <class Archive>
    void serialize(Archive& archive) {
      archive(erased, records);
    }
  };
  struct content;

  void apply(change what);

  std::map<std::string, bytes> records_;
  std::vector<change> waiting_;
  notes taken_;
  std::uint64_t writes_ = 0;
  std::uint64_t last_checksum_ = 0;  // 0 if the next entry has to be a first one
  std::size_t record_bytes_ = 0, list_bytes_ = 0;
  bool changed_ = false, damaged_ = false;
};

}  // namespace hearsay::js

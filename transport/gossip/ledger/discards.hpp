// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/gossip/copy_count.hpp>
#include <hearsay/gossip/event.hpp>

#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/ledger/recorder.hpp"

namespace hearsay::gossip {

/// Tells the program of the writes that an erasure has discarded without having seen them.
///
/// > Each running wait fails for such a write. Unless one of them has begun after the write, the next one
/// > fails, too, even in a later process.
class discards {
 public:
  struct needs {
    event_list& events;
    std::optional<gossip::recorder>& recorder;
    own_writes& written;
  };

  static constexpr std::size_t most_names = 16;  ///< in a message

  explicit discards(const needs& with) : with_(with) {}

  /// Notes that writes to an object are gone. `last` is the `own_writes::number` after the latest one.
  void add(const std::string& name, std::uint64_t last);
  /// Takes over the names that no wait of an earlier process has reported.
  void restore(const std::vector<std::string>& names);
  /// Takes over those that no wait of another engine has reported.
  void adopt(const discards& other) {
    for (const std::string& each : other.names_after(other.reported_)) add(each, 1);
  }

  /// Rises with each `add`.
  std::uint64_t count() const { return count_; }
  wait_start start_wait() const { return {with_.written.number, count_, reported_}; }
  /// True if this wait has to fail.
  bool concern(const wait_start& wait) const { return count_ > wait.reported; }
  /// See `engine::take_discarded`.
  std::string take(const wait_start& wait);

 private:
  struct object {
    std::string name;
    std::uint64_t count;  // at its latest discard
  };

  void note(const std::string& name);
  std::vector<std::string> names_after(std::uint64_t count) const;

  const needs with_;
  std::vector<object> latest_;  // one more than a message names
  std::uint64_t count_ = 0, reported_ = 0;
  std::uint64_t last_write_ = 0;  // among those that are not reported
};

}  // namespace hearsay::gossip

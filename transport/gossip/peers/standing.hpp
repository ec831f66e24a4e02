// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include <hearsay/gossip/message.hpp>

#include "transport/gossip/peers/hello_bits.hpp"

namespace hearsay::gossip {

/// What a node says about its data and its disk, in each hello and each confirmation.
struct standing {
  bool told = false;            ///< false for a node before version 0.5, which says nothing
  bool caught_up = false;       ///< its peers can catch up with it
  bool once_caught_up = false;  ///< it has caught up, or an earlier process on its storage has
  bool settled = false;         ///< it has the data of the seeds that answer, and no peer to catch up with
  bool may_found = false;       ///< see `source_verdict`
  bool has_disk = false;
  bool abstains = false;  ///< it has no disk, and knows that its cluster has some
  bool adrift = false;    ///< it has no disk, has not caught up, and none of its seeds has answered
  bool seed_has_disk = false;
  bool holds_back = false;  ///< updates of the program wait there for their time
  bool is_member = false;
  bool awaits_copy = false;  ///< it is new, is not settled, and has seen a seed with the data
  bool alone = false;        ///< it has no seed but itself, and has caught up with a process of its own
  std::uint8_t doubt = 0;    ///< see `source_verdict`
  bool has_written = false;  ///< it has never caught up, and its disk has updates of its program

  static constexpr std::uint8_t most_doubt = 7;

  /// True if the node has had the data of its cluster at some time.
  bool has_data() const { return caught_up || once_caught_up; }

  /// True if the node is still getting its first copy, so that it may know of no erasure.
  bool is_new() const { return told && !has_data() && !settled; }

  /// True if the node at this endpoint has no disk, and either abstains or only dials out.
  bool is_job(std::string_view endpoint) const {
    return told && !has_disk && (abstains || endpoint.starts_with("out:"));
  }

  bool operator==(const standing&) const = default;

  /// As the bits of `hello::abilities`.
  std::uint64_t bits() const {
    std::uint64_t all = (awaits_copy ? hello::awaits_copy : 0) | (alone ? hello_bits::is_alone : 0) |
                        doubt * hello_bits::doubt_unit | (has_written ? hello_bits::has_written : 0);
    for (unsigned place = hello::standing_shift; const auto each : fields())
      all |= std::uint64_t{this->*each} << place++;
    return all;
  }

  /// For `full_vector::caveats`, since a vector can be older than the latest hello of its sender.
  std::uint8_t caveats() const { return caught_up ? 0 : settled ? 1 : 2; }

  /// Reads the result of `bits`. An older node counts as caught up, as it always has.
  static standing in(std::uint64_t bits) {
    standing found{.awaits_copy = (bits & hello::awaits_copy) != 0,
                   .alone = (bits & hello_bits::is_alone) != 0,
                   .doubt = static_cast<std::uint8_t>(bits / hello_bits::doubt_unit & most_doubt),
                   .has_written = (bits & hello_bits::has_written) != 0};
    for (unsigned place = hello::standing_shift; const auto each : fields())
      found.*each = (bits >> place++ & 1) != 0;
    return found.told ? found : standing{.caught_up = true};
  }

 private:
  static constexpr std::array<bool standing::*, 11> fields() {
    return {&standing::told,          &standing::caught_up,  &standing::once_caught_up, &standing::settled,
            &standing::may_found,     &standing::has_disk,   &standing::abstains,       &standing::adrift,
            &standing::seed_has_disk, &standing::holds_back, &standing::is_member};
  }
};

}  // namespace hearsay::gossip

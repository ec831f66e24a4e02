// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <string>

namespace hearsay::settings {

/// One key of a cluster, as the programs list it.
struct key_row {
  std::string key, name, status;
  std::uint64_t until = 0;  ///< when an invitation ends, in seconds since the Unix epoch

  template <class Archive>
  void serialize(Archive& archive) {
    archive(key, name, status, until);
  }
};

}  // namespace hearsay::settings

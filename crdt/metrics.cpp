// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt/metrics.hpp>

namespace hearsay {

std::string metrics::printed() const {
  return fmt::format("items {}, dots {}, replicas {}, intervals {}, bytes {}", items, dots, replicas,
                     intervals, bytes);
}

std::string cursor::printed() const {
  const std::string prefix = field != 0 ? fmt::format("{}:", field) : "";
  return fmt::format("{}{}.{}{}", prefix, first, second, end ? " end" : "");
}

}  // namespace hearsay

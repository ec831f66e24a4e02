// SPDX-License-Identifier: BSL-1.0
#include <array>
#include <cstddef>

#include <hearsay/dynamic/kind.hpp>

namespace hearsay {

std::string_view to_string(kind which) noexcept {
  static constexpr std::array<std::string_view, all_kinds.size()> names{
      "counter", "counters", "set", "map", "text", "expiring_map", "document", "tree"};
  const auto index = static_cast<std::size_t>(which);
  return index < names.size() ? names[index] : "unknown";
}

std::optional<kind> kind_named(std::string_view name) noexcept {
  for (const kind each : all_kinds) {
    if (to_string(each) == name) return each;
  }
  return std::nullopt;
}

}  // namespace hearsay

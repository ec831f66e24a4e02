// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <hearsay/crdt/type_name.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::detail {

std::size_t listing_scope::level(const std::type_info& type) noexcept {
  std::size_t level = 1;
  for (const auto* each = innermost(); each != nullptr; each = each->outer_, ++level) {
    if (each->type_ == type) return level;
  }
  return 0;
}

std::string shorten_name(std::string name) {
  constexpr std::size_t most = 256;
  if (name.size() <= most) return name;
  const auto hash = fmt::format("#{:016x}", wire::hash(name));
  return name.replace(most - hash.size(), std::string::npos, hash);
}

}  // namespace hearsay::detail

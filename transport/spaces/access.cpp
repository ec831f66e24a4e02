// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>

#include <hearsay/spaces/access.hpp>

namespace hearsay::spaces {

void check_name(std::string_view space) {
  const auto allowed = [](char each) { return each > ' ' && each <= '~' && each != '*'; };
  if (!space.empty() && space.size() <= max_name_bytes && std::ranges::all_of(space, allowed) &&
      !space.starts_with("hearsay."))
    return;
  throw std::invalid_argument(fmt::format(
      "{:?} is no name of a space: use 1 to {} printable ASCII characters, without blanks and '*', "
      "and do not begin with 'hearsay.'",
      space.substr(0, 2 * max_name_bytes), max_name_bytes));
}

bool covers(std::string_view pattern, std::string_view asked) noexcept {
  return pattern.ends_with('*') ? asked.starts_with(pattern.substr(0, pattern.size() - 1)) : pattern == asked;
}

}  // namespace hearsay::spaces

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include <hearsay/dynamic/kind.hpp>

namespace hearsay::dynamic {

/// An operation of `any_object::apply` that suits its kind. It refers to the strings of its caller.
struct operation {
  std::string_view key{};
  bool removes = false;             ///< the key
  std::int64_t by = 0;              ///< what is added to a count
  std::string_view value{};         ///< of a map, or what is inserted into a text
  std::optional<std::size_t> at{};  ///< in a text; nothing stands for its end
  std::size_t count = 0;            ///< of the characters that are replaced
  std::optional<std::chrono::milliseconds> lifetime{};
};

/// Throws `std::invalid_argument` if objects of this kind have no such operation.
operation parse_operation(kind of, const nlohmann::json& given);

}  // namespace hearsay::dynamic

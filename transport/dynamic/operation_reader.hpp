// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <stdexcept>
#include <string>
#include <string_view>

#include <hearsay/dynamic/kind.hpp>

namespace hearsay::dynamic {

/// A value for a message: short, and valid UTF-8.
inline std::string excerpt(const nlohmann::json& value) {
  if (value.is_structured() || value.is_binary()) return fmt::format("a JSON {}", value.type_name());
  const auto text = value.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
  return text.size() <= 40 ? text : text.substr(0, 40) + "...";
}

/// Hands out the members of an operation, and remembers which were asked for.
class operation_reader {
 public:
  /// `what` names `given` in the messages.
  operation_reader(kind of, const nlohmann::json& given, std::string_view what = "the operation")
      : kind_(of), given_(given), what_(what) {
    if (!given.is_object()) refuse(fmt::format("{} has to be a JSON object, not {}", what, excerpt(given)));
  }

  const nlohmann::json& member(std::string_view name) {
    const auto found = given_.find(name);
    if (found == given_.end()) refuse(fmt::format(R"({} needs "{}")", what_, name));
    asked_.push_back(name);
    return *found;
  }
  bool has(std::string_view name) const { return given_.contains(name); }
  const std::string& string(std::string_view name, std::string_view expected = "a string") {
    const auto& found = member(name);
    if (!found.is_string()) refuse(name, expected);
    return found.get_ref<const std::string&>();
  }
  std::int64_t number(std::string_view name, std::int64_t least) {
    constexpr auto most = std::numeric_limits<std::int64_t>::max();
    const auto& found = member(name);
    const bool fits = found.is_number_unsigned() ? found.get<std::uint64_t>() <= std::uint64_t{most}
                                                 : found.is_number_integer();
    if (!fits || found.get<std::int64_t>() < least)
      refuse(name, fmt::format("a whole number from {} to {}", least, most));
    return found.get<std::int64_t>();
  }
  /// With 32 bits, a larger number becomes the largest one.
  std::size_t size(std::string_view name) {
    return static_cast<std::size_t>(
        std::min<std::uint64_t>(static_cast<std::uint64_t>(number(name, 0)), SIZE_MAX));
  }
  void require_no_others() const {
    for (auto each = given_.begin(); each != given_.end(); ++each) {
      if (std::ranges::find(asked_, each.key()) == asked_.end())
        refuse(fmt::format("this operation takes no {}", excerpt(each.key())));
    }
  }

  [[noreturn]] void refuse(std::string_view name, std::string_view expected) const {
    refuse(fmt::format(R"("{}" has to be {}, not {})", name, expected, excerpt(*given_.find(name))));
  }

 private:
  [[noreturn]] void refuse(const std::string& why) const {
    throw std::invalid_argument(fmt::format("{}: {}", to_string(kind_), why));
  }

  kind kind_;
  const nlohmann::json& given_;
  std::string_view what_;
  boost::container::small_vector<std::string_view, 8> asked_;
};

}  // namespace hearsay::dynamic

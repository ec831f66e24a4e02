// SPDX-License-Identifier: BSL-1.0
#include "operation.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <limits>
#include <stdexcept>
#include <string_view>
#include <vector>

namespace hearsay::dynamic {
namespace {

/// A value for a message: short, and valid UTF-8.
std::string excerpt(const nlohmann::json& value) {
  if (value.is_structured() || value.is_binary()) return fmt::format("a JSON {}", value.type_name());
  const auto text = value.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
  return text.size() <= 40 ? text : text.substr(0, 40) + "...";
}

/// Hands out the members of an operation, and remembers which were asked for.
class operation_reader {
 public:
  operation_reader(kind of, const nlohmann::json& given) : kind_(of), given_(given) {
    if (!given.is_object()) refuse("an operation has to be a JSON object, not " + excerpt(given));
  }

  const nlohmann::json& member(std::string_view name) {
    const auto found = given_.find(name);
    if (found == given_.end()) refuse(fmt::format(R"(the operation needs "{}")", name));
    asked_.push_back(name);
    return *found;
  }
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
  std::vector<std::string_view> asked_;
};

void read_edit(operation_reader& in, const std::string& what, operation& made) {
  if (what == "replace") {
    made.at = static_cast<std::size_t>(in.number("at", 0));
    made.count = static_cast<std::size_t>(in.number("count", 0));
  } else if (what != "append") {
    in.refuse("do", R"("append" or "replace")");
  }
  made.value = in.string("text");
}

void read_value(operation_reader& in, kind of, operation& made) {
  const auto& value = in.member("value");
  made.removes = value.is_null();
  if (made.removes) return;
  if (of == kind::counters) in.refuse("value", R"(null (a count changes by "add"))");
  if (of != kind::set) {
    made.value = in.string("value", "a string or null");
  } else if (!value.is_boolean() || !value.get<bool>()) {
    in.refuse("value", "true or null");
  }
}

}  // namespace

operation parse_operation(kind of, const nlohmann::json& given) {
  operation_reader in(of, given);
  operation made;
  const std::string& what = in.string("do");
  const bool counts = of == kind::counter || of == kind::counters;
  if (of == kind::text) {
    read_edit(in, what, made);
  } else if (what == "add" && counts) {
    made.by = in.number("by", std::numeric_limits<std::int64_t>::min());
  } else if (what == "set" && of != kind::counter) {
    read_value(in, of, made);
  } else {
    in.refuse("do", of == kind::counters ? R"("add" or "set")" : counts ? R"("add")" : R"("set")");
  }
  if (of != kind::counter && of != kind::text) made.key = in.string("key");
  if ((of == kind::counters || of == kind::expiring_map) && given.contains("lifetime"))
    made.lifetime = std::chrono::milliseconds(in.number("lifetime", 1));
  in.require_no_others();
  return made;
}

}  // namespace hearsay::dynamic

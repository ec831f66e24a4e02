// SPDX-License-Identifier: BSL-1.0
#include "operation.hpp"

#include <nlohmann/json.hpp>

#include <limits>
#include <string>

#include "operation_reader.hpp"

namespace hearsay::dynamic {
namespace {

void read_edit(operation_reader& in, const std::string& what, operation& made) {
  if (what == "replace") {
    made.at = static_cast<std::size_t>(in.number("at", 0));
    made.count = static_cast<std::size_t>(in.number("count", 0));
  } else if (what != "append") {
    in.refuse("do", R"("append", "replace" or "restore")");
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

// SPDX-License-Identifier: BSL-1.0
#include "text_json.hpp"

#include <array>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "carry_out.hpp"
#include "operation_reader.hpp"

namespace hearsay::dynamic {
namespace {

using nlohmann::json;

json json_of_marks(const std::vector<marked_span>& spans) {
  json all = json::array();
  for (const marked_span& each : spans) {
    json& made = all.emplace_back();
    made["position"] = each.position, made["count"] = each.count;
    made["name"] = each.name, made["value"] = each.value, made["grows"] = each.grows;
  }
  return all;
}

marked_span mark_in(const json& given) {
  operation_reader in(kind::text, given, "a mark of a version");
  marked_span made{in.size("position"), in.size("count"), in.string("name")};
  if (in.has("value")) made.value = in.string("value");
  if (in.has("grows") && !in.member("grows").is_boolean()) in.refuse("grows", "true or false");
  made.grows = given.value("grows", false);
  return made;
}

}  // namespace

json json_of(const common::text_snapshot& version) {
  json made;
  made["value"] = version.value, made["marks"] = json_of_marks(version.marks);
  return made;
}

common::text_snapshot version_in(const json& given) {
  operation_reader in(kind::text, given, "a version");
  common::text_snapshot made{in.string("value")};
  if (!in.member("marks").is_array()) in.refuse("marks", "an array");
  for (const json& each : in.member("marks")) made.marks.push_back(mark_in(each));
  return made;
}

any_object::outcome carry_out(common::text& state, replica& me, const json& operation) {
  operation_reader in(kind::text, operation);
  if (in.string("do") == "restore") {
    const common::text_snapshot version = version_in(in.member("version"));
    in.require_no_others();
    detail::marked_editor().restore(state, me, version);
  } else {
    carry_out(state, me, parse_operation(kind::text, operation));
  }
  return {.existed = true};
}

json answer(const common::text& state, const json& question) {
  operation_reader in(kind::text, question, "the question");
  const std::string& what = in.string("ask");
  if (what == "marks" || what == "snapshot") {
    in.require_no_others();
    return what == "marks" ? json_of_marks(state->marks.spans(state->text))
                           : json_of(common::snapshot(state));
  }
  if (what != "difference") in.refuse("ask", R"("marks", "snapshot" or "difference")");
  const common::text_snapshot before = version_in(in.member("before")),
                              after = version_in(in.member("after"));
  in.require_no_others();
  constexpr std::array names{"same", "added", "removed", "formatted"};
  json parts = json::array();
  for (const common::text_part& each : common::difference(before, after))
    parts.emplace_back(json_of(each.content))["change"] = names.at(static_cast<std::size_t>(each.change));
  return parts;
}

}  // namespace hearsay::dynamic

// SPDX-License-Identifier: BSL-1.0
#include "replies.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <utility>

namespace program {
namespace {

hearsay::bytes encoded(const reply& answer) {
  std::string why = "it is too large for a reply";
  try {
    auto bytes = hearsay::wire::encode(answer, reply_limits);
    if (answer.version == first_version) bytes.erase(bytes.begin());
    if (bytes.size() <= reply_limits.frame_bytes) return bytes;
  } catch (const std::length_error& error) {
    why = error.what();
  }
  reply rest = answer;
  const auto for_each_object = [&found = rest.found](const auto& use) {
    use("counters", found.counters), use("set", found.set), use("map", found.map);
    use("text", found.text), use("expiring_map", found.expiring_map);
    use("document", found.document), use("tree", found.tree);
  };
  std::pair<std::size_t, std::string_view> largest;
  for_each_object([&](std::string_view kind, const auto& object) {
    if (object)
      largest =
          std::max(largest, {hearsay::wire::encode(*object, hearsay::wire::limits::none()).size(), kind});
  });
  if (largest.second.empty()) throw std::length_error("cannot show the answer: " + why);
  for_each_object([&](std::string_view kind, auto& object) {
    if (kind == largest.second) object.reset();
  });
  rest.cannot_show(largest.second, why);
  return encoded(rest);
}

}  // namespace

reply refusal(std::string why) {
  reply made;
  made.version = with_counters;  // which programs of release 0.2.0 can read, too
  made.result = result::refused;
  made.text = std::move(why);
  return made;
}

bool send_reply(const channel& client, const reply& answer) { return client.send(encoded(answer)); }

std::string json_text(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#include "seen_path.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "operation_reader.hpp"

namespace hearsay::dynamic {
namespace {

using nlohmann::json;

// Of several equal elements, this is the one that is nearest to the index.
std::optional<std::size_t> find(const document& state, const json_path& list, const json& seen,
                                std::size_t index) {
  if (const auto id = seen.is_string() ? parse_dot(seen.get_ref<const std::string&>()) : std::nullopt)
    return state.contains(list / *id) ? std::optional(state.index(list / *id)) : std::nullopt;
  if (!seen.contains("like"))
    throw std::invalid_argument(fmt::format(
        R"(document: an entry of "seen" has to be null, an id or {{"like": value}}, not {})", excerpt(seen)));
  const std::size_t size = state.size(list);
  for (std::size_t distance = 0; distance <= size; ++distance) {
    for (const std::size_t each : {index + distance, index - distance}) {
      if (each < size && state.get(list / each) == seen["like"]) return each;
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<json_path> follow_seen(const document& state, const std::string& path, const json& seen,
                                     path_use use) {
  auto steps = static_cast<std::size_t>(std::ranges::count(path, '/'));
  if (!seen.is_array() || seen.size() > steps || !path.starts_with('/'))
    throw std::invalid_argument(
        R"(document: "seen" has to be an array, with at most one entry for each step of the path)");
  json_path made;
  for (std::string_view left = path; !left.empty();) {
    const std::string_view step = left.substr(0, left.find('/', 1));
    left.remove_prefix(step.size());
    const json* const entry = steps <= seen.size() ? &seen[seen.size() - steps] : nullptr;
    --steps;
    // The elements of an atom have no ids.
    if (entry == nullptr || entry->is_null() || state.kind(made) == json_kind::scalar) {
      made = made.str() + std::string(step);
      continue;
    }
    std::size_t index = 0;
    std::from_chars(step.data() + 1, step.data() + step.size(), index);
    const bool is_list = state.kind(made) == json_kind::list;
    index = is_list ? std::min(index, state.size(made)) : 0;
    const auto found = is_list ? find(state, made, *entry, index) : std::nullopt;
    if (!found && use == path_use::removal) return std::nullopt;
    if (!found && !(use == path_use::insertion && left.empty()))
      throw std::out_of_range(fmt::format("document: the element that was at {} is gone",
                                          excerpt(path.substr(0, path.size() - left.size()))));
    made = std::move(made) / found.value_or(index);
  }
  return made;
}

}  // namespace hearsay::dynamic

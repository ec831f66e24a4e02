// SPDX-License-Identifier: BSL-1.0
#include "bytes_map.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <functional>
#include <map>
#include <stdexcept>
#include <tuple>
#include <vector>

#include "transport/dynamic/carry_out.hpp"

namespace hearsay::c::bytes_map {
namespace {

constexpr std::string_view long_mark = "\xffpieces ";
constexpr std::size_t tag_size = 16, piece_bytes = 60'000;

struct long_value {
  std::string_view tag;
  std::size_t size = 0;
};

std::optional<long_value> as_long(std::string_view entry) {
  if (!entry.starts_with(long_mark) || entry.size() <= long_mark.size() + tag_size) return std::nullopt;
  entry.remove_prefix(long_mark.size());
  long_value found{entry.substr(0, tag_size)};
  const auto [end, error] =
      std::from_chars(entry.data() + tag_size + 1, entry.data() + entry.size(), found.size);
  const bool valid =
      error == std::errc() && end == entry.data() + entry.size() && found.size <= longest_value;
  return valid ? std::optional(found) : std::nullopt;
}

std::string key_of_piece(std::string_view key, std::size_t index) {
  return '\xff' + std::to_string(index) + ' ' + std::string(key);
}

const auto& writes_of(const lww_field_contents<std::string>& entry) {
  return detail::causal_access::store(entry);
}

// Entries whose sizes and TTLs have the same magnitudes. They probably serve the same purpose.
struct entry_group {
  std::vector<std::tuple<timestamp, std::string_view, std::size_t>> entries;  // written, key, size
  std::size_t bytes = 0;
  std::uint64_t weight = 1;  // of a byte

  // Requires the newest entry in front. That one goes last, since somebody may just have written it.
  std::uint64_t burden(bool by_size) const {
    return by_size && !entries.empty() ? 1 + weight * (bytes - std::get<2>(entries.front())) : entries.size();
  }
};

// About the logarithm to the base 4.
int magnitude(std::uint64_t number) { return static_cast<int>(std::bit_width(number)) / 2; }

}  // namespace

std::optional<std::string_view> get(const state& map, std::string_view key, std::string& joined) {
  const auto* const entry = is_piece(key) ? nullptr : map.get(key);
  return entry != nullptr ? join(map, key, *entry->get(), joined) : std::nullopt;
}

std::optional<std::string_view> join(const state& map, std::string_view key, std::string_view entry,
                                     std::string& joined) {
  const std::optional<long_value> whole = as_long(entry);
  if (!whole) return entry;
  joined.reserve(whole->size);
  for (std::size_t index = 0; joined.size() < whole->size; ++index) {
    const std::size_t before = joined.size();
    if (const auto* const piece = map.get(key_of_piece(key, index))) {
      writes_of(*piece).for_each([&](dot, const auto& each) {
        if (joined.size() == before && each.value.starts_with(whole->tag))
          joined.append(each.value, tag_size);
      });
    }
    if (joined.size() == before) return std::nullopt;
  }
  return joined;
}

std::size_t size(const state& map) {
  std::size_t keys = 0;
  for (const auto& each : map) keys += is_piece(each.first) ? 0 : 1;
  return keys;
}

void require_fit(const state& map, const dynamic::operation& wanted) {
  if (is_piece(wanted.key))
    throw std::invalid_argument(
        "a key in a map of bytes must not begin with the byte 0xff, which UTF-8 never has");
  if (wanted.value.size() > longest_value) {
    throw std::length_error(
        fmt::format("the value has {} bytes, and a map of bytes takes at most {}: store it in parts",
                    wanted.value.size(), longest_value));
  }
  require_sendable(map, key_of_piece(wanted.key, longest_value / piece_bytes));
}

void write(state& map, replica& me, const dynamic::operation& wanted) {
  if (!wanted.removes) require_fit(map, wanted);
  const deadline end = dynamic::end_of(wanted, me);
  const auto put = [&](std::string key, std::string value) {
    map.update(me, std::move(key), [&](auto& entry) { entry.set(me, std::move(value), end); });
  };
  std::size_t index = 0;
  if (wanted.removes) {
    map.erase(me, std::string(wanted.key));
  } else if (wanted.value.size() <= piece_bytes && !as_long(wanted.value)) {
    put(std::string(wanted.key), std::string(wanted.value));
  } else {
    const std::string tag = fmt::format("{:016x}", replica_id::random().value);
    for (; index * piece_bytes < wanted.value.size(); ++index)
      put(key_of_piece(wanted.key, index),
          std::string(tag).append(wanted.value.substr(index * piece_bytes, piece_bytes)));
    put(std::string(wanted.key), fmt::format("{}{} {}", long_mark, tag, wanted.value.size()));
  }
  for (std::string stale; map.contains(stale = key_of_piece(wanted.key, index)); ++index)
    map.erase(me, stale);
}

std::size_t trim(state& map, replica& me, std::size_t most_keys, std::size_t most_bytes, order by) {
  std::map<std::pair<int, int>, entry_group> groups;
  std::size_t keys = 0, bytes = 0;
  for (const auto& [key, entry] : map) {
    if (is_piece(key)) continue;
    std::size_t size = key.size() + entry_bytes;
    writes_of(entry).for_each([&](dot, const auto& each) {
      size += as_long(each.value).value_or(long_value{{}, each.value.size()}).size;
    });
    const timestamp written = writes_of(entry).newest();
    const std::uint64_t end = entry.until().milliseconds();
    const std::uint64_t lifetime =
        entry.until() == deadline() ? UINT64_MAX : end - std::min(end, written.milliseconds());
    entry_group& group =
        groups[by == order::oldest ? std::pair(0, 0) : std::pair(magnitude(size), magnitude(lifetime))];
    group.entries.emplace_back(written, key, size);
    group.bytes += size;
    // Small entries get more room, unless they would keep it for ever.
    if (magnitude(size) >= magnitude(2048) || lifetime == UINT64_MAX) group.weight = 4;
    ++keys, bytes += size;
  }
  if (keys <= most_keys && bytes <= most_bytes) return 0;
  // All nodes choose the same keys, so those that trim at the same time do not remove twice as many.
  for (auto& each : groups) std::ranges::sort(each.second.entries, std::greater());
  const auto is_too_large = [&] { return bytes > most_bytes - most_bytes / 10; };
  const auto burden = [&](const auto& each) { return each.second.burden(is_too_large()); };
  std::vector<std::string> chosen;
  while (is_too_large() || keys - chosen.size() > most_keys - most_keys / 10) {
    entry_group& heaviest = std::ranges::max_element(groups, {}, burden)->second;
    const auto [written, key, size] = heaviest.entries.back();
    heaviest.entries.pop_back();
    heaviest.bytes -= size, bytes -= size;
    chosen.emplace_back(key);
  }
  for (const std::string& key : chosen) write(map, me, {.key = key, .removes = true});
  return chosen.size();
}

}  // namespace hearsay::c::bytes_map

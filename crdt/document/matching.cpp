// SPDX-License-Identifier: BSL-1.0
#include "matching.hpp"

#include <algorithm>
#include <bit>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

#include "values.hpp"

namespace hearsay::detail {
namespace {

using nlohmann::json;

// A deeper value is refused when it is written.
constexpr std::size_t most_levels = 2 * most_steps + 2;

std::uint64_t bits_of(const json& number) {
  return number.is_number_float() ? std::bit_cast<std::uint64_t>(number.get<double>())
                                  : number.get<std::uint64_t>();
}

// Tells apart the numbers with equal bits, but not an unsigned one from a signed one.
std::uint64_t sort_of(const json& number) {
  return number.is_number_float() ? 1 : number.is_number_unsigned() && bits_of(number) >> 63 != 0 ? 2 : 3;
}

std::uint64_t hash_within(const json& value, bool typed, std::size_t levels) {
  if (levels == 0) return 0;
  if (value.is_number()) return stable_hash(bits_of(value), sort_of(value));
  if (value.is_string()) return stable_hash(value.get_ref<const std::string&>(), 4);
  if (value.is_binary()) {
    const std::uint64_t plain = hash_within(unwrapped(value), false, levels - 1);
    return typed ? stable_hash(plain, value.get_binary().subtype()) : plain;
  }
  if (!value.is_structured()) return value.is_boolean() ? value.get<bool>() ? 5 : 6 : 7;
  std::uint64_t hash = value.is_array() ? 8 : 9;
  for (auto each = value.begin(); each != value.end(); ++each)
    hash = stable_hash(hash_within(*each, typed, levels - 1),
                       value.is_array() ? hash : stable_hash(each.key(), hash));
  return hash;
}

bool same_within(const json& a, const json& b, std::size_t levels) {
  if (a.is_number() && b.is_number()) return sort_of(a) == sort_of(b) && bits_of(a) == bits_of(b);
  if (a.type() != b.type() || a.size() != b.size() || levels == 0) return false;
  if (!a.is_structured()) return a == b;
  for (auto x = a.begin(), y = b.begin(); x != a.end(); ++x, ++y) {
    if ((a.is_object() && x.key() != y.key()) || !same_within(*x, *y, levels - 1)) return false;
  }
  return true;
}

bool has_id(const json& value) { return value.is_object() && value.contains("id"); }
bool is_record(const json& value) { return value.is_object() && !has_id(value); }
// Many records agree in their flags and numbers.
bool is_telling(const json& field) { return field.is_string() || field.is_binary() || field.is_structured(); }

bool is_name(const json& field) { return field.is_string() && !field.get_ref<const std::string&>().empty(); }

// Whether two records or rows agree in half of their keys, and in one that tells something.
bool are_alike(const json& a, const json& b) {
  if (a.type() != b.type()) return false;
  std::size_t common = 0;
  bool tells = false;
  for (auto each = a.begin(); each != a.end(); ++each) {
    const auto other =
        a.is_object() ? b.find(each.key()) : b.begin() + std::min(each - a.begin(), b.end() - b.begin());
    if (other == b.end() || content_hash(*each, false) != content_hash(*other, false)) continue;
    ++common;
    tells = tells || is_telling(*each);
  }
  return tells && 2 * common >= std::max(a.size(), b.size());
}

// A row that has lost all its values is another one. Points and single cells have nothing to tell them by.
bool may_be_same_row(const json& a, const json& b) {
  const auto tells = [](const json& row) { return row.size() > 1 && std::ranges::any_of(row, is_name); };
  if (!tells(a) || !tells(b)) return true;
  const auto common = match(a.get_ref<const json::array_t&>(), b.get_ref<const json::array_t&>(), false);
  return std::ranges::any_of(common, [](std::size_t each) { return each != unmatched; });
}

class matcher {
 public:
  matcher(std::span<const json> from, std::span<const json> to)
      : from_(from), to_(to), found_(to.size(), unmatched), used_(from.size()) {}

  // Of several equal ones, the first matches the first.
  void by(const auto& key_of) {
    std::vector<std::pair<std::uint64_t, std::size_t>> left;
    for (std::size_t i = 0; i < from_.size(); ++i) {
      if (const auto key = used_[i] ? std::nullopt : key_of(from_[i])) left.emplace_back(*key, i);
    }
    std::ranges::sort(left);
    std::vector<std::size_t> taken(left.size());  // at the first of several equal keys
    for (std::size_t j = 0; j < to_.size() && !left.empty(); ++j) {
      const auto key = found_[j] != unmatched ? std::nullopt : key_of(to_[j]);
      if (!key) continue;
      const auto first = static_cast<std::size_t>(
          std::ranges::lower_bound(left, std::pair(*key, std::size_t{0})) - left.begin());
      if (first == left.size() || first + taken[first] == left.size() ||
          left[first + taken[first]].first != *key)
        continue;
      join(left[first + taken[first]++].second, j);
    }
  }

  // A record or a row that was changed and moved still has a field that no other one has.
  void by_rare_fields() {
    struct owners {
      std::size_t from = 0, to = 0, last = 0;
    };
    if (std::ranges::count(found_, unmatched) == 0 || std::ranges::count(used_, false) == 0) return;
    std::unordered_map<std::uint64_t, owners> all;
    const auto for_each_field = [&](const json& record, const auto& f) {
      for (auto each = record.begin(); (is_record(record) || record.is_array()) && each != record.end();
           ++each) {
        if (is_telling(*each))
          f(all[record.is_array() ? stable_hash(content_hash(*each, false),
                                                static_cast<std::uint64_t>(each - record.begin()))
                                  : stable_hash(each.key(), content_hash(*each, false))]);
      }
    };
    for (std::size_t i = 0; i < from_.size(); ++i)
      for_each_field(from_[i], [i](owners& of) { ++of.from, of.last = i; });
    for (const json& each : to_) for_each_field(each, [](owners& of) { ++of.to; });
    for (std::size_t j = 0; j < to_.size(); ++j) {
      for_each_field(to_[j], [&](const owners& of) {
        if (found_[j] == unmatched && of.from == 1 && of.to == 1 && !used_[of.last] &&
            are_alike(from_[of.last], to_[j]))
          join(of.last, j);
      });
    }
  }

  // Matches two arrays, or two alike records, if they are elements whose predecessors have matched.
  // Records never match by their index alone: an edit would land on another one.
  void by_predecessors() {
    for (std::size_t j = 0; j < to_.size(); ++j) {
      if (found_[j] != unmatched || (j != 0 && found_[j - 1] == unmatched)) continue;
      const std::size_t i = j == 0 ? 0 : found_[j - 1] + 1;
      if (i == from_.size() || used_[i]) continue;
      if ((from_[i].is_array() && to_[j].is_array() && may_be_same_row(from_[i], to_[j])) ||
          (is_record(from_[i]) && is_record(to_[j]) && are_alike(from_[i], to_[j])))
        join(i, j);
    }
  }

  std::vector<std::size_t> result() { return std::move(found_); }

 private:
  void join(std::size_t i, std::size_t j) { found_[j] = i, used_[i] = true; }

  std::span<const json> from_, to_;
  std::vector<std::size_t> found_;
  std::vector<bool> used_;
};

}  // namespace

std::uint64_t content_hash(const json& value, bool typed) { return hash_within(value, typed, most_levels); }
bool is_same(const json& a, const json& b) { return same_within(a, b, most_levels); }
bool have_other_ids(const json& a, const json& b) {
  return has_id(a) && has_id(b) && content_hash(a["id"], false) != content_hash(b["id"], false);
}

bool are_unlike(const json& a, const json& b) {
  for (auto each = a.begin(); each != a.end(); ++each) {
    if (is_name(*each) && b.contains(each.key()) && b[each.key()] == *each) return false;
  }
  return std::ranges::any_of(a, is_telling) && !are_alike(a, b);
}

std::vector<std::size_t> match(std::span<const json> from, std::span<const json> to, bool guess) {
  using key = std::optional<std::uint64_t>;
  matcher all(from, to);
  all.by([](const json& each) { return key(content_hash(each, false)); });
  all.by([](const json& each) { return has_id(each) ? key(content_hash(each["id"], false)) : key(); });
  if (guess) all.by_rare_fields(), all.by_predecessors();
  return all.result();
}

bool departures::has(const json& map) {
  if (before_ != nullptr) compare(*std::exchange(before_, nullptr), after_, most_steps);
  return hashes_.contains(content_hash(map, false));
}

void departures::compare(const json& before, const json* after, std::size_t levels) {
  if (!before.is_structured() || levels == 0) return;
  if (after != nullptr && (after->type() != before.type() || have_other_ids(before, *after))) after = nullptr;
  if (before.is_object()) {
    if (after == nullptr) hashes_.insert(content_hash(before, false));
    for (auto each = before.begin(); each != before.end(); ++each) {
      const bool stays = after != nullptr && after->contains(each.key());
      compare(*each, stays ? &(*after)[each.key()] : nullptr, levels - 1);
    }
    return;
  }
  std::vector<const json*> successors(before.size());
  if (after != nullptr) {
    const auto source = match(before.get_ref<const json::array_t&>(), after->get_ref<const json::array_t&>());
    for (std::size_t j = 0; j < source.size(); ++j) {
      if (source[j] != unmatched) successors[source[j]] = &(*after)[j];
    }
  }
  for (std::size_t i = 0; i < before.size(); ++i) compare(before[i], successors[i], levels - 1);
}

std::vector<bool> longest_ascent(const std::vector<std::size_t>& indexes) {
  std::vector<std::size_t> ends,
      before(indexes.size(), unmatched);  // the last one of the best series of each length
  for (std::size_t j = 0; j < indexes.size(); ++j) {
    if (indexes[j] == unmatched) continue;
    const auto end =
        std::ranges::lower_bound(ends, indexes[j], {}, [&](std::size_t each) { return indexes[each]; });
    if (end != ends.begin()) before[j] = end[-1];
    end == ends.end() ? ends.push_back(j) : void(*end = j);
  }
  std::vector<bool> found(indexes.size());
  for (std::size_t j = ends.empty() ? unmatched : ends.back(); j != unmatched; j = before[j]) found[j] = true;
  return found;
}

}  // namespace hearsay::detail

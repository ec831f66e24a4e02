// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <limits>

#include <hearsay/crdt/detail/stores/list_order.hpp>

namespace hearsay::detail {
namespace {

constexpr std::size_t digit_bytes = 8;
constexpr auto highest = std::numeric_limits<std::uint64_t>::max();
// With less room between two digits, the new place gets another digit.
constexpr std::uint64_t least_room = std::uint64_t{1} << 20;

// The same for everybody, so that a simulation can be repeated (splitmix64).
std::uint64_t random_number(dot seed) {
  auto z = seed.by.value + seed.counter * 0x9e37'79b9'7f4a'7c15;
  z = (z ^ (z >> 30)) * 0xbf58'476d'1ce4'e5b9;
  z = (z ^ (z >> 27)) * 0x94d0'49bb'1331'11eb;
  return z ^ (z >> 31);
}

std::uint64_t digit(std::string_view place, std::size_t number) {
  std::uint64_t value = 0;
  for (std::size_t i = number * digit_bytes; i < (number + 1) * digit_bytes; ++i)
    value = value << 8 | (i < place.size() ? static_cast<unsigned char>(place[i]) : 0);
  return value;
}

void append(std::string& place, std::uint64_t value) {
  for (std::size_t i = digit_bytes; i-- > 0;) place += static_cast<char>(value >> 8 * i & 0xFF);
}

}  // namespace

std::vector<std::uint64_t> digits_of(std::string_view place) {
  std::vector<std::uint64_t> digits;
  for (std::size_t i = 0; i * digit_bytes < place.size(); ++i) digits.push_back(digit(place, i));
  return digits;
}

std::string place_with(const std::vector<std::uint64_t>& digits) {
  std::string place;
  for (const auto each : digits) append(place, each);
  return place;
}

bool is_place(const std::vector<std::uint64_t>& digits) noexcept {
  return !digits.empty() && digits.size() <= most_digits && digits.back() != 0;
}

neighbour neighbour_of(std::string_view place, dot inserted, dot fresh, std::uint64_t few) noexcept {
  const auto age = fresh.counter - inserted.counter;
  return inserted.by == fresh.by && age < few ? neighbour{place, age} : neighbour{place};
}

std::string place_between(const neighbour& before, const neighbour& after, dot fresh) {
  const bool at_start = before.place.empty(), at_end = after.place.empty();
  // Elements that are inserted in a row stay close to the last one.
  const bool in_a_row = before.age != after.age, after_last = after.age < before.age;
  std::string place;
  // Whether the neighbours limit the next digit. Two elements can have the same place, and then `after` never
  // does.
  bool above = !at_start, below = !at_end && before.place < after.place;
  for (std::size_t i = 0; i < most_digits; ++i) {
    // Otherwise, digits are close to `before` and to `after` by turns. So where people insert again and again
    // between the same two elements, every second digit lasts for long (LSEQ, by Nedelec et al., 2013).
    const bool from_after = !at_end && (at_start || (in_a_row ? after_last : i % 2 == 1));
    const auto low = at_start && at_end ? highest / 2 : above ? digit(before.place, i) : 0;
    const auto high = below ? digit(after.place, i) : highest;
    if (high - low < least_room) {
      const auto closest = from_after && low < high ? high - 1 : low;
      append(place, closest);
      above = above && closest == low;
      below = below && closest == high;
      continue;
    }
    const auto room = high - low - 1;
    const auto most =
        in_a_row ? std::min(room >> 12, std::uint64_t{1} << 24) : std::min(room, std::uint64_t{1} << 48);
    const auto step = 1 + random_number(fresh) % most;
    append(place, from_after ? high - step : low + step);
    return place;
  }
  return std::string(at_start ? after.place : before.place);  // the keys then decide
}

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <bit>
#include <cassert>
#include <limits>

#include <hearsay/crdt/detail/places.hpp>

namespace hearsay::detail {
namespace {

constexpr std::size_t digit_bytes = 8;
constexpr auto highest = std::numeric_limits<std::uint64_t>::max();
// With less room between two digits, the new place gets another digit.
constexpr std::uint64_t least_room = std::uint64_t{1} << 20;

// A place with more digits lies where many elements were inserted between the same two.
constexpr std::size_t crowded_digits = 8;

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

std::size_t length(std::string_view place) { return place.size() / digit_bytes; }

std::uint64_t signature(dot event) { return random_number({{~event.by.value}, event.counter}) | 1; }

// The neighbour to which a new place stays close.
enum class lean { neither, before, after };

std::uint64_t age_of(dot event, dot fresh) {
  return event.by == fresh.by && event.counter != 0 && event.counter < fresh.counter
             ? fresh.counter - event.counter
             : highest;
}

// The side of the later event that the writer of `fresh` has made.
lean towards_later(dot before, dot after, dot fresh) {
  const std::uint64_t left = age_of(before, fresh), right = age_of(after, fresh);
  return left == right ? lean::neither : left < right ? lean::before : lean::after;
}

// In a crowd, the next element can go to either side of this one. So this halves the room at first, and takes
// less the longer a writer has gone on in one direction. That costs one or two bits for each element.
std::uint64_t crowded_step(const neighbour& before, const neighbour& after, std::uint64_t room, dot fresh) {
  const auto [young, old] = std::minmax({age_of(before.placed, fresh), age_of(after.placed, fresh)});
  const std::uint64_t streak = std::clamp<std::uint64_t>(old / young, 2, 128);
  const std::uint64_t mean = room / std::max(streak, streak * streak / 8);
  return mean - mean / 4 + random_number(fresh) % (mean / 2);
}

// Returns nothing if there is no room.
std::optional<std::string> place_between(const neighbour& before, const neighbour& after, lean row,
                                         dot fresh) {
  const bool at_start = before.place.empty(), at_end = after.place.empty();
  if (!at_end && before.place >= after.place) return std::nullopt;  // two elements can have the same place
  std::string place;
  bool above = !at_start, below = !at_end;  // whether the neighbours limit the next digit
  for (std::size_t i = 0; i < most_digits; ++i) {
    const lean side = i < crowded_digits ? row : towards_later(before.placed, after.placed, fresh);
    // Otherwise, digits are close to `before` and to `after` by turns. So where people insert again and again
    // between the same two elements, every second digit lasts for long (LSEQ, by Nedelec et al., 2013).
    const bool from_after =
        !at_end && (at_start || (side != lean::neither ? side == lean::after : i % 2 == 1));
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
    const auto most = side != lean::neither ? std::min(room >> 12, std::uint64_t{1} << 24)
                                            : std::min(room, std::uint64_t{1} << 48);
    const auto step =
        i < crowded_digits ? 1 + random_number(fresh) % most : crowded_step(before, after, room, fresh);
    append(place, from_after ? high - step : low + step);
    return place;
  }
  return std::nullopt;
}

// The elements that get new places.
struct crowd {
  std::size_t first, end;

  std::size_t size() const { return end - first; }
  // Takes in the neighbours with more than so many digits, until there are more than `most`.
  crowd widened(const siblings& all, std::size_t digits, std::size_t most) const {
    crowd wide = *this;
    while (wide.first != 0 && wide.size() <= most && length(all.at(wide.first - 1).place) > digits)
      --wide.first;
    const std::string_view low = wide.first == 0 ? std::string_view() : all.at(wide.first - 1).place;
    const auto belongs = [&](std::string_view place) { return length(place) > digits || place == low; };
    while (wide.end != all.count && wide.size() <= most && belongs(all.at(wide.end).place)) ++wide.end;
    return wide;
  }
};

// A wider crowd frees more digits. It ends before the elements that earlier calls have packed, so these are
// rarely shifted again.
crowd crowd_around(const siblings& all, std::size_t position) {
  std::size_t digits = most_digits / 8 * 7;
  crowd found = crowd{position, position}.widened(all, digits, all.count);
  // Usually a fixed number, so that two writers choose the same crowd.
  const std::size_t least = found.size() < 4096 ? most_digits / 2 : crowded_digits;
  for (const std::size_t most = 6 * found.size(); --digits >= least;) {
    const crowd wider = found.widened(all, digits, most);
    if (wider.size() > most) break;
    found = wider;
  }
  return found;
}

// Like a floating-point number for the distance of a place from `pivot`: how many bits both share, and then
// the next bits. It rises towards the pivot from either side, and is below 2^61. Writers that shift the same
// crowd at once get the same numbers, whatever each of them has inserted or erased.
std::uint64_t closeness(std::string_view place, std::string_view pivot) {
  constexpr int fraction_bits = 47;
  std::size_t i = 0;
  while (i < most_digits && digit(place, i) == digit(pivot, i)) ++i;
  if (i == most_digits) return std::uint64_t{64 * most_digits} << fraction_bits;
  const auto shared = static_cast<unsigned>(std::countl_zero(digit(place, i) ^ digit(pivot, i)));
  const std::uint64_t rest = digit(place, i) << shared | digit(place, i + 1) >> 1 >> (63 - shared);
  return std::uint64_t{64 * i + shared} << fraction_bits |
         (place < pivot ? rest : ~rest) >> (64 - fraction_bits);
}

// Packs each half of the crowd against its outer neighbour. So what other replicas insert at the same
// position meanwhile stays between the halves.
placement make_room(const siblings& all, std::size_t position, dot fresh) {
  const auto [first, end] = crowd_around(all, position);
  std::string low(first == 0 ? "" : all.at(first - 1).place), high(end == all.count ? "" : all.at(end).place);
  const std::size_t size = std::max({low.size(), high.size(), digit_bytes});
  low.resize(size);
  high.resize(size);
  for (std::size_t i = size; i-- > 0;) {  // subtracts 1; the end of the list wraps around
    if (std::exchange(high[i], static_cast<char>(high[i] - 1)) != 0) break;
  }
  assert(low <= high && length(low) + 2 <= most_digits);
  const auto with = [](std::string place, std::uint64_t last) { return append(place, last), place; };
  placement made{with(low, highest / 4 + random_number(fresh) / 2)};
  const std::string_view pivot = all.at(std::min(position, all.count - 1)).place;
  std::uint64_t last = 0;
  const auto next = [&](std::size_t i) {
    return last = std::max(last + 1, closeness(all.at(i).place, pivot));
  };
  for (std::size_t i = first; i < position; ++i) made.shifts.push_back({i, with(low, next(i))});
  last = 0;
  for (std::size_t i = end; i-- > position;) made.shifts.push_back({i, with(high, highest - next(i))});
  return made;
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

placement find_place(const siblings& all, std::size_t position, dot fresh) {
  const neighbour before = position == 0 ? neighbour() : all.at(position - 1);
  const neighbour after = position == all.count ? neighbour() : all.at(position);
  // Elements that a writer inserts in a row stay close together, so that those of others do not come between
  // them.
  lean row = towards_later(before.inserted, after.inserted, fresh);
  // At either end of the list, any neighbour from this writer continues a row. Inside, it has to be recent.
  const bool inside = position != 0 && position != all.count;
  if (row != lean::neither && inside &&
      !all.is_recent(row == lean::before ? before.inserted : after.inserted))
    row = lean::neither;
  if (auto found = place_between(before, after, row, fresh)) return {std::move(*found)};
  return make_room(all, position, fresh);
}

std::string place_after(std::string_view last, dot fresh) {
  return place_between({last}, {}, last.empty() ? lean::neither : lean::before, fresh).value();
}

std::string as_shift(std::string place, dot event) {
  append(place, signature(event));
  return place;
}

bool is_shift(std::string_view place, dot event) noexcept {
  return length(place) > 2 && digit(place, length(place) - 1) == signature(event);
}

// A change of the content takes over the rank of a shift, so these can add up while a replica is away.
std::uint64_t move_rank(std::string_view place) noexcept { return length(place) > 1 ? 1024 : 1; }

}  // namespace hearsay::detail

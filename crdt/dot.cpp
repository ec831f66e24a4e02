// SPDX-License-Identifier: BSL-1.0
#include <charconv>

#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay {

std::string dot::printed() const { return fmt::format("{}:{}", by, counter); }

std::optional<dot> parse_dot(std::string_view text) noexcept {
  constexpr std::size_t digits = 16;
  if (text.size() < digits + 2 || text[digits] != ':') return std::nullopt;
  const auto read = [](std::string_view number, std::uint64_t& into, int base) {
    const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), into, base);
    return error == std::errc() && end == number.data() + number.size();
  };
  dot made;
  const bool right =
      read(text.substr(0, digits), made.by.value, 16) && read(text.substr(digits + 1), made.counter, 10);
  return right && made.counter != 0 ? std::optional(made) : std::nullopt;
}

std::string interval::printed() const {
  return lo == hi ? fmt::format("{}", lo) : fmt::format("{}-{}", lo, hi);
}

void detail::throw_collision(dot which) {
  throw collision_error(fmt::format(
      "dot {} names two different events: two replicas use the same id; give one of them a new id", which));
}

}  // namespace hearsay

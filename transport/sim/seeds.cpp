// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <charconv>
#include <cstdlib>
#include <fstream>
#include <numeric>
#include <stdexcept>
#include <string_view>

#include <hearsay/sim/seeds.hpp>

namespace hearsay::sim {
namespace {

std::string_view variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? std::string_view() : value;
}

bool read_seed(std::string_view text, std::uint64_t& seed) {
  const auto read = std::from_chars(text.data(), text.data() + text.size(), seed);
  return read.ec == std::errc{} && read.ptr == text.data() + text.size();
}

// Quotes a word for a shell, if necessary.
std::string quoted(const std::string& word) {
  constexpr std::string_view plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./=:,+@%";
  if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return word;
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out.append("'");
}

}  // namespace

std::vector<std::uint64_t> seeds(std::uint64_t quick, std::uint64_t nightly) {
  if (const auto wanted = variable("HEARSAY_SEED"); !wanted.empty()) {
    std::uint64_t seed = 0;
    if (!read_seed(wanted, seed)) {
      throw std::invalid_argument(fmt::format("HEARSAY_SEED must be a number, not '{}'", wanted));
    }
    return {seed};
  }
  std::uint64_t first = 1, last = variable("HEARSAY_NIGHTLY") == "1" ? nightly : quick;
  if (const auto range = variable("HEARSAY_SEEDS"); !range.empty()) {
    const auto dash = range.find('-');
    if (dash == range.npos || !read_seed(range.substr(0, dash), first) ||
        !read_seed(range.substr(dash + 1), last) || last < first) {
      throw std::invalid_argument(
          fmt::format("HEARSAY_SEEDS must be a range such as 1-100, not '{}'", range));
    }
  }
  std::vector<std::uint64_t> all(static_cast<std::size_t>(last + 1 - first));
  std::iota(all.begin(), all.end(), first);
  return all;
}

std::string replay(std::uint64_t seed) {
  std::string out = fmt::format("HEARSAY_SEED={}", seed);
  std::ifstream words("/proc/self/cmdline", std::ios::binary);
  for (std::string word; std::getline(words, word, '\0');) out.append(" ").append(sim::quoted(word));
  return out;
}

}  // namespace hearsay::sim

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cctype>
#include <fstream>
#include <map>
#include <string>
#include <utility>

#include <hearsay/crdt/concepts.hpp>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/unit/wire/samples.hpp"

namespace golden {

using hearsay::bytes;
namespace wire = hearsay::wire;

/// The summary of a state, by which nodes compare it.
std::pair<std::uint64_t, std::uint64_t> summary_halves(const auto& state) {
  const hearsay::summary sum = hearsay::summary_of(state, {}, hearsay::summary_key({}));
  return {static_cast<std::uint64_t>(sum >> 64), static_cast<std::uint64_t>(sum)};
}

/// A file of lines `name: bytes in hex`. Blanks between bytes and text after a `#` are ignored. The bytes
/// never change within a wire version, because other programs and files depend on them.
class golden_file {
 public:
  /// With `only`, reads only the line of that name, and lines whose names continue it after a comma.
  explicit golden_file(const std::string& name, const std::string& only = {}) : name_(name) {
    std::ifstream file(testing::source_path("tests/golden/" + name));
    REQUIRE(file);
    for (std::string line; std::getline(file, line);) {
      line.resize(std::min(line.size(), line.find('#')));
      const std::size_t colon = line.find(": ");
      if (colon == std::string::npos) continue;
      if (!only.empty() && line.substr(0, colon) != only && !line.starts_with(only + ", ")) continue;
      std::string digits;
      for (const char each : line.substr(colon + 2)) {
        if (std::isxdigit(static_cast<unsigned char>(each)) != 0) digits += each;
      }
      CAPTURE(line);
      REQUIRE(lines_.emplace(line.substr(0, colon), digits).second);
    }
  }
  golden_file(const golden_file&) = delete;
  golden_file& operator=(const golden_file&) = delete;
  ~golden_file() {
    INFO("lines of " << name_ << " that no test has used, starting with "
                     << (lines_.empty() ? "" : lines_.begin()->first));
    CHECK(lines_.empty());
  }

  bool has(const std::string& line) const { return lines_.contains(line); }

  /// Returns the bytes of a line and marks it as used. Every line must be taken exactly once.
  bytes take(const std::string& line) {
    INFO("line \"" << line << "\" of " << name_);
    const auto found = lines_.find(line);
    REQUIRE(found != lines_.end());
    bytes out;
    for (std::size_t at = 0; at + 1 < found->second.size(); at += 2) {
      out.push_back(static_cast<std::byte>(std::stoi(found->second.substr(at, 2), nullptr, 16)));
    }
    lines_.erase(found);
    return out;
  }

  /// Checks that `value` encodes to the bytes of that line, and that they decode to `value`.
  template <class T>
  void check(const std::string& line, const T& value) {
    INFO("line \"" << line << "\" of " << name_ << "; the bytes are " << wire_test::hex(wire::encode(value)));
    const bytes expected = take(line);
    CHECK(wire_test::hex(wire::encode(value)) == wire_test::hex(expected));
    CHECK((wire::decode<T>(expected) == value));
  }

 private:
  std::string name_;
  std::map<std::string, std::string> lines_;
};

}  // namespace golden

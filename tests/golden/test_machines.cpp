// SPDX-License-Identifier: BSL-1.0
//
// Values for which compilers and standard libraries differ. machines.txt has what x86-64 with libstdc++
// writes.
#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/golden/golden.hpp"
#include "tests/unit/crdt/crdt_test.hpp"

namespace machines {

using namespace hearsay;
namespace chrono = std::chrono;

constexpr char high = '\xe9', highest = '\xff';
enum class grade : char {};
struct tag {
  char letter = 0;
  std::int32_t number = 0;
};

// Checks the name, the bytes and the summary of a set of these elements, and which of them is the largest.
template <class T>
void check_elements(const std::string& what, const std::vector<T>& elements) {
  golden::golden_file file("machines.txt", what);
  auto me = crdt_test::replica_with_id(1);
  g_set<T> set;
  max_register<T> largest;
  for (const T& each : elements) set.add(me, each), largest.raise(me, each);
  file.check(what + ", name", type_name<g_set<T>>());
  file.check(what + ", set", set);
  file.check(what + ", summary", golden::summary_halves(set));
  file.check(what + ", largest", largest);
}

TEST_CASE("char is ordered as signed on every machine", "[golden]") {
  check_elements<char>("char", {'a', high, '\0', highest, '\x7f', '\x80'});
  check_elements<grade>("enum of char", {grade{'a'}, grade{high}});
  check_elements<std::string>("string", {"a", {high}});
  check_elements<tag>("struct", {{'a', 1}, {high, 2}, {high, -1}});
  check_elements<std::pair<char, std::int32_t>>("pair", {{'a', 1}, {high, 2}});
  check_elements<std::array<char, 2>>("array", {{'a', 'b'}, {'a', high}, {highest, 'a'}});
  check_elements<std::vector<char>>("vector", {{'a'}, {high, 'a'}, {high}, {}});
  check_elements<std::optional<char>>("optional", {'a', high, std::nullopt});
  check_elements<std::variant<bool, char>>("variant", {'a', high, true});
  check_elements<std::set<char>>("set", {{'a', 'b'}, {'b', high, highest}, {high}, {'a', highest}, {}});
  check_elements<std::map<char, char>>("map", {{{'a', high}, {high, 'a'}}, {{'a', 'a'}}, {{'a', high}}});
}

TEST_CASE("the keys of a map are sorted with char as signed", "[golden]") {
  auto me = crdt_test::replica_with_id(1);
  lww_map<char, std::int32_t> map;
  for (const char key : {'a', high, 'b'}) map.put(me, key, 1);
  std::string keys;
  for (const auto& [key, value] : map.sorted()) keys += key;
  CHECK(keys == std::string{high, 'a', 'b'});
  CHECK_THROWS_AS(wire::decode<std::set<char>>(wire::encode(std::string{'a', high})), decode_error);
}

TEST_CASE("durations have the same names and summaries with every standard library", "[golden]") {
  check_elements<chrono::minutes>("minutes", {chrono::minutes(-3), chrono::minutes(300)});
  check_elements<chrono::years>("years", {chrono::years(2)});
  check_elements<chrono::sys_days>("day", {chrono::sys_days(chrono::days(20'000))});
  using milliseconds = chrono::sys_time<chrono::milliseconds>;
  check_elements<milliseconds>("time", {milliseconds(chrono::milliseconds(1'700'000'000'000))});
}

TEST_CASE("times of system clocks with different units have different names", "[golden]") {
  const bool nanoseconds = std::same_as<chrono::system_clock::period, std::nano>;
  CHECK((type_name<lww_register<chrono::system_clock::time_point>>() ==
         type_name<lww_register<chrono::sys_time<chrono::nanoseconds>>>()) == nanoseconds);
}

}  // namespace machines

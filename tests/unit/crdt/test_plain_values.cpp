// SPDX-License-Identifier: BSL-1.0
#include <bit>
#include <chrono>
#include <cmath>
#include <filesystem>
#include <limits>
#include <optional>
#include <variant>

#include "tests/unit/crdt/crdt_test.hpp"

namespace plain_values_test {
namespace chrono = std::chrono;
using namespace std::chrono_literals;
using crdt_test::check_bytes;
using hearsay::type_name;
using hearsay::wire::decode;
using hearsay::wire::encode;

constexpr double nan = std::numeric_limits<double>::quiet_NaN(),
                 infinity = std::numeric_limits<double>::infinity();

enum class colour : std::uint8_t { red, green };

struct place {
  double latitude, longitude;
};

struct trip {
  std::string name;
  place from;
  std::optional<chrono::sys_seconds> leaves;
  std::optional<chrono::minutes> takes;
  std::vector<place> stops;
  std::variant<int, float> price;
  colour shown;
  std::filesystem::path ticket;
};

struct outline {
  double weight;
  std::vector<outline> below;
};

struct with_functions {
  static constexpr std::string_view crdt_name = "task";
  chrono::sys_seconds due;
  auto operator<=>(const with_functions&) const = default;
  void serialize(auto& archive) { archive(CEREAL_NVP(due)); }
};

class opaque {
 public:
  auto operator<=>(const opaque&) const = default;

 private:
  int value_ = 0;
};

const trip journey{"home",        {52.5, nan},   chrono::sys_days(2027y / 4 / 15) + 90s,
                   45min,         {{0.0, -0.0}}, 9.5F,
                   colour::green, "a/b"};

TEST_CASE("floating-point numbers are kept and ordered by their bits") {
  const std::vector<double> ascending{-nan, -infinity, -1.5, -0.0, 0.0, 5e-324, 1.5, infinity, nan};
  auto me = crdt_test::replica_with_id(1);
  hearsay::g_set<double> set;
  hearsay::lww_map<double, double> map;
  hearsay::max_register<double> most;
  hearsay::min_register<double> least;
  for (const double each : ascending) {
    CHECK(std::bit_cast<std::uint64_t>(decode<double>(encode(each))) == std::bit_cast<std::uint64_t>(each));
    set.add(me, each), map.put(me, each, each);
    CHECK_FALSE(most.raise(me, each).is_bottom());
    CHECK(least.lower(me, each).is_bottom() == (set.size() != 1));
    CHECK(most.raise(me, each).is_bottom());
  }
  CHECK(set.size() == ascending.size());
  CHECK(set.contains(nan));
  CHECK(std::signbit(*map.get(-0.0)));
  std::vector<double> keys;
  for (const auto& each : map.sorted()) keys.push_back(each.first);
  CHECK(encode(keys) == encode(ascending));
  check_bytes(set), check_bytes(map), check_bytes(most);
  CHECK(encode(1.0F) == hearsay::bytes{std::byte{0}, std::byte{0}, std::byte{0x80}, std::byte{0x3f}});
  CHECK_THROWS_AS(decode<double>(encode(1.0F)), hearsay::decode_error);
}

struct with_arrays {
  signed char name[4];
  int grid[2][2];
  auto operator<=>(const with_arrays&) const = default;
  void serialize(auto& archive) { archive(name, grid); }
};

TEST_CASE("a struct with its own functions can have C arrays") {
  const with_arrays value{"abc", {{1, -300}, {70'000, 4}}};
  auto me = crdt_test::replica_with_id(1);
  hearsay::g_set<with_arrays> set;
  set.add(me, value);
  CHECK(decode<decltype(set)>(encode(set)).contains(value));
  CHECK(hearsay::detail::wire_size()(value).bytes == encode(value).size());
}

TEST_CASE("a value with NaN that arrives twice is no collision") {
  auto me = crdt_test::replica_with_id(1);
  const auto twice = [](auto state) {
    auto copy = decode<decltype(state)>(encode(state));
    copy.merge(state);
    CHECK(copy == state);
  };
  twice(hearsay::lww_register<trip>().set(me, journey));
  twice(hearsay::lww_field<trip>().set(me, journey));
  twice(hearsay::mv_register<trip>().set(me, journey));
  twice(hearsay::list<trip>().push_back(me, journey));
  twice(hearsay::lww_map<place, trip>().put(me, journey.from, journey));
  twice(hearsay::or_set<place>().add(me, journey.from));
  twice(hearsay::counter_map<place>().increment(me, journey.from));
  twice(hearsay::two_phase_set<outline>().add(me, {1, {{nan, {}}}}));
}

TEST_CASE("plain values print without any code of the program") {
  auto me = crdt_test::replica_with_id(1);
  const auto shown = [&]<class T>(const T& value) {
    return fmt::to_string(hearsay::lww_register<T>().set(me, value));
  };
  CHECK(shown(journey) == "(home, (52.5, nan), 2027-04-15 00:01:30, 45min, [(0, -0)], 9.5, 1, a/b)");
  CHECK(shown(chrono::sys_days(1969y / 12 / 31)) == "1969-12-31");
  CHECK(shown(chrono::sys_time<chrono::milliseconds>(-500ms)) == "1969-12-31 23:59:59.5");
  CHECK(shown(chrono::sys_seconds::max()) == "9223372036854775807s");
  CHECK(shown(2027y / 4 / 5) == "2027-04-05");
  CHECK(shown(chrono::duration<double>(1.5)) == "1.5s");
  CHECK(shown(std::optional<place>()) == "nothing");
  CHECK(shown(outline{1, {{2, {}}}}) == "(1, [(2, [])])");
  STATIC_REQUIRE_FALSE(hearsay::detail::streamable<hearsay::or_map<int, hearsay::lww_field<opaque>>>);
}

TEST_CASE("the names of plain values tell types and units apart") {
  CHECK(type_name<hearsay::lww_map<std::string, double>>() == "lww_map<string,f64>");
  CHECK(type_name<chrono::sys_seconds>() == "time<duration<i,1/1>>");
  CHECK(type_name<chrono::milliseconds>() == "duration<i,1/1000>");
  CHECK(type_name<trip>() ==
        "{string,{f64,f64},optional<time<duration<i,1/1>>>,optional<duration<i,60/1>>,vector<{f64,f64}>,"
        "variant<i32,f32>,u8,path}");
  CHECK(type_name<outline>() == "{f64,vector<{^2}>}");
  // These could be stored with cereal/types/chrono.hpp before, so they keep their names and bytes.
  CHECK(type_name<with_functions>() == "task{due:{time_since_epoch:{count:i64}}}");
  CHECK(type_name<std::optional<chrono::seconds>>() == "optional<{count:i64}>");
  CHECK(encode(with_functions{chrono::sys_seconds(21s)}) == encode(21));
}

TEST_CASE("equal paths have equal bytes") {
  using std::filesystem::path;
  for (const char* const text : {"", "/", "a/b/", "../a/./b", "/\xff\xfe", "//net/a", "///"})
    CHECK(decode<path>(encode(path(text))) == path(text));
  CHECK(encode(path("a//b")) == encode(path("a/b")));
  CHECK_THROWS_AS(decode<path>(encode(std::string("a//b"))), hearsay::decode_error);
}

TEST_CASE("a scoped enum passes on the values that a later version adds") {
  CHECK(decode<colour>(encode(std::uint8_t{200})) == colour{200});
}

}  // namespace plain_values_test

// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt.hpp>

#include "node_test.hpp"
#include "tests/catch.hpp"

namespace hearsay {
template <crdt T>
class shared;  // as a header of a program may declare it
}

namespace handles_test {

using namespace testing;

TEST_CASE("a lambda can change and watch an object whose handle it has captured by value") {
  std::atomic<bool> watched = false, changed = false, erased = false;
  hearsay::node node(quick_options());
  [&, fruit = node.open<hearsay::or_set<std::string>>("fruit")] {
    CHECK(fruit.update([](auto& set, auto& me) { return set.add(me, "fig"), set.size(); }) == 1);
    const hearsay::subscription all[] = {
        fruit.watch([&](const auto&) { watched = true; }),
        fruit.on_change([&](const auto&) { changed = true; }, {.local = true}),
        fruit.on_erase([&](const auto&) { erased = true; }, {.local = true})};
    fruit.update([](auto& set, auto& me) { set.remove(me, "fig"); });
    CHECK(node.wait_for(deadline, [&] { return watched && changed && erased; }));
  }();
}

static_assert(requires(const hearsay::presence<int> cursor, const hearsay::files photos) {
  cursor.set(1), cursor.clear(), photos.erase("cat");
  cursor.on_change({});
  photos.watch({});
});

#ifdef __cpp_lib_format
TEST_CASE("std::format prints ids, objects and handles") {
  hearsay::node node(quick_options());
  const auto visits = node.open<hearsay::g_counter>("visits");
  const auto fruit = node.open<hearsay::or_set<std::string>>("fruit");
  visits.update(plus(5));
  fruit.update([](auto& set, auto& me) { set.add(me, "fig"), set.add(me, "apple"); });
  CHECK(std::format("{}", node.id()) == fmt::format("{}", node.id()));
  CHECK(std::format("{:>3} {} {}", visits, hearsay::g_counter(), fruit) == "  5 0 {apple, fig}");
}
#endif

}  // namespace handles_test

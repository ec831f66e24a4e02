// SPDX-License-Identifier: BSL-1.0
#include <chrono>

#include <hearsay/node.hpp>

#include "tests/catch.hpp"
#include "tests/laws/shopping_cart.hpp"

TEST_CASE("nodes share the cart of the guide as it is printed", "[node]") {
  hearsay::node first, second({.seeds = {first.endpoint()}});
  auto here = first.open<my::shopping_cart>("cart"), there = second.open<my::shopping_cart>("cart");
  here.update([](auto& cart, auto& me) { return cart.put(me, "tea", 2); });
  CHECK(second.wait_for(std::chrono::minutes(1), [&] { return there.value().totals()["tea"] == 2; }));
}

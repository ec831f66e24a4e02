// SPDX-License-Identifier: BSL-1.0
//
// Draws operations, most of them for the right kind and some of them damaged, and compares any_object with a
// plain model.
#include <array>
#include <cstdint>
#include <functional>
#include <limits>
#include <random>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/dynamic.hpp>

#include "tests/catch.hpp"
#include "tests/unit/dynamic/watched_copy.hpp"

namespace random_operations_test {
namespace {

using hearsay::kind;
using nlohmann::json;

const std::vector<std::string> keys{"", "a", "value", "\xff\xfe", std::string("\0b", 2)};

/// Compares all bytes, and can be printed.
std::string shown(const json& value) {
  const auto bytes = json::to_cbor(value);
  return value.dump(-1, ' ', true, json::error_handler_t::replace) + " #" +
         std::to_string(std::hash<std::string>()({bytes.begin(), bytes.end()}));
}

constexpr std::array flat_kinds{kind::counter, kind::counters, kind::set,
                                kind::map,     kind::text,     kind::expiring_map};

class operations {
 public:
  json draw(kind type) {
    json made = plausible(below(8) == 0 ? one_of(flat_kinds) : type);
    if (below(3) != 0) return made;
    const std::string member =
        one_of(std::array{"do", "key", "by", "value", "lifetime", "at", "count", "text", "ttl"});
    const json any = one_of(json{nullptr, true, false, 0, -1, 1.5, std::numeric_limits<std::uint64_t>::max(),
                                 "", "7", "add", "set", "append", "\xff", json::array({1}), json::object()});
    if (below(10) == 0) return any;
    below(3) == 0 ? void(made.erase(member)) : void(made[member] = any);
    return made;
  }

 private:
  json plausible(kind type) {
    const int by = static_cast<int>(below(7)) - 3;
    if (type == kind::counter) return {{"do", "add"}, {"by", by}};
    if (type == kind::text) {
      const std::string text = one_of(std::array{"", "x", "ab\n", "é", "🦊z"});
      if (below(3) == 0) return {{"do", "append"}, {"text", text}};
      return {{"do", "replace"}, {"at", below(12)}, {"count", below(8)}, {"text", text}};
    }
    json made{
        {"do", "set"}, {"key", one_of(keys)}, {"value", type == kind::set ? json(true) : json(one_of(keys))}};
    if (below(3) == 0) {
      made["value"] = nullptr;
    } else if (type == kind::counters) {
      made = {{"do", "add"}, {"key", one_of(keys)}, {"by", by}};
    }
    if (below(4) == 0) made["lifetime"] = 86'400'000;
    return made;
  }
  std::size_t below(std::size_t end) { return random_() % end; }
  template <class Some>
  typename Some::value_type one_of(const Some& some) {
    return some[below(some.size())];
  }

  std::mt19937_64 random_{Catch::rngSeed()};
};

/// The values by key, as news have them.
class model {
 public:
  explicit model(kind type) : type_(type) {
    if (type == kind::counter) values_["value"] = 0;
    if (type == kind::text) values_["value"] = "";
  }
  const json& values() const { return values_; }
  json at(const std::string& key) const { return values_.value(key, json()); }
  json value() const {
    if (type_ == kind::counter || type_ == kind::text) return at("value");
    if (type_ != kind::set) return values_;
    auto elements = json::array();
    for (const auto& each : values_.items()) elements.push_back(each.key());
    return elements;
  }

  /// Returns false for a wrong operation.
  bool apply(json given) {
    if (!given.is_object()) return false;
    if ((type_ == kind::counters || type_ == kind::expiring_map) && whole(given.value("lifetime", json()), 1))
      given.erase("lifetime");
    const auto is = [&](const char* what, const std::set<std::string>& members) {
      std::set<std::string> found;
      for (const auto& each : given.items()) found.insert(each.key());
      return found == members && given["do"] == what && given.value("key", json("")).is_string();
    };
    if (type_ == kind::counter) return is("add", {"do", "by"}) && add("value", given["by"]);
    if (type_ == kind::text) {
      if (is("append", {"do", "text"})) return replace(characters(at("value")).size(), 0, given["text"]);
      return is("replace", {"do", "at", "count", "text"}) &&
             replace(given["at"], given["count"], given["text"]);
    }
    if (type_ == kind::counters && is("add", {"do", "key", "by"})) return add(given["key"], given["by"]);
    return is("set", {"do", "key", "value"}) && set(given["key"], given["value"]);
  }

 private:
  static bool whole(const json& number, double least) {
    return number.is_number_integer() && number.get<double>() >= least && number.get<double>() < 1e19;
  }
  static std::vector<std::string> characters(const std::string& text) {
    std::vector<std::string> all;
    for (const char byte : text) {
      if ((byte & 0xc0) != 0x80) all.emplace_back();
      all.back() += byte;
    }
    return all;
  }

  bool add(const std::string& key, const json& by) {
    if (!whole(by, -1e19)) return false;
    if (by != 0) values_[key] = values_.value(key, 0) + by.get<int>();
    return true;
  }
  bool set(const std::string& key, const json& value) {
    if (value.is_null()) return values_.erase(key), true;
    if (type_ == kind::counters || (type_ == kind::set ? value != true : !value.is_string())) return false;
    return values_[key] = value, true;
  }
  bool replace(const json& position, const json& count, const json& text) {
    if (!whole(position, 0) || !whole(count, 0) || !text.is_string() || text == "\xff") return false;
    const auto all = characters(at("value"));
    const auto from = position.get<std::size_t>(), to = from + count.get<std::size_t>();
    if (to > all.size()) return false;
    std::string made;
    for (std::size_t i = 0; i < from; ++i) made += all[i];
    made += text.get<std::string>();
    for (std::size_t i = to; i < all.size(); ++i) made += all[i];
    return values_["value"] = made, true;
  }

  kind type_;
  json values_ = json::object();
};

TEST_CASE("random operations do what a plain model does, and wrong ones do nothing") {
  const kind type = GENERATE(from_range(flat_kinds));
  INFO(to_string(type));
  hearsay::node node(testing::quick_options()), peer(testing::quick_options({node.endpoint()}));
  hearsay::any_object object(node, type, "x");
  const testing::watched_copy here(object), there(hearsay::any_object(peer, type, "x"));
  model expected(type);
  operations source;
  int refused = 0;
  constexpr int steps = 1000;
  for (int step = 1; step <= steps; ++step) {
    const json operation = source.draw(type);
    INFO(shown(operation));
    const json before = expected.values();
    if (expected.apply(operation)) {
      const std::string key = operation.value("key", "value");
      const auto outcome = object.apply(operation);
      REQUIRE(outcome.existed == before.contains(key));
      REQUIRE(shown(outcome.value) == shown(type == kind::text ? json() : expected.at(key)));
    } else {
      ++refused;
      REQUIRE_THROWS_AS(object.apply(operation), std::invalid_argument);
    }
    REQUIRE(shown(object.value()) == shown(expected.value()));
    for (const auto& key : keys) REQUIRE(shown(object.at(key)) == shown(expected.at(key)));
    if (step % 100 != 0) continue;
    REQUIRE(shown(here.await(expected.values())) == shown(expected.values()));
    REQUIRE(shown(there.await(expected.values())) == shown(expected.values()));
  }
  CHECK(refused > steps / 10);
  CHECK(refused < steps * 9 / 10);
}

}  // namespace
}  // namespace random_operations_test

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/laws.hpp>
#include <hearsay/laws/catch2.hpp>
#include <hearsay/laws/fuzz.hpp>

#include "tests/catch.hpp"
#include "tests/laws/toy_set.hpp"
#include "tests/scaled_laws.hpp"

namespace laws = hearsay::laws;
using toy::mistake;

CHECK_SCALED_LAWS(toy::set<>);

namespace {

/// The largest of the numbers written. It has no optional members.
struct largest {
  std::uint64_t number = 0;
  void merge(const largest& other) { number = std::max(number, other.number); }
  bool operator==(const largest&) const = default;
};

/// Fails because of a counter that is not part of the state.
struct flaky {
  std::uint64_t number = 0;
  void merge(const flaky& other) {
    static int calls = 0;
    ++calls;
    number = std::max(number, other.number) + (100 < calls && calls < 160 ? 1 : 0);
  }
  bool operator==(const flaky&) const = default;
};

/// A number whose merge takes the larger one, or wrongly the sum, so that a repeated message counts twice.
template <bool Adds>
struct tally {
  std::uint64_t number = 0;

  tally increment() {
    ++number;
    return {Adds ? 1 : number};
  }
  void merge(const tally& other) { number = Adds ? number + other.number : std::max(number, other.number); }
  bool operator==(const tally&) const = default;
};

/// The result of a history.
template <class T>
struct outcome {
  std::vector<T> states;
  std::vector<laws::operation_set> seen;
  std::vector<laws::operation<T>> operations;

  /// Equal for two histories that differ only in the order of operations on different replicas.
  std::vector<std::uint64_t> canonical() const {
    std::vector<std::size_t> order(operations.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::stable_sort(order, {}, [&](std::size_t i) { return operations[i].replica; });
    std::vector<std::uint64_t> numbers;
    const auto add = [&](const T& state, const laws::operation_set& known) {
      numbers.push_back(state.number);
      for (const auto i : order) numbers.push_back(known.test(i));
    };
    for (std::size_t i = 0; i < states.size(); ++i) add(states[i], seen[i]);
    for (const auto i : order) {
      numbers.push_back(operations[i].replica);
      add(operations[i].before, operations[i].saw);
    }
    return numbers;
  }
};

/// Enumerates every history of a few steps without the engine.
template <class T>
struct every_history {
  std::set<std::vector<std::uint64_t>> reached;
  std::uint64_t count = 0;

  void extend(const outcome<T>& now, std::size_t steps) {
    ++count;
    reached.insert(now.canonical());
    if (steps == 0) return;
    const auto send = [&](std::size_t from, const T& what, const laws::operation_set& known) {
      for (std::size_t to = 0; to < now.states.size(); ++to) {
        if (to == from) continue;
        auto next = now;
        next.states[to].merge(what);
        next.seen[to] |= known;
        extend(next, steps - 1);
      }
    };
    for (std::size_t at = 0; at < now.states.size(); ++at) {
      auto next = now;
      next.operations.push_back({.replica = at, .saw = now.seen[at], .before = now.states[at]});
      next.operations.back().delta = next.states[at].increment();
      next.seen[at].set(now.operations.size());
      extend(next, steps - 1);
      send(at, now.states[at], now.seen[at]);
    }
    for (std::size_t i = 0; i < now.operations.size(); ++i) {
      send(now.operations[i].replica, now.operations[i].delta, laws::operation_set().set(i));
    }
  }
};

}  // namespace

template <bool Adds>
struct laws::mutate<tally<Adds>> {
  static tally<Adds> apply(tally<Adds>& x, replica&, source&) { return x.increment(); }
};

template <>
struct laws::mutate<largest> {
  static largest apply(largest& x, replica&, source& c) {
    x.number += 1 + c.below(2);
    return x;
  }
};

template <>
struct laws::mutate<flaky> {
  static flaky apply(flaky& x, replica&, source&) {
    ++x.number;
    return x;
  }
};

TEMPLATE_TEST_CASE("an exhaustive search reaches every state that any history reaches", "", tally<false>,
                   tally<true>) {
  for (std::size_t steps = 0; steps <= 4; ++steps) {
    CAPTURE(steps);
    every_history<TestType> all;
    for (std::size_t replicas = 2; replicas <= 3; ++replicas) {
      all.extend({std::vector<TestType>(replicas), std::vector<laws::operation_set>(replicas), {}}, steps);
    }

    const laws::options world{
        .cases = 1'000'000, .replicas = 3, .steps = steps, .exhaustive = true, .operands = 1};
    std::set<std::vector<std::uint64_t>> reached;
    std::uint64_t count = 0;
    laws::history<TestType> past;
    auto c = laws::source::replay({});
    do {
      past.run(world, c);
      if (past.redundant()) continue;
      ++count;
      outcome<TestType> last{{}, {}, {past.operations().begin(), past.operations().end()}};
      for (std::size_t i = 0; i < past.replicas(); ++i) {
        last.states.push_back(past.state(i));
        last.seen.push_back(past.seen(i));
      }
      reached.insert(last.canonical());
    } while (c.next());
    CHECK(reached == all.reached);
    CHECK(count >= reached.size());
    if (steps == 4) CHECK(count < all.count / 5);

    const auto found = laws::check<TestType>(world);
    CHECK(found.exhausted);
    CHECK(found.cases == count);
  }
  CHECK_FALSE(laws::check<TestType>({.cases = 10, .exhaustive = true}).exhausted);
}

TEST_CASE("an exhaustive search of a small world finds most mistakes") {
  const laws::options world{.cases = 100'000, .replicas = 2, .steps = 3, .elements = 1, .exhaustive = true};
  CHECK(laws::check<toy::set<>>(world).holds());
  CHECK(laws::check<toy::set<mistake::merge_ignores_dots>>(world)["associative"].broken);
  CHECK(laws::check<toy::set<mistake::compacts_over_gaps>>(world)["delta_order"].broken);
  CHECK(laws::check<toy::set<mistake::delta_forgets_observed>>(world)["delta_mutation"].broken);
  CHECK(laws::check<toy::set<mistake::absorb_omits_removals>>(world)["absorb"].broken);
  CHECK(laws::check<toy::set<mistake::counter_from_size>>(world)["unique_dots"].broken);
  CHECK_FALSE(laws::check<toy::set<mistake::parts_overlap>>(world)["redundancy"].broken);  // needs four steps
}

TEST_CASE("a search depends only on its seed") {
  using wrong = toy::set<mistake::merge_ignores_dots>;
  const auto text = [](std::uint64_t seed) {
    return laws::check<wrong>({.cases = 300, .seed = seed}).text();
  };
  CHECK(text(5) == text(5));
  CHECK(text(5) != text(6));
}

TEST_CASE("one mistake that breaks several laws is explained once") {
  const auto found = laws::check<toy::set<mistake::merge_ignores_dots>>();
  CHECK(std::ranges::count_if(found.laws, [](const auto& v) { return v.broken.has_value(); }) > 1);
  const std::string text = found.text();
  const auto first = text.find("history  ");
  REQUIRE(first != std::string::npos);
  CHECK(text.find("history  ", first + 1) == std::string::npos);
  for (const auto& v : found.laws) {
    if (v.broken) CHECK(text.find("HEARSAY_LAWS_REPLAY='" + v.broken->replay) != std::string::npos);
  }
}

TEST_CASE("the report names laws that the type does not support as not checked") {
  const auto found = laws::check<largest>({.cases = 100});
  CHECK(found.holds());
  for (const auto& v : found.laws) {
    const std::vector<std::string> checked{"total", "commutative", "associative",    "idempotent", "bottom",
                                           "alias", "inflation",   "delta_mutation", "delta_order"};
    CAPTURE(v.law);
    CHECK(v.not_checked.empty() == (std::ranges::find(checked, v.law) != checked.end()));
  }
  CHECK(found.text().find("absorb          not checked: the type has no member absorb") != std::string::npos);
  CHECK_THROWS_AS(found["commutativity"], std::out_of_range);
}

TEST_CASE("a replay line runs one law on one history") {
  using wrong = toy::set<mistake::compacts_over_gaps>;
  const auto found = laws::check<wrong>({.cases = 300});
  REQUIRE(found["delta_order"].broken);
  const auto& first = *found["delta_order"].broken;
  const auto again = laws::check<wrong>({.replay = first.replay});
  CHECK(again.cases == 1);
  REQUIRE(again["delta_order"].broken);
  CHECK(again["delta_order"].broken->replay == first.replay);
  CHECK(again["delta_order"].broken->left == first.left);
  CHECK(again["delta_order"].broken->right == first.right);
  CHECK(again["associative"].not_checked == "another law is replayed");

  CHECK(laws::check<toy::set<>>({.replay = first.replay}).holds());
  CHECK(laws::check<wrong>({.replay = "delta_order:"}).holds());
  CHECK_THROWS_AS(laws::check<wrong>({.replay = "order:0.1"}), std::invalid_argument);
  CHECK_THROWS_AS(laws::check<wrong>({.replay = "delta_order:x"}), std::invalid_argument);
}

TEST_CASE("a law that fails with a long history", "[.]") {
  auto world = laws::random_world();
  world.shrink_tries = 0;
  world.cases = 100;
  laws::sections(laws::check<toy::set<mistake::compacts_over_gaps>>(world));
}

TEST_CASE("a replay line that Catch2 has wrapped and indented replays from a shell") {
  const auto output = [](const std::string& environment) {
    const auto program = std::filesystem::read_symlink("/proc/self/exe").string();
    const auto command = environment + " '" + program + "' 'a law that fails with a long history' 2>&1";
    const std::unique_ptr<FILE, int (*)(FILE*)> pipe(popen(command.c_str(), "r"), pclose);
    REQUIRE(pipe != nullptr);
    std::string text;
    for (int c = std::fgetc(pipe.get()); c != EOF; c = std::fgetc(pipe.get())) text += static_cast<char>(c);
    return text;
  };
  // A user copies everything from the name of the variable to the end of the paragraph.
  const auto replay_line = [](const std::string& text) {
    const auto begin = text.find("HEARSAY_LAWS_REPLAY=");
    REQUIRE(begin != std::string::npos);
    return text.substr(begin, text.find("\n\n", begin) - begin);
  };
  const auto without_spaces = [](std::string text) {
    std::erase_if(text, [](unsigned char c) { return std::isspace(c) != 0; });
    return text;
  };
  const auto line = replay_line(output("env -u HEARSAY_LAWS_REPLAY"));
  REQUIRE(line.find("\n  ") != std::string::npos);
  const auto again = output(line);
  CAPTURE(line, again);
  CHECK(again.find(": 1 histories") != std::string::npos);
  CHECK(without_spaces(replay_line(again)) == without_spaces(line));
}

TEST_CASE("a counterexample contains the history, both sides and a replay line") {
  const auto found = laws::check<toy::set<mistake::removes_one_dot>>({.cases = 2000});
  REQUIRE(found["model"].broken);
  const auto& shown = *found["model"].broken;
  REQUIRE(shown.history.size() == 4);
  CHECK(shown.history[3].find("remove(a)") != std::string::npos);
  CHECK(shown.left == "{\"a\"}");
  CHECK(shown.right == "{}");
  CHECK(shown.steps_found >= 4);
  CHECK(shown.tries > 0);
  CHECK(shown.cases > 0);
  for (const auto* line : {"law      model: value of the state = what the model expects\n",
                           "\nhistory   1. r", "\nwhere    the state is that of r",
                           "\nleft     {\"a\"}\nright    {}\n", "\nreplay   HEARSAY_LAWS_REPLAY='model:"}) {
    CAPTURE(line);
    CHECK(shown.text().find(line) != std::string::npos);
  }
}

TEST_CASE("the report says if a failure depends on something outside the history") {
  const auto found = laws::check<flaky>({.cases = 1000});
  CHECK_FALSE(found.holds());
  for (const auto& v : found.laws) {
    if (!v.broken) continue;
    CHECK_FALSE(v.broken->repeatable);
    CHECK(v.broken->text().find("outside the history") != std::string::npos);
  }
}

TEST_CASE("shrinking ends when no single deletion or lower number gives a smaller failing run") {
  // Each step draws its kind and a value. Kind 0 ends the run. The run fails if some value is larger than the
  // first value >= 3 before it.
  const auto run = [](const laws::choices& numbers) -> std::optional<laws::record> {
    auto c = laws::source::replay(numbers);
    std::optional<std::uint64_t> low;
    bool fails = false;
    for (;;) {
      c.mark();
      if (c.below(3) == 0) break;
      const auto value = c.below(100);
      fails = fails || (low && value > *low);
      if (value >= 3 && !low) low = value;
    }
    if (!fails) return std::nullopt;
    return laws::record{c.made(), c.marks()};
  };
  const auto start = run({2, 0, 1, 50, 2, 7, 1, 90, 1, 1, 2, 60, 0});
  REQUIRE(start);
  laws::shrinker smaller(*start, 1000, run);
  CHECK(smaller.run().numbers == laws::choices{1, 3, 1, 4, 0});
  CHECK(smaller.tries() <= 1000);

  laws::shrinker hurried(*start, 3, run);
  hurried.run();
  CHECK(hurried.tries() == 3);
}

TEST_CASE("environment variables set the cases, the seed, the depth and the replay line") {
  const std::map<std::string, std::optional<std::string>> before = [] {
    std::map<std::string, std::optional<std::string>> values;
    for (const auto* name :
         {"HEARSAY_LAWS_CASES", "HEARSAY_LAWS_SEED", "HEARSAY_LAWS_REPLAY", "HEARSAY_NIGHTLY"}) {
      if (const char* const value = std::getenv(name))
        values[name] = value;
      else
        values[name] = std::nullopt;
      unsetenv(name);
    }
    return values;
  }();
  CHECK(laws::random_world().cases == laws::options{}.cases);
  CHECK(laws::random_world().seed == laws::options{}.seed);
  CHECK(laws::random_world().replay.empty());
  CHECK(laws::small_world().replicas == 2);

  setenv("HEARSAY_NIGHTLY", "1", 1);
  CHECK(laws::random_world().cases > 50 * laws::options{}.cases);
  CHECK(laws::random_world().seed != laws::random_world().seed);
  CHECK(laws::small_world().replicas == 3);
  CHECK(laws::small_world().steps == 5);
  setenv("HEARSAY_LAWS_CASES", "17", 1);
  setenv("HEARSAY_LAWS_SEED", "18446744073709551615", 1);
  setenv("HEARSAY_LAWS_REPLAY", "model:1.2", 1);
  CHECK(laws::random_world().cases == 17);
  CHECK(laws::random_world().seed == 18446744073709551615u);
  CHECK(laws::random_world().replay == "model:1.2");
  setenv("HEARSAY_LAWS_CASES", "many", 1);
  CHECK_THROWS_AS(laws::random_world(), std::invalid_argument);

  for (const auto& [name, value] : before) {
    if (value)
      setenv(name.c_str(), value->c_str(), 1);
    else
      unsetenv(name.c_str());
  }
}

TEST_CASE("the bytes of a fuzzer determine a history") {
  auto random = laws::source::random(3);
  std::vector<std::uint8_t> data;
  for (int i = 0; i < 300; ++i) {
    CHECK(laws::fuzz<toy::set<>>(data.data(), data.size()) == 0);
    data.push_back(static_cast<std::uint8_t>(random.below(256)));
  }
  laws::checker<toy::set<mistake::compacts_over_gaps>> wrong;
  for (int i = 0; i < 300; ++i) {
    for (auto& byte : data) byte = static_cast<std::uint8_t>(random.below(256));
    auto c = laws::source::bytes(std::as_bytes(std::span(data)));
    wrong.one_history({}, c);
  }
  CHECK(wrong.result()["delta_order"].broken);
}

// SPDX-License-Identifier: BSL-1.0
#include <latch>
#include <optional>
#include <random>
#include <stdexcept>
#include <thread>

#include <hearsay/crdt/or_set.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace listeners_test {

using namespace testing;

namespace {

using hearsay::g_counter;
using numbers = hearsay::or_set<std::uint64_t>;
using hearsay::gossip::event_kind;

/// Merges all changes that a listener receives, and counts its calls.
template <class T>
class recorder {
 public:
  void operator()(const T& changes) {
    const std::lock_guard lock(mutex_);
    all_.merge(changes);
    ++calls_;
  }
  T all() const {
    const std::lock_guard lock(mutex_);
    return all_;
  }
  std::size_t calls() const {
    const std::lock_guard lock(mutex_);
    return calls_;
  }

 private:
  mutable std::mutex mutex_;
  T all_;
  std::size_t calls_ = 0;
};

}  // namespace

TEST_CASE("a listener receives remote changes, and local ones on request", "[listeners]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<g_counter>("n");
  auto theirs = there.open<g_counter>("n");
  mine.update(plus(1));  // before anybody listens
  recorder<g_counter> others;
  recorder<numbers> all;
  const auto first = mine.on_change([&](const g_counter& changes) { others(changes); });
  auto set = here.open<numbers>("set");
  const auto second = set.on_change([&](const numbers& changes) { all(changes); }, {.local = true});
  mine.update(plus(1));
  theirs.update(plus(10));
  set.update([](auto& state, auto& me) { return state.add(me, 1); });
  there.open<numbers>("set").update([](auto& state, auto& me) { return state.add(me, 2); });
  CHECK(here.wait_for(deadline, [&] { return mine.value() == 12 && others.all().value() == 10; }));
  CHECK(here.wait_for(deadline, [&] { return all.all().size() == 2; }));
  here.stop();
  CHECK(others.all().value() == 10);
}

TEST_CASE("a copy that is kept from watch follows the object, also through its erasure", "[listeners]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<numbers>("set"), theirs = there.open<numbers>("set");
  mine.update([](auto& set, auto& me) { set.add(me, 1); });
  std::mutex mutex;
  std::set<std::uint64_t> copy;
  const auto watching = mine.watch([&](const hearsay::news<numbers>& news) {
    const std::lock_guard lock(mutex);
    if (news.again) copy.clear();
    for (const auto& each : news.entries)
      each.value ? void(copy.insert(each.key)) : void(copy.erase(each.key));
  });
  const auto becomes = [&](const std::set<std::uint64_t>& wanted) {
    return here.wait_for(deadline, [&] {
      const std::lock_guard lock(mutex);
      return copy == wanted;
    });
  };
  CHECK(becomes({1}));
  REQUIRE(there.wait_for(deadline, [&] { return theirs.contains(1u); }));
  theirs.update([](auto& set, auto& me) { set.remove(me, 1), set.add(me, 2); });
  CHECK(becomes({2}));
  there.erase("set");
  CHECK(becomes({}));
}

TEST_CASE("a blocked listener delays nothing else, and then receives all missed changes in one call",
          "[listeners]") {
  auto options = quick_options();
  options.gossip.members.emplace().probe_interval = 100ms;
  hearsay::node here(options);
  options.seeds = {here.endpoint()};
  std::atomic<int> deaths = 0;
  options.on_event = [&](const hearsay::gossip::event& event) {
    if (event.kind == event_kind::member_died) ++deaths;
  };
  hearsay::node there(options);
  auto mine = here.open<g_counter>("n");
  auto theirs = there.open<g_counter>("n");
  std::latch blocked(1), released(1);
  recorder<g_counter> slow, quick;
  const auto one = mine.on_change([&](const g_counter& changes) {
    slow(changes);
    if (slow.calls() > 1) return;
    blocked.count_down();
    released.wait();
  });
  const auto another = mine.on_change([&](const g_counter& changes) { quick(changes); });
  theirs.update(plus(1));
  blocked.wait();

  const auto answered = [&] {
    return here.stats().gossip.frames_out[static_cast<std::size_t>(hearsay::gossip::kind::ack)];
  };
  const auto before = answered();
  for (std::uint64_t i = 2; i <= 10; ++i) {
    theirs.update(plus(1));
    mine.update(plus(100));
    CHECK(here.wait_for(deadline, [&] { return quick.all().value() == i; }));
    CHECK(there.wait_for(deadline, [&] { return theirs.value() == 100 * (i - 1) + i; }));
  }
  CHECK(here.open<g_counter>("another").value() == 0);
  CHECK(here.wait_for(deadline, [&] { return answered() >= before + 20; }));
  CHECK(deaths == 0);
  CHECK(slow.calls() == 1);
  released.count_down();
  CHECK(here.wait_for(deadline, [&] { return slow.calls() == 2; }));
  CHECK(slow.all().value() == 10);
}

TEST_CASE("a listener ends with its subscription", "[listeners]") {
  hearsay::node here(quick_options());
  auto mine = here.open<g_counter>("n");
  std::atomic<int> calls = 0;
  const auto listen = [&](std::shared_ptr<int> held = {}) {
    return mine.on_change([&, held](const g_counter&) { ++calls; }, {.local = true});
  };
  const auto updates_heard = [&] {
    const int before = calls;
    mine.update(plus(1));
    return here.wait_for(100ms, [&] { return calls > before; });
  };
  hearsay::subscription none;
  CHECK_FALSE(none);
  hearsay::subscription one = listen();
  CHECK(one);
  CHECK(updates_heard());
  none = std::move(one);
  CHECK(none);
  CHECK_FALSE(one);
  CHECK(updates_heard());
  none = {};
  CHECK_FALSE(none);
  CHECK_FALSE(updates_heard());

  auto held = std::make_shared<int>();
  one = listen(held);
  CHECK(held.use_count() == 2);
  one = listen();  // ends the previous subscription
  CHECK(held.use_count() == 1);
  CHECK(updates_heard());
}

TEST_CASE("no call of a listener is running after its subscription is destroyed", "[listeners]") {
  hearsay::node here(quick_options());
  auto mine = here.open<g_counter>("n");
  std::atomic<bool> end = false;
  std::jthread writer([&] {
    for (; !end; std::this_thread::yield()) mine.update(plus(1));
  });
  for (int i = 0; i < 100; ++i) {
    int calls = 0;  // not atomic, so that ThreadSanitizer reports a call that still runs
    std::atomic<bool> any = false;
    auto one = mine.on_change(
        [&](const g_counter&) {
          ++calls;
          any = true;
          std::this_thread::yield();
          ++calls;
        },
        {.local = true});
    REQUIRE(eventually([&] { return any.load(); }));
    one = {};
    const int seen = calls;
    CHECK(seen % 2 == 0);
    mine.update(plus(1));
    CHECK(calls == seen);
  }
  end = true;
}

TEST_CASE("a listener may destroy its own subscription", "[listeners]") {
  hearsay::node here(quick_options());
  auto mine = here.open<g_counter>("n");
  std::atomic<int> calls = 0;
  const auto held = std::make_shared<int>();
  hearsay::subscription own = mine.on_change(
      [&, held](const g_counter&) {
        own = {};
        ++calls;
      },
      {.local = true});
  mine.update(plus(1));
  CHECK(here.wait_for(deadline, [&] { return calls == 1; }));
  CHECK(eventually([&] { return held.use_count() == 1; }));
  mine.update(plus(1));
  here.stop();
  CHECK(calls == 1);
}

TEST_CASE("a listener may use its object and its node like any other thread", "[listeners]") {
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<g_counter>("n");
  auto theirs = there.open<g_counter>("n");
  std::atomic<bool> done = false;
  const auto one = mine.on_change([&](const g_counter& changes) {
    here.open<g_counter>("changes").update(plus(1));
    if (changes.value() == 10) mine.update(plus(100));
    CHECK(here.wait_for(deadline, [&] { return theirs.value() == 110; }));
    CHECK(here.stats().peers == 1);
    here.set_online(false);
    here.set_online(true);
    done = true;
  });
  theirs.update(plus(10));
  CHECK(here.wait_for(deadline, [&] { return done.load(); }));
  auto changes = there.open<g_counter>("changes");
  CHECK(there.wait_for(deadline, [&] { return changes.value() == 1; }));
}

TEST_CASE("an exception from a callback is logged and has no other effect", "[listeners]") {
  log_recorder log;
  auto options = quick_options();
  options.log = log.sink();
  std::atomic<int> failures = 0;
  options.on_event = [&](const hearsay::gossip::event& event) {
    if (event.kind == event_kind::listener_failed && event.object == "n") ++failures;
    throw std::runtime_error("event trouble");
  };
  hearsay::node here(options);
  hearsay::node there(quick_options({here.endpoint()}));
  auto mine = here.open<g_counter>("n");
  const auto one = mine.on_change([](const g_counter&) { throw std::runtime_error("listener\ntrouble"); });
  auto theirs = there.open<g_counter>("n");
  for (int i = 1; i <= 3; ++i) {
    theirs.update(plus(1));
    CHECK(here.wait_for(deadline, [&] { return failures == i; }));
  }
  CHECK(mine.value() == 3);
  INFO(log.text());
  CHECK(log.await("event trouble") == 1);
  CHECK(log.await("listener\\ntrouble") == 1);  // with the line break escaped
  CHECK_FALSE(here.error());
}

TEST_CASE("with many listeners of many objects, each receives all changes", "[listeners]") {
  const auto seed = std::random_device()();
  CAPTURE(seed);
  std::mt19937 random(seed);
  hearsay::node here(quick_options());
  hearsay::node there(quick_options({here.endpoint()}));
  constexpr std::size_t objects = 200;
  std::vector<hearsay::shared<numbers>> mine, theirs;
  std::vector<std::unique_ptr<recorder<numbers>>> all;
  std::vector<hearsay::subscription> subscriptions;
  std::latch released(1);
  for (std::size_t i = 0; i < objects; ++i) {
    mine.push_back(here.open<numbers>("set " + std::to_string(i)));
    theirs.push_back(there.open<numbers>("set " + std::to_string(i)));
    for (const bool blocks : {false, random() % 10 == 0}) {
      auto* listener = all.emplace_back(std::make_unique<recorder<numbers>>()).get();
      subscriptions.push_back(mine.back().on_change(
          [listener, blocks, &released](const numbers& changes) {
            if (blocks) released.wait();
            (*listener)(changes);
          },
          {.local = true}));
    }
  }
  for (int i = 0; i < 5000; ++i) {
    auto& where = (random() % 2 == 0 ? mine : theirs)[random() % objects];
    where.update([&](numbers& state, hearsay::replica& me) {
      const std::uint64_t element = random() % 8;
      return random() % 3 == 0 ? state.remove(me, element) : state.add(me, element);
    });
  }
  const auto same = [&](std::size_t i) { return all[i]->all() == mine[i / 2].value(); };
  for (std::size_t i = 0; i < objects; ++i) {
    CAPTURE(i);
    CHECK(here.wait_for(deadline, [&] { return mine[i].value() == theirs[i].value() && same(2 * i); }));
  }
  released.count_down();
  for (std::size_t i = 0; i < 2 * objects; ++i) {
    CAPTURE(i);
    CHECK(here.wait_for(deadline, [&] { return same(i); }));
  }
}

TEST_CASE("blocked callbacks do not stop the node, and dropped events are counted", "[listeners]") {
  auto options = quick_options();
  options.callback_queue = 40;
  std::latch released(1);
  std::mutex mutex;
  std::vector<std::string> events, lines;
  options.on_event = [&](const hearsay::gossip::event& event) {
    released.wait();
    const std::lock_guard lock(mutex);
    if (event.kind == event_kind::unopened_object) events.push_back(event.object);
  };
  options.log = [&](std::string_view line) {
    released.wait();
    const std::lock_guard lock(mutex);
    lines.emplace_back(line);
  };
  hearsay::node here(options);
  hearsay::node there(quick_options({here.endpoint()}));
  constexpr std::size_t objects = 50;
  // Each causes one event, and another with a log line since its type differs.
  for (std::size_t i = 10; i < 10 + objects; ++i) {
    const std::string name = std::to_string(i);
    here.open<g_counter>(name);
    there.open<numbers>(name).update([](auto& state, auto& me) { return state.add(me, 1); });
  }
  auto mine = here.open<g_counter>("n");
  there.open<g_counter>("n").update(plus(1));
  CHECK(here.wait_for(deadline, [&] { return mine.value() == 1 && here.stats().objects > 2 * objects; }));
  const auto counted = here.stats().transport;
  CHECK(counted.dropped_events >= 2 * objects - 41);  // one is being handled, forty wait
  CHECK(counted.dropped_lines >= objects - 41);
  released.count_down();
  const auto said = [&](std::string_view part) {
    const std::lock_guard lock(mutex);
    return std::ranges::any_of(lines, [&](const auto& line) { return line.find(part) != std::string::npos; });
  };
  CHECK(here.wait_for(deadline, [&] { return said("an event is dropped") || said("object '19'"); }));

  here.open<g_counter>("late");
  there.open<numbers>("late").update([](auto& state, auto& me) { return state.add(me, 1); });
  CHECK(here.wait_for(deadline, [&] { return said("lines are missing here: the log callback"); }));
  here.stop();
  const std::lock_guard lock(mutex);
  CHECK(events.size() >= 10);
  CHECK(std::ranges::is_sorted(events));
}

TEST_CASE("stop does not wait for blocked callbacks, and no call begins after it", "[listeners]") {
  auto here = std::make_unique<hearsay::node>(quick_options());
  auto mine = here->open<g_counter>("n");
  std::latch blocked(1), released(1);
  std::atomic<int> calls = 0;
  const auto one = mine.on_change(
      [&](const g_counter&) {
        ++calls;
        blocked.count_down();
        released.wait();
      },
      {.local = true});
  mine.update(plus(1));
  blocked.wait();
  mine.update(plus(1));
  here->stop();
  released.count_down();
  mine.update(plus(1));
  here.reset();  // waits for the call
  CHECK(calls == 1);
  CHECK(mine.value() == 3);
}

TEST_CASE("a stopped node destroys listeners that hold a handle of it", "[listeners]") {
  struct owner {
    hearsay::shared<g_counter> object;
    hearsay::subscription own{};
  };
  auto here = std::make_unique<hearsay::node>(quick_options());
  std::vector<std::weak_ptr<owner>> owners;
  const auto listen = [&] {  // the listener owns its own subscription, too
    const auto one = std::make_shared<owner>(owner{here->open<g_counter>("n")});
    one->own = one->object.on_change([one](const g_counter&) {});
    owners.push_back(one);
  };
  const auto left = [&] { return std::ranges::count(owners, false, &std::weak_ptr<owner>::expired); };
  const bool stops = GENERATE(false, true);
  CAPTURE(stops);
  listen();
  CHECK(left() == 1);
  if (stops) {
    here->stop();
    CHECK(left() == 0);
    listen();
  }
  here.reset();
  CHECK(left() == 0);
}

TEST_CASE("a listener or callback may stop and destroy its node", "[listeners]") {
  struct owner {
    std::optional<hearsay::node> node;
    std::atomic<bool> gone = false;
  };
  hearsay::node there(quick_options());
  auto theirs = there.open<g_counter>("n");
  const auto here = std::make_shared<owner>();
  const bool stops = GENERATE(false, true);
  const bool on_event = GENERATE(false, true);
  CAPTURE(stops, on_event);
  std::atomic<bool> ready = false;
  const auto end = [&ready, stops, weak = std::weak_ptr(here)] {
    const auto one = weak.lock();
    if (!ready || !one || one->gone) return;
    if (stops) one->node->stop();
    one->node.reset();
    one->gone = true;
  };
  auto options = quick_options({there.endpoint()});
  if (on_event) options.on_event = [end](const hearsay::gossip::event&) { end(); };
  here->node.emplace(options);
  auto mine = here->node->open<g_counter>("n");
  std::atomic<int> calls = 0;
  const auto other = mine.on_change([&](const g_counter&) { ++calls; }, {.local = true});
  hearsay::subscription one;
  if (!on_event) one = mine.on_change([end](const g_counter&) { end(); });
  ready = true;
  theirs.update(plus(1));
  there.open<g_counter>("unknown here").update(plus(1));  // causes an event
  CHECK(eventually([&] { return here->gone.load(); }));
  const int before = calls;
  mine.update(plus(1));
  CHECK(mine.value() > 0);
  CHECK(calls == before);
}

TEST_CASE("a node that only its own listener keeps alive is destroyed when it stops", "[listeners]") {
  hearsay::node there(quick_options());
  auto theirs = there.open<g_counter>("n");
  auto here = std::make_shared<hearsay::node>(quick_options({there.endpoint()}));
  const auto one = here->open<g_counter>("n").on_change([here](const g_counter&) { here->stop(); });
  const std::weak_ptr<hearsay::node> left = std::exchange(here, nullptr);
  theirs.update(plus(1));
  CHECK(eventually([&] { return left.expired(); }));
}

}  // namespace listeners_test

// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>
#include <hearsay/version.hpp>

#include "tests/catch.hpp"

namespace status_test {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
using gossip::problem_kind;
using words = hearsay::or_set<std::string>;

const std::string own_version =
    fmt::format("{}.{}.{}", HEARSAY_VERSION_MAJOR, HEARSAY_VERSION_MINOR, HEARSAY_VERSION_PATCH);

/// Members with disks, of which the first one is asked.
class watched : public hearsay::sim::cluster {
 public:
  explicit watched(std::size_t count = 3, gossip::options common = {})
      : cluster(1), common_(std::move(common)) {
    use_disks(1ms);
    for (std::size_t i = 0; i < count; ++i) add(options(i, {name(0)}));
    run_for(12s);
  }
  gossip::options options(std::size_t i, std::vector<std::string> seeds) const {
    gossip::options own = common_;
    own.members.emplace().name = name(i);
    if (i != 0) own.seeds = std::move(seeds);
    return own;
  }
  gossip::engine_status status(std::size_t i = 0) {
    (*this)[i].begin_survey(now());
    while ((*this)[i].measure(now())) continue;
    run_for(250ms);
    return (*this)[i].status(now());
  }
  bool blames_own_clock(std::size_t i) {
    return status(i).problem_counts.at(static_cast<std::size_t>(problem_kind::own_clock)) != 0;
  }
  /// Lets all nodes write to a map.
  void write_stamps_for(gossip::duration time) {
    for (const gossip::instant end = now() + time; now() < end; run_for(10s)) {
      for (std::size_t i = 0; i < size(); ++i) {
        const auto put = [i](auto& map, auto& me) { map.put(me, i, 0); };
        (*this)[i].update((*this)[i].open<hearsay::lww_map<std::size_t, int>>("map", now()), put, now());
      }
    }
  }
  void change(const std::string& object, const auto& how, std::size_t i = 0) {
    (*this)[i].update((*this)[i].open<words>(object, now()), how, now());
    (*this)[i].flush(now());
  }
  void write(const std::string& object, const std::string& word, std::size_t i = 0) {
    change(
        object, [&](words& all, auto& me) { all.add(me, word); }, i);
  }
  void write_for(gossip::duration span) {
    for (const auto end = now() + span; now() < end; run_for(100ms))
      write("log", std::to_string(now() / 1ms));
  }
  void count() {
    run_for(1s);
    (*this)[0].count_entries(now());
  }

 private:
  gossip::options common_;
};

std::vector<std::pair<problem_kind, std::string>> problems(const gossip::engine_status& of) {
  std::vector<std::pair<problem_kind, std::string>> all;
  for (const auto& each : of.problems) all.emplace_back(each.kind, each.name);
  return all;
}
bool has_only(const gossip::engine_status& of, problem_kind kind, const std::string& name) {
  return problems(of) == std::vector{std::pair(kind, name)};
}
double seconds(std::optional<gossip::duration> time) {
  return std::chrono::duration<double>(time.value()).count();
}

TEST_CASE("a healthy cluster that is being written has no problem and no lag") {
  watched all;
  all.write_for(40s);
  const auto found = all.status();
  CHECK(problems(found).empty());
  CHECK((found.ready && found.objects == 1 && found.objects_only_here == 0));
  REQUIRE(found.members.size() == 2);
  for (const auto& each : found.members) {
    CHECK((each.state == "alive" && each.version == own_version));
    CHECK(seconds(each.lag) < 0.5);
    CHECK(seconds(each.clock_offset) == 0);
  }
}

TEST_CASE("the lag of a frozen member is the time of the writes that it has missed") {
  watched all;
  all.write_for(2s);
  all.pause(2);
  all.write_for(45s);
  auto found = all.status();
  CHECK(has_only(found, problem_kind::member_dead, "n2"));
  CHECK(std::abs(seconds(found.members.at(1).lag) - 45) < 2);
  all.resume(2);
  all.run_for(10s);
  found = all.status();
  CHECK(problems(found).empty());
  CHECK(seconds(found.members.at(1).lag) == 0);
}

TEST_CASE("a dead member stays in the status for days, until it is forgotten", "[long]") {
  watched all;
  all.write_for(2s);
  all.crash(2);
  all.write_for(45s);
  all.run_for(26h);
  const auto found = all.status();
  CHECK(has_only(found, problem_kind::member_dead, "n2"));
  CHECK(seconds(found.members.at(1).lag) > 25 * 3600);
  all[0].forget("n2", all.now());
  all.run_for(1s);
  CHECK((problems(all.status()).empty() && all.status().members.size() == 1));
}

TEST_CASE("a member behind a link that is too slow falls behind, and catches up") {
  gossip::options common;
  common.log_bytes = GENERATE(std::size_t{200'000}, std::size_t{16} << 20);  // the first one loses batches
  watched all(2, common);
  all.set(0, 1, {.bytes_per_second = 20'000});
  for (int i = 0; i < 900; ++i, all.run_for(100ms))
    all.write("log", std::to_string(i) + std::string(4'000, 'x'));
  const auto found = all.status();
  CHECK(has_only(found, problem_kind::member_behind, "n1"));
  CHECK((seconds(found.members.at(0).lag) > 40 && seconds(found.members.at(0).lag) < 91));
  CHECK(found.names_only_here == std::vector<std::string>{"log"});
  all.run_for(10min);
  CHECK((problems(all.status()).empty() && all.status().objects_only_here == 0));
}

TEST_CASE("a member that cannot save counts as no copy") {
  watched all(2);
  all.disk_of(1).stuck = all.disk_of(1).filled = true;
  all.write_for(2s);
  const auto found = all.status();
  CHECK(has_only(found, problem_kind::member_behind, "n1"));
  CHECK(found.names_only_here == std::vector<std::string>{"log"});
  CHECK(has_only(all.status(1), problem_kind::cannot_save, ""));
}

TEST_CASE("the status blames the clock that differs from most others, also without any write") {
  watched all;
  const std::int64_t offset = GENERATE(86'400'000, -86'400'000);
  all.clock_of(1).offset = offset;
  all.run_for(5min);
  const auto found = all.status();
  CHECK(has_only(found, problem_kind::member_clock, "n1"));
  CHECK(std::abs(seconds(found.members.at(0).clock_offset) - static_cast<double>(offset) / 1000) < 1);
  CHECK(problems(all.status(1)).front().first == problem_kind::own_clock);
  all.clock_of(1).offset = 0;
  all.run_for(5min);
  CHECK(problems(all.status()).empty());
}

TEST_CASE("the jobs of one machine with a wrong clock do not make the others blame their own") {
  watched all;
  const std::int64_t offset = GENERATE(86'400'000, -86'400'000);
  all.clock_of(2).offset = offset;
  for (std::size_t job = 3; job < 8; ++job) {
    all.add(gossip::options());
    all.clock_of(job).offset = offset;
    all.restart_without_disk(job, all.options(job, {watched::name(2)}));
  }
  all.write_stamps_for(5min);
  CHECK_FALSE(all.blames_own_clock(0));
  CHECK(all.blames_own_clock(2));
}

TEST_CASE("among fewer than three machines, the jobs decide whose clock is wrong") {
  watched all(GENERATE(1U, 2U));
  const std::size_t fast = all.size() - 1, job = all.size();
  for (std::size_t each = job; each < job + 4; ++each) {
    all.add(gossip::options());
    all.restart_without_disk(each, all.options(each, {watched::name(0)}));
  }
  all.run_for(10s);
  all.clock_of(fast).offset = 7'200'000;
  all.write_stamps_for(5min);
  CHECK(all.blames_own_clock(fast));
  CHECK_FALSE(all.blames_own_clock(job));
  CHECK(all.blames_own_clock(0) == (fast == 0));
}

TEST_CASE("a late answer is no wrong clock") {
  watched all(2);
  all.clog(1, 0);
  all[0].begin_survey(all.now());
  all.run_for(10ms);
  all.pause(0), all.pause(1);
  all.run_for(2min);
  all.release(1, 0);
  all.resume(0);
  all.run_for(10ms);
  CHECK(seconds(all[0].status(all.now()).members.at(0).clock_offset) == 0);
}

TEST_CASE("the status names what exists only on this node") {
  watched all;
  all.write("shared", "word");
  all.run_for(3s);
  CHECK(all.status().objects_only_here == 0);
  const bool hangs = GENERATE(false, true);
  hangs ? void(all.disk_of(0).stuck = true) : all.cut({0});
  for (int i = 0; i < 12; ++i) all.write(fmt::format("mine {:02}", i), "word");
  all.run_for(2s);
  const auto found = all.status();
  CHECK(found.objects_only_here == (hangs ? 12U : 13U));  // a silent member may have lost "shared"
  CHECK(found.names_only_here.size() == 10);
  CHECK(found.names_only_here.front() == "mine 00");
  if (hangs) return;
  all.heal();
  all.run_for(20s);
  CHECK(all.status().objects_only_here == 0);
}

TEST_CASE("an erasure can exist only on this node, too") {
  watched all;
  all.write("orders", "word");
  all.run_for(3s);
  all.cut({0});
  all[0].erase("orders", all.now());
  all.run_for(3s);
  CHECK(all.status().names_only_here == std::vector<std::string>{"orders"});
}

TEST_CASE(
    "a member that has left is listed for an hour, and with a clock far ahead it comes back as a problem") {
  watched all;
  all[2].leave(all.now());
  all.run_for(6s);
  all.crash(2);
  CHECK((all.status().left.at(0).name == "n2" && problems(all.status()).empty()));
  all.clock_of(2).offset = 7'200'000;
  all.restart_with_data(2, all.options(2, {"n0"}));
  all.run_for(5s);
  CHECK(has_only(all.status(), problem_kind::member_clock, "n2"));
  all.crash(2);
  all.run_for(1h);
  CHECK((all.status().left.empty() && problems(all.status()).empty()));
}

TEST_CASE("the largest objects are those with content, and the busiest those with updates") {
  watched all(1);
  for (int i = 0; i < 200; ++i) all.write("large", std::to_string(i) + std::string(50'000, 'x'));
  all.write("medium", std::string(5'000, 'x'));
  all.run_for(3min);
  for (int object = 0; object < 30; ++object) {
    for (int i = 0; i < 10 + object; ++i) all.write(fmt::format("hot {}", object), std::string(1'000, 'x'));
  }
  auto found = all.status();
  CHECK((found.objects == 32 && found.largest.size() == 10 && found.busiest.size() == 10));
  CHECK((found.largest.at(0).name == "large" && !found.largest.at(0).measured));  // beyond one measurement
  CHECK((found.largest.at(1).name == "medium" && found.largest.at(2).bytes < 1'100));
  CHECK(found.busiest.at(0).name == "hot 29");
  CHECK(std::abs(found.busiest.at(0).bytes_per_second - 39'000.0 / 60) < 30);
  for (int i = 0; i < 10; ++i) found = all.status();
  CHECK((found.largest.at(0).measured && found.largest.at(0).bytes / 100'000 == 100));
  all.run_for(2min);
  CHECK(all.status().busiest.empty());
}

TEST_CASE("an object that has lost most entries is listed until they are back") {
  watched all(1);
  const auto fill = [&](const std::string& object) {
    for (int i = 0; i < 100; ++i) all.write(object, std::to_string(i));
    all.count();
  };
  const auto remove = [&](const std::string& object, int first, int end) {
    all.change(object, [&](words& some, auto& me) {
      for (int i = first; i < end; ++i) some.remove(me, std::to_string(i));
    });
    all.count();
  };
  fill("orders");
  all.run_for(1h);
  remove("orders", 0, 40);
  CHECK(all.status().shrunk.empty());
  GENERATE(false, true) ? remove("orders", 40, 100) : (all[0].erase("orders", all.now()), all.count());
  const auto shrunk = all.status().shrunk;
  REQUIRE(shrunk.size() == 1);
  CHECK((shrunk[0].name == "orders" && shrunk[0].before == 100 && shrunk[0].after == 0));
  fill("orders");
  CHECK(all.status().shrunk.empty());
  for (int i = 0; i < 12; ++i) fill(std::to_string(i)), remove(std::to_string(i), 0, 90);
  CHECK((all.status().shrunk.size() == 10 && all.status().shrunk[0].name == "11"));
  all.run_for(25h);
  CHECK(all.status().shrunk.empty());
}

TEST_CASE("two new nodes do not make each other ready") {
  watched all(1);
  all.write("flags", "dark");
  all.run_for(1s);
  all.pause(0);
  for (std::size_t i = 1; i < 3; ++i) all.add(all.options(i, {"n0", "n1", "n2"}));
  for (std::size_t i = 0; i < 12; ++i) CHECK_FALSE(all.status(1 + i % 2).ready);
  SECTION("the old node answers") {
    all.resume(0);
    for (int left = 16; left > 0 && !all.status(1).ready; --left) continue;
    CHECK((all.status(1).ready && all.status(1).objects == 1));
  }
  SECTION("it never does") {
    all.run_for(8s);
    CHECK(all.status(1).ready);
  }
}

TEST_CASE("each status asks the next members of a large cluster, and lists ten problems of a kind") {
  watched all(45);
  const auto answered = [](const gossip::engine_status& of) {
    return std::ranges::count(of.members, own_version, &gossip::member_status::version);
  };
  CHECK(answered(all.status()) == 32);
  CHECK(answered(all.status()) == 44);
  for (std::size_t i = 1; i <= 12; ++i) all.crash(i);
  all.run_for(2min);
  const auto found = all.status();
  CHECK(found.problems.size() == 10);
  CHECK(found.problem_counts.at(static_cast<std::size_t>(problem_kind::member_dead)) == 12);
}

TEST_CASE("members that have left together meet again without a seed") {
  watched all;
  const auto leave = [&](std::initializer_list<std::size_t> some) {
    for (const std::size_t i : some) all[i].leave(all.now());
    all.run_for(6s);
    for (const std::size_t i : some) all.crash(i);
  };
  leave({0});
  leave({1, 2});
  all.restart_with_data(1, all.options(1, {}));
  all.run_for(GENERATE(0s, 3600s));
  all.restart_with_data(2, all.options(2, {}));
  all.run_for(3s);
  CHECK((all[1].members().size() == 2 && all[2].members().size() == 2));
}

}  // namespace status_test

// SPDX-License-Identifier: BSL-1.0
//
// Members that are out of reach for longer than the list of members keeps them.
#include "tests/confirmations/members.hpp"
#include "transport/gossip/peers/contacts.hpp"

namespace confirmation_scenes::lost_members {

using names = std::set<std::string>;

/// Node 2 has been cut off for so long that no list has it any more. It is no seed.
struct long_partition : members {
  long_partition() : members(3) {
    cut({2});
    run_for(40min);
    REQUIRE((*this)[0].known_members().all().size() == 2);
  }
  gossip::options with_seeds(std::initializer_list<std::size_t> seeds) const {
    gossip::options own = options;
    own.seeds.clear();
    for (const std::size_t each : seeds) own.seeds.push_back(name(each));
    return own;
  }
  std::size_t join(std::initializer_list<std::size_t> seeds) {
    add(with_seeds(seeds));
    cut({2});
    run_for(5s);
    return size() - 1;
  }
  names dead_at(std::size_t i) {
    names found;
    for (const gossip::member_status& each : (*this)[i].status(now()).members) {
      if (each.state == "dead") found.insert(each.name);
    }
    return found;
  }
  /// Adds a node that has got the list of members, but not all data, when its seed names these lost members.
  std::size_t join_and_hear_of(std::vector<gossip::lost_peer> lost) {
    for (int times = 0; times < 3; ++times, run_for(1s)) tokens::overwrite((*this)[0], 20, 60'000, now());
    gossip::engine& fresh = add(with_seeds({0}));
    cut({2});
    cluster::set(0, size() - 1, {.bytes_per_second = 50'000});
    cluster::set(1, size() - 1, {.bytes_per_second = 50'000});
    REQUIRE(run_until(now() + 1min, [&] { return fresh.members().size() == 3; }));
    REQUIRE(fresh.stats().payload_in < 1'000'000);
    const gossip::hello body{.endpoint = name(0), .answer = true, .lost = std::move(lost)};
    fresh.receive(hearsay::wire::seal(static_cast<std::uint8_t>(gossip::kind::hello),
                                      hearsay::wire::cluster_tag(options.cluster), (*this)[0].self().id(),
                                      hearsay::wire::encode(body)),
                  now());
    cluster::set(0, size() - 1, {}), cluster::set(1, size() - 1, {});
    run_for(1min);
    return size() - 1;
  }
};

TEST_CASE_METHOD(long_partition, "a long partition ends after all nodes of one side were replaced") {
  write(2, map, 1);
  join({0}), join({3});
  REQUIRE((leave(0) && leave(1)));
  restart_with_data(3, with_seeds({4})), restart_with_data(4, with_seeds({3}));
  run_for(10s);
  CHECK(dead_at(4) == names{name(2)});
  gossip::export_wait wait = (*this)[4].prepare_export(now());
  REQUIRE(run_until(now() + 10s, [&] { return wait.ready(now()); }));
  CHECK_THAT(wait.warning(), Catch::Contains(name(2)));
  heal();
  run_for(2min);
  CHECK(read(4, map) == token_set{1});
  CHECK((dead_at(3).empty() && dead_at(4).empty()));
}

TEST_CASE_METHOD(long_partition, "a node learns of a lost member from a seed that is as new as itself") {
  add(with_seeds({4})), add(with_seeds({0}));
  cut({0, 1}), run_for(1s);
  cut({2}), run_for(20s);
  CHECK(dead_at(3) == names{name(2)});
}

TEST_CASE_METHOD(long_partition, "a member that has joined later can forget a lost one for all") {
  const std::size_t later = join({0});
  (*this)[later].forget(name(2), now());
  run_for(GENERATE(1s, 2400s));
  restart_with_data(later, with_seeds({0}));
  join({1});
  for (const std::size_t each : {0U, 1U, 3U, 4U}) CHECK(dead_at(each).empty());
}

TEST_CASE_METHOD(long_partition, "a node that was away does not make others miss a member that has left") {
  restart_with_data(0, with_seeds({1, 2}));
  join({0});
  REQUIRE(leave(1));
  run_for(40min);
  heal();
  run_for(2min);
  REQUIRE(dead_at(2) == names{name(1)});
  restart_with_data(0, with_seeds({2}));
  add(with_seeds({3}));
  run_for(1min);
  for (const std::size_t each : {0U, 3U, 4U}) CHECK(dead_at(each).empty());
}

TEST_CASE_METHOD(long_partition, "a first node with a new disk learns of a lost member without a seed") {
  restart(0, with_seeds({}));
  run_for(1min);
  CHECK(dead_at(0) == names{name(2)});
}

TEST_CASE_METHOD(long_partition, "a node that was down for a day does not miss the jobs that have ended") {
  add(options);
  restart_without_disk(3, options);
  cut({2});
  run_for(1min);
  crash(1);
  REQUIRE(leave(3));
  run_for(40min);
  restart_with_data(1, options);
  run_for(1min);
  CHECK(dead_at(1) == names{name(2)});
}

TEST_CASE_METHOD(long_partition,
                 "a node takes over no lost member that is there, has left, or cannot exist") {
  const std::size_t later = join({0});
  REQUIRE(leave(later));
  const std::size_t fresh = join_and_hear_of({{name(0), "elsewhere"},
                                              {"other", name(1)},
                                              {name(later), "far"},
                                              {"", "seed"},
                                              {"nowhere", ""},
                                              {std::string(300, 'x'), "long"},
                                              {"missing", "address", ~std::uint64_t{0}}});
  run_for(40min);
  CHECK(dead_at(fresh) == names{name(2), "missing"});
}

TEST_CASE_METHOD(long_partition, "a node keeps and passes on only the latest lost members") {
  std::vector<gossip::lost_peer> lost;
  for (std::uint64_t i = 0; i < 300; ++i)
    lost.push_back({fmt::format("{:0100}", i), fmt::format("{:012}", i), 1 + i});
  const std::size_t fresh = join_and_hear_of(lost);
  const names kept = dead_at(fresh);
  CHECK(kept.size() == gossip::contacts::most_lost);
  CHECK((kept.contains(name(2)) && kept.contains(lost.back().name) && !kept.contains(lost.front().name)));
  const names told = dead_at(join({fresh}));
  CHECK(told.size() == gossip::contacts::most_told_bytes / 128);
  CHECK((told.contains(name(2)) && told.contains(lost.back().name)));
}

}  // namespace confirmation_scenes::lost_members

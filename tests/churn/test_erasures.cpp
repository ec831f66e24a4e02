// SPDX-License-Identifier: BSL-1.0
//
// A process that continues a writer id updates an object without knowing that it was erased.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/document.hpp>
#include <hearsay/gossip/message.hpp>

#include "tests/churn/site.hpp"

namespace churn::erasures_test {

using hearsay::replica;

/// A counter of a program.
struct votes {
  static constexpr std::string_view crdt_name = "votes";

  votes increment(replica& by, std::uint64_t amount) {
    return {{{by.author(), sums[by.author()] += amount}}};
  }
  std::uint64_t value() const {
    std::uint64_t all = 0;
    for (const auto& [writer, sum] : sums) all += sum;
    return all;
  }
  void merge(const votes& other) {
    for (const auto& [writer, sum] : other.sums) sums[writer] = std::max(sums[writer], sum);
  }
  bool operator==(const votes&) const = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(sums);
  }

  std::map<hearsay::replica_id, std::uint64_t> sums;
};

/// The same as in the manual, with the function that lets processes continue it.
struct shown_votes : votes {
  static constexpr std::string_view crdt_name = "shown_votes";

  shown_votes increment(replica& by, std::uint64_t amount) { return {votes::increment(by, amount)}; }
  void for_each_total(hearsay::replica_id writer, const auto& visit) {
    if (const auto found = sums.find(writer); found != sums.end()) visit(0, found->second);
  }
  bool operator==(const shown_votes&) const = default;
};

struct with_votes {
  votes own;
};

struct two_counters {
  hearsay::g_counter first, second;
};

// One job counts 100. The next one counts 10 and 1 after an erasure that it has missed. Returns whether the
// second job has continued the first one.
template <class T, class Count, class Value>
bool continues_total(Count count, Value value) {
  site all(false);
  std::vector<hearsay::replica_id> authors;
  const auto add = [&](std::uint8_t amount) {
    all.update<T>(site::job, "it", [&](T& state, replica& me) {
      authors.push_back(me.author());
      return count(state, me, amount);
    });
  };
  const auto shown = [&](std::size_t i) {
    return all[i].open<T>("it", all.now())->read([&](const T& now) { return std::int64_t(value(now)); });
  };
  all.start_job();
  add(100);
  all.end(site::job);
  all.run_for(1s);
  REQUIRE(shown(0) == 100);

  all.cut({2});
  all[2].erase("it", all.now());
  all.run_for(1s);
  REQUIRE(all.start_job().stats().tickets_used == 1);
  add(10);
  all.run_for(1s);
  REQUIRE(shown(0) == 110);
  all.heal();
  all.run_for(1min);
  const bool continued = authors[0] == authors[1];
  const int kept = continued ? 0 : 10;
  CHECK(shown(2) == kept);
  add(1);
  all.run_for(1s);
  for (std::size_t i = 0; i <= site::job; ++i) CHECK(shown(i) == kept + 1);
  all.hits(site::job);
  CHECK(all.settles());
  CHECK(all.events(site::job, gossip::event_kind::updates_lost) == (continued ? 1U : 0U));
  return continued;
}

TEST_CASE("a total that a process has continued does not outlive an erasure, and the node reports that") {
  const auto up = [](auto& state, replica& me, unsigned amount) { return state.increment(me, amount); };
  const auto value = [](const auto& state) { return state.value(); };
  CHECK(continues_total<hearsay::g_counter>(up, value));
  CHECK(continues_total<shown_votes>(up, value));
  CHECK_FALSE(continues_total<votes>(up, value));

  const auto both_ways = [](auto& state, replica& me, int amount) {
    state.increment(me, 3 * amount);
    state.decrement(me, 2 * amount);
  };
  CHECK(continues_total<hearsay::pn_counter>(both_ways, value));
  CHECK(continues_total<hearsay::or_counter>(both_ways, value));

  const auto by_key = [](counters& state, replica& me, int amount) {
    if (amount == 100) state.increment(me, "a", 7), state.erase(me, "a"), state.increment(me, "b", 40);
    state.increment(me, "a", amount == 100 ? 60 : amount);
  };
  CHECK(
      continues_total<counters>(by_key, [](const counters& all) { return all.value("a") + all.value("b"); }));

  using pair = hearsay::product<two_counters>;
  const auto in_both = [](pair& state, replica& me, int amount) {
    state.update(me, &two_counters::first, [&](auto& field) { field.increment(me, 3 * amount); });
    state.update(me, &two_counters::second, [&](auto& field) { field.increment(me, 2 * amount); });
  };
  CHECK(continues_total<pair>(in_both,
                              [](const pair& both) { return both->first.value() - both->second.value(); }));

  CHECK(continues_total<hearsay::document>(
      [](hearsay::document& state, replica& me, int amount) { state.increment(me, "/a/b", amount); },
      [](const hearsay::document& state) {
        return state.is_bottom() ? 0 : state.get("/a/b").get<std::int64_t>();
      }));
}

TEST_CASE("the elements that a process has added outlive an erasure that it has missed, and no others") {
  using names = hearsay::or_set<std::string>;
  site all(false);
  all.start_job();
  all.update<names>(site::job, "names", [](auto& set, auto& me) { set.add(me, "old"); });
  all.end(site::job);
  all.run_for(1s);
  all.cut({2});
  all[2].erase("names", all.now());
  all.run_for(1s);
  REQUIRE(all.start_job().stats().tickets_used == 1);
  all.update<names>(site::job, "names", [](auto& set, auto& me) { set.add(me, "new"); });
  all.heal();
  all.run_for(1min);
  CHECK(all[2].open<names>("names")->read([](const names& set) {
    return std::vector(set.begin(), set.end());
  }) == std::vector<std::string>{"new"});
}

TEST_CASE("an update of two objects uses a writer id only if both types can continue it") {
  site all(false);
  all.run_jobs(1);
  gossip::engine& job = all.start_job();
  const auto author_with = [&](const auto& other) {
    hearsay::replica_id author;
    const auto count = [&](auto&, counters& hits, replica& me) {
      hits.increment(me, "a"), author = me.author();
    };
    job.update(other, all.hits(site::job), count, all.now());
    return author;
  };
  CHECK(author_with(job.open<counters>("other", all.now())) != job.self().id());
  CHECK(author_with(job.open<hearsay::product<with_votes>>("votes", all.now())) == job.self().id());
  all.end(site::job);
  all.run_jobs(1);
  CHECK(all.value(0) == 4);
}

TEST_CASE("the next holder of a writer id counts from 0 after an erasure that the last one had missed") {
  site all(GENERATE(false, true));
  all.run_jobs(3);
  REQUIRE(all.start_job().stats().tickets_used == 1);
  all.cut({site::job});
  all[0].erase("hits", all.now());
  all.run_for(20ms);
  all.count(site::job);
  all.heal();
  all.end(site::job);
  all.run_jobs(1);
  CHECK(all.value(1) == 1);
}

TEST_CASE("a process that has handed its writer id on repeats no counts, and reports that") {
  site all(false);
  all.run_jobs(1);
  all.cut({2});
  all[2].erase("hits", all.now());
  all.run_for(1s);
  gossip::engine& first = all.start_job();
  for (int i = 0; i < 10; ++i) all.count(site::job);
  first.retire(all.now());
  all.run_for(3s);
  const std::size_t second = all.size();
  all.add(all.options);
  all.cut({2});
  all.run_for(1s);
  REQUIRE(all[second].stats().tickets_used == 1);
  all.count(second);
  all.heal();
  all.run_for(1min);
  CHECK(all.value(2) == 0);
  CHECK(all.events(second, gossip::event_kind::updates_lost) == 1);
  CHECK(all.events(site::job, gossip::event_kind::updates_lost) == 1);
}

/// A job has counted 100, and node 2 has erased that while it was cut off.
struct site_with_erasure : site {
  site_with_erasure() : site(false) {
    start_job();
    add(100);
    end(job);
    run_for(1s);
    cut({2});
    (*this)[2].erase("hits", now());
    run_for(1s);
  }
  void add(int amount) {
    update<counters>(job, "hits", [&](auto& all, auto& me) { all.increment(me, "a", amount); });
  }
};

TEST_CASE("inherited counts stay erased beside an import or the offline writes of an earlier process") {
  site_with_erasure all;
  const bool imports = GENERATE(true, false);
  CAPTURE(imports);
  if (imports) {
    all.start_job();
    all.add(10);
    replica other(hearsay::replica_id{77});
    const auto delta = hearsay::wire::encode(counters().increment(other, "z"));
    all[site::job].import({all.hits(site::job)->key(), hearsay::type_name<counters>(), delta}, all.now());
  } else {
    all.cut({site::job});
    all.cut(2, 0), all.cut(2, 1);
    all.restart(site::job, all.options);
    all.count(site::job, "z");
    all.run_for(1s);
    all.cut({2});
    all.restart_with_data(site::job, all.options);
    all.run_for(2s);
    all.add(10);
  }
  REQUIRE(all[site::job].stats().tickets_used == 1);
  all.run_for(1s);
  all.heal();
  all.run_for(1min);
  for (std::size_t i = 0; i <= site::job; ++i)
    CHECK((all.value(i, "a") == 0 && all.value(i, "z") == (imports ? 0 : 1)));
  CHECK(all.events(site::job, gossip::event_kind::updates_lost) == 1);
  CHECK(all.settles());
}

TEST_CASE("a process that has sent whole objects under a new id brings back no inherited writes") {
  site_with_erasure all;
  all.start_job();
  all.count(site::job, "z");
  all.run_for(1s);
  all[site::job].renew_identity(all.now());
  all.run_for(1s);
  all.heal();
  CHECK(all.settles());
  CHECK(all.hits(2)->read([](const counters& hits) { return hits.is_bottom(); }));
  CHECK(all.events(site::job, gossip::event_kind::updates_lost) == 1);
}

TEST_CASE("a job that only writes and ends learns of an erasure from older peers") {
  gossip::options small;
  small.log_bytes = 4096;
  site all(false, small);
  all.count(0);
  all[0].erase("hits", all.now());
  for (int i = 0; i < 400; ++i, all.run_for(5ms))
    all.update<hearsay::g_counter>(0, "other", [](auto& runs, auto& me) { runs.increment(me); });
  all.on_frame = [](std::size_t, std::size_t to, const hearsay::bytes& data) {
    const std::uint32_t cluster = hearsay::wire::cluster_tag("hearsay");
    const auto frame = hearsay::wire::open(data, cluster).first;
    if (to != site::job || gossip::kind{frame.kind} != gossip::kind::hello) return;
    auto body = gossip::read<gossip::hello>(frame.body, {});
    body.abilities &= ~(gossip::hello::handles_churn | gossip::hello::answers_inquiries);
    const_cast<hearsay::bytes&>(data) =
        hearsay::wire::seal(frame.kind, cluster, frame.sender, hearsay::wire::encode(body));
  };
  all.run_jobs(1, false);
  all.run_for(5s);
  CHECK(all.value(0) == 1);
}

TEST_CASE("a write follows those of the process before it, although its clock is behind an erasure") {
  site all(false);
  all.cut({site::job});
  all[0].erase("hits", all.now());
  all.run_for(100ms);
  all.restart(site::job, all.options);
  all.count(site::job, "first");
  all.run_for(100ms);
  all.clock_of(site::job).offset = -1'000;
  all.restart_with_data(site::job, all.options);
  all.count(site::job, "second");
  all.heal();
  all.run_for(1min);
  CHECK(all.value(0, "first") == 1);
  CHECK(all.value(0, "second") == 1);
}

TEST_CASE("a new node reports no erasure of a name that it has never had") {
  site all(false);
  all.count(0);
  all[0].erase("hits", all.now());
  all.run_jobs(70);  // after a fold, new nodes copy the objects
  all.start_job();
  CHECK(all.events(site::job, gossip::event_kind::erased) == 0);
}

}  // namespace churn::erasures_test

// SPDX-License-Identifier: BSL-1.0
#include <array>
#include <memory>
#include <vector>

#include <hearsay/gossip/message.hpp>

#include "tests/churn/site.hpp"

namespace churn::folds_test {

TEST_CASE("peers, members, version vectors and disks do not grow with the jobs that have ended") {
  gossip::options small;
  small.max_peers = 8;
  small.max_origins = 400;
  small.checkpoint_bytes = 10'000;
  site all(GENERATE(false, true), small);
  const bool catch_up = GENERATE(true, false);
  CAPTURE(all.named, catch_up);
  all.run_jobs(1000, catch_up);
  for (std::size_t i = 0; i < site::servers; ++i) {
    CHECK(all.value(i) == 1000);
    CHECK(all.writers(i) == (catch_up ? 1 : 1000));
    CHECK(all[i].peers().known() == 2);
    CHECK(all[i].versions().entries().size() < 100);
    CHECK(all[i].known_members().all().size() < 150);
    CHECK(all.disk_of(i).records().size() < 400);
    CHECK(all[i].health(all.now()).empty());
  }
  CHECK(all.settles());
  all.restart_with_data(0, all.options_for("n0"));
  CHECK(all[0].versions().entries().size() < 100);
  CHECK(all.value(0) == 1000);
}

TEST_CASE("a new peer takes the place of one that has crashed") {
  gossip::options small;
  small.max_peers = 6;
  site all(false, small);
  for (int i = 0; i < 20; ++i) {
    gossip::engine& job = all.add(all.options);
    REQUIRE(all.run_until(all.now() + 2s, [&] { return job.caught_up(); }));
    all.crash(all.size() - 1);
  }
  CHECK(all[0].peers().all().size() == 6);
}

TEST_CASE("a single node folds its earlier processes, although each runs for a moment") {
  sim::cluster all(1);
  all.use_disks(1ms);
  gossip::options options = GENERATE(gossip::options(), gossip::options::lan());
  options.checkpoint_bytes = 5'000;
  all.add(options);
  for (int i = 0; i < 200; ++i) {
    gossip::engine& node = all.restart_with_data(0, options);
    node.update(
        node.open<hearsay::g_counter>("runs"), [](auto& runs, auto& me) { runs.increment(me); }, all.now());
    all.run_for(50ms);
  }
  CHECK(all[0].open<hearsay::g_counter>("runs")->read([](auto& runs) { return runs.value(); }) == 200);
  CHECK(all[0].versions().entries().size() < 40);
  CHECK(all[0].known_members().all().size() < 40);
}

TEST_CASE("a node that returns after its origins were folded and forgotten loses nothing") {
  gossip::options small;
  small.max_origins = 100;
  site all(GENERATE(false, true), small);
  all.run_jobs(10);
  // Only the node that is away has the last update of this job.
  all.cut({2, site::job});
  all.start_job();
  all.count(site::job, "hidden");
  all.end(site::job);
  all.count(2, "offline");
  all.run_for(1s);
  all.crash(2);
  all.heal();
  for (int times = 0; times < 3; ++times, all.run_for(1min)) all.run_jobs(60);
  all.sleep_for(30 * 24h);

  all.restart_with_data(2, all.options_for("n2"));
  all.hits(2);
  CHECK(all.settles());
  for (std::size_t i = 0; i < site::servers; ++i) {
    CHECK(all.value(i) == 190);
    CHECK(all.value(i, "hidden") == 1);
    CHECK(all.value(i, "offline") == 1);
  }
}

TEST_CASE("a live origin that was folded and forgotten writes on without a comparison") {
  gossip::options small;
  small.max_origins = 100;
  site all(false, small);
  gossip::options far = small;
  far.seeds = {"n0"};
  const std::size_t quiet = all.size();
  all.add(far);
  all.count(quiet, "quiet");
  for (int times = 0; times < 2; ++times, all.sleep_for(25h)) all.run_for(2min);
  for (int times = 0; times < 3; ++times, all.run_for(1min)) all.run_jobs(60);
  REQUIRE(all[1].versions().at(all[quiet].self().id()) == 0);
  REQUIRE(all.settles());

  gossip::options next = small;
  next.seeds = {sim::cluster::name(quiet)};
  gossip::engine& newcomer = all.add(next);
  all.hits(quiet + 1);
  CHECK(all.run_until(all.now() + 5s, [&] { return newcomer.caught_up(); }));
  REQUIRE(all.settles());

  const std::uint64_t comparisons = all.totals().transfers;
  all.count(quiet, "quiet");
  CHECK(all.settles());
  CHECK(all.value(1, "quiet") == 2);
  CHECK(all.totals().transfers == comparisons);
}

TEST_CASE("a node does not confirm a fold whose updates it has refused") {
  using texts = hearsay::lww_map<int, std::string>;
  gossip::options small;
  small.max_origins = 23;
  site all(true, small);
  gossip::options full = all.options_for("n2");
  full.set_aside_bytes = 2'000;
  all.restart_with_data(2, full);
  for (const std::size_t i : {0U, 1U}) all[i].open<texts>("texts");
  all.update<texts>(0, "texts", [](auto& map, auto& me) { map.put(me, 1, std::string(5'000, 'x')); });
  const hearsay::replica_id earlier = all[0].self().id();
  all.run_for(1s);
  all.restart_with_data(0, all.options_for("n0"));
  all.run_for(30s);
  REQUIRE(all[2].versions().at(earlier) == 0);

  const auto copies = all[0].sync(3, all.now());
  all.run_for(20s);
  CHECK(copies->others == std::vector{all[1].self().id()});
  all[2].open<texts>("texts", all.now());
  CHECK(all.run_until(all.now() + 20s, [&] { return copies->enough; }));
}

/// Gives node 0 a message in the name of node 1.
template <class Message>
void relay(site& all, const Message& body) {
  const auto frame =
      hearsay::wire::seal(static_cast<std::uint8_t>(Message::id), hearsay::wire::cluster_tag("hearsay"),
                          all[1].self().id(), hearsay::wire::encode(body));
  REQUIRE(all[0].receive(frame, all.now()) == hearsay::wire::fault::none);
}

TEST_CASE("a long sync succeeds although its node has forgotten an earlier id meanwhile") {
  site all(true, {.max_origins = 32});
  all.count(0);
  all.run_for(1s);
  const hearsay::replica_id earlier = all[0].self().id();
  all.crash(2);
  all.restart_with_data(0, all.options_for("n0"));
  const auto copies = all[0].sync(4, all.now());
  for (int i = 0; i < 3; ++i) {
    all.run_jobs(12);
    all.run_for(40s);
  }
  REQUIRE(all[0].versions().at(earlier) == 0);
  REQUIRE(!copies->enough);

  all.restart(2, all.options_for("n2"));
  all.start_job();
  CHECK(all.run_until(all.now() + 30s, [&] { return copies->enough; }));
}

TEST_CASE("a long sync succeeds although a peer that was away brings a part of an earlier id back") {
  site all(true, {.max_origins = 32});
  all.count(0);
  all.run_for(1s);
  const hearsay::replica_id earlier = all[0].self().id();
  all.crash(2);
  all.count(0);
  all.run_for(1s);
  const std::uint64_t last = all[0].versions().at(earlier);
  all.restart_with_data(0, all.options_for("n0"));
  const auto copies = all[0].sync(4, all.now());
  for (const int jobs : {12, 12, 12, 4}) {
    all.run_jobs(jobs);
    all.run_for(40s);
  }
  REQUIRE(all[0].versions().at(earlier) == 0);

  all.restart_with_data(2, all.options_for("n2"));
  REQUIRE(all.run_until(all.now() + 30s, [&] { return all[0].versions().at(earlier) != 0; }));
  REQUIRE((all[0].versions().at(earlier) < last && !copies->enough));
  all.start_job();
  CHECK(all.run_until(all.now() + 30s, [&] { return copies->enough; }));
  CHECK(all[0].versions().at(earlier) != 0);  // a further fold would end the wait, too
}

TEST_CASE("a copy does not wait for an entry that its peer has folded meanwhile") {
  site all(false, {.chunk_bytes = 200});
  all.run_jobs(40);
  for (int key = 0; key < 200; ++key)
    all.update<counters>(0, "large", [&](auto& map, auto& me) { map.increment(me, std::to_string(key)); });
  all.run_for(10s);
  gossip::engine& fresh = all.restart_without_disk(site::job, {.seeds = {"n0"}});

  // Node 0 gets a late batch of an origin that it has folded and forgotten. It names that batch in one answer
  // in the middle of the comparison, and then learns that its fold covers the batch.
  const hearsay::dot late{hearsay::replica_id{7}, 1};
  bool named = false;
  all.on_frame = [&](std::size_t, std::size_t, const hearsay::bytes& bytes) {
    const auto [frame, fault] = hearsay::wire::open(bytes, hearsay::wire::cluster_tag("hearsay"), {});
    if (gossip::kind{frame.kind} != gossip::kind::fetch) return;
    const auto asked = gossip::read<gossip::fetch>(frame.body, {});
    named = asked.claims && asked.strays != 0 && !asked.questions.empty();
    if (!named) return;
    gossip::exchange batches;
    batches.runs.push_back({late.by, late.counter, {gossip::encode_batch({}, late)}});
    relay(all, batches);
  };
  REQUIRE(all.run_until(all.now() + 1s, [&] { return named; }));
  all.on_frame = {};
  gossip::fold cover{.by = all[0].versions().folds(), .entries = {{late.by, late.counter}}};
  cover.check = gossip::checksum(hearsay::wire::encode(cover));
  relay(all, cover);
  REQUIRE(all[0].versions().at(late.by) == 0);

  CHECK(all.run_until(all.now() + 5s, [&] { return fresh.caught_up(); }));
  CHECK(all.value(site::job) == 40);
}

TEST_CASE("a node folds idle origins that it has never met once there are 1,024") {
  site all(false);
  const std::uint64_t origins = GENERATE(1'023U, 1'024U);
  gossip::exchange batches;
  for (std::uint64_t id = 1; id <= origins; ++id) {
    const hearsay::dot name{hearsay::replica_id{id}, 1};
    batches.runs.push_back({name.by, 1, {gossip::encode_batch({}, name)}});
  }
  relay(all, batches);
  all.run_for(9min);
  CHECK(all[0].versions().entries().size() == origins);
  all.run_for(3min);
  CHECK(all[0].versions().entries().size() == (origins == 1'023 ? origins : 1));
}

TEST_CASE("the folds that wait for their batches list about as many entries as a vector holds") {
  gossip::options small;
  small.max_origins = 100;
  site all(false, small);
  std::uint64_t id = 0;
  const auto is_taken = [&] {
    gossip::fold body;
    for (int i = 0; i < 30; ++i) body.entries.push_back({hearsay::replica_id{++id}, 1});
    body.by = {gossip::fold_name(body.entries)};
    body.check = gossip::checksum(hearsay::wire::encode(body));
    while (all[0].poll()) continue;
    relay(all, body);
    return all[0].poll().has_value();  // the request for the batches
  };
  for (int i = 0; i < 10; ++i) CHECK(is_taken() == (i < 4));
  all.run_for(1min);
  CHECK(is_taken());
}

/// Engines in a row. The first one seems to be of version 0.3: its hellos and those to it lack the ability
/// `handles_churn`, and the frames of that ability do not reach it.
class row_with_older_node {
 public:
  row_with_older_node() {
    for (std::size_t i = 0; i < 4; ++i) start(i);
  }

  void start(std::size_t i) {
    gossip::options options;
    options.endpoint = std::to_string(i);
    if (i != 0) options.seeds = {std::to_string(i - 1)};
    nodes.at(i) =
        std::make_unique<gossip::engine>(options, hearsay::replica(hearsay::replica_id{++ids_}), ids_, now);
    nodes.at(i)->open<hearsay::g_counter>("runs");
  }

  void run_for(gossip::duration span) {
    for (const gossip::instant end = now + span; now < end; now += 5ms) {
      for (std::size_t i = 0; i < nodes.size(); ++i) {
        if (nodes.at(i)->next_tick() <= now) nodes.at(i)->tick(now);
        while (auto out = nodes.at(i)->poll()) deliver(i, std::stoul(out->endpoint), out->frame);
      }
    }
  }

  std::array<std::unique_ptr<gossip::engine>, 4> nodes;
  gossip::instant now{0};
  bool upgraded = false;

 private:
  void deliver(std::size_t from, std::size_t to, hearsay::bytes data) {
    const std::uint32_t cluster = hearsay::wire::cluster_tag("hearsay");
    const auto frame = hearsay::wire::open(data, cluster).first;
    if (!upgraded && (from == 0 || to == 0)) {
      if (gossip::kind{frame.kind} >= gossip::kind::farewell) return;
      if (gossip::kind{frame.kind} == gossip::kind::hello) {
        auto body = gossip::read<gossip::hello>(frame.body, {});
        body.abilities &= ~gossip::hello::handles_churn;
        data = hearsay::wire::seal(frame.kind, cluster, frame.sender, hearsay::wire::encode(body));
      }
    }
    nodes.at(to)->receive(data, now);
  }

  std::uint64_t ids_ = 0;
};

TEST_CASE("all nodes keep their entries while a distant older node takes part, and fall silent") {
  row_with_older_node row;
  for (int i = 0; i < 50; ++i, row.run_for(300ms)) {
    row.start(3);
    gossip::engine& job = *row.nodes[3];
    job.update(
        job.open<hearsay::g_counter>("runs"), [](auto& runs, auto& me) { runs.increment(me); }, row.now);
  }
  row.run_for(30s);
  REQUIRE(row.nodes[2]->stats().folds > 0);
  const std::uint64_t sent = row.nodes[0]->stats().payload_out + row.nodes[1]->stats().payload_out;
  row.run_for(1min);
  CHECK(row.nodes[0]->stats().payload_out + row.nodes[1]->stats().payload_out == sent);
  for (const auto& each : row.nodes) {
    CHECK(each->versions() == row.nodes[0]->versions());
    CHECK(each->open<hearsay::g_counter>("runs")->read([](auto& runs) { return runs.value(); }) == 50);
  }
  CHECK(row.nodes[0]->versions().entries().size() > 50);

  row.upgraded = true;
  row.start(0);
  row.run_for(61min);
  for (const auto& each : row.nodes) CHECK(each->versions().entries().size() < 5);
}

}  // namespace churn::folds_test

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include <hearsay/node.hpp>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/programs/agent/running_agent.hpp"

namespace program_test {
namespace {

using listed = std::multimap<std::string, std::string>;

/// The status of each key that an agent lists, by the name of the machine.
listed statuses(const agent& one) {
  listed all;
  for (const auto& each : one.ask({"keys", "list"})) all.emplace(each.at("name"), each.at("status"));
  return all;
}

TEST_CASE("machines join a closed cluster by invitation, and leave it when they are revoked") {
  const testing::folder home;
  const auto with_keys = [&](const std::string& name, words more) {
    more.insert(more.end(), {"--keys", home.path("keys of " + name), "--listen", "tcp://127.0.0.1:*"});
    return more;
  };
  const words init{"--keys", home.path("keys of ann"), "keys", "init", "--name", "ann"};
  CHECK(run(home.path("a"), init).code == 0);
  CHECK(run(home.path("a"), init).code == 1);
  const agent a(home.path("a"), with_keys("ann", {"--name", "ann"}));
  CHECK(statuses(a) == listed{{"ann", "trusted"}});

  const std::string line = a.ask({"keys", "invite"}).at("invitation");
  const words join = with_keys("bob", {"--name", "bob", "--join", line});
  std::optional<agent> b(std::in_place, home.path("b"), join);
  CHECK(a({"incr", "visits"}).code == 0);
  CHECK(in_time(60s, [&] { return (*b)({"get", "visits"}).text == "1\n"; }));
  CHECK(statuses(*b) == listed{{"ann", "trusted"}, {"bob", "trusted"}});
  CHECK((*b)({"keys", "invite"}).text.find("cluster.key") != std::string::npos);
  const auto late = run(home.path("c"), {"agent", "--keys", home.path("none"), "--join", line});
  CHECK(late.code == 1);
  CHECK(late.text.find("it was used") != std::string::npos);

  b.reset();
  CHECK(run(home.path("b"), {"--keys", home.path("keys of bob"), "keys", "join", line}).code == 0);
  b.emplace(home.path("b"), with_keys("bob", {"--name", "bob", "--cluster", "alone"}));
  CHECK(statuses(*b) == listed{{"ann", "trusted"}, {"bob", "trusted"}});  // a second join keeps the list
  b.emplace(home.path("b"), join);
  CHECK(in_time(60s, [&] { return (*b)({"get", "visits"}).text == "1\n"; }));

  CHECK((*b)({"keys", "rotate"}).code == 0);
  CHECK((*b)({"keys", "rotate"}).text.find("restart") != std::string::npos);
  CHECK(in_time(60s, [&] { return statuses(a).count("bob") == 2; }));
  b.reset();                        // killed
  b.emplace(home.path("b"), join);  // the same command, as a service repeats it
  CHECK(in_time(60s, [&] { return statuses(a).count("bob") == 1; }));
  CHECK(in_time(60s, [&] { return (*b)({"get", "visits"}).text == "1\n"; }));

  const outcome revoked = a({"keys", "revoke", "bob"});
  CHECK(revoked.code == 0);
  CHECK(revoked.text.empty());  // no machine is left that could lack the revocation
  CHECK(a({"keys", "revoke", "bob"}).code == 1);
  CHECK(statuses(a) == listed{{"ann", "trusted"}, {"bob", "revoked"}});
  CHECK(a({"incr", "visits"}).code == 0);
  CHECK(b->process().read_until("refuses the key of this node"));
  CHECK((*b)({"get", "visits"}).text == "1\n");
  CHECK(a({"keys", "revoke", "ann"}).text.find("hearsay leave") != std::string::npos);

  CHECK(a({"keys", "revoke", ""}).code != 0);

  for (const bool at_start : {false, true}) {
    b.reset();
    const std::string again = a.ask({"keys", "invite"}).at("invitation");
    const words rejoin{"--keys", home.path("keys of bob"), "keys", "join", again, "--name", "bob"};
    if (!at_start) CHECK(run(home.path("b"), rejoin).code == 0);
    b.emplace(home.path("b"), with_keys("bob", at_start ? words{"--join", again} : words{}));
    CHECK(in_time(60s, [&] { return a.ask({"members"}).size() == 2; }));
    CHECK(names(a.ask({"members"})) == words{"ann", "bob"});  // as in the list of keys
    CHECK(a({"keys", "revoke", "bob"}).code == 0);
  }
}

TEST_CASE("machines find each other again after they have rotated their keys") {
  const testing::folder home;
  const auto keys_of = [&](const std::string& name) { return home.path("keys of " + name); };
  std::map<std::string, std::optional<agent>> all;
  std::map<std::string, std::string> addresses;
  const auto start = [&](const std::string& name, words options = {}) {
    options.insert(options.end(),
                   {"--cluster", "own", "--keys", keys_of(name), "--data-dir", home.path("data of " + name),
                    "--listen", addresses.emplace(name, "tcp://127.0.0.1:*").first->second});
    const std::string endpoint = all[name].emplace(home.path(name), options).endpoint();
    addresses[name] = endpoint.substr(0, endpoint.rfind('/'));
  };
  const auto invitation = [&]() -> std::string {
    return all["ann"]->ask({"keys", "invite"}).at("invitation");
  };
  const auto invite = [&](const std::string& name) {
    REQUIRE(run(home.path(name),
                {"--keys", keys_of(name), "keys", "join", invitation(), "--name", name, "--cluster", "own"})
                .code == 0);
  };
  const auto rotate_ann = [&] {
    for (const auto& [name, each] : all) REQUIRE((name == "ann" || (*each)({"leave"}).code == 0));
    std::erase_if(all, [](const auto& each) { return each.first != "ann"; });
    invite("witness");  // which the others do not know
    start("witness");
    REQUIRE((*all["ann"])({"keys", "rotate"}).code == 0);
    REQUIRE((*all["witness"])({"leave"}).code == 0);
    all.erase("witness");
    start("ann");
  };
  const auto all_count = [&](const std::string& total) {
    for (const auto& [name, each] : all) REQUIRE((*each)({"incr", "visits", "--wait", "disk"}).code == 0);
    return in_time(60s, [&] {
      return std::ranges::all_of(all, [&](const auto& each) {
        return (*each.second)({"get", "visits"}).text == total;
      });
    });
  };
  REQUIRE(run(home.path("ann"), {"--keys", keys_of("ann"), "keys", "init", "--name", "ann"}).code == 0);
  start("ann");
  invite("bob");
  start("bob");
  REQUIRE(all_count("2\n"));

  SECTION("both restart together") {
    for (const auto& [name, each] : all) REQUIRE((*each)({"keys", "rotate"}).code == 0);
    for (auto& [name, each] : all) each.reset();
    start("ann");
    start("bob");
    CHECK(all_count("4\n"));
  }
  SECTION("a seed with an old key causes no alarm") {
    // The alarm comes after six hellos. The seed of the option shows when that time has passed.
    const std::string nobody = "tcp://127.0.0.1:1/" + hearsay::key_pair().id().text();
    const std::string old_seed = all["ann"]->endpoint();
    REQUIRE((*all["ann"])({"keys", "rotate"}).code == 0);
    start("ann");
    REQUIRE(all_count("4\n"));
    start("bob", {"--seed", old_seed, "--seed", nobody});
    REQUIRE(all_count("6\n"));
    const auto status = [&] {
      return json::parse((*all["bob"])({"--json", "status"}).text).at("problems").dump();
    };
    REQUIRE(in_time(60s, [&] { return status().find(nobody) != std::string::npos; }));
    CHECK(status().find(old_seed) == std::string::npos);
  }
  SECTION("the other one has been stopped") {
    all["bob"]->process().send_signal(SIGTERM);
    all["bob"]->process().wait();
    CHECK((*all["ann"])({"keys", "rotate"}).code == 1);
    start("ann");
    start("bob");
    CHECK(all_count("4\n"));
  }
  SECTION("the other one is dead and revoked") {
    all.erase("bob");
    REQUIRE((*all["ann"])({"keys", "revoke", "bob"}).code == 0);
    CHECK((*all["ann"])({"keys", "rotate"}).code == 0);
  }
  SECTION("a new one has not met anybody") {
    invite("cat");
    all.clear();
    start("cat");
    CHECK((*all["cat"])({"keys", "rotate"}).code == 1);
    start("ann");
    CHECK(all_count("4\n"));
  }
  SECTION("one is away meanwhile") {
    rotate_ann();
    if (GENERATE(false, true)) {
      std::filesystem::remove_all(keys_of("bob"));
      invite("bob");
      start("bob");  // it takes the old list from its data folder
      all["bob"].reset();
    }
    invite("bob");
    start("bob");  // a first start that is killed at once must not use up the invitation
    start("bob");
    CHECK(all_count("4\n"));
  }
  SECTION("it gets the invitation as an option") {
    rotate_ann();
    CHECK(run(home.path("bob"), {"--keys", keys_of("bob"), "keys", "join", invitation()})
              .text.find("--cluster") != std::string::npos);
    start("bob", {"--join", invitation()});
    CHECK(all_count("4\n"));
  }
  SECTION("a stranger is the seed of a forged invitation") {
    const hearsay::key_pair key;
    const hearsay::node stranger(
        {.key = key, .trusted = {hearsay::key_pair::load(keys_of("bob") + "/key").id()}, .cluster = "own"});
    hearsay::invitation forged(invitation());
    forged.seeds = {stranger.endpoint()};
    all["bob"].reset();
    const auto joined =
        run(home.path("bob"), {"--keys", keys_of("bob"), "keys", "join", forged.text(), "--cluster", "own"});
    CHECK(joined.code == 1);
    CHECK(joined.text.find("none of the members") != std::string::npos);
    start("bob", {"--join", forged.text(), "--seed", stranger.endpoint()});
    CHECK(all_count("4\n"));
    CHECK(stranger.objects().empty());
  }
  SECTION("it first meets another one that has been away") {
    invite("cat");
    start("cat");
    REQUIRE(all_count("5\n"));
    rotate_ann();
    invite("bob");
    all.erase("ann");
    start("bob");
    start("cat");
    REQUIRE(all_count("7\n"));
    REQUIRE(in_time(60s, [&] {
      return json::parse((*all["bob"])({"--json", "status"}).text).at("ready") == true;
    }));
    all["bob"]->process().send_signal(SIGTERM);  // it saves its seeds at its end
    all["bob"]->process().wait();
    start("bob");
    start("ann");
    CHECK(all_count("10\n"));
  }
  SECTION("it is revoked after a rotation that has not ended") {
    all.erase("ann");
    REQUIRE((*all["bob"])({"keys", "rotate"}).code != 0);
    start("ann");
    REQUIRE(all_count("4\n"));
    REQUIRE((*all["ann"])({"keys", "revoke", "bob"}).code == 0);
    all["bob"].reset();
    const hearsay::public_key next = hearsay::key_pair::load(keys_of("bob") + "/key.next").id();
    hearsay::invitation unknown(invitation());
    unknown.key = hearsay::key_pair();
    unknown.seeds.resize(1);  // the command would wait for bob
    CHECK(run(home.path("bob"), {"--keys", keys_of("bob"), "keys", "join", unknown.text()}).code == 1);
    CHECK(hearsay::key_pair::load(keys_of("bob") + "/key.next").id() == next);
    invite("bob");
    start("bob");
    CHECK(all_count("6\n"));
  }
}

TEST_CASE("an invitation and a revocation outlive a SIGKILL right after their commands") {
  const testing::folder home;
  const words with_disk{"--keys", home.path("keys"), "--data-dir",       home.path("data"), "--name",
                        "ann",    "--listen",        "tcp://127.0.0.1:*"};
  REQUIRE(run(home.path("a"), {"--keys", home.path("keys"), "keys", "init", "--name", "ann"}).code == 0);
  std::optional<agent> a(std::in_place, home.path("a"), with_disk);
  for (int round = 0; round < 5; ++round) {
    a->ask({"keys", "invite"});
    a.emplace(home.path("a"), with_disk);
    const auto invited = [&] {
      words found;
      for (const auto& each : a->ask({"keys", "list"})) {
        if (each.at("status") == "invited") found.push_back(each.at("key"));
      }
      return found;
    };
    REQUIRE((*a)({"keys", "revoke", "--", invited().at(0)}).code == 0);
    a.emplace(home.path("a"), with_disk);
    REQUIRE(invited().empty());
  }
}

TEST_CASE("a machine says that it alone has a revocation") {
  const std::string situation = GENERATE("bob has just frozen", "bob is dead", "dan has no disk");
  CAPTURE(situation);
  const testing::folder home;
  const auto with_keys = [&](const std::string& name) {
    return words{
        "--keys",   home.path("keys of " + name), "--data-dir", home.path("data of " + name), "--name", name,
        "--listen", "tcp://127.0.0.1:*"};
  };
  REQUIRE(run(home.path("a"), {"--keys", home.path("keys of ann"), "keys", "init", "--name", "ann"}).code ==
          0);
  agent a(home.path("a"), with_keys("ann"));
  const auto join = [&](const std::string& name) {
    const std::string line = a.ask({"keys", "invite"}).at("invitation");
    REQUIRE(
        run(home.path(name), {"--keys", home.path("keys of " + name), "keys", "join", line, "--name", name})
            .code == 0);
  };
  join("bob");
  join("cat");
  const auto is_safe = [&] { return json::parse(a({"--json", "status"}).text).at("safe_to_stop") == true; };
  agent b(home.path("b"), with_keys("bob"));
  REQUIRE(in_time(60s, is_safe));
  std::optional<agent> without_disk;
  if (situation == "dan has no disk") {
    join("dan");
    without_disk.emplace(home.path("d"),
                         words{"--keys", home.path("keys of dan"), "--listen", "tcp://127.0.0.1:*"});
    REQUIRE(in_time(60s, [&] { return without_disk->ask({"members"}).size() == 3 && is_safe(); }));
  }
  b.process().send_signal(SIGSTOP);
  if (situation == "bob is dead") {
    REQUIRE(in_time(60s, [&] { return names(a.ask({"members"})) == words{"ann"}; }));
    CHECK(a({"keys", "rotate"}).code == 1);
  }
  const auto revoked = a({"keys", "revoke", "cat"});
  CHECK(revoked.code == 0);
  CHECK(revoked.text.find("no other member has confirmed") != std::string::npos);
  CHECK_FALSE(is_safe());
  b.process().send_signal(SIGCONT);
  REQUIRE(in_time(60s, is_safe));

  a.process().send_signal(SIGKILL);  // for good, as the status has allowed
  a.process().wait();
  const listed::value_type revocation{"cat", "revoked"};
  CHECK(std::ranges::count(statuses(b), revocation) == 1);
  b.process().send_signal(SIGTERM);  // the status has not said that bob has saved it already
  b.process().wait();
  const agent restarted(home.path("b"), with_keys("bob"));
  CHECK(std::ranges::count(statuses(restarted), revocation) == 1);
}

TEST_CASE("a start without keys neither opens the data of a closed cluster, nor prevents later starts") {
  const testing::folder home;
  const auto keys = home.path("keys"), data = home.path("data");
  const words open{"--name", "ann", "--data-dir", data};
  words closed = open;
  closed.insert(closed.end(), {"--keys", keys, "--listen", "tcp://127.0.0.1:*"});
  std::optional<agent> one(std::in_place, home.path("a"), open);
  one.reset();  // killed, so others take it for a member that is alive
  CHECK(run(home.path("a"), {"--keys", keys, "keys", "init"}).code == 0);
  for (int start = 0; start < 3; ++start) {
    one.emplace(home.path("a"), closed);
    CHECK((*one)({"keys", "invite"}).code == 0);
  }
  one.reset();
  words again{"agent"};
  again.insert(again.end(), open.begin(), open.end());
  const auto [code, text] = run(home.path("a"), again);
  CHECK(code == 1);
  CHECK(text.find("--keys") != std::string::npos);
}

TEST_CASE("key files must be private, and errors name options of the program") {
  const testing::folder home;
  const auto far = run(home.path("c"), {"agent", "--listen", "tcp://192.0.2.1:7400"});
  CHECK(far.code == 2);
  CHECK(far.text.find("--listen") != std::string::npos);
  CHECK(far.text.find("hearsay keys init") != std::string::npos);
  CHECK(far.text.find("set --allow-insecure-network") != std::string::npos);
  CHECK(far.text.find("node_options") == std::string::npos);
  CHECK(run(home.path("a"), {"--keys", home.path("keys"), "keys", "init"}).code == 0);
  std::filesystem::permissions(home.path("keys/key"), std::filesystem::perms(0644));
  CHECK(run(home.path("c"), {"--keys", home.path("keys"), "agent"}).text.find("chmod 600") !=
        std::string::npos);
  CHECK(run(home.path("c"), {"agent", "--keys", home.path("none"), "--join", "nonsense"}).code == 2);
}

}  // namespace
}  // namespace program_test

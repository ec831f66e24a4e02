// SPDX-License-Identifier: BSL-1.0
#include <httplib.h>
#include <nlohmann/json.hpp>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <optional>
#include <thread>

#include <hearsay/node.hpp>

#include "programs/agent/channel.hpp"
#include "programs/agent/protocol.hpp"
#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/process/descriptors.hpp"
#include "tests/process/process.hpp"
#include "tests/programs/agent/running_agent.hpp"

namespace program_test {

namespace {

/// A connection to an agent that knows nothing of the protocol.
int connected(const std::string& ipc) {
  const int raw = testing::new_socket(AF_UNIX, SOCK_STREAM);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  ipc.copy(address.sun_path, sizeof address.sun_path - 1);
  REQUIRE(connect(raw, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  return raw;
}

std::size_t lines(const std::string& text) {
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

TEST_CASE("an agent with a folder for its data survives SIGKILL, and exports") {
  const testing::folder home;
  words options{"--data-dir", home.path("data")};
  if (GENERATE(true, false)) options.insert(options.end(), {"--name", "alpha"});
  std::optional<agent> one(std::in_place, home.path("a"), options);
  CHECK((*one)({"incr", "visits", "5", "--wait", "disk"}).text == "5\n");
  one->process().send_signal(SIGKILL);
  one->process().wait();
  one.emplace(home.path("a"), options);
  CHECK((*one)({"get", "visits"}).text == "5\n");
  CHECK((*one)({"incr", "visits", "--wait", "majority"}).text ==
        "6\n");  // it is the only member that has not left
  CHECK((*one)({"export", home.path("file")}).code == 0);
  CHECK((*one)({"export", home.path("file")}).code == 1);
  CHECK((*one)({"import", home.file("empty", "")}).code == 1);
  CHECK((*one)({"import", home.path("missing")}).code == 1);
  CHECK((*one)({"drop", "visits", "--wait", "majority"}).code == 0);
  one->process().send_signal(SIGKILL);
  one->process().wait();
  one.emplace(home.path("a"), options);
  CHECK((*one)({"get", "visits"}).code == 1);
  CHECK((*one)({"import", home.path("file")}).code == 0);
  CHECK((*one)({"get", "visits"}).text == "6\n");
  CHECK((*one)({"incr", "visits", "--wait", "nonsense"}).code == 2);

  const agent other(home.path("b"));
  CHECK(other({"incr", "visits", "--wait", "disk"}).text.find("--data-dir") != std::string::npos);
}

TEST_CASE("three agents share what commands write, and see who comes and goes") {
  const testing::folder home;
  std::deque<agent> all;
  all.emplace_back(home.path("a"), words{"--name", "alpha", "--tag", "zone=a", "--tag", "role=web"});
  const auto seed = all[0].endpoint();
  all.emplace_back(home.path("b"), words{"--name", "beta", "--seed", seed});
  all.emplace_back(home.path("c"), words{"--name", "gamma", "--seed", seed});
  const agent &a = all[0], &b = all[1], &c = all[2];
  for (const auto& each : all) {
    CHECK(in_time(60s, [&] { return names(each.ask({"members"})) == words{"alpha", "beta", "gamma"}; }));
  }

  SECTION("members and tags") {
    const auto table = a({"members"});
    CHECK(table.code == 0);
    CHECK(lines(table.text) == 4);
    CHECK(table.text.rfind("NAME", 0) == 0);
    CHECK(table.text.find("role=web zone=a\n") != std::string::npos);
    const auto first = a.ask({"members"}).at(0);
    CHECK(first.at("endpoint") == seed);
    CHECK(first.at("status") == "alive");
    CHECK(first.at("id").get<std::string>().size() == 16);
    CHECK(first.at("incarnation").is_string());

    CHECK(a({"tags"}).text == "role=web\nzone=a\n");
    CHECK(a.ask({"tags", "zone=b=c", "role-", "new="}) == json{{"zone", "b=c"}, {"new", ""}});
    CHECK(in_time(60s, [&] {
      return c.ask({"members"}).at(0).at("tags") == json{{"zone", "b=c"}, {"new", ""}};
    }));
    CHECK(b.ask({"tags", "zone=1", "zone=2", "role=x", "role-"}) == json{{"zone", "2"}});
    CHECK(a({"tags", "nonsense"}).code == 2);
    CHECK(a({"tags", "long=" + std::string(5000, 'x')}).code == 1);
    CHECK(a({"tags"}).text == "new=\nzone=b=c\n");
  }

  SECTION("data") {
    CHECK(a({"incr", "visits"}).text == "1\n");
    CHECK(a.ask({"incr", "visits", "41"}) == json{{"name", "visits"}, {"counter", 42}});
    CHECK(a({"incr", "visits", "-2"}).text == "40\n");
    CHECK(in_time(60s, [&] { return b({"get", "visits"}).text == "40\n"; }));

    CHECK(b({"add", "fruit", "pear"}).code == 0);
    CHECK(b.ask({"add", "fruit", "apple"}).at("changed") == true);
    CHECK(b.ask({"add", "fruit", "apple"}).at("changed") == false);
    CHECK(in_time(60s, [&] { return c({"get", "fruit"}).text == "apple\npear\n"; }));
    CHECK(c({"remove", "fruit", "pear"}).code == 0);
    CHECK(c({"remove", "fruit", "pear"}).code == 1);

    CHECK(c({"put", "config", "colour", "red"}).code == 0);
    CHECK(c({"put", "config", "\x1b[31m\n", "\xff"}).code == 0);
    CHECK(in_time(60s, [&] { return a({"get", "config", "colour"}).text == "red\n"; }));
    CHECK(in_time(60s, [&] { return lines(a({"get", "config"}).text) == 2; }));
    CHECK(a({"get", "config"}).text == "\\x1b[31m\\n = \\xff\ncolour = red\n");
    CHECK(a.ask({"get", "config"}).at("map").at("\x1b[31m\n") == "\xef\xbf\xbd");
    CHECK(a({"get", "config", "size"}).code == 1);
    CHECK(a.ask({"get", "config", "colour"}).at("value") == "red");

    CHECK(c({"erase", "config", "colour"}).code == 0);
    CHECK(c({"erase", "config", "colour"}).code == 1);
    CHECK(c({"get", "config", "colour"}).code == 1);
    CHECK(in_time(60s, [&] { return a({"get", "config", "colour"}).code == 1; }));

    CHECK(c({"incr", "fruit", "3"}).text == "3\n");
    CHECK(c.ask({"get", "fruit"}) == json{{"name", "fruit"}, {"counter", 3}, {"set", {"apple"}}});
    CHECK(c({"get", "fruit"}).text == "counter:\n3\nset:\napple\n");
  }

  SECTION("names can be listed and dropped") {
    CHECK(a({"names"}).text == "NAME  TYPE\n");
    CHECK(a({"incr", "visits"}).code == 0);
    CHECK(a({"add", "fruit", "pear"}).code == 0);
    CHECK(in_time(60s, [&] {
      return b({"names"}).text == "NAME    TYPE\nfruit   or_set<string>\nvisits  pn_counter\n";
    }));
    testing::program watch(command(c.ipc(), {"watch", "fruit"}));
    CHECK(watch.read_until("+ pear\n"));
    CHECK(b({"drop", "fruit"}).code == 0);
    CHECK(watch.read_until("- pear\n"));
    CHECK(b({"drop", "fruit"}).code == 1);
    const json only_visits = json::array({json{{"name", "visits"}, {"type", "pn_counter"}}});
    for (const auto& each : all) CHECK(in_time(60s, [&] { return each.ask({"names"}) == only_visits; }));
    CHECK(a({"get", "fruit"}).code == 1);
    CHECK(a({"add", "fruit", "plum"}).code == 0);  // the name can be used again
    CHECK(watch.read_until("+ plum\n"));
  }

  SECTION("a batch runs many commands") {
    const auto file = home.file(
        "commands",
        "put m \"a key\" \"say \\\"hi\\\"\"\n\nget m\nget none\nincr n x\nincr n \"5\nincr n -- -2\n");
    testing::program batch(
        {"/bin/sh", "-c", "exec '" + executable + "' --ipc \"$0\" batch < \"$1\"", a.ipc(), file});
    CHECK(batch.wait() == 1);
    CHECK(batch.text() ==
          "a key = say \"hi\"\n"
          "hearsay: line 4: there is no none; incr, add and put create one\n"
          "hearsay: line 5: 'x' is not a whole number of 64 bits\n"
          "hearsay: line 6: a quotation mark is not closed\n"
          "-2\n");
  }

  SECTION("a watch tells of changes here and elsewhere") {
    testing::program lines_of(command(a.ipc(), {"watch", "list"}));
    testing::program json_of(command(b.ipc(), {"--json", "watch", "list"}));
    CHECK(a({"add", "list", "x"}).code == 0);
    CHECK(lines_of.read_until("+ x\n"));
    CHECK(json_of.read_until("{\"name\":\"list\",\"set\":{\"added\":[\"x\"],\"removed\":[]}}\n"));
    CHECK(b({"remove", "list", "x"}).code == 0);
    CHECK(lines_of.read_until("- x\n"));
    CHECK(b({"put", "list", "k", "v"}).code == 0);
    CHECK(lines_of.read_until("k = v\n"));
    CHECK(b({"incr", "list"}).code == 0);
    CHECK(json_of.read_until("{\"name\":\"list\",\"counter\":1}\n"));
    lines_of.send_signal(SIGINT);
    CHECK(lines_of.wait() == 1000 + SIGINT);
    CHECK(b({"leave"}).code == 0);
    CHECK(json_of.wait() == 3);
  }

  SECTION("one leaves and hands over what it wrote last") {
    CHECK(c({"incr", "last", "7"}).code == 0);
    CHECK(c.ask({"leave"}) == json{{"left", true}});
    CHECK(all[2].process().wait() == 0);
    CHECK(c({"members"}).code == 3);
    CHECK(in_time(60s, [&] { return names(a.ask({"members"})) == words{"alpha", "beta"}; }));
    CHECK(a({"get", "last"}).text == "7\n");
    all[1].process().send_signal(SIGTERM);
    CHECK(all[1].process().wait() == 0);
    CHECK(in_time(60s, [&] { return names(a.ask({"members"})) == words{"alpha"}; }));
  }

  SECTION("a name that is taken is refused, and shown as that") {
    const agent twin(home.path("d"), words{"--name", "alpha", "--seed", seed});
    CHECK(in_time(60s, [&] {
      const auto known = b.ask({"members", "--all"});
      return known.size() == 4 &&
             (known.at(0).at("status") == "refused") != (known.at(1).at("status") == "refused");
    }));
    CHECK(names(b.ask({"members"})) == words{"alpha", "beta", "gamma"});
  }

#ifdef __linux__  // has /dev/full
  SECTION("an answer that cannot be written is no success") {
    testing::program full(
        {"/bin/sh", "-c", "exec '" + executable + "' --ipc \"$0\" members > /dev/full", a.ipc()});
    CHECK(full.wait() == 1);
    CHECK(full.text().find("standard output") != std::string::npos);
  }
#endif

  SECTION("one is killed") {
    all[2].process().send_signal(SIGKILL);
    CHECK(all[2].process().wait() == 1000 + SIGKILL);
    CHECK(in_time(60s, [&] { return names(a.ask({"members"})) == words{"alpha", "beta"}; }));
    CHECK(in_time(60s, [&] { return names(b.ask({"members"})) == words{"alpha", "beta"}; }));
    const auto known = a.ask({"members", "--all"});
    CHECK(names(known) == words{"alpha", "beta", "gamma"});
    CHECK(known.at(2).at("status") == "dead");
    const agent again(c.ipc(), words{"--name", "gamma", "--seed", seed});  // over what the killed one left
    CHECK(in_time(60s, [&] { return names(a.ask({"members"})).size() == 3; }));
  }
}

TEST_CASE("a program of release 0.1.0 can use an agent of today") {
  const testing::folder home;
  const agent one(home.path("a"));
  const program::channel socket = program::channel::connect(one.ipc(), 60s);
  const auto ask = [&](program::request wanted) {
    wanted.version = program::first_version;
    REQUIRE(socket.send(hearsay::wire::encode(wanted)));
    auto answer = socket.receive(1 << 20).value();
    answer.insert(answer.begin(), std::byte{program::first_version});  // which it did not have
    return hearsay::wire::decode<program::reply>(answer, program::reply_limits);
  };
  CHECK(ask({.command = program::operation::incr, .name = "visits", .amount = 5}).found.counter == 5);
  CHECK(ask({.command = program::operation::get, .name = "none"}).result == program::result::missing);
  CHECK(ask({.command = program::operation::keys}).result == program::result::refused);
  CHECK(ask({.command = program::operation::watch, .name = "visits"}).found.counter == 5);
}

TEST_CASE("an agent whose last port is taken chooses another one, and says so") {
  const testing::folder home;
  const words options{"--data-dir", home.path("data"), "--keep-writer"};
  std::optional<agent> one(std::in_place, home.path("a"), options);
  const std::string first = one->endpoint();
  one->process().send_signal(SIGTERM);
  one->process().wait();
  const agent other(home.path("b"), {"--listen", first, "--cluster", "other"});
  one.emplace(home.path("a"), options);
  CHECK(one->endpoint() != first);
  CHECK_THAT(one->process().text(), Catch::Contains("has a new name") && !Catch::Contains("new id"));
}

TEST_CASE("an agent with the data of release 0.1.0 joins a cluster of today") {
  const testing::folder home;
  std::filesystem::copy(testing::source_path("tests/released/0.1/agent/data"), home.path("data"),
                        std::filesystem::copy_options::recursive);
  std::filesystem::permissions(home.path("data"), std::filesystem::perms::owner_all);
  const agent fresh(home.path("a"), words{"--name", "beta"});
  CHECK(fresh({"incr", "visits", "10"}).text == "10\n");
  const agent old(home.path("b"),
                  words{"--name", "alpha", "--data-dir", home.path("data"), "--seed", fresh.endpoint()});
  for (const agent* each : {&fresh, &old}) {
    CHECK(in_time(60s, [&] { return (*each)({"get", "visits"}).text == "16\n"; }));
    CHECK(in_time(60s, [&] { return (*each)({"get", "fruit"}).text == "pear\n"; }));
    CHECK(in_time(60s, [&] { return (*each)({"get", "prices"}).text == "apple = 1.20\n"; }));
    CHECK(in_time(60s, [&] { return names(each->ask({"members"})) == words{"alpha", "beta"}; }));
  }
  CHECK(fresh({"remove", "fruit", "pear"}).code == 0);
  CHECK(in_time(60s, [&] { return old({"get", "fruit"}).text.empty(); }));
}

TEST_CASE("a counter above 64 bits does not hide what else has its name") {
  const testing::folder home;
  {
    const agent other(home.path("a"), {"--data-dir", home.path("data")});
    REQUIRE(other({"incr", "stock", "9223372036854775807"}).code == 0);
    REQUIRE(other({"incr", "alone", "9223372036854775807"}).code == 0);
    REQUIRE(other({"export", home.path("file")}).code == 0);
  }
  const agent one(home.path("b"));
  CHECK(one({"incr", "stock", "5"}).code == 0);
  CHECK(one({"incr", "alone", "5"}).code == 0);
  CHECK(one({"add", "stock", "pear"}).code == 0);
  CHECK(one({"put", "stock", "colour", "green"}).code == 0);
  testing::program watch(command(one.ipc(), {"watch", "stock"}));
  CHECK(watch.read_until("colour = green\n"));
  REQUIRE(one({"import", home.path("file")}).code == 0);

  const std::string why = "cannot show the counter: pn_counter: the value does not fit into 64 bits";
  const auto [code, text] = one({"get", "stock"});
  CHECK(code == 1);
  CHECK(text == "set:\npear\nmap:\ncolour = green\nhearsay: " + why + "\n");
  CHECK(one({"--json", "get", "stock"}).text ==
        "{\"name\":\"stock\",\"set\":[\"pear\"],\"map\":{\"colour\":\"green\"}}\n{\"error\":\"" + why +
            "\",\"code\":1}\n");
  CHECK(one({"--json", "get", "alone"}).text == "{\"error\":\"" + why + "\",\"code\":1}\n");
  CHECK(one({"get", "stock", "colour"}).text == "green\n");
  CHECK(one.ask({"names"}).size() == 4);
  const auto file = home.file("commands", "get stock\nget stock colour\n");
  testing::program batch(
      {"/bin/sh", "-c", "exec '" + executable + "' --ipc \"$0\" batch < \"$1\"", one.ipc(), file});
  CHECK(batch.wait() == 1);
  CHECK(batch.text() == "set:\npear\nmap:\ncolour = green\nhearsay: line 1: " + why + "\ngreen\n");

  CHECK(watch.read_until(why + "\n"));
  CHECK(one({"add", "stock", "plum"}).code == 0);
  CHECK(watch.read_until("+ plum\n"));
  CHECK(one({"incr", "stock", "1"}).code == 1);
  CHECK(one({"incr", "stock", "-10"}).text == "9223372036854775802\n");  // brings it back
  CHECK(watch.read_until("9223372036854775802\n"));
  CHECK(watch.text() == "5\n+ pear\ncolour = green\nhearsay: " + why + "\n+ plum\n9223372036854775802\n");
}

TEST_CASE("a set that is too large for a reply does not hide what else has its name", "[long]") {
  const testing::folder home;
  const agent one(home.path("a"));
  std::string commands = "incr big 5\nput big colour green\n";
  for (int i = 0; i < 1'200; ++i)
    commands += "add big " + std::string(60'000, 'x') + std::to_string(i) + '\n';
  const auto file = home.file("commands", commands);
  testing::program batch(
      {"/bin/sh", "-c", "exec '" + executable + "' --ipc \"$0\" batch < \"$1\"", one.ipc(), file});
  REQUIRE(batch.wait() == 0);
  const auto [code, text] = one({"get", "big"});
  CHECK(code == 1);
  CHECK(text ==
        "counter:\n5\nmap:\ncolour = green\nhearsay: cannot show the set: it is too large for a reply\n");
}

TEST_CASE("no agent is an exit code and a message that helps") {
  const testing::folder home;
  const auto ipc = home.path("none");
  const auto [code, text] = run(ipc, {"members"});
  CHECK(code == 3);
  CHECK(text == "hearsay: no agent runs at " + ipc + "; start one with: hearsay agent --ipc " + ipc + "\n");
  const auto as_json = run(ipc, {"--json", "get", "x"});
  CHECK(as_json.code == 3);
  CHECK(json::parse(as_json.text).at("code") == 3);

  const auto runtime = "XDG_RUNTIME_DIR=" + home.path("run");
  testing::program by_default({"/usr/bin/env", "-u", "HEARSAY_IPC", runtime, executable, "leave"});
  CHECK(by_default.wait() == 3);
  CHECK(by_default.text().find(home.path("run/hearsay/agent")) != std::string::npos);
  testing::program chosen({"/usr/bin/env", "HEARSAY_IPC=" + ipc, runtime, executable, "leave"});
  CHECK(chosen.wait() == 3);
  CHECK(chosen.text() == text);
}

TEST_CASE("wrong arguments are exit code 2") {
  const testing::folder home;
  const auto ipc = home.path("none");
  for (const auto& wrong : std::vector<words>{{},
                                              {"gossip"},
                                              {"incr"},
                                              {"incr", "x", "many"},
                                              {"incr", "x", "5 "},
                                              {"incr", "x", "9223372036854775808"},
                                              {"put", "a", "b"},
                                              {"members", "--timeout", "0"},
                                              {"members", "--timeout", "nan"},
                                              {"agent", "--tag", "zone"},
                                              {"agent", "--listen", "nowhere"}}) {
    const auto [code, text] = run(ipc, wrong);
    INFO(text);
    CHECK(code == 2);
    CHECK(!text.empty());
  }
  CHECK(run(ipc, {"membrs"}).text.find("membrs") != std::string::npos);
  CHECK(json::parse(run(ipc, {"--json", "gossip"}).text).at("code") == 2);
  const words far{"agent", "--listen", "tcp://192.0.2.1:7400"};  // an address that nobody has
  CHECK(run(ipc, far).code == 2);
  words allowed = far;
  allowed.emplace_back("--allow-insecure-network");
  const auto [code, text] = run(ipc, allowed);
  CHECK(code == 1);
  CHECK(text.find("cannot listen on tcp://192.0.2.1:7400") != std::string::npos);

  const auto help = run(ipc, {"--help"});
  CHECK(help.code == 0);
  CHECK(help.text.find("3 no agent runs") != std::string::npos);
}

TEST_CASE("commands tell scripts what they need to know") {
  const testing::folder home;
  const agent one(home.path("a"));
  CHECK(one({"add", "fruits", "pear"}).code == 0);
  CHECK(one({"has", "fruits", "pear"}).text == "yes\n");
  CHECK(one({"has", "fruits", "plum"}).code == 1);
  CHECK(one({"has", "nothing", "plum"}).code == 1);
  CHECK(one({"put", "folders", "new", "C:\\new\x1b"}).code == 0);
  CHECK(one({"get", "folders", "new"}).text == "C:\\\\new\\x1b\n");
  CHECK(one({"get", "--raw", "folders", "new"}).text == "C:\\new\x1b\n");
  CHECK(one({"erase", "nothing", "key"}).code == 1);
  CHECK(one.ask({"names"}).size() == 2);  // neither reading nor failing has created anything
  CHECK(one({"incr", "visits", "--wait", "disk"}).code != 0);
  CHECK(one({"get", "visits"}).code == 1);

  const auto unknown = one({"frobnicate", "it"});
  CHECK(unknown.code == 2);
  CHECK(unknown.text.find("no command frobnicate") != std::string::npos);
  CHECK(one({"incr", "visits", "5", "apples", "pears"}).text.find("apples pears") != std::string::npos);
  CHECK(one({"incr", "visits", "x", "5", "apples", "pears"}).text.find("apples pears") != std::string::npos);
  CHECK(one({"incr", "--quickly", "visits"}).code == 2);
  const auto all = run(home.path("none"), {"--help-all"});
  CHECK(all.code == 0);
  for (const char* const option : {"--raw", "--wait", "--advertise", "INVITATION"})
    CHECK(all.text.find(option) != std::string::npos);
  CHECK(run(home.path("none"), {"incr", "--help"}).text.find("{disk,majority}") != std::string::npos);
  setenv("HEARSAY_IPC", "/tmp/\x1b[31m", 1);
  CHECK(run(home.path("none"), {"--help"}).text.find('\x1b') == std::string::npos);
  unsetenv("HEARSAY_IPC");
}

TEST_CASE("an agent serves its counters to Prometheus") {
  const testing::folder home;
  const int port = testing::free_port();
  const agent one(home.path("a"), words{"--metrics", std::to_string(port), "--keep-removals", "30"});
  httplib::Client client("127.0.0.1", port);
  const auto found = client.Get("/metrics");
  REQUIRE(found);
  CHECK(found->status == 200);
  for (const char* line :
       {"# TYPE hearsay_rounds_total counter\n", "\nhearsay_frames_sent_total{kind=\"ping\"} 0\n",
        "\nhearsay_refused_total{fault=\"checksum\"} 0\n", "\nhearsay_objects 1\n"}) {
    CAPTURE(line);
    CHECK(("\n" + found->body).find(line) != std::string::npos);
  }
  const auto second = run(home.path("b"), {"agent", "--metrics", std::to_string(port)});
  CHECK(second.code == 1);
  CHECK(second.text.find(std::to_string(port)) != std::string::npos);
}

TEST_CASE("an agent lets nobody else in, and none beside it") {
  const testing::folder home;
  const agent one(home.path("a"));
  struct stat about {};
  REQUIRE(lstat(one.ipc().c_str(), &about) == 0);
  CHECK((about.st_mode & 0777) == 0600);
  const auto second = run(one.ipc(), {"agent"});
  CHECK(second.code == 1);
  CHECK(second.text.find("already runs at " + one.ipc()) != std::string::npos);
  CHECK(one({"members"}).code == 0);

  std::filesystem::create_directory(home.path("open"));
  std::filesystem::permissions(home.path("open"), std::filesystem::perms(0755));
  CHECK(run(home.path("open/a"), {"agent"}).code == 1);
  std::filesystem::create_directory_symlink(home.path("."), home.path("link"));
  CHECK(run(home.path("link/b"), {"agent"}).code == 1);
  CHECK(run(home.file("file", "mine"), {"agent"}).code == 1);
  CHECK(std::filesystem::file_size(home.path("file")) == 4);
  CHECK(run(home.path(std::string(120, 'x')), {"agent"}).code == 2);
}

TEST_CASE("what is hostile is refused, and the agent goes on") {
  const testing::folder home;
  const agent one(home.path("a"), words{"--name", "x\n\x1b[2J\xff"});
  const auto table = one({"members"});
  CHECK(lines(table.text) == 2);
  CHECK(table.text.find("x\\n\\x1b[2J\\xff  ") != std::string::npos);
  CHECK(one.ask({"members"}).at(0).at("name") == "x\n\x1b[2J\xef\xbf\xbd");

  CHECK(one({"incr", std::string(70'000, 'n')}).code == 1);
  CHECK(one({"incr", std::string(10'000, 'n')}).code == 1);
  CHECK(one({"incr", ""}).code == 1);
  CHECK(one({"put", "m", "k", std::string(70'000, 'v')}).code == 1);
  CHECK(one({"incr", "most", "9223372036854775807"}).code == 0);
  const auto name = one({"get", "\x1b[31m"});
  CHECK(name.code == 1);
  CHECK(name.text.find('\x1b') == std::string::npos);

  const std::vector<std::string> frames{{},
                                        std::string(3, '\0'),
                                        std::string(4, '\xff'),
                                        std::string("\x03\0\0\0\x01\x02\x03", 7),
                                        std::string("\x01\0\0\0\x09", 5)};
  for (const auto& bytes : frames) {
    const int raw = connected(one.ipc());
    CHECK(write(raw, bytes.data(), bytes.size()) == static_cast<ssize_t>(bytes.size()));
    close(raw);
  }
  CHECK(one({"incr", "alive"}).text == "1\n");

  std::vector<program::channel> watching;
  for (int i = 0; i < 64; ++i) {
    watching.push_back(program::channel::connect(one.ipc(), 60s));
    REQUIRE(watching.back().send(
        hearsay::wire::encode(program::request{.command = program::operation::watch, .name = "alive"})));
  }
  const auto full = one({"members"});
  CHECK(full.code == 1);
  CHECK(full.text == "hearsay: 64 clients are served already; try again later\n");
  watching.clear();
  std::vector<int> silent;
  for (int i = 0; i < 64; ++i) silent.push_back(connected(one.ipc()));
  for (const int each : silent) close(each);
  CHECK(in_time(60s, [&] { return one({"incr", "alive"}).text == "2\n"; }));
}

TEST_CASE("counters by key") {
  const testing::folder home;
  agent one(home.path("a"));
  CHECK(one({"incr", "stock", "apples", "5"}).text == "5\n");
  CHECK(one({"incr", "stock", "apples", "1"}).text == "6\n");
  CHECK(one({"incr", "stock", "apples"}).code == 2);
  CHECK(one({"incr", "stock", "7", "-1"}).text == "-1\n");
  CHECK(one({"incr", "stock", "7"}).text == "7\n");  // the counter of that name
  CHECK(one({"incr", "stock", "apples", "many"}).code == 2);
  CHECK(one({"get", "stock"}).text == "counter:\n7\ncounters:\n7 = -1\napples = 6\n");
  CHECK(one({"get", "stock", "apples"}).text == "6\n");
  CHECK(one({"--json", "get", "stock", "apples"}).text ==
        "{\"name\":\"stock\",\"key\":\"apples\",\"counter\":6}\n");
  CHECK(one({"erase", "stock", "apples"}).code == 0);
  CHECK(one({"get", "stock", "apples"}).code == 1);
}

TEST_CASE("commands write, print and watch a text") {
  const testing::folder home;
  const agent one(home.path("a"));
  CHECK(one({"append", "note", "The 🦊\njumps"}).code == 0);
  testing::program lines_of(command(one.ipc(), {"watch", "note"}));
  testing::program json_of(command(one.ipc(), {"--json", "watch", "note"}));
  CHECK(lines_of.read_until("The 🦊\\njumps\n"));
  CHECK(one.ask({"replace", "note", "4", "1", "\x1b"}) == json{{"name", "note"}, {"changed", true}});
  CHECK(json_of.read_until("{\"name\":\"note\",\"text\":\"The \\u001b\\njumps\"}\n"));
  CHECK(one({"get", "note"}).text == "The \\x1b\njumps\n");
  CHECK(one({"replace", "note", "9", "3", ""}).text ==
        "hearsay: text: cannot replace 3 characters at position 9, since there are only 11\n");
  CHECK(one({"replace", "note", "-1", "0", "x"}).code == 2);
  CHECK(one({"append", "note", "\xff"}).code == 1);
  CHECK(one({"get", "note", "--raw"}).text == "The \x1b\njumps");
  CHECK(one({"incr", "note"}).code == 0);
  CHECK(one({"get", "note"}).text == "counter:\n1\ntext:\nThe \\x1b\njumps\n");
  CHECK(one({"drop", "note"}).code == 0);
  CHECK(json_of.read_until("\"text\":\"\"}\n"));

  const std::string piece(60'000, 'x');  // two are more than the longest string of a request
  for (int i = 0; i < 2; ++i) CHECK(one({"append", "long", piece}).code == 0);
  CHECK(one({"get", "long", "--raw"}).text.size() == 2 * piece.size());
}

TEST_CASE("commands write, load and print a JSON document") {
  const testing::folder home;
  const agent one(home.path("a"));
  home.file("plan.json",
            "\xef\xbb\xbf{\r\n  \"shop\": {\"price\": 1.5},\r\n  \"todos\": [\"\xe2\x80\xae\"]\r\n}\r\n");
  CHECK(one({"load", "plan", home.path("plan.json")}).code == 0);
  testing::program watch(command(one.ipc(), {"--json", "watch", "plan"}));
  CHECK(one({"get", "plan", "/shop/price"}).text == "1.5\n");
  CHECK(one({"get", "plan", "/todos/0"}).text == "\"\\u202e\"\n");
  CHECK(one({"set", "plan", "/todos/-", R"("milk")", "--as", "text"}).code == 0);
  CHECK(one({"erase", "plan", "/todos/0"}).code == 0);
  CHECK(one({"get", "plan", "/todos/0", "--raw"}).text == "milk\n");
  CHECK(one({"get", "plan", "/todos/1"}).code == 1);
  CHECK(one({"set", "plan", "/shop", "milk"}).code == 2);
  CHECK(one({"set", "plan", "/shop/price/x", "1"}).code == 1);
  CHECK(one({"incr", "plan", "/shop/sold", "2"}).text == "2\n");
  CHECK(one({"erase", "plan", "/nothing"}).code == 1);
  CHECK(
      one.ask({"get", "plan"}) ==
      json::parse(R"({"name": "plan", "document": {"shop": {"price": 1.5, "sold": 2}, "todos": ["milk"]}})"));
  home.file("patch.json", R"([{"op": "remove", "path": "/shop"}])");
  CHECK(one({"patch", "plan", home.path("patch.json")}).code == 0);
  CHECK(one({"patch", "plan", home.path("patch.json")}).code == 1);
  CHECK(watch.read_until(R"({"name":"plan","document":{"todos":["milk"]}})"));

  home.file("wrong.json", "\xef\xbb\xbf{\r\n  \"\xc3\xa9\": 1,\r\n  \"\xc3\xa9\": x}");
  CHECK_THAT(one({"load", "plan", home.path("wrong.json")}).text, Catch::Contains("line 3, column 8"));
  home.file("deep.json", std::string(100'000, '[') + std::string(100'000, ']'));
  CHECK_THAT(one({"load", "plan", home.path("deep.json")}).text, Catch::Contains("128 levels"));
  const json large(5, std::string(60'000, 'x'));  // more than a request
  home.file("large.json", large.dump());
  CHECK(one({"load", "plan", home.path("large.json"), "/large"}).code == 0);
  CHECK(one.ask({"get", "plan", "/large"})["value"] == large);
}

TEST_CASE("commands change and print a tree") {
  const testing::folder home;
  const agent one(home.path("a"));
  const std::string a = one.ask({"tree", "add", "t", "root", "1"})["id"],
                    b = one.ask({"tree", "add", "t", a, "{}"})["id"];
  CHECK(one({"tree", "set", "t", b, "/done", "true"}).code == 0);
  CHECK(one({"get", "t"}).text == a + " 1\n  " + b + " {\"done\":true}\n");
  CHECK(one({"tree", "move", "t", a, b}).code == 1);
  CHECK(one({"tree", "move", "t", b, "root", "0"}).code == 0);
  CHECK(one({"tree", "erase", "t", a}).code == 0);
  CHECK(one({"get", "t", "trash"}).text == a + " 1\n");
  CHECK(one({"tree", "empty-trash", "t"}).code == 0);
  CHECK(one({"tree", "move", "t", a, "root"}).code == 1);
  CHECK(one.ask({"get", "t"})["tree"] ==
        json::array({{{"id", b}, {"parent", "root"}, {"value", {{"done", true}}}}}));
}

TEST_CASE("commands write keys with a TTL") {
  const testing::folder home;
  const agent one(home.path("a"));
  CHECK(one({"put", "sessions", "ann", "1", "--ttl", "3600"}).code == 0);
  testing::program watch(command(one.ipc(), {"--json", "watch", "sessions"}));
  CHECK(watch.read_until(R"({"name":"sessions","expiring_map":{"put":{"ann":"1"},"erased":[]}})"));
  CHECK(one({"get", "sessions"}).text == "ann = 1\n");
  CHECK(one({"get", "sessions", "ann"}).text == "1\n");
  CHECK(one({"put", "sessions", "ann", "1", "--ttl", "0.05"}).code == 0);
  CHECK(watch.read_until(R"("erased":["ann"])"));
  CHECK(one({"get", "sessions", "ann"}).code == 1);

  CHECK(one({"put", "sessions", "bob", "1", "--ttl", "3600"}).code == 0);
  CHECK(one({"put", "sessions", "bob", "2"}).code == 0);
  CHECK(one({"get", "sessions", "bob"}).text == "2\n");
  CHECK(one({"put", "sessions", "bob", "3", "--ttl", "3600"}).code == 1);  // `get` would still print 2
  CHECK(one({"erase", "sessions", "bob"}).code == 0);
  CHECK(one({"get", "sessions", "bob"}).code == 1);

  CHECK(one({"incr", "requests", "ann", "2", "--ttl", "0.05"}).text == "2\n");
  CHECK(in_time(60s, [&] { return one({"get", "requests", "ann"}).code == 1; }));
  CHECK(one({"incr", "requests", "ann", "0"}).text == "0\n");
  CHECK(one({"incr", "requests", "2", "--ttl", "1"}).code == 2);
  for (const char* wrong : {"0", "-1", "nan", "1e11", "1s"})
    CHECK(one({"put", "sessions", "ann", "1", "--ttl", wrong}).code == 2);
}

TEST_CASE("commands read what a program of release 0.2.0 has stored, or name its type") {
  const testing::folder home;
  const agent one(home.path("a"));
  REQUIRE(one({"import", testing::source_path("tests/released/0.2/data/export.sqlite")}).code == 0);
  REQUIRE(one({"import", testing::source_path("tests/released/0.2/data-0.1/export.sqlite")}).code == 0);
  CHECK(one({"get", "marks"}).text == "The uick fox.A azy dog.\n");
  const std::string why =
      "hearsay: g_counter has the type g_counter, which this command cannot read; it knows the types in "
      "hearsay/common.hpp\n";
  for (const words& each :
       {words{"get", "g_counter"}, {"get", "g_counter", "k"}, {"has", "g_counter", "k"}}) {
    const auto [code, text] = one(each);
    CHECK(code == 1);
    CHECK(text == why);
  }
  CHECK(testing::program(command(one.ipc(), {"watch", "g_counter"})).read_until(why));
  CHECK(one({"get", "marks", "k"}).text == "hearsay: the map marks has no key 'k'\n");
}

TEST_CASE("a program and an agent work together if one of them is of release 0.2.0") {
  using program::operation;
  const testing::folder home;
  SECTION("the program") {
    const agent one(home.path("a"));
    REQUIRE(one({"append", "note", "x"}).code == 0);
    REQUIRE(one({"incr", "note", "7"}).code == 0);
    const auto socket = program::channel::connect(one.ipc(), 60s);
    REQUIRE(socket.send(
        hearsay::wire::encode(program::request{.version = 5, .command = operation::get, .name = "note"})));
    const auto answer = hearsay::wire::decode<program::reply>(socket.receive(1 << 20).value());
    CHECK(answer.version == 5);
    CHECK(answer.found.counter == 7);
  }
  SECTION("the agent") {
    program::listener old(home.path("a"));
    for (const words& each : {words{"get", "visits"}, {"incr", "visits"}, {"watch", "visits"}}) {
      testing::program client(command(home.path("a"), each));
      std::optional<program::channel> socket;
      REQUIRE(in_time(60s, [&] { return (socket = old.accept()).has_value(); }));
      CHECK(hearsay::wire::decode<program::request>(socket->receive(1 << 20).value()).version == 5);
      program::reply answer;
      answer.version = 5;
      answer.found.counter = 7;
      REQUIRE(socket->send(hearsay::wire::encode(answer)));
      CHECK(client.read_until("7\n"));
    }
  }
}

TEST_CASE("agents share files, also with one that no command has asked") {
  const testing::folder home;
  const std::string content = std::string(700'000, 'x') + std::string(1, '\0') + "end",
                    photo = home.file("photo", content);
  agent a(home.path("a"), {"--name", "alpha", "--data-dir", home.path("alpha")});
  agent b(home.path("b"), {"--name", "beta", "--data-dir", home.path("beta"), "--seed", a.endpoint()});
  REQUIRE(in_time(60s, [&] { return a.ask({"members"}).size() == 2; }));
  CHECK(a({"files", "put", "photos", "cat", home.path("missing")}).code == 1);
  CHECK(a({"files", "put", "photos", "cat", home.path("")}).code == 1);
  CHECK(a({"files", "get", "photos", "cat", home.path("copy")}).code == 1);
  const auto stored = a({"--timeout", "60", "files", "put", "photos", "cat", photo, "--wait", "majority"});
  REQUIRE((stored.code == 0 && stored.text.empty()));  // no progress bar without a terminal
  a.process().send_signal(SIGKILL);

  CHECK(b.ask({"files", "list", "photos"}).at(0).at("received") == content.size());
  CHECK(b.ask({"files", "list", "photos", "dog"}).empty());
  CHECK((b({"files", "get", "photos", "cat", "-"}).text == content));
  CHECK(b({"files", "get", "photos", "cat", home.path("copy")}).code == 0);
  CHECK(std::filesystem::file_size(home.path("copy")) == content.size());
  CHECK(b({"files", "get", "photos", "cat", home.path("copy")}).code == 1);

  // A get that a signal ends leaves no partial file.
  std::filesystem::create_directory(home.path("out"));
  b.process().send_signal(SIGSTOP);
  testing::program waiting({executable, "--ipc", b.ipc(), "--timeout", "60", "files", "get", "photos", "cat",
                            home.path("out/cat")});
  CHECK(in_time(60s, [&] { return !std::filesystem::is_empty(home.path("out")); }));
  waiting.send_signal(SIGTERM);
  CHECK(waiting.wait() == 1000 + SIGTERM);
  CHECK(std::filesystem::is_empty(home.path("out")));
  b.process().send_signal(SIGCONT);

  CHECK(b({"files", "erase", "photos", "cat"}).code == 0);
  CHECK(b({"files", "erase", "photos", "cat"}).code == 1);
  CHECK(agent(home.path("c"))({"files", "put", "photos", "cat", photo}).text.find("--data-dir") !=
        std::string::npos);
}

TEST_CASE("an agent has the earlier file if the bytes of a later one are lost") {
  const testing::folder home;
  const agent kept(home.path("a"), {"--name", "kept", "--data-dir", home.path("kept")});
  REQUIRE(kept({"files", "put", "photos", "cat", home.file("old", "old")}).code == 0);
  {
    const agent alone(home.path("b"), {"--name", "lost", "--data-dir", home.path("lost")});
    for (const char* name : {"cat", "dog"})
      REQUIRE(alone({"files", "put", "photos", name, home.file("new", "newer"), "--wait", "disk"}).code == 0);
  }  // SIGKILL
  std::filesystem::remove_all(home.path("lost/files"));
  const agent lost(home.path("b"),
                   {"--name", "lost", "--data-dir", home.path("lost"), "--seed", kept.endpoint()});
  REQUIRE(in_time(60s, [&] { return kept.ask({"files", "list", "photos"}).size() == 2; }));

  CHECK(kept({"--timeout", "1", "files", "get", "photos", "cat", "-"}).code == 4);
  CHECK(kept({"files", "get", "photos", "cat", "-", "--local"}).text == "old");
  CHECK(kept({"files", "get", "photos", "dog", home.path("dog"), "--local"}).code == 1);
  CHECK_FALSE(std::filesystem::exists(home.path("dog")));
}

TEST_CASE("commands and keys are read as editors save them") {
  const testing::folder home;
  const agent one(home.path("a"));
  const std::string file =
      home.file("commands", "# it's day one\rincr n +5\rput m k 'a\rb'\r\rincr n +-1\r\nget m k --raw\r");
  testing::program batch({"/bin/sh", "-c", "\"$0\" --ipc \"$1\" batch <\"$2\"", executable, one.ipc(), file});
  CHECK(batch.wait() == 2);
  CHECK(batch.text() == "5\nhearsay: line 5: '+-1' is not a whole number of 64 bits\na\rb\n");

  REQUIRE(run(home.path("b"), {"--keys", home.path("keys"), "keys", "init"}).code == 0);
  std::string key;
  std::ifstream(home.path("keys/cluster.key")) >> key;
  std::ofstream(home.path("keys/cluster.key")) << "\xef\xbb\xbf" << key << "\r\n";
  const agent closed(home.path("b"), {"--keys", home.path("keys"), "--listen", "tcp://127.0.0.1:*"});
  CHECK(closed({"keys", "invite"}).code == 0);
}

TEST_CASE("an agent that does not answer is exit code 4") {
  const testing::folder home;
  agent one(home.path("a"));
  one.process().send_signal(SIGSTOP);
  const auto late = one({"--timeout", "0.2", "members"});
  CHECK(late.code == 4);
  CHECK(late.text == "hearsay: no answer in time\n");
  one.process().send_signal(SIGCONT);
  CHECK(one({"members"}).code == 0);
}

}  // namespace

}  // namespace program_test

// SPDX-License-Identifier: BSL-1.0
//
// process_forker CASE FOLDER: forks while it has a node with data in FOLDER. The child does what CASE says.
// Prints "right" if the child ends with exit code 0 and the node goes on.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdlib>
#include <functional>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <thread>

#include <hearsay/crdt.hpp>

#include "tests/process/child.hpp"
#include "tests/unit/node/node_test.hpp"

namespace {

using namespace std::chrono_literals;
using pairs = hearsay::lww_map<int, int>;

/// Two nodes that share an object. All of its values are equal, except within an update.
struct world {
  explicit world(const std::string& folder)
      : here({.data_dir = folder, .seeds = {there.endpoint()}}),
        subscription(visits.on_change([](const auto&) {}, {.local = true})),
        cursor(here.presence<int>("cursor").on_change([] {})) {
    write();
  }

  void write() {
    visits.update([](auto& map, auto& me) {
      const int next = map.get(0) ? *map.get(0) + 1 : 1;
      for (int key = 0; key < 20; ++key) map.put(me, key, next);
    });
  }
  bool consistent() const {
    return visits.read([](const auto& map) {
      for (int key = 0; key < 20; ++key) {
        if (!map.get(key) || *map.get(key) != *map.get(0)) return false;
      }
      return true;
    });
  }
  bool goes_on() {
    write();
    here.sync();
    return there.wait_for(testing::deadline, [&] { return same.value() == visits.value(); });
  }

  hearsay::node there, here;
  hearsay::shared<pairs> visits = here.open<pairs>("visits"), same = there.open<pairs>("visits");
  hearsay::subscription subscription, cursor;
};

int exit_code(pid_t child) {
  int status = 0;
  waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1000 + WTERMSIG(status);
}

/// Forks. The child ends with the result of `work`.
int in_child(const std::function<int()>& work) {
  const pid_t child = fork();
  if (child != 0) return exit_code(child);
  child::end_with_parent();
  std::exit(work());
}

/// Whether `call` throws the error that explains what to do after a fork.
bool refused(const std::string& name, const std::function<void()>& call) {
  try {
    call();
  } catch (const std::logic_error& error) {
    if (std::string(error.what()).find("create a new node after fork") != std::string::npos) return true;
  }
  std::cerr << name << " is not refused in the child\n";
  return false;
}

int call_everything(world& all) {
  hearsay::node& node = all.here;
  const std::map<std::string, std::function<void()>> calls{
      {"open", [&] { node.open<pairs>("visits"); }},
      {"erase", [&] { node.erase("visits"); }},
      {"update", [&] { all.write(); }},
      {"on_change", [&] { auto ends = all.visits.on_change([](const auto&) {}); }},
      {"presence", [&] { node.presence<int>("cursor").set(1); }},
      {"id", [&] { node.id(); }},
      {"stats", [&] { node.stats(); }},
      {"health", [&] { node.health(); }},
      {"members", [&] { node.members(); }},
      {"leave", [&] { node.leave(); }},
      {"sync", [&] { node.sync(); }},
      {"sync with copies", [&] { node.sync(1, 1s); }},
      {"export_to", [&] { node.export_to("/dev/null"); }},
      {"import_from", [&] { node.import_from("/dev/null"); }},
      {"catch_up", [&] { node.catch_up(1s); }},
      {"add_peer", [&] { node.add_peer("tcp://127.0.0.1:1"); }},
      {"set_online", [&] { node.set_online(false); }},
      {"online", [&] { node.online(); }},
      {"wait_for", [&] { node.wait_for(1s, [] { return false; }); }},
      {"error", [&] { node.error(); }},
  };
  bool right = all.consistent();
  for (const auto& [name, call] : calls) right &= refused(name, call);
  node.stop();
  return right ? 0 : 1;
}

/// A command that exits with the number of its open files.
constexpr const char* count_files = "exit $(ls /proc/self/fd | wc -l)";

/// `files` is what `count_files` finds without a node.
bool right(const std::string& what, const std::string& folder, int files, std::optional<world>& all) {
  if (what == "exit") return in_child([] { return 0; }) == 0;
  if (what == "destroy") return in_child([&] { return all.reset(), 0; }) == 0;
  if (what == "call") return in_child([&] { return call_everything(*all); }) == 0;
  if (what == "system") return WEXITSTATUS(std::system(count_files)) == files;
  if (what == "exec")
    return in_child([] { return execl("/bin/sh", "sh", "-c", count_files, nullptr); }) == files;
  if (what == "new node") {
    if (!all->goes_on()) return false;  // the child's copy of `same` gets no later update
    const std::string seed = all->there.endpoint();
    return in_child([&] {
             hearsay::node own({.seeds = {seed}});
             const auto visits = own.open<pairs>("visits");
             return own.wait_for(testing::deadline, [&] { return visits.value() == all->same.value(); }) ? 0
                                                                                                         : 1;
           }) == 0;
  }
  if (what == "sockets") {
    const auto count_tcp = [] {
      int found = 0;
      for (int each = 0; each < 1000; ++each) {
        sockaddr name{};
        socklen_t size = sizeof name;
        found += getsockname(each, &name, &size) == 0 && name.sa_family == AF_INET;
      }
      return found;
    };
    const auto accepted = [](hearsay::node& node) { return node.stats().transport.accepted != 0; };
    return all->goes_on() &&
           testing::eventually([&] { return accepted(all->here) && accepted(all->there); }) &&
           count_tcp() >= 6 && in_child(count_tcp) == 0;
  }
  if (what == "twice") {
    return in_child([] {
             std::array<int, 100> own{};  // enough to get all numbers that the nodes had
             for (int& each : own) each = open("/dev/null", O_WRONLY);
             return in_child([&] {
               return std::ranges::all_of(own, [](int each) { return write(each, "", 1) == 1; }) ? 0 : 1;
             });
           }) == 0;
  }
  if (what == "listener") {
    std::atomic<int> code = -1;
    const auto forks = all->same.on_change([&](const auto&) {
      if (code != -1) return;
      const pid_t child = fork();
      if (child != 0) code = exit_code(child);
    });
    all->write();
    return all->there.wait_for(testing::deadline, [&] { return code != -1; }) && code == 0;
  }
  if (what == "pairs") {  // whichever of the two locks has the lower address
    const auto counter = [&](const char* name) { return all->here.open<hearsay::g_counter>(name); };
    const auto a = counter("a"), b = counter("b"), d = counter("d"), c = counter("c");
    const std::jthread writer([&](const std::stop_token& stop) {
      const auto both = [](auto& x, auto& y, auto& me) { x.increment(me), y.increment(me); };
      while (!stop.stop_requested()) all->here.update(a, b, both), all->here.update(c, d, both);
    });
    int failed = 0;
    for (int i = 0; i < 20; ++i)
      failed += in_child([&] { return a.value() == b.value() && c.value() == d.value() ? 0 : 1; });
    return failed == 0;
  }
  if (what == "writers") {
    std::atomic<bool> over = false;
    std::thread writer([&] {
      while (!over) all->write();
    });
    int failed = 0;
    for (int i = 0; i < 50; ++i) failed += in_child([&] { return all->consistent() ? 0 : 1; }) != 0;
    over = true;
    writer.join();
    return failed == 0;
  }
  // The child lives on, while the parent listens at the same place again and keeps the lock of its folder.
  std::array<int, 2> end{};
  if (pipe(end.data()) != 0) return false;
  const pid_t child = fork();
  if (child == 0) {
    close(end[1]);
    char none = 0;
    std::exit(static_cast<int>(read(end[0], &none, 1)));
  }
  for (hearsay::node* each : {&all->here, &all->there}) {
    each->set_online(false);
    each->set_online(true);
  }
  const bool online = all->goes_on();
  close(end[1]);
  const bool ended = exit_code(child) == 0;
  const std::string open = fmt::format("/proc/{}/exe open {}", getpid(), folder);
  return online && ended && std::system(open.c_str()) == 0;
}

}  // namespace

int main(int argc, char** argv) {
  child::end_with_parent();
  if (argc != 3) return 2;
  const std::string what = argv[1], folder = argv[2];
  if (what == "open") {
    try {
      hearsay::node second({.data_dir = folder});
    } catch (const std::runtime_error&) {
      return 0;  // the folder is in use
    }
    return 1;
  }
  const int files = WEXITSTATUS(std::system(count_files));
  static std::optional<world> all(folder);
  if (what == "return") {
    const pid_t child = fork();
    if (child == 0) return 0;
    child::print_line(exit_code(child) == 0 && all->goes_on() ? "right" : "wrong");
  } else {
    child::print_line(right(what, folder, files, all) && all->goes_on() ? "right" : "wrong");
  }
}

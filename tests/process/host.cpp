// SPDX-License-Identifier: BSL-1.0
// Nodes in a process that makes life hard for them. The argument names the case, and the status is the
// result.
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <iostream>

#include <hearsay/crdt.hpp>

#include "tests/unit/node/node_test.hpp"

namespace {

void require(bool holds, const std::string& what) {
  if (holds) return;
  std::cerr << "failed: " << what << std::endl;
  std::_Exit(EXIT_FAILURE);
}

struct versioned {  // cereal keeps its version in a static table
  static constexpr std::string_view crdt_name = "a value with a version";
  int number = 0;

  template <class Archive>
  void serialize(Archive& archive, std::uint32_t) {
    archive(number);
  }
  auto operator<=>(const versioned&) const = default;
};
using numbers = hearsay::lww_map<std::string, versioned>;
using entry = hearsay::field<hearsay::lww_field<std::pair<std::string, std::string>>>;

// It is constructed before all static variables of hearsay, so its destructor runs last.
struct service {
  hearsay::node_options options() const {
    return {.name = "a", .data_dir = folder.path, .secret = "Z6Jbeh3yoN99Ob4Kun0vaqzAG+NAjgmEQToOIiuPb7c="};
  }
  void note(const std::string& name) {
    node->open<numbers>(name).update([](auto& all, auto& me) { all.put(me, "key", versioned{7}); });
    node->open<hearsay::named_fields>("fields").update([&](auto& all, auto& me) {
      all.update(me, entry("last"), [&](auto& field) { field.set(me, {"a", "b"}); });
    });
    node->sync();
  }
  std::string fields() { return fmt::format("{}", node->open<hearsay::named_fields>("fields")); }
  ~service() {
    if (!node) return;
    note("destructor");
    node.emplace(options());
    require(hearsay::type_name<numbers>() == type, "the type keeps its name");
    require(fields() == fields_in_main, "the field keeps its name");
    for (const char* name : {"main", "atexit", "destructor"})
      require(node->open<numbers>(name).contains("key"), std::string("the write of ") + name);
  }

  testing::temporary_folder folder;
  std::string type, fields_in_main;
  std::optional<hearsay::node> node;
} app;

void write_at_exit() {
  std::atexit([] { app.note("atexit"); });
  app.node.emplace(app.options());
  app.note("main");
  app.type = hearsay::type_name<numbers>();
  app.fields_in_main = app.fields();
}

void start_under_signals() {
  std::signal(SIGALRM, [](int) {});
  const itimerval often{{0, 50}, {0, 50}};
  require(setitimer(ITIMER_REAL, &often, nullptr) == 0, "the timer starts");
  for (int i = 0; i < 1000; ++i) hearsay::node().stop();
  sigset_t blocked;
  pthread_sigmask(SIG_BLOCK, nullptr, &blocked);
  require(sigismember(&blocked, SIGALRM) == 0, "the program still gets its signals");
}

void crash_in_callback() {
  std::filesystem::remove(app.folder.parent.path());  // no destructor will run
  std::signal(SIGSEGV, [](int) { std::_Exit(EXIT_SUCCESS); });
  hearsay::node node;
  node.catch_up({}, [](bool) {
    std::raise(SIGSEGV);
    require(false, "the program's crash handler runs");
  });
  require(node.wait_for(testing::deadline, [] { return false; }), "the callback is called");
}

void start_near_file_limit() {
  const rlimit few{100, 100};
  require(setrlimit(RLIMIT_NOFILE, &few) == 0, "the limit is set");
  hearsay::node offline(testing::quick_options());
  offline.set_online(false);
  const std::function<void()> uses[] = {[] { hearsay::node(testing::quick_options()).stop(); },
                                        [] { hearsay::node(app.options()).sync(); },
                                        [&] { offline.set_online(true), offline.set_online(false); }};
  std::vector<int> files;
  for (int file = 0; (file = ::open("/dev/null", O_RDONLY)) >= 0;) files.push_back(file);
  for (int free = 0; free <= 32; ++free, ::close(files.back()), files.pop_back()) {
    for (const auto& use : uses) {
      try {
        use();
      } catch (const std::runtime_error& error) {
        require(free < 32, error.what());
      }
    }
  }
}

}  // namespace

int main(int argc, char** argv) {
  const std::map<std::string, void (*)()> cases{{"exit", write_at_exit},
                                                {"signals", start_under_signals},
                                                {"crash", crash_in_callback},
                                                {"file_limit", start_near_file_limit}};
  require(argc == 2 && cases.contains(argv[1]), "usage: process_host exit|signals|crash|file_limit");
  cases.at(argv[1])();
}

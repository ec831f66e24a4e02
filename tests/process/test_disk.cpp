// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <random>
#include <stdexcept>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/process/writers.hpp"
#include "tests/unit/node/node_test.hpp"

namespace disk_test {

using namespace testing;
namespace fs = std::filesystem;

namespace {

void run(int rounds) {
  const std::uint32_t seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed);
  writers all;
  for (int round = 0; round < rounds; ++round) {
    const bool everybody = random() % 3 == 0;
    const std::size_t one = random() % 3;
    all.read(one, std::chrono::milliseconds(random() % 500));
    for (std::size_t i = 0; i < 3; ++i) {
      if (everybody || i == one) all.kill(i);
    }
    for (std::size_t i = 0; i < 3; ++i) {
      if (everybody || i == one) all.start(i);
    }
  }
  CHECK(all.converge());
  CHECK(all.saved() > 0);
}

// Kills processes at random moments between the end of a large update and the end of its `sync`.
void kill_rewriters(int processes) {
  const std::uint32_t seed = std::random_device{}();
  CAPTURE(seed);
  std::mt19937 random(seed);
  const testing::folder folder;
  int saved = 0, kept = 0;
  for (int left = processes; left > 0; --left) {
    process one({testing::build_path("tests/process/process_rewriter"), folder.path("data")});
    const std::string found = one.read_line();
    REQUIRE((found == "has " + std::to_string(saved) || found == "has " + std::to_string(saved + 1)));
    kept += found == "has " + std::to_string(saved) ? 0 : 1;
    REQUIRE(one.read_line() == "saving");
    const auto begin = std::chrono::steady_clock::now();
    const std::string first = one.read_line();
    const auto saving_takes = std::chrono::steady_clock::now() - begin;
    REQUIRE(first.starts_with("saved "));
    saved = std::stoi(first.substr(6));
    REQUIRE(one.read_line() == "saving");
    std::string next = one.read_line(saving_takes * (random() % 120) / 100);
    one.send_signal(SIGKILL);
    one.wait();
    for (; next != "the end"; next = one.read_line()) {
      if (next.starts_with("saved ")) saved = std::stoi(next.substr(6));
    }
  }
  WARN(processes << " processes were killed; " << kept << " had saved an update that they had not confirmed");
}

}  // namespace

TEST_CASE("a large update of two objects is on the disk as a whole or not at all", "[process]") {
  kill_rewriters(8);
}

TEST_CASE("the same after 500 kills", "[process][.]") { kill_rewriters(500); }

TEST_CASE("what was saved survives SIGKILL at any moment, also of all nodes at once", "[process]") { run(5); }

TEST_CASE("what was saved survives many kills", "[process][long]") { run(50); }

TEST_CASE("with a full disk updates fail, gossip goes on, and writing resumes when there is room",
          "[process]") {
  if (::geteuid() != 0) {
    REPORT_SKIP("only root can mount a small file system");
    return;
  }
  writers all;
  all.kill(0);
  const std::string disk = writers::folder(0);
  all.start(0, {"/usr/bin/unshare", "--mount", "/bin/sh", "-c",
                "mkdir -p " + disk + " && mount -t tmpfs -o size=5m none " + disk +
                    " && head -c 4900000 /dev/zero > " + disk + R"(/filler && exec "$0" "$@")"});
  const auto until = std::chrono::steady_clock::now() + deadline;
  while (all.errors().empty() && std::chrono::steady_clock::now() < until) all.read(0, 100ms, "stopped");
  REQUIRE_FALSE(all.errors().empty());
  CHECK(all.errors().begin()->find("full") != std::string::npos);
  const std::size_t before = all.saved();
  all.read(0, 200ms, "stopped");
  all.read(1, 200ms, "stopped");
  CHECK(all.saved() > before);  // by the other node
  REQUIRE(fs::remove("/proc/" + std::to_string(all.id(0)) + "/root" + disk + "/filler"));
  const std::size_t then = all.saved();
  while (all.saved() == then && std::chrono::steady_clock::now() < until) all.read(0, 100ms, "stopped");
  CHECK(all.saved() > then);
  CHECK(all.converge());
}

TEST_CASE("errors of the disk do not make a node acknowledge what may be lost", "[process]") {
  if (!fs::exists("/usr/bin/strace")) {
    REPORT_SKIP("strace is missing");
    return;
  }
  writers all;
  for (const std::string calls :
       {"fsync,fdatasync:error=EIO:when=30+50", "pwrite64:error=EIO:when=200+300"}) {
    all.kill(0);
    all.start(0, {"/usr/bin/strace", "--quiet=all", "-f", "--seccomp-bpf", "-o", "/dev/null", "-e",
                  "trace=fsync,fdatasync,pwrite64", "-e", "inject=" + calls});
    const std::size_t before = all.saved();
    const auto until = std::chrono::steady_clock::now() + deadline;
    while ((all.errors().empty() || all.saved() < before + 5) && std::chrono::steady_clock::now() < until)
      all.read(0, 100ms, "stopped");
    CHECK_FALSE(all.errors().empty());
    all.kill(0);
    all.start(0);
  }
  CHECK(all.converge());
}

}  // namespace disk_test

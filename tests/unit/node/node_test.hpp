// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/crdt/g_set.hpp>
#include <hearsay/node.hpp>

#include "tests/folder.hpp"

namespace testing {

using namespace std::chrono_literals;

/// Much longer than any condition takes. It only ends a test that fails.
inline constexpr auto deadline = 30s;

/// Waits for a condition whose change no node signals. Returns false after `deadline`.
inline bool eventually(const std::function<bool()>& holds) {
  const auto end = std::chrono::steady_clock::now() + deadline;
  while (!holds()) {
    if (std::chrono::steady_clock::now() > end) return false;
    std::this_thread::sleep_for(1ms);  // leaves the processor to the tests that run beside this one
  }
  return true;
}

/// Collects the log lines of nodes.
class log_recorder {
 public:
  std::function<void(std::string_view)> sink() {
    return [kept = kept_](std::string_view line) {
      const std::lock_guard lock(kept->mutex);
      kept->lines.emplace_back(line);
    };
  }
  /// The number of lines that contain `part`.
  std::size_t count(std::string_view part) const {
    const std::lock_guard lock(kept_->mutex);
    return static_cast<std::size_t>(std::ranges::count_if(
        kept_->lines, [&](const std::string& line) { return line.find(part) != std::string::npos; }));
  }
  /// The same, but waits for the first such line.
  std::size_t await(std::string_view part) const {
    eventually([&] { return count(part) > 0; });
    return count(part);
  }
  std::string text() const {
    const std::lock_guard lock(kept_->mutex);
    std::string all;
    for (const auto& line : kept_->lines) all += line + '\n';
    return all;
  }

 private:
  struct pages {
    std::mutex mutex;
    std::vector<std::string> lines;
  };
  std::shared_ptr<pages> kept_ = std::make_shared<pages>();
};

/// Options of a node with short intervals and no log.
inline hearsay::node_options quick_options(std::vector<std::string> seeds = {},
                                           std::string listen = "tcp://127.0.0.1:*") {
  hearsay::node_options options{.listen = std::move(listen), .seeds = std::move(seeds)};
  options.gossip.round_max = 100ms;
  options.gossip.hello_after = 300ms;
  options.gossip.hello_max = 300ms;
  options.backoff_min = 10ms;
  options.backoff_max = 100ms;
  options.log = [](std::string_view) {};
  return options;
}

inline auto plus(std::uint64_t amount) {
  return [amount](auto& counter, auto& me) { return counter.increment(me, amount); };
}

/// A unique path for a socket.
inline std::string socket_path() {
  static std::atomic<int> count = 0;
  return (std::filesystem::temp_directory_path() /
          ("hearsay-test-" + std::to_string(::getpid()) + "-" + std::to_string(++count)))
      .string();
}

/// The path of a folder that does not exist yet, so that the code under test has to create it.
struct temporary_folder {
  std::string operator/(const char* name) const { return path + "/" + name; }
  testing::folder parent;
  std::string path = parent.path("new");
};

}  // namespace testing

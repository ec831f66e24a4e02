// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <chrono>
#include <cstdlib>
#include <functional>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"

namespace program_test {

inline const std::string executable = testing::build_path("examples/hearsay/hearsay");

using namespace std::chrono_literals;
using nlohmann::json;
using words = std::vector<std::string>;

struct outcome {
  int code = 0;
  std::string text;
};

inline words command(const std::string& ipc, const words& rest) {
  setenv("HEARSAY_KEYS", "/nonexistent", 1);  // the tests must not use the keys of this user
  words all{executable, "--ipc", ipc};
  all.insert(all.end(), rest.begin(), rest.end());
  return all;
}

inline outcome run(const std::string& ipc, const words& rest) {
  testing::program one(command(ipc, rest));
  const int code = one.wait();
  return {code, one.text()};
}

inline json run_json(const std::string& ipc, words rest) {
  rest.insert(rest.begin(), "--json");
  const auto [code, text] = run(ipc, rest);
  INFO(text);
  REQUIRE(code == 0);
  return json::parse(text);
}

/// An agent that serves.
class agent {
 public:
  explicit agent(std::string ipc, words more = {}) : ipc_(std::move(ipc)) {
    words all{"--json", "agent"};
    all.insert(all.end(), more.begin(), more.end());
    process_.emplace(command(ipc_, all));
    const bool started = process_->read_until("}\n");
    INFO(process_->text());
    REQUIRE(started);
    const std::string said = process_->text();
    const auto begin = said.find('{');  // behind lines of its log
    about_ = json::parse(said.substr(begin, said.find('\n', begin) - begin));
  }

  const std::string& ipc() const { return ipc_; }
  std::string endpoint() const { return about_.at("endpoint"); }
  testing::program& process() { return *process_; }
  outcome operator()(const words& rest) const { return run(ipc_, rest); }
  json ask(const words& rest) const { return run_json(ipc_, rest); }

 private:
  std::string ipc_;
  std::optional<testing::program> process_;
  json about_;
};

/// Asks until the answer is right, or the time is over.
inline bool in_time(std::chrono::seconds most, const std::function<bool()>& holds) {
  const auto end = std::chrono::steady_clock::now() + most;
  do {
    if (holds()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));  // most conditions start a process
  } while (std::chrono::steady_clock::now() < end);
  return false;
}

inline std::vector<std::string> names(const json& members) {
  std::vector<std::string> all;
  for (const auto& one : members) all.push_back(one.at("name"));
  return all;
}

}  // namespace program_test

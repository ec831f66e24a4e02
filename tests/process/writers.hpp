// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <iterator>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"
#include "tests/unit/node/node_test.hpp"

namespace testing {

/// Three nodes with disks, each in its own process, that write all the time.
class writers {
 public:
  writers() {
    for (std::string& each : places_) each = "tcp://127.0.0.1:" + std::to_string(free_port());
    for (std::size_t i = 0; i < 3; ++i) {
      std::filesystem::remove_all(folder(i));
      start(i);
    }
  }
  ~writers() {
    nodes_ = {};
    for (std::size_t i = 0; i < 3; ++i) std::filesystem::remove_all(folder(i));
  }

  /// `with` is a command that runs the node.
  void start(std::size_t i, std::vector<std::string> with = {}) {
    for (const std::string& each :
         {testing::build_path("tests/process/process_writer"), folder(i), places_[i], "n" + std::to_string(i),
          places_[(i + 1) % 3], places_[(i + 2) % 3]})
      with.push_back(each);
    nodes_[i] = std::make_unique<process>(std::move(with));
  }
  /// Notes what the node has acknowledged until `end`, or within this time.
  void read(std::size_t i, std::chrono::milliseconds within, const std::string& end = "the end") {
    const auto until = std::chrono::steady_clock::now() + within;
    for (std::string line; (line = nodes_[i]->read_line(until - std::chrono::steady_clock::now())) != end;) {
      if (line == "silence") return;
      if (line == "the end") throw std::runtime_error("a node has ended");
      if (line.starts_with("error: ")) {
        errors_.insert(line);
        ++counts_[i].errors;
      } else {
        saved_.insert(line);
        ++counts_[i].saved;
      }
    }
  }
  void kill(std::size_t i) {
    nodes_[i]->send_signal(SIGKILL);
    nodes_[i]->wait();
    read(i, deadline);
  }
  /// Stops the writers. Returns whether all nodes become equal, and have everything that was acknowledged.
  bool converge() {
    for (const auto& node : nodes_) node->write_line("stop");
    for (std::size_t i = 0; i < 3; ++i) read(i, deadline, "stopped");
    const auto until = std::chrono::steady_clock::now() + deadline;
    std::array<std::set<std::string>, 3> states;
    while (std::chrono::steady_clock::now() < until) {
      for (std::size_t i = 0; i < 3; ++i) states[i] = state(i);
      if (states[0] == states[1] && states[1] == states[2]) break;
    }
    const bool equal = states[0] == states[1] && states[1] == states[2];
    for (std::size_t i = 1; !equal && i < 3; ++i) {  // the sets are too long for messages
      std::vector<std::string> differ;
      std::ranges::set_symmetric_difference(states[0], states[i], std::back_inserter(differ));
      WARN("node " << i << " differs from node 0 in " << differ.size() << " lines, such as "
                   << (differ.empty() ? "" : differ.front() + " and " + differ.back()));
    }
    CHECK(equal);
    std::vector<std::string> lost;
    std::ranges::set_difference(saved_, states[0], std::back_inserter(lost));
    CAPTURE(states[0].size(), states[1].size(), states[2].size(), lost.size());
    CHECK((lost.empty() ? std::string() : lost.front()) == "");
    return equal && lost.empty();
  }
  std::size_t saved() const { return saved_.size(); }
  std::size_t saved(std::size_t i) const { return counts_[i].saved; }
  std::size_t errors(std::size_t i) const { return counts_[i].errors; }
  const std::set<std::string>& errors() const { return errors_; }
  pid_t id(std::size_t i) const { return nodes_[i]->id(); }
  /// Gives the node of a writer an order; see writer.cpp.
  void order(std::size_t i, const std::string& line) { nodes_[i]->write_line(line); }
  static std::string folder(std::size_t i) {
    return std::filesystem::temp_directory_path() /
           ("hearsay-kill-" + std::to_string(::getpid()) + "-" + std::to_string(i));
  }

 private:
  std::set<std::string> state(std::size_t i) {
    std::set<std::string> all;
    nodes_[i]->write_line("state");
    std::string line;
    while (!(line = nodes_[i]->read_line()).starts_with("count ")) {
      if (line == "silence" || line == "the end") throw std::runtime_error("a node has ended");
      all.insert(line);
    }
    CHECK(line.ends_with(", 0 collisions"));
    all.insert(line);
    return all;
  }

  std::array<std::string, 3> places_;
  std::array<std::unique_ptr<process>, 3> nodes_;
  std::set<std::string> saved_, errors_;
  struct {
    std::size_t saved = 0, errors = 0;
  } counts_[3];
};

}  // namespace testing

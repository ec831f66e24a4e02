// SPDX-License-Identifier: BSL-1.0
#include "cluster.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <sstream>

namespace word_count {
namespace {

constexpr auto tick = std::chrono::milliseconds(100);
constexpr int max_idle_ticks = 600;  // ticks without progress; none pass while this process is suspended

volatile sig_atomic_t ended_by = 0;

[[noreturn]] void failed(std::size_t node, const std::string& how) {
  throw std::runtime_error(fmt::format("node {} {}", node + 1, how));
}

}  // namespace

stopped::stopped(int which)
    : std::runtime_error(fmt::format("stopped by a signal: {}", strsignal(which))), signal(which) {}

void catch_signals() {
  struct sigaction action {};
  action.sa_handler = [](int which) { ended_by = which; };
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  for (const int which : {SIGINT, SIGTERM, SIGHUP}) sigaction(which, &action, nullptr);
}

cluster::cluster(std::string program, const std::array<share, nodes>& work, double pace, bool kill,
                 screen& out)
    : program_(std::move(program)), to_kill_(kill), screen_(out) {
  const auto name = fmt::format("word_count {}", getpid());
  if (kill) data_ = std::filesystem::temp_directory_path() / fmt::format("word_count-{}", getpid());
  for (std::size_t node = 0; node < nodes; ++node) {
    all_[node].share = bytes_in(work[node]);
    tasks_[node] = {node, name, kill ? (data_ / std::to_string(node)).string() : "", pace, {}, work[node]};
    start(node);
  }
}

cluster::~cluster() {
  for (auto& process : processes_) {
    if (process) process->close_input();  // all at once, so that the nodes can stop together
  }
  for (auto& process : processes_) process.reset();
  std::error_code ignored;
  if (!data_.empty()) std::filesystem::remove_all(data_, ignored);
}

void cluster::start(std::size_t node) {
  tasks_[node].seeds.clear();
  for (std::size_t other = 0; other < nodes; ++other) {
    if (other != node && !endpoints_[other].empty()) tasks_[node].seeds.push_back(endpoints_[other]);
  }
  endpoints_[node].clear();
  processes_[node].emplace(program_, node_arguments(tasks_[node]));
  wait_until([&] { return !endpoints_[node].empty(); });
}

// Kills a node that has read half of its share, and starts it again.
void cluster::kill_one() {
  constexpr std::size_t node = 2;
  if (!to_kill_ || 2 * all_[node].now.bytes_read < all_[node].share) return;
  to_kill_ = false;
  ::kill(processes_[node]->id(), SIGKILL);
  processes_[node].reset();
  screen_.print(fmt::format("node {} was killed with SIGKILL, and starts again", node + 1));
  start(node);
  processes_[node]->write_line("go");
}

double cluster::run() {
  running_ = true;
  started_ = clock::now();
  for (auto& process : processes_) process->write_line("go");
  wait_until([&] {
    kill_one();
    return std::ranges::all_of(all_, [](const row& each) { return each.now.done; }) &&
           agreeing(all_, 0) == nodes;
  });
  running_ = false;
  const auto took = seconds();
  screen_.show(all_, took, true);
  return took;
}

state cluster::show() {
  processes_.front()->write_line("show");
  wait_until([&] { return !state_.empty(); });
  if (hearsay::wire::hash(state_) != all_[0].now.hash)
    throw std::runtime_error("the state of node 1 changed after the run");
  return hearsay::wire::decode<state>(state_, hearsay::wire::limits::none());
}

void cluster::stop() {
  for (auto& process : processes_) process->close_input();
  for (std::size_t node = 0; node < nodes; ++node) {
    if (const auto end = processes_[node]->wait(); !end.empty()) failed(node, end);
  }
}

template <class Holds>
void cluster::wait_until(Holds&& holds) {
  for (int idle_ticks = 0; !holds(); ++idle_ticks) {
    if (idle_ticks == max_idle_ticks) throw std::runtime_error("the nodes make no progress and do not agree");
    const auto before = all_;
    const auto end = clock::now() + tick;
    for (auto now = clock::now(); now < end && !holds(); now = clock::now()) {
      listen(std::chrono::ceil<std::chrono::milliseconds>(end - now));
    }
    const auto same = [](const row& a, const row& b) { return a.now.progress() == b.now.progress(); };
    if (!std::ranges::equal(before, all_, same)) idle_ticks = 0;
    if (running_) screen_.show(all_, seconds());
  }
}

void cluster::listen(std::chrono::milliseconds longest) {
  std::vector<pollfd> pipes;
  for (auto& process : processes_) pipes.push_back({process ? process->output().pipe() : -1, POLLIN, 0});
  const int ready = poll(pipes.data(), static_cast<nfds_t>(pipes.size()), static_cast<int>(longest.count()));
  if (ended_by != 0) throw stopped(ended_by);
  if (ready <= 0) return;
  for (std::size_t node = 0; node < pipes.size(); ++node) {
    if (pipes[node].revents == 0) continue;
    auto& process = *processes_[node];
    if (!process.output().fill()) {
      const auto end = process.wait();
      failed(node, end.empty() ? "ended early" : end);
    }
    while (const auto line = process.output().next()) handle_line(node, *line);
  }
}

void cluster::handle_line(std::size_t node, const std::string& line) {
  const auto space = line.find(' ');
  const auto kind = line.substr(0, space);
  const auto rest = space == std::string::npos ? "" : line.substr(space + 1);
  if (kind == "at") {
    endpoints_[node] = rest;
  } else if (kind == "report") {
    auto& now = all_[node].now;
    std::istringstream(rest) >> now.bytes_read >> now.done >> now.words >> now.distinct >> now.places >>
        now.sent >> now.received >> now.hash;
  } else if (kind == "log") {
    screen_.print(fmt::format("node {}: {}", node + 1, rest));
  } else if (kind == "state") {
    for (std::size_t at = 0; at + 1 < rest.size(); at += 2) {
      std::uint8_t byte = 0;
      std::from_chars(rest.data() + at, rest.data() + at + 2, byte, 16);
      state_.push_back(std::byte{byte});
    }
  }
}

}  // namespace word_count

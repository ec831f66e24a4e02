// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/process/descriptors.hpp"

extern char** environ;

namespace testing {

/// A running program with pipes to its standard input and output. The destructor kills it.
class process {
 public:
  explicit process(std::vector<std::string> command) {
    std::vector<char*> argv;
    for (auto& each : command) argv.push_back(each.data());
    argv.push_back(nullptr);
    const auto in = new_pipe(), out = new_pipe();
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, in[0], 0);
    posix_spawn_file_actions_adddup2(&actions, out[1], 1);
    const int error = posix_spawn(&id_, argv[0], &actions, nullptr, argv.data(), environ);
    posix_spawn_file_actions_destroy(&actions);
    close(in[0]);
    close(out[1]);
    to_ = in[1];
    from_ = out[0];
    if (error != 0) throw std::runtime_error("cannot start " + command[0]);
  }
  process(const process&) = delete;
  process& operator=(const process&) = delete;
  ~process() {
    send_signal(SIGKILL);
    wait();
    if (to_ >= 0) close(to_);
    close(from_);
  }

  void write_line(const std::string& line) { type(line + '\n'); }
  void type(const std::string& text) {
    if (write(to_, text.data(), text.size()) != static_cast<ssize_t>(text.size())) {
      throw std::runtime_error("cannot write to the standard input of the process");
    }
  }
  /// Returns the next line of its standard output, "silence" if none comes in time, or "the end" if the
  /// process has ended. Standard error is not captured.
  std::string read_line(std::chrono::nanoseconds within = std::chrono::minutes(1)) {
    const auto until = std::chrono::steady_clock::now() + within;
    for (;;) {
      if (const auto end = unread_.find('\n'); end != std::string::npos) {
        std::string line = unread_.substr(0, end);
        unread_.erase(0, end + 1);
        return line;
      }
      const auto left =
          std::chrono::ceil<std::chrono::milliseconds>(until - std::chrono::steady_clock::now()).count();
      pollfd one{from_, POLLIN, 0};
      if (left <= 0 || poll(&one, 1, static_cast<int>(left)) == 0) return "silence";
      std::array<char, 4096> piece;
      const ssize_t got = read(from_, piece.data(), piece.size());
      if (got <= 0) return "the end";
      unread_.append(piece.data(), static_cast<std::size_t>(got));
    }
  }
  std::string ask(const std::string& line) {
    write_line(line);
    return read_line();
  }

  pid_t id() const { return id_; }
  void send_signal(int signal) const {
    if (id_ > 0) kill(id_, signal);
  }
  /// Closes its standard input.
  void close_input() { close(std::exchange(to_, -1)); }
  /// Waits until the process ends. Returns its exit code, or 1000 plus the signal that killed it.
  int wait() {
    if (id_ <= 0) return -1;
    int status = 0;
    waitpid(std::exchange(id_, -1), &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1000 + WTERMSIG(status);
  }

 private:
  pid_t id_ = -1;
  int to_ = -1;
  int from_ = -1;
  std::string unread_;
};

/// A free port from a range that the system does not assign by itself. No test draws it again, even while its
/// server is down: a UDP socket, 12,000 ports below, reserves the number until this process ends.
inline std::uint16_t free_port() {
  static std::mt19937 random{std::random_device{}()};
  for (;;) {
    const auto port = static_cast<std::uint16_t>(20'000 + random() % 12'000);
    const int probe = new_socket(AF_INET, SOCK_STREAM);
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(port);
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const bool free = bind(probe, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0;
    close(probe);
    const int reservation = new_socket(AF_INET, SOCK_DGRAM);
    at.sin_port = htons(static_cast<std::uint16_t>(port - 12'000));
    if (free && bind(reservation, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0) return port;
    close(reservation);
  }
}

}  // namespace testing

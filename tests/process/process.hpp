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
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdlib>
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
  explicit process(std::vector<std::string> command) : process(std::move(command), wiring::dialogue) {}
  process(const process&) = delete;
  process& operator=(const process&) = delete;
  ~process() {
    send_signal(SIGKILL);
    reap();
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
  /// process has ended.
  std::string read_line(std::chrono::nanoseconds within = std::chrono::minutes(1)) {
    if (!read_until("\n", within)) return at_end_ ? "the end" : "silence";
    std::string line = text_.substr(0, text_.find('\n'));
    text_.erase(0, line.size() + 1);
    return line;
  }
  /// Reads until `text()` contains `part`. Returns false if the time or the output ends first.
  bool read_until(std::string_view part, std::chrono::nanoseconds within = std::chrono::minutes(5)) {
    using namespace std::chrono;
    for (const auto end = steady_clock::now() + within; text_.find(part) == std::string::npos;) {
      pollfd output{from_, POLLIN, 0};
      const auto left = ceil<milliseconds>(end - steady_clock::now()).count();
      if (left <= 0 || poll(&output, 1, static_cast<int>(left)) == 0 || !read_some()) return false;
    }
    return true;
  }
  /// The output so far, without the lines that `read_line` has returned.
  const std::string& text() const { return text_; }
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
    while (wiring_ != wiring::dialogue && read_some()) {
    }
    return reap();
  }

 protected:
  enum class wiring { dialogue, job, job_on_terminal };

  process(std::vector<std::string> command, wiring how) : wiring_(how) {
    std::vector<char*> argv;
    for (auto& each : command) argv.push_back(each.data());
    argv.push_back(nullptr);
    const auto in = new_pipe();
    const auto out = how == wiring::job_on_terminal ? new_terminal() : new_pipe();
    posix_spawnattr_t attributes;
    posix_spawnattr_init(&attributes);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, out[1], 1);
    if (how == wiring::dialogue) {
      posix_spawn_file_actions_adddup2(&actions, in[0], 0);
    } else {
      posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0);
      posix_spawn_file_actions_adddup2(&actions, out[1], 2);
      posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    }
    const int error = posix_spawn(&id_, argv[0], &actions, &attributes, argv.data(), environ);
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    close(in[0]);
    close(out[1]);
    to_ = in[1];
    from_ = out[0];
    if (error != 0) throw std::runtime_error("cannot start " + command[0]);
  }

 private:
  static std::array<int, 2> new_terminal() {
    const int ours = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
    if (grantpt(ours) != 0 || unlockpt(ours) != 0) throw std::runtime_error("cannot open a terminal");
    return {ours, open(ptsname(ours), O_RDWR | O_NOCTTY | O_CLOEXEC)};
  }
  bool read_some() {
    std::array<char, 4096> piece;
    ssize_t got = 0;
    do {
      got = read(from_, piece.data(), piece.size());
    } while (got < 0 && errno == EINTR);
    at_end_ = got <= 0;  // a terminal ends with EIO
    if (!at_end_) text_.append(piece.data(), static_cast<std::size_t>(got));
    return !at_end_;
  }
  int reap() {
    if (id_ <= 0) return -1;
    int status = 0;
    waitpid(std::exchange(id_, -1), &status, 0);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1000 + WTERMSIG(status);
  }

  wiring wiring_;
  pid_t id_ = -1;
  int to_ = -1;
  int from_ = -1;
  bool at_end_ = false;
  std::string text_;
};

/// A process without input, in a process group of its own. Its output includes standard error. `wait` reads
/// all of that, and so waits for its children, too.
struct program : process {
  explicit program(std::vector<std::string> command, bool terminal = false)
      : process(std::move(command), terminal ? wiring::job_on_terminal : wiring::job) {}
  /// Sends a signal to the program and its children, as a terminal does.
  void signal_group(int signal) const { kill(-id(), signal); }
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

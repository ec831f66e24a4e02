// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>

#include "channel.hpp"
#include "protocol.hpp"

namespace program {

/// @name Exit codes
/// @{
inline constexpr int exit_done = 0;
inline constexpr int exit_refused = 1;  ///< something does not exist, or the agent refused
inline constexpr int exit_usage = 2;
inline constexpr int exit_no_agent = 3;
inline constexpr int exit_timeout = 4;
inline constexpr int exit_problems = 5;  ///< of `status`
/// @}

/// The agent did not do what a command asked for.
struct command_failed : std::runtime_error {
  command_failed(const std::string& why, int code) : std::runtime_error(why), exit_code(code) {}
  int exit_code;
};

struct client_options {
  std::string ipc;
  bool json = false;
  std::chrono::milliseconds timeout{10'000};  ///< for an agent that sends and takes nothing
};

/// Sends commands to an agent and prints its replies.
class client {
 public:
  explicit client(client_options options) : options_(std::move(options)) {}

  /// Sends a command. Connects if necessary. Throws what `channel` throws. For a file, it waits until the
  /// file has been sent or received, and throws `std::runtime_error` if that fails.
  void send(const request& wanted);
  /// Waits for the reply to the oldest command that has none yet, and prints it. A watch continues until the
  /// agent ends. Throws `command_failed`, and what `channel` throws.
  void finish();
  /// Receives the replies to all commands, for later calls of `finish`. Never throws.
  void receive_all();
  /// Whether so many commands wait for a reply that a further one may have to wait for the agent. The agent
  /// would wait for this program at the same time, if it is sending a long reply.
  bool full() const { return sent_.size() >= 64 || sent_bytes_ >= std::size_t{1} << 16; }

 private:
  reply receive();

  client_options options_;
  std::optional<channel> agent_;
  std::deque<request> sent_;    // the commands for which `finish` was not called yet
  std::deque<reply> replies_;   // to the first of them
  std::size_t sent_bytes_ = 0;  // since all replies were received
};

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>

#include <hearsay/wire.hpp>

#include "common/system.hpp"

namespace program {

/// No agent listens at the path.
struct no_agent : std::runtime_error {
  using std::runtime_error::runtime_error;
};
/// The other process was silent for too long.
struct timed_out : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// One end of a connection between two processes of one user.
class channel {
 public:
  explicit channel(descriptor connected) : socket_(std::move(connected)) {}

  /// Connects to the agent at a path. Throws `no_agent`, `timed_out`, and `std::runtime_error` if the agent
  /// belongs to another user.
  static channel connect(const std::string& path, std::chrono::milliseconds timeout);

  /// Limits how long `send` and `receive` wait for the other process. 0 means no limit.
  void set_timeout(std::chrono::milliseconds most) const;
  /// Returns false if the other process has closed the connection. Throws `timed_out`.
  bool send(const hearsay::bytes& body) const;
  /// Returns nothing if the other process has closed the connection. Throws `timed_out`, and
  /// `hearsay::decode_error` for a message of more than `limit` bytes, which is not read.
  std::optional<hearsay::bytes> receive(std::size_t limit) const;
  /// True if the other process has closed the connection, and all its messages were received. Does not wait.
  bool has_ended() const;

  int get() const { return socket_.get(); }

 private:
  bool send_all(const void* from, std::size_t size) const;
  bool receive_all(void* to, std::size_t size) const;

  descriptor socket_;
};

/// The socket at which an agent takes connections. The destructor removes it.
///
/// Its folder must belong to this user and be closed to others, so that no other user can connect, or put
/// another socket in its place. A missing folder is created with mode 0700. The lock file PATH.lock keeps a
/// second agent out, and allows to remove the socket of a killed one.
class listener {
 public:
  /// Throws `std::runtime_error` if other users can enter the folder, if an agent runs there, or if the
  /// socket cannot be bound.
  explicit listener(std::string path);
  listener(const listener&) = delete;
  listener& operator=(const listener&) = delete;
  ~listener();

  /// The next connection, if one waits and belongs to this user.
  std::optional<channel> accept() const;
  int get() const { return socket_.get(); }

 private:
  std::string path_;
  descriptor lock_;
  descriptor socket_;
};

/// The default path of the socket: in /run/hearsay if this user may write there, otherwise in
/// $XDG_RUNTIME_DIR/hearsay or /tmp/hearsay-UID.
std::string default_path();

}  // namespace program

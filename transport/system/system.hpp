// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include <hearsay/node/detail/fork.hpp>

#include "transport/system/calls.hpp"

/// The functions of the operating system that the sockets and the database of a node use. They need POSIX.
namespace hearsay::transport {

/// Whether a TCP socket is connected to itself. This can happen to a node that keeps dialling a port on which
/// nobody listens. Sooner or later the system picks that very port as the source (libzmq#4588), and the port
/// then stays taken.
bool connected_to_itself(int socket);

/// A second descriptor of a socket that belongs to libzmq. It keeps the connection, even if libzmq closes its
/// own descriptor and the program gets the same number for another file.
/// Holds -1 if `socket` is closed already.
detail::descriptor duplicate(int socket);

/// A new UDP socket. Holds -1 if the system refuses.
detail::descriptor udp_socket(int family);

/// The port at which a TCP connection was accepted.
struct server_port {
  std::uint16_t number = 0;
  bool remote = false;  ///< true if this machine has dialled
};
/// The addresses of both ends of a TCP connection, as raw bytes. Empty if the socket is anything else, or
/// was not accepted at `port`.
std::string ends_of(int socket, server_port port);
/// Ends the TCP connection of a socket that belongs to libzmq, if it still has these ends.
void shut_down(int socket, server_port port, const std::string& ends);

/// Whether a process listens on this Unix-domain socket. `path` has the form that it has in an ipc endpoint.
bool ipc_in_use(const std::string& path);

/// The file of a Unix-domain socket, which libzmq leaves behind. The destructor removes it, unless another
/// process has replaced it with its own.
class ipc_file {
 public:
  ipc_file() = default;
  explicit ipc_file(std::string path);
  ipc_file(ipc_file&& other) noexcept : path_(std::exchange(other.path_, {})), inode_(other.inode_) {}
  ipc_file& operator=(ipc_file&&) = delete;
  ~ipc_file();

 private:
  std::string path_;
  unsigned long long inode_ = 0;
};

/// The time that nodes give their engine.
inline std::chrono::nanoseconds steady_now() { return std::chrono::steady_clock::now().time_since_epoch(); }

/// The maximum number of open files of this process.
std::size_t open_file_limit();
/// Throws `std::system_error` unless this process can open so many more files at the moment.
void require_free_files(std::size_t count);

/// Owns an object that a child process never destroys. A child has no threads that could be stopped, and must
/// not touch the parent's sockets and files.
template <class T>
std::shared_ptr<T> of_this_process(T* made) {
  return {made, [here = detail::process_mark()](T* ended) {
            if (!here.inherited()) delete ended;
          }};
}

/// Blocks signals for the calling thread while it exists, except for faults such as SIGSEGV.
class blocked_signals {
 public:
  blocked_signals();
  blocked_signals(const blocked_signals&) = delete;
  blocked_signals& operator=(const blocked_signals&) = delete;
  ~blocked_signals();

 private:
  sigset_t before_{};
};

/// Starts a thread with `blocked_signals`, so that the program's own threads receive them.
std::thread start_quiet_thread(std::function<void()> body);

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/node/detail/system_calls.hpp>

/// The calls of a node that differ between Unix systems. calls.cpp has a branch for each system.
namespace hearsay::transport {

/// Opens a pipe that `exec` closes. Both descriptors are -1 if the system refuses.
std::array<int, 2> open_pipe();

/// What the system tells of a file. Times are nanoseconds since 1970.
struct file_facts {
  std::uint64_t device = 0, number = 0, size = 0;
  std::uint64_t written = 0;  ///< a copy can keep this time
  std::uint64_t changed = 0;  ///< of the content or the attributes; no program can set it
};
/// Nothing if the file does not exist, or cannot be reached.
std::optional<file_facts> facts_of(const std::string& path);

/// Lets the system begin to write a file to the disk, once it has written the bytes of the last call. Does
/// nothing on systems other than Linux. Returns false, with `errno`, if a write has failed. A later fsync
/// does not report that again.
bool begin_writing(int file);

/// Opens a new file without a name in a folder, for its owner alone. Returns -1 on systems other than Linux,
/// and on file systems that cannot do that.
int open_nameless(const std::string& folder);
/// Gives such a file a name that does not exist yet. Returns false, with `errno`, if that fails.
bool give_name(int file, const std::string& path);

/// Bytes since a TCP socket was opened. 0 if the socket is closed.
struct traffic {
  std::uint64_t received = 0;
  std::uint64_t acknowledged = 0;  ///< of those sent; on macOS, also those that are on their way
  bool counted = true;             ///< false on systems other than Linux and macOS, and under qemu-user
};
traffic traffic_of(int socket);

/// Has a descriptor that is readable while a socket has bytes that nobody has read yet. Needs Linux;
/// elsewhere, there is no descriptor.
class socket_activity {
 public:
  socket_activity();

  /// Watches what `descriptor` refers to until it is closed or removed. `busy` calls it `socket`. Returns
  /// false if that is impossible.
  bool add(int descriptor, int socket) const;
  void remove(int descriptor) const;
  /// Some of the sockets that have unread bytes. Later calls return the others.
  std::vector<int> busy() const;
  /// The descriptor, or -1.
  int get() const { return epoll_.get(); }

 private:
  detail::descriptor epoll_;
};

/// Gives the memory that the process has freed back to the system, where the allocator can do that.
void return_free_memory();

}  // namespace hearsay::transport

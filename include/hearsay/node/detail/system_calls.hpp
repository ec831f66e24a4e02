// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

/// Calls that differ between Unix systems, and that the programs need as well as the node.
namespace hearsay::detail {

/// Owns a file descriptor, or holds -1.
class descriptor {
 public:
  explicit descriptor(int number = -1) : number_(number) {}
  descriptor(descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  descriptor& operator=(descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~descriptor();

  int get() const { return number_; }

 private:
  int number_;
};

/// Keeps a descriptor from programs that this one starts.
descriptor close_on_exec(int number);

/// A time as the milliseconds that `poll` and ZeroMQ take. Rounds up, so that no wait ends early. The result
/// is never negative, which would mean no limit.
constexpr int timeout_ms(std::chrono::nanoseconds time) {
  constexpr std::chrono::milliseconds longest((std::numeric_limits<int>::max)());
  return static_cast<int>(
      std::clamp(std::chrono::ceil<std::chrono::milliseconds>(time), {}, longest).count());
}

/// Like `fsync`, but on macOS it also waits until the disk has emptied its own cache.
int sync_to_disk(int file);

/// The user of the process at the other end of a Unix-domain socket. Nothing if the system refuses.
std::optional<std::uint64_t> user_of_peer(int socket);

}  // namespace hearsay::detail

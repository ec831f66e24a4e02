// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include <hearsay/crdt/detail/process.hpp>

/// What a node does so that its process may fork. The child process has only the thread that called `fork`,
/// and copies of all memory and files.
namespace hearsay::detail {

/// Remembers the process in which it was constructed.
class process_mark {
 public:
  /// True in a child process that was forked since the construction.
  bool inherited() const { return at_first_ != *forks_; }

 private:
  const std::atomic<unsigned>* forks_ = &this_process().forks;
  unsigned at_first_ = *forks_;
};

/// Throws the `std::logic_error` of a node that is used in a child process.
[[noreturn]] void refuse_child();

/// A pointer from a handle to its node. In a child process, its use throws `std::logic_error`.
template <class T>
class process_ptr {
 public:
  template <class U>
  process_ptr(std::shared_ptr<U> to) : to_(std::move(to)) {}

  T* operator->() const {
    if (inherited()) refuse_child();
    return to_.get();
  }
  T& operator*() const { return *operator->(); }
  bool inherited() const { return made_.inherited(); }

 private:
  std::shared_ptr<T> to_;
  process_mark made_;
};

/// Ends a child process at the end of the scope in which it was forked. Needed on threads of the library,
/// which the program cannot leave otherwise.
class fork_exit {
 public:
  fork_exit() = default;
  fork_exit(const fork_exit&) = delete;
  fork_exit& operator=(const fork_exit&) = delete;
  ~fork_exit();

 private:
  process_mark made_;
};

/// While the result exists, child processes close their copies of the sockets that listen at this endpoint or
/// are connected to it. See `note_socket`.
std::shared_ptr<void> close_in_children(std::string endpoint);
/// The same for the endpoint that `listen` returns. No thread can fork while `listen` runs.
std::shared_ptr<void> close_in_children(const std::function<std::string()>& listen);
/// Stands for a socket whose descriptor libzmq has not reported yet.
inline constexpr int unknown_socket = -1;
/// While the result exists, a fork checks whether this descriptor is such a socket. With `unknown_socket`, a
/// fork checks all descriptors of the process.
std::shared_ptr<void> note_socket(int descriptor);
/// While the result exists, child processes close their copies of this descriptor.
std::shared_ptr<void> close_in_children(int descriptor);

}  // namespace hearsay::detail

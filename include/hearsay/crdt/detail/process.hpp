// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>

/// State that exists once in a process, or once in a thread. A `static` variable is not enough for that,
/// because a plugin or a library with hidden symbols has its own copy.
namespace hearsay::detail {

struct hash_secret;
class journal;
class key_collector;
class listing_scope;
class marked_edit;
class nested_change;
class write_observer;

/// What all modules of a program know about one thread.
struct thread_state {
  journal* top_journal = nullptr;
  const listing_scope* innermost_listing = nullptr;
  key_collector* top_collector = nullptr;
  std::size_t locks_held = 0;  ///< see `lock_count`
  write_observer* top_observer = nullptr;
  const marked_edit* innermost_edit = nullptr;
  nested_change* innermost_change = nullptr;
};

/// What all modules of a program share.
struct process_state {
  thread_state& (*thread)() noexcept;
  const hash_secret& (*secret)();
  std::atomic<unsigned> forks = 0;           ///< rises in the child process with each fork
  std::atomic<std::uint64_t> endpoints = 0;  ///< the number of internal inproc endpoints so far
  std::atomic<void*> contexts = nullptr;     ///< of ZeroMQ, for nodes with inproc endpoints
};

/// The state of the first loaded module that contains this version of hearsay.
process_state& this_process() noexcept;

inline constinit thread_local thread_state* known_thread_state = nullptr;  // a cache of each module

[[gnu::cold, gnu::noinline]] inline thread_state& find_thread_state() noexcept {
  return *(known_thread_state = &this_process().thread());
}

/// The state of the calling thread.
inline thread_state& this_thread_state() noexcept {
  thread_state* const known = known_thread_state;
  return known != nullptr ? *known : find_thread_state();
}

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#include "transport/system/suspension.hpp"

#include <poll.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <mutex>

#include <hearsay/node/detail/object_mutex.hpp>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

std::atomic<pid_t> delaying_process = 0;  // a child inherits the handler, but no delay
std::atomic<int> delays = 0;
std::atomic<bool> is_signalled = false;
std::atomic<std::chrono::nanoseconds> stops_by{};

detail::object_mutex& delays_mutex() {
  static auto& only = *new detail::object_mutex;
  return only;
}

void replace_handler(void (*expected)(int), void (*next)(int)) {
  struct sigaction action {};
  ::sigaction(SIGTSTP, nullptr, &action);
  if (action.sa_handler != expected) return;
  action.sa_handler = next;
  action.sa_flags = SA_RESTART;
  ::sigaction(SIGTSTP, &action, nullptr);
}

void on_suspension(int);

void resume_suspension() {
  replace_handler(on_suspension, SIG_DFL);
  if (!is_signalled) return;
  stops_by = steady_now() + std::chrono::seconds(1);
  if (is_signalled.exchange(false)) ::kill(::getpid(), SIGTSTP);
}

void on_suspension(int) {
  const int saved = errno;
  is_signalled = true;
  if (delaying_process != ::getpid() || delays == 0) resume_suspension();
  // A line editor signals itself, and takes the terminal back when that returns. But this thread cannot wait
  // for long, since it may hold a lock that the owners need.
  for (int left = 200; left > 0 && is_signalled; --left) ::poll(nullptr, 0, 10);
  errno = saved;
}

}  // namespace

suspension_delay::suspension_delay() {
  const std::lock_guard lock(delays_mutex());
  if (delaying_process.exchange(::getpid()) != ::getpid()) delays = 0, is_signalled = false;
  ++delays;
  replace_handler(SIG_DFL, on_suspension);
}

suspension_delay::~suspension_delay() {
  const std::lock_guard lock(delays_mutex());
  if (--delays == 0) resume_suspension();
}

bool suspension_delay::is_due() {
  return delaying_process == ::getpid() && (is_signalled || steady_now() < stops_by.load());
}

}  // namespace hearsay::transport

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

void replace_handler(int signal, void (*expected)(int), void (*next)(int)) {
  struct sigaction action {};
  ::sigaction(signal, nullptr, &action);
  if (action.sa_handler != expected) return;
  action.sa_handler = next;
  action.sa_flags = SA_RESTART;
  ::sigaction(signal, &action, nullptr);
}

void on_suspension(int);
// Nobody would continue the process a second time.
void on_continuation(int) { is_signalled = false; }

void resume_suspension() {
  replace_handler(SIGTSTP, on_suspension, SIG_DFL);
  replace_handler(SIGCONT, on_continuation, SIG_DFL);
  if (!is_signalled) return;
  stops_by = steady_now() + std::chrono::seconds(1);
  if (is_signalled.exchange(false)) ::kill(::getpid(), SIGTSTP);
}

void on_suspension(int) {
  const int saved = errno;
  is_signalled = true;
  replace_handler(SIGCONT, SIG_DFL, on_continuation);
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
  replace_handler(SIGTSTP, SIG_DFL, on_suspension);
}

suspension_delay::~suspension_delay() {
  const std::lock_guard lock(delays_mutex());
  if (--delays == 0) resume_suspension();
}

bool suspension_delay::is_due() {
  return delaying_process == ::getpid() && (is_signalled || steady_now() < stops_by.load());
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include "common/end_signals.hpp"

#include <poll.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <utility>

#include "common/system.hpp"

namespace program {
namespace {

std::atomic<const wakeup*> caught = nullptr;  // lasts as long as the process
std::atomic<const char*> temporary = nullptr;

void on_end_signal(int which) {
  if (const wakeup* const waiting = caught) {
    const int before = errno;
    waiting->notify();
    errno = before;
    return;
  }
  if (const char* const path = temporary) unlink(path);
  std::signal(which, SIG_DFL);
  std::raise(which);
  _exit(128 + which);  // as a shell reports a signal; only process 1 gets here
}

void handle(int which) {
  struct sigaction action {};
  action.sa_handler = on_end_signal;
  action.sa_flags = SA_RESTART | SA_NODEFER;
  sigaction(which, &action, nullptr);
}

}  // namespace

void end_on_signals() {
  for (const int which : {SIGTERM, SIGINT}) {
    struct sigaction before {};
    // A shell keeps SIGINT from the commands that it runs in the background.
    if (sigaction(which, nullptr, &before) == 0 && before.sa_handler != SIG_IGN) handle(which);
  }
}

temporary_name::temporary_name(std::string path) : path_(std::move(path)) { temporary = path_.c_str(); }

temporary_name::~temporary_name() {
  unlink(path_.c_str());
  temporary = nullptr;
}

int catch_end_signals() {
  if (caught == nullptr) caught = new wakeup;
  sigset_t ends;
  sigemptyset(&ends);
  for (const int which : {SIGTERM, SIGINT}) {
    handle(which);
    sigaddset(&ends, which);
  }
  pthread_sigmask(SIG_UNBLOCK, &ends, nullptr);  // the parent process may have blocked them
  return caught.load()->get();
}

void wait_for_end_signal() {
  pollfd ended{catch_end_signals(), POLLIN, 0};
  while (poll(&ended, 1, -1) <= 0) {
  }
}

}  // namespace program

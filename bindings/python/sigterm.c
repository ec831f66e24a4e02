/* SPDX-License-Identifier: BSL-1.0 */
#include "sigterm.h"

#include <errno.h>
#include <signal.h>
#include <stddef.h>
#include <unistd.h>

static volatile sig_atomic_t told_process, told_descriptor;

static void tell_of_signal(int number) {
  const int saved = errno;
  /* A later child just ends. */
  if (getpid() != told_process || write(told_descriptor, "", 1) != 1) raise(number);
  alarm(30); /* ends a process in which some thread never releases the GIL */
  errno = saved;
}

void divert_sigterm_to(int descriptor) {
  struct sigaction action;
  sigaction(SIGTERM, NULL, &action);
  if (action.sa_handler != SIG_DFL && action.sa_handler != tell_of_signal) return;
  told_process = getpid();
  told_descriptor = descriptor;
  action.sa_handler = tell_of_signal;
  action.sa_flags = (int)(SA_RESETHAND | SA_RESTART);
  sigaction(SIGTERM, &action, NULL);
}

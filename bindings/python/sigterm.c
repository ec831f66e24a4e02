/* SPDX-License-Identifier: BSL-1.0 */
#include "sigterm.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <unistd.h>

static volatile sig_atomic_t told_process, told_descriptor, has_told;

static void tell_of_signal(int number) {
  const int saved = errno;
  const int is_own = getpid() == told_process; /* a later child just ends */
  if (is_own && has_told) return;              /* `timeout` signals its child, and then the whole group */
  has_told = 1;
  if (!is_own || write(told_descriptor, "", 1) != 1) {
    signal(number, SIG_DFL);
    raise(number);
  }
  alarm(30); /* ends a process whose disk hangs, or in which some thread never releases the GIL */
  errno = saved;
}

void divert_sigterm_to(int descriptor) {
  struct sigaction action;
  sigaction(SIGTERM, NULL, &action);
  if (action.sa_handler != SIG_DFL && action.sa_handler != tell_of_signal) return;
  has_told = 0;
  told_process = getpid();
  told_descriptor = descriptor;
  action.sa_handler = tell_of_signal;
  action.sa_flags = SA_RESTART;
  sigaction(SIGTERM, &action, NULL);
}

void end_by_sigterm(void) {
  sigset_t term;
  sigemptyset(&term);
  sigaddset(&term, SIGTERM);
  signal(SIGTERM, SIG_DFL);
  pthread_sigmask(SIG_UNBLOCK, &term, NULL);
  raise(SIGTERM);
  _exit(128 + SIGTERM); /* the first process of a container ignores that signal */
}

typedef struct watched {
  hearsay_node* node;
  struct watched* next;
} watched;

static struct {
  pid_t process; /* a child begins anew */
  int told;      /* the end of the pipe that the thread reads */
  int ending;
  pthread_mutex_t mutex;
  watched* first;
} nodes;

void stop_watched_nodes(void) {
  if (nodes.process != getpid()) return;
  pthread_mutex_lock(&nodes.mutex);
  __atomic_store_n(&nodes.ending, 1, __ATOMIC_SEQ_CST);
  for (const watched* each = nodes.first; each != NULL; each = each->next) hearsay_node_stop(each->node);
}

static void* stop_nodes(void* unused) {
  char byte;
  if (read(nodes.told, &byte, 1) != 1) return unused;
  stop_watched_nodes();
  end_by_sigterm();
  return unused;
}

static int start_thread(void) {
  int ends[2];
  pthread_t thread;
  sigset_t all, before;
  if (pipe(ends) != 0) return 0;
  fcntl(ends[0], F_SETFD, FD_CLOEXEC);
  fcntl(ends[1], F_SETFD, FD_CLOEXEC);
  nodes.told = ends[0];
  nodes.ending = 0;
  nodes.first = NULL;
  pthread_mutex_init(&nodes.mutex, NULL);
  sigfillset(&all);
  pthread_sigmask(SIG_BLOCK, &all, &before);
  const int failed = pthread_create(&thread, NULL, stop_nodes, NULL);
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  if (failed != 0) return close(ends[0]), close(ends[1]), errno = failed, 0;
  pthread_detach(thread);
  nodes.process = getpid();
  if (told_process != getpid()) divert_sigterm_to(ends[1]);
  return 1;
}

int stop_at_sigterm(hearsay_node* node) {
  if (nodes.process != getpid() && !start_thread()) return 0;
  watched* const made = malloc(sizeof *made);
  if (made == NULL) return 0;
  pthread_mutex_lock(&nodes.mutex);
  *made = (watched){node, nodes.first};
  nodes.first = made;
  pthread_mutex_unlock(&nodes.mutex);
  return 1;
}

void forget_at_sigterm(hearsay_node* node) {
  if (nodes.process != getpid()) return;
  pthread_mutex_lock(&nodes.mutex);
  watched** at = &nodes.first;
  while (*at != NULL && (*at)->node != node) at = &(*at)->next;
  watched* const found = *at;
  if (found != NULL) *at = found->next;
  pthread_mutex_unlock(&nodes.mutex);
  free(found);
}

void await_end_by_sigterm(void) {
  while (nodes.process == getpid() && __atomic_load_n(&nodes.ending, __ATOMIC_SEQ_CST)) pause();
}

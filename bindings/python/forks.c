/* SPDX-License-Identifier: BSL-1.0 */
#define Py_LIMITED_API 0x030A0000
#include "forks.h"

#include <pthread.h>
#include <stdlib.h>

static PyObject* in_child;

static int call(void* unused) {
  (void)unused;
  PyObject* const result = PyObject_CallNoArgs(in_child);
  Py_XDECREF(result);
  return result != NULL ? 0 : -1;
}

/* The thread that forks may not have the GIL, so it only leaves a note. */
static void after_fork(void) {
  if (Py_IsInitialized()) Py_AddPendingCall(call, NULL);
}

void call_in_children(PyObject* function) {
  if (PyInterpreterState_GetID(PyInterpreterState_Get()) != 0) return;
  if (in_child == NULL) pthread_atfork(NULL, NULL, after_fork);
  in_child = Py_NewRef(function);
}

typedef struct doomed {
  hearsay_node* node;
  struct doomed* next;
} doomed;
static doomed* doomed_nodes;

static void before_fork(void) {
  while (doomed_nodes != NULL) {
    doomed* const first = doomed_nodes;
    doomed_nodes = first->next;
    hearsay_node_stop(first->node);
    free(first);
  }
}

int stop_at_next_fork(hearsay_node* node) {
  doomed* const made = malloc(sizeof *made);
  /* The last handler runs first. Those of the node take locks, and exist by now. */
  if (made == NULL || pthread_atfork(before_fork, NULL, NULL) != 0) return free(made), 0;
  *made = (doomed){node, doomed_nodes};
  doomed_nodes = made;
  return 1;
}

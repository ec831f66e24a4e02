/* SPDX-License-Identifier: BSL-1.0 */
#define Py_LIMITED_API 0x030A0000
#include "forks.h"

#include <pthread.h>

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

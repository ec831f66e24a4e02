/* SPDX-License-Identifier: BSL-1.0
 *
 * How the functions of hearsay._native take arguments, call the library and return results.
 */
#pragma once

#define Py_LIMITED_API 0x030A0000
#define PY_SSIZE_T_CLEAN
#include <Python.h>
#include <hearsay.h>

#define FUNCTION(name) static PyObject* name(PyObject* module, PyObject* const* args, Py_ssize_t count)
#define ARGUMENTS(format, ...) \
  (void)module;                \
  if (!parse(args, count, format, __VA_ARGS__)) return NULL
#define WITHOUT_GIL(statement)                        \
  do {                                                \
    PyThreadState* const saved = PyEval_SaveThread(); \
    statement;                                        \
    PyEval_RestoreThread(saved);                      \
  } while (0)
#define SHORT_READ(status, call)                                   \
  do {                                                             \
    hearsay_let_reads_wait(0);                                     \
    (status) = call;                                               \
    hearsay_let_reads_wait(1);                                     \
    if ((status) == HEARSAY_TIMEOUT) WITHOUT_GIL((status) = call); \
  } while (0)
#define ENTRY(name) \
  { #name, (PyCFunction)(void (*)(void))name, METH_FASTCALL, NULL }

/* The names of the capsules */
extern const char node_name[], object_name[], watch_name[];
/* The capsule of a HEARSAY_BYTES_MAP has a context. */
static inline int holds_bytes(PyObject* object) { return PyCapsule_GetContext(object) != NULL; }

/* The UTF-8 of a str, or the content of bytes. If it needs a copy, `owner` holds that. */
typedef struct {
  const char* data;
  size_t size;
  PyObject* owner;
} string;

static inline void release(string* text) { Py_CLEAR(text->owner); }
/* Releases it at the end of its scope. */
#define STRING(name) __attribute__((cleanup(release))) string name = {NULL, 0, NULL}

/* These return 0 if they have raised an exception. */
int read_string(PyObject* given, string* text);
/* Takes bytes for a map of bytes, and otherwise a str. */
int read_value(PyObject* map, PyObject* given, string* value);
/* Like PyArg_ParseTuple, which would need a tuple for each call. The format 'v' is a value of the first
 * argument. */
int parse(PyObject* const* args, Py_ssize_t count, const char* format, ...);

extern PyObject* error_for; /* hearsay._errors.error_for */
/* Raises the exception for a status. */
PyObject* fail(hearsay_status status);
PyObject* str_of(const char* data, size_t size);
PyObject* value_of(PyObject* map, const char* data, size_t size);
PyObject* none_if(hearsay_status status);
PyObject* handle_if(hearsay_status status, void* handle, const char* name);
/* False for the status `no`. */
PyObject* bool_if(hearsay_status status, hearsay_status no);
/* These return None for a key that is not there, and free the data. */
PyObject* int_if(hearsay_status status, int64_t number);
PyObject* str_if(hearsay_status status, char* data, size_t size);
PyObject* value_if(PyObject* map, hearsay_status status, char* data, size_t size);

/* The functions of objects.c */
extern PyMethodDef object_functions[];

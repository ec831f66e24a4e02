/* SPDX-License-Identifier: BSL-1.0 */
#include "calls.h"

#include <string.h>

#include "sigterm.h"

/* Arguments */

const char node_name[] = "hearsay_node", object_name[] = "hearsay_object", watch_name[] = "hearsay_watch";

int read_string(PyObject* given, string* text) {
  Py_ssize_t size = 0;
  if (!PyUnicode_Check(given)) {
    PyErr_Format(PyExc_TypeError, "expected a str, but got %R", (PyObject*)Py_TYPE(given));
    return 0;
  }
  text->data = PyUnicode_AsUTF8AndSize(given, &size);
  if (text->data == NULL) {
    PyErr_Clear();
    text->owner = PyUnicode_AsEncodedString(given, "utf-8", "surrogateescape");
    if (text->owner == NULL) return 0;
    text->data = PyBytes_AsString(text->owner);
    size = PyBytes_Size(text->owner);
  }
  text->size = (size_t)size;
  return 1;
}

int read_value(PyObject* map, PyObject* given, string* value) {
  if (!holds_bytes(map)) return read_string(given, value);
  if (!PyBytes_Check(given) && !PyByteArray_Check(given) && !PyMemoryView_Check(given)) {
    PyErr_Format(PyExc_TypeError, "expected bytes, but got %R", (PyObject*)Py_TYPE(given));
    return 0;
  }
  value->owner = PyBytes_FromObject(given);
  if (value->owner == NULL) return 0;
  value->data = PyBytes_AsString(value->owner);
  value->size = (size_t)PyBytes_Size(value->owner);
  return 1;
}

static int read_argument(char type, PyObject* first, PyObject* given, void* to) {
  switch (type) {
    case 'n':
      return (*(hearsay_node**)to = PyCapsule_GetPointer(given, node_name)) != NULL;
    case 'o':
      return (*(hearsay_object**)to = PyCapsule_GetPointer(given, object_name)) != NULL;
    case 'w':
      return (*(hearsay_watch**)to = PyCapsule_GetPointer(given, watch_name)) != NULL;
    case 'i':
      return (*(int64_t*)to = PyLong_AsLongLong(given)) != -1 || !PyErr_Occurred();
    case 's':
      return read_string(given, to);
    case 'v':
      return read_value(first, given, to);
    case 'z': /* a string that ends at its first zero */
      if (!read_string(given, to)) return 0;
      if (strlen(((string*)to)->data) == ((string*)to)->size) return 1;
      PyErr_Format(PyExc_ValueError, "%R must not have a null character", given);
      return 0;
    default:
      *(PyObject**)to = given;
      return 1;
  }
}

int parse(PyObject* const* args, Py_ssize_t count, const char* format, ...) {
  va_list results;
  int right = (size_t)count == strlen(format);
  if (!right) PyErr_Format(PyExc_TypeError, "expected %zu arguments, but got %zd", strlen(format), count);
  va_start(results, format);
  for (Py_ssize_t i = 0; right && i < count; ++i)
    right = read_argument(format[i], args[0], args[i], va_arg(results, void*));
  va_end(results);
  return right;
}

/* Results */

PyObject* error_for;

PyObject* str_of(const char* data, size_t size) {
  return PyUnicode_DecodeUTF8(data, (Py_ssize_t)size, "surrogateescape");
}

PyObject* fail(hearsay_status status) {
  if (status == HEARSAY_STOPPED) await_end_by_sigterm();
  const char* const why = hearsay_error();
  PyObject* const error = PyObject_CallFunction(
      error_for, "iN", status, PyUnicode_DecodeUTF8(why, (Py_ssize_t)strlen(why), "replace"));
  if (error != NULL) PyErr_SetObject((PyObject*)Py_TYPE(error), error);
  Py_XDECREF(error);
  return NULL;
}

PyObject* none_if(hearsay_status status) { return status == HEARSAY_OK ? Py_NewRef(Py_None) : fail(status); }

PyObject* bool_if(hearsay_status status, hearsay_status no) {
  return status == HEARSAY_OK || status == no ? PyBool_FromLong(status == HEARSAY_OK) : fail(status);
}

PyObject* int_if(hearsay_status status, int64_t number) {
  if (status == HEARSAY_NOT_FOUND) return Py_NewRef(Py_None);
  return status == HEARSAY_OK ? PyLong_FromLongLong(number) : fail(status);
}

PyObject* str_if(hearsay_status status, char* data, size_t size) {
  if (status == HEARSAY_NOT_FOUND) return Py_NewRef(Py_None);
  if (status != HEARSAY_OK) return fail(status);
  PyObject* const made = str_of(data, size == HEARSAY_STRLEN ? strlen(data) : size);
  hearsay_free(data);
  return made;
}

PyObject* value_of(PyObject* map, const char* data, size_t size) {
  return holds_bytes(map) ? PyBytes_FromStringAndSize(data, (Py_ssize_t)size) : str_of(data, size);
}

PyObject* value_if(PyObject* map, hearsay_status status, char* data, size_t size) {
  if (status != HEARSAY_OK) return str_if(status, data, size);
  PyObject* const made = value_of(map, data, size);
  hearsay_free(data);
  return made;
}

static void close_handle(void* handle, const char* name) {
  if (name == node_name) forget_at_sigterm(handle), hearsay_node_close(handle);
  if (name == object_name) hearsay_close(handle);
  if (name == watch_name) hearsay_watch_close(handle);
}

static void close_capsule(PyObject* capsule) {
  const char* const name = PyCapsule_GetName(capsule);
  close_handle(PyCapsule_GetPointer(capsule, name), name);
}

PyObject* handle_if(hearsay_status status, void* handle, const char* name) {
  if (status != HEARSAY_OK) return fail(status);
  PyObject* const made = PyCapsule_New(handle, name, close_capsule);
  if (made == NULL) close_handle(handle, name);
  return made;
}

/* SPDX-License-Identifier: BSL-1.0
 *
 * hearsay._native: the functions of hearsay.h for Python, whose types are in hearsay/_native.pyi. It uses the
 * stable ABI, so one build runs on every Python from 3.10 on. It avoids Py_RETURN_NONE, which takes no
 * reference in the headers of 3.12, even for that ABI.
 *
 * No thread of the library runs Python, and no Python runs under a lock of the library. So a short read can
 * keep the GIL, unless it has to wait. Everything else releases it. A handle is a capsule, which the caller's
 * arguments keep alive.
 */
#define Py_LIMITED_API 0x030A0000
#define PY_SSIZE_T_CLEAN
#include <Python.h>
#include <hearsay.h>
#include <string.h>

#include "forks.h"
#include "sigterm.h"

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

/* Arguments */

static const char node_name[] = "hearsay_node", object_name[] = "hearsay_object",
                  watch_name[] = "hearsay_watch";

/* The UTF-8 of a str. Only one with lone surrogates needs a copy, which `owner` then holds. */
typedef struct {
  const char* data;
  size_t size;
  PyObject* owner;
} string;

static void release(string* text) { Py_CLEAR(text->owner); }
/* Releases it at the end of its scope. */
#define STRING(name) __attribute__((cleanup(release))) string name = {NULL, 0, NULL}

static int read_string(PyObject* given, string* text) {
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

static int read_argument(char type, PyObject* given, void* to) {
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

/* Like PyArg_ParseTuple, which would need a tuple for each call. */
static int parse(PyObject* const* args, Py_ssize_t count, const char* format, ...) {
  va_list results;
  int right = (size_t)count == strlen(format);
  if (!right) PyErr_Format(PyExc_TypeError, "expected %zu arguments, but got %zd", strlen(format), count);
  va_start(results, format);
  for (Py_ssize_t i = 0; right && i < count; ++i)
    right = read_argument(format[i], args[i], va_arg(results, void*));
  va_end(results);
  return right;
}

/* Results */

static PyObject* error_for; /* hearsay._errors.error_for */

static PyObject* str_of(const char* data, size_t size) {
  return PyUnicode_DecodeUTF8(data, (Py_ssize_t)size, "surrogateescape");
}

static PyObject* fail(hearsay_status status) {
  const char* const why = hearsay_error();
  PyObject* const error = PyObject_CallFunction(
      error_for, "iN", status, PyUnicode_DecodeUTF8(why, (Py_ssize_t)strlen(why), "replace"));
  if (error != NULL) PyErr_SetObject((PyObject*)Py_TYPE(error), error);
  Py_XDECREF(error);
  return NULL;
}

static PyObject* none_if(hearsay_status status) {
  return status == HEARSAY_OK ? Py_NewRef(Py_None) : fail(status);
}

/* False for the status `no`. */
static PyObject* bool_if(hearsay_status status, hearsay_status no) {
  return status == HEARSAY_OK || status == no ? PyBool_FromLong(status == HEARSAY_OK) : fail(status);
}

/* This function and the next return None for a key that is not there. */
static PyObject* int_if(hearsay_status status, int64_t number) {
  if (status == HEARSAY_NOT_FOUND) return Py_NewRef(Py_None);
  return status == HEARSAY_OK ? PyLong_FromLongLong(number) : fail(status);
}

/* Frees the data. */
static PyObject* str_if(hearsay_status status, char* data, size_t size) {
  if (status == HEARSAY_NOT_FOUND) return Py_NewRef(Py_None);
  if (status != HEARSAY_OK) return fail(status);
  PyObject* const made = str_of(data, size == HEARSAY_STRLEN ? strlen(data) : size);
  hearsay_free(data);
  return made;
}

static void close_handle(void* handle, const char* name) {
  if (name == node_name) hearsay_node_close(handle);
  if (name == object_name) hearsay_close(handle);
  if (name == watch_name) hearsay_watch_close(handle);
}

static void close_capsule(PyObject* capsule) {
  const char* const name = PyCapsule_GetName(capsule);
  close_handle(PyCapsule_GetPointer(capsule, name), name);
}

static PyObject* handle_if(hearsay_status status, void* handle, const char* name) {
  if (status != HEARSAY_OK) return fail(status);
  PyObject* const made = PyCapsule_New(handle, name, close_capsule);
  if (made == NULL) close_handle(handle, name);
  return made;
}

/* Nodes */

FUNCTION(version) {
  ARGUMENTS("", NULL);
  return PyUnicode_FromString(hearsay_version());
}

FUNCTION(new_secret) {
  char* secret;
  ARGUMENTS("", NULL);
  const hearsay_status status = hearsay_new_secret(&secret);
  return str_if(status, secret, HEARSAY_STRLEN);
}

FUNCTION(node_open) {
  STRING(options);
  hearsay_node* node;
  hearsay_status status;
  ARGUMENTS("z", &options);
  WITHOUT_GIL(status = hearsay_node_open(options.data, &node));
  return handle_if(status, node, node_name);
}

FUNCTION(node_leave) {
  hearsay_node* node;
  hearsay_status status;
  ARGUMENTS("n", &node);
  WITHOUT_GIL(status = hearsay_node_leave(node));
  return bool_if(status, HEARSAY_TIMEOUT);
}

FUNCTION(node_stop) {
  hearsay_node* node;
  ARGUMENTS("n", &node);
  WITHOUT_GIL(hearsay_node_stop(node));
  return Py_NewRef(Py_None);
}

FUNCTION(node_info) {
  STRING(topic);
  hearsay_node* node;
  char* json;
  hearsay_status status;
  ARGUMENTS("nz", &node, &topic);
  WITHOUT_GIL(status = hearsay_node_info(node, topic.data, &json));
  return str_if(status, json, HEARSAY_STRLEN);
}

#define NODE_FUNCTION_OF_STRING(name)                      \
  FUNCTION(name) {                                         \
    STRING(text);                                          \
    hearsay_node* node;                                    \
    hearsay_status status;                                 \
    ARGUMENTS("nz", &node, &text);                         \
    WITHOUT_GIL(status = hearsay_##name(node, text.data)); \
    return none_if(status);                                \
  }
NODE_FUNCTION_OF_STRING(node_add_peer)
NODE_FUNCTION_OF_STRING(node_set_tags)
NODE_FUNCTION_OF_STRING(node_erase)
NODE_FUNCTION_OF_STRING(node_forget)
NODE_FUNCTION_OF_STRING(node_export)
NODE_FUNCTION_OF_STRING(node_import)

FUNCTION(node_restore) {
  STRING(file);
  STRING(name);
  hearsay_node* node;
  hearsay_status status;
  ARGUMENTS(count == 2 ? "nz" : "nzz", &node, &file, &name);
  WITHOUT_GIL(status = hearsay_node_restore(node, file.data, name.data));
  return none_if(status);
}

FUNCTION(node_set_online) {
  hearsay_node* node;
  int64_t online;
  hearsay_status status;
  ARGUMENTS("ni", &node, &online);
  WITHOUT_GIL(status = hearsay_node_set_online(node, online != 0));
  return none_if(status);
}

FUNCTION(node_sync) {
  hearsay_node* node;
  int64_t copies, timeout;
  hearsay_status status;
  ARGUMENTS("nii", &node, &copies, &timeout);
  WITHOUT_GIL(status = hearsay_node_sync(node, (size_t)copies, timeout));
  return none_if(status);
}

FUNCTION(node_catch_up) {
  hearsay_node* node;
  int64_t quiet, timeout;
  hearsay_status status;
  ARGUMENTS("nii", &node, &quiet, &timeout);
  WITHOUT_GIL(status = hearsay_node_catch_up(node, quiet, timeout));
  return bool_if(status, HEARSAY_TIMEOUT);
}

/* Objects */

FUNCTION(open_object) {
  STRING(name);
  hearsay_node* node;
  hearsay_object* object;
  int64_t kind;
  hearsay_status status;
  ARGUMENTS("niz", &node, &kind, &name);
  WITHOUT_GIL(status = hearsay_open(node, (hearsay_kind)kind, name.data, &object));
  return handle_if(status, object, object_name);
}

FUNCTION(counter_add) {
  hearsay_object* object;
  int64_t amount, total;
  hearsay_status status;
  ARGUMENTS("oi", &object, &amount);
  WITHOUT_GIL(status = hearsay_counter_add(object, amount, &total));
  return int_if(status, total);
}

FUNCTION(counter_get) {
  hearsay_object* object;
  int64_t total;
  ARGUMENTS("o", &object);
  hearsay_status status;
  SHORT_READ(status, hearsay_counter_get(object, &total));
  return int_if(status, total);
}

FUNCTION(counters_add) {
  STRING(key);
  hearsay_object* object;
  int64_t amount, ttl, total;
  hearsay_status status;
  ARGUMENTS("osii", &object, &key, &amount, &ttl);
  WITHOUT_GIL(status = hearsay_counters_add(object, key.data, key.size, amount, ttl, &total));
  return int_if(status, total);
}

FUNCTION(counters_get) {
  STRING(key);
  hearsay_object* object;
  int64_t total;
  ARGUMENTS("os", &object, &key);
  hearsay_status status;
  SHORT_READ(status, hearsay_counters_get(object, key.data, key.size, &total));
  return int_if(status, total);
}

FUNCTION(set_add) {
  STRING(element);
  hearsay_object* object;
  hearsay_status status;
  ARGUMENTS("os", &object, &element);
  WITHOUT_GIL(status = hearsay_set_add(object, element.data, element.size));
  return none_if(status);
}

FUNCTION(map_put) {
  STRING(key);
  STRING(value);
  hearsay_object* object;
  int64_t ttl;
  hearsay_status status;
  ARGUMENTS("ossi", &object, &key, &value, &ttl);
  WITHOUT_GIL(status = hearsay_map_put(object, key.data, key.size, value.data, value.size, ttl));
  return none_if(status);
}

FUNCTION(map_get) {
  STRING(key);
  hearsay_object* object;
  char* value;
  size_t size;
  ARGUMENTS("os", &object, &key);
  hearsay_status status;
  SHORT_READ(status, hearsay_map_get(object, key.data, key.size, &value, &size));
  return str_if(status, value, size);
}

FUNCTION(map_take) {
  STRING(key);
  hearsay_object* object;
  char* value;
  size_t size;
  hearsay_status status;
  ARGUMENTS("os", &object, &key);
  WITHOUT_GIL(status = hearsay_map_take(object, key.data, key.size, &value, &size));
  return str_if(status, value, size);
}

FUNCTION(map_get_or_put) {
  STRING(key);
  STRING(fresh);
  hearsay_object* object;
  int64_t ttl;
  char* value;
  size_t size;
  hearsay_status status;
  ARGUMENTS("ossi", &object, &key, &fresh, &ttl);
  WITHOUT_GIL(status = hearsay_map_get_or_put(object, key.data, key.size, fresh.data, fresh.size, ttl, &value,
                                              &size));
  return str_if(status, value, size);
}

/* Takes a tuple of keys and values in turn. `texts` has room for all of them. */
static int read_entries(PyObject* given, size_t size, string* texts, hearsay_entry* to) {
  for (size_t i = 0; i < 2 * size; ++i) {
    PyObject* const each = PyTuple_GetItem(given, (Py_ssize_t)i);
    if ((i % 2 == 0 || each != Py_Ellipsis) && !read_string(each, &texts[i])) return 0;
    if (i % 2 == 1)
      to[i / 2] = (hearsay_entry){texts[i - 1].data, texts[i - 1].size, texts[i].data, texts[i].size, 0};
  }
  return 1;
}

static PyObject* write_entries(hearsay_object* object, PyObject* given, int64_t ttl, int toggles) {
  PyObject* result = NULL;
  if (PyTuple_Size(given) < 0) return NULL;
  const size_t size = (size_t)PyTuple_Size(given) / 2;
  string* const texts = PyMem_Calloc(2 * size, sizeof *texts);
  hearsay_entry* const all = PyMem_Calloc(size, sizeof *all);
  if (texts == NULL || all == NULL) {
    PyErr_NoMemory();
  } else if (read_entries(given, size, texts, all)) {
    hearsay_status status;
    WITHOUT_GIL(status = toggles ? hearsay_set_toggle(object, all, size)
                                 : hearsay_write_all(object, all, size, ttl));
    result = none_if(status);
  }
  for (size_t i = 0; texts != NULL && i < 2 * size; ++i) release(&texts[i]);
  PyMem_Free(texts);
  PyMem_Free(all);
  return result;
}

FUNCTION(write_all) {
  hearsay_object* object;
  PyObject* given;
  int64_t ttl;
  ARGUMENTS("oPi", &object, &given, &ttl);
  return write_entries(object, given, ttl, 0);
}

FUNCTION(set_toggle) {
  hearsay_object* object;
  PyObject* given;
  ARGUMENTS("oP", &object, &given);
  return write_entries(object, given, 0, 1);
}

FUNCTION(size) {
  hearsay_object* object;
  size_t found;
  ARGUMENTS("o", &object);
  hearsay_status status;
  SHORT_READ(status, hearsay_size(object, &found));
  return int_if(status, (int64_t)found);
}

FUNCTION(contains) {
  STRING(key);
  hearsay_object* object;
  ARGUMENTS("os", &object, &key);
  hearsay_status status;
  SHORT_READ(status, hearsay_contains(object, key.data, key.size));
  return bool_if(status, HEARSAY_NOT_FOUND);
}

FUNCTION(remove_key) {
  STRING(key);
  hearsay_object* object;
  hearsay_status status;
  ARGUMENTS("os", &object, &key);
  WITHOUT_GIL(status = hearsay_remove(object, key.data, key.size));
  return bool_if(status, HEARSAY_NOT_FOUND);
}

FUNCTION(clear) {
  hearsay_object* object;
  hearsay_status status;
  ARGUMENTS("o", &object);
  WITHOUT_GIL(status = hearsay_clear(object));
  return none_if(status);
}

/* A dict with the values or the counts of all entries. */
static PyObject* dict_of(hearsay_object* object, int with_counts) {
  hearsay_entry* all;
  size_t found;
  hearsay_status status;
  WITHOUT_GIL(status = hearsay_entries(object, &all, &found));
  if (status != HEARSAY_OK) return fail(status);
  PyObject* made = PyDict_New();
  for (const hearsay_entry* each = all; made != NULL && each != all + found; ++each) {
    PyObject* const key = str_of(each->key, each->key_size);
    PyObject* const value = key == NULL   ? NULL
                            : with_counts ? PyLong_FromLongLong(each->count)
                                          : str_of(each->value, each->value_size);
    if (value == NULL || PyDict_SetItem(made, key, value) != 0 || PyErr_CheckSignals() != 0) Py_CLEAR(made);
    Py_XDECREF(key);
    Py_XDECREF(value);
  }
  hearsay_free(all);
  return made;
}

FUNCTION(entries) {
  hearsay_object* object;
  ARGUMENTS("o", &object);
  return dict_of(object, 0);
}

FUNCTION(counts) {
  hearsay_object* object;
  ARGUMENTS("o", &object);
  return dict_of(object, 1);
}

FUNCTION(text_get) {
  hearsay_object* object;
  int64_t begin, end;
  char* characters;
  size_t found;
  hearsay_status status;
  ARGUMENTS("oii", &object, &begin, &end);
  WITHOUT_GIL(status = hearsay_text_get(object, begin, end, &characters, &found));
  return str_if(status, characters, found);
}

FUNCTION(text_splice) {
  STRING(characters);
  hearsay_object* object;
  int64_t begin, end;
  hearsay_status status;
  ARGUMENTS("oiis", &object, &begin, &end, &characters);
  WITHOUT_GIL(status = hearsay_text_splice(object, begin, end, characters.data, characters.size));
  return none_if(status);
}

/* Both take and return JSON. A path or an item that is not there raises LookupError. */
#define JSON_FUNCTION(name)                                                            \
  FUNCTION(name) {                                                                     \
    STRING(text);                                                                      \
    hearsay_object* object;                                                            \
    char* json;                                                                        \
    hearsay_status status;                                                             \
    ARGUMENTS("oz", &object, &text);                                                   \
    WITHOUT_GIL(status = hearsay_##name(object, text.data, &json));                    \
    return status == HEARSAY_OK ? str_if(status, json, HEARSAY_STRLEN) : fail(status); \
  }
JSON_FUNCTION(apply)
JSON_FUNCTION(query)

#define DOCUMENT_FUNCTION(name)                                                     \
  FUNCTION(name) {                                                                  \
    STRING(path);                                                                   \
    STRING(value);                                                                  \
    hearsay_object* object;                                                         \
    hearsay_status status;                                                          \
    ARGUMENTS("osz", &object, &path, &value);                                       \
    WITHOUT_GIL(status = hearsay_##name(object, path.data, path.size, value.data)); \
    return none_if(status);                                                         \
  }
DOCUMENT_FUNCTION(document_set)
DOCUMENT_FUNCTION(document_insert)

/* Watches */

#define WATCH_FUNCTION(name, type, format)                 \
  FUNCTION(name) {                                         \
    type* watched;                                         \
    hearsay_watch* watch;                                  \
    hearsay_status status;                                 \
    ARGUMENTS(format, &watched);                           \
    WITHOUT_GIL(status = hearsay_##name(watched, &watch)); \
    return handle_if(status, watch, watch_name);           \
  }
WATCH_FUNCTION(watch_object, hearsay_object, "o")
WATCH_FUNCTION(watch_items, hearsay_object, "o")
WATCH_FUNCTION(watch_events, hearsay_node, "n")
WATCH_FUNCTION(watch_log, hearsay_node, "n")

FUNCTION(watch_fd) {
  hearsay_watch* watch;
  ARGUMENTS("w", &watch);
  return PyLong_FromLong(hearsay_watch_fd(watch));
}

/* Does not wait. Python polls the descriptor, so that signals reach it. */
FUNCTION(watch_next) {
  hearsay_watch* watch;
  char* json;
  hearsay_status status;
  ARGUMENTS("w", &watch);
  WITHOUT_GIL(status = hearsay_watch_next(watch, 0, &json));
  return str_if(status == HEARSAY_TIMEOUT ? HEARSAY_NOT_FOUND : status, json, HEARSAY_STRLEN);
}

FUNCTION(watch_stop) {
  hearsay_watch* watch;
  ARGUMENTS("w", &watch);
  hearsay_watch_stop(watch);
  return Py_NewRef(Py_None);
}

/* Processes */

FUNCTION(divert_sigterm) {
  int64_t descriptor;
  ARGUMENTS("i", &descriptor);
  divert_sigterm_to((int)descriptor);
  return Py_NewRef(Py_None);
}

FUNCTION(call_after_forks) {
  PyObject* function;
  ARGUMENTS("P", &function);
  call_in_children(function);
  return Py_NewRef(Py_None);
}

/* The module */

#define ENTRY(name) \
  { #name, (PyCFunction)(void (*)(void))name, METH_FASTCALL, NULL }

static PyMethodDef functions[] = {ENTRY(version),
                                  ENTRY(new_secret),
                                  ENTRY(node_open),
                                  ENTRY(node_leave),
                                  ENTRY(node_stop),
                                  ENTRY(node_info),
                                  ENTRY(node_add_peer),
                                  ENTRY(node_set_tags),
                                  ENTRY(node_forget),
                                  ENTRY(node_erase),
                                  ENTRY(node_export),
                                  ENTRY(node_import),
                                  ENTRY(node_restore),
                                  ENTRY(node_set_online),
                                  ENTRY(node_sync),
                                  ENTRY(node_catch_up),
                                  ENTRY(open_object),
                                  ENTRY(counter_add),
                                  ENTRY(counter_get),
                                  ENTRY(counters_add),
                                  ENTRY(counters_get),
                                  ENTRY(set_add),
                                  ENTRY(map_put),
                                  ENTRY(map_get),
                                  ENTRY(map_take),
                                  ENTRY(write_all),
                                  ENTRY(size),
                                  ENTRY(contains),
                                  ENTRY(remove_key),
                                  ENTRY(clear),
                                  ENTRY(entries),
                                  ENTRY(counts),
                                  ENTRY(text_get),
                                  ENTRY(text_splice),
                                  ENTRY(document_set),
                                  ENTRY(document_insert),
                                  ENTRY(apply),
                                  ENTRY(query),
                                  ENTRY(watch_object),
                                  ENTRY(watch_items),
                                  ENTRY(watch_events),
                                  ENTRY(watch_log),
                                  ENTRY(watch_fd),
                                  ENTRY(watch_next),
                                  ENTRY(watch_stop),
                                  ENTRY(divert_sigterm),
                                  ENTRY(call_after_forks),
                                  ENTRY(map_get_or_put),
                                  ENTRY(set_toggle),
                                  {NULL, NULL, 0, NULL}};

/* The module has one `error_for`, and the classes of one interpreter mean nothing to another. */
static int import_into(PyObject* module) {
  static int64_t first = -1;
  const int64_t interpreter = PyInterpreterState_GetID(PyInterpreterState_Get());
  (void)module;
  if (first >= 0 && first != interpreter) {
    PyErr_SetString(PyExc_ImportError,
                    "hearsay works in one interpreter of a process. With mod_wsgi, give each application a "
                    "WSGIDaemonProcess of its own, and set WSGIApplicationGroup %{GLOBAL}");
    return -1;
  }
  PyObject* const errors = PyImport_ImportModule("hearsay._errors");
  if (errors == NULL) return -1;
  error_for = PyObject_GetAttrString(errors, "error_for");
  Py_DECREF(errors);
  first = interpreter;
  return error_for != NULL ? 0 : -1;
}

static PyModuleDef_Slot steps[] = {{Py_mod_exec, __extension__(void*) import_into}, {0, NULL}};
static PyModuleDef definition = {PyModuleDef_HEAD_INIT, .m_name = "hearsay._native", .m_methods = functions,
                                 .m_slots = steps};

PyMODINIT_FUNC PyInit__native(void) { return PyModuleDef_Init(&definition); }

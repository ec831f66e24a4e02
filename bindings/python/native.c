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
#include "calls.h"
#include "forks.h"
#include "sigterm.h"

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
NODE_FUNCTION_OF_STRING(node_set_token)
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
WATCH_FUNCTION(watch_tokens, hearsay_node, "n")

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

FUNCTION(die_of_sigterm) {
  ARGUMENTS("", NULL);
  end_by_sigterm();
  return NULL;
}

FUNCTION(stop_before_sigterm) {
  hearsay_node* node;
  ARGUMENTS("n", &node);
  return stop_at_sigterm(node) ? Py_NewRef(Py_None) : PyErr_SetFromErrno(PyExc_OSError);
}

FUNCTION(stop_after_interpreter) {
  static int registered;
  ARGUMENTS("", NULL);
  registered = registered || Py_AtExit(stop_watched_nodes) == 0;
  return PyBool_FromLong(registered);
}

FUNCTION(stop_before_fork) {
  hearsay_node* node;
  ARGUMENTS("n", &node);
  if (!stop_at_next_fork(node)) return PyErr_NoMemory();
  Py_INCREF(args[0]);
  return Py_NewRef(Py_None);
}

FUNCTION(call_after_forks) {
  PyObject* function;
  ARGUMENTS("P", &function);
  call_in_children(function);
  return Py_NewRef(Py_None);
}

/* The module */

static PyMethodDef functions[] = {
    ENTRY(version),          ENTRY(new_secret),          ENTRY(node_open),
    ENTRY(node_leave),       ENTRY(node_stop),           ENTRY(node_info),
    ENTRY(node_add_peer),    ENTRY(node_set_tags),       ENTRY(node_erase),
    ENTRY(node_forget),      ENTRY(node_export),         ENTRY(node_import),
    ENTRY(node_restore),     ENTRY(node_set_online),     ENTRY(node_sync),
    ENTRY(node_catch_up),    ENTRY(watch_object),        ENTRY(watch_items),
    ENTRY(watch_events),     ENTRY(watch_log),           ENTRY(watch_fd),
    ENTRY(watch_next),       ENTRY(watch_stop),          ENTRY(divert_sigterm),
    ENTRY(die_of_sigterm),   ENTRY(stop_before_sigterm), ENTRY(stop_before_fork),
    ENTRY(call_after_forks), ENTRY(node_set_token),      ENTRY(stop_after_interpreter),
    ENTRY(watch_tokens),     {NULL, NULL, 0, NULL}};

/* The module has one `error_for`, and the classes of one interpreter mean nothing to another. */
static int import_into(PyObject* module) {
  static int64_t first = -1;
  const int64_t interpreter = PyInterpreterState_GetID(PyInterpreterState_Get());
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
  return error_for != NULL ? PyModule_AddFunctions(module, object_functions) : -1;
}

static PyModuleDef_Slot steps[] = {{Py_mod_exec, __extension__(void*) import_into}, {0, NULL}};
static PyModuleDef definition = {PyModuleDef_HEAD_INIT, .m_name = "hearsay._native", .m_methods = functions,
                                 .m_slots = steps};

PyMODINIT_FUNC PyInit__native(void) { return PyModuleDef_Init(&definition); }

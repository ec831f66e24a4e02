/* SPDX-License-Identifier: BSL-1.0
 *
 * The functions of hearsay._native for objects.
 */
#include "calls.h"

FUNCTION(open_object) {
  STRING(name);
  hearsay_node* node;
  hearsay_object* object;
  int64_t kind;
  hearsay_status status;
  ARGUMENTS("niz", &node, &kind, &name);
  WITHOUT_GIL(status = hearsay_open(node, (hearsay_kind)kind, name.data, &object));
  PyObject* const made = handle_if(status, object, object_name);
  if (made != NULL && kind == HEARSAY_BYTES_MAP) PyCapsule_SetContext(made, object);
  return made;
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
  ARGUMENTS("osvi", &object, &key, &value, &ttl);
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
  return value_if(args[0], status, value, size);
}

FUNCTION(map_take) {
  STRING(key);
  hearsay_object* object;
  char* value;
  size_t size;
  hearsay_status status;
  ARGUMENTS("os", &object, &key);
  WITHOUT_GIL(status = hearsay_map_take(object, key.data, key.size, &value, &size));
  return value_if(args[0], status, value, size);
}

FUNCTION(map_get_or_put) {
  STRING(key);
  STRING(fresh);
  hearsay_object* object;
  int64_t ttl;
  char* value;
  size_t size;
  hearsay_status status;
  ARGUMENTS("osvi", &object, &key, &fresh, &ttl);
  WITHOUT_GIL(status = hearsay_map_get_or_put(object, key.data, key.size, fresh.data, fresh.size, ttl, &value,
                                              &size));
  return value_if(args[0], status, value, size);
}

FUNCTION(map_ttl) {
  STRING(key);
  hearsay_object* object;
  int64_t ttl;
  hearsay_status status;
  ARGUMENTS("os", &object, &key);
  SHORT_READ(status, hearsay_map_ttl(object, key.data, key.size, &ttl));
  return int_if(status, ttl);
}

FUNCTION(map_touch) {
  STRING(key);
  hearsay_object* object;
  int64_t ttl;
  hearsay_status status;
  ARGUMENTS("osi", &object, &key, &ttl);
  WITHOUT_GIL(status = hearsay_map_touch(object, key.data, key.size, ttl));
  return bool_if(status, HEARSAY_NOT_FOUND);
}

FUNCTION(map_trim) {
  hearsay_object* object;
  int64_t keys, bytes, evicts;
  size_t removed;
  hearsay_status status;
  ARGUMENTS("oiii", &object, &keys, &bytes, &evicts);
  WITHOUT_GIL(status = (evicts ? hearsay_map_evict : hearsay_map_trim)(object, (size_t)keys, (size_t)bytes,
                                                                       &removed));
  return int_if(status, (int64_t)removed);
}

/* Takes a tuple of keys and values in turn. `texts` has room for all of them. */
static int read_entries(PyObject* map, PyObject* given, size_t size, string* texts, hearsay_entry* to) {
  for (size_t i = 0; i < 2 * size; ++i) {
    PyObject* const each = PyTuple_GetItem(given, (Py_ssize_t)i);
    if (i % 2 == 0 ? !read_string(each, &texts[i]) : each != Py_Ellipsis && !read_value(map, each, &texts[i]))
      return 0;
    if (i % 2 == 1)
      to[i / 2] = (hearsay_entry){texts[i - 1].data, texts[i - 1].size, texts[i].data, texts[i].size, 0};
  }
  return 1;
}

typedef hearsay_status entries_call(hearsay_object* object, const hearsay_entry* all, size_t size,
                                    const void* more);

/* Calls the library with the entries of a tuple. Returns -1 if it has raised an exception before. */
static hearsay_status with_entries(PyObject* map, hearsay_object* object, PyObject* given, entries_call* call,
                                   const void* more) {
  hearsay_status status = -1;
  if (PyTuple_Size(given) < 0) return status;
  const size_t size = (size_t)PyTuple_Size(given) / 2;
  string* const texts = PyMem_Calloc(2 * size, sizeof *texts);
  hearsay_entry* const all = PyMem_Calloc(size, sizeof *all);
  if (texts == NULL || all == NULL) {
    PyErr_NoMemory();
  } else if (read_entries(map, given, size, texts, all)) {
    WITHOUT_GIL(status = call(object, all, size, more));
  }
  for (size_t i = 0; texts != NULL && i < 2 * size; ++i) release(&texts[i]);
  PyMem_Free(texts);
  PyMem_Free(all);
  return status;
}

static hearsay_status call_write_all(hearsay_object* object, const hearsay_entry* all, size_t size,
                                     const void* ttl) {
  return hearsay_write_all(object, all, size, *(const int64_t*)ttl);
}

FUNCTION(write_all) {
  hearsay_object* object;
  PyObject* given;
  int64_t ttl;
  ARGUMENTS("oPi", &object, &given, &ttl);
  const hearsay_status status = with_entries(args[0], object, given, call_write_all, &ttl);
  return status < 0 ? NULL : none_if(status);
}

static hearsay_status call_toggle(hearsay_object* object, const hearsay_entry* all, size_t size,
                                  const void* unused) {
  (void)unused;
  return hearsay_set_toggle(object, all, size);
}

FUNCTION(set_toggle) {
  hearsay_object* object;
  PyObject* given;
  ARGUMENTS("oP", &object, &given);
  const hearsay_status status = with_entries(args[0], object, given, call_toggle, NULL);
  return status < 0 ? NULL : none_if(status);
}

/* The first entry is the new one, and the others are the versions. */
static hearsay_status call_put_if(hearsay_object* object, const hearsay_entry* all, size_t size,
                                  const void* ttl) {
  if (size == 0) return HEARSAY_NOT_FOUND;
  return hearsay_map_put_if(object, all->key, all->key_size, all->value, all->value_size,
                            *(const int64_t*)ttl, all + 1, size - 1);
}

FUNCTION(map_put_if) {
  hearsay_object* object;
  PyObject* given;
  int64_t ttl;
  ARGUMENTS("oPi", &object, &given, &ttl);
  const hearsay_status status = with_entries(args[0], object, given, call_put_if, &ttl);
  return status < 0 ? NULL : bool_if(status, HEARSAY_NOT_FOUND);
}

FUNCTION(map_versions) {
  STRING(key);
  hearsay_object* object;
  hearsay_entry* all;
  size_t found;
  hearsay_status status;
  ARGUMENTS("os", &object, &key);
  SHORT_READ(status, hearsay_map_versions(object, key.data, key.size, &all, &found));
  if (status != HEARSAY_OK) return fail(status);
  PyObject* made = PyList_New((Py_ssize_t)found);
  for (size_t i = 0; made != NULL && i < found; ++i) {
    PyObject* const value = value_of(args[0], all[i].value, all[i].value_size);
    if (value == NULL || PyList_SetItem(made, (Py_ssize_t)i, value) != 0) Py_CLEAR(made);
  }
  hearsay_free(all);
  return made;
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
static PyObject* dict_of(PyObject* map, hearsay_object* object, int with_counts) {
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
                                          : value_of(map, each->value, each->value_size);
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
  return dict_of(args[0], object, 0);
}

FUNCTION(counts) {
  hearsay_object* object;
  ARGUMENTS("o", &object);
  return dict_of(args[0], object, 1);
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

PyMethodDef object_functions[] = {
    ENTRY(open_object),     ENTRY(counter_add),    ENTRY(counter_get),  ENTRY(counters_add),
    ENTRY(counters_get),    ENTRY(set_add),        ENTRY(map_put),      ENTRY(map_get),
    ENTRY(map_take),        ENTRY(map_get_or_put), ENTRY(map_versions), ENTRY(map_put_if),
    ENTRY(map_ttl),         ENTRY(map_touch),      ENTRY(map_trim),     ENTRY(write_all),
    ENTRY(set_toggle),      ENTRY(size),           ENTRY(contains),     ENTRY(remove_key),
    ENTRY(clear),           ENTRY(entries),        ENTRY(counts),       ENTRY(text_get),
    ENTRY(text_splice),     ENTRY(apply),          ENTRY(query),        ENTRY(document_set),
    ENTRY(document_insert), {NULL, NULL, 0, NULL}};

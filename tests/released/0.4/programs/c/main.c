/* SPDX-License-Identifier: BSL-1.0
 *
 * Calls the functions of the C interface that are new in this release. */
#include <hearsay.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define EXPECT(condition) expect(condition, #condition)
#define OK(call) expect((call) == HEARSAY_OK, #call)
#define STRING(text) text, HEARSAY_STRLEN

enum { patience_ms = 120000, day_ms = 86400000 };

static void expect(int holds, const char* what) {
  if (holds) return;
  fprintf(stderr, "BROKEN PROMISE: %s (last error: %s)\n", what, hearsay_error());
  _Exit(1);
}

/* Compares a result, and frees it. */
static void expect_result(char* found, const char* expected) {
  if (strcmp(found, expected) != 0) fprintf(stderr, "found %s\n", found);
  expect(strcmp(found, expected) == 0, expected);
  hearsay_free(found);
}

static hearsay_object* open_kind(hearsay_node* node, hearsay_kind kind) {
  hearsay_object* object;
  OK(hearsay_open(node, kind, "sample", &object));
  return object;
}

static void close_with_value(hearsay_object* object, const char* expected) {
  char* json;
  OK(hearsay_to_json(object, &json));
  expect_result(json, expected);
  hearsay_close(object);
}

static void bytes(hearsay_node* node) {
  hearsay_object* map = open_kind(node, HEARSAY_BYTES_MAP);
  hearsay_entry* versions;
  char* value;
  size_t size;
  int64_t left;
  OK(hearsay_map_put(map, STRING("page"), "a\0\xff", 3, day_ms));
  OK(hearsay_map_get_or_put(map, STRING("page"), STRING("other"), 0, &value, &size));
  EXPECT(size == 3 && memcmp(value, "a\0\xff", 3) == 0);
  hearsay_free(value);
  OK(hearsay_map_ttl(map, STRING("page"), &left));
  EXPECT(left > day_ms / 2);
  OK(hearsay_map_touch(map, STRING("page"), 0));
  OK(hearsay_map_ttl(map, STRING("page"), &left));
  EXPECT(left == 0);
  OK(hearsay_map_versions(map, STRING("page"), &versions, &size));
  OK(hearsay_map_put_if(map, STRING("page"), STRING("second"), 0, versions, size));
  EXPECT(hearsay_map_put_if(map, STRING("page"), STRING("third"), 0, versions, size) == HEARSAY_NOT_FOUND);
  hearsay_free(versions);
  OK(hearsay_map_trim(map, 100, 100, &size));
  EXPECT(size == 1);
  hearsay_close(map);
}

static void sets(hearsay_node* node) {
  const hearsay_entry both[] = {{"fig", 3, "", 0, 0}, {"pear", 4, "", 0, 0}};
  hearsay_object* tags = open_kind(node, HEARSAY_SET);
  OK(hearsay_set_add(tags, STRING("fig")));
  OK(hearsay_set_toggle(tags, both, 2));
  close_with_value(tags, "[\"pear\"]");
}

static void documents(hearsay_node* node) {
  hearsay_object* plan = open_kind(node, HEARSAY_DOCUMENT);
  char* result;
  OK(hearsay_document_set(plan, STRING("/todos"), "[\"milk\"]"));
  OK(hearsay_document_insert(plan, STRING("/todos/0"), "\"tea\""));
  OK(hearsay_apply(plan, "{\"do\": \"remember\"}", NULL));
  OK(hearsay_apply(plan, "{\"do\": \"assign\", \"path\": \"/todos\", \"value\": [\"tea\"]}", NULL));
  OK(hearsay_apply(plan, "{\"do\": \"undo\"}", NULL));
  OK(hearsay_query(plan, "{\"ask\": \"history\"}", &result));
  EXPECT(strstr(result, "\"can_redo\":true") != NULL);
  hearsay_free(result);
  close_with_value(plan, "{\"todos\":[\"tea\",\"milk\"]}");
}

static void trees(hearsay_node* node) {
  hearsay_object* folders = open_kind(node, HEARSAY_TREE);
  hearsay_watch* watch;
  char* item;
  OK(hearsay_apply(folders, "{\"do\": \"insert\", \"parent\": \"root\", \"value\": \"home\"}", NULL));
  OK(hearsay_watch_items(folders, &watch));
  OK(hearsay_watch_next(watch, patience_ms, &item));
  EXPECT(strstr(item, "\"parent\":\"root\"") != NULL && strstr(item, "\"value\":\"home\"") != NULL);
  hearsay_free(item);
  hearsay_watch_close(watch);
  hearsay_close(folders);
}

int main(void) {
  hearsay_node* node;
  char* status;
  EXPECT(hearsay_abi() >= 4);
  hearsay_let_reads_wait(1);
  OK(hearsay_node_open("{\"name\": \"ann\", \"listen\": \"inproc://ann\"}", &node));
  OK(hearsay_node_info(node, "status", &status));
  EXPECT(strstr(status, "\"safe_to_stop\":") != NULL);
  hearsay_free(status);
  EXPECT(hearsay_node_forget(node, "nobody") == HEARSAY_INVALID);
  bytes(node);
  sets(node);
  documents(node);
  trees(node);
  hearsay_node_close(node);
  return 0;
}

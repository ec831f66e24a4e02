/* SPDX-License-Identifier: BSL-1.0
 *
 * Uses each kind of object through the C interface, and watches a counter from a second node. */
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

static void counters_and_sets(hearsay_node* node) {
  hearsay_object* hits = open_kind(node, HEARSAY_COUNTERS);
  hearsay_object* tags = open_kind(node, HEARSAY_SET);
  int64_t total;
  OK(hearsay_counters_add(hits, STRING("ann"), 2, day_ms, NULL));
  OK(hearsay_counters_get(hits, STRING("ann"), &total));
  EXPECT(total == 2);
  EXPECT(hearsay_set_add(hits, STRING("fig")) == HEARSAY_WRONG_KIND);
  close_with_value(hits, "{\"ann\":2}");
  OK(hearsay_set_add(tags, STRING("fig")));
  OK(hearsay_set_add(tags, STRING("pear")));
  OK(hearsay_remove(tags, STRING("fig")));
  EXPECT(hearsay_contains(tags, STRING("fig")) == HEARSAY_NOT_FOUND);
  close_with_value(tags, "[\"pear\"]");
}

static void maps(hearsay_node* node, hearsay_kind kind, int64_t ttl_ms) {
  const hearsay_entry written[] = {
      {"bytes", 5, "a\0\xff", 3, 0}, {"fig", 3, "2", 1, 0}, {"pear", 4, NULL, 0, 0}};
  hearsay_object* map = open_kind(node, kind);
  hearsay_entry* entries;
  char* value;
  size_t size;
  OK(hearsay_map_put(map, STRING("pear"), STRING("1"), ttl_ms));
  OK(hearsay_map_get(map, STRING("pear"), &value, &size));
  expect_result(value, "1");
  OK(hearsay_write_all(map, written, 3, ttl_ms));
  OK(hearsay_map_take(map, STRING("fig"), &value, &size));
  expect_result(value, "2");
  OK(hearsay_entries(map, &entries, &size));
  EXPECT(size == 1 && entries[0].value_size == 3 && memcmp(entries[0].value, "a\0\xff", 3) == 0);
  hearsay_free(entries);
  OK(hearsay_clear(map));
  close_with_value(map, "{}");
}

static void texts_and_json(hearsay_node* node) {
  hearsay_object* note = open_kind(node, HEARSAY_TEXT);
  hearsay_object* plan = open_kind(node, HEARSAY_DOCUMENT);
  hearsay_object* folders = open_kind(node, HEARSAY_TREE);
  char* result;
  size_t size;
  OK(hearsay_text_splice(note, HEARSAY_END, HEARSAY_END, STRING("The föx")));
  OK(hearsay_size(note, &size));
  EXPECT(size == 7);
  OK(hearsay_text_splice(note, 4, 7, STRING("cat")));
  OK(hearsay_text_get(note, 4, HEARSAY_END, &result, &size));
  expect_result(result, "cat");
  close_with_value(note, "\"The cat\"");
  OK(hearsay_apply(plan, "{\"do\": \"set\", \"path\": \"/todos/-\", \"value\": \"milk\"}", NULL));
  OK(hearsay_query(plan, "{\"ask\": \"size\", \"path\": \"/todos\"}", &result));
  expect_result(result, "1");
  EXPECT(hearsay_apply(plan, "{\"do\": \"nonsense\"}", NULL) == HEARSAY_INVALID);
  close_with_value(plan, "{\"todos\":[\"milk\"]}");
  OK(hearsay_apply(folders, "{\"do\": \"insert\", \"parent\": \"root\", \"value\": \"home\"}", NULL));
  OK(hearsay_query(folders, "{\"ask\": \"items\", \"item\": \"root\"}", &result));
  EXPECT(strstr(result, "\"value\":\"home\"") != NULL);
  hearsay_free(result);
  hearsay_close(folders);
}

static void replication(hearsay_node* ann, hearsay_node* bob) {
  hearsay_object* here = open_kind(ann, HEARSAY_COUNTER);
  hearsay_object* there = open_kind(bob, HEARSAY_COUNTER);
  hearsay_watch* watch;
  int64_t total;
  OK(hearsay_watch_object(there, &watch));
  EXPECT(hearsay_watch_fd(watch) >= 0);
  OK(hearsay_counter_add(here, 5, NULL));
  for (int arrived = 0; !arrived;) {
    char* item;
    OK(hearsay_watch_next(watch, patience_ms, &item));
    arrived = strstr(item, "\"values\":{\"value\":5}") != NULL;
    hearsay_free(item);
  }
  OK(hearsay_counter_get(there, &total));
  EXPECT(total == 5);
  hearsay_watch_close(watch);
  hearsay_close(there);
  hearsay_node_stop(ann);
  EXPECT(hearsay_counter_add(here, 1, NULL) == HEARSAY_STOPPED);
  close_with_value(here, "5");
}

int main(void) {
  hearsay_node *ann, *bob;
  char* self;
  EXPECT(hearsay_abi() >= 1);
  EXPECT(hearsay_node_open("{\"nonsense\": 1}", &ann) == HEARSAY_INVALID);
  OK(hearsay_node_open("{\"name\": \"ann\", \"listen\": \"inproc://ann\"}", &ann));
  OK(hearsay_node_open("{\"listen\": \"inproc://bob\", \"seeds\": [\"inproc://ann\"]}", &bob));
  OK(hearsay_node_info(ann, "self", &self));
  EXPECT(strstr(self, "\"endpoint\":\"inproc://ann\"") != NULL);
  hearsay_free(self);
  counters_and_sets(ann);
  maps(ann, HEARSAY_MAP, 0);
  maps(ann, HEARSAY_EXPIRING_MAP, day_ms);
  texts_and_json(ann);
  replication(ann, bob);
  hearsay_node_close(bob);
  hearsay_node_close(ann);
  return 0;
}

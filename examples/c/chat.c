/* SPDX-License-Identifier: BSL-1.0
 *
 * chat NAME [OPTIONS]: shows what each person has said last. One poll waits for both the keyboard and the
 * other nodes.
 *
 *     chat ann '{"listen": "tcp://127.0.0.1:7400"}'
 *     chat bob '{"seeds": ["tcp://127.0.0.1:7400"]}'
 */
#define _POSIX_C_SOURCE 200809L
#include <errno.h>
#include <hearsay.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void check(hearsay_status status) {
  if (status == HEARSAY_OK) return;
  fprintf(stderr, "chat: %s\n", hearsay_error());
  exit(1);
}

static void show(hearsay_object* said) {
  hearsay_entry* entries;
  size_t count;
  check(hearsay_entries(said, &entries, &count));
  for (size_t i = 0; i < count; ++i)
    printf("%s%s: %s", i == 0 ? "" : " | ", entries[i].key, entries[i].value);
  if (count > 0) putchar('\n');
  hearsay_free(entries);
}

int main(int argc, char** argv) {
  if (argc < 2 || argc > 3) {
    fputs("usage: chat NAME [OPTIONS]\n", stderr);
    return 2;
  }
  setvbuf(stdin, NULL, _IONBF, 0); /* poll does not see what a buffer holds */
  setvbuf(stdout, NULL, _IOLBF, 0);

  hearsay_node* node;
  hearsay_object *said, *lines;
  hearsay_watch* watch;
  char* json;
  check(hearsay_node_open(argv[2], &node));
  check(hearsay_open(node, HEARSAY_MAP, "said", &said));
  check(hearsay_open(node, HEARSAY_COUNTER, "lines", &lines));
  check(hearsay_watch_object(said, &watch));
  check(hearsay_node_info(node, "self", &json));
  puts(json);
  hearsay_free(json);

  struct pollfd ready[] = {{.fd = 0, .events = POLLIN}, {.fd = hearsay_watch_fd(watch), .events = POLLIN}};
  for (char line[1024]; poll(ready, 2, -1) > 0 || errno == EINTR;) {
    if (ready[1].revents != 0 && hearsay_watch_next(watch, 0, &json) == HEARSAY_OK) {
      hearsay_free(json); /* it names the keys that have changed, but this program shows all */
      show(said);
    }
    if (ready[0].revents == 0) continue;
    if (fgets(line, sizeof line, stdin) == NULL) break;
    check(hearsay_counter_add(lines, 1, NULL));
    check(hearsay_map_put(said, argv[1], HEARSAY_STRLEN, line, strcspn(line, "\n"), 0));
  }

  int64_t total;
  check(hearsay_counter_get(lines, &total));
  printf("%" PRId64 " lines in all\n", total);
  check(hearsay_node_leave(node));
  hearsay_watch_close(watch);
  hearsay_close(lines);
  hearsay_close(said);
  hearsay_node_close(node);
  return 0;
}

/* SPDX-License-Identifier: BSL-1.0 */
/** @file
 * The C interface of hearsay (C99). docs/guide/c.md is its manual.
 *
 *     hearsay_node* node;
 *     hearsay_object* visits;
 *     if (hearsay_node_open("{\"seeds\": [\"tcp://127.0.0.1:7400\"]}", &node)) puts(hearsay_error());
 *     hearsay_open(node, HEARSAY_COUNTER, "visits", &visits);
 *     hearsay_counter_add(visits, 5, NULL);
 *
 * **Ownership.** There are three kinds of handles, each with its `close`. Close them in any order. No
 * function keeps a pointer that you pass. Results are copies: pass each to hearsay_free.
 *
 * **Errors.** A function that returns another status than HEARSAY_OK has changed no object, and has set its
 * results to null or 0. hearsay_error has the reason. Null pointers and objects of the wrong kind are errors,
 * not crashes. Closing, stopping or freeing null does nothing.
 *
 * **Threads.** Any thread may call any function, except with a handle that is being closed. The library never
 * calls your code.
 *
 * **Strings.** Keys, elements and values are any bytes, given as a pointer and a size. All other strings end
 * with a zero. In JSON results, a byte that is not UTF-8 is written as one of `\udc80` to `\udcff`.
 */
#ifndef HEARSAY_H
#define HEARSAY_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/** @name Constants
 *  @{ */

/** Rises whenever a release adds a function, a number, an option or a member of a JSON result.
 *  No release removes or changes one. */
#define HEARSAY_ABI 4

/** As a size: the bytes end before the first zero. */
#define HEARSAY_STRLEN SIZE_MAX
/** As a timeout: no limit. */
#define HEARSAY_FOREVER (-1)
/** As a position: the end of a text. */
#define HEARSAY_END INT64_MAX
/** As a number of copies: more than half of the members. */
#define HEARSAY_MAJORITY 0

/** @} */

/** @name Handles
 *  @{ */

typedef struct hearsay_node hearsay_node;     /**< a member of a cluster */
typedef struct hearsay_object hearsay_object; /**< a replicated object */
typedef struct hearsay_watch hearsay_watch;   /**< a stream of changes, events or log lines */

/** @} */

/** @name Statuses
 *  @{ */

/** The result of a call. */
typedef int32_t hearsay_status;
enum {
  HEARSAY_OK = 0,          /**< the call has succeeded */
  HEARSAY_NOT_FOUND = 1,   /**< the key, element, path or item is not there */
  HEARSAY_TIMEOUT = 2,     /**< a wait has ended without its result */
  HEARSAY_INVALID = 3,     /**< an argument or option is wrong */
  HEARSAY_WRONG_KIND = 4,  /**< the function is not for this kind of object */
  HEARSAY_TOO_LONG = 5,    /**< a key, a value or the number of objects exceeds its limit */
  HEARSAY_OVERFLOW = 6,    /**< a count does not fit into 64 bits */
  HEARSAY_UNAVAILABLE = 7, /**< the node lacks an option that the function needs */
  HEARSAY_STORAGE = 8,     /**< the data folder does not work */
  HEARSAY_SYSTEM = 9,      /**< a port, a file or another resource of the system cannot be used */
  HEARSAY_STOPPED = 10,    /**< the node or the watch has stopped */
  HEARSAY_FORKED = 11,     /**< the handle belongs to the parent of this process */
  HEARSAY_NO_MEMORY = 12,  /**< an allocation has failed */
  HEARSAY_FAILED = 13,     /**< anything else */
  HEARSAY_FORBIDDEN = 14   /**< the node may only read its space, or that was deleted */
};

/** @} */

/** @name Kinds
 *  @{ */

/** The kind of an object; see docs/guide/kinds.md. */
typedef int32_t hearsay_kind;
enum {
  HEARSAY_COUNTER = 1,      /**< a number that goes up and down */
  HEARSAY_COUNTERS = 2,     /**< counters by key, each with an optional TTL */
  HEARSAY_SET = 3,          /**< a set of strings */
  HEARSAY_MAP = 4,          /**< strings by key; the last write wins */
  HEARSAY_TEXT = 5,         /**< a text that several people edit */
  HEARSAY_EXPIRING_MAP = 6, /**< strings by key, each with an optional TTL */
  HEARSAY_DOCUMENT = 7,     /**< any JSON value */
  HEARSAY_TREE = 8,         /**< JSON values with ordered children */
  HEARSAY_BYTES_MAP = 9     /**< an expiring map whose values can have 8 MiB; see docs/guide/c.md */
};

/** @} */

/** @name Entries
 *  @{ */

/** An entry of a set, of counters or of a map. */
typedef struct hearsay_entry {
  const char* key;   /**< the key, or the element of a set */
  size_t key_size;   /**< the size of the key in bytes */
  const char* value; /**< the value in a map; otherwise empty */
  size_t value_size; /**< the size of the value in bytes */
  int64_t count;     /**< the count in counters; otherwise 0 */
} hearsay_entry;

/** @} */

/** @name The library
 *  @{ */

/** HEARSAY_ABI of the library that is loaded. */
int32_t hearsay_abi(void);
/** The version of the library, such as "0.3.0". Do not free it. */
const char* hearsay_version(void);
/** Why the last failed call of this thread has failed. Valid until the next one fails. Do not free it. */
const char* hearsay_error(void);
/** Frees a result. Does nothing for null. */
void hearsay_free(void* result);
/** Creates a random secret for the option "secret". */
hearsay_status hearsay_new_secret(char** secret);
/** With 0, these calls of this thread return HEARSAY_TIMEOUT in place of waiting for another thread:
 *  hearsay_counter_get, hearsay_counters_get, hearsay_map_get, hearsay_map_versions, hearsay_map_ttl,
 *  hearsay_size and hearsay_contains. An event loop can then repeat the call elsewhere. The default is 1. */
void hearsay_let_reads_wait(int32_t wait);

/** @} */

/** @name Nodes
 *  @{ */

/** Starts a node. The options are a JSON object, or null for the defaults. An unknown option is an error.
 *  docs/guide/c.md describes them. */
hearsay_status hearsay_node_open(const char* options, hearsay_node** node);
/** Hands the last updates over to other members, tells them that this node leaves, and stops it. Returns
 *  HEARSAY_TIMEOUT if no member has confirmed these updates; the node has stopped then, too. */
hearsay_status hearsay_node_leave(hearsay_node* node);
/** Removes the dead member with this name on all nodes, so that majorities no longer count it. Returns
 *  HEARSAY_INVALID if it is unknown or alive. */
hearsay_status hearsay_node_forget(hearsay_node* node, const char* name);
/** Stops the node, and ends all waits for it. Its objects can still be read, but no longer changed. */
void hearsay_node_stop(hearsay_node* node);
/** Stops the node and frees the handle. A running node without data_dir also tells the other members that it
 *  has left. Does nothing for null. */
void hearsay_node_close(hearsay_node* node);

/** Describes the node as JSON. The topics are:
 *  - "self": `id`, `endpoint`, `online` and `seeds`.
 *  - "members": an array with `id`, `name`, `endpoint`, `status` and `tags` of each live member.
 *  - "objects": an array with `name`, `type` and `kind` of each object. The kind is null if only C++ can open
 *    it.
 *  - "health": an array with `about`, `name` and `text` of each current problem.
 *  - "status": see docs/operating/monitoring.md. The call waits up to 250 ms for other members.
 *  - "stats": `peers`, `objects`, `log_bytes`, `frames_sent`, `bytes_sent`, `frames_received` and
 *    `bytes_received`.
 *  - "worker": the options for a child process, with the secret. Null if the node has "key_dir", or if it
 *    cannot be reached and has no seeds. Never null with "shared_dir" or "server". */
hearsay_status hearsay_node_info(hearsay_node* node, const char* topic, char** json);
/** Contacts another node as if it were a seed. */
hearsay_status hearsay_node_add_peer(hearsay_node* node, const char* endpoint);
/** Takes the node off the network (0), or back to it. */
hearsay_status hearsay_node_set_online(hearsay_node* node, int32_t online);
/** Replaces the tags that the other members see by those of a JSON object with strings. */
hearsay_status hearsay_node_set_tags(hearsay_node* node, const char* json);
/** Gives the client of a space its next token, in place of the option "token". Null reports that there is
 * none at the moment; the node then asks again later. */
hearsay_status hearsay_node_set_token(hearsay_node* node, const char* token);
/** Erases all objects with this name on every node. Their handles stay valid. */
hearsay_status hearsay_node_erase(hearsay_node* node, const char* name);
/** Waits until `copies` members, this one included, have the updates that this node has made so far. A member
 *  with a data folder counts when they are on its disk. With "shared_dir", the folder is one member, and the
 *  call also waits until all its processes show the updates.
 *
 *  Returns HEARSAY_STORAGE once if another node has erased or restored an object without having seen an
 *  update. The message then begins with "erased: " and names the object, and the folder still works.
 *  Without this call, hearsay_node_leave returns HEARSAY_TIMEOUT instead. */
hearsay_status hearsay_node_sync(hearsay_node* node, size_t copies, int64_t timeout_ms);
/** Waits until this node has the data of a peer that has caught up itself. That peer can lack the latest
 *  writes of others. Gives up when nothing arrives for `quiet_ms`. */
hearsay_status hearsay_node_catch_up(hearsay_node* node, int64_t quiet_ms, int64_t timeout_ms);
/** Writes all objects to a new file. Needs the option "data_dir" or "shared_dir". */
hearsay_status hearsay_node_export(hearsay_node* node, const char* file);
/** Merges the objects of a file that hearsay_node_export has written. */
hearsay_status hearsay_node_import(hearsay_node* node, const char* file);
/** Puts the objects with this name back as they are in such a file, on all nodes. Null stands for all names
 *  in the file. */
hearsay_status hearsay_node_restore(hearsay_node* node, const char* file, const char* name);

/** @} */

/** @name Objects of every kind
 *  @{ */

/** Opens the object with this kind and name, and creates it if there is none. */
hearsay_status hearsay_open(hearsay_node* node, hearsay_kind kind, const char* name, hearsay_object** object);
/** Frees the handle. The object stays. Does nothing for null. */
void hearsay_close(hearsay_object* object);
/** The content: a number for a counter, a string for a text, an array for a set or a tree, any value for a
 *  document, and otherwise an object. */
hearsay_status hearsay_to_json(hearsay_object* object, char** json);

/** @} */

/** @name Counters
 *  @{ */

/** Adds a positive or negative amount. `total` gets the new value, unless it is null. */
hearsay_status hearsay_counter_add(hearsay_object* counter, int64_t amount, int64_t* total);
/** The sum of all that has been added on any node, as far as this one knows. */
hearsay_status hearsay_counter_get(hearsay_object* counter, int64_t* total);
/** Like hearsay_counter_add, under a key. A `ttl_ms` above 0 counts only if the key is new. */
hearsay_status hearsay_counters_add(hearsay_object* counters, const char* key, size_t key_size,
                                    int64_t amount, int64_t ttl_ms, int64_t* total);
/** Reads the count of a key. Returns HEARSAY_NOT_FOUND if the key is not there. */
hearsay_status hearsay_counters_get(hearsay_object* counters, const char* key, size_t key_size,
                                    int64_t* total);

/** @} */

/** @name Sets and maps
 *  "map" stands for HEARSAY_MAP, HEARSAY_EXPIRING_MAP and HEARSAY_BYTES_MAP.
 *  @{ */

/** Adds an element. */
hearsay_status hearsay_set_add(hearsay_object* set, const char* element, size_t element_size);
/** Sets a value. With a `ttl_ms` of 0, it stays. HEARSAY_MAP takes no other. */
hearsay_status hearsay_map_put(hearsay_object* map, const char* key, size_t key_size, const char* value,
                               size_t value_size, int64_t ttl_ms);
/** Copies a value, and puts a zero after it. `value_size` may be null. */
hearsay_status hearsay_map_get(hearsay_object* map, const char* key, size_t key_size, char** value,
                               size_t* value_size);
/** Like hearsay_map_get, and removes the key. Another node can take the same value at the same time. */
hearsay_status hearsay_map_take(hearsay_object* map, const char* key, size_t key_size, char** value,
                                size_t* value_size);
/** Like hearsay_map_put, unless the key has a value. Then copies the value that it has, like hearsay_map_get.
 *  Another node can put a value at the same time. */
hearsay_status hearsay_map_get_or_put(hearsay_object* map, const char* key, size_t key_size,
                                      const char* fresh, size_t fresh_size, int64_t ttl_ms, char** value,
                                      size_t* value_size);
/** Copies the values of a key as hearsay_entries does: the one that counts, and then those of concurrent
 *  writes that have lost. A key that is not there has none. Not for HEARSAY_MAP. */
hearsay_status hearsay_map_versions(hearsay_object* map, const char* key, size_t key_size,
                                    hearsay_entry** versions, size_t* count);
/** Like hearsay_map_put, if the key still has the values of these versions. Otherwise returns
 *  HEARSAY_NOT_FOUND. Another node can write at the same time. Not for HEARSAY_MAP. */
hearsay_status hearsay_map_put_if(hearsay_object* map, const char* key, size_t key_size, const char* value,
                                  size_t value_size, int64_t ttl_ms, const hearsay_entry* versions,
                                  size_t count);
/** The time that is left for a key, or 0 if it stays. Not for HEARSAY_MAP. */
hearsay_status hearsay_map_ttl(hearsay_object* map, const char* key, size_t key_size, int64_t* ttl_ms);
/** Writes the value of a key again, with another TTL. Not for HEARSAY_MAP. */
hearsay_status hearsay_map_touch(hearsay_object* map, const char* key, size_t key_size, int64_t ttl_ms);
/** If a HEARSAY_BYTES_MAP exceeds one of these limits, removes the keys that were written longest ago, until
 * it is a tenth below both. An entry counts as its key, its value and 200 bytes. Looks at all entries.
 *  `removed` gets the number of these keys, unless it is null. */
hearsay_status hearsay_map_trim(hearsay_object* map, size_t max_keys, size_t max_bytes, size_t* removed);
/** Like hearsay_map_trim, for a cache, in which a flood of pages must not displace sessions or locks. It
 *  groups the entries by size and TTL, and removes the oldest ones of the groups that take the most room.
 *  Large entries weigh more. */
hearsay_status hearsay_map_evict(hearsay_object* map, size_t max_keys, size_t max_bytes, size_t* removed);
/** Removes the keys of these entries that are in a set, and adds the others, in one update. */
hearsay_status hearsay_set_toggle(hearsay_object* set, const hearsay_entry* entries, size_t count);
/** Writes entries to a set or a map in one update, of which every node sees all or nothing. An entry whose
 *  value is null removes its key. `ttl_ms` is that of hearsay_map_put. */
hearsay_status hearsay_write_all(hearsay_object* object, const hearsay_entry* entries, size_t count,
                                 int64_t ttl_ms);

/** @} */

/** @name Sets, maps and counters by key
 *  @{ */

/** The number of keys or elements. Also the number of characters of a text. */
hearsay_status hearsay_size(hearsay_object* object, size_t* size);
/** Returns HEARSAY_OK if the key or element is there, and otherwise HEARSAY_NOT_FOUND. */
hearsay_status hearsay_contains(hearsay_object* object, const char* key, size_t key_size);
/** Removes a key or an element. Returns HEARSAY_NOT_FOUND if it is not there. */
hearsay_status hearsay_remove(hearsay_object* object, const char* key, size_t key_size);
/** Removes all keys or elements that this node knows, in one update. */
hearsay_status hearsay_clear(hearsay_object* object);
/** Copies all entries, in the order of their keys. Each key and value has a zero after it. One call of
 *  hearsay_free frees them all. */
hearsay_status hearsay_entries(hearsay_object* object, hearsay_entry** entries, size_t* count);

/** @} */

/** @name Texts
 *  They are UTF-8, and positions count Unicode code points. A negative position counts from the end. Since
 *  other nodes can shorten a text at any time, a position beyond it stands for its beginning or end.
 *  @{ */

/** Copies the characters from `begin` up to `end`, and puts a zero after them. `size` may be null. */
hearsay_status hearsay_text_get(hearsay_object* text, int64_t begin, int64_t end, char** characters,
                                size_t* size);
/** Replaces the characters from `begin` up to `end`. */
hearsay_status hearsay_text_splice(hearsay_object* text, int64_t begin, int64_t end, const char* characters,
                                   size_t size);

/** @} */

/** @name Documents and trees
 *  These functions also serve the marks and versions of texts. docs/guide/kinds.md lists the operations and
 *  the questions.
 *  @{ */

/** Carries out an operation such as {"do": "set", "path": "/shop/price", "value": 1.5}. `outcome` gets
 *  {"existed": ..., "value": ...}, unless it is null. */
hearsay_status hearsay_apply(hearsay_object* object, const char* operation, char** outcome);
/** The operation "set" with "keep" of a document, in half the time of hearsay_apply. `value` is JSON. */
hearsay_status hearsay_document_set(hearsay_object* document, const char* path, size_t path_size,
                                    const char* value);
/** The operation "insert" of a document, in half the time of hearsay_apply. `value` is JSON. */
hearsay_status hearsay_document_insert(hearsay_object* document, const char* path, size_t path_size,
                                       const char* value);
/** Answers a question such as {"ask": "value", "path": "/shop"} with JSON. */
hearsay_status hearsay_query(hearsay_object* object, const char* question, char** answer);

/** @} */

/** @name Watches
 *  @{ */

/** Watches an object. Each item is like {"all": false, "values": {"ann": 2, "bob": null}}, where null means
 *  that the key is gone. If "all" is true, as in the first item, the keys that are not listed are gone, too.
 *  A counter, a text and a tree have the one key "value". A document has a JSON Patch as "patch" in the place
 * of "values". Changes merge while they wait. The first item arrives a moment later. */
hearsay_status hearsay_watch_object(hearsay_object* object, hearsay_watch** watch);
/** Like hearsay_watch_object for a tree, with only the items that have changed. Their ids are the keys, and
 *  each value is like {"parent": "root", "order": "80...", "value": {}}. Siblings ascend by their "order". */
hearsay_status hearsay_watch_items(hearsay_object* tree, hearsay_watch** watch);
/** Watches the events of a node from now on. Each item has "kind", "peer", "name" and "text"; see
 *  docs/operating/events.md. */
hearsay_status hearsay_watch_events(hearsay_node* node, hearsay_watch** watch);
/** Takes the log of a node with the option "log": "watch", from its start. Each item has "text", and "info"
 * if it reports no problem. A node has one such watch. */
hearsay_status hearsay_watch_log(hearsay_node* node, hearsay_watch** watch);
/** Takes the requests of a node with the option "token": "watch". An item appears before the node first
 *  connects, and before each token expires. Answer it with hearsay_node_set_token. A node has one such watch.
 */
hearsay_status hearsay_watch_tokens(hearsay_node* node, hearsay_watch** watch);
/** A descriptor for poll or any event loop. It is readable while an item waits, and after the watch has
 *  stopped. Do not read or close it. Returns -1 for null, and in a child process. */
int hearsay_watch_fd(hearsay_watch* watch);
/** Takes the next item. Returns HEARSAY_TIMEOUT if there is none in time, and HEARSAY_STOPPED if the watch or
 *  its node has stopped and no item is left. */
hearsay_status hearsay_watch_next(hearsay_watch* watch, int64_t timeout_ms, char** json);
/** Stops a watch, which wakes the threads that wait for it. */
void hearsay_watch_stop(hearsay_watch* watch);
/** Frees the handle and closes its descriptor. Does nothing for null. */
void hearsay_watch_close(hearsay_watch* watch);

/** @} */

#ifdef __cplusplus
}
#endif
#endif

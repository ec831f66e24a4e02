// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/repair.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/type_name.hpp>
#include <hearsay/document/detail/path_store.hpp>
#include <hearsay/document/json_kind.hpp>
#include <hearsay/document/json_path.hpp>

namespace hearsay {

/// The readable part of a document. All functions throw std::invalid_argument for a path that is no JSON
/// Pointer. A path costs O(1) for each key or id, and O(log n) for each index. Below, n is the number of
/// values.
class document_contents {
 public:
  /// The type of values and patches.
  using json = nlohmann::json;

  /// A copy of the value at a path, as plain JSON. An empty document is `{}`. Throws std::out_of_range if
  /// nothing is at the path. Takes time proportional to the result.
  json get(const json_path& path = {}) const;
  /// The whole value.
  json value() const { return get(); }
  /// The same as `get`, but nothing if nothing is at the path.
  std::optional<json> find(const json_path& path) const;
  /// Whether something is at a path.
  bool contains(const json_path& path) const { return kind(path) != json_kind::absent; }
  /// The same as `get`, with `as_text`, `as_counter` and `as_atom` around such values. `set` makes an equal
  /// value of the same kinds from it.
  json copy(const json_path& path = {}) const;

  /// Returns the kind of the value at a path. Every part of an atom has the kind `scalar`.
  json_kind kind(const json_path& path = {}) const;
  /// The number of keys of a map, of elements of a list, or of characters of a text. Throws like `get`, and
  /// std::invalid_argument for another kind.
  std::size_t size(const json_path& path = {}) const;
  /// The keys of a map in ascending order. Throws like `size`.
  std::vector<std::string> keys(const json_path& path = {}) const;
  /// The values that were written to a path concurrently with the one that shows, and have lost. The next
  /// `set` or `erase` removes them. Throws like `get`.
  std::vector<json> conflicts(const json_path& path) const;
  /// The stable paths of the *remnants* at or below a path. A remnant is a map that somebody has erased, and
  /// that still shows with only the keys of a concurrent write: a map of records, or a record that version
  /// 0.4 has left. Throws like `get`. O(n).
  std::vector<json_path> remnants(const json_path& path = {}) const;
  /// The index of an element, whose path may have ids. Throws like `get`, and std::invalid_argument for a
  /// key.
  std::size_t index(const json_path& element) const;
  /// The ids of the elements of a list, for `json_path`. Throws like `size`.
  std::vector<dot> ids(const json_path& list) const;
  /// The path with the id of each element instead of its index. It leads to the same value on every replica,
  /// whatever is inserted, moved or erased around it. Throws like `get`.
  json_path stable(const json_path& path) const;

  /// Prints the value as JSON.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  friend detail::causal_access;

  detail::path_store store_;

 private:
  std::string printed() const;
};

/// Any JSON value, whose maps, lists, texts and counters merge at every depth. A local change does to the
/// value exactly what it does to plain JSON.
///
///     hearsay::replica alice, bob;
///     hearsay::document here, there;
///     here.set(alice, "/shop", {{"price", 1.5}});
///     there.set(bob, "/shop", {{"open", true}});
///     here.merge(there);  // here.get("/shop") is {"open": true, "price": 1.5}
///
/// A map, list, text or counter is named by its path, so two that are created at once become one. Of
/// concurrent scalars the latest one shows. An erase wins against concurrent changes of a record, and a `set`
/// of a key wins against its erase. docs/guide/documents.md has all rules. The document keeps no history, and
/// is a causal type: it can be a value of an or_map, a list or a tree, or a field of a record.
///
/// **Limits.** A path has at most 128 steps and 16 KiB. A string has at most 8 MiB, and an atom 64 KiB; a
/// text can be longer.
///
/// **Errors.** Mutators return the delta. They throw std::out_of_range if a path leads nowhere,
/// std::length_error beyond a limit, and std::invalid_argument for a value of the wrong kind, NaN, infinity
/// or a string that is not UTF-8. Nothing has changed then. After std::bad_alloc, a part of a small change
/// may be there.
class document : public causal<document, document_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = document;

  /// Replaces the value at a path, or adds a key. Missing parents become maps. The last step "-" appends to a
  /// list, and creates it if it is missing.
  ///
  /// The elements, texts and counters that are in both values stay, with what others do to them meanwhile.
  /// All scalars outside of lists are written again, so that of two concurrent values one wins as a whole. A
  /// plain value replaces a text or a counter only at `path` itself. Takes time proportional to the old and
  /// the new value.
  document set(replica& by, const json_path& path, const json& value);
  /// The same for a program that has read the value `before`, or null if there was none. What others have
  /// added to its maps, lists, texts and counters since then stays.
  document set(replica& by, const json_path& path, const json& before, const json& value);
  /// Like `set`, but writes only what differs, and every text, counter and atom keeps its kind. Use it to
  /// save the whole state of a program.
  document assign(replica& by, const json_path& path, const json& value);
  /// Makes the changes that lead from `before` to `value`. They merge with what has arrived since that
  /// copy was read. Changes of an erased element, or of an erased record below `path`, are dropped.
  document assign(replica& by, const json_path& path, const json& before, const json& value);
  /// Sets a value only if nothing is at the path, and so that every other write to it wins, also an earlier
  /// one that has not arrived yet. Equal defaults count once. Within an or_map whose keys are no strings or
  /// numbers, the value cannot have a list, a text or a counter with content.
  document set_default(replica& by, const json_path& path, const json& value);
  /// Inserts an element into a list. The last step of the path is its index, or "-" for the end.
  document insert(replica& by, const json_path& path, const json& value);
  /// Erases a key or an element. Does nothing if it is not there. The empty path erases everything.
  document erase(replica& by, const json_path& path);
  /// Moves an element within its list, where it then has the index `to`. Concurrent changes of it stay.
  document move(replica& by, const json_path& element, std::size_t to);
  /// Moves as few elements as possible, so that the one with the index `order[i]` gets the index i. Throws
  /// std::invalid_argument unless `order` has each index once.
  document reorder(replica& by, const json_path& list, const std::vector<std::size_t>& order);
  /// Replaces `count` characters of a text, from a position on. Positions count Unicode code points.
  document splice(replica& by, const json_path& path, std::size_t position, std::size_t count,
                  std::string_view characters);
  /// Adds a positive or negative amount to a counter, and creates it if nothing is at the path. Throws
  /// std::overflow_error if it would leave the range of std::int64_t. If concurrent changes take it there, it
  /// reads as a double.
  document increment(replica& by, const json_path& path, std::int64_t amount = 1);
  /// Applies a JSON Patch (RFC 6902): all of it, or nothing. A `test` that fails throws
  /// std::invalid_argument. Texts and counters keep their kind. A `move` within one list is that of `move`;
  /// any other one erases the value and writes a copy.
  document patch(replica& by, const json& operations);

  /// Merges a delta, and returns the JSON Patch from the old value to the new one. It has the operations
  /// `add`, `remove`, `replace` and `move`. A text that has changed is replaced as a whole. O(log n) for each
  /// step of each leaf in the delta, plus the size of the result.
  json apply(const document& delta);
  /// The JSON Patch that replaces any value by this one.
  json whole_patch() const;

  /// @name See hearsay::detail::repairing
  /// @{
  /// Whether a part gives cause for a rescue.
  bool may_need_rescue(const document& part) const {
    return store_.may_need_rescue(part.store_, part.context_);
  }
  /// Copies the lists, texts and counters that a `set` has kept, and a concurrent erase destroys.
  document rescue(const document& delta) const;
  /// Hides the defaults that have lost, and removes such long strings.
  document resolve(const causal_context& arrived) const;
  /// Whether the state has changes of a record without that record. O(n).
  bool has_partial_records() const;
  /// @}
};

template <>
struct name_of<document> {
  static std::string get() { return "document"; }
};

}  // namespace hearsay

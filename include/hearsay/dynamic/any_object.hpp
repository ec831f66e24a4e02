// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <concepts>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include <hearsay/common.hpp>
#include <hearsay/crdt/tree.hpp>
#include <hearsay/document.hpp>
#include <hearsay/dynamic/kind.hpp>
#include <hearsay/node/node.hpp>

namespace hearsay {

namespace detail {

/// The alternatives have the order of `kind`.
using any_handle = std::variant<shared<common::counter>, shared<common::counters>, shared<common::set>,
                                shared<common::map>, shared<common::text>, shared<common::expiring_map>,
                                shared<document>, shared<tree<document>>>;

}  // namespace detail

/// A handle to an object whose kind is known only at run time. It is read and changed as JSON.
///
///     hearsay::any_object hits(node, hearsay::kind::counters, "hits");
///     hits.apply({{"do", "add"}, {"key", "ann"}, {"by", 2}});
///     hits.value();  // {"ann": 2}
///
/// Copies refer to the same object, and any number of threads may use them, as with `shared`. Keys, elements
/// and the values of maps may be any bytes. `json::dump` throws for those that are not UTF-8, unless it gets
/// another `error_handler_t`.
class any_object {
 public:
  /// The type of values, operations and news.
  using json = nlohmann::json;

  /// What an operation has found and left under its key, at the moment of the change.
  struct outcome {
    bool existed = false;  ///< whether the key was there before; always true for a counter and a text
    json value{};          ///< what `at` returns for the key afterwards; the new count; null for a text
  };

  /// Opens the object with this kind and name, and creates it if there is none. Throws like `node::open`.
  any_object(node& of, kind type, const std::string& name);
  /// Refers to an object that is open already. `T` is the type of a `kind`.
  template <class T>
  requires std::constructible_from<detail::any_handle, shared<T>>
  explicit any_object(shared<T> typed) : handle_(std::move(typed)) {}

  /// Whether a node knows an object with this kind and name. Opens nothing.
  static bool exists(const node& in, kind type, const std::string& name);

  /// The kind of the object.
  kind type() const noexcept { return static_cast<kind>(handle_.index()); }
  /// The name of the object.
  const std::string& name() const;
  /// The typed handle: `note.as<hearsay::common::text>()`. Throws `std::invalid_argument` if the object has
  /// another kind.
  template <class T>
  shared<T> as() const {
    require(static_cast<kind>(index_of<shared<T>>()));
    return std::get<shared<T>>(handle_);
  }

  /// Calls `use` with the typed handle, a `shared<T>&`, and returns its result.
  template <class Use>
  decltype(auto) visit(Use&& use) {
    return std::visit(std::forward<Use>(use), handle_);
  }
  /// The same with a `const` handle.
  template <class Use>
  decltype(auto) visit(Use&& use) const {
    return std::visit(std::forward<Use>(use), handle_);
  }

  /// A copy of the content: a number for a counter, a string for a text, an ascending array for a set, and
  /// an object for the other kinds with keys. A tree is an array of `{"id", "parent", "value"}`, with each
  /// item before its children. Throws `std::overflow_error` if concurrent changes took a count out of 64
  /// bits.
  json value() const;
  /// The value under a key, or null if there is none. It is true for an element of a set. A counter, a
  /// text and a tree have the one key "value". The keys of a document are JSON Pointers. Throws like `value`.
  json at(std::string_view key) const;
  /// Whether the object holds no trace of any write. One whose keys were all removed still does.
  bool is_bottom() const;

  /// Carries out one operation:
  ///
  /// | kind | operation |
  /// |---|---|
  /// | counter | `{"do": "add", "by": -2}` |
  /// | counters | `{"do": "add", "key": "ann", "by": 2}` |
  /// | set | `{"do": "set", "key": "ann", "value": true}` |
  /// | map, expiring_map | `{"do": "set", "key": "ann", "value": "away"}` |
  /// | these four with keys | `{"do": "set", "key": "ann", "value": null}` removes the key |
  /// | text | `{"do": "append", "text": "!"}` |
  /// | text | `{"do": "replace", "at": 4, "count": 3, "text": "cat"}`, in Unicode code points |
  /// | text | `{"do": "restore", "version": ...}`, with an answer to the question "snapshot" |
  ///
  /// Counters and an expiring_map also take a `"lifetime"` of at least 1, in milliseconds. Each write to an
  /// expiring_map replaces the lifetime of its key. Under a key of counters, only the first one counts.
  ///
  /// Throws `std::invalid_argument` for any other operation, also for one with further members. Throws
  /// `std::length_error` for a key or value that is too long, `std::overflow_error` if a count would not fit
  /// into 64 bits, and what `shared::update` throws. Nothing has changed after an exception.
  ///
  /// docs/guide/kinds.md lists the operations of a document and of a tree. They throw `std::out_of_range` for
  /// a path, an item or a position that is not there.
  outcome apply(const json& operation) const;
  /// Reads a part of a document or a tree: `plan.query({{"ask", "keys"}, {"path", "/shop"}})`. A text answers
  /// "marks", "snapshot" and "difference". The same page lists the questions. Throws like `apply`.
  json query(const json& question) const;

  /// Keeps a listener informed: calls `listen({"all": false, "values": {"ann": 2, "bob": null}})`.
  ///
  /// `values` has what `at` returns for the keys that have changed for any reason, updates on this node and
  /// lifetimes included. If `all` is true, it has all keys, and the listener has to drop the others. That is
  /// so in the first call, and in each call for a counter, a text or a tree. A counter beyond 64 bits has a
  /// string such as "over 9223372036854775807"; such a key of counters is left out. For a document, `patch`
  /// has a JSON Patch in the place of `values`; see `shared::on_patch`. The listener runs like one of
  /// `shared::watch`.
  [[nodiscard]] subscription watch(std::function<void(const json& news)> listen) const;
  /// The same for a tree, with only the items that have changed. Their ids are the keys, and each value is
  /// `{"parent", "order", "value"}`. Siblings ascend by the string "order". This includes the items in the
  /// trash. The subscription keeps a copy of the tree. Throws `std::invalid_argument` for another kind.
  [[nodiscard]] subscription watch_items(std::function<void(const json& news)> listen) const;
  /// Calls `listen()` after changes, those on this node included, and makes no JSON for that.
  [[nodiscard]] subscription on_change(std::function<void()> listen) const;

 private:
  template <class Handle, std::size_t I = 0>
  static constexpr std::size_t index_of() {
    if constexpr (std::same_as<Handle, std::variant_alternative_t<I, detail::any_handle>>) {
      return I;
    } else {
      return index_of<Handle, I + 1>();
    }
  }
  void require(kind wanted) const;

  detail::any_handle handle_;
};

/// Returns options with which a node merges every object of a `kind` that it learns of, whether the program
/// opens it or not. Such an object then takes the memory of its content, however often it is updated.
///
///     hearsay::node store(hearsay::merge_all_kinds({.name = "store", .data_dir = "data"}));
[[nodiscard]] node_options merge_all_kinds(node_options options);

}  // namespace hearsay

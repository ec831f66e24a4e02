// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/dynamic.hpp>
#include <hearsay/node.hpp>

#include "common/system.hpp"
#include "protocol.hpp"

namespace program {

/// The objects of an agent. Each name has one of each `hearsay::kind`, which is opened when a command first
/// uses it. Reading a name that does not exist opens nothing. Any thread may call.
class data {
 public:
  explicit data(hearsay::node& node) : node_(node) {}

  /// @name Commands. Each throws what `any_object` throws.
  /// @{

  /// Carries out a command that changes an object. A `put` with a lifetime writes to the expiring map, and
  /// throws `std::invalid_argument` if `get` would find the key in the other map instead.
  reply write(const request& wanted);
  /// Returns whether the set has the element.
  bool has(const std::string& name, const std::string& element);
  /// The value at a path of the document, as JSON. Nothing if it is not there, or the key is no path.
  std::optional<std::string> part(const std::string& name, const std::string& key);
  /// The items in the trash of the tree, as JSON. Nothing if there is no tree.
  std::optional<std::string> trash(const std::string& name);
  /// The value in the map, or else in the expiring map.
  std::optional<std::string> get(const std::string& name, const std::string& key);
  std::optional<std::int64_t> count(const std::string& name, const std::string& key);
  /// Returns the objects of a name. One that cannot be read does not hide the others; see `reply::text`. With
  /// `watched`, opens them even if they do not exist, so that a watcher learns of their first change.
  reply get(const std::string& name, bool watched = false);
  /// Erases the objects of a name on every node. Returns whether there were any.
  bool drop(const std::string& name);
  /// All objects with content that this node knows, of any type, in the order of their names.
  std::vector<name_row> names() const;
  /// @}

  /// If a name has only objects of types that are no kind, a message that says so. Otherwise empty.
  std::string other_types(const std::string& name);

  /// Takes the event that another node has erased the objects of a name.
  void dropped(const std::string& name);

  /// Has a descriptor that becomes readable when an object of a name changes.
  class watcher {
   public:
    watcher(data& all, const std::string& name);
    watcher(const watcher&) = delete;
    watcher& operator=(const watcher&) = delete;
    ~watcher();

    int get() const { return event_.get(); }
    /// Makes the descriptor unreadable until the next change.
    void clear();

   private:
    void subscribe();

    data& all_;
    wakeup event_;
    std::multimap<std::string, const wakeup*>::iterator place_;
    // An object with a listener copies each update, so only a watcher has them.
    std::map<hearsay::kind, hearsay::subscription> changes_;
  };

 private:
  using kind = hearsay::kind;

  hearsay::any_object open(kind type, const std::string& name);
  bool exists(kind type, const std::string& name) const;
  /// Null if there is no such object or key.
  nlohmann::json at(kind type, const std::string& name, const std::string& key);
  /// Returns whether the key was there.
  bool remove(kind type, const std::string& name, const std::string& key);
  /// Erases the values and the counter under a key, and the value at this path of the document. Returns
  /// whether there were any.
  bool erase(const std::string& name, const std::string& key);
  /// The kind that a command writes to, and the argument for `any_object::apply`.
  std::pair<kind, nlohmann::json> operation_of(const request& wanted);
  /// Whether a key is a path, and the name has a document.
  bool is_in_document(const std::string& name, const std::string& key);
  void wake(const std::string& name);

  hearsay::node& node_;
  std::mutex watching_;
  std::multimap<std::string, const wakeup*> watchers_;
  std::mutex opening_;
  std::map<std::string, std::map<kind, hearsay::any_object>> open_;
};

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/dynamic/kind.hpp>
#include <hearsay/node.hpp>

#include "object.hpp"

namespace web {

/// Names an object. Objects of the program's own types have no kind.
struct address {
  std::string name;
  std::optional<hearsay::kind> kind{};

  friend auto operator<=>(const address&, const address&) = default;
};

/// Finds the objects that pages name: those that the program has shared, those that it makes on demand, and
/// those that pages open in the node. All functions but `on_demand` are thread-safe.
class catalog {
 public:
  using maker = std::function<std::shared_ptr<object>(const std::string& name)>;
  /// As in `pages_options`.
  struct limits {
    std::size_t made = 0, documents = 0, text = 0;
  };

  catalog(hearsay::node& node, limits most) : node_(node), most_(most) {}

  void share(const address& at, std::shared_ptr<object> shared);
  void on_demand(maker make) { make_ = std::move(make); }
  bool has_maker() const { return make_ != nullptr; }

  /// The object that a request for this address would reach. Opens nothing.
  address resolve(const address& wanted) const;
  /// The object at a resolved address. Throws `refused` if there is none, and `denied` if there is no room.
  std::shared_ptr<object> find(const address& at);
  /// The object that was made on demand, or null.
  std::shared_ptr<object> made(const std::string& name) const;
  /// All objects that are in use, with their names.
  std::vector<std::pair<std::string, std::shared_ptr<object>>> all() const;

 private:
  struct shared_object {
    std::shared_ptr<object> what;
    std::optional<hearsay::kind> kind;
  };
  struct made_object {
    std::shared_ptr<object> what;
    std::chrono::steady_clock::time_point used{};
  };

  std::shared_ptr<object> open(const address& at);
  std::vector<std::shared_ptr<object>> make_room();

  hearsay::node& node_;
  const limits most_;
  maker make_;

  mutable std::mutex mutex_;  // never held while an object is made, used or destroyed
  std::map<std::string, shared_object> shared_;
  std::map<address, made_object> made_;
  std::set<address> opened_;  // by pages; a node cannot close an object
};

}  // namespace web

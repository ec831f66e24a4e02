// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <functional>
#include <memory>
#include <string>

#include <hearsay/dynamic/kind.hpp>
#include <hearsay/gossip/engine.hpp>

namespace storm {

namespace gossip = hearsay::gossip;
using hearsay::kind;
using nlohmann::json;

/// An open object of an engine. It takes the operations of docs/guide/kinds.md, and carries them out with the
/// code that C, Python, JavaScript and the agent use.
class handle {
 public:
  handle(gossip::engine& node, kind type, const std::string& name, gossip::instant now);

  /// For a tree, this includes the items whose parent is unknown. For a text, it is a version.
  json value() const;
  /// For a tree: the items in its trash.
  json trash() const;
  /// Returns the id under which the node has written.
  hearsay::replica_id apply(const json& operation, gossip::instant now) const;
  /// For a document: applies an operation, and returns a function that undoes it.
  std::function<void(gossip::instant)> apply_with_undo(const json& operation, gossip::instant now) const;
  /// For a set: the last dot of a writer.
  hearsay::dot last_dot(hearsay::replica_id author) const;

 private:
  gossip::engine* node_;
  kind type_;
  std::shared_ptr<gossip::object> object_;
};

/// For `gossip::options::make_object`: knows all kinds.
std::shared_ptr<gossip::object> make_object(const std::string& name, std::uint32_t type,
                                            const hearsay::wire::limits& most);

}  // namespace storm

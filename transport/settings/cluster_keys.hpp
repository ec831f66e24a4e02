// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <hearsay/node.hpp>

#include "transport/settings/key_folder.hpp"
#include "transport/settings/key_row.hpp"

namespace hearsay::settings {

/// The commands of an agent for the keys of its cluster. Keeps the list of keys and the endpoints of some
/// members in the folder up to date. If it cannot write there, it logs that and goes on. Any thread may call.
class cluster_keys {
 public:
  /// `options` are those of the node.
  cluster_keys(hearsay::node& node, key_folder folder, const hearsay::node_options& options);
  cluster_keys(const cluster_keys&) = delete;
  cluster_keys& operator=(const cluster_keys&) = delete;
  ~cluster_keys();

  /// The keys that the cluster knows, in the order of their names.
  std::vector<key_row> list() const;
  /// Returns an invitation for one machine.
  std::string invite() const;
  /// Ends the trust in a node, given its name or key, or in an invitation, given its key. Returns false if
  /// there is none.
  bool revoke(const std::string& name) const;
  /// Waits until this machine has saved its changes, and another member has them, if the list trusts
  /// any other machine.
  bool is_shared(std::chrono::seconds patience = std::chrono::seconds(2)) const;
  /// Gives this machine a new key, which it uses from its next start on.
  void rotate() const;
  /// Saves the list and the endpoints of members, if they have changed.
  void save() noexcept;

 private:
  std::vector<hearsay::listed_key> listed() const;
  void write();

  hearsay::node& node_;
  const key_folder folder_;
  const hearsay::key_pair own_;
  const hearsay::public_key cluster_;
  const std::function<void(std::string_view)> log_;
  std::mutex saving_;
  bool failing_ = false;
  hearsay::key_list saved_keys_;
  std::vector<std::string> saved_seeds_;
  hearsay::subscription changes_;
  std::jthread saver_;
};

}  // namespace hearsay::settings

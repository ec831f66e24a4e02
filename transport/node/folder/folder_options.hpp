// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <hearsay/node/options.hpp>

namespace hearsay::transport {

/// Turns the options of a node with a `shared_dir` into those of the keeper and of the program's node.
/// Without a secret of the program, both use one that lies in the folder. So only those who can read it get
/// in.
class folder_options {
 public:
  /// Creates the folder and its secret. Throws `option_error`, and `std::runtime_error` if that fails.
  explicit folder_options(const node_options& given);

  /// Creates the folder again if it is gone, unless that could lock its owner out.
  void restore() const;
  /// The absolute path of the folder.
  const std::string& path() const { return path_; }
  /// True if the secret is that of the folder.
  bool has_own_secret() const { return own_secret_; }
  bool has_seeds() const { return !common_.seeds.empty(); }
  /// Nothing unless the program has set it.
  std::optional<gossip::duration> stop_timeout() const;

  node_options for_keeper() const;
  /// Returns a further seed as the keeper takes it. Throws `option_error` if the options could not have it.
  std::string checked_seed(const std::string& seed) const;
  /// Notes them in the folder, for the next keeper and for the commands of the program `hearsay`.
  /// Returns false if that fails.
  bool save(const node_options& of_keeper) const;
  /// The seeds of this process that the saved options lack.
  std::vector<std::string> unused_seeds() const;
  /// Takes only the callbacks from `given`.
  node_options for_mirror(const std::string& name, node_options given) const;

  /// The secrets to admit now, in the form of `node_options::secret`. Writes the own one again if the folder
  /// has lost it.
  std::string secrets() const;

 private:
  void create() const;

  node_options common_;  // without callbacks
  const std::string default_name_, path_;
  const bool own_secret_;
  bool may_restore_ = false;
};

}  // namespace hearsay::transport

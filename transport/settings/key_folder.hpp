// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include <hearsay/node.hpp>

namespace hearsay::settings {

/// The folder in which an agent keeps what it needs to come back to a closed cluster.
///
///     key          the secret key of this machine
///     cluster.key  the key that changes the list of trusted keys, on the first machine only
///     name         the name of this machine
///     cluster      the public half of that key, the list, and endpoints of some members
///     secret       instead of all these: the secret that all machines share
///
/// All functions throw `std::runtime_error` if a file cannot be read or written.
class key_folder {
 public:
  explicit key_folder(std::filesystem::path path) : path_(std::move(path)) {}

  /// The name that this machine was given when it joined. Empty if it has not.
  std::string name() const;
  /// The text of the file `secret`. Empty if there is none.
  std::string secret() const;
  /// Whether this machine belongs to a cluster with invitations.
  bool used() const;
  /// Creates the keys of a new cluster, which trusts this machine under `name`. Returns the public key of
  /// this machine.
  std::string create(const std::string& name) const;
  /// Joins the cluster of an invitation. Returns the public key of this machine, which is a new one if the
  /// cluster has revoked the last. `cluster` is `node_options::cluster`.
  std::string join(const std::string& invitation, const std::string& name, const std::string& cluster) const;
  /// The same for an agent that starts, perhaps again and before all other machines. If it has joined before,
  /// and nobody answers, it is still a member.
  void join_at_start(const std::string& invitation, const std::string& name,
                     const std::string& cluster) const;

  /// Completes the options of a node with what is in the folder. Leaves out endpoints that nobody can use.
  void apply(hearsay::node_options& node) const;
  /// Saves what the next start needs. `seeds` are endpoints of members.
  void save(const hearsay::public_key& cluster, const hearsay::key_list& keys,
            const std::vector<std::string>& seeds) const;

  /// The key that changes the list. Throws `std::invalid_argument` if this machine does not have it.
  hearsay::key_pair cluster_key() const;
  /// The key of this machine. Creates it if there is none.
  hearsay::key_pair own_key() const;
  /// Whether there is a `next_key`.
  bool has_next_key() const;
  /// The key that will replace the one of this machine. Creates it if there is none.
  hearsay::key_pair next_key() const;
  /// Makes the next key the one of this machine.
  void use_next_key() const;

 private:
  bool belongs_to(const hearsay::public_key& cluster) const;
  void register_new_key(const hearsay::invitation& invited, const std::string& name) const;
  void learn_members(const hearsay::invitation& invited, const std::string& cluster) const;

  std::filesystem::path path_;
};

/// Whether an endpoint is a numeric address with a key. Only those are saved, since agents of version 0.2
/// cannot start with any other.
bool can_be_saved(const std::string& endpoint);

/// The key at the end of an endpoint. Throws `std::invalid_argument` if there is none.
hearsay::public_key key_in(const std::string& endpoint);

/// The default folder, in $XDG_CONFIG_HOME or in the home of the user.
std::string default_keys();

}  // namespace hearsay::settings

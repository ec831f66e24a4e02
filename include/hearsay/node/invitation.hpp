// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/node/keys.hpp>

namespace hearsay {

class node;

/// Lets one new node join a cluster with a list of trusted keys (`node_options::cluster_key`).
///
///     const std::string line = hearsay::invite(node, cluster).text();  // on a node of the cluster
///
///     const hearsay::invitation invited(line);  // on the new machine
///     const hearsay::key_pair key;              // save it
///     hearsay::join_cluster(invited, key, "beta");
///     hearsay::node node({.name = "beta", .key = key, .cluster_key = invited.cluster, .seeds =
///     invited.seeds});
///
/// Whoever reads the text first can join, so send it over a private channel.
struct invitation {
  public_key cluster;              ///< the key that signs the cluster's list of keys
  key_pair key;                    ///< admits one node, once
  std::vector<std::string> seeds;  ///< the endpoints of some members

  /// An invitation with these parts.
  invitation(public_key cluster, key_pair key, std::vector<std::string> seeds);
  /// Parses a text. Throws `std::invalid_argument` if it is not an invitation.
  explicit invitation(std::string_view text);
  /// The invitation as one word: letters, digits, - and _.
  std::string text() const;
};

/// Invites one node, which has to join within the time `valid`. `cluster` is the key pair whose public half
/// is `node_options::cluster_key`. The endpoints are those of up to three members that can be dialled,
/// `inviting` first. Throws `std::logic_error` without that option, `std::invalid_argument` if the cluster
/// key does not trust `inviting`, and `std::runtime_error` if no member has an address.
///
/// The time counts from the clock of `inviting`. If two nodes use the invitation on two sides of a partition,
/// only the one whose clock showed the earlier time stays.
invitation invite(node& inviting, const key_pair& cluster,
                  std::chrono::seconds valid = std::chrono::hours(1));

/// No member of a cluster answers.
struct no_answer : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// Whether the members of the cluster accept `own`. Throws `no_answer` if none answers within `timeout`.
bool is_trusted(const invitation& invited, const key_pair& own,
                std::chrono::milliseconds timeout = std::chrono::seconds(5));

/// Registers `own` as the key of a new node, and returns when a member of the cluster accepts it. Returns at
/// once if one already does. Throws `std::runtime_error` if no member accepts the invitation or answers
/// within `timeout`.
void join_cluster(const invitation& invited, const key_pair& own, const std::string& name,
                  std::chrono::milliseconds timeout = std::chrono::seconds(20));

}  // namespace hearsay

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/node.hpp>

namespace hearsay::settings {

/// Completes an old `list` with the keys that the members in an invitation have got since, from the lists of
/// these members. `cluster` is `node_options::cluster`. Throws `std::runtime_error` if that fails for one of
/// them, unless a member that the result covers accepts `own`.
///
/// An invitation is not signed, so it must not give anybody access to the data of this machine. The list is
/// copied by a node that has no data and only one peer, and each statement in it is signed.
hearsay::key_list newer_keys(hearsay::key_list list, const hearsay::invitation& invited,
                             const hearsay::key_pair& own, const std::string& cluster);

}  // namespace hearsay::settings

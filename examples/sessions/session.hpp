// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include <hearsay/crdt.hpp>

/// A session exists only while both members have a value.
struct session {
  /// Written only when the user signs in. So signing out wins over a request that extends the session at
  /// another server at the same time. Its deadline is the longest life of a session.
  hearsay::lww_field<std::string> user;
  /// Written again by requests, with a later deadline.
  hearsay::lww_field<bool> active;
  hearsay::named_fields more;

  using crdt_stored = hearsay::stored<&session::user, &session::active>;
  using crdt_required = hearsay::required<&session::user, &session::active>;
};

/// Sessions by their ids.
using sessions = hearsay::or_map<std::string, hearsay::record<session>>;

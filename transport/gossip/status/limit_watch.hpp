// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/event.hpp>

#include "transport/gossip/ledger/postponed_deltas.hpp"

namespace hearsay::gossip {

/// Warns before a table refuses data. It knows which tables it has reported.
///
/// > A table is reported when it is three quarters full, and again only after it was less than half full.
class limit_watch {
 public:
  struct needs {
    const gossip::options& options;
    event_list& events;
    const version_vector& versions;
    const object_table& objects;
    const postponed_deltas& postponed;
    const peer_table& peers;
  };

  explicit limit_watch(const needs& with) : with_(with) {}

  /// Reports the event `nearly_full`. O(1).
  void check();

  /// The tables that are three quarters full, for `engine::health`.
  std::vector<problem> problems() const;

 private:
  struct table {
    problem::subject about;
    const char* content;
    const char* remedy;
    std::size_t size, limit;

    bool is_nearly_full() const { return size != 0 && size >= limit - limit / 4; }
    std::string describe() const;
  };
  static constexpr std::size_t table_count = 6;

  std::array<table, table_count> tables() const;

  const needs with_;
  std::array<bool, table_count> reported_{};
};

}  // namespace hearsay::gossip

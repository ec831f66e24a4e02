// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/ledger/postponed_deltas.hpp"

namespace hearsay::gossip {

/// Removes the objects that have no content and no handle, so that they take no place among `max_objects`. It
/// owns the time of the next search.
///
/// > An object goes only if opening its name again gives an equal one.
class unused_objects {
 public:
  struct needs {
    const gossip::options& options;
    object_table& objects;
    postponed_deltas& postponed;
  };

  /// Fewer objects stay, since a program may open an object only so that the node merges its updates.
  static constexpr std::size_t few = 4096;

  explicit unused_objects(const needs& with) : with_(with) {}

  /// Returns true if there is room for one more object. Searches whenever their number has doubled. In a
  /// crowded table, it searches once a second, or at once `for_program` if the table is full.
  bool make_room(bool for_program, instant now);

  /// Removes one object if it is unused.
  void release(object_table::row* which);

 private:
  const needs with_;
  std::size_t left_ = 0;  // by the last search
  instant next_search_{0};
};

}  // namespace hearsay::gossip

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <string>
#include <string_view>

#include <hearsay/spaces/server.hpp>

namespace hearsay::spaces {

/// Knows which spaces a new follower has yet to copy. It sends their clients on, since it would show them an
/// empty space, and admit revoked users.
///
/// A mark in the store says for each prefix whether its first copy has ended. Without a mark, the server is
/// new unless it has a space with that prefix.
///
/// > The store gets the first mark before any space of the prefix, and the second one after all of them.
class first_copies {
 public:
  /// Reads the store, and throws what that throws.
  first_copies(const server_options& options, store& disk, server_stats& stats);

  /// True if a copy has begun in this store, and has not ended. `mark` is any of its spaces.
  static bool is_unfinished(const stored_space& mark);

  /// Notes that the followed server has listed a space. The revocations must have arrived before.
  void on_listed(const std::string& prefix, const std::string& space);
  /// Notes that it has no further spaces.
  void on_list_end(const std::string& prefix);
  /// Notes that the store has got all that the partners had of a space.
  void on_copied(const std::string& space);
  void on_deleted(const std::string& space);
  /// Notes that the connection to the followed server has ended, so that other partners say nothing about it.
  void on_lost(const std::string& prefix);

  /// Takes the name of a space, or a pattern.
  bool lacks(std::string_view spaces) const;
  /// False while a restart would begin a copy again that has ended, and would need the followed server for
  /// it.
  bool is_saved() const { return disk_.confirmed() >= last_mark_; }

 private:
  struct copy {
    std::string last{};  // of the names that were listed
    bool listed = false;
    // At most a page beyond `partners::most_compared`. True if the current connection has listed the space.
    std::map<std::string, bool, std::less<>> lacking{};
  };

  void write_mark(const std::string& prefix, bool unfinished);
  void finish();

  store& disk_;
  server_stats& stats_;
  std::map<std::string, copy> copies_;  // by their prefixes
  std::uint64_t last_mark_ = 0;         // the store's number of its write
};

/// False if the store is known to lack a space.
bool may_have(store& disk, const std::string& space);

/// Why a server sends a client on.
inline refusal not_copied() {
  return refusal("this server is new, and has not copied that from the one that it follows yet",
                 reason::busy);
}

}  // namespace hearsay::spaces

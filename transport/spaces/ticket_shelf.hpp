// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <string>
#include <vector>

#include <hearsay/gossip/churn.hpp>

namespace hearsay::spaces {

/// Keeps the spare tickets of the spaces that sleep. They are only in memory, so no backup has one.
///
/// > A ticket leaves the shelf once, and only for an engine with the version vector of the one that has left
/// it.
class ticket_shelf {
 public:
  /// About the most memory. Beyond it, the spaces that have slept longest lose their tickets.
  static constexpr std::size_t most_bytes = std::size_t{32} << 20;

  /// Adds tickets, up to as many as an engine keeps. `vector` is the hash of the space's version vector.
  void put(const std::string& space, std::uint64_t vector, std::vector<gossip::ticket> tickets);
  bool has(const std::string& space) const { return by_name_.contains(space); }
  /// Removes the tickets of a space. Returns them if it has woken with the same vector.
  std::vector<gossip::ticket> take(const std::string& space, std::uint64_t vector);

 private:
  struct entry {
    std::string space;
    std::uint64_t vector;
    std::vector<gossip::ticket> tickets;
    std::size_t memory;
  };

  std::list<entry> by_age_;
  std::map<std::string_view, std::list<entry>::iterator> by_name_;
  std::size_t memory_ = 0;
};

}  // namespace hearsay::spaces

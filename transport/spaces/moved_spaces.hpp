// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <hearsay/spaces/server.hpp>

namespace hearsay::spaces {

/// The spaces that this server has given up, because other servers have them now. It sends their clients on,
/// since it would show them an empty space. Unlike a deletion, a move erases nothing at partners or clients.
///
/// > The store has the mark of a space from before its erasure until it has copied the space again.
class moved_spaces {
 public:
  using instant = gossip::instant;

  /// Reads the marks.
  explicit moved_spaces(store& disk);

  bool contains(const std::string& space) const { return all_.contains(space); }
  /// True for such a space until a partner has listed it.
  bool stays_away(const std::string& space) const { return contains(space) && !all_.at(space).returns; }

  /// True for such a space until the store has confirmed its erasure.
  bool is_saving(const std::string& space) const {
    return contains(space) && disk_.confirmed() < all_.at(space).erased_with;
  }

  /// See `server::hold`.
  void hold(const std::string& space, instant now);
  bool is_held(const std::string& space, instant now) const {
    return held_.contains(space) && now < held_.at(space);
  }
  /// Marks a space. The caller then erases it.
  void add(const std::string& space);
  /// Notes the write with which the store erases a space.
  void on_erased(const std::string& space, std::uint64_t write);
  /// Takes a name from the list of a partner. A server that `is_new` takes over the marks of that partner,
  /// unless it has these spaces.
  void on_listed(const std::string& name, bool is_new);
  /// Notes that the store has got all that the partners had of a space.
  void on_copied(const std::string& space);

 private:
  struct absence {
    std::uint64_t erased_with = 0;
    bool returns = false;
  };

  store& disk_;
  std::map<std::string, absence> all_;
  std::map<std::string, instant> held_;  // until when
};

inline refusal has_moved() { return refusal("the space has moved to another server", reason::busy); }

}  // namespace hearsay::spaces

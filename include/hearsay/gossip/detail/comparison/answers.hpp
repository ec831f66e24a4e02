// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <list>

#include <hearsay/gossip/detail/resources.hpp>
#include <hearsay/gossip/message.hpp>

namespace hearsay::gossip {

/// Answers the questions of a `comparison` on another node. An answer about a large object takes many steps,
/// and the node does its other work between them. It works on one answer for each peer at most, and keeps
/// nothing once it has sent it.
class answers {
 public:
  /// Creates an object without work.
  explicit answers(const resources& shared);
  /// Drops unfinished answers. Their peers ask again.
  ~answers();

  /// Begins an answer, and sends it at once if it takes few steps. Throws `decode_error` if the questions are
  /// malformed.
  void on_fetch(peer& from, fetch body, instant now);
  /// Continues the oldest answer. If all took turns, all their peers could lose patience.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  class finding;
  class draft;

  void work_on(std::list<draft>::iterator answer, instant now);

  resources shared_;
  std::list<draft> drafts_;
};

}  // namespace hearsay::gossip

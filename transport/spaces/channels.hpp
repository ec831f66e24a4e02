// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <set>
#include <string>

#include "transport/spaces/moved_spaces.hpp"
#include "transport/spaces/token_checks.hpp"

namespace hearsay::spaces {

/// The channels of all clients, with their tokens.
///
/// > A frame reaches only the space of its channel, and only while the token of that channel is valid.
class channels {
 public:
  struct needs {
    const server_options& options;
    const store& disk;
    server::host& host;
    post& out;
    server_stats& stats;
    space_table& table;
    const spaces::registry& registry;
    token_checks& tokens;
    const first_copies& copies;
    spaces::outages& outages;
    const moved_spaces& moved;
  };

  explicit channels(const needs& with) : with_(with) {}

  /// Throws `decode_error` for the channel 0.
  void on_join(server::connection from, join body, instant now);
  void on_frame(server::connection from, carried body, instant now);
  void on_probe(server::connection from);
  /// Throws `decode_error` for a ticket that no client would send.
  void on_handover(server::connection from, handover body, instant now);
  void on_retry(link from, bool withdrawn, instant now);
  /// Ends a channel, and tells the client why. It learns of a deletion only when that is on the disk.
  void close(link which, reason cause, std::string text, instant now);
  /// Ends a channel without a word.
  void drop(link which, instant now);
  /// The same for all channels of a connection.
  void drop_all(server::connection of, instant now);
  /// Ends the channels of a user whose tokens no longer count.
  void check_user(const std::string& user, instant now);
  /// True if a connection has a channel that is open.
  bool has_open(server::connection of) const;

  /// Reports the deletions that the store has confirmed.
  void stored(instant now);
  /// Ends the channels whose tokens have expired.
  void tick(instant now);
  instant next() const { return expiries_.empty() ? instant::max() : expiries_.begin()->first; }

 private:
  struct channel {
    std::string space;
    std::uint64_t check = 0;         // the number of the last `join`
    std::optional<grant> allowed{};  // nothing until its first token is checked
    instant expires{0};
  };
  using iterator = std::map<link, channel>::const_iterator;

  std::pair<iterator, iterator> of_connection(server::connection which) const;
  void on_verdict(link at, channel& which, const token_checks::verdict& found, instant now);
  std::optional<refusal> over_limit(const channel& which, const token_checks::verdict& found, instant now);

  const needs with_;
  std::map<link, channel> all_;
  std::set<std::pair<instant, link>> expiries_;
  std::set<link> deleted_;  // the channels that wait until the deletion of their space is saved
  std::map<std::string, std::set<link>> by_user_;
  std::map<std::string, std::size_t> created_;  // spaces, by their users, in the hour that ends at
  instant hour_ends_{0};
  std::uint64_t checks_ = 0;
};

}  // namespace hearsay::spaces

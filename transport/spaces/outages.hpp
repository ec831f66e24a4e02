// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <hearsay/spaces/server.hpp>

namespace hearsay::spaces {

/// Finds the troubles of a server that last; see `server_stats::outages`.
class outages {
 public:
  using instant = gossip::instant;

  /// Shorter troubles are part of a restart, or of a peak.
  static constexpr gossip::duration least_time = std::chrono::seconds(10);
  /// So are fewer refusals.
  static constexpr std::uint64_t least_refusals = 5;
  /// A refused client tries again within a minute. So the refusals have ended after this time without one.
  static constexpr gossip::duration longest_pause = std::chrono::seconds(70);

  /// A server that lacks updates of a partner has to finish some space within this time.
  static constexpr gossip::duration copy_time = std::chrono::minutes(1);

  explicit outages(server_stats& stats) : stats_(stats) {}

  /// Counts a refusal for the reason `busy`.
  void on_busy(const std::string& why, instant now);
  /// Counts a refused token.
  void on_refused_token(const std::string& why, instant now);
  void on_accepted_token() { tokens_ = {}; }

  /// Notes that a server which followed all spaces has lost its last connection.
  void on_lost_follower(const std::string& user, instant now) { followers_.push_back({user, now}); }
  /// Notes a follower of all spaces. It replaces a lost one, even under another name.
  void on_follower(const std::string& user);
  /// Notes that the operator has retired a follower.
  void on_revoked(const std::string& user);
  /// Notes why a followed server refuses the token of this one, and that one has accepted it.
  void on_own_token_refused(const std::string& why, instant now) { own_token_.add(why, now); }
  void on_own_token_accepted() { own_token_ = {}; }
  void on_following_itself(instant now) { itself_.add({}, now); }

  /// Notes whether spaces have to be compared with a partner, and how many have `finished` that so far.
  void on_copies(bool unfinished, std::uint64_t finished, instant now);

  /// Lets troubles begin and end that only take time.
  void tick(instant now);
  instant next() const;
  std::vector<std::string> describe() const;

 private:
  struct series {
    std::uint64_t count = 0;
    instant first{0}, last{0};
    std::string why{};

    void add(const std::string& text, instant now);
    bool lasts() const { return count >= least_refusals && last - first >= least_time; }
    instant end() const { return count == 0 ? instant::max() : last + longest_pause; }
  };
  struct follower {
    std::string user;
    instant lost_at;
    bool overdue = false;
  };
  struct copies {
    std::uint64_t finished = 0;
    instant since = instant::max();  // when the wait for the next one has begun
    bool stuck = false;
  };

  server_stats& stats_;
  copies copies_;
  series busy_, tokens_, own_token_, itself_;
  std::vector<follower> followers_;  // at most as many as were connected at once
};

}  // namespace hearsay::spaces

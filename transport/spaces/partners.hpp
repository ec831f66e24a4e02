// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <random>
#include <string>

#include "transport/spaces/moved_spaces.hpp"
#include "transport/spaces/partner_clock.hpp"
#include "transport/spaces/registry_filter.hpp"
#include "transport/spaces/token_checks.hpp"

namespace hearsay::spaces {

/// The other servers that share spaces with this one. It does not matter which of two has dialled.
///
/// A space that is awake has all partners as peers. For the others, each server goes through the list of its
/// partner once, and is then told of each space that goes to sleep there.
///
/// > A difference wakes the space, however it came about.
class partners {
 public:
  struct needs {
    const server_options& options;
    store& disk;
    server::host& host;
    post& out;
    server_stats& stats;
    space_table& table;
    spaces::comparisons& comparisons;
    spaces::registry& registry;
    token_checks& tokens;
    std::mt19937_64& random;
    first_copies& copies;
    spaces::outages& outages;
    moved_spaces& moved;
    const expiry_mark& expiries;
  };

  /// The next page of a partner is requested when fewer spaces than this have to copy from that partner.
  static constexpr std::size_t most_compared = 256;

  /// Two new servers that follow each other wait so long for each other's list.
  static constexpr duration list_patience = std::chrono::seconds(3);

  /// This server probes a partner after each such time without a message.
  static constexpr duration probe_pause = std::chrono::seconds(2);

  explicit partners(const needs& with) : with_(with) {}

  /// See `server::on_dialled`.
  void on_dialled(server::connection to, const std::string& prefix, const std::string& token);
  /// Notes that any message has arrived.
  void on_heard(server::connection from, instant now);
  void on(server::connection from, caller_id body, instant now);
  void on(server::connection from, follow body, instant now);
  void on(server::connection from, const list& body, instant now);
  void on(server::connection from, const listed& body, instant now);
  void on(server::connection from, relayed body, instant now);
  void on(server::connection from, const rested& body, instant now);
  void on(server::connection from, const pulse& body, instant now);
  /// Logs why a partner has refused this server. The connection is added to `post::stuck`.
  void on_refused(server::connection by, const std::string& why, instant now);
  void drop(server::connection which, instant now);
  /// Ends the connections of a user whose tokens no longer count.
  void check_user(const std::string& user);
  /// Passes new entries of the registry on to the partners with a prefix.
  void pass_on(const registry_entries& added, instant now);
  /// True if a connection belongs to a partner that has been admitted.
  bool has(server::connection which) const;
  /// See `server::process` and `server::followers_of`.
  std::uint64_t process() const { return process_; }
  std::vector<std::uint64_t> followers_of(const std::string& space) const;
  /// The number of partners whose lists this server has not read to the end, that have missed a probe, or for
  /// which spaces wait in the `copy_queue`.
  std::size_t unknown() const;
  /// See `server_stats::catching_up`.
  std::size_t catching_up() const;
  /// True if a partner has sent nothing for this time.
  bool has_silent(duration time) const;
  /// `partner_clock::lead` of the first partner for which that is not 0.
  std::int64_t clock_lead() const;

  /// Requests pages, runs the filters, and ends the connections whose tokens have expired.
  void tick(instant now);
  instant next() const;

 private:
  // What this server may have missed of a partner, and has yet to copy.
  enum class gap : std::uint8_t { none, before_list, during_silence };

  struct partner {
    std::string prefix;
    bool dialled = false, admitted = false, revoked = false;
    std::optional<grant> allowed{};  // of a partner that has dialled this server
    instant expires = instant::max();
    instant probe_at = instant::max();
    duration silence{0};                     // at the last probe
    instant stale_until{0};                  // see `notice_own_pause`
    std::optional<std::string> next_page{};  // to request
    bool listed = false;                     // its last page has arrived
    gap missed = gap::before_list;
    bool lists_again = false;                 // after that page, since the clock has gone back
    instant overdue = instant::max();         // when its first page is
    std::optional<std::string> asked_page{};  // by it
    bool listing = false;                     // while this server reads that page
    partner_clock time{};
    std::int64_t clock_lead = 0;                // at the last tick
    std::unique_ptr<registry_filter> filter{};  // of an admitted partner with a prefix
  };

  static void notice_own_pause(partner& at, instant now);
  instant turn_probe_at(server::connection which) const;
  void send_probe(server::connection to, partner& at, instant now);
  void check_own_clock();
  bool is_only_link(const partner& at) const;
  bool is_known(server::connection which, const partner& at) const;
  void check_gap(server::connection which, partner& at) const;
  bool may_request(server::connection which, const partner& at) const;
  instant answer_due(const partner& at) const;
  void send_page(server::connection to, partner& at);
  void admit(server::connection which, partner& at, instant now);
  void refuse(server::connection which, const refusal& why);
  bool shares(server::connection with, const std::string& space) const;

  const needs with_;
  const std::uint64_t process_ = with_.random();
  std::uint64_t wall_ = 0;  // at the last tick
  std::map<server::connection, partner> all_;
  std::map<server::connection, std::uint64_t> processes_;  // their `caller_id`
};

}  // namespace hearsay::spaces

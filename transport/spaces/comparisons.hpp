// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "transport/spaces/copy_queue.hpp"
#include "transport/spaces/differences.hpp"
#include "transport/spaces/first_copies.hpp"
#include "transport/spaces/moved_spaces.hpp"
#include "transport/spaces/space.hpp"

namespace hearsay::spaces {

/// A space, together with what `comparisons` knows about it.
class shared_space : public space {
 public:
  using space::space;

  /// @name See `differences`.
  /// @{
  bool differs() const { return differences_.exist(); }
  bool copies() const { return differences_.need_copy(); }
  bool needs_audit(const fingerprint& own) const { return differences_.need_audit(own); }
  /// @}
  /// True if the space has to be loaded for a copy, and need not wait any longer.
  bool may_begin_copy() const { return copies() && !turns_.empty(); }

  /// The registry waits in no queue, and only partners without a prefix share it.
  bool is_registry = false;

 private:
  friend class comparisons;

  differences differences_;
  std::set<server::connection> turns_;  // the partners that become its peers as soon as it is awake
  std::uint64_t announced_ = 0;         // the hash of its version vector at the last `announce`
  bool is_counted_ = false;             // in `server_stats::comparing`
};

/// Knows which spaces differ from those of each partner, and decides when a space *meets* a partner, which
/// means that its engine gets the partner as a peer. `space_table` reports what happens to the spaces, and
/// loads those that may begin a copy.
///
/// > A space that is awake has met each partner that shares it, or waits in the queue of that partner.
class comparisons {
 public:
  struct needs {
    const store& disk;
    post& out;
    server_stats& stats;
    first_copies& copies;
    moved_spaces& moved;
  };
  /// A space that has left the queue of a partner.
  struct turn {
    std::string space;
    server::connection partner;
  };

  explicit comparisons(const needs& with) : with_(with) {}

  /// @name The partners
  /// @{
  /// Shares the spaces whose names begin with `prefix`. A queue needs a partner that `answers_probes`.
  void add_partner(server::connection partner, const std::string& prefix, bool answers_probes);
  /// The caller has to call `on_partner_gone` for each space.
  void remove_partner(server::connection partner) { partners_.erase(partner); }
  bool has(server::connection partner) const { return partners_.contains(partner); }
  const copy_queue& queue_of(server::connection partner) const { return partners_.at(partner).queue; }
  /// See `copy_queue`.
  void on_probe(server::connection partner, std::uint64_t unanswered, instant now);
  void on_pulse(server::connection partner, instant now);
  /// Holds the messages `rested` for a partner back while the store reads a page of the list for it. The
  /// partner believes the last report of a space, and that page may be older.
  void hold_reports(server::connection partner) { partners_.at(partner).held.emplace(); }
  void release_reports(server::connection partner);
  /// The number of spaces that have to copy what this partner has reported.
  std::size_t copying_from(server::connection partner) const { return partners_.at(partner).copying.size(); }
  /// @}

  /// @name What the partners mean for a space. A result of true means that its engine has to be served.
  /// @{
  /// For a space that is awake.
  bool on_new_partner(shared_space& of, server::connection partner, instant now);
  /// For any space.
  bool on_partner_gone(shared_space& of, server::connection partner, instant now);
  /// See `differences::add`.
  void on_reported(shared_space& of, server::connection partner, const std::optional<fingerprint>& theirs,
                   bool must_wake);
  /// The message `rested` has brought this hash of the partner's version vector.
  void on_rested(shared_space& of, server::connection partner, std::uint64_t vector, instant now);
  /// A sleeping space has got a digest that does not match.
  void on_other_digest(shared_space& of, server::connection partner, const fingerprint& theirs);
  /// A space that is awake has got a frame, with which it meets the partner.
  void on_frame(const shared_space& of, server::connection partner);
  /// @}

  /// @name The life of a space
  /// @{
  void on_wake(shared_space& of, instant now);
  /// Call it after each step of the engine, and when the store has confirmed writes.
  void check_awake(shared_space& of);
  /// Lets the next `check_awake` repeat what the space has told the partners for which it waits.
  static void announce_again(shared_space& of) { of.announced_ = 0; }
  /// The space has gone to sleep, and the store has all its writes.
  void on_sleep(const shared_space& of, const fingerprint& content);
  /// The same as `check_awake` for a sleeping space, which may lack a fingerprint.
  void check_resting(shared_space& of, const std::optional<fingerprint>& content);
  void forget(shared_space& of);
  /// @}

  /// @name The queues
  /// @{
  bool has_turns() const;
  /// Removes a space whose turn has come from its queue. The caller passes that space to `give_turn`.
  std::optional<turn> take_turn();
  /// A space that is awake meets the partner at once, and any other one when it wakes.
  void give_turn(shared_space& of, server::connection partner, instant now);
  /// @}

  /// True if a space has yet to finish a copy, or to meet a partner.
  bool unfinished() const;
  /// How many spaces have finished a copy so far, or have met a partner in their turn.
  std::uint64_t finished() const { return finished_; }

 private:
  struct partner_state {
    std::string prefix;
    bool is_paced = false;  // if not, the queue stays empty
    copy_queue queue{};
    std::set<std::string> copying{};                           // see `copying_from`
    std::optional<std::map<std::string, fingerprint>> held{};  // see `hold_reports`

    bool shares(const shared_space& of) const {
      return of.is_registry ? prefix.empty() : of.name().starts_with(prefix);
    }
    bool has_met(const shared_space& of) const {
      return of.live() != nullptr && shares(of) && !queue.contains(of.name());
    }
  };

  void announce(shared_space& of);
  void report(server::connection partner, const std::string& name, const fingerprint& content);
  void count(shared_space& of);
  void note_copied(const std::string& name);

  const needs with_;
  std::map<server::connection, partner_state> partners_;
  std::uint64_t finished_ = 0;
};

}  // namespace hearsay::spaces

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>
#include <hearsay/membership/member.hpp>

namespace hearsay::membership {

/// The members of a cluster, and what is believed of each. This is a lattice, so accusations and refutations
/// lead to the same view in any order.
///
///     hearsay::replica alice, bob;
///     hearsay::membership::members here, there;
///     there.merge(here.announce(alice, {.name = "a", .endpoint = "tcp://127.0.0.1:7400"}));
///     here.merge(there.accuse(bob, alice.id()));  // suspect
///     there.merge(here.refute(alice));            // alive
///
/// A member is one process, identified by its replica id. A restarted process is a new member. The largest
/// (incarnation, status) of a member wins, as in SWIM (Das, Gupta and Motivala, 2002). Independently of it,
/// the latest profile wins.
///
/// An incarnation is a stamp of the member's own hybrid logical clock, so it also shows how old the
/// information is. Information that is not above the `horizon` is forgotten on every node that receives the
/// horizon. It would lose against any later incarnation anyway, so forgetting is a merge like any other. Live
/// members renew their incarnation long before.
///
/// Accusations of one incarnation are counted by accuser. Only the `max_accusers` lowest ids are kept. Below,
/// n is the number of members.
class members {
 public:
  /// See hearsay::reports_changes. All mutators merge their deltas.
  using reports_changes = members;
  /// The members by id.
  using map = std::map<replica_id, member>;

  /// @name Mutators
  /// Each returns the delta. It is bottom if there is nothing to change.
  /// @{

  /// Announces that `by` is alive, with this profile. Throws `std::invalid_argument` if the profile is
  /// invalid (see `profile::fault`). O(log n).
  members announce(replica& by, profile profile);
  /// Announces that `by` is alive, whatever others believe. Bottom if no profile of `by` is known. O(log n).
  members refute(replica& by);
  /// Changes the tags of `by`. Bottom if it has these tags already, or if no profile of `by` is known. Throws
  /// `std::invalid_argument` if the tags are too long. O(log n).
  members retag(replica& by, tag_map tags);
  /// Announces that `by` has left. Only `announce` can take that back. O(log n).
  members leave(replica& by);
  /// Records that `by` suspects `who` in its current incarnation. O(log n).
  members accuse(replica& by, replica_id who);
  /// Declares `who` dead in its current incarnation. O(log n).
  members declare_dead(replica& by, replica_id who);
  /// Raises the horizon to `before`, but not to a stamp of a member that is `here()`. This forgets the
  /// members without a later stamp. Bottom if there are none. O(n).
  members forget(replica& by, timestamp before);

  /// Like `forget`, but keeps the dead members that `by_name` returns, unless their last own stamp is not
  /// above `expired`. It also keeps those that have left for now. Their entries get stamps above the horizon.
  /// O(n log n).
  members prune(replica& by, timestamp before, timestamp expired);

  /// Announces that `who` has left for good, unless it is `here()`. If it is unknown, it gets an entry with
  /// this profile. A member that is alive refutes this. O(log n).
  members declare_left(replica& by, replica_id who, profile known = {});
  /// @}

  /// All known members by id.
  const map& all() const noexcept { return members_; }
  /// The member with this id, or null if it is unknown or forgotten. O(log n).
  const member* find(replica_id who) const;
  /// One process for each name: a live one, or else the latest. O(n log n).
  std::map<std::string_view, const map::value_type*> by_name() const;

  /// The highest horizon that keeps all members that are `here()`. O(n).
  timestamp below_live() const;

  /// Information up to this stamp is forgotten.
  timestamp horizon() const noexcept { return horizon_; }

  /// True if there are no members and no horizon.
  bool is_bottom() const noexcept { return members_.empty() && horizon_ == timestamp{}; }
  /// See `hearsay::metrics`.
  hearsay::metrics metrics() const;
  /// The latest stamp in the state. O(n).
  timestamp newest() const;
  /// Compares the whole state.
  friend bool operator==(const members&, const members&) = default;

  /// Joins `other` into this object. O(m log n) for m members in `other`, and O(n) if its horizon is higher.
  void merge(const members& other) {
    join(other, nullptr);
    report_merge(*this, other);
  }
  /// Merges `delta` and returns the part of it that was new.
  members absorb(const members& delta) {
    members changes;
    join(delta, &changes);
    report_merge(*this, changes);
    return changes;
  }

  /// Returns the next part of the state. Members come in ascending order of ids, and the horizon comes with
  /// the last part. The smallest parts are a profile, a status or accusation, and the horizon. `at.first` is
  /// the next id, and `at.second` counts the smallest parts of one member.
  members part(cursor& at, std::size_t max_bytes) const;

  /// Appends a description to `out`.
  fmt::appender print(fmt::appender out) const { return hearsay::detail::print_text(out, printed()); }

  /// For cereal. Writes the horizon, and then the members in ascending order of ids.
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("horizon", horizon_));
    const auto save_members = [&](auto& out) {
      for (const auto& [id, entry] : members_) out(row{id, entry});
    };
    archive(cereal::make_nvp("members", detail::saved_sequence{members_.size(), save_members}));
  }
  /// For cereal. Throws `decode_error` for a state that is not canonical.
  template <class Archive>
  void load(Archive& archive) {
    members fresh;
    archive(cereal::make_nvp("horizon", fresh.horizon_));
    const auto load_members = [&](auto& in, std::uint64_t size) {
      for (; size != 0; --size) {
        row next;
        in(next);
        fresh.append(std::move(next.first), std::move(next.second));
      }
    };
    archive(cereal::make_nvp("members", detail::loaded_sequence{load_members}));
    *this = std::move(fresh);
  }

 private:
  std::string printed() const;

  using row = std::pair<replica_id, member>;

  void append(replica_id id, member entry);  // throws decode_error
  void join(const members& other, members* changes);
  void raise_horizon(timestamp to);
  timestamp floor_of(const member& entry) const;

  timestamp horizon_;
  map members_;
};

}  // namespace hearsay::membership

/// The stable name of `members`.
template <>
struct hearsay::name_of<hearsay::membership::members> {
  static std::string get() { return "members"; }  ///< the name
};

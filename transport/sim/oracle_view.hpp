// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "oracle_history.hpp"

namespace hearsay::sim::detail {

/// Checks 1 to 3 for the states that one process shows of one object in one era.
class view {
 public:
  /// `owed` are the updates that the first state has to contain. `owed_because` explains why.
  view(const history& past, std::uint64_t era, update_set owed, std::string owed_because);

  /// Checks the next state, and throws `violation` if a check fails. Entries may be missing if they end up
  /// to `lacks_until`. Entries that this view has shown may vanish only if they end up to `loses_until`.
  /// Neither time may fall. Returns the updates that the view owes from now on, and did not owe before.
  update_set check(const reading& next, std::uint64_t lacks_until, std::uint64_t loses_until);
  /// Notes an update that this process has made.
  void owe(std::size_t update) { owed_.insert(update); }

  /// Says which entries are removed in a checked state, although neither an update nor `allowed` removes
  /// them. Returns an empty string if there are none.
  std::string ended_early(const any_state& state, leeway allowed) const;

  std::uint64_t era() const { return era_; }
  /// The updates that all later states have to contain.
  const update_set& owed() const { return owed_; }
  /// The last state that was checked, or null.
  const std::shared_ptr<const any_state>& state() const { return state_; }

 private:
  void check_calls(const reading& next, const state_ptr& allowed);
  void check_whole(const any_state& state, const state_ptr& allowed, const char* check);
  void require(const update_set& wanted, const update_set& found, const any_state& state,
               const state_ptr& allowed) const;
  std::string explain(const any_state& state, const any_state& whole) const;

  const history& past_;
  std::uint64_t era_;
  update_set owed_;
  std::string owed_because_;
  update_set whole_;  // the updates that the state contains, apart from what it may lack
  state_ptr join_;    // the join of these updates
  std::shared_ptr<const any_state> state_;
};

}  // namespace hearsay::sim::detail

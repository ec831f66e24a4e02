// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/document/document.hpp>

namespace hearsay::detail {

/// Makes one change out of several calls of the mutators of a document. Each call changes the state at once,
/// so the next one sees it. The transaction keeps what they remove, to take all of them back.
class transaction {
 public:
  /// Calls `change()`, and returns the delta of all its changes. Their scalars have one timestamp. If it
  /// throws, nothing has changed. It must change the state only by mutators. `earlier` gets the leaves that
  /// it has removed or changed.
  static document run(document& state, replica& by, function_ref<void()> change, document* earlier = nullptr);

  /// The timestamp for a change of this state.
  static timestamp stamp(const document& state, replica& by);
  /// Call this before a change concerns these dots.
  static void prepare(const document& state, const causal_context& dots);
  /// Whether `prepare` has an effect.
  static bool is_open(const document& state) noexcept { return of(state) != nullptr; }
  /// Reports a change, or leaves that to the end of the transaction.
  static void report(const document& state, const document& delta);

  /// Merges the delta of a mutator, and reports it. If memory runs out, a large one changes nothing.
  static void commit(document& state, const document& delta);
  /// The same as `document::set` for the whole of a state that is bottom. It returns no delta, which halves
  /// the memory at the peak.
  static void begin(document& state, replica& by, const nlohmann::json& value);

 private:
  transaction(const document& state, timestamp written) : state_(state), written_(written) {}
  static transaction* of(const document& state) noexcept;
  void remember(const document& from, const causal_context& dots);

  const document& state_;
  timestamp written_;
  causal_context touched_;
  document before_;  // what the state had of these dots
  document delta_;
};

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <stdexcept>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/laws/plain.hpp>

// The ways in which programs change a value within another one.
namespace hearsay::laws {

/// @cond
namespace detail {

// Returns a function for `update` that mutates a nested value and its plain model. It may do so through a
// copy, and it returns the delta, the value, or nothing of use. `meddle` calls a mutator of the container,
// which has to throw.
template <has_plain V>
auto change_nested(plain_type<V>& model, replica& me, source& c, std::function<void()> meddle = {}) {
  return [&model, &me, &c, meddle = std::move(meddle)](V& value) -> V {
    enum way : std::size_t {
      silently,
      with_delta,
      with_value,
      merged_copy,
      merged_delta,
      absorbed_copy,
      assigned_copy,
      returned_copy,
      meddling
    };
    auto how = reports_changes<V> ? pick<7, 2, 1, 1, 1, 1, 1, 1, 1>(c) : with_delta;
    // Copies take time in proportion to the value, and exceptions are slow, too.
    if (how > with_delta && !c.afford()) how = silently;
    if (how == meddling && meddle) {
      c.note("changes the container, and then ");
      bool refused = false;
      try {
        meddle();
      } catch (const std::logic_error&) {
        refused = true;
      }
      if (!refused)
        throw std::runtime_error("the container has accepted a change within the change of a value");
    }
    if (how <= with_value || how == meddling) {
      if (how == with_value) c.note("returns the value after ");
      V delta = plain<V>::apply(value, model, me, c);
      return how == with_delta ? delta : how == with_value ? value : V();
    }
    bool lends = false;  // only then does the container merge what a function returns
    if constexpr (hearsay::detail::causal_type<V>)
      lends = hearsay::detail::nested_change::lender_of(value.context()) != nullptr;
    if (how == returned_copy && !lends) how = merged_copy;
    c.note("{} a copy after ", how == returned_copy   ? "returns"
                               : how == assigned_copy ? "assigns"
                               : how == merged_delta  ? "merges the delta of"
                                                      : "merges");
    V copy = value;
    const V delta = plain<V>::apply(copy, model, me, c);
    if (how == returned_copy) return copy;
    if (how == assigned_copy) {
      value = copy;
    } else if (how == absorbed_copy) {
      hearsay::absorb(value, copy);
    } else {
      value.merge(how == merged_copy ? copy : delta);
    }
    return V();
  };
}

}  // namespace detail
/// @endcond

}  // namespace hearsay::laws

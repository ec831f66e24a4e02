// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string_view>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/laws/codec_laws.hpp>
#include <hearsay/laws/law.hpp>
#include <hearsay/laws/mutation_laws.hpp>
#include <hearsay/laws/part_laws.hpp>
#include <hearsay/laws/state_laws.hpp>

namespace hearsay::laws {
namespace detail {

/// Returns `check` if the type has the required members, else null. `check` is a generic lambda, so its body
/// is compiled only if it is used.
template <class T, bool Has, class Check>
constexpr auto check_if(Check check) -> void (*)(trial<T>&) {
  if constexpr (Has) {
    return check;
  } else {
    return nullptr;
  }
}

}  // namespace detail

/// Returns all laws in the order of the report. `docs/reference/laws.md` explains each.
template <mutable_type T>
std::vector<law<T>> catalogue() {
  using detail::check_if;
  constexpr auto no_absorb = "the type has no member absorb(const T&)";
  constexpr auto no_part = "the type has no member part(cursor&, std::size_t)";
  constexpr auto no_summary = "the type has no members summary and part for a range";
  constexpr auto no_codec = "the type has no cereal functions";
  constexpr auto no_dots = "the type has no member context() that returns a causal_context";
  constexpr auto no_model = "hearsay::laws::model is not specialized for the type";
  return {
      {"total", "mutators and merge do not throw", [](trial<T>&) {}},
      {"commutative", "a ⊔ b = b ⊔ a", checks::commutative<T>},
      {"associative", "(a ⊔ b) ⊔ c = a ⊔ (b ⊔ c)", checks::associative<T>},
      {"idempotent", "a ⊔ a = a", checks::idempotent<T>},
      {"bottom", "a ⊔ ⊥ = a = ⊥ ⊔ a", checks::bottom<T>},
      {"alias", "x.merge(x) changes nothing", checks::alias<T>},
      {"inflation", "x ⊑ m(x): a mutation only adds information", checks::inflation<T>},
      {"delta_mutation", "x ⊔ δ(x) = m(x): the delta has the mutation's whole effect",
       checks::delta_mutation<T>},
      {"delta_order", "deltas join to the same state in any grouping and order, with any repetition",
       checks::delta_order<T>},
      {"absorb", "x.absorb(d) merges d and returns the changes",
       check_if<T, absorbing<T>>([](auto& t) { checks::absorb(t); }), no_absorb},
      {"minimal_changes", "x.absorb(d) returns nothing that x already contained",
       check_if<T, absorbing<T>>([](auto& t) { checks::minimal_changes(t); }), no_absorb},
      {"parts", "the parts join to the whole state, even if it changes during the walk",
       check_if<T, divisible<T>>([](auto& t) { checks::parts(t); }), no_part},
      {"redundancy", "no part is contained in the join of the others",
       check_if<T, divisible<T>>([](auto& t) { checks::redundancy(t); }), no_part},
      {"irreducible", "no smallest part is the join of smaller states", check_if < T,
       divisible<T> && !hearsay::detail::lasts < T >> ([](auto& t) { checks::irreducible(t); }),
       divisible<T> ? "a sum and what was erased of it are one part" : no_part},
      {"ranges", "the parts of adjacent ranges join to the whole state, and their summaries add up",
       check_if<T, summarized<T>>([](auto& t) { checks::ranges(t); }), no_summary},
      {"summaries", "two states have equal summaries of a range exactly if they are equal there",
       check_if<T, summarized<T>>([](auto& t) { checks::summaries(t); }), no_summary},
      {"canonical_bytes", "equal states have equal bytes",
       check_if<T, encodable<T>>([](auto& t) { checks::canonical_bytes(t); }), no_codec},
      {"round_trip", "decode(encode(a)) = a",
       check_if<T, encodable<T>>([](auto& t) { checks::round_trip(t); }), no_codec},
      {"strict_prefix", "truncated bytes are rejected",
       check_if<T, encodable<T>>([](auto& t) { checks::strict_prefix(t); }), no_codec},
      {"unique_dots", "no dot is issued twice",
       check_if<T, has_context<T>>([](auto& t) { checks::unique_dots(t); }), no_dots},
      {"model", "the value equals that of a naive model",
       check_if<T, modelled<T>>([](auto& t) { checks::value_model(t); }), no_model},
      {"reports", "mutators and merge report all that they change",
       check_if<T, reports_changes<T>>([](auto& t) { checks::reports(t); }),
       "the type does not declare reports_changes"},
  };
}

}  // namespace hearsay::laws

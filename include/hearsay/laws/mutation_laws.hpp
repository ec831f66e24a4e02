// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <exception>
#include <numeric>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/laws/law.hpp>

/// Laws of mutators and of the deltas that they return. Each function checks one law once.
namespace hearsay::laws::checks {

/// A mutation only adds information.
template <class T>
void inflation(trial<T>& t) {
  if (const auto* m = t.mutation()) t.below_or_equal("x ⊑ m(x)", m->before, m->after);
}

/// The delta has the mutation's whole effect. A mutation without effect returns bottom.
template <class T>
void delta_mutation(trial<T>& t) {
  const auto* m = t.mutation();
  if (m == nullptr || !t.same("x ⊔ δ(x) = m(x)", joined(m->before, m->delta), m->after)) return;
  if (m->before == m->after) t.same("δ(x) = ⊥ where m(x) = x", m->delta, T{});
}

/// Mutators and `merge` report all that they change. A node sends only that.
template <reports_changes T>
void reports(trial<T>& t) {
  const auto check = [&](std::string_view equation, const T& before, auto change) {
    T after = before;
    std::optional<T> reported;
    // Not a whole state, so that the journal does not make up for a missing report.
    if (const auto failure = hearsay::detail::journal_of<T>(after, reported, false, {}).run(change))
      std::rethrow_exception(failure);
    return t.same(equation, joined(before, reported.value_or(T{})), after);
  };
  const auto* const m = t.mutation();
  if (m == nullptr) return;
  choices numbers;
  t.past.copy_choices(*m, t.choose.made(), numbers);
  source again;
  again.elements(t.choose.elements());
  again.restart(numbers);
  replica writer(t.past.writer(m->replica), clock([m] { return m->wall; }));
  if (check("x ⊔ what m reports = m(x): end each mutator with hearsay::report", m->before,
            [&](T& x) { mutate<T>::apply(x, writer, again); })) {
    check("x ⊔ what x.merge(δ(x)) reports = x ⊔ δ(x): end merge with hearsay::report_merge", m->before,
          [&](T& x) { x.merge(m->delta); });
  }
}

/// Deltas join to the same state in any grouping and order. The check takes the deltas in random order and
/// puts each into the first of two groups, the second, or both, or merges it at the end.
template <class T>
void delta_order(trial<T>& t) {
  enum : std::size_t { one, other, both, later };
  const auto numbers = t.past.sendable();
  const auto delta = [&](std::size_t i) -> const T& { return t.past.operations()[numbers[i]].delta; };
  std::vector<std::size_t> order(numbers.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::vector<std::size_t> group(numbers.size());
  T left, right, in_order, all;
  for (std::size_t i = 0; i < order.size(); ++i) {
    std::swap(order[i], order[i + t.choose.below(order.size() - i)]);
    const auto to = group[order[i]] = t.choose.below(std::size_t{4});
    if (to == one || to == both) left.merge(delta(order[i]));
    if (to == other || to == both) right.merge(delta(order[i]));
    if (!t.choose.verbose()) continue;
    constexpr std::string_view words[] = {"first group", "second group", "both groups", "later"};
    t.explain("delta of step {} = {}: {}", t.past.operations()[numbers[order[i]]].step,
              print(delta(order[i])), words[to]);
  }
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (group[i] != later) in_order.merge(delta(i));
    all.merge(delta(i));
  }
  left.merge(right);
  if (!t.same("first group ⊔ second group = the same deltas, merged in the order of issue", left, in_order))
    return;
  for (const auto i : order) {
    if (group[i] == later) left.merge(delta(i));
  }
  if (!t.same("first group ⊔ second group ⊔ later = all deltas, merged in the order of issue", left, all))
    return;
  T states = t.past.state(0);
  for (std::size_t i = 1; i < t.past.replicas(); ++i) states.merge(t.past.state(i));
  t.same("⊔ all deltas = ⊔ all states", all, states);
}

/// No dot is issued twice. A mutation issues the dots that its delta contains and its writer had not seen. A
/// delta may contain seen dots only to remove their items. It may repeat a removal, as a tree does. If any
/// other such dot changes nothing, it was issued again. The first content of a document is exempt, because
/// equal content has equal dots.
template <has_context T>
void unique_dots(trial<T>& t) {
  causal_context issued;
  for (const auto& made : t.past.operations()) {
    causal_context fresh;
    made.delta.context().minus(made.before.context()).for_each_interval([&](replica_id by, interval dots) {
      if (hearsay::detail::derivation_of(by) == hearsay::detail::derivation::none) fresh.insert(by, dots);
    });
    const auto again = fresh.intersection(issued);
    if (!again.empty()) {
      t.fail("no dot is issued twice", fmt::format("step {} issues {}", made.step, again),
             "an earlier step issued the same");
      return;
    }
    fresh.for_each_interval([&](replica_id by, interval) {
      if (by == t.past.writer(made.replica)) return;
      t.fail("a new dot has the id of its writer", fmt::format("step {} issues {}", made.step, fresh),
             fmt::format("the writer is {}", t.past.writer(made.replica)));
    });
    issued.merge(fresh);
    if constexpr (absorbing<T>) {
      T x = made.before;
      auto stale = made.delta.context().minus(x.absorb(made.delta).context());
      if (stale.empty()) continue;
      const causal_context with_items = T(made.delta).absorb(made.before).context();
      for (const auto& other : t.past.operations()) {
        const causal_context changed = T(other.delta).absorb(made.delta).context();
        stale = stale.minus(changed.intersection(other.delta.context()).minus(with_items));  // only removed
      }
      if (stale.empty()) continue;
      t.fail("every dot in a delta changes the writer's state",
             fmt::format("the delta of step {} contains {}", made.step, stale),
             "seen before: " + print(made.before.context()));
    }
  }
}

/// The value of each replica is the one that the model expects for the operations that the replica has seen.
template <modelled T>
void value_model(trial<T>& t) {
  if (t.past.wide_ids()) return;  // a model knows the replicas by `history::id`
  using op = typename model<T>::op;
  std::vector<issued<op>> all;
  all.reserve(t.past.operations().size());
  source again;
  again.elements(t.choose.elements());
  choices numbers;
  for (const auto& made : t.past.operations()) {
    t.past.copy_choices(made, t.choose.made(), numbers);
    again.restart(numbers);
    all.push_back({model<T>::draw(again), made.replica, made.wall, made.saw});
  }
  for (std::size_t i = 0; i < t.past.replicas(); ++i) {
    const auto value = model<T>::value(t.past.state(i));
    const auto expected = model<T>::expected(std::span<const issued<op>>(all), t.past.seen(i));
    if (value == expected) continue;
    t.explain("the state is that of r{}", i);
    t.same("value of the state = what the model expects", value, expected);
    return;
  }
}

}  // namespace hearsay::laws::checks

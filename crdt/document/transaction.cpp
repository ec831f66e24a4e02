// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <utility>
#include <vector>

#include <hearsay/document/detail/transaction.hpp>

#include "change.hpp"

namespace hearsay::detail {
namespace {

// The open transactions of a thread. The function of one can begin another one, also on another document.
struct transaction_level {
  transaction* open = nullptr;
  const transaction_level* outer = nullptr;
};
thread_local const transaction_level* innermost = nullptr;

// A merge needs memory for each dot that it removes.
constexpr std::uint64_t dots_at_once = 1024;

// Merges what a delta says about some dots that the state has seen. The last ones come first, since earlier
// characters of a text are the parents of later ones.
void merge_in_steps(document& state, const document& delta, const causal_context& dots) {
  std::vector<causal_context::run> all;
  dots.for_each_interval([&](replica_id by, interval run) { all.emplace_back(by, run.lo, run.hi); });
  for (auto each = all.rbegin(); each != all.rend(); ++each) {
    for (auto [by, left] = *each; left.lo <= left.hi;) {
      causal_context step;
      const std::uint64_t first = left.hi - std::min(left.hi - left.lo, dots_at_once);
      step.insert(by, {first, std::exchange(left.hi, first - 1)});
      document part = causal_access::restrict(delta, step);
      causal_access::context(part) = std::move(step);
      causal_access::join(state, part);
    }
  }
}

// Adds the leaves of a delta that have these dots, which the state has not seen.
void adopt(document& state, const document& delta, const causal_context& dots) {
  causal_access::context(state).merge(dots);
  dots.for_each_interval([&](replica_id by, interval within) {
    causal_access::store(delta).for_each(by, within, [&](interval run, const path_store::leaf& each) {
      return causal_access::store(state).insert(by, run, each), true;
    });
  });
}

// Afterwards, the state has never seen these dots.
void forget(document& state, const causal_context& dots) {
  merge_in_steps(state, document(), dots);
  causal_access::context(state) = state.context().minus(dots);
}

// The old content goes only when all new content is there, so that the change can be taken back without
// memory.
void merge_large(document& state, const document& delta) {
  const causal_context fresh = delta.context().minus(state.context()), old = delta.context().minus(fresh);
  try {
    adopt(state, delta, fresh);
  } catch (...) {
    forget(state, fresh);
    throw;
  }
  merge_in_steps(state, delta, old);
}

}  // namespace

transaction* transaction::of(const document& state) noexcept {
  for (const transaction_level* each = innermost; each != nullptr; each = each->outer) {
    if (&each->open->state_ == &state) return each->open;
  }
  return nullptr;
}

document transaction::run(document& state, replica& by, function_ref<void()> change, document* earlier) {
  transaction open(state, stamp(state, by));
  const transaction_level level{&open, innermost};
  innermost = &level;
  try {
    change();
  } catch (...) {
    innermost = level.outer;
    forget(state, open.touched_);
    adopt(state, open.before_, open.before_.context());
    throw;
  }
  innermost = level.outer;
  if (transaction* const around = of(state)) around->remember(open.before_, open.touched_);
  report(state, open.delta_);
  if (earlier != nullptr) *earlier = std::move(open.before_);
  return std::move(open.delta_);
}

timestamp transaction::stamp(const document& state, replica& by) {
  const transaction* const open = of(state);
  return open != nullptr ? open->written_ : by.time().now();
}

void transaction::remember(const document& from, const causal_context& dots) {
  const causal_context first = dots.minus(touched_);
  causal_access::join(before_, causal_access::restrict(from, first));
  touched_.merge(first);
}

void transaction::prepare(const document& state, const causal_context& dots) {
  if (transaction* const open = of(state)) open->remember(state, dots);
}

void transaction::report(const document& state, const document& delta) {
  transaction* const open = of(state);
  open != nullptr ? causal_access::join(open->delta_, delta) : report_in_place(state, delta);
}

void transaction::begin(document& state, replica& by, const nlohmann::json& value) {
  assert(state.is_bottom());
  if (is_open(state) || nested_change::lender_of(state.context()) != nullptr)
    return void(state.set(by, {}, value));
  document delta;
  document_change(state, by, by.time().now(), delta).write(route({}), nullptr, value, assignment::mode::set);
  journal::require_mergeable(state, delta);
  causal_access::store(state) = std::move(causal_access::store(delta));
  causal_access::context(state) = std::move(causal_access::context(delta));
  report_in_place(state, state);
}

void transaction::commit(document& state, const document& delta) {
  journal::require_mergeable(state, delta);
  prepare(state, delta.context());
  try {
    if (state
            .is_bottom()) {  // `join` would assign the state, and an update would then compare it with a copy
      causal_context context = delta.context();
      causal_access::store(state) = causal_access::store(delta);
      causal_access::context(state) = std::move(context);
    } else if (delta.context().dots() > dots_at_once) {
      merge_large(state, delta);
    } else {
      causal_access::join(state, delta);
    }
  } catch (...) {
    // The state keeps the part that it merged before memory ran out, so peers have to get that part, too.
    if (!is_open(state)) report_in_place(state, causal_access::restrict(state, delta.context()));
    throw;
  }
  report(state, delta);
}

}  // namespace hearsay::detail

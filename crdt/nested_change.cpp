// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <stdexcept>

#include <hearsay/crdt/detail/nested_change.hpp>

namespace hearsay::detail {

std::exception_ptr nested_change::error() {
  return std::make_exception_ptr(std::logic_error(
      "hearsay: a container can only be read while `update` changes one of its values or fields, and so can "
      "a copy that was made then. This call has changed nothing. Make it after that `update` has returned"));
}

void nested_change::refuse() { std::rethrow_exception(error()); }

const causal_context& nested_change::follow(const causal_context& own) noexcept {
  for (const nested_change* each = top(); each != nullptr; each = each->outer_) {
    if (each->from_ == &own) return follow(*each->to_);
  }
  return own;
}

// The outermost container is not enough: its index gets the dots of a change only at the end.
causal_context nested_change::alive(const causal_context& among) const {
  causal_context found;
  for (const nested_change* each = this; each != nullptr; each = lender_of(*each->from_))
    each->find_(each->container_, among, found);
  return found;
}

void nested_change::require_unused(const causal_context& dots) const {
  const auto used = alive(dots).next_interval({});
  if (!used) return;
  throw std::invalid_argument(fmt::format(
      "hearsay: cannot merge this state into a nested value, because its dot {} belongs to another key or "
      "field. Nothing was changed. Merge only a copy of the same value, and before its writer changes other "
      "values. To copy content, add it with the mutators of the value",
      dot{used->by, used->counters.lo}));
}

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <exception>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/component.hpp>

namespace hearsay::detail {

bool for_each_interval(const causal_context& context, const range& within,
                       function_ref<bool(replica_id, interval)> f) {
  dot from{{within.from.first}, within.from.second};
  for (bool more = within.from.field == 0; more;) {
    const auto found = context.next_interval(from);
    if (!found) break;
    auto [by, seen] = std::pair(found->by, found->counters);
    if (by == from.by) seen.lo = std::max(seen.lo, from.counter);
    if (!within.contains({0, by.value, seen.lo})) break;
    if (within.to <= place{0, by.value, seen.hi}) seen.hi = within.to.second - 1;
    if (!f(by, seen)) return false;
    from = dot{by, seen.hi + 1};
    if (from.counter == 0) more = ++from.by.value != 0;  // this was the last counter
  }
  return true;
}

causal_context shifted(const causal_context& events, std::uint64_t by) {
  causal_context all;
  events.for_each_interval([&](replica_id writer, interval run) { all.insert({writer.value + by}, run); });
  return all;
}

std::exception_ptr incomplete_record() {
  return std::make_exception_ptr(std::invalid_argument(
      "hearsay: the record is new or was erased, and the update has not set all members in `crdt_required`. "
      "Nothing "
      "was changed. Set them in the call that creates a record, and check `contains` before you change one"));
}

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt/detail/stores/dot_counts.hpp>

namespace hearsay::detail {
namespace {

dot_counts::total sum(interval run, bool down) {
  const auto amount = static_cast<dot_counts::total>(run.hi - run.lo) + 1;
  return down ? -amount : amount;
}

}  // namespace

void dot_counts::count(causal_context& context, replica_id by, std::uint64_t amount, bool down,
                       causal_context& seen, dot_counts& delta) {
  const auto first = context.next(by);
  const interval fresh{first, first + (amount - 1)};
  if (fresh.hi < first)
    throw exhausted_error("resettable_counter: the replica has too few dots left; write with a new replica");
  seen.insert(by, fresh);
  delta.insert(by, fresh, down);
  insert(by, fresh, down);
  try {
    context.insert(by, fresh);
  } catch (...) {
    erase(by, fresh, down);
    throw;
  }
}

void dot_counts::clear(causal_context& seen) {
  for_each_dot([&](replica_id by, interval run) { seen.insert(by, run); });
  *this = {};
}

dot_counts::leaf dot_counts::insert(replica_id by, interval run, leaf down) {
  runs_.insert(by, run, down);
  total_ += sum(run, down);
  return down;
}

void dot_counts::erase(replica_id by, interval run, leaf down) {
  runs_.erase(by, run);
  total_ -= sum(run, down);
}

}  // namespace hearsay::detail

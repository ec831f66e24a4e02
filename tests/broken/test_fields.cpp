// SPDX-License-Identifier: BSL-1.0

// Rules for counters and fields that look right. Replicas agree under each of them, on a wrong value.
#include <cstdint>
#include <vector>

#include <hearsay/laws.hpp>

#include "tests/broken/caught.hpp"

namespace fields_test {

using namespace hearsay;

/// A type that keeps an `Inner` and is judged by the model of `Right`.
template <class Right, class Inner>
struct posing {
  Inner inner;

  void merge(const posing& other) { inner.merge(other.inner); }
  friend bool operator==(const posing&, const posing&) = default;
  fmt::appender print(fmt::appender out) const { return inner.print(out); }
};

/// The sum of a replica moves to a new dot with each increment, and so brings back what was erased.
using moving_sums = posing<or_counter, or_map<replica_id, lww_field<std::int64_t>>>;

moving_sums perform(moving_sums& x, replica& me, const laws::model<or_counter>::op& op) {
  if (op.erases) return {x.inner.clear(me)};
  if (op.amount == 0) return {};
  return {x.inner.update(me, me.id(),
                         [&](auto& sum) { sum.set(me, op.amount + (sum.empty() ? 0 : *sum.get())); })};
}
std::int64_t shown(const moving_sums& x) {
  std::int64_t total = 0;
  for (const auto& [writer, sum] : x.inner) total += *sum.get();
  return total;
}

/// A reset subtracts what it has seen, so two concurrent ones subtract it twice.
using subtracting_reset = posing<or_counter, pn_counter>;

subtracting_reset perform(subtracting_reset& x, replica& me, const laws::model<or_counter>::op& op) {
  const std::int64_t amount = op.erases ? -x.inner.value() : op.amount;
  return {amount < 0 ? x.inner.decrement(me, -amount) : x.inner.increment(me, amount)};
}
std::int64_t shown(const subtracting_reset& x) { return x.inner.value(); }

/// A clear wins by its time, and so removes a write that it has not seen.
using timed_clear = posing<lww_field<std::uint64_t>, lww_map<int, std::uint64_t>>;

timed_clear perform(timed_clear& x, replica& me, const laws::model<lww_field<std::uint64_t>>::op& op) {
  return {op.value ? x.inner.put(me, 0, *op.value) : x.inner.erase(me, 0)};
}
std::vector<std::uint64_t> shown(const timed_clear& x) {
  return x.inner.contains(0) ? std::vector{*x.inner.get(0)} : std::vector<std::uint64_t>();
}

}  // namespace fields_test

template <class Right, class Inner>
struct hearsay::laws::model<fields_test::posing<Right, Inner>> : model<Right> {
  static auto value(const fields_test::posing<Right, Inner>& x) { return shown(x); }
};

template <class Right, class Inner>
struct hearsay::laws::mutate<fields_test::posing<Right, Inner>> {
  static auto apply(fields_test::posing<Right, Inner>& x, replica& me, source& c) {
    return perform(x, me, model<Right>::draw(c));
  }
};

TEMPLATE_TEST_CASE("model: a lawful type with a wrong rule for erasing", "", fields_test::moving_sums,
                   fields_test::subtracting_reset, fields_test::timed_clear) {
  CHECK(broken_laws(hearsay::laws::check<TestType>({.cases = 1500, .seed = 1})) ==
        std::vector<std::string>{"model"});
}

// SPDX-License-Identifier: BSL-1.0
#include "subject.hpp"

namespace growth {

using namespace hearsay;

void counters() {
  constexpr replica_id other{1};
  study<g_counter>("g_counter", "increment", log_w, [](auto& x, replica& me, std::size_t) {
    return x.increment(me);
  }).read("value", constant, [](const auto& x, std::size_t) { return x.value(); });
  study<pn_counter>("pn_counter", "increment", log_w, [](auto& x, replica& me, std::size_t) {
    return x.increment(me);
  }).change("decrement", log_w, [](auto& x, replica& me, std::size_t) {
      return x.decrement(me);
    }).read("value", constant, [](const auto& x, std::size_t) { return x.value(); });
  study<resettable_counter>("resettable_counter", "increment", log_w, [](auto& x, replica& me, std::size_t) {
    return x.increment(me);
  }).change("decrement", log_w, [](auto& x, replica& me, std::size_t) {
      return x.decrement(me);
    }).read("value", constant, [](const auto& x, std::size_t) { return x.value(); });
  study<or_counter>("or_counter", "increment", log_w, [](auto& x, replica& me, std::size_t) {
    return x.increment(me);
  }).change("decrement", log_w, [](auto& x, replica& me, std::size_t) {
      return x.decrement(me);
    }).read("value", constant, [](const auto& x, std::size_t) { return x.value(); });
  study<bounded_counter>("bounded_counter", "increment", log_w,
                         [](auto& x, replica& me, std::size_t) { return x.increment(me, 1000); })
      .change("decrement", log_w, [](auto& x, replica& me, std::size_t) { return x.decrement(me); })
      .change("transfer", log_w, [&](auto& x, replica& me, std::size_t) { return x.transfer(me, other, 1); })
      .read("value", constant, [](const auto& x, std::size_t) { return x.value(); });
  study<bounded_counter>(
      "bounded_counter, transfers", "transfer_all", by_writers,
      [&](auto& x, replica& me, std::size_t) { return x.increment(me), x.transfer_all(me, other); })
      .read("rights", by_writers, [&](const auto& x, std::size_t) { return x.rights(other); })
      .read("holders", by_writers, [](const auto& x, std::size_t) { return x.holders(); });
  study<counter_map<std::size_t>>("counter_map", "increment", log_w, [](auto& x, replica& me, std::size_t i) {
    return x.increment(me, i, me.time().after(std::chrono::hours(1)));
  }).change("decrement", log_w, [](auto& x, replica& me, std::size_t i) {
      return x.decrement(me, i);
    }).container();
  study<counter_map<std::size_t>>("counter_map, one key", "increment", log_w,
                                  [](auto& x, replica& me, std::size_t) { return x.increment(me, 0); })
      .read("value", constant, [](const auto& x, std::size_t) { return x.value(0U); })
      .once("erase", by_writers, [](auto& x, replica& me) { return x.erase(me, 0); });
}

void registers() {
  study<max_register<std::size_t>>("max_register", "raise", constant,
                                   [](auto& x, replica& me, std::size_t i) { return x.raise(me, i); })
      .read("get", constant, [](const auto& x, std::size_t) { return x.get(); });
  study<min_register<std::size_t>>("min_register", "lower", constant,
                                   [](auto& x, replica& me, std::size_t i) { return x.lower(me, i); })
      .read("get", constant, [](const auto& x, std::size_t) { return x.get(); });
  study<lww_register<std::size_t>>("lww_register", "set", constant, [](auto& x, replica& me, std::size_t i) {
    return x.set(me, i);
  }).read("get", constant, [](const auto& x, std::size_t) { return x.get(); });
  study<mv_register<std::size_t>>(
      "mv_register", "set", by_writers, [](auto& x, replica& me, std::size_t i) { return x.set(me, i); },
      true)
      .read("values", by_writers, [](const auto& x, std::size_t) { return x.values(); });
  study<lww_field<std::size_t>>(
      "lww_field", "set", by_writers, [](auto& x, replica& me, std::size_t i) { return x.set(me, i); }, true)
      .read("get, until", by_writers,
            [](const auto& x, std::size_t) { return std::pair(x.get(), x.until()); });
  study<ew_flag>(
      "ew_flag", "enable", by_writers, [](auto& x, replica& me, std::size_t) { return x.enable(me); }, true)
      .once("disable", by_writers, [](auto& x, replica& me) { return x.disable(me); })
      .read("enabled", constant, [](const auto& x, std::size_t) { return x.enabled(); });
  study<dw_flag>(
      "dw_flag", "disable", by_writers, [](auto& x, replica& me, std::size_t) { return x.disable(me); }, true)
      .once("enable", by_writers, [](auto& x, replica& me) { return x.enable(me); })
      .read("enabled", constant, [](const auto& x, std::size_t) { return x.enabled(); });
}

}  // namespace growth

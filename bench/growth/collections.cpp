// SPDX-License-Identifier: BSL-1.0
#include "subject.hpp"

namespace growth {

using namespace hearsay;

void sets_and_maps() {
  study<g_set<std::size_t>>("g_set", "add", constant, [](auto& x, replica& me, std::size_t i) {
    return x.add(me, i);
  }).container();
  study<two_phase_set<std::size_t>>("two_phase_set", "add", constant,
                                    [](auto& x, replica& me, std::size_t i) { return x.add(me, i); })
      .container();
  study<or_set<std::size_t>>("or_set", "add", constant, [](auto& x, replica& me, std::size_t i) {
    return x.add(me, i);
  }).container();
  study<rw_set<std::size_t>>("rw_set", "add", constant, [](auto& x, replica& me, std::size_t i) {
    return x.add(me, i);
  }).container(linear);
  study<lww_map<std::size_t, std::size_t>>(
      "lww_map", "put", constant, [](auto& x, replica& me, std::size_t i) { return x.put(me, i, i); })
      .container();
  study<or_map<std::size_t, or_set<std::size_t>>>(
      "or_map", "update", constant,
      [](auto& x, replica& me, std::size_t i) { return x.update(me, i, [&](auto& set) { set.add(me, i); }); })
      .change("put", constant,
              [](auto& x, replica& me, std::size_t i) {
                return x.put(me, i, [&](auto& set) { set.add(me, i); });
              })
      .read("copy of a value", by_writers, [](const auto& x, std::size_t i) { return x.copy(i); })
      .container();
}

void compositions() {
  using fields = std::pair<or_set<std::size_t>, or_counter>;
  study<or_map<std::size_t, counter_map<std::size_t>>>(
      "or_map of counter_maps", "update", log_w,
      [](auto& x, replica& me, std::size_t i) {
        return x.update(me, i % 2, [&](auto& all) { all.increment(me, i); });
      })
      .once("erase", linear, [](auto& x, replica& me) { return x.erase(me, 0); });
  study<or_map<std::size_t, lww_field<std::size_t>>>(
      "or_map, one field", "update", by_writers,
      [](auto& x, replica& me, std::size_t i) { return x.update(me, 0, [&](auto& one) { one.set(me, i); }); },
      true);
  study<record<fields>>("record", "update", log_w, [](auto& x, replica& me, std::size_t i) {
    return i % 2 == 0 ? x.template update<0>([&](auto& set) { set.add(me, i); })
                      : x.template update<1>([&](auto& sum) { sum.increment(me); });
  }).read("get", constant, [](const auto& x, std::size_t) { return &x.template get<0>(); });
  study<product<fields>>("product", "update", log_w, [](auto& x, replica& me, std::size_t i) {
    return i % 2 == 0 ? x.template update<0>([&](auto& set) { set.add(me, i); })
                      : x.template update<1>([&](auto& sum) { sum.increment(me); });
  }).read("get", constant, [](const auto& x, std::size_t) { return &x.template get<0>(); });
  study<named_fields>("named_fields", "update", constant, [](auto& x, replica& me, std::size_t i) {
    return x.update(me, field<or_set<std::size_t>>("a"), [&](auto& set) { set.add(me, i); });
  }).read("get", linear, [](const auto& x, std::size_t) { return x.get(field<or_set<std::size_t>>("a")); });
  study<lexicographic<max_register<std::size_t>, or_set<std::size_t>>>(
      "lexicographic", "update", constant,
      [](auto& x, replica& me, std::size_t i) { return x.update([&](auto& set) { set.add(me, i); }); })
      .once("advance", linear,
            [](auto& x, replica& me) { return x.advance([&](auto& term) { term.raise(me, 1); }); });
}

}  // namespace growth

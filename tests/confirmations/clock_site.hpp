// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::clocks {

using sessions = hearsay::or_map<int, hearsay::lww_field<int>>;
inline constexpr std::int64_t two_hours = 7'200'000;

/// All have opened the sessions, and node 0 has written one that lasts for an hour.
struct site : members {
  explicit site(std::size_t count) : members(count) {
    for (std::size_t i = 0; i < count; ++i) count_at(i);
    log_in(0, 1);
    REQUIRE(sync(0, count));
  }
  void log_in(std::size_t i, int user) {
    const auto change = [user](sessions& all, hearsay::replica& me) {
      all.update(me, user, [&](auto& one) { one.set(me, user, me.time().after(1h)); });
    };
    (*this)[i].update((*this)[i].open<sessions>("sessions", now()), change, now());
  }
  std::size_t count_at(std::size_t i) {
    return (*this)[i].open<sessions>("sessions", now())->read([](const sessions& all) { return all.size(); });
  }
  void set_clock(std::size_t i, std::int64_t offset) {
    clock_of(i).offset = offset;
    run_for(3min);
  }
  /// Adds a process to the shared folder of a node.
  std::size_t add_process(std::size_t keeper, bool with_disk = false) {
    gossip::options its = options;
    its.seeds = {name(keeper)};
    its.mirror = true;
    const std::size_t number = size();
    add(its);
    crash(number);
    set_behind_nat(number, true);
    clock_of(number) = clock_of(keeper);
    with_disk ? restart(number, its) : restart_without_disk(number, its);
    REQUIRE(run_until(now() + 1min, [&] { return (*this)[number].has_joined(); }));
    count_at(number);
    return number;
  }
  std::string flaw_of_export(std::size_t i) {
    gossip::export_wait wait = (*this)[i].prepare_export(now());
    REQUIRE(run_until(now() + 1min, [&] { return wait.ready(now()); }));
    return wait.flaw();
  }
  bool is_safe_to_stop(std::size_t i) {
    (*this)[i].begin_survey(now());
    run_for(250ms);
    return (*this)[i].status(now()).objects_only_here == 0;
  }
};

}  // namespace confirmation_scenes::clocks

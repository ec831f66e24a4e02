// SPDX-License-Identifier: BSL-1.0
//
// Servers and clients whose clocks are off by minutes.
#include "tests/storm/spaces.hpp"

namespace storm {

// A client shares the fast clock of its servers, and writes. After their correction, a new client has to show
// that.
void spaces::correct_fast_servers() {
  constexpr duration error = 5min;
  process &writer = processes.at(1), &newcomer = processes.front();
  settle();
  for (process& each : processes) kill(each);
  const auto set_clocks = [&](duration to) {
    for (server* each : servers_of(writer.space)) {
      stop(*each);
      each->machine.clock_error = to / 1ms;
      each->machine.start();
    }
  };
  const auto prices = [this](process& at) { return handle(*at.node, kind::map, "prices", now()); };
  note("the servers", "have a fast clock");
  set_clocks(error);
  spaces_test::device& its = device_of(writer);
  const std::int64_t own_error = std::exchange(its.clock_error, error / 1ms);
  const duration valid = std::exchange(its.token.valid, 1h);
  start(writer);
  const std::string value = std::to_string(now() / 1ms);
  require(run(10min, [&] { return writer.node->caught_up(); }),
          "a client does not catch up beside fast servers");
  prices(writer).apply({{"do", "set"}, {"key", ""}, {"value", value}}, now());
  require(sync(writer, 2, 10min).has_value(), "a client gets no copy beside fast servers");
  run(30s);  // for the partner
  kill(writer);
  its.clock_error = own_error, its.token.valid = valid;
  set_clocks(0s);
  if (draw.one_in(2)) wipe(newcomer);
  start(newcomer);
  prices(newcomer);
  require(run(10min, [&] { return newcomer.node->caught_up(); }),
          "a client does not catch up after a correction");
  require(prices(newcomer).value().value("", "") == value, "a client hides a write that its server shows");
  run(error);  // until the stamps are in the past
  settle();
}

// A follower with a fast clock ends an entry that it copies. After its correction, a clean status has to
// mean that the entry is back.
void spaces::correct_fast_follower() {
  constexpr duration ttl = 30min, error = 31min;
  server &first = servers.front(), &second = servers.at(1);
  process& user = processes.front();
  const auto sessions = [this](gossip::engine& at) {
    return handle(at, kind::expiring_map, "sessions", now());
  };
  settle();
  stop(second);
  sessions(*user.node).apply({{"do", "set"}, {"key", "ann"}, {"value", ""}, {"lifetime", ttl / 1ms}}, now());
  end_log(user);
  note(second.machine.name, "follows with a fast clock");
  second.machine.clock_error = error / 1ms;
  second.machine.start();
  run(draw.up_to(5min));
  stop(second);
  second.machine.clock_error = 0;
  second.machine.start();
  await_clean_status(second);
  first.machine.crash();
  require(sessions(*second.machine.core->copy_of(user.space, now())()).value().contains("ann"),
          "a corrected server lacks an entry with a TTL, and its status is clean");
  first.machine.start();
  run(error);  // until the stamps are in the past
  settle();
}

// A new follower copies a map in which one write is ahead of its clock, and one key was erased a day ago. Its
// partner goes down, and a client returns that has missed both changes.
void spaces::copy_beside_early_write() {
  server &first = servers.front(), &second = servers.at(1);
  process &user = processes.front(), &away = processes.at(1);
  const duration error = 20min + draw.up_to(10min);
  const bool is_slow = draw.one_in(2);
  const auto offers = [this](process& at) { return handle(*at.node, kind::map, "offers", now()); };
  const auto set = [&](const char* key, const json& value) {
    offers(user).apply({{"do", "set"}, {"key", key}, {"value", value}}, now());
  };
  settle();
  set("sold", ""), set("price", "old"), offers(away);
  settle();
  kill(away);
  set("sold", nullptr);
  end_log(user);
  run(30h);
  stop(second);
  spaces_test::device& its = device_of(user);
  const std::int64_t own_error = std::exchange(its.clock_error, is_slow ? 0 : error / 1ms);
  start(user);
  set("price", "new");  // before it has the time of its server
  require(sync(user, 2, 10min).has_value(), "a write with a wrong clock gets no copy");
  end_log(user);
  its.clock_error = own_error;
  run(2min);

  note(second.machine.name, is_slow ? "copies with a slow clock" : "copies an early write");
  second.machine.clock_error = is_slow ? -error / 1ms : 0;
  replace(second, std::nullopt);
  await_clean_status(second);
  first.machine.crash();
  if (draw.one_in(2)) second.machine.crash(), second.machine.start();
  const duration valid = std::exchange(device_of(away).token.valid, 2h);
  start(away);
  offers(away);
  run(5min);
  require(!offers(away).value().contains("sold"), "a client keeps a key that was erased a day ago");
  require(offers(away).value().contains("price"), "a value goes before the write that has replaced it");
  run(error);
  require(offers(away).value().value("price", "") == "new", "a follower lacks a write that had to wait");
  device_of(away).token.valid = valid;
  kill(away), stop(second);
  settle();
}

}  // namespace storm

// SPDX-License-Identifier: BSL-1.0
//
// What a storm draws for spaces: the limits, the clients, the faults, and the tasks of the operator.
#include <fmt/format.h>

#include "tests/storm/spaces.hpp"

namespace storm {

void spaces::vary() {
  world.latency = 100us + draw.up_to(draw.one_in(2) ? 2ms : 60ms);
  world.disk_time = draw.up_to(draw.one_in(4) ? 300ms : 3ms);
  world.work_time = draw.up_to(draw.one_in(4) ? 300ms : 1ms);
  hearsay::spaces::server_limits limits{.sleep_after = 3s + draw.up_to(draw.one_in(4) ? 42s : 3s)};
  has_small_spaces_ = draw.one_in(4);
  if (has_small_spaces_) limits.space_bytes = 500 + draw.below(5'000);
  if (draw.one_in(8)) limits.memory_bytes = 50'000 + draw.below(100'000);
  if (draw.one_in(8)) limits.unsent_bytes = 200 + draw.below(2000);
  if (draw.one_in(8)) limits.rate = 20'000 + draw.below(100'000);
  for (server& each : servers) {
    each.machine.crash();
    each.machine.options.limits = limits;
    each.machine.start();
  }
  for (const char* space : {"a", "a", "b"}) add_client(space);
  if (draw.one_in(2)) add_tab(processes.front());
  if (draw.one_in(2)) add_client("a", true);
  if (draw.one_in(3)) add_client("b", draw.one_in(2));
  const bool wrong_clocks = draw.one_in(3), shares = draw.one_in(3);
  if (shares && draw.one_in(8)) world.sockets.byte_time = draw.up_to(60us);
  for (process& each : processes) {
    spaces_test::device& its = device_of(each);
    its.token.valid = 8s + draw.up_to(draw.one_in(2) ? 30s : 1h);
    its.ignores_rights = each.reader && draw.one_in(2);
    if (draw.one_in(8)) its.byte_time = draw.up_to(125us);
    if (shares && !each.reader) note(each.name, "shares its socket"), its.share_sockets();
    if (wrong_clocks && !tabs_.contains(each.number)) {
      its.clock_error = static_cast<std::int64_t>(draw.below(8'000)) - 4'000;
      note(each.name, "has a wrong clock", fmt::format("by {} ms", its.clock_error));
    }
    start(each);
  }
}

void spaces::change_right(process& at, bool may_write) {
  using hearsay::spaces::right;
  if (at.reader || tabs_.contains(at.number)) return;
  note(at.name, may_write ? "may write" : "becomes a reader");
  at.demoted |= !may_write;
  device_of(at).token.access = may_write ? right::write : right::read;
  device_of(at).link->renew_token(now());
}

// A page may also return from the back/forward cache, and go on.
void spaces::leave_page(process& at) {
  if (at.ending) return;
  const auto saved = at.node->count_copies(2, now());
  run(draw.up_to(draw.one_in(2) ? 1s : 10s));
  if (at.node == nullptr) return;
  note(at.name, "leaves its page");
  device_of(at).link->hand_over(now());
  device_of(at).serve();
  if (draw.one_in(2)) kill(at);
}

// One process hands its writer id on, and the space may sleep before the next one writes.
void spaces::run_job(process& at) {
  draw.one_in(2) ? stop(at) : leave_page(at);
  run(draw.up_to(draw.one_in(2) ? 1s : 15s));
  process& next = at.space == "a" ? processes.at(draw.below(2)) : at;
  start(next);
  run(3s, [&] { return next.node->caught_up(); });
  write(next, *draw.any_of(subjects_of(next.space)));
}

void spaces::come_or_go() {
  process& at = processes.at(draw.below(processes.size()));
  if (at.node == nullptr) {
    device_of(at).ignores_rights |= at.reader && draw.one_in(4);
    start(at);
    if (!at.reader) catch_up(at);
    return;
  }
  switch (draw.below(9)) {
    case 0:
      return destroys && draw.one_in(3) ? wipe(at) : kill(at);
    case 1:
      return start(at);
    case 2:
      return isolate(at);
    case 3:
      return stop(at);
    case 4:
      return run_job(at);
    case 5:
      if (destroys && draw.one_in(3)) return copy_folder(processes.at(0), processes.at(1));
      return change_right(at, !draw.one_in(3));
    default:
      note(at.name, "is online");
      device_of(at).has_tokens = !draw.one_in(8);
      return device_of(at).link->set_online(true, now());
  }
}

void spaces::disturb() {
  process& user = processes.at(draw.below(processes.size()));
  server& at = *draw.any_of(servers_of(user.space));
  spaces_test::server_machine& machine = at.machine;
  if (!machine.core) {
    note(machine.name, "starts");
    return machine.start();
  }
  switch (draw.below(10)) {
    case 0:
      note(machine.name, "crashes");
      return machine.crash(draw.one_in(4));
    case 1:
      return stop(at);
    case 2:
      if (moved_.empty()) backup_ = back_up(at);
      return;
    case 3:
      machine.disk_hangs = draw.one_in(3);
      machine.disk.filled = draw.one_in(5);
      return note(machine.name, machine.disk_hangs || machine.disk.filled ? "cannot save" : "can save");
    case 4:
      note(machine.name, "revokes", user.name);
      machine.core->revoke(user.name, now());
      if (has_set_clocks_) locked_out_[user.name] = now() + 15s;
      return machine.serve();
    case 5:
      if (user.reader || user.demoted || !draw.one_in(6)) return;
      note(user.name, "starts so often that the servers fold its origins");
      for (int left = 50; left > 0; --left) {
        start(user);
        handle(*user.node, kind::counter, "starts", now()).apply({{"do", "add"}, {"by", 1}}, now());
        run(draw.up_to(600ms));
      }
      return;
    case 6: {
      note(machine.name, "is frozen");
      const instant until = now() + draw.up_to(draw.one_in(2) ? 3s : 25s);
      for (const std::uint64_t each : world.connections_of(machine)) world.pause(each, machine, until);
      return;
    }
    case 7:
      has_set_clocks_ = true;
      machine.clock_error = draw.one_in(2) ? 0 : static_cast<std::int64_t>(draw.below(10'000)) - 5'000;
      return note(machine.name, "has its clock set", fmt::format("to {} ms", machine.clock_error));
    default:
      note(machine.name, "loses a connection");
      if (const auto open = world.connections_of(machine); !open.empty()) world.cut(draw.any_of(open));
  }
}

void spaces::strike(const promise& said) {
  for (const std::string space : names) {
    for (server* each : servers_of(space)) {
      if (said.of.contains(each->disk)) check_server(*each, space);
    }
  }
  for (server& each : servers) {
    if (each.machine.core && draw.one_in(2)) each.machine.crash();
  }
  const bool all_clients = destroys && said.of.size() > 1 && draw.one_in(2);
  for (process& each : processes) all_clients ? wipe(each) : kill(each);
}

void spaces::retire(process& which) { sync(which, 2) && destroys ? wipe(which) : kill(which); }

// A new client comes before the one that has a copy.
void spaces::damage() {
  process &newcomer = processes.at(1), &holder = processes.front();
  server& at = *draw.any_of(servers_of(holder.space));
  if (!at.machine.disk.all.contains(holder.space)) return;  // nobody was allowed to write
  stop(at);
  note(at.machine.name, "has a damaged record");
  auto& records = at.machine.disk.all.at(holder.space).records;
  std::next(records.begin(), static_cast<std::ptrdiff_t>(draw.below(records.size())))->second.clear();
  for (process& each : processes) kill(each);
  at.machine.start();
  wipe(newcomer);
  start(newcomer);
  catch_up(newcomer);
  run(draw.up_to(1min));
  at.machine.core->repair(holder.space, now());  // as a GET does
  heal();
  run(2min);
  if (!at.machine.core->stats().damaged.empty()) note("the operator", "accepts damage");
  at.machine.core->accept_damage(holder.space, now());
  at.machine.serve();
  settle();
}

// One client is left with what another one has written since the backup. It logs out after a sync.
void spaces::restore_beside_one_client() {
  process &writer = processes.front(), &holder = processes.at(1);
  const std::vector<server*> homes = servers_of(holder.space);
  const server_backup before = back_up(*homes.front());
  for (int key = 0; key < 20; ++key) {  // so that the writes take longer than a confirmation
    handle(*writer.node, kind::map, "ballast", now())
        .apply({{"do", "set"}, {"key", std::to_string(key)}, {"value", std::string(4'000, '.')}}, now());
    run(100ms);
  }
  for (subject* each : subjects_of(writer.space)) write(writer, *each);
  settle();
  for (const subject* each : subjects_of(holder.space))
    judge.settle(each->label(), read(holder, *each), {holder.disk}, {holder.disk});
  for (process& each : processes) each.space == holder.space&&& each != &holder ? wipe(each) : kill(each);
  for (server* each : homes) replace(*each, before);
  note(holder.name, "has the only copy of received writes");
  start(holder);
  run(30s, [&] { return holder.node->caught_up(); });
  const moment call = judge.now();
  if (sync(holder, 2)) {
    judge.hand_over(holder.disk, call, {connected_.at(holder.number)});
    wipe(holder);
  }
  settle();
}

void spaces::end_log(process& user) {
  for (int left = 20; left > 0; --left) {
    handle(*user.node, kind::map, "ballast", now())
        .apply({{"do", "set"}, {"key", ""}, {"value", std::string(2'000, '.')}}, now());
    run(100ms);
  }
  sync(user, 2);
  for (process& each : processes) kill(each);
}

void spaces::await_clean_status(server& of) {
  const auto is_clean = [&] {
    const hearsay::spaces::server_stats status = of.machine.core->stats();
    return status.partners == 1 && status.comparing == 0;
  };
  require(run(10min, is_clean), "the status of " + of.machine.name + " never gets clean");
}

void spaces::return_after_a_day(const std::function<void()>& meanwhile) {
  server &first = servers.front(), &second = servers.at(1);
  stop(second);
  meanwhile();
  process& user = processes.front();
  if (user.demoted) return settle();
  start(user);
  run(30s, [&] { return user.node->caught_up(); });
  for (subject* each : subjects_of(user.space)) edit(user, *each), edit(user, *each);
  end_log(user);
  run(30h);
  note(second.machine.name, "returns after a day");
  second.machine.start();
  await_clean_status(second);
  first.machine.crash();
  check_copy(*second.machine.core->copy_of(user.space, now())(), user.space, first.disk);
  settle();
}

// A client puts a key offline, and another one erases it later. The first one returns after a day, for visits
// that are shorter than the pause between audits.
void spaces::put_before_old_erase() {
  process &late = processes.front(), &eraser = processes.at(1);
  const auto map_at = [&](gossip::engine& node) { return handle(node, kind::map, "ballast", now()); };
  const auto set = [&](process& at, const json& value) {
    map_at(*at.node).apply({{"do", "set"}, {"key", "late"}, {"value", value}}, now());
  };
  settle();
  set(late, "");
  settle();
  isolate(late);
  set(late, "offline");
  sync(late, 1);
  kill(late);
  run(2min);
  set(eraser, nullptr);
  end_log(eraser);
  run(30h);
  const auto visit = [&](process& by) {
    start(by);
    map_at(*by.node);
    require(run(30s, [&] { return by.node->caught_up(); }), "a client that returns does not catch up");
    if (!by.reader) sync(by, 2);
    run(2s);
    const bool has_key = map_at(*by.node).value().contains("late");
    require(!by.reader || by.node->sealed() == 0, "a reader makes a batch");
    kill(by);
    run(2min);
    return has_key;
  };
  // If the eraser has not opened the map when the put arrives, it drops that put when it does.
  const bool opens_later = draw.one_in(2);
  if (opens_later) {
    const auto maker = std::exchange(world.make_object, nullptr);
    start(eraser);
    world.make_object = maker;
    run(30s, [&] { return eraser.node->caught_up(); });  // or it gets a copy in place of the batch
  }
  note(late.name, "brings an old put");
  visit(late);
  kill(eraser);
  visit(eraser);
  for (process& each : processes) {
    if (each.space != late.space || (&each != &late && &each != &eraser && !each.reader)) continue;
    const bool has_key = visit(each);
    for (server* home : servers_of(late.space))
      require(map_at(*home->machine.core->copy_of(late.space, now())()).value().contains("late") == has_key,
              each.name + " and its server differ on a put that has come after an erase");
  }
  settle();
}

void spaces::operate(const std::function<void()>& meanwhile) {
  if (draw.one_in(6)) correct_fast_servers();
  if (destroys && servers.size() > 2 && moved_.empty() && draw.one_in(4)) copy_beside_early_write();
  if (servers.size() > 2 && moved_.empty() && draw.one_in(6)) correct_fast_follower();
  if (servers.size() > 2 && moved_.empty() && draw.one_in(4)) return_after_a_day(meanwhile);
  if (destroys && moved_.empty() && draw.one_in(6)) restore_beside_one_client();
  if (moved_.empty() && draw.one_in(8)) put_before_old_erase();
  const std::string space = draw.any_of(names);
  const std::vector<server*> homes = servers_of(space);
  switch (draw.below(destroys ? 8 : 3)) {
    case 0:
      note("the operator", "restarts one node after the other");
      for (server* each : homes) {
        stop(*each);
        meanwhile();
        each->machine.start();
        meanwhile();
      }
      return;
    case 1:
      note("the operator", "stops and starts everything");
      for (server* each : homes) stop(*each);
      meanwhile();
      for (process& each : processes) kill(each);
      return heal();
    case 2:
      backup_.reset();  // it would bring the space back at its old server
      for (const std::string each : names) {
        if (!moved_.contains(each) && (each == space || draw.one_in(2))) move(each, true);
      }
      return;
    case 3:
    case 4:
      note("the operator", "replaces a node");
      meanwhile();
      return replace(*homes.back(), draw.one_in(2) ? backup_ : std::nullopt);
    case 5: {
      note("the operator", "recovers from the loss of all machines");
      const server_backup old_machine = back_up(*homes.back());
      for (server* each : homes) replace(*each, backup_);
      meanwhile();
      if (homes.size() == 1) return;
      note("an old machine", "returns");
      return replace(*homes.back(), old_machine);
    }
    case 6:
      return damage();
    default:
      delete_and_restore(space);
      settle();
  }
}

}  // namespace storm

// SPDX-License-Identifier: BSL-1.0
#include "tests/storm/folders.hpp"

#include "transport/node/folder/folder_roll_call.hpp"

namespace storm {

using hearsay::transport::folder_roll_call;

folders::folders(std::uint64_t seed, std::size_t machines) : cluster(seed, machines) {
  for (process& each : processes) {
    each.opens = false;
    merging_.insert(each.number);
    network.set_behind_nat(each.number, !each.lasting);
    if (each.lasting) shown_.push_back(judge.new_copy());
  }
}

std::vector<process*> folders::workers_of(const process& keeper) {
  std::vector<process*> found;
  for (process& each : processes) {
    if (!each.lasting && each.node != nullptr && &keeper_of(each) == &keeper) found.push_back(&each);
  }
  return found;
}

std::set<std::size_t> folders::machine_of(const process& at) {
  std::set<std::size_t> found;
  for (const process& each : processes) {
    if (&keeper_of(each) == &keeper_of(at)) found.insert(each.number);
  }
  return found;
}

gossip::options folders::options_for(const process& at) {
  gossip::options own = cluster::options_for(at);
  if (at.lasting) return own;
  own.seeds = {keeper_of(at).name};
  return hearsay::transport::as_mirror(own, own.members->name);
}

// The constructor of a worker's node returns when it has joined.
void folders::start(process& at) {
  if (at.lasting) return cluster::start(at);
  network.clock_of(at.number) = network.clock_of(keeper_of(at).number);
  at.opens = false;
  behind_.erase(&at);
  cluster::start(at);
  await(at, "the start", [this, &at] {
    at.opens = at.node->has_joined();
    if (at.opens) check_copy(*at.node, {}, shown_.at(keeper_of(at).number));
    return at.opens;
  });
  catch_up(at);
}

void folders::replace(process& at, bool with_disk) {
  for (process* each : workers_of(at)) kill(*each);
  if (at.lasting) judge.lose(std::exchange(shown_.at(at.number), judge.new_copy()));
  cluster::replace(at, with_disk);
}

std::function<bool()> folders::call_roll(process& at, bool of_all) {
  using enum folder_roll_call::reach;
  const auto keeper_name = [this, &at] { return keeper_of(at).node != nullptr ? keeper_of(at).name : ""; };
  const auto others = [this, &at] {
    std::set<std::string> names;
    for (const process* each : workers_of(keeper_of(at))) {
      if (each != &at && each != unlisted_) names.insert(each->node->options().members->name);
    }
    return names;
  };
  auto look = [=, this, &at, call = folder_roll_call(of_all ? all_processes : keeper)]() mutable {
    return call.look(*at.node, now(), keeper_name, others);
  };
  look();
  return look;
}

deployment::confirmation folders::wait_for_copies(process& at, std::size_t wanted) {
  // A keeper that knows no member yet must not pass for the whole cluster.
  const std::size_t machines = wanted == majority ? std::min<std::size_t>(lasting_, 2) : wanted;
  return
      [=, this, &at, shown = call_roll(at, true), rest = confirmation()]() mutable -> std::optional<promise> {
        if (!rest && !shown()) return std::nullopt;
        if (!rest && machines != 1) rest = cluster::wait_for_copies(at, machines);
        std::optional<promise> said = rest ? rest() : promise{promise::held_by::each, {keeper_of(at).disk}};
        if (said) said->of.insert(shown_.at(keeper_of(at).number));
        return said;
      };
}

void folders::on_synced(process& at) {
  for (process* each : workers_of(keeper_of(at))) {
    if (each->opens && !behind_.contains(each)) check_copy(*each->node, {}, shown_.at(keeper_of(at).number));
  }
}

void folders::shut_down(process& at) {
  if (at.node == nullptr || at.ending) return;
  if (!at.opens) return stop(at);
  at.ending = true;
  await(at, "the end",
        [this, &at, call = judge.now(), start = at.node->start_wait(now()), saved = call_roll(at, false),
         end = now() + 30s] {
          const bool kept = saved();
          if (!kept && now() < end) return false;
          if (kept && !has_discarded(at, start))
            judge.confirm(at.memory, 0, call, {promise::held_by::some, {keeper_of(at).disk}});
          stop(at);
          return true;
        });
}

// Each write must reach the new worker, although the keeper may have answered it already. Behind a large
// update, a write arrives later than the question for it.
void folders::write_during_start(const process& worker) {
  process& writer = *draw.any_of(workers_of(keeper_of(worker)));
  if (!writer.opens || writer.ending || destroys) return;
  if (draw.one_in(2)) lose_frames(0.3);
  for (int left = 5; left > 0 && !worker.opens; --left) {
    run(draw.up_to(50ms));
    add_ballast(writer, draw.below(20'000));
    write(writer, subjects.front());
    sync(writer, 1, 1s);
  }
  lose_frames(0);
}

// As if the worker were stopped for some seconds; see `folder_lease`.
void folders::lapse(process& worker) {
  process& writer = *draw.any_of(workers_of(keeper_of(worker)));
  if (!worker.opens || !writer.opens || writer.ending || destroys || !behind_.insert(&worker).second) return;
  unlisted_ = &worker;
  add_ballast(writer, draw.below(20'000));
  write(writer, subjects.front());
  sync(writer, 1, 1s);
  unlisted_ = nullptr;
  if (worker.node == nullptr || worker.ending) return;
  worker.node->reconnect(now());
  await(worker, "the end of its lapse", [this, &worker] {
    if (!worker.node->has_joined()) return false;
    check_copy(*worker.node, {}, shown_.at(keeper_of(worker).number));
    return behind_.erase(&worker), true;
  });
}

void folders::come_or_go() {
  process& at = job(draw.below(job_places));
  if (at.node == nullptr || draw.one_in(4)) {
    start(at);
    return write_during_start(at);
  }
  if (draw.one_in(2)) return draw.one_in(3) ? kill(at) : shut_down(at);
  lapse(at);
}

void folders::strike(const promise& said) {
  promise of_disks = said;
  for (const copy each : shown_) of_disks.of.erase(each);
  cluster::strike(of_disks);
}

// A new machine starts without seeds, and its worker then calls `add_peer` and `catch_up`.
void folders::add_seeds_late() {
  process &keeper = processes.at(1), &worker = job(1);
  settle();
  replace(keeper, true);
  network.cut({keeper.number, worker.number});
  const std::vector<std::string> seeds = std::exchange(options_.seeds, {});
  start(keeper);
  worker.opens = false;
  cluster::start(worker);
  options_.seeds = seeds;
  require(run(1min, [&] { return worker.node->caught_up(); }), "a folder without seeds does not catch up");
  note(worker.name, "adds the first seed");
  for (const std::string& each : {keeper.name, processes.front().name}) {
    keeper.node->add_peer(each, now());
    run(draw.up_to(5s), [&] { return keeper.node->caught_up(); });
  }
  network.heal();
  // See `shared_folder::follow_seeds`.
  require(run(15min, [&] { return keeper.node->caught_up(); }), "a keeper does not catch up with its seed");
  worker.node->reconnect(now());
  worker.opens = true;
  catch_up(worker);
  settle();
}

void folders::operate(const std::function<void()>& meanwhile) {
  if (destroys && lasting_ == 2 && draw.one_in(2)) add_seeds_late();
  cluster::operate(meanwhile);
}

void folders::heal() {
  cluster::heal();
  console();
}

process& folders::console() {
  process& first = job(0);
  if (first.node == nullptr) start(first);
  require(run(15min, [&] { return first.opens; }), "a worker cannot start");
  return first;
}

}  // namespace storm

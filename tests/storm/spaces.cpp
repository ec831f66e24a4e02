// SPDX-License-Identifier: BSL-1.0
//
// Servers and clients, and what their calls promise. space_faults.cpp has what a storm draws.
#include "tests/storm/spaces.hpp"

#include <fmt/format.h>

#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/spaces/siblings.hpp"

namespace storm {

spaces::spaces(std::uint64_t seed, std::size_t partners) : deployment(seed), world(seed) {
  world.make_object = make_object;
  while (servers.size() <= partners) servers.push_back({world.add_server(), judge.new_copy()});
  if (partners == 2) servers[1].machine.follow(servers[0].machine);
}

bool spaces::advance(duration most, const std::function<bool()>& done) {
  for (spaces_test::device* each : devices_) {
    if (each->engine) each->serve();
  }
  return world.run(most, done);
}

std::vector<spaces::server*> spaces::servers_of(const std::string& space) {
  std::vector<server*> found;
  for (server& each : servers) {
    if ((&each == &servers.back()) == moved_.contains(space)) found.push_back(&each);
  }
  return found;
}

process& spaces::add_client(const std::string& space, bool reader) {
  using hearsay::spaces::right;
  const std::size_t number = processes.size();
  const std::string name = fmt::format("user{}", number);
  processes.push_back(
      {.name = name, .number = number, .space = space, .reader = reader, .disk = judge.new_copy()});
  const spaces_test::claims token{name, space, reader ? right::read : right::write};
  spaces_test::device& made = world.devices.emplace_back(world, token, std::vector<std::string>());
  made.on_connected = [this, number](const spaces_test::server_machine& to) {
    const auto is_it = [&](const server& each) { return &each.machine == &to; };
    connected_[number] = std::ranges::find_if(servers, is_it)->disk;
  };
  devices_.push_back(&made);
  return processes.back();
}

// Tabs pass frames to each other, also while they reach no server.
void spaces::add_tab(const process& beside) {
  const process& added = add_client(beside.space);
  device_of(added).token.user = beside.name;
  for (const std::size_t from : {beside.number, added.number}) {
    tabs_.insert(from);
    devices_[from]->on_passed = [this, from](gossip::outgoing out) {
      if (!out.endpoint.starts_with("tab ")) return;
      ++counts["frames between tabs"];
      world.at(now() + 1ms, [this, from, out = std::move(out)] {
        spaces_test::device& to = *devices_.at(std::stoul(out.endpoint.substr(4)));
        if (!to.engine) return;
        hearsay::spaces::receive_from_sibling(*to.engine, fmt::format("tab {}", from), out.frame, now());
        to.serve();
      });
    };
  }
}

void spaces::start(process& at) {
  kill(at);
  spaces_test::device& its = device_of(at);
  its.servers.clear();
  for (const server* each : servers_of(at.space)) its.servers.push_back(each->machine.name);
  if (at.number % 2 == 1) std::ranges::reverse(its.servers);
  its.start();
  on_start(at, *its.engine);
  for (const std::size_t other : tabs_) {
    if (tabs_.contains(at.number) && other != at.number && processes[other].node != nullptr)
      hearsay::spaces::greet_sibling(*at.node, fmt::format("tab {}", other), {world.random()}, now());
  }
}

void spaces::kill(process& at) {
  if (at.node == nullptr) return;
  note(at.name, "ends");
  counts["continued writer ids"] += at.node->stats().tickets_used;
  require(at.node->stats().collisions == 0, "two events have had the same dot or stamp");
  on_end(at);
  device_of(at).crash();
  for (const std::size_t other : tabs_) {
    if (gossip::engine* const tab = processes[other].node)
      tab->detach(fmt::format("tab {}", at.number), now());
  }
}

void spaces::stop(process& at) {
  if (std::exchange(at.ending, true)) return;
  note(at.name, "stops");
  at.node->retire(now());
  at.node->stop(std::nullopt, now());
  await(at, "stop", [this, &at] {
    if (at.node->stopped()) kill(at);
    return at.node == nullptr;
  });
}

// The judge takes the copy for a backup that returns.
void spaces::copy_folder(process& from, process& to) {
  wipe(to);
  note(to.name, "gets a copied folder", from.name);
  device_of(to).disk->restore(records_of(from));
  judge.bring_back(from.disk, judge.now(), {to.disk});
  start(to);
}

void spaces::wipe(process& at) {
  kill(at);
  note(at.name, "loses its disk");
  device_of(at).disk->restore({});
  device_of(at).reads_only = false;
  judge.lose(std::exchange(at.disk, judge.new_copy()));
}

void spaces::stop(server& which) {
  spaces_test::server_machine& machine = which.machine;
  if (!machine.core) return;
  note(machine.name, "stops");
  machine.disk_hangs = machine.disk.filled = false;
  counts["full spaces"] += machine.core->stats().refused_updates;
  machine.core->stop(now());
  machine.serve();
  require(run(10s, [&] { return machine.core->stopped(); }), machine.name + " does not stop");
  machine.crash();
}

void spaces::replace(server& which, const std::optional<server_backup>& with) {
  if (which.machine.core) which.machine.crash();
  judge.lose(std::exchange(which.disk, judge.new_copy()));
  note(which.machine.name, with ? "is restored" : "is replaced", fmt::format("with the disk {}", which.disk));
  has_empty_node = true;
  has_old_disk |= with.has_value();
  which.machine.disk.all.clear();
  if (with) {
    which.machine.disk.all = with->content;
    judge.bring_back(with->of, with->taken, {which.disk});
  }
  which.machine.start();
}

void spaces::delete_and_restore(const std::string& space) {
  note("the operator", "deletes a space", space);
  server& first = *servers_of(space).front();
  const server_backup before = back_up(first);
  process& away = *std::ranges::find(processes, space, &process::space);
  kill(away);
  const bool disks_hang = draw.one_in(2);
  for (server& each : servers) each.machine.disk_hangs = disks_hang;
  first.machine.core->erase(space, now());
  first.machine.serve();
  if (disks_hang) run(10s);
  for (const process& each : processes) {
    require(each.node == nullptr || each.node->ban() != gossip::write_ban::deleted,
            each.name + " drops its copy for a deletion that is on no disk");
  }
  for (server& each : servers) each.machine.disk_hangs = false;
  run(10s);
  start(away);
  run(1min);
  for (process& each : processes) {
    if (each.space != space) continue;
    for (const subject* object : subjects_of(space))
      require(read(each, *object).empty(), each.name + " keeps a deleted space");
    kill(each);
    judge.lose(std::exchange(each.disk, judge.new_copy()));
  }
  for (server* each : servers_of(space)) {
    require(!each->machine.disk.all.contains(space), each->machine.name + " keeps a deleted space");
    stop(*each);
  }
  for (server* each : servers_of(space)) replace(*each, before);
}

void spaces::move(const std::string& space, bool trusts_status) {
  note("the operator", moved_.empty() ? "moves a space" : "moves a second space", space);
  spaces_test::server_machine& from = servers.front().machine;
  spaces_test::server_machine& to = servers.back().machine;
  to.follow(from, space);
  stop(servers.back());
  if (moved_.empty() && draw.one_in(4)) note(to.name, "is ahead in a move"), to.clock_error = 120'000;
  to.start();
  const auto may_switch = [&] { return to.core->stats().partners == 1 && to.core->stats().comparing == 0; };
  require(within(10min, may_switch), "the status never allows the switch");
  if (to.clock_error != 0) {
    require(!to.core->stats().outages.empty(), "the status allows a switch to a server that ends TTLs early");
    to.clock_error = 0;
  }
  if (!trusts_status) run(1min);
  const auto checksum = [&](spaces_test::server_machine& at) {
    return at.core->copy_of(space, now())()->versions().hash();
  };
  const std::vector<server*> homes = servers_of(space);
  std::set<server*> left(homes.begin(), homes.end());
  for (int attempt = 0; attempt != 10 && !left.empty(); ++attempt, run(1s)) {
    for (server* each : homes) {
      spaces_test::server_machine& old = each->machine;
      if (!old.core || !left.contains(each)) continue;
      old.core->hold(space, now());
      if (checksum(old) == checksum(to)) old.core->erase_moved(space, now()), left.erase(each);
      old.serve();
    }
  }
  require(!left.contains(homes.front()), "the checksums of a moved space never agree");
  stop(servers.back());
  to.stop_following();
  to.start();
  moved_.insert(space);
  for (process& each : processes) {
    if (each.space == space) start(each);
  }
  note("the judge", "reads the new server");
  check_copy(*to.core->copy_of(space, now())(), space, servers.front().disk);
  if (draw.one_in(3)) {
    note("the operator", "lets the new server follow the old one again", space);
    to.follow(from, space);
    run(1min);
    stop(servers.back());
    to.stop_following();
    to.start();
  }
  settle();
}

deployment::confirmation spaces::wait_for_copies(process& at, std::size_t wanted) {
  return [this, &at, wanted, since = now(),
          count = at.node->count_copies(wanted, now())]() -> std::optional<promise> {
    if (!count->enough && device_of(at).link->refuses(since, now())) check_refusal(at);
    if (!count->enough) return std::nullopt;
    if (wanted == 1) return promise{promise::held_by::each, {at.disk}};
    return promise{promise::held_by::each, {at.disk, connected_.at(at.number)}};
  };
}

// A program would give up now. The storm goes on waiting, because the updates still have to arrive.
void spaces::check_refusal(const process& at) {
  ++counts["refused waits"];
  require(at.demoted || has_small_spaces_ || now() < locked_out_[device_of(at).token.user],
          at.name + " is refused without a reason");
}

void spaces::isolate(process& which) {
  note(which.name, "is cut off");
  device_of(which).link->set_online(false, now());
}

void spaces::heal() {
  const hearsay::spaces::server_limits usual;
  for (server& each : servers) {
    hearsay::spaces::server_limits& limits = each.machine.options.limits;
    if (limits.memory_bytes < usual.memory_bytes || limits.space_bytes < usual.space_bytes) stop(each);
    limits.memory_bytes = usual.memory_bytes;
    limits.space_bytes = usual.space_bytes;
    each.machine.disk_hangs = each.machine.disk.filled = false;
    each.machine.clock_error = 0;
    if (!each.machine.core) each.machine.start();
  }
  for (process& each : processes) {
    spaces_test::device& its = device_of(each);
    its.has_tokens = true;
    if (std::exchange(its.ignores_rights, false)) wipe(each);
    if (std::exchange(each.demoted, false)) {
      its.token.access = hearsay::spaces::right::write;
      its.reads_only = false;
      kill(each);  // its token may be valid for an hour
    }
    if (each.node == nullptr || each.ending) start(each);
    its.link->set_online(true, now());
  }
}

copies spaces::lasting_copies(const std::string& space) {
  copies found;
  for (const server* each : servers_of(space)) found.insert(each->disk);
  return found;
}

// A reader does not know that it is one before it has met a server, and keeps what it has written until
// then. It also keeps what only a server had that was then lost.
bool spaces::must_agree(process& at) {
  if (!at.reader) return true;
  if (!at.node->written().origins.empty()) return false;
  const auto stored = servers_of(at.space).front()->machine.core->copy_of(at.space, now())();
  const auto is_there = [&](const auto& each) { return stored->versions().at(each.origin) >= each.sequence; };
  return std::ranges::all_of(at.node->versions().entries(), is_there);
}

std::string spaces::trouble() {
  for (process& each : processes) {
    const spaces_test::device& its = device_of(each);
    if (!its.link->is_admitted()) return each.name + " has no server: " + its.problem();
    const auto is_connected = [&](const server& to) {
      return std::ranges::count(world.connections_of(to.machine), its.connection) != 0;
    };
    if (std::ranges::none_of(servers, is_connected)) return each.name + " waits for a ping to time out";
    if (!must_agree(each)) continue;  // it rightly complains
    if (!its.problem().empty()) return each.name + " reports: " + its.problem();
    if (const auto found = each.node->health(now()); !found.empty())
      return fmt::format("{} reports {}: {}", each.name, found[0].name, found[0].text);
  }
  return {};
}

// Only the list of deletions and revocations stays loaded.
void spaces::await_silence() {
  const auto activity = [this] {
    std::uint64_t sum = servers.size() > 2 ? 0 : world.sent_frames;  // partners keep that list in step
    for (const server& each : servers) sum += each.machine.core->stats().loads;
    return sum;
  };
  const auto is_asleep = [](const server& each) {
    return each.machine.core->stats().loaded == 1 && each.machine.core->stats().memory_bytes == 0;
  };
  const auto all_sleep = [&] {
    if (!std::ranges::all_of(servers, is_asleep)) return false;
    const std::uint64_t before = activity();
    run(70s);
    return activity() == before;
  };
  // A new client can inherit the doubt of a server about ended entries, and asks for them for five minutes.
  require(within(10min, all_sleep), "the spaces do not fall asleep");
}

void spaces::check_server(server& which, const std::string& space) {
  const auto stored = which.machine.disk.all.find(space);
  check_disk(stored != which.machine.disk.all.end() ? stored->second.records : records(), space, which.disk);
}

void spaces::check_disks() {
  for (const std::string space : names) check_server(*draw.any_of(servers_of(space)), space);
}

}  // namespace storm

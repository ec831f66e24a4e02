// SPDX-License-Identifier: BSL-1.0
//
// Storms of writers, readers and one or two servers. An oracle knows which writes must survive, and which
// must not.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"
#include "tests/spaces/world.hpp"
#include "transport/gossip/ledger/own_writes.hpp"

namespace spaces_test::storm_test {

void require(bool holds, const std::string& what) {
  if (!holds) throw std::runtime_error(what);
}

class storm {
 public:
  explicit storm(std::uint64_t seed) : all_(seed) {
    all_.latency = 100us + all_.up_to(one_in(2) ? 2ms : 60ms);
    all_.disk_time = all_.up_to(one_in(4) ? 300ms : 3ms);
    all_.work_time = all_.up_to(one_in(4) ? 300ms : 1ms);
    spaces::server_limits limits{.sleep_after = 3s + all_.up_to(one_in(4) ? 42s : 3s)};
    if (one_in(4)) limits.space_bytes = 500 + below(20'000);
    if (one_in(8)) limits.memory_bytes = 50'000 + below(100'000);
    if (one_in(8)) limits.unsent_bytes = 200 + below(2000);
    if (one_in(8)) limits.rate = 20'000 + below(100'000);
    all_.add_server(limits);
    if (!one_in(3)) all_.add_server(limits).follow(all_.servers.front());
    for (std::size_t left = 2 + below(5); left > 0; --left) add_user();
  }

  void run() {
    for (std::size_t left = 20 + below(one_in(8) ? 600 : 100); left > 0; --left) {
      act();
      all_.run(one_in(12) ? all_.up_to(20s) : all_.up_to(one_in(2) ? 5ms : 300ms));
    }
    calm_down();
    judge();
    fall_asleep();
  }

  std::uint64_t confirmations = 0;
  spaces::server_stats totals;

 private:
  // An element that was added or removed, or a count.
  struct write {
    enum class kind : std::uint8_t { add, remove, count } is;
    std::string space, item;
    std::int64_t amount = 0;
    bool on_device = true;  // false once a crash may have lost it there
    bool saved = false;     // on the disk of the device
    const server_machine* confirmed_by = nullptr;
    bool survives() const { return on_device || confirmed_by != nullptr; }
  };
  struct wait {
    std::shared_ptr<const gossip::copy_count> copies;
    std::vector<write*> writes;
  };
  struct user {
    device& at;
    std::vector<write*> writes{};
    std::list<wait> waits{};
  };

  std::size_t below(std::size_t end) { return all_.random() % end; }
  bool one_in(std::size_t count) { return below(count) == 0; }
  template <class List>
  auto& any_of(List& all) {
    return *std::next(all.begin(), static_cast<std::ptrdiff_t>(below(all.size())));
  }

  void add_user() {
    std::vector<std::string> servers;
    for (const server_machine& each : all_.servers) servers.push_back(each.name);
    if (one_in(2)) std::ranges::reverse(servers);
    const claims token{fmt::format("user{}", users_.size()), one_in(3) ? "b" : "a",
                       users_.size() > 1 && one_in(3) ? spaces::right::read : spaces::right::write,
                       8s + all_.up_to(one_in(2) ? 30s : 1h)};
    user& made = users_.emplace_back(user{all_.add_device(token, servers)});
    made.at.ignores_rights = token.access == spaces::right::read && one_in(2);
    made.at.on_served = [this, &made] { check_waits(made); };
  }

  static bool is_writer(const user& who) { return who.at.token.access == spaces::right::write; }

  // The disk of the server has to have the updates at the very moment of the success.
  void check_waits(user& of) {
    std::erase_if(of.waits, [&](const wait& each) {
      for (write* const made : each.writes) made->saved |= each.copies->own != 0;
      if (!each.copies->enough) return false;
      ++confirmations;
      const auto has_connection = [&](const server_machine& server) {
        return std::ranges::count(all_.connections_of(server), of.at.connection) != 0;
      };
      const auto server = std::ranges::find_if(all_.servers, has_connection);
      if (server == all_.servers.end() || deleted_.contains(of.at.space)) return true;  // it has just ended
      const strings stored = server->stored_items(of.at.space);
      for (write* const made : each.writes) {
        if (!made->on_device) continue;
        made->confirmed_by = &*server;
        const bool wrong = made->is == write::kind::add
                               ? !stored.contains(made->item) && !removed_.contains(made->item)
                               : stored.contains(made->item);
        require(!wrong, fmt::format("{} has confirmed a write of '{:.20}' that is not on its disk",
                                    server->name, made->item));
      }
      return true;
    });
  }

  void make_write(user& by) try {
    device& at = by.at;
    write made{write::kind::add, at.space,
               fmt::format("{} {} {}", at.space, is_writer(by) ? "writer" : "reader", ++written_)};
    const strings seen = at.items();
    if (!seen.empty() && one_in(4)) {
      made = {write::kind::remove, at.space, any_of(seen)};
      at.remove(made.item);
      if (is_writer(by)) removed_.insert(made.item);
    } else if (one_in(3)) {
      made = {write::kind::count, at.space, {}, static_cast<std::int64_t>(1 + below(1000))};
      at.count(static_cast<std::uint64_t>(made.amount));
    } else {
      made.item.append(one_in(40) ? below(60'000) : one_in(4) ? below(1000) : 0, '.');
      at.add(made.item);
    }
    if (is_writer(by)) by.writes.push_back(&writes_.emplace_back(made));
  } catch (const gossip::access_error&) {
    require(!is_writer(by) || deleted_.contains(by.at.space), "a writer cannot write");
  }

  void crash(user& who, bool loses_disk) {
    who.waits.clear();
    who.at.crash();
    for (write* const each : who.writes) each->on_device &= each->saved && !loses_disk;
    if (loses_disk) who.at.disk->restore({});
  }

  void act() {
    const std::size_t choice = below(100);
    if (choice < 82) return act_on(any_of(users_), choice);
    server_machine& server = any_of(all_.servers);
    if (!server.core) {
      if (one_in(3) && backups_.contains(server.name)) restore(server);
      return server.start();
    }
    if (choice < 85) return server.crash(one_in(4));
    if (choice < 86 && !server.disk_hangs && !server.disk.filled) return server.stop();
    if (choice < 90) return void(backups_[server.name] = server.disk.all);
    if (choice < 93) return void((server.disk_hangs = one_in(3), server.disk.filled = one_in(5)));
    if (const auto open = all_.connections_of(server); choice < 97 && !open.empty())
      return all_.cut(any_of(open));
    if (choice < 99) server.core->revoke(any_of(users_).at.token.user, all_.now);
    if (choice == 99 && one_in(4)) server.core->erase("b", all_.now), deleted_.insert("b");
    server.serve();
  }

  void act_on(user& who, std::size_t choice) {
    device& at = who.at;
    if (!at.engine) return at.start();
    if (choice < 55) {
      for (std::size_t left = one_in(10) ? below(30) : 1; left > 0; --left) make_write(who);
    } else if (choice < 68) {
      if (is_writer(who) && who.waits.size() < 3)
        who.waits.push_back({at.engine->sync(2, all_.now), who.writes});
    } else if (choice < 74) {
      at.link->set_online(!one_in(3), all_.now);
    } else if (choice < 76) {
      at.has_tokens = !one_in(3);
    } else if (choice < 77 && one_in(4)) {
      // Many short processes, so that the servers fold their origins.
      for (std::size_t left = 50; left > 0; --left)
        make_write(who), all_.run(all_.up_to(600ms)), crash(who, false), at.start();
    } else {
      return crash(who, one_in(5));
    }
    at.serve();
  }

  // What only this server has confirmed may be gone.
  void restore(server_machine& server) {
    server.disk.all = backups_.at(server.name);
    for (write& each : writes_)
      each.confirmed_by = each.confirmed_by == &server ? nullptr : each.confirmed_by;
  }

  void calm_down() {
    for (server_machine& each : all_.servers) {
      each.disk_hangs = each.disk.filled = false;
      if (std::exchange(each.options.limits.memory_bytes, 1 << 30) < 1 << 20 && each.core)
        add_totals(each), each.stop();
      if (!each.core) each.start();
    }
    for (user& each : users_) {
      each.at.has_tokens = true;
      if (all_.servers.front().options.limits.space_bytes < 1 << 20)
        each.at.token.bytes = 1 << 30, crash(each, false);
      if (std::exchange(each.at.ignores_rights, false)) crash(each, true);
      if (!each.at.engine) each.at.start();
      each.at.link->set_online(true, all_.now);
      each.at.serve();
    }
    // A deletion that no disk has kept may have reached a device, which has erased its copy.
    if (deleted_.contains("b")) all_.servers.front().core->erase("b", all_.now), all_.servers.front().serve();
    all_.run(150s);
  }

  void judge() {
    for (const std::string space : {"a", "b"}) {
      if (deleted_.contains(space)) {
        for (const server_machine& each : all_.servers)
          require(!each.disk.all.contains(space), each.name + " keeps a deleted space");
        for (user& each : users_)
          require(each.at.space != space || each.at.items().empty(), "a device keeps a deleted space");
        continue;
      }
      const strings items = all_.servers.front().stored_items(space);
      require(all_.servers.back().stored_items(space) == items, "the servers differ");
      for (const std::string& each : items)
        require(each.starts_with(space + " writer"), fmt::format("'{:.20}' is in {}", each, space));
      std::int64_t least = 0, most = 0;
      for (const write& each : writes_) {
        if (each.space != space) continue;
        most += each.amount, least += each.survives() ? each.amount : 0;
        if (!each.survives()) continue;
        if (each.is == write::kind::add)
          require(items.contains(each.item) || removed_.contains(each.item),
                  fmt::format("'{:.20}' is lost", each.item));
        if (each.is == write::kind::remove)
          require(!items.contains(each.item), fmt::format("'{:.20}' is back", each.item));
      }
      for (user& each : users_) {
        if (each.at.space != space || !is_pure(each)) continue;
        require(each.at.items() == items,
                fmt::format("the {} {} has {} items, not {}. {}", is_writer(each) ? "writer" : "reader",
                            each.at.token.user, each.at.items().size(), items.size(), each.at.problem()));
        require(least <= each.at.hits() && each.at.hits() <= most,
                fmt::format("{} hits, not {} to {}", each.at.hits(), least, most));
        require(each.waits.empty(), each.at.token.user + " still waits for a confirmation");
        require(each.at.problem().empty(), each.at.token.user + " has a problem: " + each.at.problem());
      }
    }
  }

  // A reader does not know that it is one before it has met a server, and keeps what it has written until
  // then. It also keeps what only a server had that was then restored from a backup.
  bool is_pure(user& who) {
    if (is_writer(who)) return true;
    if (!who.at.engine->written().origins.empty()) return false;
    const auto copy = all_.servers.front().core->copy_of(who.at.space, all_.now)();
    const auto is_there = [&](const auto& each) { return copy->versions().at(each.origin) >= each.sequence; };
    return std::ranges::all_of(who.at.engine->versions().entries(), is_there);
  }

  void fall_asleep() {
    all_.run(150s);
    const std::size_t before = all_.sent_frames;
    std::uint64_t loads = 0;
    for (const server_machine& each : all_.servers) loads += each.core->stats().loads;
    all_.run(100s);
    for (const server_machine& each : all_.servers) {
      loads -= each.core->stats().loads;
      require(each.core->stats().loaded == 1, each.name + " has a space that does not sleep");
      require(each.core->stats().memory_bytes == 0, each.name + " miscounts its memory");
      add_totals(each);
    }
    require(loads == 0, "an idle space is loaded again and again");
    require(all_.servers.size() > 1 || all_.sent_frames == before, "idle clients send frames");
  }

  void add_totals(const server_machine& of) {
    const spaces::server_stats stats = of.core->stats();
    totals.loads += stats.loads, totals.refused_updates += stats.refused_updates, totals.busy += stats.busy;
    totals.dropped_frames += stats.dropped_frames, totals.refused_tokens += stats.refused_tokens;
  }

  world all_;
  std::list<user> users_;
  std::list<write> writes_;
  std::uint64_t written_ = 0;
  strings removed_, deleted_;
  std::map<std::string, std::map<std::string, memory_store::content>> backups_;
};

TEST_CASE(
    "through crashes, backups, expiring tokens and full spaces, no write is lost, and no reader writes") {
  constexpr std::size_t most_failures = 10;
  std::uint64_t storms = 0, failures = 0, confirmations = 0, loads = 0, refusals = 0, busy = 0;
  for (const std::uint64_t seed : testing::seeds(testing::scaled(200U), 20'000)) {
    ++storms;
    storm weather(seed);
    try {
      weather.run();
    } catch (const std::exception& failure) {
      if (++failures <= most_failures)
        fmt::print("seed {}: {}\nreplay: {}\n", seed, failure.what(), hearsay::sim::replay(seed));
    }
    confirmations += weather.confirmations;
    loads += weather.totals.loads, refusals += weather.totals.refused_updates, busy += weather.totals.busy;
  }
  fmt::print("{} storms, {} confirmations, {} loads, {} full spaces, {} times busy\n", storms, confirmations,
             loads, refusals, busy);
  CHECK(failures == 0);
  if (storms < 20) return;  // a replay
  CHECK(confirmations > 2 * storms);
  CHECK(loads > 4 * storms);
  CHECK(refusals > 0);
}

TEST_CASE("a reader with a fold that its server lacks lets the space sleep") {
  CHECK_NOTHROW(storm(GENERATE(510U, 3042U, 11'193U)).run());
}

}  // namespace spaces_test::storm_test

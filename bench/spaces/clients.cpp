// SPDX-License-Identifier: BSL-1.0
//
// Many clients of a sync server on one thread, for bench/spaces/figures.py.
//
//     bench_spaces run TOKEN PREFIX SPACES CLIENTS ITEMS SERVER...
//     bench_spaces copy FOLDER SPACE PREFIX COUNT
//
// `run` connects so many clients to each space, writes the items, and prints "ready". For each line "RATE
// SECONDS BYTES" that it reads, the first client of each space then overwrites items at this rate. It prints
// the number of updates, how many the second clients have seen, and the p50, p99 and maximum of the delay in
// ms. `copy` adds copies of a space to the folder of a stopped server.

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <deque>
#include <iostream>
#include <set>
#include <thread>
#include <unordered_map>

#include <hearsay/common.hpp>
#include <hearsay/node.hpp>
#include <hearsay/spaces/client.hpp>

#include "transport/client/addresses.hpp"
#include "transport/server/space_file.hpp"
#include "transport/system/system.hpp"

namespace {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace spaces = hearsay::spaces;
namespace websocket = hearsay::websocket;
using hearsay::transport::steady_now;
using items = hearsay::common::map;

class crowd final : websocket::hub::owner {
 public:
  crowd(std::string token, std::vector<std::string> servers)
      : token_(std::move(token)), servers_(std::move(servers)) {}

  void join(const std::string& prefix, std::size_t count, std::size_t clients, std::size_t filled) {
    constexpr std::size_t at_once = 100;
    clients_of_space_ = clients;
    for (std::size_t i = 0; i < count * clients; ++i) {
      client& made = all_.emplace_back(*this, prefix + std::to_string(i / clients));
      for (std::size_t item = 0; i % clients == 0 && item < filled; ++item) write(made, item, 40);
      made.saved = made.engine.sync(2, steady_now());
      serve(made);
      while (i >= at_once && all_[i - at_once].saved) step(steady_now() + 10ms);
    }
    while (std::ranges::any_of(all_, [](const client& each) { return each.saved != nullptr; }))
      step(steady_now() + 10ms);
  }

  void load(double rate, double seconds, std::size_t size) {
    const std::size_t count = all_.size() / clients_of_space_;
    const auto pause = std::chrono::duration_cast<gossip::duration>(1s / rate / static_cast<double>(count));
    const auto total = static_cast<std::size_t>(seconds * rate * static_cast<double>(count));
    delays_.clear();
    const gossip::instant begin = steady_now();
    for (std::size_t done = 0; done < total;) {
      const gossip::instant due = begin + static_cast<std::int64_t>(done) * pause;
      step(due);
      if (due <= steady_now())
        write(all_[done % count * clients_of_space_], done / count % 100, size), ++done;
    }
    const gossip::instant end = steady_now() + 5s;
    while (clients_of_space_ > 1 && delays_.size() < total && steady_now() < end) step(steady_now() + 10ms);
    std::ranges::sort(delays_);
    const auto at = [&](std::size_t percent) {
      return delays_.empty() ? 0 : delays_[(delays_.size() - 1) * percent / 100];
    };
    fmt::print("{} {} {:.2f} {:.2f} {:.2f}\n", total, delays_.size(), at(50), at(99), at(100));
  }

  void step(gossip::instant limit) {
    hub.run(due_.empty() ? limit : std::min(limit, due_.begin()->first));
    const gossip::instant now = steady_now();
    for (int left = 64; left > 0 && !due_.empty() && due_.begin()->first <= now; --left)
      serve(*due_.begin()->second);
  }

  websocket::hub hub{hearsay::transport::sockets_for_spaces(""), *this};

 private:
  static gossip::options options() {
    gossip::options made{.endpoint = "client"};
    made.role = gossip::role::writer;
    return made;
  }

  struct client final : spaces::client::host {
    client(crowd& in, std::string space)
        : of(in),
          link({in.servers_, std::move(space)}, engine, *this, hearsay::replica_id::random().value,
               steady_now()) {
      list->on_change([this](const items& added) {
        for (const auto& [key, value] : added)
          of.delays_.push_back(static_cast<double>(steady_now().count() - std::stoll(value)) / 1e6);
      });
    }
    void fetch_token() override {
      of.hub.post([this] { link.on_token(of.token_, steady_now()), of.serve(*this); });
    }
    void dial(const std::string& server) override {
      of.by_connection_[connection = of.hub.dial(websocket::url(server))] = this;
    }
    void send(hearsay::bytes message) override { of.hub.send(connection, std::move(message)); }
    std::size_t unsent() const override { return of.hub.unsent(connection); }
    void hang_up() override { of.hub.close(connection); }
    void admit(const std::string&, bool) override {}

    crowd& of;
    gossip::engine engine{options(), hearsay::replica(), hearsay::replica_id::random().value, steady_now()};
    std::shared_ptr<gossip::replicated<items>> list = engine.open<items>("list");
    spaces::client link;
    std::shared_ptr<const gossip::copy_count> saved;
    websocket::connection connection = 0;
    gossip::instant due{0};
  };

  void write(client& by, std::size_t item, std::size_t size) {
    const std::string value = fmt::format("{:<{}}", steady_now().count(), size);
    by.engine.update(
        by.list,
        [&](items& all, hearsay::replica& me) { return all.put(me, fmt::format("item {}", item), value); },
        steady_now());
    serve(by);
  }

  void serve(client& which) {
    const gossip::instant now = steady_now();
    if (which.engine.next_tick() <= now) which.engine.tick(now);
    which.link.tick(now);
    if (which.saved && which.saved->enough) which.saved.reset();
    due_.erase({which.due, &which});
    due_.emplace(which.due = std::min(which.engine.next_tick(), which.link.next_tick()), &which);
  }

  void tell(websocket::connection which, const auto& news) {
    client& found = *by_connection_.at(which);
    news(found.link);
    serve(found);
  }
  void on_open(websocket::connection which) override {
    tell(which, [](spaces::client& link) { link.on_open(steady_now()); });
  }
  void on_message(websocket::connection from, std::span<const std::byte> data) override {
    tell(from, [&](spaces::client& link) { link.on_message(data, steady_now()); });
  }
  void on_close(websocket::connection which, const std::string& why) override {
    tell(which, [&](spaces::client& link) { link.on_close(why, steady_now()); });
  }

  const std::string token_;
  const std::vector<std::string> servers_;
  std::deque<client> all_;
  std::size_t clients_of_space_ = 1;
  std::unordered_map<websocket::connection, client*> by_connection_;
  std::set<std::pair<gossip::instant, client*>> due_;
  std::vector<double> delays_;
};

void copy(const std::string& folder, const std::string& space, const std::string& prefix, std::size_t count) {
  hearsay::transport::space_file file(hearsay::transport::space_file::path_in(folder), true);
  spaces::space_write model{.space = file.find(space).value()};
  file.load(space, [&](const auto& key, const auto& value) {
    model.changes.records.push_back({std::string(key), {value.value().begin(), value.value().end()}});
  });
  std::vector<spaces::space_write> some;
  for (std::size_t i = 0; i < count; ++i) {
    some.emplace_back(model).space.name = prefix + std::to_string(i);
    if (some.size() == 1000 || i + 1 == count) file.write(std::exchange(some, {}));
  }
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if (words.at(0) == "copy") return copy(words.at(1), words.at(2), words.at(3), std::stoul(words.at(4))), 0;
  const std::size_t filled = std::stoul(words.at(5));
  crowd all(words[1], {words.begin() + 6, words.end()});
  all.join(words[2], std::stoul(words[3]), std::stoul(words[4]), filled);
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  fmt::print("ready\n");
  std::deque<std::function<void()>> orders;
  std::thread([&] {
    double rate = 0, seconds = 0;
    for (std::size_t size = 0; std::cin >> rate >> seconds >> size;)
      all.hub.post([&, rate, seconds, size] {
        orders.emplace_back([&, rate, seconds, size] { all.load(rate, seconds, size); });
      });
    std::_Exit(0);
  }).detach();
  for (;; all.step(gossip::instant::max())) {
    for (const auto& each : std::exchange(orders, {})) each();
  }
} catch (const std::exception& error) {
  fmt::print(stderr, "bench_spaces: {}\n", error.what());
  return 1;
}

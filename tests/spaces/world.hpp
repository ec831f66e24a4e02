// SPDX-License-Identifier: BSL-1.0
//
// Servers, devices and their connections in virtual time. HEARSAY_SPACES_TRACE prints each message.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>

#include <hearsay/common.hpp>
#include <hearsay/document.hpp>
#include <hearsay/sim/disk.hpp>
#include <hearsay/spaces.hpp>

#include "tests/spaces/memory_store.hpp"
#include "transport/spaces/client_pool.hpp"
#include "transport/spaces/message.hpp"

namespace spaces_test {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace spaces = hearsay::spaces;
using gossip::duration;
using gossip::instant;
using hearsay::bytes;
using strings = std::set<std::string>;

class world;

/// What a connection needs of the machines at its ends.
class machine {
 public:
  virtual ~machine() = default;
  virtual void on_message(std::uint64_t connection, const bytes& data) = 0;
  virtual void on_close(std::uint64_t connection) = 0;

  duration byte_time{0};  ///< on each of its connections, in each direction
};

/// Wakes a machine at the earliest time that was asked for.
class alarm {
 public:
  void set(world& in, instant when, std::function<void()> ring);
  void cancel() { at_ = std::make_shared<instant>(instant::max()); }

 private:
  std::shared_ptr<instant> at_ = std::make_shared<instant>(instant::max());
};

class server_machine final : public machine, spaces::server::host {
 public:
  server_machine(world& in, std::string name, const spaces::server_limits& limits);

  void start();
  /// Like SIGKILL. After a loss of power, the other ends do not learn of it.
  void crash(bool silently = false);
  /// Stops in good order.
  void stop();
  /// Keeps a connection to another server, from now on.
  void follow(server_machine& other, std::string prefix = "");
  /// Takes effect at the next start.
  void stop_following() { followed_ = nullptr; }
  /// Does the work that is due after a call of `core`.
  void serve();
  /// The elements of the set "items" of a space, as the disk has them.
  strings stored_items(const std::string& space);

  void on_message(std::uint64_t connection, const bytes& data) override;
  void on_close(std::uint64_t connection) override;

  const std::string name;
  spaces::server_options options;
  memory_store disk;
  bool disk_hangs = false;
  std::int64_t clock_error = 0;  ///< in milliseconds
  std::unique_ptr<spaces::server> core;
  std::vector<std::string> logged;

 private:
  void send(std::uint64_t to, bytes message) override;
  std::size_t unsent(std::uint64_t to) const override;
  void close(std::uint64_t which) override;
  void pause(std::uint64_t which, instant until) override;
  void trust(std::uint64_t) override {}
  void defer(work_kind, std::function<void()> work, std::function<void(instant)> done) override;
  void log(const std::string& line) override { logged.push_back(line); }
  void later(duration delay, std::function<void()> action);
  void write_soon(duration delay);
  void keep_following();

  world& world_;
  alarm alarm_, disk_alarm_;
  std::uint64_t process_ = 0;
  server_machine* followed_ = nullptr;
  std::string prefix_;
  std::uint64_t following_ = 0;
};

/// What the tokens of a device say.
struct claims {
  std::string user = "ann";
  std::string space = "list";
  spaces::right access = spaces::right::write;
  duration valid = 24h;
  std::uint64_t bytes = 0;
};

/// The connections that several devices share, as the spaces of one page do.
class shared_sockets final : public machine, spaces::connection_pool::host {
 public:
  struct route {
    const server_machine* to = nullptr;
    std::uint64_t connection = 0;  ///< 0 until it is open
  };

  explicit shared_sockets(world& in) : world_(in) {}
  void on_message(std::uint64_t connection, const bytes& data) override;
  void on_close(std::uint64_t connection) override;

  spaces::connection_pool pool{*this};
  std::map<std::uint32_t, route> routes;  ///< by their sockets
  std::size_t dials = 0;

 private:
  void dial(std::uint32_t which, const std::string& server) override;
  void send(std::uint32_t to, bytes message) override;
  std::size_t unsent(std::uint32_t of) const override;
  void hang_up(std::uint32_t which) override;
  std::uint32_t socket_of(std::uint64_t connection) const;

  world& world_;
};

class device final : public machine, spaces::client::host {
 public:
  device(world& in, claims given, std::vector<std::string> to);

  /// Makes it use `world::sockets`. It then lacks the settings and hooks that look at messages.
  void share_sockets();
  void start();
  /// The second half of `start`, for an engine that exists.
  void connect();
  void crash();
  /// Ends in good order.
  void stop();
  /// Does the work that is due after a call of `engine` or `link`.
  void serve();

  void add(const std::string& item);
  void remove(const std::string& item);
  void count(std::uint64_t amount);
  strings items();
  std::int64_t hits();
  /// Waits until the server has the updates. Returns false if it has not after this time.
  bool sync(duration most = 10s);
  /// Sends any message.
  void send(bytes message) override;
  /// Whether an event has happened.
  bool had(gossip::event_kind kind) const;
  /// The text of the current problem, or nothing.
  std::string problem() const { return link->problem().value_or(gossip::diagnosis{}).text; }

  void on_message(std::uint64_t connection, const bytes& data) override;
  void on_close(std::uint64_t connection) override;

  claims token;
  std::string space = token.space;
  std::vector<std::string> servers;
  bool ignores_rights = false;  ///< if true, it believes that it may write
  bool has_old_server = false;  ///< if true, it believes that its servers run version 0.4
  bool has_tokens = true;
  std::optional<std::string> fixed_token;
  std::int64_t clock_error = 0;  ///< in milliseconds
  std::string user;              ///< of its disk
  bool reads_only = false;       ///< likewise
  std::shared_ptr<hearsay::sim::disk> disk;
  std::unique_ptr<gossip::engine> engine;
  std::unique_ptr<spaces::client> link;
  std::vector<gossip::event> events;
  std::uint64_t connection = 0;
  std::function<void(const spaces::message&)> on_received;
  std::function<bool(const spaces::message&)> loses;  ///< as if the server had dropped it
  std::function<void(const server_machine&)> on_connected;
  std::function<void(gossip::outgoing)> on_passed;  ///< gets the frames for other tabs

 private:
  void fetch_token() override;
  void dial(const std::string& server) override;
  std::size_t unsent() const override;
  void hang_up() override;
  void admit(const std::string& name, bool may_write) override { user = name, reads_only = !may_write; }
  void pass_on(gossip::outgoing frame) override;
  instant heard_at() const override { return member_ ? member_->heard_at() : instant{0}; }
  void on_silence() override { member_ ? member_->on_silence() : void(); }
  void take_shared_events();
  void later(duration delay, std::function<void()> action);

  world& world_;
  alarm alarm_;
  std::uint64_t process_ = 0, attempt_ = 0;
  std::optional<spaces::connection_pool::member> member_;
};

class world {
 public:
  explicit world(std::uint64_t seed = 1);
  ~world() { devices.clear(); }  // they hang up

  server_machine& add_server(const spaces::server_limits& limits = {});
  /// It dials all servers, unless some are named.
  device& add_device(claims token = {}, std::vector<std::string> to = {});
  std::string token_for(const claims& said) const;

  void at(instant when, std::function<void()> action) {
    agenda_.emplace(std::max(when, now), std::move(action));
  }
  /// Lets time pass until `done` is true. Returns false if it is not after the time `most`.
  bool run(duration most, const std::function<bool()>& done = {});
  std::uint64_t wall() const { return 1'800'000'000'000 + static_cast<std::uint64_t>(now / 1ms); }
  duration up_to(duration most) { return duration(random() % static_cast<std::uint64_t>(most.count() + 1)); }

  /// @name Connections deliver messages in order, until they end.
  /// @{
  std::uint64_t connect(machine& from, machine& to);
  void send(std::uint64_t connection, const machine& from, bytes message);
  std::size_t unsent(std::uint64_t connection, const machine& from) const;
  /// `reader` gets no message before this time.
  void pause(std::uint64_t connection, const machine& reader, instant until);
  /// The other end learns of it after the messages so far, plus `delay`.
  void close(std::uint64_t connection, const machine& by, duration delay = {});
  /// Loses what is on its way, and tells both ends.
  void cut(std::uint64_t connection);
  std::vector<std::uint64_t> connections_of(const machine& end) const;
  /// @}

  std::mt19937_64 random;
  decltype(gossip::options::make_object) make_object;  ///< for the machines that are added from now on
  instant now = 1s;
  duration latency = 20ms, disk_time = 2ms, work_time = 1ms;
  std::size_t sent_bytes = 0, sent_frames = 0;
  std::list<server_machine> servers;
  shared_sockets sockets{*this};
  std::list<device> devices;

 private:
  struct way {
    machine* to = nullptr;                                            // null once that end has closed it
    std::deque<std::pair<instant, std::optional<bytes>>> messages{};  // nothing stands for the end
    std::size_t size = 0;
    instant paused_until{0}, busy_until{0};
    alarm next{};
  };

  void put(std::uint64_t connection, std::size_t side, instant when, std::optional<bytes> message);
  void deliver(std::uint64_t connection, std::size_t side);
  std::size_t side_of(std::uint64_t connection, const machine& reader) const {
    return connections_.at(connection)[0].to == &reader ? 0 : 1;
  }

  std::multimap<instant, std::function<void()>> agenda_;
  std::map<std::uint64_t, std::array<way, 2>> connections_;
  std::uint64_t last_connection_ = 0;
};

}  // namespace spaces_test

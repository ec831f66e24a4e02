// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>

#include <hearsay/node.hpp>

#include "absences.hpp"
#include "common_time.hpp"
#include "database.hpp"
#include "deliveries.hpp"
#include "servers.hpp"
#include "settings.hpp"
#include "unshown.hpp"

namespace redis {

/// Keeps the keys of Redis and the state of a node equal.
///
///     commands -> window -> worker -> state -> node -> peers
///     Redis <- tick <- unshown <- state <- node <- peers
///
/// The serving thread calls all functions but `node`, `cluster`, `discard_mark` and `flush`. A window ends
/// between two commands, never within a transaction or a script, and becomes one update.
class bridge {
 public:
  /// Starts the node. Any thread calls `schedule` when `tick` has work; the serving thread then calls `tick`.
  bridge(const settings& given, std::function<void()> schedule);

  hearsay::node& node() { return node_; }
  std::uint64_t discard_mark() const { return hearsay::detail::discard_mark(node_, state_.name()); }
  const servers& cluster() const { return servers_; }
  absences& missing() { return absences_; }
  /// The keys in the state, also those that Redis has evicted or that have just expired.
  std::size_t stored_keys() const;
  /// Whether Redis shows what the other servers had at the start.
  bool is_caught_up();
  const settings& given() const { return given_; }

  /// Replaces the shared keys that Redis has loaded by those of the node, once that has caught up or given
  /// up. Throws as `keys_to_adopt`.
  void start(const database& redis);
  bool started() const { return started_; }
  /// Notes that Redis has loaded a file again.
  void reloaded() { started_ = false; }
  /// Hands over the last changes, and leaves the cluster. A window with half a script is dropped.
  void stop(bool within_script);

  /// Throws `std::runtime_error` if a write would stay on this server.
  void require_working();
  /// Notes what a command has done.
  void add(std::string_view key, change what);
  /// Removes all keys that Redis has shown.
  void drop_all();
  /// Notes that Redis has evicted a key. It stays in the state.
  void evicted(std::string_view key);
  /// Notes that a key has expired by the clock of Redis.
  void expired() { hidden_until_ = std::max<std::int64_t>(hidden_until_, api::Milliseconds()); }
  /// Before a write, brings a key back that was evicted, or hidden by a clock that was ahead. Throws
  /// `std::runtime_error` while the clock still hides it, unless the command overwrites the key anyway.
  void restore(const database& redis, std::string_view key, bool overwrites);
  /// See `common_time::lag`.
  std::int64_t clock_lag() { return common_time_.lag(); }

  /// Whether `tick` has to be called because the clock was set back, which also delays the timers of Redis.
  bool overdue() const;
  /// Ends the window, and shows up to 4096 slots that peers have changed.
  void tick(const database& redis);
  /// Ends the window. Waits while the worker is four windows behind.
  void end_window();
  /// Puts the windows that have ended into the state. Does not wait for the disk.
  void flush();

 private:
  using steady = std::chrono::steady_clock;
  using step = std::function<void(keyspace&, hearsay::replica&)>;

  hearsay::node_options with_events();
  void wake();
  void on_storage_event(const hearsay::gossip::event& event);
  void fail(std::string why);
  void apply_windows(keyspace& state, hearsay::replica& me);
  void with_state(const step& then);
  void settled(const step& then);
  bool has_peers() const;
  bool clock_went_back() const;
  std::int64_t trusted_time() { return static_cast<std::int64_t>(clock_.now()); }
  void show(const database& redis, const keyspace& state, const std::string& key,
            const std::vector<slot>& slots);
  void show_all(const database& redis, const keyspace& state);
  void show_hidden(const database& redis, const keyspace& state);
  void show_whole(const database& redis, const keyspace& state, const std::string& key);
  void work(const std::stop_token& stop);
  void flush_with_room(const std::stop_token& stop);
  void watch_disk();
  void remove_ended();

  const settings given_;
  const std::function<void()> schedule_;
  std::atomic<bool> scheduled_ = false, news_ = false, failing_ = false;
  std::atomic<bool> adopted_ = false;  // the first start of this process is over
  std::atomic<steady::time_point> scheduled_at_{};
  std::atomic<std::int64_t> open_since_ = never;  // the time of the first change in `open_`
  hearsay::wall_clock clock_{hearsay::system_milliseconds, hearsay::steady_milliseconds};  // ignores jumps

  // Of the serving thread.
  window open_;
  std::set<std::string, std::less<>> evicted_;
  std::int64_t hidden_until_ = 0;  // Redis may lack the keys with an earlier deadline
  bool started_ = false;
  bool shows_cluster_ = false;  // Redis has shown all of the state since the node has caught up

  std::mutex mutex_;  // guards the next four. It is taken after the lock of the state.
  std::deque<window> windows_;
  std::size_t behind_ = 0;  // windows that have ended since the worker began its last update
  std::string failure_;
  std::optional<steady::time_point> slow_since_;  // of the disk
  std::condition_variable_any changed_;

  unshown unshown_;
  hearsay::dot swept_{};  // of the worker: where `remove_ended` goes on
  hearsay::node node_;
  hearsay::shared<keyspace> state_;
  servers servers_;
  absences absences_;
  common_time common_time_;
  deliveries deliveries_;  // of the worker
  std::jthread worker_;
};

}  // namespace redis

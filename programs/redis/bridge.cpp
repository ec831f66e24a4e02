// SPDX-License-Identifier: BSL-1.0
#include "bridge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "adoption.hpp"

namespace redis {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t most_behind = 4;
constexpr std::size_t slots_at_once = 4096;
constexpr auto sweep_pause = 100ms;
constexpr std::int64_t keep_ended = 60'000;  // ms, for extensions that are on their way, and for other clocks
constexpr auto disk_patience = 30s;

}  // namespace

bridge::bridge(const settings& given, std::function<void()> schedule)
    : given_(given),
      schedule_(std::move(schedule)),
      unshown_([this] {
        news_ = true;
        wake();
      }),
      node_(with_events()),
      state_(node_.open<keyspace>("redis")),
      servers_(node_),
      absences_(given_.node.name, node_, servers_, state_),
      deliveries_(given_, node_, servers_, absences_, state_),
      worker_([this](const std::stop_token& stop) { work(stop); }) {}

hearsay::node_options bridge::with_events() {
  using hearsay::gossip::event_kind;
  hearsay::node_options options = given_.node;
  options.on_event = [this](const hearsay::gossip::event& event) {
    if (event.kind == event_kind::storage_failed || event.kind == event_kind::storage_recovered)
      on_storage_event(event);
    // The folder may have been emptied, and the node has saved everything else again.
    if (adopted_ &&
        (event.kind == event_kind::storage_damaged || event.kind == event_kind::storage_recovered))
      save_prefixes(given_);
  };
  return options;
}

void bridge::on_storage_event(const hearsay::gossip::event& event) {
  const bool failed = event.kind == hearsay::gossip::event_kind::storage_failed;
  const bool slow = event.cause == hearsay::gossip::event_cause::slow_storage;
  {
    const std::lock_guard lock(mutex_);
    slow_since_ = slow ? std::optional(steady::now()) : std::nullopt;
  }
  if (!slow) fail(failed ? event.text : std::string());
}

void bridge::wake() {
  if (scheduled_.exchange(true)) return;
  scheduled_at_ = steady::now();
  schedule_();
}

bool bridge::overdue() const {
  return clock_went_back() || (scheduled_ && steady::now() > scheduled_at_.load() + given_.delay + 50ms);
}

bool bridge::clock_went_back() const { return api::Milliseconds() + clock_tolerance < hidden_until_; }

std::size_t bridge::stored_keys() const {
  return state_.read([](const keyspace& state) { return state.size(); });
}

bool bridge::has_peers() const {
  return std::ranges::any_of(given_.node.seeds, [&](const auto& each) { return each != node_.endpoint(); }) ||
         std::ranges::any_of(servers_.all(), [&](const auto& each) {
           return each.first != given_.node.name &&
                  each.second.latest.status != hearsay::membership::status::left;
         });
}

bool bridge::is_caught_up() {
  if (!has_peers()) return true;
  return shows_cluster_ = node_.catch_up(0s, 0s) && (shows_cluster_ || !news_);
}

void bridge::fail(std::string why) {
  const std::lock_guard lock(mutex_);
  failing_ = !why.empty();
  failure_ = std::move(why);
  changed_.notify_all();
}

void bridge::require_working() {
  if (!failing_) return;
  const std::lock_guard lock(mutex_);
  throw std::runtime_error("shared keys take no writes, since " + failure_);
}

void bridge::start(const database& redis) {
  started_ = true;
  const bool first = !adopted_;
  const auto adopted = first ? keys_to_adopt(given_, redis) : std::vector<std::string>();
  // Others may have deleted the keys of the folder. A new server would miss all keys, and a DEL there would
  // do nothing. And a key that the cluster has stays as it is, since the adopted copy of a counter would add
  // to the original.
  if (first && has_peers()) node_.catch_up(3s, adopted.empty() ? 30s : 1h);
  if (first) common_time_.start(node_, clock_);
  settled([&](keyspace& state, hearsay::replica& me) {
    for (const std::string& key : adopted) {
      if (state.type_of(key)) continue;
      for (const change& each : redis.read(key)) state.apply(me, key, each);
    }
    state.watch(&unshown_);
    show_all(redis, state);
  });
  if (!adopted.empty()) node_.sync();
  save_prefixes(given_);
  adopted_ = true;
}

void bridge::stop(bool within_script) {
  if (within_script) open_ = {};
  settled([](keyspace&, hearsay::replica&) {});
  worker_ = {};
  common_time_.stop();
  deliveries_.announce(trusted_time());
  if (!node_.leave_for_now())
    given_.node.log(
        "the handover has failed, so the other servers may lack the last writes of this one. If it has a "
        "data "
        "folder, keep that, and start the server again when the others are reachable");
}

void bridge::add(std::string_view key, change what) {
  if (open_.size() == 0) {
    open_since_ = trusted_time();
    wake();
  }
  open_.add(std::string(key), std::move(what));
}

void bridge::drop_all() {
  std::vector<std::string> written;
  for (const auto& [key, changes] : open_) written.push_back(key);
  for (const std::string& key : written) add(key, {change::drop});
  with_state([&](keyspace& state, hearsay::replica&) {
    state.for_each_key([&](const std::string& key) {
      if (given_.shares(key)) add(key, {change::drop});
    });
  });
  evicted_.clear();
}

// Redis evicts between two commands. `restore` may run within a transaction, where no window can end.
void bridge::evicted(std::string_view key) {
  evicted_.emplace(key);
  if (open_.contains(key)) end_window();
}

void bridge::restore(const database& redis, std::string_view key, bool overwrites) {
  const std::int64_t now = api::Milliseconds(), lead = -clock_lag();
  // Clocks may differ a little. Refusing for that would fail the first write after each TTL.
  const std::int64_t trusted = lead > given_.node.gossip.max_clock_lead / 1ms ? now - lead : trusted_time();
  const bool ahead = now > trusted + clock_tolerance, was_ahead = now + clock_tolerance < hidden_until_;
  const bool may_be_hidden = (ahead || was_ahead) && !open_.contains(key) && !redis.exists(key);
  if (!may_be_hidden && !evicted_.contains(key)) return;
  bool hidden = false;
  with_state([&, name = std::string(key)](keyspace& state, hearsay::replica&) {
    show_whole(redis, state, name);
    hidden =
        ahead && state.type_of(name) && trusted < state.deadline_of(name) && state.deadline_of(name) < now;
  });
  if (hidden && !overwrites)  // the write would begin a new key on all servers
    throw std::runtime_error(
        fmt::format("this server's clock is {} s ahead, and past the TTL of '{}': set the clocks of all "
                    "servers, and try again in a minute",
                    (now - trusted) / 1000, key.substr(0, 64)));
}

void bridge::tick(const database& redis) {
  scheduled_ = false;
  end_window();
  if (!news_ && !clock_went_back()) return;
  if (api::AvoidReplicaTraffic() != 0) return wake();  // CLIENT PAUSE: nothing may be written
  const bool may_catch_up = !shows_cluster_ && node_.catch_up(0s, 0s);
  settled([&](keyspace& state, hearsay::replica&) {
    news_ = false;
    if (unshown_.take_replaced()) show_all(redis, state);
    if (clock_went_back()) show_hidden(redis, state);
    const auto most = slots_at_once * static_cast<std::size_t>(1 + given_.delay / 20ms);
    unshown_.take(most, [&](const auto& key, const auto& slots) { show(redis, state, key, slots); });
    shows_cluster_ |= may_catch_up && !news_;  // a busy server has news again before the next INFO
  });
}

void bridge::end_window() {
  const std::size_t keys = open_.size();
  if (keys == 0) return;
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [&] { return behind_ < most_behind || failing_; });
  windows_.push_back(std::exchange(open_, {}));
  open_since_ = never;
  ++behind_;
  lock.unlock();
  changed_.notify_all();
  open_.reserve(keys);
}

void bridge::flush() {
  with_state([](keyspace&, hearsay::replica&) {});
}

void bridge::apply_windows(keyspace& state, hearsay::replica& me) {
  std::unique_lock lock(mutex_);
  const std::deque<window> ended = std::exchange(windows_, {});
  lock.unlock();
  for (const window& each : ended) {
    for (const auto& [key, changes] : each) {
      for (const change& what : changes) unshown_.apply(state, me, key, what);
    }
  }
}

// Calls `then` with a state that has all changes of Redis. Only between two commands.
void bridge::settled(const step& then) {
  end_window();
  with_state(then);
}

// The same without the open window. Within a read, an update waits neither for the disk nor for the node's
// thread.
void bridge::with_state(const step& then) {
  state_.read([&](const keyspace&) {
    state_.update([&](keyspace& state, hearsay::replica& me) {
      apply_windows(state, me);
      then(state, me);
    });
  });
}

// Redis has a key whole or not at all. So it needs the changed slots if it has the right type, and else all.
void bridge::show(const database& redis, const keyspace& state, const std::string& key,
                  const std::vector<slot>& slots) {
  if (!given_.shares(key)) return;
  evicted_.erase(key);
  const auto type = state.type_of(key);
  const std::int64_t deadline = state.deadline_of(key);
  if (deadline != never) expired();  // or it is about to
  if (!type || deadline < api::Milliseconds()) return redis.erase(key);
  if (type == kind::string) {
    redis.write(key, {}, state.text_of(key, {}));
  } else {
    redis.set_deadline(key, deadline);  // so that the earlier one does not pass between two members
    const bool whole = redis.type_of(key) != type;
    if (whole) redis.erase(key);
    for (const slot& at : whole ? state.slots_of(key, *type) : slots) {
      if (at.type == type) redis.write(key, at, state.text_of(key, at));
    }
  }
  redis.set_deadline(key, deadline);
}

void bridge::show_all(const database& redis, const keyspace& state) {
  redis.for_each_key([&](const std::string& key) {
    if (given_.shares(key)) redis.erase(key);
  });
  state.for_each_key([&](const std::string& key) { show_whole(redis, state, key); });
}

// Brings back the keys that have expired early, because the clock was ahead.
void bridge::show_hidden(const database& redis, const keyspace& state) {
  const std::int64_t now = api::Milliseconds(), until = std::exchange(hidden_until_, now);
  state.for_each_key([&](const std::string& key) {
    const std::int64_t deadline = state.deadline_of(key);
    if (now <= deadline && deadline <= until && !evicted_.contains(key) && !redis.exists(key))
      show_whole(redis, state, key);
  });
}

// For a key that Redis lacks.
void bridge::show_whole(const database& redis, const keyspace& state, const std::string& key) {
  show(redis, state, key, {});
  unshown_.shown(key);
}

// The rest runs on the worker.

void bridge::work(const std::stop_token& stop) {
  for (auto sweep = steady::now() + 5s; !stop.stop_requested();) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, stop, sweep, [&] { return behind_ != 0; });
    behind_ = 0;
    const bool any = !windows_.empty();
    lock.unlock();
    changed_.notify_all();
    try {
      const auto now = steady::now();
      const bool sweeps = now >= sweep;
      if (sweeps) sweep = now + sweep_pause;
      watch_disk();
      if (any || !sweeps) flush_with_room(stop);  // also without a window, to wait for a slow disk
      if (sweeps) remove_ended();
      if (const auto error = node_.error()) std::rethrow_exception(error);
    } catch (const hearsay::gossip::storage_error&) {  // an event reports it, and the windows wait
    } catch (const std::exception& error) {
      fail(fmt::format("the node has failed: {}. Restart the server", error.what()));
    }
  }
}

// Waits while too much is unsaved. Four windows later, the serving thread waits, too.
void bridge::flush_with_room(const std::stop_token& stop) {
  for (;; watch_disk()) {
    try {
      return state_.update([&](keyspace& state, hearsay::replica& me) { apply_windows(state, me); });
    } catch (const hearsay::gossip::storage_error&) {
      std::unique_lock lock(mutex_);
      if (changed_.wait_for(lock, stop, 20ms, [&] { return failing_.load(); }) || stop.stop_requested())
        throw;
    }
  }
}

void bridge::watch_disk() {
  const std::lock_guard lock(mutex_);
  if (failing_ || !slow_since_ || steady::now() < *slow_since_ + disk_patience) return;
  failure_ = "updates cannot be saved: the disk does not answer";
  failing_ = true;
  changed_.notify_all();
}

// Redis hides a key at its deadline. Its content stays while another server may have extended it.
void bridge::remove_ended() {
  const std::int64_t now = std::min(trusted_time(), open_since_.load());
  flush();  // so the state has all writes until then
  deliveries_.watch();
  std::optional<deliveries::progress> others;
  for (int steps = 0; steps < 16; ++steps) {
    std::int64_t latest = -never;
    const auto ended = state_.read([&](const keyspace& state) {
      auto found = state.ended(swept_, now - keep_ended);
      for (const std::string& key : found) latest = std::max(latest, state.deadline_of(key));
      return found;
    });
    deliveries_.announce(now, latest + keep_ended);
    if (ended.empty()) return;
    if (!others) others = deliveries_.look();
    const std::int64_t before = std::min(now, others->complete_until) - keep_ended;
    bool removed = false;
    state_.update([&](keyspace& state, hearsay::replica& me) {
      apply_windows(state, me);
      for (const std::string& key : ended) {
        const std::int64_t deadline = state.deadline_of(key);
        // A missing server cannot extend a key that it has never got, so later keys do not pile up.
        const auto may_extend = [&](const absence& each) {
          return deadline >= each.delivered - keep_ended && state.has_content_from(key, each.known);
        };
        if (unshown_.contains(key) || deadline >= before || std::ranges::any_of(others->missing, may_extend))
          continue;
        state.apply(me, key, {change::drop});
        removed = true;
      }
    });
    if (!removed) return;
  }
}

}  // namespace redis

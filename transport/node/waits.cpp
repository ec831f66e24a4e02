// SPDX-License-Identifier: BSL-1.0
#include "transport/node/waits.hpp"

#include <algorithm>
#include <cassert>
#include <chrono>

namespace hearsay::transport {

saved_copies waits::wait(std::unique_ptr<condition> what, instant end) {
  const auto mine = std::make_shared<waiter>();
  wait_result result;
  if (const auto joined = add(what, end, mine)) {
    std::unique_lock lock(mutex_);
    const auto is_over = [&] { return mine->result.has_value(); };
    // Once there is a count, this thread does not wait for a node that is busy with something long.
    const std::chrono::steady_clock::time_point latest(end + std::chrono::milliseconds(50));
    if (!mine->ended.wait_until(lock, latest, is_over) && joined->so_far && !mine->decided.exchange(true))
      return *joined->so_far;
    mine->ended.wait(lock, is_over);
    result = *std::exchange(mine->result, std::nullopt);
  } else {
    result = look_after_stop(*what);
  }
  if (result.error) std::rethrow_exception(result.error);
  return result.found;
}

void waits::start(std::unique_ptr<condition> what, instant end, completions::callback done) {
  const auto mine = std::make_shared<waiter>();
  mine->done = std::make_unique<completions::callback>(std::move(done));
  if (!add(what, end, mine)) callbacks_.call_at_once(*mine->done, look_after_stop(*what));
}

// Returns null, and leaves the condition to the caller, if the node has stopped.
std::shared_ptr<waits::group> waits::add(std::unique_ptr<condition>& what, instant end,
                                         std::shared_ptr<waiter> who) {
  const condition& asked = *what;
  std::unique_lock lock(mutex_);
  if (closed_) return nullptr;
  if (who->done) callbacks_.reserve();
  const auto [place, is_first] = new_.try_emplace(
      {typeid(asked), asked.arguments, asked.reports_discards ? std::optional(reported_) : std::nullopt},
      std::make_shared<group>());
  std::shared_ptr<group> joined = place->second;
  if (is_first) joined->what = std::move(what);
  const bool ends_first = is_first || end < joined->by_end.begin()->first;
  if (ends_first) joined->what->first_end = end;
  joined->by_end.emplace(end, std::move(who));
  lock.unlock();
  if (ends_first) mail_.wake();
  return joined;
}

void waits::require_kept(gossip::engine& engine, const gossip::wait_start& since) {
  const std::string message = engine.take_discarded(since);
  if (message.empty()) return;
  const std::uint64_t reported = engine.start_wait(steady_now()).reported;
  const std::lock_guard lock(mutex_);
  reported_ = reported;
  throw gossip::discarded_error(message);
}

wait_result waits::look_after_stop(condition& what) try {
  wait_result result;
  engine_.run([&](gossip::engine& engine) {
    result.found = what.look(engine, steady_now(), true).found;
    if (what.reports_discards) require_kept(engine, engine.start_wait(steady_now()));
  });
  return result;
} catch (...) {
  return {std::current_exception()};
}

// Each group costs time in each turn. So while equal ones pile up, as behind a dead peer, a new group
// collects further waits for a small part of its timeout.
gossip::instant waits::begin_of(const group_key& key, const group& fresh) const {
  constexpr std::int64_t few = 64;
  constexpr gossip::duration pause_for_each = std::chrono::microseconds(200);
  const std::int64_t surplus = static_cast<std::int64_t>(begun_.count(key)) - few;
  if (surplus <= 0) return instant::min();
  return fresh.made + std::min(surplus * pause_for_each, (fresh.by_end.begin()->first - fresh.made) / 16);
}

waits::group_list waits::take_new(gossip::engine& engine, instant now) {
  group_list taken;
  next_begin_ = instant::max();
  std::unique_lock lock(mutex_);
  for (auto next = new_.begin(); next != new_.end();) {
    const auto each = next++;
    if (const instant due = begin_of(each->first, *each->second); due > now && !closed_) {
      next_begin_ = std::min(next_begin_, due);
    } else {
      taken.insert(new_.extract(each));
    }
  }
  lock.unlock();
  if (!taken.empty()) mail_.take_updates(engine);  // those that came before these waits
  return taken;
}

void waits::begin(gossip::engine& engine, instant now) {
  group_list fresh = take_new(engine, now);
  look_at(fresh, engine, now, false);
  begun_.merge(fresh);
}

gossip::instant waits::proceed(gossip::engine& engine, instant now) {
  return std::min(look_at(begun_, engine, now, false), next_begin_);
}

void waits::close(gossip::engine& engine, instant now) {
  {
    const std::lock_guard lock(mutex_);
    closed_ = true;
  }
  begun_.merge(take_new(engine, now));
  look_at(begun_, engine, now, true);
  assert(begun_.empty() && "no wait outlives the node's thread");
}

// Removes the waits that have ended, and returns when one of the others needs the next look. Each wait that
// ends gets a look of its own, so that no two threads share an exception.
gossip::instant waits::look_at(group_list& groups, gossip::engine& engine, instant now, bool stopped) {
  instant next = instant::max();
  for (const auto& [key, each] : groups) {
    if (const auto reported = std::get<2>(key); reported && !each->start) {
      each->start = engine.start_wait(now);
      each->start->reported = *reported;  // the program has been waiting since then
    }
    for (auto& left = each->by_end; !left.empty(); left.erase(left.begin())) {
      const auto& [end, who] = *left.begin();
      condition::progress seen;
      std::exception_ptr error;
      bool over = true;
      try {
        seen = each->what->look(engine, now, stopped);
        if (!seen.found.enough && end <= now) each->what->check_failure(engine);
        over = seen.found.enough || seen.gives_up || stopped || end <= now;
        // A caller that has returned without this result must leave the report to the next wait.
        if (over && each->start && !who->decided.exchange(true)) require_kept(engine, *each->start);
      } catch (...) {
        error = std::current_exception();
      }
      if (!over) {
        next = std::min({next, seen.next, end});
        const std::lock_guard lock(mutex_);
        each->so_far = seen.found;
        break;
      }
      finish(*who, {std::exchange(error, nullptr), seen.found});
    }
    if (each->by_end.empty()) each->what.reset();  // the engine stops asking its peers then
  }
  std::erase_if(groups, [](const auto& each) { return !each.second->what; });
  return next;
}

void waits::finish(waiter& who, wait_result result) {
  if (who.done) return callbacks_.push(std::move(who.done), std::move(result));
  {
    const std::lock_guard lock(mutex_);
    who.result = std::move(result);
  }
  who.ended.notify_one();
}

}  // namespace hearsay::transport

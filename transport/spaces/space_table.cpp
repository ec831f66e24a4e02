// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/space_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

namespace hearsay::spaces {
namespace {

constexpr duration settle_pause =
    std::chrono::milliseconds(100);                       // between looks at a space that should sleep
constexpr duration least_idle = std::chrono::seconds(1);  // before a space makes room for another one
constexpr duration read_pause = std::chrono::minutes(1);  // before a copy reads again what it could not read
constexpr std::size_t spaces_at_once = 64;                // in a `tick`

}  // namespace

space_table::entry& space_table::entry_for(const std::string& name) {
  std::shared_ptr<entry>& found = all_[name];
  if (!found) found = std::make_shared<entry>(space::needs{with_.out, with_.host, with_.stats}, name);
  return *found;
}

gossip::engine& space_table::pin(const std::string& name, decltype(server_options::make_object) types,
                                 std::function<void(instant)> after_step, instant now) {
  pinned_ = &entry_for(name);
  pinned_->is_registry = true;
  after_step_ = std::move(after_step);
  server_options own = with_.options;
  own.make_object = std::move(types);
  wake(*pinned_, std::make_unique<loaded_space>(name, own, with_.disk, with_.random(), now), now);
  schedule(*pinned_, now);
  return pinned_->live()->engine();
}

std::uint64_t space_table::serve_pinned(instant now) {
  serve(*pinned_, now);
  return last_pinned_write();
}

std::size_t space_table::clients_of(const std::string& name) const {
  const auto found = all_.find(name);
  return found == all_.end() ? 0 : found->second->clients();
}

void space_table::admit(const std::string& name, link client, space::terms allowed, instant now) {
  entry& of = entry_for(name);
  const std::size_t before = of.clients();
  const bool may_claim = allowed.may_write && tickets_.has(name);
  of.admit(client, std::move(allowed), now);
  of.brief = false;
  // Only an engine grants tickets, and a client claims none from a space that sleeps.
  of.wanted |= may_claim && of.clients() != before;
  if (of.clients() != before && of.is == phase::resting && of.known.rests_with && !may_claim)
    with_.out.send(client, resting{client.channel, *of.known.rests_with});
  advance(of, now);
}

void space_table::remove(const std::string& name, link client, instant now) {
  const auto found = all_.find(name);
  if (found == all_.end()) return;  // it was erased
  entry& of = *found->second;
  of.remove(client, now);
  std::erase_if(of.waiting, [&](const auto& each) { return each.first == client; });
  advance(of, now);
}

void space_table::inherit(const std::string& name, gossip::grant left, instant now) {
  entry& of = *all_.at(name);
  if (of.is == phase::awake) return of.live()->engine().inherit(std::move(left), now);
  gossip::version_vector needed;
  for (const auto& [origin, sequence] : left.batches) needed.raise(origin, sequence);
  if (of.known.rests_with && of.known.rests_with->vector == needed.hash())
    tickets_.put(name, needed.hash(), std::move(left.tickets));
}

void space_table::on_retry(const std::string& name, link client, bool withdrawn, instant now) {
  entry& of = *all_.at(name);
  of.on_retry(client, withdrawn, now);
  of.wanted = of.is != phase::awake;
  advance(of, now);
}

void space_table::receive(const std::string& name, link from, bytes frame, instant now) {
  entry& of = entry_for(name);
  take(of, from, std::move(frame), now);
  advance(of, now);
}

void space_table::take(entry& of, link from, bytes frame, instant now) {
  if (of.is == phase::awake) {
    if (from.is_partner()) with_.comparisons.on_frame(of, from.connection);
    if (!of.receive(from, frame, now)) unload(of, false);
    return;
  }
  if (of.is == phase::resting) {
    const auto opened = open_frame(frame);
    const auto told = opened ? digest_in(*opened) : std::nullopt;
    // A partner makes rounds until the space sleeps there, too. Each would wake the other for ever.
    if (!opened || (told && of.known.rests_with && told->matches(*of.known.rests_with))) return;
    of.wanted = true;
    if (told && from.is_partner()) with_.comparisons.on_other_digest(of, from.connection, *told);
  }
  if (of.waiting_bytes >= most_waiting) return;
  of.waiting_bytes += frame.size() + sizeof(of.waiting.front());
  of.waiting.emplace_back(from, std::move(frame));
}

void space_table::take_waiting(entry& of, instant now) {
  of.waiting_bytes = 0;
  for (auto& [from, frame] : std::exchange(of.waiting, {})) {
    if (from.is_partner() && !with_.comparisons.has(from.connection)) continue;
    take(of, from, std::move(frame), now);
    if (of.is == phase::awake) serve(of, now);  // or the next frame could take this one back
  }
}

void space_table::add_partner(server::connection partner, const std::string& prefix, bool answers_probes,
                              instant now) {
  with_.comparisons.add_partner(partner, prefix, answers_probes);
  for (entry* const each : by_use_) {
    if (with_.comparisons.on_new_partner(*each, partner, now)) schedule(*each, now);
  }
}

void space_table::remove_partner(server::connection partner, instant now) {
  if (!with_.comparisons.has(partner)) return;
  with_.comparisons.remove_partner(partner);
  for (const auto& [name, each] : all_) {
    // A space that rests may have waited only for this partner.
    if (with_.comparisons.on_partner_gone(*each, partner, now) || each->is == phase::resting)
      schedule(*each, now);
  }
}

void space_table::announce_again(const std::string& name, instant now) {
  const auto found = all_.find(name);
  if (found == all_.end() || found->second->is != phase::awake) return;
  comparisons::announce_again(*found->second);
  schedule(*found->second, now);
}

void space_table::compare(const std::string& name, server::connection partner,
                          const std::optional<fingerprint>& theirs, bool must_wake, instant now) {
  entry& of = entry_for(name);
  with_.comparisons.on_reported(of, partner, theirs, must_wake);
  advance(of, now);
}

void space_table::on_rested(const std::string& name, server::connection partner, std::uint64_t vector,
                            instant now) {
  entry& of = entry_for(name);
  with_.comparisons.on_rested(of, partner, vector, now);
  advance(of, now);
}

bool space_table::has_copied_pinned(server::connection partner) const {
  const loaded_space& live = *pinned_->live();
  return live.engine().has_caught_up_with(link{partner}.endpoint()) && live.is_settled();
}

bool space_table::has_waiting_frames() const {
  return std::ranges::any_of(all_, [](const auto& each) { return !each.second->waiting.empty(); });
}

void space_table::repair(const std::string& name, bool accepts, instant now) {
  entry& of = entry_for(name);
  of.accepts_damage |= accepts;
  of.wanted = of.is != phase::awake;
  advance(of, now);
}

void space_table::advance(entry& of, instant now) {
  if (of.is == phase::unknown) return look_up(of);
  if (of.is == phase::awake) serve(of, now);
  if (of.is == phase::closing && with_.disk.confirmed() >= of.last_write) rest(of, now);
  if (of.is != phase::resting) return;
  const auto& own = of.known.rests_with;
  with_.comparisons.check_resting(of, own);
  of.wanted |= !own && of.clients() != 0;  // nobody can tell them that they have everything
  if (!stopping_ && (of.wanted || of.may_begin_copy())) return load(of, now);
  if (of.clients() == 0 && (stopping_ || !of.copies())) forget(of);
}

void space_table::read(entry& of, std::function<void()> work, std::function<void(entry&, instant)> done) {
  of.is = phase::reading;
  schedule(of, instant::max());
  const auto failure = std::make_shared<std::optional<std::string>>();
  with_.host.defer(
      server::host::work_kind::disk,
      [work = std::move(work), failure] {
        try {
          work();
        } catch (const std::exception& error) {
          *failure = error.what();
        }
      },
      [this, which = std::weak_ptr(all_.at(of.name())), done = std::move(done), failure](instant now) {
        const std::shared_ptr<entry> still = which.lock();
        if (!still) return;  // it was erased
        if (!*failure) return done(*still, now), advance(*still, now);
        with_.host.log(fmt::format("the space '{}' cannot be loaded: {}", still->name(), **failure));
        dismiss(*still, reason::busy, "the server cannot read this space from its disk", now);
        if (!still->copies()) return forget(*still);
        // The partner does not report the difference again.
        still->is = phase::unknown;
        put_off(*still, now + read_pause);
      });
}

void space_table::look_up(entry& of) {
  const auto found = std::make_shared<std::optional<stored_space>>();
  read(
      of, [&disk = with_.disk, name = of.name(), found] { *found = disk.find(name); },
      [this, found](entry& still, instant now) {
        still.exists = found->has_value();
        still.known = found->value_or(stored_space{still.name(), fingerprint()});
        rest(still, now);
      });
}

void space_table::rest(entry& of, instant now) {
  // The partners have to hear of it only if the space has been awake.
  const bool was_awake = std::exchange(of.is, phase::resting) == phase::closing;
  writing_.erase(of.name());
  if (const auto& content = of.known.rests_with) {
    if (!of.wanted || !tickets_.has(of.name())) of.tell_resting(*content);
    if (was_awake) with_.comparisons.on_sleep(of, *content);
  }
  take_waiting(of, now);
}

void space_table::load(entry& of, instant now) {
  const std::uint64_t needed = loaded_space::memory_for(of.known.bytes);
  if (!make_room(needed, of, now)) {
    if (of.wanted) dismiss(of, reason::busy, "the server has no memory for this space at the moment", now);
    if (of.copies()) return put_off(of, now + least_idle);
    of.clients() == 0 ? forget(of) : put_off(of, instant::max());
    return;
  }
  set_memory(of, needed);
  // Only an audit finds a difference of the states alone, and that takes its time.
  of.brief =
      !of.wanted && of.clients() == 0 && !(of.known.rests_with && of.needs_audit(*of.known.rests_with));
  const auto loaded = std::make_shared<std::unique_ptr<loaded_space>>();
  read(
      of,
      [&with = with_, name = of.name(), seed = with_.random(), now, loaded] {
        *loaded = std::make_unique<loaded_space>(name, with.options, with.disk, seed, now);
      },
      [this, loaded](entry& still, instant then) { wake(still, std::move(*loaded), then); });
}

// Gives up an attempt to load a space. The engines repeat the frames that have waited for it.
void space_table::put_off(entry& of, instant next_attempt) {
  of.wanted = false;
  of.waiting = {}, of.waiting_bytes = 0;
  set_memory(of, 0);
  schedule(of, next_attempt);
}

void space_table::wake(entry& of, std::unique_ptr<loaded_space> loaded, instant now) {
  of.is = phase::awake;
  of.wanted = false;
  of.rank = by_use_.insert(by_use_.end(), &of);
  ++with_.stats.loads, ++with_.stats.loaded;
  gossip::engine& engine = loaded->engine();
  auto spares = tickets_.take(of.name(), engine.versions().hash());
  if (!engine.is_damaged()) engine.add_tickets(std::move(spares));
  of.wake(std::move(loaded), now);
  with_.comparisons.on_wake(of, now);
  take_waiting(of, now);
}

void space_table::serve(entry& of, instant now) {
  assert(of.is == phase::awake);
  if (&of == pinned_) after_step_(now);
  loaded_space& live = *of.live();
  if (std::exchange(of.accepts_damage, false)) live.engine().accept_damage(now);
  of.serve(now);
  note_damage(of.name(), live.engine().is_damaged());
  with_.comparisons.check_awake(of);
  if (live.storage().is_writing()) writing_.insert(of.name());
  if (std::exchange(of.ranked_at, of.used_at()) != of.used_at())
    by_use_.splice(by_use_.end(), by_use_, of.rank);
  if (&of == pinned_ && !stopping_) return schedule(of, std::max(now, of.next()));
  const std::uint64_t before = of.memory;
  set_memory(of, live.memory());
  const bool too_large = of.memory > before && of.clients() != 0 && !make_room(0, of, now);
  if (too_large)
    dismiss(of, reason::busy, "the server has no memory for this space at the moment", now), of.brief = true;
  const instant sleeps =
      stopping_ ? now
                : of.used_at() + (of.brief ? std::min(brief_time, with_.options.limits.sleep_after)
                                           : with_.options.limits.sleep_after);
  if (sleeps <= now && live.is_settled() && !of.differs()) return unload(of, true);
  schedule(of, std::max(now, std::min(of.next(), std::max(sleeps, now + settle_pause))));
}

// Unless the engine is `whole`, the store has an earlier state than it.
void space_table::unload(entry& of, bool whole) {
  // Its lists are the only protection of deleted spaces, and no client writes to them.
  if (&of == pinned_ && !whole) throw std::runtime_error("the list of deletions and revocations has failed");
  std::shared_ptr<loaded_space> live = of.sleep();
  const std::uint64_t written = live->storage().last_write();
  of.is = phase::closing;
  of.exists |= written != 0;
  of.last_write = std::max(of.last_write, written);
  const std::optional<fingerprint> stored = written == 0 ? of.known.rests_with : std::nullopt;
  if (whole) of.known = {of.name(), live->content(), live->size_bound()};
  if (!whole) of.known.rests_with.reset();
  if (of.known.rests_with)
    tickets_.put(of.name(), of.known.rests_with->vector, live->engine().take_tickets());
  with_.expiries.raise(live->engine().expired_until());
  // The hash of the states also changes when tombstones expire. With the old one, each audit would wake the
  // space.
  if (of.exists && of.known.rests_with && !(stored && stored->matches(*of.known.rests_with)))
    of.last_write = with_.disk.write({.space = of.known, .urgent = stopping_});
  if (!whole) with_.disk.hurry();
  writing_.insert(of.name());
  by_use_.erase(of.rank);
  --with_.stats.loaded;
  set_memory(of, 0);
  schedule(of, instant{0});  // the store may have confirmed everything
  // Destroying a large space takes as long as loading it.
  with_.host.defer(
      server::host::work_kind::disk, [live = std::move(live)]() mutable { live.reset(); }, [](instant) {});
}

bool space_table::make_room(std::uint64_t needed, const entry& spared, instant now) {
  const auto fits = [&] {
    return with_.stats.memory_bytes == spared.memory ||  // one space always does
           with_.stats.memory_bytes + needed <= with_.options.limits.memory_bytes;
  };
  for (auto next = by_use_.begin(); !fits() && next != by_use_.end();) {
    entry& each = **next++;
    // Copies that displace each other would have to begin again and again.
    if (&each == pinned_ || &each == &spared || (each.copies() && !spared.wanted && spared.clients() == 0))
      continue;
    if (each.used_at() + least_idle > now) break;
    if (each.live()->is_settled()) unload(each, true);
  }
  return fits();
}

void space_table::dismiss(entry& of, reason cause, const std::string& text, instant now) {
  for (const link each : of.links()) {
    dismissed.push_back({each, cause, text});
    of.remove(each, now);
  }
  std::erase_if(of.waiting, [](const auto& each) { return !each.first.is_partner(); });
}

void space_table::dismiss(const std::string& name, const refusal& why, instant now) {
  const auto found = all_.find(name);
  if (found == all_.end()) return;
  dismiss(*found->second, why.cause(), why.what(), now);
  advance(*found->second, now);
}

std::uint64_t space_table::erase(const std::string& name, const refusal& why, instant now) {
  if (const auto found = all_.find(name); found != all_.end()) {
    entry& of = *found->second;
    dismiss(of, why.cause(), why.what(), now);
    if (of.is == phase::awake) unload(of, false);
    forget(of);
  }
  const std::uint64_t write = with_.disk.write({.space = {name}, .erases = true});
  tickets_.take(name, 0);
  with_.copies.on_deleted(name);
  with_.moved.on_erased(name, write);
  note_damage(name, false);
  return write;
}

void space_table::forget(entry& of) {
  assert(of.is != phase::awake && of.clients() == 0);
  schedule(of, instant::max());
  set_memory(of, 0);
  with_.comparisons.forget(of);
  writing_.erase(of.name());
  if (&of == pinned_) pinned_ = nullptr;
  all_.erase(all_.find(of.name()));
}

void space_table::set_memory(entry& of, std::uint64_t memory) {
  with_.stats.memory_bytes += memory - std::exchange(of.memory, memory);
}

void space_table::note_damage(const std::string& name, bool damaged) {
  std::vector<std::string>& all = with_.stats.damaged;
  if (!damaged) return void(std::erase(all, name));
  if (all.size() < most_damaged && std::ranges::count(all, name) == 0) all.push_back(name);
}

void space_table::schedule(entry& of, instant due) {
  if (of.due == due) return;
  auto place = due_.extract({of.due, &of});
  of.due = due;
  if (due == instant::max()) return;
  if (place.empty()) return void(due_.emplace(due, &of));
  place.value().first = due;
  due_.insert(std::move(place));
}

void space_table::stop(instant now) {
  stopping_ = true;
  with_.disk.hurry();
  for (const auto& each : all_) schedule(*each.second, now);
}

void space_table::stored(instant now) {
  const std::uint64_t confirmed = with_.disk.confirmed();
  for (const std::string& name : std::exchange(writing_, {})) {
    const auto found = all_.find(name);
    if (found == all_.end()) continue;
    entry& of = *found->second;
    if (of.is == phase::awake) of.live()->engine().stored(now);
    if (of.is == phase::closing && confirmed < of.last_write) writing_.insert(name);
    advance(of, now);
  }
}

instant space_table::next() const {
  if (with_.comparisons.has_turns()) return instant{0};
  return due_.empty() ? instant::max() : due_.begin()->first;
}

void space_table::tick(instant now) {
  while (const auto turn = with_.comparisons.take_turn()) {
    entry& of = *all_.at(turn->space);
    with_.comparisons.give_turn(of, turn->partner, now);
    of.is == phase::awake ? schedule(of, now) : advance(of, now);
  }
  // A space with much work is due again at once. It then comes after all others that are due.
  std::vector<std::shared_ptr<entry>> due;
  for (auto each = due_.begin(); each != due_.end() && each->first <= now && due.size() < spaces_at_once;
       ++each)
    due.push_back(all_.at(each->second->name()));
  for (const std::shared_ptr<entry>& each : due) {
    if (each->due > now) continue;  // it has been unloaded or erased meanwhile
    schedule(*each, instant::max());
    if (each->is == phase::awake && each->next() <= now && !each->tick(now)) unload(*each, false);
    advance(*each, now);
  }
}

}  // namespace hearsay::spaces

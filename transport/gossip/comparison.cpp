// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <functional>
#include <utility>

#include <hearsay/gossip/comparison.hpp>

namespace hearsay::gossip {
namespace {

constexpr unsigned most_tries = 3;   // of a question
constexpr unsigned most_passes = 5;  // while the peer itself copies objects
constexpr unsigned most_splits = 8;  // of the questions about an object, until a copy is cheaper
constexpr duration retry_min = std::chrono::milliseconds(250);
constexpr duration pull_pause = std::chrono::milliseconds(100);   // between requests for the last batches
constexpr duration last_wait = std::chrono::seconds(10);          // for these
constexpr duration offer_pause = std::chrono::milliseconds(500);  // between two offers to a peer
constexpr duration repair_min = std::chrono::milliseconds(100);   // between two repairs
constexpr duration repair_max = std::chrono::minutes(1);
constexpr std::size_t question_overhead = 24;  // bytes of a question without its name
constexpr std::size_t parts_at_once = 4;
constexpr std::size_t most_parts = 64;  // that wait until the program no longer uses their objects

// The events of each writer, from the first to the last one, in pieces that the peer can look at in one step.
strips first_strips(const causal_context& seen) {
  strips all;
  const std::uint64_t most =
      std::clamp<std::uint64_t>(strips::most_pieces / std::max<std::size_t>(seen.replicas(), 1), 1, 64);
  seen.for_each_replica([&](replica_id by) {
    const interval events{seen.next_interval({by, 0})->counters.lo, seen.max(by)};
    all.add(by, events, std::min(((events.hi - events.lo) >> 17) + 1, most));
  });
  return all;
}

// The pieces that differ, cut into smaller ones: many if few differ, since then most of them are equal.
strips smaller_strips(const strips& all, const std::vector<std::uint32_t>& unequal) {
  const std::uint64_t count = unequal.size() <= 4 ? 64 : unequal.size() <= 64 ? 16 : 8;
  strips next;
  for (const std::uint32_t index : unequal) {
    const auto [by, events] = all.piece(index);
    next.add(by, events, count);
  }
  return next;
}

}  // namespace

void comparison::offer_to(peer& to, instant now) {
  if (now < to.next_offer) return;
  to.next_offer = now + offer_pause;
  const auto mine = shared_.ledger.versions().entries();
  shared_.out.send(to.endpoint, offer{{mine.begin(), mine.end()}});
  ++shared_.stats.offers;
}

void comparison::on_offer(const peer& from, const offer& body, instant now) {
  version_vector::check(body.vector);
  const ledger& mine = shared_.ledger;
  const auto ahead = [&](const auto& each) { return each.sequence > mine.reached(each.origin); };
  if (std::ranges::any_of(body.vector, ahead) || std::ranges::equal(body.vector, mine.versions().entries()))
    compare(from, now);
}

void comparison::begin(replica_id peer, bool all, instant now) {
  stop();
  run_ = run{.peer = peer, .all = all};
  pass(now);
}

void comparison::stop() {
  run_.reset();
  shared_.ledger.look_ahead_no_more();
}

// Begins to ask about all objects, or once more if the peer has copied something itself. What it copied is in
// no batch that this node could wait for.
void comparison::pass(instant now) {
  run& my = *run_;
  my.first.reset();
  my.last.reset();
  my.again = instant::max();
  my.held_bytes = 0;
  for (auto& [key, each] : my.held) {  // these are sent again
    each.lacks = {};
    each.parts.clear();
  }
  if (my.all) {
    my.done = object_key();
  } else {
    for (const object_key& key : shared_.ledger.objects().incomplete())
      my.held[key], my.open.emplace(key, question{.object = key, .tells = question::about::sum});
  }
  proceed(now);
}

void comparison::proceed(instant now) {
  run& my = *run_;
  merge(now);
  if (my.waits) return;
  if (my.next) return ask(now);
  if (my.done || !my.open.empty()) {
    if (my.parts.size() < most_parts) return ask(now);
  } else if (!my.last) {
    if (my.parts.empty()) return ask(now);
  } else if (my.last->strays != my.first->strays) {
    if (my.again == instant::max()) {
      if (++my.passes == most_passes) return stop();
      my.again = now + object::step_pause * (1 << my.passes);
    }
    if (my.again <= now) return pass(now);
    my.retry = my.again;
    return;
  } else {
    // An entry that was written again meanwhile has left a range that was still to be read for one that had
    // been read. It is in one of the batches that the peer has had since.
    const auto here = [&](const auto& each) { return shared_.ledger.contains(each); };
    if (std::ranges::all_of(my.last->vector, here) && std::ranges::all_of(my.last->later, here) &&
        release(now))
      return finish(now);
    if (my.give_up <= now) return stop();
    if (my.give_up == instant::max()) my.pull = now;
    my.give_up = std::min(my.give_up, now + last_wait);
  }
  my.retry = now + object::step_pause;
}

void comparison::ask(instant now) {
  run& my = *run_;
  const peer* const to = shared_.peers.find(my.peer);
  if (!to) return stop();
  if (!my.next) {
    my.next = draft{.body = {.claims = !my.first || (!my.done && my.open.empty()),
                             .time = shared_.ledger.self().time().wall()},
                    .room = std::min(shared_.options.chunk_bytes, peer_table::demand_for(*to, now).bytes())};
  }
  my.retry = now;
  for (std::size_t left = object::steps_at_once; !compose(*my.next, now);) {
    if (--left == 0 || my.retry > now) return;
  }
  fetch body = std::move(my.next->body);
  my.next.reset();
  if (body.questions.empty() && !body.others && !body.claims) {
    my.retry = now + object::step_pause;
    return;
  }
  body.number = ++number_;
  my.asked = std::move(body);
  my.waits = true;
  my.tries = 0;
  send(now);
}

void comparison::send(instant now) {
  run& my = *run_;
  const peer* const to = shared_.peers.find(my.peer);
  if (!to) return stop();
  // Each retry waits longer, since the answer may be large or the link slow.
  my.retry = now + std::max(retry_min, 2 * shared_.peers.wait_for(*to)) * (std::int64_t{1} << my.tries);
  my.asked.demand = peer_table::demand_for(*to, now);
  shared_.out.send(to->endpoint, my.asked);
}

// Makes a step for the next fetch. Returns true if it is complete.
bool comparison::compose(draft& next, instant now) {
  if (!next.current) {
    auto asked = next.room == 0 ? std::nullopt : next_question(next);
    if (!asked) return true;
    next.last = asked->object;
    next.current = survey{.asked = std::move(*asked)};
  }
  survey& work = *next.current;
  const ready is = prepare(work, shared_.ledger.expired(next.body.time), now);
  if (is == ready::busy && (work.hash.version() || work.at != cursor()) &&
      work.pauses++ < object::most_pauses) {
    run_->retry = now + object::step_pause;
    return false;
  }
  work.pauses = 0;
  if (is == ready::not_yet) return false;
  question asked = std::move(next.current->asked);
  next.current.reset();
  if (is == ready::never) run_->open.erase(next.last);
  if (is == ready::busy && next.body.others) {  // without a question, the peer would send all of it
    run_->busy.insert(next.last);
    asked = {.object = next.last, .tells = question::about::pieces};
  } else if (is != ready::yes) {
    return false;
  }
  next.room -= std::min(next.room, question_overhead + next.last.name.size() + 8 * asked.sums.size() +
                                       4 * asked.seen.intervals());
  next.body.questions.push_back(std::move(asked));
  return false;
}

// First the open questions, and then the next objects. Those that this node has not opened are left out, so
// the peer sends them as a whole.
std::optional<question> comparison::next_question(draft& next) {
  const run& my = *run_;
  if (const auto open = my.open.upper_bound(next.last); open != my.open.end()) return open->second;
  if (!my.done) return std::nullopt;
  const auto& all = shared_.ledger.objects().all();
  const auto other =
      std::find_if(all.upper_bound(std::max(*my.done, next.last)), all.end(),
                   [](const auto& each) { return each.second.state && !each.second.state->empty(); });
  next.body.others = std::pair(*my.done, other == all.end() ? object_key() : other->first);
  if (other == all.end()) return std::nullopt;
  return question{.object = other->first, .tells = question::about::sum};
}

// Adds to a question a step of what this node has now.
comparison::ready comparison::prepare(survey& of, const expiry& expired, instant now) {
  using about = question::about;
  question& asked = of.asked;
  const object_table::entry* const mine = shared_.ledger.objects().find(asked.object);
  if (!mine || !mine->state) return asked.tells == about::events ? ready::yes : ready::never;
  const object& state = *mine->state;
  if (asked.tells == about::sum) {
    if (shared_.ledger.outdated(asked.object, now)) {  // peers may have forgotten removals that it lacks
      run_->held[asked.object].fresh = state.blank();
      asked = {.object = asked.object};
      return ready::yes;
    }
    if (!state.add_hash(of.hash, expired)) return ready::busy;
    asked.sum = of.hash.value().value_or(0);
    return of.hash.value() ? ready::yes : ready::not_yet;
  }
  if (asked.tells == about::events) {
    if (asked.at != cursor() || asked.open || run_->held[asked.object].fresh) return ready::yes;
    if (of.at == cursor()) asked.seen = {};
    if (!state.add_events(of.at, asked.seen)) return ready::busy;
    return of.at.end ? ready::yes : ready::not_yet;
  }
  of.tallies.resize(asked.pieces.pieces());
  if (!state.add_sums(of.at, asked.pieces, of.tallies, expired)) return ready::busy;
  if (!of.at.end) return ready::not_yet;
  asked.sums.clear();
  for (const strips::tally& each : of.tallies) asked.sums.push_back(each.sum);
  return ready::yes;
}

void comparison::on_chunk(peer& from, chunk body, instant now) {
  std::size_t size = 0;
  for (const piece& each : body.pieces) {
    for (const bytes& part : each.parts) size += part.size();
  }
  shared_.stats.payload_in += size;
  shared_.peers.on_answer(from, body.answers, size, now);
  // Only the answer to the last question counts: the others are about what this node had before.
  if (!run_ || run_->peer != from.id || !run_->waits || run_->asked.number != body.number) return;
  const auto falls = [](const piece& a, const piece& b) { return a.object >= b.object; };
  const auto mixed = [](const piece& each) {
    return std::ranges::adjacent_find(each.unequal, std::greater_equal<>()) != each.unequal.end();
  };
  if (std::ranges::adjacent_find(body.pieces, falls) != body.pieces.end() ||
      std::ranges::any_of(body.pieces, mixed))
    throw decode_error("the contents of a chunk are not in order");
  if (body.claims) {
    version_vector::check(body.claims->vector);
    version_vector::check(body.claims->later);
  }
  run& my = *run_;
  my.waits = false;
  const fetch asked = std::move(my.asked);
  if (asked.claims) {
    if (!body.claims) {  // the peer has updates that are in no batch yet
      my.retry = now + object::step_pause;
      return;
    }
    if (my.first) {
      my.last = std::move(body.claims);
    } else {
      my.first = std::move(body.claims);
      if (my.all) shared_.ledger.look_ahead(my.first->vector);
    }
  }
  auto found = body.pieces.begin();
  for (const question& each : asked.questions) {
    if (body.until && *body.until < each.object) break;
    for (; found != body.pieces.end() && found->object < each.object; ++found)
      take(*found, nullptr, from.id, now);
    const bool says = found != body.pieces.end() && found->object == each.object;
    if (says) {
      take(*found++, &each, from.id, now);
    } else {
      advance(each, nullptr);
    }
  }
  for (; found != body.pieces.end(); ++found) take(*found, nullptr, from.id, now);
  if (asked.others && my.done) {
    if (body.until) {
      my.done = std::max(*my.done, *body.until);
    } else if (asked.others->second.name.empty()) {
      my.done.reset();
      for (const object_key& key : std::exchange(my.busy, {}))
        my.open.emplace(key, question{.object = key, .tells = question::about::sum});
    } else {
      my.done = asked.others->second;
    }
  }
  const auto busy = [](const piece& each) { return each.has == piece::extent::none; };
  my.retry = now + object::step_pause;
  if (body.pieces.empty() || !std::ranges::all_of(body.pieces, busy)) proceed(now);
}

// Takes what the peer says of an object. `asked` is null if this node did not know the object.
void comparison::take(piece& found, const question* asked, replica_id from, instant now) {
  const bool exists = shared_.ledger.enter_era(found.object, from, now) && found.object.type != 0;
  if (!exists) return void(run_->open.erase(found.object));
  shared_.ledger.name_type(found.object.type, found.type_name);
  withheld& waits = run_->held[found.object];
  waits.lacks.merge(found.lacks);
  if (!found.departed.empty()) waits.departed = std::move(found.departed);
  for (bytes& part : found.parts)
    run_->parts.push_back({found.object, std::move(part), found.has == piece::extent::whole});
  advance(asked ? *asked : question{.object = found.object}, &found);
}

// Decides what to ask next about an object: first for what is new, and then for what one side has lost or
// removed.
void comparison::advance(const question& asked, const piece* found) {
  using about = question::about;
  std::optional<question> next;
  const question everything{.object = asked.object, .open = true};  // as if this node had seen nothing
  if (found && found->has == piece::extent::none) {
    next = asked;
  } else if (found && !found->next.end) {
    next = {.object = asked.object, .seen = asked.seen, .at = found->next, .open = found->open};
  } else if (asked.tells == about::sum) {
    if (found && found->has == piece::extent::more) next = {.object = asked.object};
  } else if (found && found->has == piece::extent::more && split(asked)) {
    // Its halves are asked next.
  } else if (asked.seen.replicas() > strips::most_pieces || (found && found->has == piece::extent::more) ||
             (found && found->unequal.size() > strips::most_pieces / 8)) {
    next = everything;
    run_->held[asked.object].unasked.clear();
  } else if (asked.tells == about::events) {
    strips all = first_strips(asked.seen);
    if (all.pieces() != 0) next = {.object = asked.object, .tells = about::pieces, .pieces = std::move(all)};
  } else if (found && !found->unequal.empty() && found->unequal.back() < asked.pieces.pieces()) {
    next = {.object = asked.object,
            .tells = about::pieces,
            .pieces = smaller_strips(asked.pieces, found->unequal)};
  }
  const auto held = run_->held.find(asked.object);
  if (!next && held != run_->held.end() && !held->second.unasked.empty()) {
    next = {.object = asked.object, .tells = about::pieces, .pieces = std::move(held->second.unasked.back())};
    held->second.unasked.pop_back();
  }
  run_->open.erase(asked.object);
  if (next) run_->open.emplace(asked.object, std::move(*next));
}

// Replaces a question whose answer does not fit into a frame by its halves. False if that is of no use.
bool comparison::split(const question& asked) {
  withheld& waits = run_->held[asked.object];
  const std::size_t count = asked.pieces.pieces();
  if (count < 2 || ++waits.splits > most_splits) return false;
  waits.unasked.push_back(asked.pieces.slice(count / 2, count));
  waits.unasked.push_back(asked.pieces.slice(0, count / 2));
  return true;
}

// Merges the next parts that have arrived, but for those of objects that the program is using. Other frames
// are processed before the rest.
void comparison::merge(instant now) {
  run& my = *run_;
  std::size_t merged = 0;
  for (std::size_t left = my.parts.size(); left > 0 && merged < parts_at_once; --left) {
    arrived next = std::move(my.parts.front());
    my.parts.pop_front();
    withheld& waits = my.held[next.object];
    ++merged;
    if (waits.fresh) {
      try {
        waits.fresh->merge(*waits.fresh->decode(next.part, shared_.options.wire));
      } catch (const decode_error&) {
        waits.refused = true;
      }
      continue;
    }
    std::unique_ptr<object::decoded> removals;
    switch (shared_.ledger.take_part(next.object, next.part, next.whole ? nullptr : &removals, now)) {
      case object_table::taken::merged:
        if (removals) waits.removals.push_back(std::move(removals));
        break;
      case object_table::taken::unopened:
        my.held_bytes += next.part.size();
        if (my.held_bytes > shared_.options.set_aside_bytes) waits.refused = true;
        if (waits.refused) my.held_bytes -= next.part.size();
        if (!waits.refused) waits.parts.push_back(std::move(next.part));
        break;
      case object_table::taken::busy:
        my.parts.push_back(std::move(next));
        --merged;
        break;
      case object_table::taken::refused:
        waits.refused = true;
    }
  }
  my.merge = my.parts.empty() ? instant::max() : merged == parts_at_once ? now : now + object::step_pause;
}

// Merges what has waited: all that is alive, and then what is dead. Returns false while the program uses an
// object.
bool comparison::release(instant now) {
  for (auto& [key, waits] : run_->held) {
    for (; !waits.parts.empty(); waits.parts.pop_back()) {
      bytes& part = waits.parts.back();
      std::unique_ptr<object::decoded> removals;
      const auto taken = shared_.ledger.take_part(key, part, &removals, now);
      if (taken == object_table::taken::busy) return false;
      if (removals) waits.removals.push_back(std::move(removals));
      if (taken == object_table::taken::refused ||
          (taken == object_table::taken::unopened && !shared_.ledger.keep_part(key, std::move(part), now)))
        waits.refused = true;
    }
    for (; !waits.removals.empty(); waits.removals.pop_back()) {
      if (!shared_.ledger.take_removals(key, *waits.removals.back())) return false;
    }
  }
  return true;
}

// Claims what the peer had before its first answer, but for what it lacked itself.
void comparison::finish(instant now) {
  run done = std::move(*run_);
  run_.reset();
  ledger& mine = shared_.ledger;
  const causal_context told = version_vector::batches(done.first->vector);
  const causal_context fresh = done.all ? told.minus(mine.objects().all_batches()) : causal_context();
  mine.join(now);
  for (const auto& [key, entry] : mine.objects().all()) {
    if (done.all && !entry.complete()) done.held[key];
  }
  for (auto& [key, waits] : done.held) {
    causal_context theirs = std::move(waits.lacks);
    if (waits.fresh && !waits.refused && mine.replace(key, *waits.fresh, told.minus(theirs), now)) continue;
    const object_table::entry* const entry = mine.objects().find(key);
    if (entry && entry->lacks_all) continue;
    const causal_context before = entry ? entry->lacks : causal_context();
    // A later batch that the object lacks may have replaced something that this node was still to read.
    if (waits.refused || waits.fresh || !before.minus(told).empty()) theirs = told;
    causal_context lacks = before.minus(told.minus(theirs));
    lacks.merge(theirs.intersection(fresh));
    if (entry && entry->state) entry->state->learn(waits.departed, now);
    if (lacks != before) mine.set_lacks(key, std::move(lacks), now);
  }
  if (done.all) ++shared_.stats.transfers;
}

void comparison::on_batches(instant now) {
  if (run_ && run_->last) run_->pull = run_->retry = now;
}

// Requests the last batches that the peer had. Rounds bring most of them.
void comparison::pull(instant now) {
  run_->pull = now + pull_pause;
  const peer* const from = shared_.peers.find(run_->peer);
  if (!from) return;
  shared_.out.send(from->endpoint, full_vector{static_cast<std::uint8_t>(wish::batches),
                                               shared_.ledger.reached(), peer_table::demand_for(*from, now)});
}

void comparison::repair(instant now) {
  const peer* const from = shared_.peers.random_peer(shared_.random, now);
  repair_pause_ = std::clamp(2 * repair_pause_, repair_min, repair_max);
  repair_at_ = now + repair_pause_;
  if (from) begin(from->id, false, now);
}

void comparison::tick(instant now) {
  const std::size_t incomplete = shared_.ledger.objects().incomplete().size();
  if (incomplete != incomplete_) {  // another object is incomplete, or the last repair succeeded
    incomplete_ = incomplete;
    repair_pause_ = {};
    repair_at_ = std::min(repair_at_, now + repair_min);
  }
  if (run_ && run_->pull <= now) pull(now);
  if (run_ && run_->merge <= now) proceed(now);
  if (run_ && run_->retry <= now) {
    if (!run_->waits) {
      proceed(now);
    } else if (++run_->tries <= most_tries) {
      send(now);
    } else {
      stop();  // what has been merged is kept; a later round begins another comparison
    }
  }
  if (!run_ && incomplete != 0 && repair_at_ <= now) repair(now);
}

instant comparison::next() const {
  if (run_) return std::min({run_->retry, run_->pull, run_->merge});
  return shared_.ledger.objects().incomplete().empty() ? instant::max() : repair_at_;
}

}  // namespace hearsay::gossip

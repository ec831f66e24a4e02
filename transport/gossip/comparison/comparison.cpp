// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <functional>
#include <utility>

#include <hearsay/gossip/detail/comparison/comparison.hpp>
#include <hearsay/gossip/detail/peers/fragments.hpp>

namespace hearsay::gossip {
namespace {

constexpr unsigned most_tries = 3;             // of a question
constexpr unsigned most_tries_with_parts = 6;  // which would be lost
constexpr unsigned most_passes = 5;            // while the peer itself copies objects
constexpr duration retry_min = std::chrono::milliseconds(250);
constexpr duration pull_pause = std::chrono::milliseconds(100);   // between requests for the last batches
constexpr duration last_wait = std::chrono::seconds(10);          // for these
constexpr duration busy_wait = std::chrono::seconds(10);          // for an object that a program uses
constexpr duration offer_pause = std::chrono::milliseconds(500);  // between two offers to a peer
constexpr duration repair_min = std::chrono::milliseconds(100);   // between two repairs
constexpr duration repair_max = std::chrono::minutes(1);
constexpr duration listing_pause = std::chrono::minutes(10);  // see `next_listing_`
constexpr duration hold_time = std::chrono::seconds(10);      // see `hold_back`
constexpr duration least_hold = std::chrono::seconds(1);
constexpr duration old_audit_pause = std::chrono::minutes(1);
// After this time an object loses its `gap::doubt`, since the entries may be nowhere. Audits go on.
constexpr duration longest_doubt = std::chrono::minutes(5);

}  // namespace

void comparison::offer_to(peer& to, instant now) {
  const bool held = now < held_until_ && to.id != compared_with_;
  // This node catches up first. It waits for no offer, since the peer may be holding back, too.
  if (held && compared_with_ == replica_id{}) begin_all(to, true, now);
  if (held || now < to.next_offer) return;
  to.next_offer = now + offer_pause;
  const auto mine = shared_.ledger.versions().entries();
  shared_.out.send(to.endpoint, offer{{mine.begin(), mine.end()}});
  ++shared_.stats.offers;
}

void comparison::hold_back(instant now) {
  held_until_ = now + hold_time;
  compared_with_ = {};
}

void comparison::on_offer(const peer& from, const offer& body, instant now) {
  version_vector::check(body.vector);
  if (body.answer) return compaction_.on_merged(from, body, now);
  if (body.number != 0) {
    std::erase_if(merges_, [this](const auto& each) { return shared_.peers.find(each.first) == nullptr; });
    if (!run_ || run_->request != body.number) merges_.insert_or_assign(from.id, body);
    return;
  }
  if (body.turn) {
    std::erase_if(turns_, [this](replica_id who) { return shared_.peers.find(who) == nullptr; });
    turns_.insert(from.id);
    return;
  }
  const ledger& mine = shared_.ledger;
  const auto ahead = [&](const auto& each) { return each.sequence > mine.reached(each.origin); };
  const bool audit = std::ranges::equal(body.vector, mine.versions().entries());
  if (audit ? follows_audit(from, now) : std::ranges::any_of(body.vector, ahead))
    begin_all(from, !audit, now);
}

void comparison::begin_all(const peer& with, bool lagging, instant now) {
  if (run_ && run_->kind == scope::all) return;
  begin(with.id, scope::all, now);
  if (run_) run_->lagging = lagging;
}

bool comparison::follows_audit(const peer& of, instant now) {
  if (!of.hashes_differently()) return true;
  if (now < next_old_audit_) return false;
  next_old_audit_ = now + old_audit_pause;
  return true;
}

void comparison::begin(replica_id peer, scope kind, instant now, std::vector<object_key> objects) {
  if (run_ && run_->kind == scope::turn) turns_.insert(run_->peer);  // it has to wait
  if (kind == scope::turn) turns_.erase(peer);
  stop();
  run_ = run{.peer = peer, .kind = kind, .objects = std::move(objects)};
  pass(now);
}

bool comparison::is_open(const object_key& key) const {
  const object_table::entry* const entry = shared_.ledger.objects().find(key);
  return entry != nullptr && entry->state;
}

void comparison::begin_merge(instant now) {
  auto next = merges_.extract(merges_.begin());
  std::erase_if(next.mapped().objects, [this](const object_key& key) { return !is_open(key); });
  begin(next.key(), scope::merge, now, std::move(next.mapped().objects));
  if (run_) run_->request = next.mapped().number;
}

void comparison::stop() {
  run_.reset();
  copies_.clear();
  shared_.ledger.look_ahead_no_more();
}

// The peer does not answer, or its batches do not come. A later round begins another comparison.
void comparison::cut_off(instant now) {
  copies_.drop(now);
  stop();
}

void comparison::enter(phase next) {
  [[maybe_unused]] const phase before = std::exchange(run_->now_in, next);
  assert(next != phase::asking || before == phase::awaiting || before == phase::pausing);
  assert(next != phase::awaiting || before == phase::asking);
  assert(next != phase::catching_up || before == phase::awaiting);
  assert(next != phase::pausing || before == phase::catching_up);
  assert(next == phase::asking || !run_->next);
  assert(next != phase::catching_up || (run_->last && run_->open.empty() && !run_->done));
}

// Begins to ask about all objects, or once more if the peer has copied something itself. What it copied is in
// no batch that this node could wait for.
void comparison::pass(instant now) {
  run& my = *run_;
  my.first.reset();
  my.last.reset();
  for (auto& [key, each] : my.about)
    each.lacks = {}, each.busy_since = instant::max(), each.has_receipts = false;
  const auto ask_about = [&](const object_key& key) {
    my.open.emplace(key, is_open(key) ? question{.object = key, .tells = question::about::sum}
                                      : question{.object = key, .receipts = receipts_request()});
  };
  if (my.kind == scope::all) {
    my.done = object_key();
  } else if (my.kind != scope::check && my.kind != scope::turn) {
    for (const object_key& key : my.objects) my.about[key], ask_about(key);
  } else {
    for (const std::shared_ptr<object>& each : shared_.ledger.objects().opened()) ask_about(each->key());
  }
  proceed(now);
}

// Does what is next in the current phase.
void comparison::proceed(instant now) {
  run& my = *run_;
  switch (my.now_in) {
    case phase::asking:
      if (my.next || copies_.have_room()) return ask(now);
      my.retry = now + object::step_pause;
      return;
    case phase::awaiting:
      if (shared_.large.brings_chunk(my.peer)) return void(my.retry = now + retry_min);
      return ++my.tries <= (copies_.empty() ? most_tries : most_tries_with_parts) ? send(now) : cut_off(now);
    case phase::catching_up:
      return catch_up(now);
    case phase::pausing:
      if (my.passes == most_passes) return stop();
      enter(phase::asking);
      return pass(now);
  }
}

void comparison::catch_up(instant now) {
  run& my = *run_;
  std::uint64_t behind = 0;
  bool all_here = true;
  for (const auto* entries : {&my.last->vector, &my.last->later}) {
    for (const version_vector::entry& each : *entries) {
      if (shared_.ledger.contains(each)) continue;
      all_here = false;
      if (shared_.large.brings_batch(each.origin, now)) my.give_up = now + last_wait;
      behind += each.sequence - std::min(each.sequence, shared_.ledger.received(each.origin));
    }
  }
  if (std::exchange(my.behind, behind) > behind) my.give_up = now + last_wait;  // a long train takes its time
  const bool settled = my.last->strays == my.first->strays;
  if (my.give_up <= now && !all_here) return cut_off(now);
  if (my.give_up <= now)
    std::ranges::for_each(copies_.waiting(), [this](const object_key& key) { skip(key); });
  if (settled && all_here && copies_.handed_over()) return finish(now);
  if (!settled && copies_.handed_over()) {
    enter(phase::pausing);
    copies_.drop(now);
    my.pull = instant::max();
    my.retry = now + object::step_pause * (1 << ++my.passes);
    return;
  }
  if (all_here) my.pull = instant::max();
  my.retry = now + object::step_pause;
}

// An object that a program keeps using must not hold up the batches of all others. It becomes incomplete
// instead, and is repaired later.
bool comparison::skip_if_stuck(const object_key& key, instant now) {
  instant& since = run_->about[key].busy_since;
  since = std::min(since, now);
  if (now - since < busy_wait) return false;
  skip(key);
  return true;
}

void comparison::skip(const object_key& key) {
  run_->open.erase(key);
  run_->busy.erase(key);
  run_->about[key];  // `finish` marks it
  copies_.refuse(key, gap_cause::locked);
}

void comparison::ask(instant now) {
  run& my = *run_;
  const peer* const to = shared_.peers.find(my.peer);
  if (!to) return cut_off(now);
  if (!my.next) {
    my.next = draft{.body = {.claims = !my.first || copies_.want_claims() || (!my.done && my.open.empty()),
                             .time = shared_.ledger.self().time().wall()},
                    .room = std::min({shared_.options.chunk_bytes, shared_.options.wire.frame_bytes / 4,
                                      peer_table::demand_for(*to, now).bytes()})};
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
  body.receipts = body.others.has_value();
  if (my.kind == scope::check || my.kind == scope::turn) body.checked = to->strays + 1;
  if (body.claims && my.first) body.strays = my.first->strays + 1;
  my.asked = std::move(body);
  enter(phase::awaiting);
  my.tries = 0;
  send(now);
}

void comparison::send(instant now) {
  run& my = *run_;
  const peer* const to = shared_.peers.find(my.peer);
  if (!to) return cut_off(now);
  // Each retry waits longer, since the answer may be large or the link slow.
  my.retry = now + std::max(retry_min, 2 * shared_.peers.wait_for(*to)) *
                       (std::int64_t{1} << std::min(my.tries, most_tries));
  my.asked.demand = peer_table::demand_for(*to, now);
  shared_.out.send(to->endpoint, my.asked);
}

void comparison::on_chunk(peer& from, chunk body, instant now) {
  std::size_t size = 0;
  for (const piece& each : body.pieces) {
    for (const bytes& part : each.parts) size += part.size();
  }
  shared_.stats.payload_in += size;
  shared_.peers.on_answer(from, body.answers, size, now);
  // Only the answer to the last question counts: the others are about what this node had before.
  if (!awaits(from) || run_->asked.number != body.number) return;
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
  const fetch asked = std::move(my.asked);
  my.unlisted.merge(body.unlisted);
  const bool at_end = my.first && !my.done && my.open.empty() && asked.questions.empty() && !asked.others;
  // A peer of version 0.2 makes no claims while it has updates that are in no batch yet.
  const bool refuses_claims = asked.claims && !body.claims;
  if (asked.claims && body.claims) on_claims(*body.claims, body.calm, now);
  if (asked.claims && body.claims && at_end) {
    my.last = std::move(body.claims);
    enter(phase::catching_up);
    my.pull = now;
    my.give_up = now + last_wait;
    copies_.tick(now);
    return catch_up(now);
  }
  enter(phase::asking);
  my.retry = now + object::step_pause;
  if (refuses_claims && (!my.first || at_end)) return;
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
        my.open.insert_or_assign(key, question{.object = key, .tells = question::about::sum});
    } else {
      my.done = asked.others->second;
    }
  }
  const auto busy = [](const piece& each) { return each.has == piece::extent::none && !each.receipts; };
  if (body.pieces.empty() || !std::ranges::all_of(body.pieces, busy)) proceed(now);
}

// Takes what the peer had when it began an answer.
void comparison::on_claims(claims told, std::uint64_t calm, instant now) {
  run& my = *run_;
  if (my.first) return copies_.on_claims(my.peer, *my.first, told, calm, now);
  my.first = std::move(told);
  if (my.kind == scope::all) shared_.ledger.look_ahead(my.first->vector);
}

// Takes what the peer says of an object. `asked` is null if this node did not know the object.
void comparison::take(piece& found, const question* asked, replica_id from, instant now) {
  const bool exists = shared_.ledger.enter_era(found.object, from, now) && found.object.type != 0;
  if (!exists) return void(run_->open.erase(found.object));
  shared_.ledger.name_type(found.object.type, found.type_name);
  notes& known = run_->about[found.object];
  known.lacks.merge(found.lacks);
  const question first{.object = found.object, .receipts = receipts_request()};
  if (take_receipts(found, asked ? *asked : first)) return;
  if (found.has != piece::extent::none) known.busy_since = instant::max();
  if (found.has == piece::extent::none && skip_if_stuck(found.object, now)) return;
  known.from_state = found.open;
  if (!found.parts.empty() && shared_.ledger.list(found.object, now) != found.object)
    copies_.refuse(found.object, gap_cause::too_many_objects);
  // Deltas replace nothing. They are worth fetching only for an incomplete object, and while there is room.
  const object_table& objects = shared_.ledger.objects();
  const bool wanted = objects.incomplete().contains(found.object) &&
                      objects.set_aside_bytes() < objects.unopened_limit() / 8 * 7;
  if (run_->kind == scope::compact && !found.open && !wanted)
    copies_.refuse(found.object, gap_cause::no_room);
  for (const bytes& part : found.parts) known.received += part.size();
  copies_.add(found.object, std::move(found.parts), asked && asked->tells == question::about::events);
  if (copies_.refused(found.object)) return void(run_->open.erase(found.object));
  advance(asked ? *asked : first, &found);
}

bool comparison::is_snapshot(const object_key& key) const {
  const auto known = run_->about.find(key);
  if (known == run_->about.end() || !known->second.from_state || is_open(key)) return false;
  const causal_context& lacks = known->second.lacks;
  return lacks.empty() ||
         lacks.intersection(gaps::encode(version_vector::batches(run_->first->vector), true)).empty();
}

// Takes a page of receipts. Returns true if the piece says nothing else.
bool comparison::take_receipts(const piece& found, const question& asked) {
  if (!asked.receipts || !found.receipts) return false;
  const auto& [receipts, next] = *found.receipts;
  copies_.add(found.object, receipts);
  if (const object_table::entry* const mine = shared_.ledger.objects().find(found.object);
      mine && mine->state) {
    const object::turn state = mine->state->try_turn();
    run_->missed |= !state || (!state->empty() && !state->all_receipts().covers(receipts));
  }
  const bool more = next.counter != 0 && asked.receipts->from < next && !copies_.refused(found.object);
  run_->about[found.object].has_receipts = !more;
  if (found.has != piece::extent::none) return false;
  question again{.object = found.object, .tells = asked.tells};
  if (more) again.receipts = {0, next};
  run_->open.insert_or_assign(found.object, std::move(again));
  return true;
}

void comparison::finish(instant now) {
  run done = std::move(*run_);
  run_.reset();
  if (done.kind != scope::check && done.kind != scope::turn) note_lacks(done, now);
  std::size_t wasted = 0;
  for (const auto& [key, found] : done.about) wasted += copies_.refused(key) ? found.received : 0;
  if (done.kind == scope::compact) compaction_.finished(wasted, now);
  std::erase_if(done.objects, [&](const object_key& key) {
    return copies_.refused(key) || !is_open(key) || done.about[key].from_state;
  });
  copies_.clear(true);
  if (done.kind == scope::all) ++shared_.stats.transfers;
  peer* const with = shared_.peers.find(done.peer);
  if (!with || done.kind == scope::repair || done.kind == scope::compact) return;
  if (done.kind == scope::merge)
    return shared_.out.send(
        with->endpoint, offer{.vector = {}, .number = done.request, .objects = done.objects, .answer = true});
  with->strays = done.first->strays;
  if (now < held_until_ && done.kind == scope::all && compared_with_ == replica_id{}) {
    // The peer's comparison takes about as long as this one. Then the other peers get their offers.
    const duration took = now - (held_until_ - hold_time);
    held_until_ = std::min(held_until_, now + std::max(took, least_hold));
    compared_with_ = done.peer;
    offer_to(*with, now);
  }
  // This node may hold an entry whose tombstone is gone everywhere. Only a peer that sees the entry can tell.
  if (done.kind == scope::check || (done.kind == scope::all && done.missed))
    shared_.out.send(with->endpoint, offer{.vector = {}, .turn = true});
}

// Adopts the version vector that the peer had before its first answer. Batches that the peer lacked stay
// marked as missing.
void comparison::note_lacks(run& done, instant now) {
  ledger& mine = shared_.ledger;
  const bool all = done.kind == scope::all;
  const causal_context told = version_vector::batches(done.first->vector);
  causal_context fresh;  // folded origins are in no version vector, but are not new either
  told.for_each_interval([&](replica_id origin, interval batches) {
    if (all && mine.reached(origin) < batches.hi)
      fresh.insert(origin, {mine.reached(origin) + 1, batches.hi});
  });
  const causal_context meanwhile = done.last->since(*done.first);
  mine.join(now);
  gaps& lacking = mine.gaps();
  if (all) {
    for (const auto& each : lacking.all()) done.about[each.first];
    done.about[gaps::unlisted()];
    // The peer says nothing of an object for which it has no room.
    for (const auto& each : mine.objects().all()) {
      if (!done.unlisted.empty() && each.first.type != 0) done.about[each.first];
    }
  }
  // Objects without room share one gap, which stays if any of them lacks something.
  std::map<object_key, gap> reported;
  for (const auto& [object, found] : done.about) {
    if (object.era != mine.objects().era(object.name)) continue;
    gap theirs = gaps::decode(found.lacks);
    if (all && found.received == 0) theirs.batches.merge(gaps::decode(done.unlisted).batches);
    // A later batch that the object lacks may have replaced something that this node was still to read.
    const bool overtaken = !meanwhile.intersection(lacking.of(object).batches).empty();
    const auto refused = copies_.refused(object);
    if (refused || overtaken) theirs.batches = told;
    const object_key key = theirs.batches.empty() && !theirs.doubt ? object : mine.list(object, now);
    gap& sum = reported[key];
    sum.batches.merge(theirs.batches);
    if (theirs.doubt) sum.doubt.emplace();
    if (refused || overtaken) sum.cause = refused.value_or(lacking.of(object).cause);
  }
  for (const auto& [key, theirs] : reported) {
    causal_context unknown = fresh;
    unknown.merge(lacking.of(key).batches);
    lacking.add(key, theirs.batches.intersection(unknown), theirs.cause, now);
    if (all || key != gaps::unlisted()) lacking.close(key, told.minus(theirs.batches));
    if (theirs.cause == gap_cause::inherited) lacking.compared(key);
    note_doubt(key, theirs, told, !fresh.empty(), now);
    mine.repair_from_log(key, now);
  }
}

// Nobody knows which batches wrote the entries that are in doubt. So only a peer that had all batches, and no
// doubt of its own, has sent them.
void comparison::note_doubt(const object_key& key, const gap& theirs, const causal_context& told,
                            bool inherits, instant now) {
  gaps& lacking = shared_.ledger.gaps();
  const gap& mine = lacking.of(key);
  if (!mine.doubt) {
    if (inherits && theirs.doubt)
      lacking.doubt(key, shared_.ledger.objects().all_batches(), gap_cause::expired_early, now);
    return;
  }
  const bool repaired = theirs.batches.empty() && !theirs.doubt && told.covers(*mine.doubt);
  const bool at_limit = theirs.cause == gap_cause::no_room || theirs.cause == gap_cause::too_many_objects;
  if (repaired || (now - mine.since >= longest_doubt && !at_limit)) lacking.end_doubt(key);
}

void comparison::on_batches(instant now) {
  if (run_ && run_->now_in == phase::catching_up) run_->pull = run_->retry = now;
}

// Requests the last batches that the peer had. Rounds bring most of them.
void comparison::pull(instant now) {
  run_->pull = now + pull_pause;
  const peer* const from = shared_.peers.find(run_->peer);
  if (!from) return;
  shared_.out.send(from->endpoint,
                   full_vector{static_cast<std::uint8_t>(wish::batches), shared_.ledger.received(),
                               peer_table::demand_for(*from, now)});
}

void comparison::repair(instant now) {
  const peer* const from = shared_.peers.random_peer(shared_.random, now);
  repair_pause_ = std::clamp(2 * repair_pause_, repair_min, repair_max);
  repair_at_ = now + repair_pause_;
  const object_table& objects = shared_.ledger.objects();
  std::vector<object_key> keys;
  for (const auto& each : objects.incomplete()) keys.push_back(each.first);
  if (shared_.peers.all().empty()) {  // nobody else has the entries
    for (const object_key& key : keys) shared_.ledger.gaps().end_doubt(key);
  }
  if (from == nullptr) return;
  // Only a comparison of all objects shows whether those without room fit by now.
  if (keys.front() == gaps::unlisted() &&
      (objects.size() < shared_.options.max_objects || next_listing_ <= now)) {
    next_listing_ = now + listing_pause;
    return begin_all(*from, false, now);
  }
  std::erase_if(keys, [this](const object_key& key) { return !is_open(key); });  // see `compaction`
  if (!keys.empty()) begin(from->id, scope::repair, now, std::move(keys));
}

void comparison::tick(instant now) {
  const std::size_t incomplete = shared_.ledger.objects().incomplete().size();
  if (incomplete != incomplete_) {  // another object is incomplete, or the last repair succeeded
    incomplete_ = incomplete;
    repair_pause_ = {};
    repair_at_ = std::min(repair_at_, now + repair_min);
  }
  if (run_ && copies_.next() <= now) {
    copies_.tick(now);
    if (run_->now_in == phase::catching_up ||
        (run_->now_in == phase::asking && !run_->next && copies_.next() > now))
      run_->retry = now;
  }
  if (run_ && run_->retry <= now) proceed(now);
  if (run_ && run_->pull <= now) pull(now);
  if (!run_ && !shared_.ledger.objects().incomplete().empty() && repair_at_ <= now) repair(now);
  if (!run_ && !merges_.empty()) begin_merge(now);
  if (auto job = run_ ? std::nullopt : compaction_.take_job(now))
    begin(job->peer, scope::compact, now, std::move(job->objects));
  if (!run_ && !turns_.empty() && held_until_ <= now) begin(*turns_.begin(), scope::turn, now);
}

instant comparison::next() const {
  if (run_) return std::min({run_->retry, run_->pull, copies_.next()});
  if (!merges_.empty()) return instant{0};
  return std::min({turns_.empty() ? instant::max() : held_until_, compaction_.next(),
                   shared_.ledger.objects().incomplete().empty() ? instant::max() : repair_at_});
}

}  // namespace hearsay::gossip

// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cassert>
#include <limits>

#include <hearsay/gossip/detail/peers/fragments.hpp>
#include <hearsay/gossip/detail/rounds/rounds.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration time_per_byte = std::chrono::microseconds(16);  // on a slow link
constexpr duration clock_pause = std::chrono::seconds(2);  // between two digests with this node's clock
constexpr int growth = 4;  // factor by which the pause between rounds grows when there are no changes

// The sequence in a claim whose peer has more batches than an answer holds.
constexpr std::uint64_t backlog = std::numeric_limits<std::uint64_t>::max();

// The most bytes that an exchange adds to each run and to each batch.
constexpr std::size_t run_overhead = 24;
constexpr std::size_t batch_overhead = 8;
constexpr std::size_t announcement_bytes = 64;  // of a frame that announces a large batch

constexpr std::size_t most_unasked = 4096;   // bytes of a batch; half of the smallest demand
constexpr std::size_t worth_a_round = 8192;  // bytes of new batches of this node

// The wishes in this node's digests.
constexpr std::uint8_t wishes_of(mode mode) {
  std::uint8_t wishes = 0;
  if (mode != mode::push) wishes |= static_cast<std::uint8_t>(wish::batches);
  if (mode != mode::pull) wishes |= static_cast<std::uint8_t>(wish::request);
  return wishes;
}

// The wishes of the node that answers a digest with these wishes.
constexpr std::uint8_t answered(std::uint8_t wishes) {
  std::uint8_t own = 0;
  if (has(wishes, wish::request)) own |= static_cast<std::uint8_t>(wish::batches);
  if (has(wishes, wish::batches)) own |= static_cast<std::uint8_t>(wish::request);
  return own;
}

std::size_t payload(const exchange& body) {
  std::size_t sum = 0;
  for (const origin_run& run : body.runs) {
    for (const bytes& each : run.batches) sum += each.size();
  }
  return sum;
}

}  // namespace

rounds::rounds(const resources& shared, gossip::comparison& compared, const catching_up& progress,
               vector_observer shown, instant now)
    : shared_(shared),
      comparison_(compared),
      catching_up_(progress),
      shown_(std::move(shown)),
      audit_(shared, compared, now),
      search_(shared),
      interval_(shared.options.round_min),
      next_round_(now),
      next_clock_(now + clock_pause) {}

void rounds::wake(instant now) {
  interval_ = shared_.options.round_min;
  // Contact log2 of the peers. If all nodes with the changes do the same, hardly any node is left out.
  quick_contacts_ = std::max(quick_contacts_, static_cast<unsigned>(std::bit_width(shared_.peers.known())));
  acked_hash_ = 0;
  next_round_ = std::min(next_round_, std::max(now, soonest_round_));
}

void rounds::notice(instant now) {
  const std::uint64_t before = std::exchange(noticed_, shared_.ledger.versions().hash());
  if (before == noticed_) return;
  if (contact_ && !expects_answer(now)) contact_->until = now;
  const dot own{shared_.ledger.self().id(), shared_.ledger.versions().at(shared_.ledger.self().id())};
  const std::uint64_t own_before = std::exchange(noticed_own_, own.counter);
  const bool ends_pause = own.counter > own_before && interval_ > shared_.options.round_min;
  if (ends_pause) fresh_contacts_ = 2;
  if (ends_pause || fills_answer()) soonest_round_ = now;
  wake(now);
  // This takes the place of the first round, and leaves the updates that follow closely a round of their own.
  if (ends_pause && own.counter == own_before + 1 && send_unasked(own, before, now)) {
    next_round_ = now + shared_.options.round_min;
    retries_left_ = 0;  // of the last round before the pause
  }
}

// Sends the first batch after a pause to one peer, which saves the round trip of a digest. No other node has
// this batch, and the peer has had the version vector from `before` it.
bool rounds::send_unasked(dot batch, std::uint64_t before, instant now) {
  const bytes* const body = shared_.ledger.log().find(batch.by, batch.counter);
  if (shared_.options.mode == mode::pull || body == nullptr || body->size() > most_unasked) return false;
  if (!shared_.peers.knows_trip()) return false;  // only the answer to a digest measures it
  const peer* const last =
      shared_.peers.latest([&](const peer& each) { return each.agreed == before && each.sent.until <= now; });
  if (last == nullptr ||
      body->size() + run_overhead + batch_overhead > room_for(peer_table::demand_for(*last, now)))
    return false;
  peer* const to = shared_.peers.find(last->id);
  exchange unasked;
  unasked.runs.push_back({batch.by, batch.counter, {*body}});
  send(*to, unasked, now);
  to->agreed = noticed_;
  return true;
}

// The pause between rounds lets small batches share an answer. A peer would be idle while large ones wait.
bool rounds::fills_answer() const { return shared_.stats.flushed_bytes - flushed_bytes_ >= worth_a_round; }

void rounds::on_hello(replica_id peer) {
  if (search_.on_hello(peer)) ++quick_contacts_;
}

void rounds::answered_by(const peer& from) {
  if (contact_ && contact_->peer == from.id) contact_.reset();
}

void rounds::tick(instant now) {
  notice(now);
  audit_.tick(now);
  if (contact_ && contact_->until <= now) end_contact(now);
  if (next_round_ <= now) {
    contacts_left_ = compared(now) ? 0 : std::max(1u, shared_.options.fanout);
    retries_left_ = shared_.options.retries;
    // Jitter of up to an eighth in both directions, so that the nodes do not act in step.
    const auto jitter = static_cast<std::int64_t>(shared_.random() % 1024);
    const auto after = [&](duration pause) { return now + pause * 7 / 8 + pause * jitter / 4096; };
    next_round_ = after(interval_);
    soonest_round_ = after(shared_.options.round_min);
    flushed_bytes_ = shared_.stats.flushed_bytes;
    if (quick_contacts_ == 0 && !search_.active()) {
      interval_ =
          std::min(interval_ * growth, std::max(shared_.options.round_min, shared_.options.round_max));
    }
  }
  // While requested batches are on their way, another peer would send the same ones.
  if (std::erase_if(claims_, [&](const auto& each) { return each.second.until <= now; }) != 0 &&
      retries_left_ > 0) {
    try_another();
  }
  if (contacts_left_ > 0 && !contact_ && claims_.empty()) begin_contact(now);
}

instant rounds::next() const {
  const bool changed = noticed_ != shared_.ledger.versions().hash();
  const instant soonest =
      fills_answer() || interval_ > shared_.options.round_min ? instant{0} : soonest_round_;
  instant next = std::min(audit_.next(), changed ? std::min(next_round_, soonest) : next_round_);
  if (contacts_left_ > 0) {
    instant free = contact_ ? contact_->until : instant{0};
    for (const auto& [origin, asked] : claims_) free = std::max(free, asked.until);
    next = std::min(next, free);
  }
  if (contact_ && may_retry()) next = std::min(next, contact_->until);
  return next;
}

digest rounds::digest_for(const peer& to, std::uint8_t wishes, instant now) {
  const version_vector& versions = shared_.ledger.versions();
  digest body{.hash = versions.hash(), .wishes = wishes, .demand = peer_table::demand_for(to, now)};
  body.hot.origins_tag = versions.origins_tag();
  for (const auto& [origin, past] : shared_.ledger.recent(now).hot()) {
    const std::uint64_t sequence = versions.at(origin);
    body.hot.add(*versions.rank(origin), sequence, sequence - past.settled);
  }
  return body;
}

// A node begins no contact while it receives a backlog. So it offers its own updates to the sender.
void rounds::offer_own(const peer& to, instant now) {
  const std::uint64_t own = shared_.ledger.versions().at(shared_.ledger.self().id());
  if (std::exchange(offered_, own) != own) offer_to(to, now);
}

void rounds::offer_to(const peer& to, instant now) {
  if (shared_.options.mode != mode::pull)
    shared_.out.send(to.endpoint, digest_for(to, wishes_of(mode::push), now));
}

void rounds::begin_contact(instant now) {
  if (quick_contacts_ > 0) --quick_contacts_;
  const version_vector& versions = shared_.ledger.versions();
  // An audit is for the peers that have had the same vector, while others may differ for long.
  peer* const to = shared_.peers.draw(shared_.random, audit_.due() ? 0 : versions.hash(), now);
  if (!to) {
    contacts_left_ = 0;
    return;
  }
  search_.on_contact(now);
  --contacts_left_;
  digest body = digest_for(*to, wishes_of(shared_.options.mode), now);
  body.states = audit_.take(now);
  if (next_clock_ <= now || body.states) {  // see `peer::hashes_differently`
    body.time = shared_.ledger.self().time().wall();
    next_clock_ = now + clock_pause;
  }
  contact_ = contact{to->id, body.demand.time, now + shared_.peers.wait_for(*to), body.hash};
  if (to->agreed == body.hash) silent_hash_ = body.hash;  // it has just had the same vector
  contact_->fresh = fresh_contacts_ > 0 && fresh_contacts_-- > 0;
  ++shared_.stats.rounds;
  if (now < introduce_until_) shared_.out.send(to->endpoint, hello{shared_.options.endpoint, true});
  shared_.out.send(to->endpoint, body);
}

// Ends a contact without an answer. The digest or its answer was lost, or the version vectors are equal.
void rounds::end_contact(instant now) {
  // A peer that has had changes meanwhile comes next. Updates spread faster, for a few repeated batches.
  if (peer* const other = shared_.peers.find(contact_->next_peer)) {
    other->agreed = 0;
    shared_.peers.prefer(other->id);
    ++contacts_left_;
  }
  silent_hash_ = contact_->hash;
  if (const peer* const silent = shared_.peers.find(contact_->peer);
      silent != nullptr && catching_up_.needs_vector(now))
    ask_vector(*silent, now);
  search_.on_silence(contact_->fresh, now);
  contact_.reset();
  if (may_retry()) try_another();
}

// If the same digest has got no answer from another peer, the vectors are probably equal. New batches should
// not wait for such a contact to end.
bool rounds::expects_answer(instant now) const {
  return contact_ && contact_->until > now && contact_->hash != silent_hash_;
}

void rounds::try_another() {
  if (--retries_left_ == 0)
    spread_hash_ = shared_.ledger.versions().hash();  // the vectors are probably equal
  ++contacts_left_;
}

// True if an ack has recently shown that another member has the same version vector. Then a digest is not
// needed.
bool rounds::compared(instant now) const {
  return acked_hash_ == shared_.ledger.versions().hash() && now - acked_at_ < 2 * shared_.options.round_max &&
         !audit_.due();
}

void rounds::compare(replica_id with, std::uint32_t hash, instant now) {
  peer* const remote = shared_.peers.find(with);
  if (!remote || interval_ < shared_.options.round_max) return;  // the next round is soon anyway
  if (hash == short_hash()) {
    remote->agreed = acked_hash_ = shared_.ledger.versions().hash();
    acked_at_ = now;
    shown_(*remote, {});
  } else {
    remote->agreed = 0;
    shared_.peers.prefer(with);
    next_round_ = std::min(next_round_, std::max(now, soonest_round_));
  }
}

// A peer of any version sends its vector if it cannot read a digest.
void rounds::ask_vector(const peer& to, instant now) {
  shared_.out.send(to.endpoint, digest{.hash = ~shared_.ledger.versions().hash(),
                                       .wishes = wishes_of(mode::pull),
                                       .demand = peer_table::demand_for(to, now)});
}

void rounds::on_digest(peer& from, const digest& body, instant now) {
  const version_vector& versions = shared_.ledger.versions();
  if (body.hash == versions.hash()) {
    ++shared_.stats.equal_digests;
    shown_(from, {});
    from.agreed = spread_hash_ = body.hash;
    if (body.states) audit_.check(from, *body.states, now);
    return;
  }
  if (const auto theirs = understand(body, now)) {
    respond(from, *theirs, body.wishes, body.demand, true, now);
    return;
  }
  if (only_backlog(body, from, now))
    return;  // the answer to a vector would repeat batches that are on their way
  ++shared_.stats.full_vectors;
  send_vector(from, answered(body.wishes), now);
}

// True if another peer is sending a backlog, and the digest lists no other news. The backlog explains why
// this node cannot read the digest.
bool rounds::only_backlog(const digest& body, const peer& from, instant now) const {
  const version_vector& versions = shared_.ledger.versions();
  const auto coming = [&](replica_id origin) {
    return requested(origin, backlog, from, now) && claims_.at(origin).peer != from.id;
  };
  const auto no_news = [&](const vector_sketch::entry& told) {
    if (told.rank >= versions.entries().size()) return false;
    const auto& [origin, own] = versions.entries()[told.rank];
    return vector_sketch::resolve(told, own) <= own || coming(origin);
  };
  return body.hot.origins_tag == versions.origins_tag() && std::ranges::all_of(body.hot.entries, no_news) &&
         std::ranges::any_of(claims_, [&](const auto& each) { return coming(each.first); });
}

// Tells a peer the whole version vector. A node that looks ahead, or has a part of a train, asks for the
// batches after those, but offers only what it claims to have.
void rounds::send_vector(const peer& to, std::uint8_t wishes, instant now) {
  constexpr auto batches = static_cast<std::uint8_t>(wish::batches);
  const auto tell = [&](std::uint8_t wanted, std::vector<version_vector::entry> entries) {
    if (wanted != 0)
      shared_.out.send(to.endpoint, full_vector{wanted, std::move(entries), peer_table::demand_for(to, now)});
  };
  const auto claimed = shared_.ledger.versions().entries();
  const bool ahead = shared_.ledger.beyond_vector();
  if (ahead) tell(wishes & batches, shared_.ledger.received());
  tell(ahead ? wishes & ~batches : wishes, {claimed.begin(), claimed.end()});
}

std::optional<std::vector<version_vector::entry>> rounds::understand(const digest& digest, instant now) {
  const version_vector& versions = shared_.ledger.versions();
  const auto mine = versions.entries();
  if (digest.hot.origins_tag != versions.origins_tag()) return std::nullopt;
  std::vector<version_vector::entry> listed;
  std::uint64_t hash = versions.hash();
  for (const vector_sketch::entry& told : digest.hot.entries) {
    if (told.rank >= mine.size()) return std::nullopt;
    const auto& [origin, own] = mine[told.rank];
    const std::uint64_t sequence = vector_sketch::resolve(told, own);
    hash += version_vector::hash_of(origin, sequence) - version_vector::hash_of(origin, own);
    listed.push_back({origin, sequence});
  }
  // For an origin that is not listed, the peer has the sequence from before the window, or the same as this
  // node.
  std::vector<version_vector::entry> settled = listed;
  std::uint64_t settled_hash = hash;
  for (const auto& [origin, past] : shared_.ledger.recent(now).hot()) {
    if (std::ranges::binary_search(listed, origin, {}, &version_vector::entry::origin)) continue;
    settled.push_back({origin, past.settled});
    settled_hash +=
        version_vector::hash_of(origin, past.settled) - version_vector::hash_of(origin, versions.at(origin));
  }
  if (settled_hash == digest.hash) return settled;
  if (hash == digest.hash) return listed;
  return std::nullopt;
}

void rounds::on_vector(peer& from, full_vector body, instant now) {
  version_vector::check(body.entries);
  answered_by(from);
  const bool same =
      std::ranges::equal(body.entries, shared_.ledger.versions().entries());  // since the digest
  // The peer's vector has no entries for origins of which it has nothing. Add them.
  std::vector<version_vector::entry> theirs = std::move(body.entries);
  const std::size_t told = theirs.size();
  for (const auto& [origin, sequence] : shared_.ledger.versions().entries()) {
    const auto end = theirs.begin() + static_cast<std::ptrdiff_t>(told);
    const auto found =
        std::ranges::lower_bound(theirs.begin(), end, origin, {}, &version_vector::entry::origin);
    if (found == end || found->origin != origin) theirs.push_back({origin, 0});
  }
  if (respond(from, theirs, body.wishes, body.demand, false, now) && !same) audit_.compare(from, now);
}

// Sends what the peer lacks, and requests what this node lacks. Returns true if there is neither: the vectors
// differ only in origins that one of the nodes has folded.
bool rounds::respond(peer& to, const std::vector<version_vector::entry>& theirs, std::uint8_t wishes,
                     const demand& demand, bool ranked, instant now) {
  ledger& mine = shared_.ledger;
  if (ranked || has(wishes, wish::request)) shown_(to, theirs);  // else see `send_vector`
  const bool may_send = has(wishes, wish::batches) && takes_more(to, theirs, now);
  exchange body;
  body.answers = demand.time;
  std::vector<version_vector::entry> lacking;
  std::size_t left = room_for(demand);
  bool behind_log = false, equal = true;
  for (const auto& [origin, known] : theirs) {
    if (known > mine.reached(origin)) mine.unfold(origin, now);
    if (ranked || has(wishes, wish::request)) mine.claimed(origin, known);  // else see `send_vector`
    const std::uint64_t own = mine.versions().at(origin);
    equal &= own > known ? known == 0 && mine.foldable(origin) : mine.merged(origin) >= known;
    if (own > known && may_send) {
      if (known == 0 && mine.foldable(origin))
        continue;  // the peer has folded the entry; a new node compares its objects
      behind_log |= !add_run(body, to, demand, {origin, known}, left);
    } else if (known > own && origin == mine.self().id()) {
      id_witnesses_.insert(to.id);
    } else if (known > mine.received(origin) && has(wishes, wish::request)) {
      lacking.push_back({origin, known});
    }
  }
  if (behind_log) comparison_.offer_to(to, now);
  // Do not request the same batches twice. This node's own digest will bring them, if there is one. But a
  // whole version vector is itself the answer to a digest, even if it is late.
  if (ranked && expects_answer(now)) {
    if (!lacking.empty()) contact_->next_peer = to.id;
  } else {
    request(body, lacking, ranked, to, now);
  }
  if (!body.runs.empty() || !body.request.entries.empty() || !body.missing.empty()) send(to, body, now);
  return equal;
}

// True if these batches are on their way. Only a much faster or an untried peer takes over a backlog.
bool rounds::requested(replica_id origin, std::uint64_t sequence, const peer& from, instant now) const {
  const auto found = claims_.find(origin);
  if (found == claims_.end()) return false;
  const auto& asked = found->second;
  const peer* const sender = shared_.peers.find(asked.peer);
  const bool faster = asked.sequence == backlog && sender != nullptr && 3 * from.rtt < sender->rtt;
  return asked.until > now && asked.sequence >= sequence && !faster;
}

void rounds::request(exchange& body, std::vector<version_vector::entry>& lacking, bool ranked,
                     const peer& from, instant now) {
  const version_vector& versions = shared_.ledger.versions();
  std::ranges::sort(lacking, {}, &version_vector::entry::origin);
  body.request.origins_tag = versions.origins_tag();
  body.demand = peer_table::demand_for(from, now);
  for (const auto& [origin, theirs] : lacking) {
    const std::uint64_t own = versions.at(origin), received = shared_.ledger.received(origin);
    if (requested(origin, theirs, from, now) || shared_.large.brings_batch(origin, now)) continue;
    if (own == 0 && versions.entries().size() >= shared_.options.max_origins) continue;
    if (ranked && own > 0 && own == received) {
      body.request.add(*versions.rank(origin), own, theirs - own);
    } else {
      body.missing.push_back({origin, received});
    }
    claims_[origin] = {theirs, now + shared_.peers.wait_for(from), from.id, body.demand.time};
  }
}

// Adds the batches that follow those which a peer has. Returns false if the peer cannot get them, and so has
// to compare its objects.
bool rounds::add_run(exchange& body, const peer& to, const demand& demand, version_vector::entry has,
                     std::size_t& left) {
  const auto [origin, known] = has;
  if (known < shared_.ledger.log().floor(origin)) return false;
  origin_run run{origin, known + 1, {}};
  if (const bytes* const first = shared_.ledger.log().find(origin, run.first)) {
    // A large batch travels beside the exchange, so that it holds up no other origin.
    const fragments::way way = shared_.large.way_to(to, first->size(), demand);
    if (way == fragments::way::pulled && left >= announcement_bytes) {
      shared_.large.announce(to, {origin, run.first}, first->size());
      left -= announcement_bytes;
    }
    if (way != fragments::way::whole) return way != fragments::way::never;
  }
  while (const bytes* next = shared_.ledger.log().find(origin, run.first + run.batches.size())) {
    const std::size_t size = next->size() + batch_overhead + (run.batches.empty() ? run_overhead : 0);
    if (size > left && !(body.runs.empty() && run.batches.empty())) {
      ++shared_.stats.partial_answers;
      break;
    }
    left -= std::min(size, left);
    run.batches.push_back(*next);
  }
  assert((run.batches.empty() || known + run.batches.size() <= shared_.ledger.versions().at(origin)) &&
         "a peer never gets a batch that the disk has not confirmed");
  if (run.batches.empty()) return true;
  if (origin == shared_.ledger.self().id())
    own_sent_ = {origin, std::max(own_sent(), known + run.batches.size())};
  body.runs.push_back(std::move(run));
  return true;
}

void rounds::on_announced(peer& from, const fragment& announced, instant now) {
  const dot batch = batch_in(announced.of);
  ledger& mine = shared_.ledger;
  if (batch.by == replica_id{} || batch.by == mine.self().id()) return;
  if (mine.is_next(batch)) {
    shared_.large.pull(from, announced, now);
    // Other peers have other batches meanwhile.
    answered_by(from);
    claims_.erase(batch.by);
  } else if (mine.received(batch.by) != mine.merged(batch.by)) {  // it repeats the beginning of a train
    exchange answer;
    std::vector<version_vector::entry> lacking{{batch.by, backlog}};
    request(answer, lacking, false, from, now);
    if (!answer.missing.empty()) send(from, answer, now);
  }
}

void rounds::on_exchange(peer& from, exchange body, instant now) {
  version_vector::check(body.missing);
  if (contact_ && contact_->peer == from.id && contact_->time == body.answers) {
    contact_.reset();
    spread_hash_ = shared_.ledger.versions().hash();
  }
  ledger& mine = shared_.ledger;
  const std::size_t size = payload(body);
  shared_.stats.payload_in += size;
  // The peer probably has more than such an answer. Updates would queue up there until the next round.
  const bool full = size >= peer_table::demand_for(from, now).bytes() / 2;
  shared_.peers.on_answer(from, body.answers, size, now);
  std::vector<version_vector::entry> lacking;
  for (origin_run& run : body.runs) {
    if (run.origin == mine.self().id()) continue;
    if (run.origin == replica_id{}) {
      shared_.events.add(event_kind::refused, from.id, {},
                         "the origin of a batch has id 0, which no replica has");
      continue;
    }
    auto outcome = ledger::outcome::known;
    for (std::uint64_t sequence = run.first; bytes & each : run.batches) {
      outcome = mine.add(run.origin, sequence++, std::move(each), from.id, now);
      if (outcome != ledger::outcome::added && outcome != ledger::outcome::known) break;
    }
    const std::uint64_t received = mine.received(run.origin);
    const bool in_train = received != mine.merged(run.origin);
    const bool more = (full || in_train) && outcome == ledger::outcome::added;
    // A peer that answers a digest begins at the version vector, so it repeats the beginning of a train.
    if (more || (in_train && outcome == ledger::outcome::known)) lacking.push_back({run.origin, backlog});
    const auto claimed = claims_.find(run.origin);
    if (claimed != claims_.end() && (more || received >= claimed->second.sequence)) claims_.erase(claimed);
  }
  // The peer sends nothing more for this request. It has had no room for the other origins, or lacks them.
  std::erase_if(claims_, [&](const auto& each) {
    if (each.second.peer != from.id || each.second.time != body.answers) return false;
    const std::uint64_t sequence = each.second.sequence;
    if (full) lacking.push_back({each.first, sequence == backlog ? mine.received(each.first) + 1 : sequence});
    return true;
  });
  if (!body.runs.empty()) comparison_.on_batches(now);
  from.agreed = mine.versions().hash();  // most likely, once the peer has the answer
  exchange answer;
  answer.answers = body.demand.time;
  if (!lacking.empty()) {
    offer_own(from, now);
    request(answer, lacking, false, from, now);
  }
  std::size_t left = room_for(body.demand);
  std::vector<version_vector::entry> wanted = std::move(body.missing);
  // Origins take turns, so that none waits for the backlog of another.
  const auto turn = std::ranges::upper_bound(wanted, from.served_first, {}, &version_vector::entry::origin);
  std::rotate(wanted.begin(), turn, wanted.end());
  if (body.request.origins_tag == mine.versions().origins_tag()) {
    for (const vector_sketch::entry& told : body.request.entries) {
      if (told.rank >= mine.versions().entries().size()) break;
      const auto& [origin, own] = mine.versions().entries()[told.rank];
      wanted.push_back({origin, vector_sketch::resolve(told, own)});
    }
  }
  const bool may_send = takes_more(from, wanted, now);
  bool has_all = !wanted.empty();  // then an empty answer ends the wait of the peer
  for (const auto& [origin, known] : wanted) {
    if (mine.versions().at(origin) <= known) continue;
    has_all = false;
    if (!may_send) continue;
    if (!add_run(answer, from, body.demand, {origin, known}, left)) comparison_.offer_to(from, now);
  }
  if (has_all || !answer.runs.empty() || !answer.missing.empty()) send(from, answer, now);
}

std::size_t rounds::room_for(const demand& demand) const {
  // Leaves room for the request and the envelope. A batch always fits into the rest.
  const std::size_t taken = wire::frame_overhead + 16 * shared_.ledger.versions().entries().size() + 64;
  const std::size_t frame = shared_.options.wire.frame_bytes;
  return std::min(frame - std::min(taken, frame / 2), demand.bytes());
}

// True if a peer can take more data now. `theirs` holds the sequences that it has of some origins. Data
// that the peer cannot use is no reason to wait: a sketch of a request is misread if this node has made
// hundreds of batches since its digest.
bool rounds::takes_more(const peer& to, const std::vector<version_vector::entry>& theirs, instant now) const {
  const bool arriving = to.sent.until > now && std::ranges::any_of(theirs, [&](const auto& each) {
                          return each.origin == to.sent.origin && each.sequence >= to.sent.after &&
                                 each.sequence < to.sent.sequence;
                        });
  return !arriving && shared_.peers.may_answer(to, now);
}

void rounds::send(peer& to, const exchange& body, instant now) {
  const std::size_t size = payload(body);
  shared_.stats.payload_out += size;
  shared_.peers.count_sent(to, size, now);
  if (!body.runs.empty()) {
    to.served_first = body.runs.front().origin;
    const origin_run& run = body.runs.back();
    const instant arrived = now + shared_.peers.wait_for(to) + size * time_per_byte;
    to.sent = {run.origin, run.first + run.batches.size() - 1, arrived, run.first - 1};
  }
  shared_.out.send(to.endpoint, body);
}

}  // namespace hearsay::gossip

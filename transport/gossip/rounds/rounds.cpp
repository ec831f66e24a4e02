// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/rounds.hpp"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstddef>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration clock_pause = std::chrono::seconds(2);  // between two digests with this node's clock
constexpr int growth = 4;  // factor by which the pause between rounds grows when there are no changes
constexpr int calm = 8;    // times `round_min`: the longest wait for the next batch of a series
constexpr int longest_postponement = 5;  // times `round_max`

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

}  // namespace

rounds::rounds(const needs& with, vector_observer shown, writer_test forgotten, instant now)
    : with_(with),
      shown_(std::move(shown)),
      forgotten_(std::move(forgotten)),
      interval_(with_.options.round_min),
      next_round_(now),
      next_clock_(now + clock_pause) {}

void rounds::wake(instant now) {
  interval_ = with_.options.round_min;
  // Contact log2 of the peers. If all nodes with the changes do the same, hardly any node is left out. Pauses
  // that grew from the start would reach the last nodes late.
  quick_contacts_ = std::max(quick_contacts_, static_cast<unsigned>(std::bit_width(with_.peers.known())));
  acked_hash_ = 0;
  next_round_ = std::min(next_round_, std::max(now, soonest_round_));
}

void rounds::notice(instant now) {
  const std::uint64_t before = std::exchange(noticed_, with_.versions.hash());
  if (before == noticed_) return;
  if (contact_ && !expects_answer(now)) contact_->until = now;
  const std::uint64_t own = with_.versions.at(with_.identity.id());
  const bool written = own > std::exchange(noticed_own_, own);
  const bool sent = written && with_.sender.send_unasked(now);
  if (role_rules(with_.options).postpones_rounds && (all_agree() || with_.peers.all().empty()))
    return postpone(now);
  if (all_agree()) return calm_down(sent, now);
  const bool ends_pause = written && interval_ > with_.options.round_min;
  if (ends_pause) fresh_contacts_ = 2;
  if (ends_pause || fills_answer()) soonest_round_ = now;
  wake(now);
  // This takes the place of the first round, and leaves the updates that follow closely a round of their own.
  if (ends_pause && sent) {
    next_round_ = now + with_.options.round_min;
    retries_left_ = 0;  // of the last round before the pause
  }
}

// True if all peers have this node's version vector, have been sent what they lack, or get that from
// `pushes`. With two nodes, that is the rule while they write at a moderate rate.
bool rounds::all_agree() const {
  return with_.peers.known() != 0 && std::ranges::all_of(with_.peers.all(), [this](const auto& each) {
           const peer& remote = each.second;
           return remote.id == replica_id{} || remote.agreed == with_.versions.hash() ||
                  (remote.takes_pushes && with_.peers.one_way().contains(remote.id));
         });
}

// Only the sender of the last batch has to find out whether that was lost. Its next batch would show that,
// too. So while they come regularly, a round begins only if the next one is overdue.
void rounds::calm_down(bool sent, instant now) {
  spread_hash_ = with_.versions.hash();
  acked_hash_ = 0;
  if (!sent) return;
  const duration least = with_.options.round_min, most = calm * least;
  const instant before = std::exchange(sent_at_, now);
  const duration pause = before > now - most ? std::clamp(2 * (now - before), least, most) : least;
  calm_until_ = std::min(calm_until_, now + std::max(with_.options.round_max, least));
  // An earlier round would be in vain, since `batch_sender::takes_more` repeats nothing until then.
  next_round_ = std::min(std::max(now + pause, with_.sender.own_arrived()), calm_until_);
  interval_ = std::min(interval_, growth * least);
}

// All peers have the change or get it, or this node has none.
void rounds::postpone(instant now) {
  spread_hash_ = with_.versions.hash();
  if (interval_ < with_.options.round_max) return;  // something else has woken the rounds
  calm_until_ = std::min(calm_until_, now + longest_postponement * with_.options.round_max);
  next_round_ = std::min(now + 2 * with_.options.round_max, calm_until_);
}

void rounds::send_own(replica_id to, std::uint64_t known, instant now) {
  if (peer* const remote = with_.peers.find(to)) with_.sender.send_own(*remote, known, now);
}

// The pause between rounds lets small batches share an answer. A peer would be idle while large ones wait.
bool rounds::fills_answer() const { return with_.stats.flushed_bytes - flushed_bytes_ >= worth_a_round; }

void rounds::on_hello(replica_id peer) {
  if (with_.search.on_hello(peer)) ++quick_contacts_;
}

void rounds::answered_by(const peer& from) {
  if (contact_ && contact_->peer == from.id) contact_.reset();
}

void rounds::tick(instant now) {
  notice(now);
  if (with_.old_maps.tick()) wake(now);
  with_.audit.tick(now);
  if (contact_ && contact_->until <= now) end_contact(now);
  if (next_round_ <= now) {
    contacts_left_ = compared(now) ? 0 : std::max(1u, with_.options.fanout);
    retries_left_ = with_.options.retries;
    calm_until_ = instant::max();
    // Jitter of up to an eighth in both directions, so that the nodes do not act in step.
    const auto jitter = static_cast<std::int64_t>(with_.random() % 1024);
    const auto after = [&](duration pause) { return now + pause * 7 / 8 + pause * jitter / 4096; };
    next_round_ = after(interval_);
    soonest_round_ = after(with_.options.round_min);
    flushed_bytes_ = with_.stats.flushed_bytes;
    if (quick_contacts_ == 0 && !with_.search.active()) {
      interval_ = std::min(interval_ * growth, std::max(with_.options.round_min, with_.options.round_max));
    }
  }
  // While requested batches are on their way, another peer would send the same ones.
  if (with_.requests.end_overdue(now) && retries_left_ > 0) {
    try_another();
  }
  if (contacts_left_ > 0 && !contact_ && with_.requests.empty()) begin_contact(now);
}

instant rounds::next() const {
  const bool changed = noticed_ != with_.versions.hash();
  const bool written = noticed_own_ != with_.versions.at(with_.identity.id());  // see `send_unasked`
  const instant soonest = written || interval_ > with_.options.round_min ? instant{0} : soonest_round_;
  instant next = std::min(
      {with_.audit.next(), with_.old_maps.next(), changed ? std::min(next_round_, soonest) : next_round_});
  if (contacts_left_ > 0) {
    const instant free = std::max(contact_ ? contact_->until : instant{0}, with_.requests.all_due());
    next = std::min(next, free);
  }
  if (contact_ && may_retry()) next = std::min(next, contact_->until);
  return next;
}

// A node begins no contact while it receives a backlog. So it offers its own updates to the sender.
void rounds::offer_own(const peer& to, instant now) {
  const std::uint64_t own = with_.versions.at(with_.identity.id());
  if (std::exchange(offered_, own) != own) offer_to(to, now);
}

void rounds::offer_to(const peer& to, instant now) {
  if (with_.options.mode != mode::pull)
    with_.out.send(to.endpoint, with_.digests.digest_for(to, wishes_of(mode::push), now));
}

void rounds::begin_contact(instant now) {
  if (quick_contacts_ > 0) --quick_contacts_;
  // An audit is for the peers that have had the same vector, while others may differ for long.
  peer* const to = with_.peers.draw(with_.random, with_.audit.due() ? 0 : with_.versions.hash(), now);
  if (!to) {
    contacts_left_ = 0;
    return;
  }
  with_.search.on_contact(now);
  --contacts_left_;
  digest body = with_.digests.digest_for(*to, wishes_of(with_.options.mode), now);
  body.states = with_.audit.take(now);
  if (next_clock_ <= now || body.states) {  // see `peer::hashes_differently`
    body.time = with_.identity.wall();
    next_clock_ = now + clock_pause;
  }
  contact_ = contact{to->id, body.demand.time, now + with_.peers.wait_for(*to), body.hash};
  if (to->agreed == body.hash) silent_hash_ = body.hash;  // it has just had the same vector
  contact_->audits = body.states.has_value();
  contact_->fresh = fresh_contacts_ > 0 && fresh_contacts_-- > 0;
  ++with_.stats.rounds;
  if (now < introduce_until_) with_.out.send(to->endpoint, hello{with_.options.endpoint, true});
  with_.out.send(to->endpoint, body);
}

// Ends a contact without an answer. The digest or its answer was lost, or the version vectors are equal.
void rounds::end_contact(instant now) {
  // A peer that has had changes meanwhile comes next. Updates spread faster, for a few repeated batches.
  if (peer* const other = with_.peers.find(contact_->next_peer)) {
    other->agreed = 0;
    with_.peers.prefer(other->id);
    ++contacts_left_;
  }
  silent_hash_ = contact_->hash;
  if (const peer* const silent = with_.peers.find(contact_->peer)) {
    const bool is_equal = silent_hash_ == with_.versions.hash();
    if (is_equal && contact_->audits) with_.old_maps.on_audited(*silent);
    if (is_equal && with_.old_maps.on_equal(*silent, now)) wake(now);
    if (with_.joining.needs_vector(now)) ask_vector(*silent, now);
  }
  if (const peer* const first = with_.joining.has_new_goal()) ask_vector(*first, now);
  with_.search.on_silence(contact_->fresh, now);
  contact_.reset();
  if (may_retry()) try_another();
}

// If the same digest has got no answer from another peer, the vectors are probably equal. New batches should
// not wait for such a contact to end.
bool rounds::expects_answer(instant now) const {
  return contact_ && contact_->until > now && contact_->hash != silent_hash_;
}

void rounds::try_another() {
  if (--retries_left_ == 0) spread_hash_ = with_.versions.hash();  // the vectors are probably equal
  ++contacts_left_;
}

// True if an ack has recently shown that another member has the same version vector. Then a digest is not
// needed. An idle digest consists mostly of TCP headers, so the hash in an ack is much cheaper.
bool rounds::compared(instant now) const {
  return acked_hash_ == with_.versions.hash() && now - acked_at_ < 2 * with_.options.round_max &&
         !with_.audit.due();
}

void rounds::compare(replica_id with, std::uint32_t hash, instant now) {
  peer* const remote = with_.peers.find(with);
  if (!remote || interval_ < with_.options.round_max) return;  // the next round is soon anyway
  if (hash == short_hash()) {
    remote->agreed = acked_hash_ = with_.versions.hash();
    acked_at_ = now;
    shown_(*remote, {}, nullptr);
  } else {
    remote->agreed = 0;
    with_.peers.prefer(with);
    next_round_ = std::min(next_round_, std::max(now, soonest_round_));
  }
}

// A peer of any version sends its vector if it cannot read a digest.
void rounds::ask_vector(const peer& to, instant now) {
  with_.out.send(to.endpoint, digest{.hash = ~with_.versions.hash(),
                                     .wishes = wishes_of(mode::pull),
                                     .demand = peer_table::demand_for(to, now)});
}

void rounds::on_equal_digest(peer& from, const digest& body, instant now) {
  ++with_.stats.equal_digests;
  from.joining = false;
  from.agreed = spread_hash_ = body.hash;
  if (body.states) with_.audit.check(from, *body.states, now);
  if (with_.old_maps.on_equal(from, now)) wake(now);
}

void rounds::serve(peer& to, const digest& body, instant now) {
  if (body.hash == with_.versions.hash()) return on_equal_digest(to, body, now);
  if (const auto theirs = with_.digests.understand(body, now))
    return send_answer(to, batches_for(to, *theirs, body.wishes, body.demand, now), {}, true, now);
  if (with_.requests.only_backlog(body, to, now)) return;
  ++with_.stats.full_vectors;
  to.origins_tag = body.hot.origins_tag;
  if (has(body.wishes, wish::batches)) send_vector(to, wishes_of(mode::push), now);
}

void rounds::serve(peer& to, full_vector body, instant now) {
  read_vector(to, body, now);
  exchange answer = batches_for(to, body.entries, body.wishes, body.demand, now);
  with_.folds.send_cover(to, with_.folds.folded_among(body.entries));
  send_answer(to, std::move(answer), {}, false, now);
}

void rounds::on_digest(peer& from, const digest& body, instant now) {
  if (body.hash == with_.versions.hash()) {
    shown_(from, {}, nullptr);
    return on_equal_digest(from, body, now);
  }
  if (const auto theirs = with_.digests.understand(body, now)) {
    shown_(from, *theirs, nullptr);
    respond(from, *theirs, body.wishes, body.demand, true, now);
    return;
  }
  if (with_.requests.only_backlog(body, from, now))
    return;  // the answer to a vector would repeat batches that are on their way
  ++with_.stats.full_vectors;
  // This node's vector lists no folded origin, so the peer sends the first batches of such a one again and
  // again. Only the peer's vector shows that it has later ones, and no round draws a peer that only dials
  // out.
  const auto tag = body.hot.origins_tag;
  if (std::exchange(from.origins_tag, tag) == tag && tag != with_.versions.origins_tag() &&
      with_.peers.one_way().contains(from.id) && !with_.origins.all_folded().empty())
    ask_vector(from, now);
  send_vector(from, answered(body.wishes), now);
}

// Tells a peer the whole version vector. A node that looks ahead, or has a part of a train, asks for the
// batches after those, but offers only what it claims to have.
void rounds::send_vector(const peer& to, std::uint8_t wishes, instant now) {
  constexpr auto batches = static_cast<std::uint8_t>(wish::batches);
  const auto tell = [&](std::uint8_t wanted, std::vector<version_vector::entry> entries) {
    if (wanted != 0)
      with_.out.send(to.endpoint, full_vector{wanted, std::move(entries), peer_table::demand_for(to, now),
                                              to.attached ? 0 : reader_tag(to.id)});
  };
  const bool ahead = with_.origins.beyond_vector();
  if (ahead) tell(wishes & batches, with_.origins.received());
  tell(ahead ? wishes & ~batches : wishes, with_.origins.offered());
}

// Checks the vector of a peer, and adds entries for the origins of which the peer has nothing.
void rounds::read_vector(peer& from, full_vector& body, instant now) {
  version_vector::check(body.entries);
  answered_by(from);
  std::vector<version_vector::entry>& theirs = body.entries;
  const std::size_t told = theirs.size();
  for (const auto& [origin, sequence] : with_.versions.entries()) {
    const auto end = theirs.begin() + static_cast<std::ptrdiff_t>(told);
    const auto found =
        std::ranges::lower_bound(theirs.begin(), end, origin, {}, &version_vector::entry::origin);
    if (found == end || found->origin != origin) theirs.push_back({origin, 0});
  }
  // A mere request counts what the peer is copying; see `send_vector`. So an offer for the rest is due at
  // once.
  const auto lacks = [this](const auto& each) { return each.sequence < with_.versions.at(each.origin); };
  if (!has(body.wishes, wish::request) && std::ranges::any_of(theirs, lacks))
    with_.comparison.allow_offer(from, now);
}

void rounds::on_vector(peer& from, full_vector body, instant now) {
  const bool same = std::ranges::equal(body.entries, with_.versions.entries());  // since the digest
  read_vector(from, body, now);
  if (has(body.wishes, wish::request)) shown_(from, body.entries, &body);  // else see `send_vector`
  if (respond(from, body.entries, body.wishes, body.demand, false, now) && !same)
    with_.audit.compare(from, now);
}

// An older member drops the origins that no member remembers. A new one requests them, or compares its
// objects.
bool rounds::may_have_dropped(const peer& remote, replica_id origin) const {
  return remote.handles_churn == false && forgotten_(origin);
}

// Begins an answer with the batches that the peer lacks. Sends it folds or an offer where the log has none.
exchange rounds::batches_for(peer& to, const std::vector<version_vector::entry>& theirs, std::uint8_t wishes,
                             const demand& demand, instant now) {
  exchange body;
  body.answers = demand.time;
  if (!has(wishes, wish::batches) || !with_.sender.takes_more(to, theirs, now)) return body;
  if (with_.newcomers.needs_objects(to, theirs)) {
    with_.comparison.offer_to(to, now);
    return body;
  }
  // A fold that this node lacks probably explains why the peer lists some origins no more. If not, the peer
  // requests them.
  const bool folds_first = std::ranges::any_of(theirs, [this](const version_vector::entry& each) {
    return each.sequence == version_vector::fold_sequence && with_.origins.reached(each.origin) == 0;
  });
  const bool has_folds = std::ranges::none_of(theirs, [this](const version_vector::entry& each) {
    return each.sequence == 0 && with_.versions.at(each.origin) == version_vector::fold_sequence;
  });
  std::size_t left = with_.sender.room_for(demand);
  folds::list resumed;
  bool behind_log = false, may_be_older = false;
  for (auto [origin, known] : theirs) {
    const version_vector::entry own{origin, with_.versions.at(origin)};
    if (own.sequence <= known) continue;
    if (known == 0 && origin != with_.identity.id()) {
      if (may_have_dropped(to, origin) || (folds_first && !own.is_fold())) continue;
      may_be_older |= !to.handles_churn && forgotten_(origin);
    }
    // The peer has the earlier batches of an origin that has returned from a fold, but may not know it.
    if (const std::uint64_t base = with_.origins.resumed(origin);
        known == 0 && base != 0 && base < own.sequence && has_folds && !with_.folds.is_held(now))
      resumed.push_back({origin, known = base});
    behind_log |= !with_.sender.add_run(body, to, demand, {origin, known}, left) &&
                  !with_.comparison.others_relay(to, {origin, known}, now);
  }
  if (may_be_older) with_.out.send(to.endpoint, hello{with_.options.endpoint, false});
  with_.folds.send_cover(to, std::move(resumed));
  if (behind_log) with_.comparison.offer_to(to, now);
  return body;
}

// Sends what the peer lacks, and requests what this node lacks. Returns true if there is neither: the vectors
// differ only in origins that an older member has dropped.
bool rounds::respond(peer& to, const std::vector<version_vector::entry>& theirs, std::uint8_t wishes,
                     const demand& demand, bool ranked, instant now) {
  std::vector<version_vector::entry> lacking;
  bool equal = to.handles_churn == false;
  for (const auto& [origin, known] : theirs) {
    if (known > with_.origins.reached(origin)) with_.origins.unfold(origin, now);
    if (ranked || has(wishes, wish::request))
      with_.trains.merged_by_peer(origin, known);  // else see `send_vector`
    equal &= with_.versions.at(origin) > known ? known == 0 && may_have_dropped(to, origin)
                                               : with_.origins.merged(origin) >= known;
    if (known > with_.origins.reached(origin) && origin == with_.identity.id()) {
      id_witnesses_.insert(to.id);
    } else if (known > with_.origins.received(origin) && has(wishes, wish::request)) {
      lacking.push_back({origin, known});
    }
  }
  exchange answer = batches_for(to, theirs, wishes, demand, now);
  if (!ranked) with_.folds.on_vector(to, theirs, now);
  send_answer(to, std::move(answer), std::move(lacking), ranked, now);
  return equal;
}

void rounds::send_answer(peer& to, exchange body, std::vector<version_vector::entry> lacking, bool ranked,
                         instant now) {
  // Do not request the same batches twice. This node's own digest will bring them, if there is one. But a
  // whole version vector is itself the answer to a digest, even if it is late.
  if (ranked && expects_answer(now)) {
    if (!lacking.empty()) contact_->next_peer = to.id;
  } else {
    with_.requests.add(body, lacking, ranked, to, now);
  }
  if (!body.runs.empty() || !body.request.entries.empty() || !body.missing.empty())
    with_.sender.send(to, body, now);
}

void rounds::on_fold(peer& from, fold body, instant now) {
  for (const version_vector::entry& each : body.by) with_.requests.end(each.origin);
  std::vector<version_vector::entry> lacking = with_.folds.on_fold(from, std::move(body), now);
  exchange request;
  with_.requests.add(request, lacking, false, from, now);
  if (!request.missing.empty()) with_.sender.send(from, request, now);
}

void rounds::on_announced(peer& from, const fragment& announced, instant now) {
  const dot batch = batch_in(announced.of);
  if (batch.by == replica_id{} || batch.by == with_.identity.id()) return;
  if (with_.origins.is_next(batch)) {
    with_.fragments.pull(from, announced, now);
    // Other peers have other batches meanwhile.
    answered_by(from);
    with_.requests.end(batch.by);
  } else if (with_.origins.received(batch.by) !=
             with_.origins.merged(batch.by)) {  // it repeats the beginning of a train
    exchange answer;
    std::vector<version_vector::entry> lacking{{batch.by, batch_requests::backlog}};
    with_.requests.add(answer, lacking, false, from, now);
    if (!answer.missing.empty()) with_.sender.send(from, answer, now);
  }
}

void rounds::on_exchange(peer& from, exchange body, instant now) {
  version_vector::check(body.missing);
  if (contact_ && contact_->peer == from.id && contact_->time == body.answers) {
    contact_.reset();
    spread_hash_ = with_.versions.hash();
  }
  const std::size_t size = payload(body);
  with_.stats.payload_in += size;
  // The peer probably has more than such an answer. Updates would queue up there until the next round.
  const bool full = size >= peer_table::demand_for(from, now).bytes() / 2;
  with_.peers.on_answer(from, body.answers, size, now);
  std::vector<version_vector::entry> lacking, sent;
  bool usable = false;
  const bool unasked = body.answers == 0 && body.demand.time == 0,
             agreed = from.agreed == with_.versions.hash();
  for (origin_run& run : body.runs) {
    sent.push_back({run.origin, run.first});
    if (run.origin == with_.identity.id()) continue;
    if (run.origin == replica_id{}) {
      with_.events.add(event_kind::refused, from.id, {},
                       "the origin of a batch has id 0, which no replica has");
      continue;
    }
    auto outcome = batch_intake::outcome::known;
    for (std::uint64_t sequence = run.first; bytes & each : run.batches) {
      outcome = with_.batches.add(run.origin, sequence++, std::move(each), from.id, now);
      if (outcome != batch_intake::outcome::added && outcome != batch_intake::outcome::known) break;
    }
    usable |= outcome != batch_intake::outcome::gap;
    const std::uint64_t received = with_.origins.received(run.origin);
    const bool in_train = received != with_.origins.merged(run.origin);
    const bool more = (full || in_train) && outcome == batch_intake::outcome::added;
    // A peer that answers a digest begins at the version vector, so it repeats the beginning of a train.
    if (more || (in_train && outcome == batch_intake::outcome::known))
      lacking.push_back({run.origin, batch_requests::backlog});
    // An earlier frame was lost, and the peer does not know that.
    if (unasked && outcome == batch_intake::outcome::gap &&
        (run.origin == from.id || role_rules(with_.options).takes_pushes))
      lacking.push_back({run.origin, run.first});
    with_.requests.end(run.origin, more ? batch_requests::backlog : received);
  }
  // The peer sends nothing more for this request. It has had no room for the other origins, or lacks them.
  const auto unserved = with_.requests.end_answered(from.id, body.answers);
  if (full) lacking.insert(lacking.end(), unserved.begin(), unserved.end());
  if (usable) with_.comparison.on_batches(now);
  // This node may never see the vector of a peer that only dials out.
  with_.folds.on_vector(from, sent, now);
  // Most likely, once the peer has the answer. That is not enough for one that `pushes` would then skip.
  if (agreed || (!unasked && !from.takes_pushes)) from.agreed = with_.versions.hash();
  exchange answer;
  answer.answers = body.demand.time;
  if (!lacking.empty()) {
    offer_own(from, now);
    with_.requests.add(answer, lacking, false, from, now);
  }
  std::size_t left = with_.sender.room_for(body.demand);
  std::vector<version_vector::entry> wanted = std::move(body.missing);
  // Origins take turns, so that none waits for the backlog of another.
  const auto first = std::ranges::upper_bound(wanted, from.served_first, {}, &version_vector::entry::origin);
  std::rotate(wanted.begin(), first, wanted.end());
  if (body.request.origins_tag == with_.versions.origins_tag()) {
    for (const vector_sketch::entry& told : body.request.entries) {
      if (told.rank >= with_.versions.entries().size()) break;
      const auto& [origin, own] = with_.versions.entries()[told.rank];
      wanted.push_back({origin, vector_sketch::resolve(told, own)});
    }
  }
  const bool copies = !wanted.empty() && with_.newcomers.needs_objects(from, wanted);
  if (copies) with_.comparison.offer_to(from, now);
  const bool may_send = !copies && with_.sender.takes_more(from, wanted, now);
  bool has_all = !wanted.empty();  // then an empty answer ends the wait of the peer
  for (const auto& [origin, known] : wanted) {
    if (with_.origins.reached(origin) <= known) continue;
    has_all = false;
    if (!may_send) continue;
    if (!with_.sender.add_run(answer, from, body.demand, {origin, known}, left) &&
        !with_.comparison.others_relay(from, {origin, known}, now))
      with_.comparison.offer_to(from, now);
  }
  if (has_all || !answer.runs.empty() || !answer.missing.empty()) with_.sender.send(from, answer, now);
}

}  // namespace hearsay::gossip

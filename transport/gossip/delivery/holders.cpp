// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/holders.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "transport/gossip/peers/hello_bits.hpp"
#include "transport/gossip/peers/own_keeper.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration inquiry_min = std::chrono::milliseconds(1);  // from an answer to the next inquiry
constexpr duration inquiry_max = std::chrono::milliseconds(25);
constexpr std::uint64_t recent_restore_ms = 60'000;  // until then, it may still be on its way to some members
constexpr std::size_t item_bytes =
    20;  // the most that an origin takes in an inquiry, or an object without its name

}  // namespace

const holders::holder& holders::of(replica_id who) const {
  static const auto& unknown = *new holder();
  const auto found = records_.find(who);
  return found == records_.end() ? unknown : found->second;
}

bool holders::keeps(replica_id who, const version_vector::entry& batches) const {
  const auto listed = [&](const version_vector::entry& each) {
    return of(who).kept.at(each.origin) >= each.sequence;
  };
  if (listed(batches)) return true;
  if (is_folded(batches)) return std::ranges::all_of(with_.versions.folds(), listed);
  const peer* const remote = with_.peers.find(who);
  return remote != nullptr && remote->handles_churn == false && forgotten_.contains(batches.origin);
}

// The batches of a mark were all in the vector once, or belong to this node.
bool holders::is_folded(const version_vector::entry& batches) const {
  const replica_id origin = batches.origin;
  if (with_.versions.at(origin) != 0 || with_.versions.folds().empty()) return false;
  const std::uint64_t known = with_.origins.reached(origin);
  // A peer that was away can bring the first batches of a forgotten origin again.
  return known >= batches.sequence ||
         (with_.origins.merged(origin) == known && with_.own.find({origin, batches.sequence}) == nullptr);
}

bool holders::holds(replica_id who, const mark& updates) const {
  if (updates.writes == 0 ? has_expired_early(who) : lacks_own_entries(who)) return false;
  return of(who).leaving.has_value() && !of(who).cannot_save && of(who).checked >= updates.writes &&
         std::ranges::all_of(updates.batches, [&](const auto& each) { return keeps(who, each); });
}

// True while this node waits for peers to send the entries again that a wrong clock has ended.
bool holders::awaits_entries() const {
  return std::ranges::any_of(with_.objects.incomplete(), [](const auto& each) {
    return each.second.doubt &&
           (each.second.cause == gap_cause::expired_early || each.second.cause == gap_cause::inherited);
  });
}

// One wrong clock must not stop the confirmation of writes to other objects.
bool holders::lacks_own_entries(replica_id who) const {
  return has_expired_early(who) && std::ranges::any_of(with_.written.objects, [&](const auto& each) {
           return with_.ttls.first_of(each.first).passed(of(who).expired_until);
         });
}

inquiry holders::compose(replica_id who, const peer& via, std::span<const mark* const> marks) {
  record& known = records_.at(who);
  inquiry body{.number = ++number_, .asker = with_.identity.id(), .holder = who};
  std::size_t room = std::min(with_.options.wire.frame_bytes / 4, demand{via.room}.bytes());
  version_vector lacking;
  bool folded = false;
  for (const mark* const each : marks) {
    for (const auto& [origin, sequence] : each->batches) {
      if (keeps(who, {origin, sequence})) continue;
      lacking.raise(origin, sequence);
      folded |= with_.versions.at(origin) == 0;
    }
  }
  if (folded) {  // the holder may have forgotten such an origin
    for (const auto& [origin, sequence] : with_.versions.folds()) lacking.raise(origin, sequence);
  }
  const auto all = lacking.entries();
  while (body.batches.size() < std::min(all.size(), room / item_bytes))
    body.batches.push_back(all[known.next_origin++ % all.size()]);

  if (!known.check) known.check = {with_.written.number};
  auto next = with_.written.objects.upper_bound(known.check->after);
  for (; next != with_.written.objects.end() && room != 0; ++next) {
    if (next->second.last <= known.checked) continue;
    body.written.push_back(next->first);
    room -= std::min(room, next->first.name.size() + item_bytes);
  }
  known.check->ends = next == with_.written.objects.end();
  return body;
}

void holders::ask(replica_id who, const peer& via, std::span<const mark* const> marks, instant now) {
  record& known = records_[who];
  known.silent_since = std::min(known.silent_since, now);
  // Repetitions get rarer, or they would fill a slow link.
  known.next_question = now + std::max({inquiry_max, with_.peers.wait_for(via),
                                        std::min((now - known.silent_since) / 2, with_.options.max_wait)});
  if (via.answers_inquiries == false) return;
  // The answer to a hello says whether the peer understands inquiries. A silent peer may not know this node.
  if (!via.answers_inquiries || known.asked)
    with_.out.send(via.endpoint, hello{with_.options.endpoint, via.answers_inquiries.has_value()});
  if (!known.asked) known.asked = compose(who, via, marks);
  if (!with_.out.add_to_update(via.endpoint, via.id, *known.asked))
    with_.out.send(via.endpoint, *known.asked);
}

void holders::ask_status(const peer& old) {
  record& known = records_[old.id];
  known.status_fails = known.status_fails.value_or(false);
  with_.out.ask_status(old.endpoint, with_.identity.wall());
}

void holders::on_hello(replica_id who, const hello& body) {
  const auto found = records_.find(who);
  if (found == records_.end() || !found->second.status_fails || body.release == 0) return;
  found->second.status_fails = found->second.cannot_save = (body.abilities & hello::cannot_save) != 0;
}

bytes holders::describe(const object_key& erased) const {
  const bytes stored = erasure_of(with_.objects, erased.name);
  if (stored.empty()) return {};
  erasure told = erasure::decode(stored, erased.era);
  told.spread = with_.written.is_delivered(erased);
  return wire::encode(told);
}

confirmation holders::answer(const inquiry& asked, instant now) {
  note_shown(asked.batches, false);
  confirmation body{.number = asked.number, .asker = asked.asker, .holder = asked.holder};
  // A storage whose folder was removed reports its loss only when the folder is back. Meanwhile it confirms
  // no batch, or a member would leave although its only heir has lost the data.
  const bool is_broken = !with_.durability.failure().empty() && !with_.options.storage->only_slow();
  for (const version_vector::entry& each : asked.batches)
    body.kept.push_back(is_broken ? 0 : with_.durability.saved(each.origin));
  // If most clocks agree with this one, an asker that is behind has the wrong one.
  if (const std::uint64_t until = with_.ttls.expired_until();
      until != 0 && with_.peers.is_ahead(until, with_.peers.agreed_time(with_.identity.wall(), now)))
    body.expired_until = until;
  body.standing = (is_broken ? hello::cannot_save : 0) | (awaits_entries() ? hello::has_expired_early : 0);
  if (with_.durability.is_behind(asked.batches, now)) body.standing |= hello_bits::is_saving;
  std::size_t room = with_.options.wire.frame_bytes / 4;
  for (const object_key& each : asked.written) {
    const std::uint64_t era = with_.objects.era(each.name);
    if (era <= each.era) continue;
    body.erased.push_back({each.name, 0, era});
    body.erasures.push_back(erasure::within(room, describe(body.erased.back()), era));
    room -= std::min(room, body.erasures.back().size());
  }
  return body;
}

// Returns false if the node has to wait for the content of a restore.
bool holders::follow_era(const object_key& key, const bytes& told, replica_id from, instant now) {
  const erasure cause = erasure::decode(told, key.era);
  const std::vector<object_key> mine = keys_named(with_.objects.all(), key.name);
  const auto has_others = [this](const object_key& each) { return with_.objects.at(each).own_since == 0; };
  // A process that writes once and ends need not copy the data of its cluster for a restore of long ago.
  const std::uint64_t wall = with_.identity.wall();
  const bool recent = std::max(wall, cause.made) - std::min(wall, cause.made) < recent_restore_ms;
  if (!cause.restores || key.era <= with_.objects.era(key.name) || !valid_era(key.name, key.era) ||
      (cause.spread && !recent && !with_.written.knows_all_eras() &&
       std::ranges::none_of(mine, has_others))) {
    with_.direct.enter_era(key, from, now, told);
    return true;
  }
  for (const object_key& each : mine) with_.objects.gaps().await(each, key.era, now);
  if (const object_key name = in_current_era(with_.objects, key);
      mine.empty() && with_.objects.find(name) != nullptr)
    with_.objects.gaps().await(name, key.era, now);
  return false;
}

bool holders::on_confirmation(const confirmation& body, instant now) {
  const auto found = records_.find(body.holder);
  if (found == records_.end() || !found->second.asked || found->second.asked->number != body.number)
    return false;
  record& known = found->second;
  if (body.kept.size() != known.asked->batches.size())
    throw decode_error("a confirmation has too few numbers, or too many");
  const inquiry asked = *std::exchange(known.asked, std::nullopt);
  bool more = false, all = true;
  for (std::size_t i = 0; i < body.kept.size(); ++i) {
    const auto& [origin, sequence] = asked.batches[i];
    more |= known.kept.raise(origin, std::min(body.kept[i], sequence));
    all &= body.kept[i] >= sequence;
  }
  known.acked = std::max(known.acked, known.kept.at(asked.asker));
  if (peer* const remote = with_.peers.find(body.holder)) {
    remote->takes_updates |= (body.standing & hello::takes_updates) != 0;
    if (known.kept.at(remote->sent.origin) >= remote->sent.sequence) remote->sent = {};  // it has arrived
  }
  known.leaving = body.leaving;
  known.voters = body.voters;
  // Its first copy may have brought erasures of the objects about which it was asked before.
  const bool has_learned =
      std::exchange(known.said, standing::in(body.standing)).is_new() && !known.said.is_new();
  known.cannot_save = (body.standing & hello::cannot_save) != 0 || known.status_fails == true;
  all &= !known.cannot_save;
  // Nobody knows the deadlines of the entries that the holder waits for. A node that lacks them, too, cannot
  // help.
  const bool awaits = (body.standing & hello::has_expired_early) != 0 && !awaits_entries();
  known.expired_until = awaits ? deadline().milliseconds() - 1 : body.expired_until;
  // The processes of a folder share one clock, although they follow its jumps at different times.
  if (is_own_keeper(with_.options, with_.peers.find(body.holder))) known.expired_until = 0;
  all &= !asked.batches.empty() || !has_expired_early(body.holder);
  known.silent_since = instant::max();
  const bool is_saving = (body.standing & hello_bits::is_saving) != 0;
  known.saving_since = !is_saving ? instant::max() : more ? now : std::min(known.saving_since, now);
  bool followed = true;
  for (std::size_t i = 0; i < body.erased.size(); ++i)
    followed &=
        follow_era(body.erased[i], i < body.erasures.size() ? body.erasures[i] : bytes(), body.holder, now);
  if (has_learned) known.checked = 0;
  if (!followed || has_learned) {
    known.check.reset();
    all = false;
  } else if (!known.check->ends) {
    known.check->after = asked.written.back();
  } else {
    known.checked = known.check->writes;
    for (const version_vector::entry& each : asked.batches)
      with_.written.note_delivered({each.origin, known.kept.at(each.origin)});
    known.check.reset();
  }
  known.pause = all || known.check ? duration{0} : std::clamp(2 * known.pause, inquiry_min, inquiry_max);
  known.next_question = now + known.pause;
  if (known.checked == with_.written.number) with_.written.eras_known(false);
  return more;
}

void holders::on_ack(replica_id who, std::uint64_t sequence) {
  record& known = records_[who];
  known.acked = std::max(known.acked, sequence);
  const peer* const remote = with_.peers.find(who);
  if (remote != nullptr && remote->answers_inquiries == false)
    known.kept.raise(with_.identity.id(), sequence);
}

void holders::note_shown(std::span<const version_vector::entry> theirs, bool others_equal) {
  if (shown_ == with_.written.number) return;
  const auto [origin, sequence] = with_.written.last_batch;
  const auto listed = std::ranges::find(theirs, origin, &version_vector::entry::origin);
  if (listed != theirs.end() ? listed->sequence >= sequence
                             : others_equal && with_.versions.at(origin) >= sequence)
    shown_ = with_.written.number;
}

// A peer that is ahead may know an erasure, and have dropped the deltas of this node.
void holders::note_delivered(std::span<const version_vector::entry> theirs) {
  const auto is_here = [this](const auto& each) {
    return with_.origins.reached(each.origin) >= each.sequence;
  };
  if (!std::ranges::all_of(theirs, is_here) || with_.objects.gaps().awaits_erasure()) return;
  for (const replica_id origin : with_.written.origins) {
    const std::uint64_t last = with_.origins.reached(origin);
    if (with_.written.delivered.at(origin) >= last) continue;
    const auto listed = std::ranges::find(theirs, origin, &version_vector::entry::origin);
    if (listed != theirs.end()) {
      with_.written.note_delivered(*listed);
    } else if (theirs.empty() || with_.versions.at(origin) != 0) {
      with_.written.note_delivered({origin, last});
    }
  }
}

const mark& holders::missed() const {
  static const auto& none = *new mark{.writes = 1};
  return with_.identity.ban() == write_ban::none ? missed_ : none;
}

// A server that was restored from a backup lacks writes that it has confirmed. Those of other clients count,
// too: this client may have their only copy, and its edit of a record shows only together with that record.
void holders::note_misses(replica_id server, std::span<const version_vector::entry> theirs) {
  if (std::exchange(records_[server].has_shown_vector, true)) return;
  // A fold that is new to this node may stand for the origins that the server leaves out.
  const bool may_omit = std::ranges::any_of(
      theirs, [this](const auto& each) { return each.is_fold() && with_.origins.reached(each.origin) == 0; });
  missed_.batches.clear();
  bool misses_own = false;
  for (const auto& [origin, there] : theirs) {
    const std::uint64_t here = with_.objects.gaps().complete_up_to(origin, with_.versions.at(origin));
    if (here <= there || (there == 0 && may_omit)) continue;
    // The mark of a wait has the own batches, but not those that the program has written since.
    const bool is_own =
        origin == with_.identity.id() || std::ranges::count(with_.written.origins, origin) != 0;
    misses_own |= is_own;
    if (!is_own) missed_.batches.push_back({origin, here});
  }
  if (misses_own || !missed().batches.empty()) ++with_.written.misses;
}

void holders::on_vector(const peer& from, std::span<const version_vector::entry> theirs, bool caught_up) {
  note_shown(theirs, true);
  if (from.attached != role::sibling) note_delivered(theirs);  // another tab may be just as offline
  if (from.attached == role::server && role_rules(with_.options).relies_on_server)
    note_misses(from.id, theirs);
  if (from.answers_inquiries != false || of(from.id).silent_since == instant::max()) return;
  record& known = records_.at(from.id);
  std::map<replica_id, std::uint64_t> all;
  for (const auto entries : {with_.versions.entries(), theirs}) {
    for (const auto& [origin, sequence] : entries) all[origin] = sequence;
  }
  if (with_.options.members) all[with_.identity.id()] = known.acked;  // only an ack speaks of the disk
  for (const auto& [origin, sequence] : all)
    known.kept.raise(origin, std::min(sequence, with_.origins.reached(origin)));
  known.leaving = false;
  known.silent_since = instant::max();
  if (caught_up || with_.written.objects.empty()) known.checked = with_.written.number;
}

void holders::forget_plans() {
  for (auto& [who, each] : records_) {
    each.leaving.reset();
    each.asked.reset();
    each.silent_since = each.saving_since = instant::max();
    each.next_question = {};
  }
}

void holders::forget_acks() {
  for (auto& [who, each] : records_) each.acked = 0, each.asked.reset();
}

void holders::forget(const writer_test& gone) {
  std::erase_if(records_, [&](const auto& each) { return gone(each.first); });
  for (auto& [who, each] : records_) {
    version_vector current;
    for (const auto& [origin, sequence] : each.kept.entries()) {
      if (with_.origins.merged(origin) != 0 || origin == with_.identity.id()) current.raise(origin, sequence);
    }
    each.kept = std::move(current);
  }
}

void holders::note_forgotten(const writer_test& forgotten) {
  const std::set<replica_id> before = std::exchange(newly_forgotten_, {});
  forgotten_.clear();
  for (const auto& [origin, sequence] : with_.versions.entries()) {
    if (origin == with_.identity.id() || !forgotten(origin)) continue;
    newly_forgotten_.insert(origin);
    if (before.contains(origin)) forgotten_.insert(origin);
  }
}

}  // namespace hearsay::gossip

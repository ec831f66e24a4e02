// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/answers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "transport/gossip/comparison/early_page.hpp"
#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::size_t part_bytes = 8192;             // merging one takes less than a millisecond
constexpr std::size_t small_object = 1024;           // is sent as a whole if it differs
constexpr std::size_t difference_bytes = 32 * 1024;  // of a part
constexpr std::uint64_t clock_tolerance = 60'000;    // ms by which an entry may end early for the asker
constexpr std::size_t piece_overhead = 32;           // bytes of a piece without its parts

constexpr duration stalled_pause = std::chrono::seconds(10);  // between comparisons that may not finish

std::size_t payload(const piece& made) {
  std::size_t size = 0;
  for (const bytes& part : made.parts) size += part.size();
  return size;
}

// The next `most` intervals.
receipts_page page_of(const causal_context& receipts, dot from, std::size_t most) {
  receipts_page page;
  for (auto next = receipts.next_interval(from); next; next = receipts.next_interval(from)) {
    const auto [by, dots] = *next;
    if (most-- == 0) {
      page.next = {by, dots.lo};
      break;
    }
    page.receipts.insert(by, dots);
    if (dots.hi + 1 == 0 && by.value + 1 == 0) break;
    from = dots.hi + 1 == 0 ? dot{{by.value + 1}, 0} : dot{by, dots.hi + 1};
  }
  return page;
}

// What a peer can claim after it has copied all objects from here. If this node is copying itself, it names
// only the batches that it has merged. Otherwise nodes that copy from each other in a circle would all wait.
claims claims_of(const answers::needs& of) {
  claims found;
  found.strays = of.unbatched.count();
  const auto waiting = of.postponed.waiting_for_program();
  std::map<replica_id, std::uint64_t> most = of.origins.merged_ahead();
  for (const version_vector::entry& each : of.versions.entries())
    most[each.origin] = std::max(most[each.origin], each.sequence);
  // The asker would wait for stalled batches in vain. It gets no object of the program that they concern.
  if (of.own.needed() != 0 && !of.own.is_folded() && !of.own.is_stalled())
    most[of.identity.id()] = of.own.needed();
  for (const auto& [origin, sequence] : of.versions.entries()) {
    const auto first = waiting.find(origin);
    const std::uint64_t claimed = first == waiting.end() ? sequence : std::min(sequence, first->second - 1);
    if (claimed != 0) found.vector.push_back({origin, claimed});
    if (claimed == most[origin]) most.erase(origin);
  }
  for (const auto& [origin, sequence] : most) found.later.push_back({origin, sequence});
  return found;
}

void check(const fetch& body) {
  const auto falls = [](const question& a, const question& b) { return a.object >= b.object; };
  if (std::ranges::adjacent_find(body.questions, falls) != body.questions.end() ||
      (body.others && !body.others->second.name.empty() && body.others->second < body.others->first))
    throw decode_error("the objects of a fetch are not in order");
  for (const question& each : body.questions) {
    if (each.sums.size() != each.pieces.pieces())
      throw decode_error("a question has too few sums, or too many");
  }
}

}  // namespace

/// Finds what the asker lacks of one object. Each function that returns a bool is a step, and returns true if
/// it was the last one.
class answers::finding {
 public:
  /// The parts get `room` bytes, or `most` if they cannot be divided among several answers. Each has about
  /// `part_size`.
  /// `wall` is the asker's clock. It can receive no part that is larger than `largest`. Entries that have
  /// ended after the time `trusted` stay hidden even from an asker with the same wrong clock. So do all that
  /// are unconfirmed, if the node `is_unsure` of the time.
  finding(question asked, bool with_early, std::uint64_t wall, std::uint64_t trusted, bool is_unsure,
          std::size_t room, std::size_t part_size, std::size_t most, std::size_t largest)
      : asked_(std::move(asked)),
        made_{.object = asked_.object},
        early_(asked_.early.value_or(0)),
        wants_early_(with_early),
        wall_(wall),
        ended_(std::min(wall, trusted)),
        shown_(is_unsure ? 0 : ended_),
        room_(room),
        part_size_(part_size),
        most_(most),
        largest_(largest),
        tallies_(asked_.sums.size()) {}

  const object_key& key() const { return asked_.object; }

  /// Whether the program has interrupted the last step.
  bool pauses() const { return pauses_ != 0; }

  bool step(const needs& with, instant now) {
    earlier_pauses_ = std::exchange(pauses_, 0);
    const object_table::entry* const mine = with.objects.find(key());
    if (!mine || key().type == 0) return true;
    if (with.own.is_stalled(key())) {
      // The asker then takes only the other objects, and its version vector stays as it is.
      with.unbatched.add(key());
      return without_parts(piece::extent::some);
    }
    if (!mine->state) {
      for (const expiry_note& each : mine->expired) note_ended(each.until);
      return (asked_.receipts && add_receipts(mine->waiting.receipts())) || add_waiting(mine->waiting.all());
    }
    // Before the state, which has each of these deltas whose time comes meanwhile.
    if (std::exchange(wants_early_, false) && !early_.fill(mine->waiting, room_, largest_))
      return without_parts(piece::extent::none);
    const std::shared_ptr<object> type = mine->state;
    // With the flush, all that a part shows is in a batch, for which the asker can wait. Nodes of version 0.2
    // would ignore a list of the objects with unflushed updates.
    const object::turn state = with.own.sealed_turn(type, now);
    if (!state || with.own.is_stalled(key())) return interrupted();
    if (asked_.receipts && add_receipts(early_.with_receipts(state->all_receipts(), mine->waiting)))
      return true;
    note_ended(state->expired_until());
    const cutoffs expired = with.retention.expired(wall_);
    if (asked_.tells == question::about::sum) return add_unequal(*type, *state, expired);
    if (asked_.tells == question::about::events) return add_unseen(*type, *state);
    return summed_.end ? add_difference(*type, *state, expired) : subtract_sums(*state, expired);
  }

  /// The result of all steps. Nothing if there is nothing to say.
  std::optional<piece> take(const object_table& objects) {
    made_.lacks = gaps::encode(objects.missing(key(), early_.given()), ended_early_);
    early_.move_to(made_);
    const object_table::entry* const mine = objects.find(key());
    const bool erased = mine && key().type == 0;
    if (!erased && made_.has == piece::extent::some && made_.next.end && made_.parts.empty() &&
        made_.unequal.empty() && made_.lacks.empty() && !made_.receipts && !made_.early)
      return std::nullopt;
    if (erased && !mine->erasure.empty()) made_.parts = {mine->erasure};
    made_.type_name = objects.type_name(key().type);
    return std::move(made_);
  }

 private:
  void add(bytes part) {
    if (part.size() > largest_) {
      throw std::length_error(
          fmt::format("its {} bytes cannot be divided, and a peer can receive only {}. Give the type a "
                      "member `part`, or raise the "
                      "option update_bytes on all nodes. Nodes of version 0.2 need an upgrade",
                      part.size(), largest_));
    }
    room_ -= std::min(room_, part.size());
    made_.parts.push_back(std::move(part));
  }
  bool without_parts(piece::extent why) {
    made_ = {.object = key(), .has = why, .receipts = std::move(made_.receipts)};
    return true;
  }

  // Receipts come before the state, so that the state has all that they cover. Returns true if they take
  // several pages. The asker then repeats its question after the last one.
  bool add_receipts(const causal_context& all) {
    const auto request = std::exchange(asked_.receipts, std::nullopt);
    if (!request) return false;
    const bool first = request->from.counter == 0;
    if (first && (all.empty() || hash_of(all) == request->hash)) return false;
    made_.receipts = page_of(all, request->from, std::min(room_, most_) / receipt_bytes + 1);
    room_ -= std::min(room_ - 1, encoded_bytes(made_.receipts->receipts));
    return (!first || made_.receipts->next.counter != 0) && without_parts(piece::extent::none);
  }

  // Entries that have ended here, but not for the asker, are in no part. It must get them from another node.
  void note_ended(std::uint64_t until) { ended_early_ |= until > ended_ + clock_tolerance; }

  bool interrupted() {
    if (!made_.next.end) return true;  // the asker continues from there
    const bool begun = hash_.version() || summed_ != cursor();
    pauses_ = earlier_pauses_ + 1;
    return (!begun || pauses_ > object::most_pauses) && without_parts(piece::extent::none);
  }

  // The deltas of an object that the program has not opened. The cursor has the next delta and its next part.
  bool add_waiting(const std::vector<set_aside_delta>& waiting) {
    made_.open = false;
    cursor& at = made_.next = asked_.open ? cursor() : asked_.at;
    while (at.first < waiting.size() && room_ != 0) {
      const std::vector<bytes>& parts = waiting[static_cast<std::size_t>(at.first)].parts.encoded;
      if (at.second < parts.size()) add(parts[static_cast<std::size_t>(at.second)]);
      if (++at.second >= parts.size()) at = {at.first + 1, 0};
    }
    at.end = at.first >= waiting.size();
    return true;
  }

  bool add_unequal(const object& type, object_state& state, const cutoffs& expired) {
    // A state whose tombstones have all expired has the hash of an empty one, but the asker may need them.
    // Once they are gone, the asker has to learn that it has entries which this state lacks.
    if (state.empty() && (asked_.sum == state_hash::no_content || state.all_receipts().empty())) return true;
    if (asked_.sum != state_hash::no_content) {  // else it is a new node, for which no hash is needed
      state.add_hash(hash_, expired);
      if (!hash_.value()) return false;
      if (hash_.value() == asked_.sum) return true;
    }
    const auto all = state.part(at_, small_object, {}, shown_);
    if (!at_.end) return without_parts(piece::extent::more);
    made_.has = piece::extent::whole;
    add(std::move(type.encode(*all).front()));
    return true;
  }

  bool add_unseen(const object& type, const object_state& state) {
    const bool first = made_.next.end;
    if (first && state.empty()) return true;
    if (first) made_.next = asked_.open ? asked_.at : cursor();
    const bool from_start = made_.next == cursor();
    if (const auto part = state.part(made_.next, part_size_, asked_.seen, shown_)) {
      if (from_start && made_.next.end) made_.has = piece::extent::whole;
      add(std::move(type.encode(*part).front()));
    }
    // No part is cut to fit the rest of the room. Equal states then give equal parts, and a node that has not
    // opened the object can tell that it has them already.
    return made_.next.end || room_ < part_size_;
  }

  bool subtract_sums(const object_state& state, const cutoffs& expired) {
    state.add_sums(summed_, asked_.pieces, tallies_, expired);
    if (!summed_.end) return false;
    for (std::size_t i = 0; i < tallies_.size(); ++i) tallies_[i].sum -= asked_.sums[i];
    return std::ranges::all_of(tallies_, [](const strips::tally& each) { return each.sum == 0; });
  }

  bool add_difference(const object& type, const object_state& state, const cutoffs& expired) {
    if (const auto found = state.difference(at_, asked_.pieces, tallies_, expired, shown_))
      std::ranges::move(type.encode(*found, difference_bytes), std::back_inserter(made_.parts));
    if (payload(made_) > most_) return without_parts(piece::extent::more);  // the asker then asks for less
    for (std::size_t i = 0; at_.end && i < tallies_.size(); ++i) {
      if (tallies_[i].open) made_.unequal.push_back(static_cast<std::uint32_t>(i));
    }
    return at_.end;
  }

  state_hash hash_;
  question asked_;
  piece made_;
  early_page early_;
  bool wants_early_;
  std::uint64_t wall_;
  std::uint64_t ended_;  // the asker does not miss the entries that have ended until this time
  std::uint64_t shown_;  // and may learn of those until this one
  bool ended_early_ = false;
  std::size_t room_, part_size_, most_, largest_;
  std::vector<strips::tally> tallies_;
  cursor summed_;                             // how far `tallies_` are
  cursor at_;                                 // how far the parts are
  unsigned pauses_ = 0, earlier_pauses_ = 0;  // in a row, with and before the last step
};

/// An answer that is not complete yet.
class answers::draft {
 public:
  draft(const needs& with, replica_id asker, fetch asked, instant now)
      : made{.number = asked.number, .answers = asked.demand.time},
        with_(with),
        asker_(asker),
        asked_(std::move(asked)),
        trusted_(with.peers.trusted_time(with.identity.wall(), now)),
        room_(std::min(with_.options.chunk_bytes, asked_.demand.bytes())),
        part_size_(std::min(part_bytes, room_)) {
    if (!asked_.claims) return;
    made.claims = claims_of(with_);
    made.unlisted = with_.objects.missing(gaps::unlisted());
    if (made.claims->strays >= asked_.strays) made.calm = with_.unbatched.calm_since(asked_.strays);
  }

  /// Returns true if the answer is complete.
  bool step(instant now) {
    if (!current_) {
      auto next = next_question();
      if (next && room_ == 0) made.until = done_;
      if (!next || room_ == 0) return true;
      if (leaves_out(next->object)) {
        done_ = next->object;
        return false;
      }
      // The asker may share a fast clock with this node, and would take ended entries for erased ones.
      // A client takes the time of its server in any case.
      const bool is_unsure =
          !with_.retention.is_clock_confirmed() && !role_rules(with_.options).has_only_attached_peers;
      current_.emplace(std::move(*next), asked_.early, asked_.time, trusted_, is_unsure, room_, part_size_,
                       with_.options.wire.frame_bytes / 4, largest_part());
    }
    try {
      if (!current_->step(with_, now)) {
        if (current_->pauses()) due = now + object::step_pause;
        return false;
      }
      if (auto found = current_->take(with_.objects)) add(std::move(*found));
    } catch (const std::exception& error) {  // from the object's type; the peer continues with the next one
      with_.events.add(event_kind::too_large, asker_, current_->key().name,
                       fmt::format("the object stays on this node: {}", error.what()));
      add({.object = current_->key(), .lacks = with_.origins.all_batches()});
    }
    done_ = current_->key();
    current_.reset();
    return false;
  }

  replica_id asker() const { return asker_; }
  const gossip::demand& demand() const { return asked_.demand; }

  chunk made;
  instant due{0};  ///< when the next step is

 private:
  // The objects in the questions, and those of which the asker does not know, come in one order.
  std::optional<question> next_question() {
    const bool listed = answered_ < asked_.questions.size();
    if (asked_.others) {
      const auto& [after, last] = *asked_.others;
      const auto& all = with_.objects.all();
      const auto other = all.upper_bound(std::max(after, done_));
      if (other != all.end() && (last.name.empty() || other->first <= last) &&
          (!listed || other->first < asked_.questions[answered_].object))
        return question{.object = other->first,
                        .receipts = asked_.receipts ? std::optional(receipts_request()) : std::nullopt};
    }
    return listed ? std::optional(std::move(asked_.questions[answered_++])) : std::nullopt;
  }

  // An answer that the asker cannot receive would keep all other objects from it, too.
  std::size_t largest_part() const {
    const peer* const to = with_.peers.find(asker_);
    if (to == nullptr || to->takes_fragments != false) return fragments::largest_part(with_.options);
    const wire::limits& most = with_.options.wire;
    const std::size_t others = std::min(most.frame_bytes / 2, with_.options.chunk_bytes + 4096);
    return std::min(most.frame_bytes - others, most.elements - std::min(most.elements / 2, others));
  }
  // See `fetch::checked`.
  bool leaves_out(const object_key& key) const {
    const object_table::entry* const mine = asked_.checked == 0 ? nullptr : with_.objects.find(key);
    return mine != nullptr && !mine->state &&
           (with_.unbatched.calm_since(asked_.checked) >> stray_group(key.name) & 1) != 0;
  }

  void add(piece found) {
    const std::size_t names = found.object.name.size() + found.type_name.size();
    const std::size_t receipts = found.receipts ? encoded_bytes(found.receipts->receipts) : 0;
    room_ -= std::min(room_, piece_overhead + names + receipts + payload(found));
    if (!found.next.end && room_ < part_size_) room_ = 0;  // or each further object would add a part
    made.pieces.push_back(std::move(found));
  }

  const needs& with_;
  replica_id asker_;
  fetch asked_;
  std::uint64_t trusted_;  // see `peer_table::trusted_time`
  std::size_t room_;       // bytes that the answer may still have
  std::size_t part_size_;
  std::size_t answered_ = 0;  // questions
  object_key done_;           // the last object that the answer covers
  std::optional<finding> current_;
};

answers::answers(const needs& with) : with_(with) {}
answers::~answers() = default;

void answers::on_fetch(peer& from, fetch body, instant now) {
  check(body);
  // The peer's digests do not show its copy yet. It would take an offer that comes too late for an audit.
  from.next_offer = now + (with_.own.is_stalled() ? stalled_pause : with_.peers.wait_for(from));
  const auto begun = std::ranges::find(drafts_, from.id, &draft::asker);
  if (begun != drafts_.end()) {
    if (begun->made.number == body.number) return;
    drafts_.erase(begun);
  }
  if (!with_.peers.may_answer(from, now)) return;
  with_.own.flush(now);  // the claims have to name the batch of an erasure that the answer shows
  // Parts from before do not fit the claims from now on, so running comparisons have to begin again.
  if (std::exchange(stalled_, with_.own.is_stalled()) != with_.own.is_stalled()) with_.unbatched.add();
  work_on(drafts_.emplace(drafts_.end(), with_, from.id, std::move(body), now), now);
}

void answers::tick(instant now) {
  const auto oldest = std::ranges::find_if(drafts_, [now](const draft& each) { return each.due <= now; });
  if (oldest != drafts_.end()) work_on(oldest, now);
}

instant answers::next() const {
  return drafts_.empty() ? instant::max() : std::ranges::min_element(drafts_, {}, &draft::due)->due;
}

void answers::work_on(std::list<draft>::iterator answer, instant now) {
  for (std::size_t left = object::steps_at_once; !answer->step(now);) {
    if (--left == 0 || answer->due > now) return;
  }
  chunk made = std::move(answer->made);
  peer* const to = with_.peers.find(answer->asker());
  const demand wanted = answer->demand();
  drafts_.erase(answer);
  if (!to) return;
  std::size_t size = 0;
  for (const piece& each : made.pieces) size += payload(each);
  with_.stats.payload_out += size;
  with_.peers.count_sent(*to, size, now);
  made.check = checksum(made);
  bytes body = wire::encode(made);
  const fragments::way way = with_.fragments.way_to(*to, body.size(), wanted);
  if (way == fragments::way::pulled) return with_.fragments.announce(*to, std::move(body), now);
  if (way != fragments::way::later) with_.out.send(to->endpoint, chunk::id, body);
}

}  // namespace hearsay::gossip

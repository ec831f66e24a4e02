// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include <hearsay/gossip/answers.hpp>

namespace hearsay::gossip {
namespace {

constexpr std::size_t part_bytes = 8 * 1024;   // merging one takes less than a millisecond
constexpr std::size_t small_object = 1024;     // is sent as a whole if it differs
constexpr std::size_t most_departures = 1024;  // of an object; the peer remembers the others for longer
constexpr std::size_t piece_overhead = 32;     // bytes of a piece without its parts

class answerer {
 public:
  answerer(const resources& shared, const fetch& body, instant now)
      : objects_(shared.ledger.objects()),
        expired_(shared.ledger.expired(body.time)),
        now_(now),
        most_difference_(shared.options.wire.frame_bytes / 4),
        left_(std::min(shared.options.chunk_bytes, body.demand.bytes())) {}

  bool full() const { return left_ == 0; }

  /// What the asker lacks of an object. Nothing if there is nothing to say.
  std::optional<piece> about(const question& asked) {
    piece made{.object = asked.object, .lacks = objects_.missing(asked.object)};
    const object_table::entry* const mine = objects_.find(asked.object);
    if (!mine) return made.lacks.empty() ? std::nullopt : std::optional(std::move(made));
    made.type_name = objects_.type_name(asked.object.type);
    made.open = mine->state != nullptr;
    const bool erased = asked.object.type == 0;
    const bool says = erased || (made.open ? add_state(*mine->state, asked, made)
                                           : add_waiting(mine->waiting.all(), asked, made));
    if (!says && made.lacks.empty()) return std::nullopt;
    if (made.open && !made.parts.empty() && made.next.end)
      made.departed = mine->state->departures(most_departures, now_);
    take(piece_overhead + asked.object.name.size() + made.type_name.size());
    return made;
  }

 private:
  void take(std::size_t size) { left_ -= std::min(left_, size); }
  void add(bytes part, piece& to) {
    take(part.size());
    to.parts.push_back(std::move(part));
  }
  static bool busy(piece& made) {
    made.has = piece::extent::none;
    return true;
  }

  // The deltas of an object that the program has not opened.
  bool add_waiting(const std::vector<set_aside_delta>& waiting, const question& asked, piece& made) {
    made.next = asked.open ? cursor() : asked.at;
    while (made.next.first < waiting.size() && !full()) add(waiting[made.next.first++].body, made);
    made.next.end = made.next.first >= waiting.size();
    return !made.parts.empty();
  }

  bool add_state(const object& state, const question& asked, piece& made) {
    switch (asked.tells) {
      case question::about::sum:
        return add_unequal(state, asked.sum, made);
      case question::about::events:
        return add_unseen(state, asked, made);
      case question::about::pieces:
        return add_difference(state, asked, made);
    }
    return false;
  }

  bool add_unequal(const object& state, std::uint64_t theirs, piece& made) {
    if (theirs == object::no_content) {  // a new node, for which no sum is needed
      if (state.empty()) return false;
    } else {
      const auto mine = state.sum(expired_);
      if (!mine) return busy(made);
      if (*mine == theirs || *mine == object::no_content) return false;
    }
    cursor at;
    auto all = state.part(at, small_object);
    if (!all) return busy(made);
    made.has = at.end ? piece::extent::whole : piece::extent::more;
    if (at.end) add(std::move(*all), made);
    return true;
  }

  bool add_unseen(const object& state, const question& asked, piece& made) {
    if (state.empty()) return false;
    made.next = asked.open ? asked.at : cursor();
    const bool from_start = made.next == cursor();
    std::size_t steps = 0;
    for (; !made.next.end && !full(); ++steps) {
      auto part = state.part(made.next, std::min(part_bytes, left_), asked.seen);
      if (!part && steps == 0) return busy(made);
      if (!part) break;
      if (!part->empty()) add(std::move(*part), made);
    }
    if (from_start && made.next.end && steps == 1) made.has = piece::extent::whole;
    return !made.parts.empty() || !made.next.end;
  }

  bool add_difference(const object& state, const question& asked, piece& made) {
    auto unequal = state.sums(asked.pieces, expired_);
    if (!unequal) return busy(made);
    for (std::size_t i = 0; i < unequal->size(); ++i) (*unequal)[i].sum -= asked.sums[i];
    auto parts = state.difference(asked.pieces, *unequal, expired_);
    if (!parts) return busy(made);
    std::size_t size = 0;
    for (const bytes& each : *parts) size += each.size();
    if (size > most_difference_) {  // the asker then wants everything, which fits into several answers
      made.has = piece::extent::more;
      return true;
    }
    for (bytes& each : *parts) add(std::move(each), made);
    for (std::size_t i = 0; i < unequal->size(); ++i) {
      if ((*unequal)[i].open) made.unequal.push_back(static_cast<std::uint32_t>(i));
    }
    return !made.parts.empty() || !made.unequal.empty();
  }

  const object_table& objects_;
  const expiry expired_;
  const instant now_;
  const std::size_t most_difference_;
  std::size_t left_;  // bytes that the answer may still have
};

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

void answer(const resources& shared, peer& from, const fetch& body, instant now) {
  check(body);
  if (!shared.peers.may_answer(from, now)) return;
  ledger& mine = shared.ledger;
  mine.flush(now);  // every update that leaves this node must be in a numbered batch
  chunk made{.number = body.number, .answers = body.demand.time};
  if (body.claims && !mine.pending()) made.claims = mine.claims();

  // The objects in the questions, and those of which the asker does not know, in one order.
  const auto& all = mine.objects().all();
  auto asked = body.questions.begin();
  auto other = body.others ? all.upper_bound(body.others->first) : all.end();
  const auto last =
      !body.others || body.others->second.name.empty() ? all.end() : all.upper_bound(body.others->second);
  answerer to(shared, body, now);
  object_key until;
  while (asked != body.questions.end() || other != last) {
    if (to.full()) {
      made.until = until;
      break;
    }
    const bool listed = asked != body.questions.end() && (other == last || asked->object <= other->first);
    until = listed ? asked->object : other->first;
    if (other != last && other->first == until) ++other;
    try {
      if (auto one = to.about(listed ? *asked : question{.object = until}))
        made.pieces.push_back(std::move(*one));
    } catch (const std::exception& error) {  // from the object's type; the peer continues with the next one
      shared.events.add(event_kind::too_large, from.id, until.name,
                        fmt::format("the object stays on this node: {}", error.what()));
      made.pieces.push_back({.object = until, .lacks = mine.objects().all_batches()});
    }
    if (listed) ++asked;
  }
  std::size_t size = 0;
  for (const piece& each : made.pieces) {
    for (const bytes& part : each.parts) size += part.size();
  }
  shared.stats.payload_out += size;
  shared.peers.count_sent(from, size, now);
  made.check = checksum(made);
  shared.out.send(from.endpoint, made);
}

}  // namespace hearsay::gossip

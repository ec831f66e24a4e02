// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/comparison/questions.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <memory>
#include <span>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr duration busy_wait = std::chrono::seconds(10);  // for an object that a program uses
constexpr unsigned most_splits = 8;  // of the questions about an object, until a copy is cheaper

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

// The half of the intervals that has the most events.
causal_context larger_half(const causal_context& seen) {
  std::vector<causal_context::run> all;
  seen.for_each_interval([&](replica_id by, interval events) { all.emplace_back(by, events.lo, events.hi); });
  std::ranges::stable_sort(all, std::greater(),
                           [](const auto& each) { return each.counters.hi - each.counters.lo; });
  all.erase(all.begin() + static_cast<std::ptrdiff_t>(all.size() / 2), all.end());
  std::ranges::sort(all, {}, [](const auto& each) { return dot{each.by, each.counters.lo}; });
  causal_context half;
  for (const auto& [by, events] : all) half.insert(by, events);
  return half;
}

}  // namespace

void questions::skip(const object_key& key) {
  open_.erase(key);
  busy_.erase(key);
  about_[key];  // `gap_review` marks it
  with_.copies.refuse(key, gap_cause::locked);
}

// An object that a program keeps using must not hold up the batches of all others. It becomes incomplete
// instead, and is repaired later.
bool questions::skip_if_stuck(const object_key& key, instant now) {
  instant& since = about_[key].busy_since;
  since = std::min(since, now);
  if (now - since < busy_wait) return false;
  skip(key);
  return true;
}

bool questions::compose(draft& next, bool lagging, instant now) {
  if (!next.current) {
    auto asked = next.room == 0 ? std::nullopt : next_question(next);
    if (!asked) return true;
    next.last = asked->object;
    next.current = survey{.asked = std::move(*asked)};
  }
  survey& work = *next.current;
  const ready is = prepare(work, with_.retention.expired(next.body.time), lagging);
  if (is == ready::busy && (work.hash.version() || work.at != cursor()) &&
      work.pauses++ < object::most_pauses) {
    next.paused = true;
    return false;
  }
  work.pauses = 0;
  if (is == ready::not_yet) return false;
  question asked = std::move(next.current->asked);
  next.current.reset();
  if (is == ready::never) open_.erase(next.last);  // the object was erased
  if (is == ready::busy && next.body.others) {     // without a question, the peer would send all of it
    busy_.insert(next.last);
    asked = {.object = next.last, .tells = question::about::pieces};
  } else if (is != ready::yes) {
    if (is == ready::busy) skip_if_stuck(next.last, now);
    return false;
  }
  next.room -= std::min(next.room, shorten(asked));
  next.body.questions.push_back(std::move(asked));
  return false;
}

// Decides what to ask next about an object: first for what is new, and then for what one side has lost or
// removed.
bool questions::advance(const question& asked, const piece* found) {
  using about = question::about;
  std::optional<question> next;
  const auto known = about_.find(asked.object);
  const question everything{.object = asked.object, .open = true};  // as if this node had seen nothing
  if (found && found->has == piece::extent::none) {
    next = asked;
  } else if (found && !found->next.end) {
    next = {.object = asked.object, .seen = asked.seen, .at = found->next, .open = found->open};
  } else if (asked.tells == about::sum) {
    if (found && found->has == piece::extent::more) next = {.object = asked.object};
    if (known != about_.end() && known->second.needs_all) {
      next = everything;
      if (!known->second.has_receipts) next->receipts = receipts_request();  // even if they are equal
    }
  } else if (found && found->has == piece::extent::more && split(asked)) {
    // Its halves are asked next.
  } else if (asked.seen.replicas() > strips::most_pieces || (found && found->has == piece::extent::more) ||
             (found && found->unequal.size() > strips::most_pieces / 8)) {
    next = everything;
    about_[asked.object].unasked.clear();
  } else if (asked.tells == about::events) {
    strips all = first_strips(known == about_.end() ? asked.seen : asked.seen.minus(known->second.covered));
    if (all.pieces() != 0) next = {.object = asked.object, .tells = about::pieces, .pieces = std::move(all)};
  } else if (found && !found->unequal.empty() && found->unequal.back() < asked.pieces.pieces()) {
    next = {.object = asked.object,
            .tells = about::pieces,
            .pieces = smaller_strips(asked.pieces, found->unequal)};
  }
  if (!next && known != about_.end() && !known->second.unasked.empty()) {
    next = {
        .object = asked.object, .tells = about::pieces, .pieces = std::move(known->second.unasked.back())};
    known->second.unasked.pop_back();
  }
  open_.erase(asked.object);
  if (next) open_.emplace(asked.object, std::move(*next));
  // An object that was busy is asked about twice, and each copy needs the deltas that its receipts cover.
  if (!next && known != about_.end()) known->second.early.reset();
  return !next;
}

// Makes a question fit into half a frame, or into a quarter if it has events, which each further question
// repeats. Returns its size.
std::size_t questions::shorten(question& asked) {
  for (;;) {
    const std::size_t size = wire::encode(asked).size(), count = asked.pieces.pieces();
    const std::size_t most = with_.options.wire.frame_bytes / (count < 2 ? 4 : 2);
    if (size <= most || (count < 2 && asked.seen.empty())) return size;
    if (count < 2) {  // leaving out events is safe: the peer sends them, although this node has them
      asked.seen = larger_half(asked.seen);
      continue;
    }
    about_[asked.object].unasked.push_back(asked.pieces.slice(count / 2, count));
    asked.pieces = asked.pieces.slice(0, count / 2);
    asked.sums.resize(count / 2);
    open_.insert_or_assign(asked.object, asked);  // in case the answer has no room for it
  }
}

// First the open questions, and then the next objects. Those that this node has not opened are left out, so
// the peer sends them as a whole.
std::optional<question> questions::next_question(draft& next) {
  if (const auto open = open_.upper_bound(next.last); open != open_.end()) return open->second;
  if (!done_) return std::nullopt;
  const auto& all = with_.objects.all();
  const auto other =
      std::find_if(all.upper_bound(std::max(*done_, next.last)), all.end(), [](const auto& each) {
        if (!each.second.state) return false;
        const object::turn locked = each.second.state->try_turn();
        return !locked || !locked->empty() || !locked->all_receipts().empty();
      });
  next.body.others = std::pair(*done_, other == all.end() ? object_key() : other->first);
  if (other == all.end()) return std::nullopt;
  return question{.object = other->first, .tells = question::about::sum};
}

// Adds to a question a step of what this node has now.
questions::ready questions::prepare(survey& of, const cutoffs& expired, bool lagging) {
  using about = question::about;
  question& asked = of.asked;
  const object_table::entry* const mine = with_.objects.find(asked.object);
  if (asked.receipts && asked.receipts->from.counter != 0) return ready::yes;  // only a further page
  if (!mine || !mine->state) return asked.tells == about::events ? ready::yes : ready::never;
  if (asked.tells == about::events && (asked.at != cursor() || asked.open)) return ready::yes;
  std::span<const std::shared_ptr<any_value>> unseen;
  if (asked.tells == about::pieces) {
    const auto decoded = with_.copies.unseen(asked.object);
    if (!decoded) return ready::not_yet;
    unseen = *decoded;
  }
  const object::turn state = mine->state->try_turn();
  if (!state) return ready::busy;
  if (asked.tells == about::events) {
    if (of.at == cursor()) asked.seen = {};
    state->add_events(of.at, asked.seen);
    if (!of.at.end) return ready::not_yet;
    // Where receipts cover the events, sums can only find entries that one side has erased. Usually the node
    // that lags has them, and the peer finds them when it checks this node. If not, the next audit or check
    // compares the sums.
    if (lagging) about_[asked.object].covered = asked.seen.intersection(state->all_receipts());
    return ready::yes;
  }
  try {
    if (asked.tells == about::sum) {
      state->add_hash(of.hash, expired);
      if (!of.hash.value()) return ready::not_yet;
      asked.sum = *of.hash.value();
      const auto known = about_.find(asked.object);
      asked.receipts.reset();
      if (known == about_.end() || !known->second.has_receipts)
        asked.receipts = {hash_of(state->all_receipts())};
      return ready::yes;
    }
    of.tallies.resize(asked.pieces.pieces());
    // The sums count the parts that wait, too. Otherwise the peer would find them missing, and send them
    // again.
    if (!of.at.end) {
      state->add_sums(of.at, asked.pieces, of.tallies, expired);
    } else if (of.parts < unseen.size()) {
      state->add_sums(*unseen[of.parts++], asked.pieces, of.tallies, expired);
    }
    if (!of.at.end || of.parts < unseen.size()) return ready::not_yet;
  } catch (const std::exception&) {  // from the object's type; a copy needs no sums
    asked = {.object = asked.object, .open = true};
    return ready::yes;
  }
  asked.sums.clear();
  for (const strips::tally& each : of.tallies) asked.sums.push_back(each.sum);
  return ready::yes;
}

// Replaces a question whose answer does not fit into a frame by its halves. False if that is of no use.
bool questions::split(const question& asked) {
  notes& known = about_[asked.object];
  const std::size_t count = asked.pieces.pieces();
  if (count < 2 || ++known.splits > most_splits) return false;
  known.unasked.push_back(asked.pieces.slice(count / 2, count));
  known.unasked.push_back(asked.pieces.slice(0, count / 2));
  return true;
}

void questions::advance_others(const fetch& asked, const std::optional<object_key>& until) {
  if (!asked.others || !done_) return;
  if (until) {
    done_ = std::max(*done_, *until);
  } else if (asked.others->second.name.empty()) {
    done_.reset();
    for (const object_key& key : std::exchange(busy_, {}))
      ask({.object = key, .tells = question::about::sum});
  } else {
    done_ = asked.others->second;
  }
}

void questions::begin_pass() {
  for (auto& [key, each] : about_)
    each.lacks = {}, each.busy_since = instant::max(), each.has_receipts = false, each.early = {};
}

void questions::clear() {
  done_.reset();
  open_.clear();
  busy_.clear();
  about_.clear();
}

}  // namespace hearsay::gossip

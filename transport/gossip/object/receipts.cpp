// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <limits>
#include <utility>

#include <hearsay/gossip/detail/object/receipts.hpp>

#include "transport/gossip/object/stamps.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::uint64_t last_number = std::numeric_limits<std::uint64_t>::max();

replica_id numbers_of(replica_id writer) { return {~writer.value}; }

}  // namespace

dot receipts::event_of(stamp written) { return {written.by, std::max<std::uint64_t>(written.time.value, 1)}; }

void receipts::add(const causal_context& more) {
  constexpr std::size_t few = 4;  // `merge` copies the entries of all writers
  if (more.replicas() > few) {
    all_.merge(more);
  } else {
    more.for_each_interval([this](replica_id by, interval dots) { all_.insert(by, dots); });
  }
  for (const stamp each : std::exchange(losers_, {})) all_.insert(event_of(each));
}

const causal_context& receipts::all() {
  if (reached_ > first_) all_.insert(author_, {first_ + 1, reached_});
  if (deltas_ != 0) all_.insert(numbers_of(author_), {1, deltas_});
  return all_;
}

bool receipts::contains(stamp written) const {
  const bool own = written.by == author_ && first_ < written.time.value && written.time.value <= reached_;
  return own || all_.contains(event_of(written));
}

bool receipts::finished(replica_id writer) const {
  return all_.next_interval({numbers_of(writer), 1}) ==
         causal_context::run(numbers_of(writer), 1, last_number);
}

std::size_t receipts::scattered_bytes() const {
  constexpr std::size_t interval_bytes = 56;  // a node of a std::map
  return (all_.intervals() - all_.replicas()) * interval_bytes;
}

void receipts::clear() {
  all_ = {};
  losers_.clear();
  // An import can bring back entries of the earlier era, so the next receipt must not reach back to them.
  begun_ = false;
  resumed_ = {};
  first_ = issued_ = reached_ = deltas_ = 0;
}

void receipts::lost(stamp written) {
  if (keeps_losers && !contains(written)) losers_.push_back(written);
}

std::optional<receipts::stamped_write> receipts::judge(const rival_writes& pair, bool with_receipt,
                                                       timestamp expired) {
  const auto& [theirs, mine, field] = pair;
  if (mine && mine->written == theirs.written) return std::nullopt;
  const bool wins = !mine || mine->written < theirs.written;
  // It is not enough to ignore such an entry. Its sender would keep it, because no comparison sends a
  // tombstone that is gone or expired.
  const bool erased =
      theirs.live && contains(theirs.written) && (wins || (!mine->live && mine->written.time < expired));
  if (mine) {
    const stamped_write &winner = wins ? theirs : *mine, &loser = wins ? *mine : theirs;
    // A node of version 0.2 sends no receipts. Its puts would leave a stamp for each value that they replace.
    if (loser.live && (!winner.live || with_receipt || contains(winner.written))) lost(loser.written);
  }
  return erased ? std::optional(tombstone_for(theirs.written)) : std::nullopt;
}

void receipts::begin(replica& writer) {
  assert(issued_ == reached_ && "entries of the writer before would be in no receipt");
  all();
  writer_ = writer.id();
  author_ = writer.author();
  begun_ = true;
  // A clock that was never read is at 0. An interval from there would also cover the dots of a product's
  // first field.
  const timestamp wall = timestamp::from_milliseconds(std::max<std::uint64_t>(writer.time().wall(), 1) - 1);
  first_ = issued_ = reached_ = std::max(writer.time().last(), wall).value;
  // So all processes with one ticket share an interval.
  if (resumed_.by == author_) first_ = issued_ = reached_ = std::exchange(resumed_, {}).time.value;
  deltas_ = all_.max(numbers_of(author_));
}

timestamp receipts::resumable(replica_id author, timestamp before) const {
  if (author != author_ || !begun_) return {};
  return reached_ > first_ ? timestamp{reached_} : before;
}

void receipts::observe(const rival_writes& pair, replica& writer) {
  // The clock, and not the stamp: a stamp in the future would cover entries that are still to be written.
  if (writer.id() == writer_) reached_ = std::max(reached_, writer.time().last().value);
  if (pair.mine && pair.mine->live) lost(pair.mine->written);
  const auto [time, by] = pair.theirs.written;
  wrote_ahead_ |= by == author_ && time.value > reached_;
  const bool covered = by == author_ && issued_ < time.value && time.value <= reached_;
  if (pair.theirs.live && !covered) foreign_.push_back(pair.theirs.written);
}

std::vector<stamp> receipts::take_foreign() {
  std::ranges::sort(foreign_);
  return std::exchange(foreign_, {});
}

receipts::stamped_write receipts::rename(const rival_writes& pair) const {
  // All nodes choose the same id, so an entry that a program merges again after its erasure stays erased. The
  // id rises, so the change travels as an ordinary merge. A hash of the id could be lower, and would lose to
  // the entry that it replaces.
  const stamp next = raised(pair.theirs.written, (pair.field + 1) << 32);
  return contains(next) ? tombstone_for(next) : stamped_write{next, true};
}

causal_context receipts::issue() {
  causal_context made;
  if (reached_ > issued_) made.insert(author_, {issued_ + 1, reached_});
  issued_ = reached_;
  if (sums_ && writer_ != replica_id{} && deltas_ != last_number)
    made.insert({numbers_of(author_), ++deltas_});
  return made;
}

causal_context receipts::finish(replica_id writer) {
  if (!sums_ || writer != writer_ || deltas_ == last_number) return {};
  causal_context made = issue();
  made.insert(numbers_of(author_), {std::exchange(deltas_, last_number), last_number});
  return made;
}

causal_context receipts::finish_author(replica_id author) {
  if (author == author_ && begun_) return finish(writer_);
  causal_context made;
  const std::uint64_t last = all().max(numbers_of(author));
  if (last != 0 && last != last_number) made.insert(numbers_of(author), {last + 1, last_number});
  add(made);
  return made;
}

}  // namespace hearsay::gossip

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <stdexcept>
#include <tuple>
#include <utility>

#include <hearsay/crdt/bounded_counter.hpp>

namespace hearsay {
namespace {

constexpr auto overflow_message = "bounded_counter: a sum exceeds 2^64 - 1";

std::uint64_t checked_add(std::uint64_t sum, std::uint64_t amount) {
  if (sum + amount < sum) throw std::overflow_error(overflow_message);
  return sum + amount;
}

}  // namespace

// The rights that a replica gained, and those that it used or gave away.
struct bounded_counter::balance {
  detail::wide_sum gained, spent;

  detail::wide_sum left() const noexcept { return gained > spent ? gained - spent : detail::wide_sum{}; }
};

// Rights belong to the id, but an import can bring back its sums from before an erasure, which would hide
// newer ones. So a replica with another author raises only sums that name this author, and passes the rights
// through it.
bounded_counter bounded_counter::increment(replica& by, detail::amount amount) {
  const auto more = amount.value;
  bounded_counter delta;
  if (more == 0) return delta;
  if (sums_.up.total() + more > detail::max_sum) throw std::overflow_error(overflow_message);
  delta.sums_.up.append(by.author(), sums_.up.add(by.author(), more));
  if (const route to_id{by.author(), by.id()}; to_id.from != to_id.to)
    delta.transfers_.append(to_id, transfers_.add(to_id, more));
  return report(*this, std::move(delta));
}

bounded_counter bounded_counter::decrement(replica& by, detail::amount amount) {
  const auto less = amount.value;
  if (less == 0) return {};
  auto delta = spend(by, less);
  delta.sums_.down.append(by.author(), checked_add(sums_.down[by.author()], less));
  join(delta, nullptr);
  return report(*this, std::move(delta));
}

bounded_counter bounded_counter::transfer(replica& by, replica_id to, detail::amount amount) {
  const auto moved = amount.value;
  if (moved == 0 || to == by.id() || to == by.author()) return {};
  auto delta = spend(by, moved);
  const route key{by.author(), to};
  delta.transfers_.add(key, checked_add(transfers_[key], moved));
  join(delta, nullptr);
  return report(*this, std::move(delta));
}

std::uint64_t bounded_counter::rights(replica_id of) const noexcept {
  return static_cast<std::uint64_t>(std::min(balance_of(of).left(), detail::max_sum));
}

std::set<replica_id> bounded_counter::holders() const {
  std::map<replica_id, balance> balances;
  for (const auto& each : sums_.up) balances[each.key].gained += each.number;
  for (const auto& each : sums_.down) balances[each.key].spent += each.number;
  for (const auto& each : transfers_) {
    balances[each.key.to].gained += each.number;
    balances[each.key.from].spent += each.number;
  }
  std::set<replica_id> all;
  for (const auto& [who, each] : balances) {
    if (each.gained > each.spent) all.insert(all.end(), who);
  }
  return all;
}

std::uint64_t bounded_counter::value() const {
  if (total() > detail::max_sum) throw std::overflow_error(overflow_message);
  return static_cast<std::uint64_t>(total());
}

hearsay::metrics bounded_counter::metrics() const {
  std::set<replica_id> writers;
  for (const auto& each : transfers_) writers.insert(each.key.from);
  auto size = sums_.metrics(std::move(writers), sizeof *this + transfers_.heap());
  size.dots += transfers_.size();
  return size;
}

void bounded_counter::merge(const bounded_counter& other) {
  join(other, nullptr);
  report_merge(*this, other);
}

bounded_counter bounded_counter::absorb(const bounded_counter& delta) {
  bounded_counter changes;
  join(delta, &changes);
  report_merge(*this, changes);
  return changes;
}

bounded_counter bounded_counter::part(cursor& at, std::size_t max_bytes) const {
  constexpr std::size_t entry_bytes = 25;  // two ids and the longest varint
  bounded_counter out;
  if (at.end) return out;
  auto room = std::max<std::size_t>(1, max_bytes / entry_bytes);
  if (at.field < 2 && sums_.part(at, room, out.sums_)) at.field = 2;
  at.end = at.field > 1 && transfers_.part(at, room, out.transfers_);
  return out;
}

summary bounded_counter::summary(const range& within, const summary_key& key) const {
  return sums_.summary(within, key) + transfers_.summary(within, key);
}

bounded_counter bounded_counter::part(const range& within, const summary_key&) const {
  bounded_counter out;
  out.sums_ = sums_.part(within);
  out.transfers_ = transfers_.part(within);
  return out;
}

std::string bounded_counter::printed() const {
  const bool fits = total() <= detail::max_sum;
  return fmt::format("{}{}", fits ? "" : "over ",
                     static_cast<std::uint64_t>(std::min(total(), detail::max_sum)));
}

bounded_counter::balance bounded_counter::balance_of(replica_id of) const noexcept {
  balance result{sums_.up[of], sums_.down[of]};
  for (const auto& t : transfers_) {
    if (t.key.to == of) result.gained += t.number;
    if (t.key.from == of) result.spent += t.number;
  }
  return result;
}

detail::wide_sum bounded_counter::total() const noexcept {
  return balance{sums_.up.total(), sums_.down.total()}.left();
}

bounded_counter bounded_counter::spend(const replica& by, std::uint64_t amount) const {
  bounded_counter delta = required_increments(by, amount);
  if (const route to_author{by.id(), by.author()}; to_author.from != to_author.to)
    delta.transfers_.append(to_author, checked_add(transfers_[to_author], amount));
  return delta;
}

bounded_counter bounded_counter::required_increments(const replica& by, std::uint64_t amount) const {
  auto before = balance_of(by.id());
  const auto left = before.left();
  if (left < amount) {
    throw std::domain_error(
        fmt::format("bounded_counter: {} exceeds the replica's rights ({}); transfer more to it", amount,
                    static_cast<std::uint64_t>(left)));
  }
  before.spent += amount;
  bounded_counter out;
  if (before.spent <= sums_.up[by.author()]) {
    out.sums_.up.append(by.author(), sums_.up[by.author()]);
  } else {
    out.sums_.up = sums_.up;
  }
  return out;
}

void bounded_counter::join(const bounded_counter& other, bounded_counter* changes) {
  sums_.join(other.sums_, changes != nullptr ? &changes->sums_ : nullptr);
  transfers_.join(other.transfers_, changes != nullptr ? &changes->transfers_ : nullptr);
}

}  // namespace hearsay

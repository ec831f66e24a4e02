// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <iterator>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>

namespace hearsay {

std::uint64_t causal_context::dots() const {
  std::uint64_t sum = 0;
  for_each_interval([&](replica_id, interval counters) {
    const auto length = counters.hi - counters.lo + 1;
    sum = sum + length < sum ? counter_max : sum + length;
  });
  return sum;
}

void causal_context::merge_many(const causal_context& other) {
  if (this == &other) return;
  const auto is_new = [this](const run& each) { return !known(find(each.by), each.by); };
  if (std::ranges::count_if(other.first(), is_new) > 1) {  // one by one, each new replica would cost O(n)
    entries all;
    all.reserve(replicas() + other.replicas());
    std::ranges::set_union(first(), other.first(), std::back_inserter(all), {}, &run::by, &run::by);
    make_body();
    for (const run& each : other.first())
      body_->dots += is_new(each) ? each.counters.hi - each.counters.lo + 1 : 0;
    body_->first = std::move(all);
  }
  other.for_each_interval([this](replica_id by, interval counters) { insert(by, counters); });
}

causal_context causal_context::minus(const causal_context& other) const {
  causal_context out;
  for_each_interval([&](replica_id by, interval counters) {
    other.for_each_piece(by, counters, [&](interval piece, bool known) {
      if (!known) out.insert(by, piece);
    });
  });
  return out;
}

causal_context causal_context::intersection(const causal_context& other) const {
  if (other.intervals() < intervals()) return other.intersection(*this);
  causal_context out;
  for_each_interval([&](replica_id by, interval counters) {
    other.for_each_piece(by, counters, [&](interval piece, bool known) {
      if (known) out.insert(by, piece);
    });
  });
  return out;
}

bool operator==(const causal_context& a, const causal_context& b) {
  return std::ranges::equal(a.first(), b.first()) && a.intervals() == b.intervals() &&
         (!a.body_ || !b.body_ || a.body_->rest == b.body_->rest);
}

std::size_t causal_context::heap() const noexcept {
  constexpr std::size_t node = sizeof(later_intervals::value_type) + 4 * sizeof(void*);
  if (!body_) return 0;
  const auto room = body_->first.capacity();
  return sizeof(body) + (room > in_place ? room * sizeof(run) : 0) + node * body_->rest.size();
}

causal_context::body::body() = default;
causal_context::body::body(const body&) = default;
causal_context::body::~body() = default;

std::size_t causal_context::find_among_many(replica_id by) const noexcept {
  const auto all = first();
  return static_cast<std::size_t>(std::ranges::lower_bound(all, by, {}, &run::by) - all.begin());
}

std::uint64_t causal_context::max_of_rest(replica_id by, std::uint64_t least) const noexcept {
  const auto above = body_->rest.upper_bound({by, counter_max});
  const bool some = above != body_->rest.begin() && std::prev(above)->first.by == by;
  return some ? std::prev(above)->second : least;
}

std::optional<causal_context::run> causal_context::next_of_rest(dot from) const noexcept {
  const auto& rest = body_->rest;
  auto at = rest.upper_bound(from);
  if (at != rest.begin()) {
    const auto& [start, hi] = *std::prev(at);
    if (start.by == from.by && from.counter <= hi) --at;
  }
  if (at == rest.end() || at->first.by != from.by) return std::nullopt;
  return run(from.by, at->first.counter, at->second);
}

void causal_context::add_anywhere(std::size_t at, replica_id by, std::uint64_t lo, std::uint64_t hi) {
  if (known(at, by)) {
    auto& own = first()[at].counters;
    if (lo - 1 <= own.hi && own.lo - 1 <= hi) {  // they overlap or are neighbours
      const std::uint64_t before = own.hi - own.lo;
      if (lo < own.lo) own.lo = lo;
      if (own.hi < hi) own.hi = hi;
      if (body_) own.hi = coalesce(by, own.hi, body_->rest.upper_bound({by, own.lo}));
      if (body_) body_->dots += own.hi - own.lo - before;
      if (body_ && intervals() == 1 && !body_->copied) {
        single_ = first()[at];
        body_.reset();
      }
      return;
    }
  }
  const bool is_new = !known(at, by);
  auto& [all, rest, dots, copied] = make_body();
  const auto here = all.begin() + static_cast<std::ptrdiff_t>(at);
  if (is_new) {
    all.emplace(here, by, lo, hi);
  } else if (hi < here->counters.lo) {
    rest.emplace(dot{by, here->counters.lo}, here->counters.hi);
    here->counters = {lo, hi};
  } else {  // above the first interval of the replica
    const auto above = rest.upper_bound({by, lo});
    auto below = above == rest.begin() ? rest.end() : std::prev(above);
    if (below == rest.end() || below->first.by != by || below->second < lo - 1)
      below = rest.emplace_hint(above, dot{by, lo}, lo - 1);
    lo = below->second + 1;
    hi = below->second = coalesce(by, std::max(below->second, hi), above);
  }
  dots += hi - lo + 1;
}

causal_context::body& causal_context::make_body() {
  if (!body_) {
    const bool some = !empty();
    body_.make();
    if (some) body_->first.push_back(single_);
    body_->dots = some ? single_.counters.hi - single_.counters.lo + 1 : 0;
  }
  return *body_;
}

std::uint64_t causal_context::coalesce(replica_id by, std::uint64_t hi, later_intervals::iterator at) {
  while (at != body_->rest.end() && at->first.by == by && at->first.counter - 1 <= hi) {
    hi = std::max(hi, at->second);
    body_->dots -= at->second - at->first.counter + 1;
    at = body_->rest.erase(at);
  }
  return hi;
}

std::string causal_context::printed() const {
  std::string all = "{";
  const char* space = "";
  for_each_list([&](replica_id by, auto&& each) {
    all += fmt::format("{}{}:", std::exchange(space, " "), by);
    const char* comma = "";
    each([&](interval counters) { all += fmt::format("{}{}", std::exchange(comma, ","), counters); });
  });
  return all + '}';
}

}  // namespace hearsay

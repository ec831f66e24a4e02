// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/surviving_writes.hpp"

#include <algorithm>
#include <iterator>

namespace hearsay::gossip {

namespace {

// An erasure that is more milliseconds in the future proves a wrong clock.
constexpr std::uint64_t clock_jitter = 100;

bool makes_repairs(const object& state, const bytes& delta) try {
  return state.decode(delta, wire::limits::none())->type().repairs;
} catch (...) {  // the object meets the same error, and reports it
  return false;
}

}  // namespace

std::uint64_t surviving_writes::clock_lead() const {
  return std::min(with_.identity.wall(),
                  static_cast<std::uint64_t>(with_.options.max_clock_lead / std::chrono::milliseconds(1)));
}

surviving_writes::sight surviving_writes::sight_of(const records::run& writes, const erasure& cause) const {
  const auto up_to = [&](std::uint64_t seen) { return sight{writes.first <= seen, writes.last <= seen}; };
  // Where the erasure does not tell, it may have seen what any peer had, but hardly what is later by the
  // clocks.
  sight guess = up_to(with_.written.delivered.at(writes.origin));
  const std::uint64_t wall = with_.identity.wall();
  guess.all &= writes.wall <= (cause.made <= wall + clock_jitter ? cause.made : wall - clock_lead());
  if (!cause.seen) return guess;
  const auto listed = std::ranges::find(*cause.seen, writes.origin, &version_vector::entry::origin);
  const sight told = up_to(listed != cause.seen->end() ? listed->sequence : 0);
  // A job that only erases must not make the next `sync` of all earlier writers fail.
  if (!cause.caught_up) return {told.some || guess.some, told.all || guess.all};
  const bool folded =
      with_.origins.resumed(writes.origin) != 0 || with_.origins.versions().at(writes.origin) == 0;
  const auto may_hide_it = [&](const version_vector::entry& each) {
    return each.is_fold() && (folded || with_.origins.reached(each.origin) == 0);
  };
  if (listed != cause.seen->end() || std::ranges::none_of(*cause.seen, may_hide_it)) return told;
  // Others fold a running process only while it is cut off, so the peer that had its writes proves nothing.
  return {guess.some, guess.all && (folded || !writes.current)};
}

// Whether a time of this node is after the erasure. 0 and 1 stand for times before all erasures.
bool surviving_writes::is_later(std::uint64_t time, const erasure& cause) const {
  // An erasure from the future proves a wrong clock. It must not discard the writes of all new processes.
  // Those of an earlier one need more proof, since a concurrent erasure has had the time to see them.
  const std::uint64_t tolerance = time < started_ ? clock_lead() : 0;
  const bool wrong_clock = cause.made > with_.identity.wall() + tolerance && !with_.written.knows_all_eras();
  return time > (wrong_clock ? 1 : cause.made);
}

bool surviving_writes::overrules(const std::string& name, std::uint64_t era, const erasure& cause) const {
  const auto unseen = [&](const records::run& each) { return !sight_of(each, cause).all; };
  const object_key own{name, 0, with_.objects.era(name)};
  return !cause.adopts && (cause.restores || era_start(era) > with_.identity.wall()) &&
         (with_.flushes.has_erasure(own) || std::ranges::any_of(with_.written.runs_of(own), unseen));
}

bool surviving_writes::has_erased_after(const object_key& key, const erasure& cause) const {
  const auto is_future = [this](std::uint64_t time) { return time > with_.identity.wall() + clock_lead(); };
  if (with_.written.knows_all_eras() || !is_future(era_start(key.era))) return false;
  const erasure own = erasure::decode(erasure_of(with_.objects, key.name), 0);
  // The time does not tell which process has made it: an earlier one may have had a fast clock.
  const object_key here{key.name, 0, with_.objects.era(key.name)};
  const bool is_current = with_.flushes.has_erasure(here) ||
                          std::ranges::any_of(with_.written.runs_of(here), &records::run::current);
  return is_current && own.made >= started_ && !own.restores && !own.adopts &&
         (cause.made < own.made || is_future(cause.made)) && overrules(key.name, key.era, cause);
}

// Collects the deltas that outlive the erasure. Returns false if it discards some that it has not seen.
bool surviving_writes::collect(const object_key& key, own_writes::to_object& mine, const erasure& cause,
                               own_updates& into) const {
  bool complete = true;
  std::vector<records::run> repeated;
  for (records::run each : mine.runs) {
    if (std::exchange(each.repeated, true)) {
      if (each.current) repeated.push_back(each);
      continue;
    }
    const sight seen = sight_of(each, cause);
    const auto process = offline_.find(each.origin);
    // Before its first offline write, a process has only sent the batches of others again.
    const bool is_offline = process != offline_.end() && each.first >= process->second.first;
    const bool outlives =
        each.current ? into.outlive : !seen.some && is_offline && is_later(process->second.started, cause);
    causal_context batches;
    batches.insert(each.origin, {each.first, each.last});
    auto parts = outlives ? with_.logged.parts_of(key, batches) : std::nullopt;
    if (!parts) {
      complete &= seen.all;
      into.outlive &= !each.current;  // a pending total would include the discarded counts
      continue;
    }
    std::ranges::move(*parts, std::back_inserter(each.current ? into.deltas : into.earlier));
    into.imported |= !each.current;
    into.delivered |= with_.written.delivered.at(each.origin) >= each.first;
    each.current = true;
    repeated.push_back(each);
  }
  mine.runs = std::move(repeated);
  return complete;
}

own_updates surviving_writes::outliving(const object_key& key, const object_table::entry& of,
                                        std::uint64_t era, const erasure& cause, bool overruled) {
  auto found = with_.written.objects.extract(key);
  own_writes::to_object mine = found ? std::move(found.mapped()) : own_writes::to_object();
  // Each wait covers the writes of earlier processes, even if this one has adopted them during that wait.
  const std::uint64_t last = std::ranges::any_of(mine.runs, &records::run::current) ? mine.last : 1;
  if (key.type == 0 || overruled) {
    if (overruled && (found || key.type == 0)) with_.discards.add(key.name, found ? last : UINT64_MAX);
    return {};
  }
  // Later writes of a process build on its earlier ones, so one that was seen takes all with it.
  const auto is_seen = [&](const records::run& each) { return sight_of(each, cause).some; };
  const auto is_own_and_seen = [&](const auto& each) { return each.current && is_seen(each); };
  // The next holder of a ticket may have continued the sums, and would send other totals under one author.
  const bool handed_on = !mine.runs.empty() && with_.tickets.has_handed_on_own();
  own_updates own{.imported = mine.imported, .reused_dots = reused_dots_};
  own.whole_state = (cause.adopts && is_in_cluster_of(cause)) ||
                    (is_later(of.own_since, cause) && !handed_on && std::ranges::none_of(mine.runs, is_seen));
  own.outlive = own.whole_state || (is_later(of.opened, cause) && !handed_on && !mine.resent &&
                                    std::ranges::none_of(mine.runs, is_own_and_seen));
  if (own.whole_state) {
    for (const set_aside_delta& each : of.waiting.all())
      std::ranges::copy(each.parts.encoded, std::back_inserter(own.deltas));
    for (records::run& each : mine.runs) each.repeated = each.current = true;
  } else if (!collect(key, mine, cause, own)) {
    with_.discards.add(key.name, last);
  }
  if (!own.outlive) own.deltas.clear();
  // A `set` in a document also stands for the content that it has kept, which others can change at any time.
  const std::vector<bytes>& some = own.deltas.empty() ? own.earlier : own.deltas;
  if (of.state && !own.whole_state && !some.empty() && makes_repairs(*of.state, some.front()))
    own.delivered = mine.mixed || (own.delivered && !own.earlier.empty());
  if (!own.outlive && own.earlier.empty()) return own;
  const object_key next{key.name, key.type, era};
  // A further erasure may have seen these writes in their first batches.
  if (!mine.runs.empty())
    with_.written.objects[next] = {.runs = std::move(mine.runs), .imported = own.imported};
  // An open object sends its writes itself. But it may be busy until a crash, and the next process takes any
  // stored write in the new era for proof that all were repeated.
  if (!of.state || (!own.earlier.empty() && !with_.written.knows_all_eras() && !of.state->try_turn()))
    std::ranges::copy(own.deltas, std::back_inserter(own.earlier));
  repeat(next, own.earlier);
  return own;
}

// False for a machine of the old cluster, which has missed the erasure that an import has adopted.
bool surviving_writes::is_in_cluster_of(const erasure& adoption) const {
  const auto is_shared = [this](const version_vector::entry& each) {
    return each.origin == with_.identity.id() || stored_origins_.contains(each.origin);
  };
  // A node that still loads or catches up may be reading the batches of the old cluster.
  const bool is_new = stored_origins_.empty() && started_ > adoption.made && with_.written.knows_all_eras();
  return is_new || !adoption.seen || std::ranges::any_of(*adoption.seen, is_shared);
}

bool surviving_writes::needs_eras(instant now) {
  if (with_.written.number == 1) with_.own.flush(now);
  return with_.written.number != 1 || has_own_objects_;
}

void surviving_writes::restore(const records::content& found,
                               std::map<object_key, own_writes::to_object> written) {
  for (const auto& [origin, sequence] : with_.origins.versions().entries()) stored_origins_.insert(origin);
  for (const auto& [origin, process] : found.offline)
    offline_[origin] = {std::min(process.started, with_.identity.wall()), process.first};
  for (const auto& [key, time] : found.own_since) {
    if (with_.objects.find(key) == nullptr) continue;
    with_.objects.at(key).own_since = time;
    written[key];
    has_own_objects_ = true;
  }
  const auto has_later_era = [&](const object_key& key) {
    const auto next = written.upper_bound(key);
    return next != written.end() && next->first.name == key.name && next->first.type == key.type;
  };
  for (auto& [key, mine] : written) {
    const std::uint64_t era = with_.objects.era(key.name);
    const auto is_offline = [this](const records::run& each) { return offline_.contains(each.origin); };
    if (with_.objects.find(key) != nullptr) {
      if (std::ranges::any_of(mine.runs, is_offline)) mine.last = ++with_.written.number;  // `stop` owes them
      own_writes::to_object& known = with_.written.objects[key];
      known.last = std::max(known.last, mine.last);
      known.runs.insert(known.runs.begin(), mine.runs.begin(), mine.runs.end());
    } else if (key.type != 0 && key.era < era && !written.contains({key.name, 0, era}) &&
               !has_later_era(key)) {
      // The last process has learned of this erasure, but may have crashed before it had repeated the writes.
      own_updates own;
      collect(key, mine, erasure::decode(erasure_of(with_.objects, key.name), era), own);
      if (!own.earlier.empty()) repeat({key.name, key.type, era}, std::move(own.earlier));
    }
  }
}

void surviving_writes::repeat(const object_key& key, std::vector<bytes> deltas) {
  std::vector<object_delta>& parts = to_repeat_.emplace_back();
  for (bytes& each : deltas) parts.push_back({key, with_.objects.type_name(key.type), std::move(each)});
}

}  // namespace hearsay::gossip

// SPDX-License-Identifier: BSL-1.0
#include "oracle_judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "transport/gossip/ledger/own_writes.hpp"

namespace hearsay::sim::detail {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t copy_margin =
    60'000;                            // ms; a copy from a fast node may lack entries that end so soon
constexpr duration ending_delay = 3s;  // the longest time that an entry may outlast its deadline
constexpr std::uint64_t most_restored = 1000;  // own batches that certainly outlive an erasure
constexpr std::size_t ample_log = 16 << 20;    // a log of this size drops nothing in a storm

// After these events, any node may show half an update of the object.
bool excuses_half_updates(gossip::event_kind kind) {
  return kind == gossip::event_kind::partial_copy || kind == gossip::event_kind::update_split;
}

// No storm gives a cause for these events.
bool is_failure(gossip::event_kind kind) {
  using enum gossip::event_kind;
  return kind == id_collision || kind == unreadable || kind == refused || kind == listener_failed ||
         kind == too_large;
}

std::uint64_t milliseconds_in(duration span) {
  return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(span).count());
}

}  // namespace

judge::judge(cluster& all, const plan& settings, oracle_counts& counts)
    : all_(all), plan_(settings), counts_(counts), nodes_(settings.nodes) {
  for (const subject* each : plan_.objects) histories_.emplace_back(*each);
}

std::uint64_t judge::true_wall() const { return wall_start_ + milliseconds_in(all_.now()); }

std::uint64_t judge::common_end() const {
  return std::clamp(latest_wall_, true_wall(), true_wall() + copy_margin);
}

std::string judge::place(std::size_t i, std::size_t o) const {
  const std::string& name = histories_[o].object.name;
  const auto& shown = nodes_[i].objects[o].shown;
  return fmt::format("object '{}'{} on {}{}", name, shown && shown->era() != 0 ? " (erased before)" : "",
                     cluster::name(i), all_[i].transferring() ? " during a comparison" : "");
}

void judge::started(std::size_t i, bool with_data) {
  node& it = nodes_[i];
  if (wall_start_ == 0) wall_start_ = all_[i].self().time().wall() - milliseconds_in(all_.now());
  if (!with_data) {
    it.saved.assign(histories_.size(), {});
    it.beaten.assign(histories_.size(), {});
    it.latest_wall = 0;
  }
  it.users.insert(i);
  it.running = true;
  ++it.process;
  it.objects.resize(histories_.size());
  it.trains = 0;
  it.has_compared = false;
  it.started = all_[i].self().time().wall();
  for (std::size_t o = 0; o < histories_.size(); ++o) it.objects[o].earlier = histories_[o].updates.size();
  follow(i);
  mark_early();
}

void judge::crashed(std::size_t i) {
  node& it = nodes_[i];
  it.running = false;
  it.objects.clear();
  restored(i, notes_of(i));
  mark_forfeited();
}

judge::disk_notes judge::notes_of(std::size_t i) const {
  disk_notes notes = nodes_[i];
  for (auto& each : notes.saved)
    std::erase_if(each, [&](const auto& one) { return one.second.at > all_.now(); });
  return notes;
}

void judge::restored(std::size_t i, const disk_notes& backup) {
  static_cast<disk_notes&>(nodes_[i]) = backup;
}

std::function<void()> judge::when_saved(std::size_t i) {
  std::vector<stamps> beaten;
  for (const opened& each : nodes_[i].objects) beaten.push_back(each.beaten);
  return [this, i, beaten, process = nodes_[i].process] {
    node& it = nodes_[i];
    if (!it.running || it.process != process || all_[i].transferring()) return;
    for (std::size_t o = 0; o < beaten.size(); ++o) it.beaten[o].insert(beaten[o].begin(), beaten[o].end());
  };
}

void judge::step(std::size_t i, bool read_all) {
  node& it = nodes_[i];
  if (!it.running) return;
  follow(i);
  for (std::size_t o = 0; read_all && o < histories_.size(); ++o) {
    if (it.objects[o].object && !busy(i, o)) read(i, o);
  }
  follow_disk(i);
  mark_forfeited();
  const std::uint64_t trains = all_[i].stats().trains;
  counts_.cut_updates += trains - std::exchange(it.trains, trains);
}

void judge::follow(std::size_t i) {
  follow_events(i);
  follow_clock(i);
  for (std::size_t o = 0; o < histories_.size(); ++o) follow_era(i, o);
}

void judge::follow_events(std::size_t i) {
  for (const gossip::event& event : all_[i].take_events()) {
    if (is_failure(event.kind))
      throw violation(
          fmt::format("event: {}\n  object '{}' on {}", event.text, event.object, cluster::name(i)));
    if (!excuses_half_updates(event.kind)) continue;
    for (history& each : histories_) {
      // The event about a split update names only one of its two objects.
      if (each.object.name != event.object &&
          (pairs_.empty() || event.kind != gossip::event_kind::update_split))
        continue;
      if (std::ranges::none_of(histories_, &history::excused)) ++counts_.excused;
      each.excused = true;
    }
  }
}

void judge::follow_clock(std::size_t i) {
  node& it = nodes_[i];
  const std::uint64_t wall = all_[i].self().time().wall();
  it.latest_wall = std::max(it.latest_wall, wall);
  latest_wall_ = std::max(latest_wall_, wall);
  for (history& each : histories_)
    each.expired = gossip::tombstones_before(latest_wall_, plan_.options.keep_removals);
  const auto lead = static_cast<std::int64_t>(wall - true_wall());
  if (std::exchange(it.lead, lead) == lead) return;
  had_slow_clock_ |= lead < 0;
  if (lead == 0) ++counts_.corrected_clocks;
  it.disturbed = all_.now();
  mark_early();
}

// Whether the writes of a node from this time on can outlive an erasure. One that seems to come from the
// future counts as earlier; see `surviving_writes::is_later`.
bool judge::may_outlive(std::uint64_t since, const history& past, std::uint64_t era) const {
  const auto found = past.eras.find(era);
  if (had_slow_clock_ || found == past.eras.end()) return since > 1;
  const auto& [at, made] = found->second;
  return since > (made > wall_start_ + milliseconds_in(at) ? 1 : made);
}

// In all other cases, a node may discard its writes, and report that; see docs/reference/limits.md.
bool judge::must_outlive(std::size_t i, std::size_t o, std::uint64_t era) const {
  const opened& it = nodes_[i].objects[o];
  const history& past = histories_[o];
  const auto erasure = past.eras.find(era);
  const auto is_unseen = [&](std::size_t index) {
    const past_update& each = past.updates[index];
    return each.at > erasure->second.at && all_[i].written().delivered.at(each.writer) <= each.sealed;
  };
  const state_ptr written = past.object.bottom->copy();
  for (const std::size_t index : it.own) written->merge(*past.updates[index].delta);
  return erasure != past.eras.end() && it.opened_at > gossip::era_start(era) &&
         !written->has_partial_records() && std::ranges::all_of(it.own, is_unseen) &&
         plan_.options.log_bytes >= ample_log && all_[i].sealed() <= most_restored &&
         all_[i].self().id() == it.opened_by && all_[i].stats().tickets_used == 0;
}

// The writes of earlier processes can outlive an erasure, too; see `surviving_writes`. They are writes of
// this process from then on.
void judge::follow_offline(std::size_t i, std::size_t o, bool erased_here) {
  opened& it = nodes_[i].objects[o];
  history& past = histories_[o];
  const std::uint64_t before = std::exchange(it.era, all_[i].objects().era(past.object.name));
  if (it.era == before || erased_here) return;
  const auto& written = all_[i].written().objects;
  const auto found = written.lower_bound({past.object.name});
  if (found == written.end() || found->first.name != past.object.name || !found->second.imported) return;
  for (std::size_t index = 0, count = past.updates.size(); index < count; ++index) {
    const past_update& each = past.updates[index];
    if ((index < it.earlier ? !nodes_[i].users.contains(each.node) : each.node != i) || each.era < before ||
        each.era >= it.era || (index < it.earlier && !may_outlive(each.started, past, it.era)))
      continue;
    past.carry(index, it.era);
    past.updates.back().started = nodes_[i].started;
  }
}

// An erasure begins a new view. Own updates outlive it if the process has opened the object later.
void judge::follow_era(std::size_t i, std::size_t o, bool erased_here) {
  opened& it = nodes_[i].objects[o];
  follow_offline(i, o, erased_here);
  if (!it.object) return;
  history& past = histories_[o];
  const std::uint64_t era = all_[i].objects().era(past.object.name);
  if (era == it.shown->era()) return;
  if (era < it.shown->era())
    throw violation("check 2 (nothing goes back): an erasure is undone\n  " + place(i, o));
  update_set carried, owed;
  if (erased_here) it.opened_at = std::min(it.opened_at, gossip::era_start(era));
  if (!erased_here && may_outlive(it.opened_at, past, era)) {
    const std::vector<replica_id> authors = it.object->object()->authors().used();
    for (const std::size_t each : it.own) {
      if (past.updates[each].erased) continue;
      carried.insert(*owed.insert(past.carry(each, era, authors)).first);
      carried.insert(past.carry(each, era));  // with its removals, unless the node has swept the object
    }
    // What other nodes have removed of these writes stays removed.
    for (std::size_t each = 0, count = owed.empty() ? 0 : past.updates.size(); each < count; ++each) {
      if (past.updates[each].era == it.shown->era() && !it.own.contains(each)) past.carry(each, era, authors);
    }
    past.carry_tidying(it.shown->era(), era, authors);
  }
  if (!must_outlive(i, o, era)) owed.clear();
  it.shown.emplace(past, era, std::move(owed), "the node opened the object after the erasure");
  it.own = std::move(carried);
  it.unsaved.clear();
}

// The disk has a node's own updates once they are published. It gets the batches of peers soon, but what
// a comparison or a repair brings only with some later checkpoint.
void judge::follow_disk(std::size_t i) {
  node& it = nodes_[i];
  it.has_compared |= all_[i].transferring();  // its chunks may come in fragments
  if (!plan_.disks || all_[i].pending()) return;
  const bool copied = it.has_compared ||
                      all_[i].stats().frames_in[static_cast<std::size_t>(gossip::kind::chunk)] != 0 ||
                      all_[i].stats().dropped != 0;
  for (std::size_t o = 0; o < histories_.size(); ++o) {
    for (const std::size_t each : std::exchange(it.objects[o].unsaved, {})) {
      if (it.objects[o].own.contains(each) && !histories_[o].updates[each].carried) {
        it.saved[o].try_emplace(each, saved_update{all_.now(), true});
      } else if (!copied) {
        it.saved[o].try_emplace(
            each, saved_update{all_.now() + disk::longest_collection * plan_.disk_latency + 1ms, false});
      }
    }
  }
}

void judge::mark_early() {
  std::int64_t slowest = 0;
  for (const node& each : nodes_) slowest = std::min(slowest, each.running ? each.lead : 0);
  const std::uint64_t accepted =
      true_wall() + static_cast<std::uint64_t>(slowest) + milliseconds_in(plan_.options.max_clock_lead);
  for (history& past : histories_) {
    if (!past.object.waits_for_stamps) continue;
    for (past_update& each : past.updates) each.early |= each.newest.milliseconds() > accepted;
  }
}

// Entries that a fast clock has ended come back only while a node with a right clock has them.
void judge::mark_forfeited() {
  if (latest_wall_ <= common_end()) return;
  for (std::size_t o = 0; o < histories_.size(); ++o) {
    for (std::size_t index = 0; index < histories_[o].updates.size(); ++index) {
      past_update& update = histories_[o].updates[index];
      if (update.forfeited || update.endings.empty() || !update.endings.begin()->first.passed(latest_wall_))
        continue;
      update.forfeited = std::ranges::none_of(nodes_, [&](const node& each) {
        return each.running && !was_fast(each) && each.objects[o].shown &&
               each.objects[o].shown->owed().contains(index);
      });
    }
  }
}

void judge::open(std::size_t i, std::size_t o) {
  opened& it = nodes_[i].objects[o];
  if (it.object) return;
  const history& past = histories_[o];
  it.object = past.object.open(all_[i], all_.now(), plan_.listeners);
  it.opened_at = all_[i].objects().find(it.object->object()->key())->opened;
  it.beaten = nodes_[i].beaten[o];
  it.opened_by = all_[i].self().id();
  const std::uint64_t era = all_[i].objects().era(past.object.name);
  update_set owed;
  for (const auto& [index, saved] : nodes_[i].saved[o]) {
    if (past.updates[index].era >= era) owed.insert(index);
  }
  it.shown.emplace(past, era, std::move(owed), "the disk had confirmed it before the restart");
  try {
    read(i, o);
  } catch (const violation& failure) {
    throw violation(fmt::format("{}, which has just opened it", failure.what()));
  }
}

void judge::read(std::size_t i, std::size_t o, bool stay) {
  opened& it = nodes_[i].objects[o];
  it.object->read([&](const reading& next) {
    check(i, o, next);
    if (stay) it.busy.mark();
  });
  it.busy.begin();
}

void judge::update(std::size_t i, std::size_t o, std::size_t changes, choice draw, bool stay,
                   const std::function<void()>& within) {
  opened& it = nodes_[i].objects[o];
  history& past = histories_[o];
  const auto look = [&](const reading& next) {
    check(i, o, next);
    // A carried update that the state lacks by now has not outlived the erasure.
    for (std::size_t index = 0; index < past.updates.size(); ++index) {
      past_update& own = past.updates[index];
      if (!own.carried || own.erased || own.era != it.shown->era()) continue;
      // An earlier process may have made it under the same id.
      if (own.writer == all_[i].self().id() || it.own.contains(index))
        own.erased =
            joined(next.state, past.delta_of({.ended = latest_wall_}, own.era))->copy()->absorb(*own.delta) !=
            nullptr;
    }
  };
  const auto made = [&](state_ptr delta) {
    if (within) within();
    if (stay) it.busy.mark();
    if (!delta) return;
    const std::uint64_t since = all_[i].objects().find(it.object->object()->key())->own_since;
    const std::size_t index = past.add({.node = i,
                                        .writer = all_[i].self().id(),
                                        .at = all_.now(),
                                        .changes = changes,
                                        .started = nodes_[i].started,
                                        .own_since = since,
                                        .sealed = all_[i].sealed(),
                                        .era = it.shown->era(),
                                        .delta = std::move(delta)},
                                       draw.asked_until() ? std::optional(draw.until()) : std::nullopt);
    // An object with only the writes of this node outlives earlier erasures, even in a later process.
    for (const auto& [era, erasure] : past.eras) {
      if (era > it.shown->era() && may_outlive(since, past, era)) past.carry(index, era);
    }
    it.shown->owe(index);
    it.own.insert(index);
    it.unsaved.insert(index);
    ++counts_.updates;
    mark_early();
  };
  it.object->update(all_[i], all_.now(), changes, draw, look, made);
  it.busy.begin();
}

void judge::update_both(std::size_t i, std::size_t o, std::size_t twin, std::size_t changes, choice draw) {
  const std::size_t next = histories_[o].updates.size();
  update(i, o, changes, draw, false, [&] {
    handle &first = *nodes_[i].objects[o].object, &second = *nodes_[i].objects[twin].object;
    update(i, twin, 1, draw, false, [&] { first.tie(second), second.tie(first); });
  });
  if (histories_[o].updates.size() == next) return;
  pairs_.push_back({o, next, twin, histories_[twin].updates.size() - 1});
  ++counts_.pairs;
}

void judge::erase(std::size_t i, std::size_t o) {
  follow(i);
  all_[i].erase(histories_[o].object.name, all_.now());
  history& past = histories_[o];
  const std::uint64_t era = all_[i].objects().era(past.object.name);
  past.eras.try_emplace(era, past_erasure{all_.now(), all_[i].self().time().wall()});
  // By a wrong clock, an earlier update can count as a later one; see `update`.
  for (std::size_t index = 0, count = past.updates.size(); index < count; ++index) {
    const past_update& each = past.updates[index];
    if (!each.carried && each.node != i && each.era < era && may_outlive(each.own_since, past, era))
      past.carry(index, era);
  }
  follow_era(i, o, true);
}

void judge::release(std::size_t i, std::size_t o) {
  nodes_[i].objects[o].busy.end();
  nodes_[i].disturbed = all_.now();
}

void judge::check(std::size_t i, std::size_t o, const reading& next) {
  opened& it = nodes_[i].objects[o];
  follow_clock(i);
  follow_era(i, o);
  if (next.state == it.shown->state()) return check_endings(i, o);
  follow_events(i);
  ++counts_.states;
  it.overdue.reset();
  try {
    const std::uint64_t loses_until = std::max(nodes_[i].latest_wall, common_end());
    counts_.tidyings += histories_[o].accept_tidying(*next.state, it.shown->era(), loses_until) ? 1 : 0;
    it.unsaved.merge(it.shown->check(next, std::max(latest_wall_, true_wall()), loses_until));
    check_beaten(i, o, *next.state);
  } catch (const std::exception& failure) {
    throw violation(fmt::format("{}\n  {}", failure.what(), place(i, o)));
  }
}

// The other checks cannot see this, because they add the expired tombstones to each state.
void judge::check_beaten(std::size_t i, std::size_t o, const any_state& state) {
  opened& it = nodes_[i].objects[o];
  stamps live;
  for (const stamp each : live_stamps(state)) {
    if (it.beaten.contains(*live.emplace(it.shown->era(), each).first))
      throw violation(
          fmt::format("check 6 (removed stays removed): the entry with the stamp {} is back", each));
  }
  std::ranges::set_difference(it.live, live, std::inserter(it.beaten, it.beaten.end()));
  it.live = std::move(live);
}

void judge::sleep_until(instant end) {
  for (node& each : nodes_) each.disturbed = end;
}

// A node ends entries by its own clock. A busy object may delay the others.
void judge::check_endings(std::size_t i, std::size_t o) {
  node& process = nodes_[i];
  opened& it = process.objects[o];
  if (!it.shown->state()->next_deadline().passed(true_wall() + static_cast<std::uint64_t>(process.lead))) {
    it.overdue.reset();
    return;
  }
  if (!it.overdue) it.overdue = all_.now();
  if (std::ranges::any_of(process.objects, [](const opened& each) { return each.busy.active(); })) return;
  if (all_.now() - std::max(*it.overdue, process.disturbed) > ending_delay)
    throw violation("check 1 (deadlines): an entry stays after its deadline\n  " + place(i, o));
}

bool judge::has_latest(std::size_t i, std::size_t o) const {
  return histories_[o].excused ||
         nodes_[i].objects[o].shown->owed().contains(histories_[o].updates.size() - 1);
}

bool judge::clocks_right() const {
  return std::ranges::none_of(nodes_, [](const node& each) { return each.running && each.lead != 0; });
}

bool judge::stamps_wait() const {
  const std::uint64_t accepted = true_wall() + milliseconds_in(plan_.options.max_clock_lead);
  if (plan_.options.members && latest_wall_ > accepted) return true;  // members stamp their announcements
  return std::ranges::any_of(histories_, [&](const history& past) {
    return std::ranges::any_of(past.updates, [&](const past_update& each) {
      return each.early && each.newest.milliseconds() > accepted;
    });
  });
}

std::string judge::lacking() {
  for (std::size_t i = 0; i < nodes_.size(); ++i) step(i, true);
  for (std::size_t o = 0; o < histories_.size(); ++o) {
    if (std::string found = lacking(o); !found.empty()) return found;
    if (std::string found = disagreement(o); !found.empty()) return found;
  }
  // A comparison copies one object after the other, and its peer can die in between.
  if (all_.totals().frames_in[static_cast<std::size_t>(gossip::kind::chunk)] != 0) return {};
  for (const auto& [o, update, twin, twin_update] : pairs_) {
    const history& past = histories_[o];
    const view& shown = *nodes_[0].objects[o].shown;
    if (past.excused || shown.era() != 0 || past.updates[update].early || latest_wall_ > common_end())
      continue;
    if (nodes_[0].objects[twin].shown->owed().contains(twin_update) &&
        !past.contained(*joined(shown.state(), past.delta_of({}, 0)), 0).contains(update))
      return fmt::format("{} is missing, but has changed another object\n  {}", past.describe(update),
                         place(0, o));
  }
  return {};
}

// Nodes may have forgotten different things, but they show the same. A fast clock leaves differences that
// `lacking` allows.
std::string judge::disagreement(std::size_t o) const {
  const opened& first = nodes_[0].objects[o];
  for (std::size_t i = 1; i < nodes_.size() && !stamps_wait(); ++i) {
    const opened& it = nodes_[i].objects[o];
    const any_state &state = *it.shown->state(), &other = *first.shown->state();
    if (it.live != first.live || (latest_wall_ <= common_end() && state.print() != other.print()))
      return fmt::format("it differs from that on n0{}\n  {}", difference(state, other), place(i, o));
  }
  return {};
}

// Each node has to show the join of all states and of all updates that any node owes.
std::string judge::lacking(std::size_t o) {
  const history& past = histories_[o];
  const std::uint64_t era = nodes_[0].objects[o].shown->era();
  // Audits leave out empty objects. So a node can miss the erasure of a folded origin until somebody writes.
  const auto other_era = [&](const node& each) { return each.objects[o].shown->era() != era; };
  const auto empty = [&](const node& each) {
    return each.objects[o].shown->state()->equals(*past.object.bottom);
  };
  if (plan_.options.members && plan_.absences && std::ranges::any_of(nodes_, other_era) &&
      std::ranges::all_of(nodes_, empty))
    return {};
  const leeway last{.ended = common_end(),
                    .forfeited = latest_wall_,
                    .early_after = true_wall() + milliseconds_in(plan_.options.max_clock_lead)};
  const state_ptr allowed = past.delta_of(last, era);
  const state_ptr expected = allowed ? allowed->copy() : past.object.bottom->copy();
  update_set owed;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const opened& it = nodes_[i].objects[o];
    if (it.shown->era() != era) return "its last erasure differs from that on n0\n  " + place(i, o);
    if (const std::string ended = it.shown->ended_early(*it.shown->state(), last); !ended.empty())
      return ended + "\n  " + place(i, o);
    expected->merge(*it.shown->state());
    for (const std::size_t each : it.shown->owed()) {
      // To a fast node, an update that only removes ended entries looks like one that it has.
      const auto saved = nodes_[i].saved[o].find(each);
      const bool own = (it.own.contains(each) && !past.updates[each].carried) ||
                       (saved != nodes_[i].saved[o].end() && saved->second.own);
      if (!past.excused && !past.updates[each].erased && (own || !was_fast(nodes_[i]))) owed.insert(each);
    }
  }
  for (const std::size_t each : owed) expected->merge(*past.updates[each].delta);
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    const auto state = joined(nodes_[i].objects[o].shown->state(), allowed);
    if (state->equals(*expected)) continue;
    const update_set missing = past.contained(*expected, era, past.contained(*state, era));
    std::string health;
    for (const gossip::problem& each : all_[i].health(all_.now()))
      health += fmt::format("\n  health: {}: {}", each.name, each.text);
    return fmt::format("{} is missing{}{}\n  {}",
                       missing.empty() ? "a part of another node's state" : past.describe(*missing.begin()),
                       difference(*state, *expected), health, place(i, o));
  }
  return {};
}

}  // namespace hearsay::sim::detail

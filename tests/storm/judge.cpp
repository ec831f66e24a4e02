// SPDX-License-Identifier: BSL-1.0
#include "tests/storm/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <hearsay/sim/invariants.hpp>

namespace storm {

copy judge::new_copy() { return lost_.emplace(now(), 0).first->first; }

void judge::lose(copy which) {
  if (which != 0 && lost_.at(which) == 0) lost_.at(which) = now();
}

copies judge::copies_since(moment then) const {
  copies found;
  for (const auto& [each, lost] : lost_) {
    if (lost == 0 || lost > then) found.insert(each);
  }
  return found;
}

moment judge::did(copy memory, copy disk, const std::string& object, change what) {
  history& of = objects_[object];
  const moment begun = now();
  for (const mark each : what.adds) of.written.emplace(each, begun);
  of.places.merge(what.places);
  of.acts.push_back({std::move(what), begun, memory, disk});
  return begun;
}

void judge::give(act& to, const promise& said) {
  to.promises.push_back({said, now()});
  std::erase_if(to.promises.back().of,
                [&](copy each) { return lost_.at(each) != 0 && lost_.at(each) < to.begun; });
  if (said.how != promise::held_by::each) return;
  for (const copy each : said.of) to.known_to.emplace(each, now_);
}

void judge::confirm(copy memory, copy disk, moment call, const promise& said) {
  for (auto& [name, of] : objects_) {
    for (act& each : of.acts) {
      const bool own = each.memory == memory || (each.disk == disk && each.known_to.contains(disk));
      if (own && !each.refused && each.begun < call && each.settled == 0) give(each, said);
    }
  }
}

void judge::refuse(copy memory, copy disk, const std::string& object) {
  std::vector<act>& acts = objects_[object].acts;
  if (std::ranges::none_of(acts, &act::erases))
    throw hearsay::sim::violation(
        fmt::format("updates of '{}' are discarded, but nobody has erased it", object));
  for (act& each : acts) each.refused |= each.memory == memory || (disk != 0 && each.disk == disk);
}

void judge::hand_over(copy from, moment call, const copies& heirs) {
  for (auto& [name, of] : objects_) {
    for (act& each : of.acts) {
      const auto rests_on_it = [&](const given_promise& said) {
        // A node that is leaving counts for no `sync`, so even a late one speaks of what it had before.
        return (said.how == promise::held_by::each || said.given < call) && said.of.contains(from) &&
               binds(said);
      };
      if (std::ranges::any_of(each.promises, rests_on_it))
        give(each, {.how = promise::held_by::some, .of = heirs, .to_writer = false});
    }
  }
}

void judge::bring_back(copy from, moment taken, const copies& to, bool imported) {
  for (auto& [name, of] : objects_) {
    std::vector<change> returning;
    const bool erased_since =
        std::ranges::any_of(of.acts, [&](const act& each) { return each.erases && each.begun > taken; });
    for (act& each : of.acts) {
      // An import also brings the removals of its backup, which that erasure had undone.
      if (imported && erased_since && each.begun < taken && !each.is_view() && !each.erases)
        returning.push_back({.removes = each.removes});
      // The disk may have a removal or an erasure that all others had lost.
      if (each.begun < taken && (each.settled > taken || each.forgotten > taken) && !each.is_view())
        returning.push_back(each);
      const auto known = each.known_to.find(from);
      if (known == each.known_to.end() || known->second > taken) continue;
      for (const copy holder : to) each.known_to.emplace(holder, now());
      if (each.settled == 0 || each.settled > taken)
        give(each, {.how = promise::held_by::each, .of = to, .to_writer = false});
    }
    for (change& each : returning) did(from, 0, name, std::move(each));
  }
}

// A promise binds while a copy survives that is sure to have the change.
bool judge::binds(const promise& said) const {
  const auto exists = [this](copy each) { return lost_.at(each) == 0; };
  return said.how == promise::held_by::each ? std::ranges::any_of(said.of, exists)
                                            : std::ranges::all_of(said.of, exists);
}

// A change is in no conflict with an earlier one of its process. Nor is it with one that a copy had confirmed
// before it began, if that copy confirms it, too. Two majorities always have such a copy.
bool judge::follows(const act& later, const promise& said, const act& earlier) {
  if (later.begun < earlier.begun) return false;
  if (later.is_view() || later.memory == earlier.memory) return true;
  if (!said.to_writer) return false;
  const auto knew = [&](copy each) {
    const auto known = earlier.known_to.find(each);
    return known != earlier.known_to.end() && known->second < later.begun;
  };
  return said.how == promise::held_by::each ? std::ranges::any_of(said.of, knew)
                                            : std::ranges::all_of(said.of, knew);
}

// The rules by which a confirmed write may be missing.
bool judge::may_be_gone(const history& of, const act& write, const promise& said, mark which,
                        const view& shown) const {
  if (const auto found = of.places.find(which); found != of.places.end()) {
    const place& where = found->second;
    // A part shows only with its record.
    if (!shown.contains(where.record)) return true;
    // One of the values for a field wins, but not one that the writer has replaced.
    const auto is_rival = [&](mark other) {
      return of.places.contains(other) && of.places.at(other) == where && !write.removes.contains(other);
    };
    if (!where.field.empty() && std::ranges::any_of(shown, is_rival)) return true;
  }
  return std::ranges::any_of(of.acts, [&](const act& other) {
    // An erasure takes all that does not follow it, except for what it restores.
    // The edit of an element goes with that element, unless its writer knew of the erasure.
    const bool takes_element = write.edits_default && other.memory != write.memory &&
                               (other.settled == 0 || other.settled > write.begun);
    if (other.erases) return !other.adds.contains(which) && (takes_element || !follows(write, said, other));
    // Somebody has removed it. A restore undoes that, and a view proves that the removal was lost.
    // With wrong clocks, a restore is sure to undo only what its own node had.
    const promise at_restorer{promise::held_by::each, {write.memory, write.disk}};
    const bool overrules =
        (write.erases || write.is_view()) && follows(write, clocks_differ ? at_restorer : said, other);
    return (other.removes.contains(which) || other.purges.contains(which)) && !other.is_view() && !overrules;
  });
}

// A write to a key wins against a removal that has not seen it.
bool judge::revives(const history& of, const act& write, const act& removal, mark which, const view& shown) {
  // A view without the key also lacks the new value, although no user has removed that.
  const bool was_hidden = removal.is_view() && write.adds.contains(which) && !write.revives.empty() &&
                          std::ranges::includes(removal.removes, write.revives);
  if (!write.revives.contains(which) && !was_hidden) return false;
  const auto has_seen = [&](const act& by) {
    return !write.adds.empty() && by.removes.contains(which) && std::ranges::includes(by.removes, write.adds);
  };
  // A view joins the removals of several users, so one of those must have seen it. An erasure that all nodes
  // had before the write has not.
  const auto is_witness = [&](const act& by) {
    return by.erases ? by.settled == 0 || by.settled > write.begun : !by.is_view() && has_seen(by);
  };
  // The value before that write wins, too, at a node which has the removal and lacks the write.
  const bool is_missing = std::ranges::any_of(write.removes, [&](mark old) { return shown.contains(old); });
  return !has_seen(removal) || std::ranges::none_of(of.acts, is_witness) || is_missing;
}

// The rules by which a mark may show after its confirmed removal.
bool judge::may_be_back(const history& of, const act& removal, const promise& said, mark which,
                        const view& shown) {
  const bool ever_erased = std::ranges::any_of(of.acts, &act::erases);
  bool settled = false;
  for (const act& other : of.acts) {
    settled |= other.is_view() && other.adds.contains(which);
    if (&other == &removal || other.is_view()) continue;
    if (revives(of, other, removal, which, shown)) return true;
    if (follows(removal, said, other)) continue;
    // A restore, an import or a `set` writes it again, and an erasure has taken the record of its removal.
    const bool added_again = other.adds.contains(which) && other.begun != of.written.at(which);
    if (ever_erased && (added_again || other.repeats.contains(which))) return true;
    // An erasure takes the removal, and the write outlives that erasure.
    if (other.erases && !settled && other.begun < of.written.at(which)) return true;
  }
  return false;
}

void judge::check(const std::string& object, const view& shown, const selection& is_owed) const {
  const auto fail = [&](mark which, const char* what) {
    throw hearsay::sim::violation(fmt::format("<{}> of '{}' {}", which, object, what));
  };
  const history none;
  const history& of = objects_.contains(object) ? objects_.at(object) : none;
  for (const mark each : shown) {
    if (!of.written.contains(each)) fail(each, "was never written");
    if (shown.count(each) > 1) fail(each, "is there twice");
  }
  for (const act& each : of.acts) {
    for (const given_promise& said : each.promises) {
      // A later view stands for it, unless a backup has brought it back since.
      const bool replaced = each.settled > said.given;
      if (replaced || !binds(said) || !is_owed(each, said)) continue;
      for (const mark added : each.adds) {
        if (!shown.contains(added) && !may_be_gone(of, each, said, added, shown)) fail(added, "is lost");
      }
      for (const mark removed : each.removes) {
        if (shown.contains(removed) && !may_be_back(of, each, said, removed, shown)) fail(removed, "is back");
      }
    }
  }
}

void judge::check_copy(const std::string& object, const view& shown, copy which) const {
  check(object, shown, [&](const act&, const promise& said) {
    return said.how == promise::held_by::each && said.of.contains(which);
  });
}

void judge::check_caught_up(const std::string& object, const view& shown, moment started,
                            const copies& lasting) const {
  check(object, shown, [&](const act& each, const given_promise& said) {
    const bool by_all = said.how == promise::held_by::each && std::ranges::includes(said.of, lasting);
    return (each.is_view() || by_all) && said.to_writer && said.given < started;
  });
}

void judge::check_all(const std::string& object, const view& shown) const {
  check(object, shown, [](const act&, const promise&) { return true; });
}

void judge::settle(const std::string& object, const view& shown, const copies& all, const copies& lasting) {
  check_all(object, shown);
  change seen{.adds = {shown.begin(), shown.end()}};
  const moment settled = now();
  for (act& each : objects_[object].acts) {
    const auto exists = [this](const auto& known) { return lost_.at(known.first) == 0; };
    if (each.erases && each.settled != 0 && std::ranges::none_of(each.known_to, exists))
      each.forgotten = settled;
    for (const copy holder : all) each.known_to.emplace(holder, settled);
    if (each.settled != 0) continue;
    each.settled = settled;
    if (std::ranges::none_of(each.promises, [this](const promise& said) { return binds(said); })) continue;
    seen.removes.insert(each.removes.begin(), each.removes.end());
    // What all had, and nobody shows now, was removed by somebody who did not wait for a confirmation.
    if (each.is_view()) seen.removes.insert(each.adds.begin(), each.adds.end());
  }
  for (const mark each : shown) seen.removes.erase(each);
  did(0, 0, object, std::move(seen));
  give(objects_.at(object).acts.back(), {promise::held_by::each, lasting});
}

}  // namespace storm

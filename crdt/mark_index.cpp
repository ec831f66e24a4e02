// SPDX-License-Identifier: BSL-1.0
#include "mark_index.hpp"

#include <algorithm>
#include <optional>

#include "text_positions.hpp"

namespace hearsay::detail {
namespace {

// The number of characters and tombstones.
std::uint64_t dots_in(const dot_text& store) { return store.dots() - store.size(); }

}  // namespace

void mark_index::catch_up(const text& in, const marks* all) {
  const bool has_marks = all == nullptr || all->fingerprint() == of_marks_;
  if (has_marks && in.fingerprint() == of_text_) return;
  // The object may have been erased, and its dots can then name other writes.
  if (in.fingerprint() != of_text_ || (!has_marks && !all->context().covers(seen_))) {
    changed_.clear();
    if (!entries_.empty()) note_changed(0, causal_access::store(in).extent().in(unit_));
    if (all != nullptr) entries_.clear(), places_.clear(), seen_ = {};
    std::ranges::fill(places_, place());
    for (std::size_t i = 0; i < entries_.size(); ++i) locate(in, i);
  }
  of_text_ = fingerprint();  // in case of an exception
  if (all != nullptr) {
    const dot_marks& store = causal_access::store(*all);
    all->context().minus(seen_).for_each_interval([&](replica_id by, interval fresh) {
      store.for_each(by, fresh, [&](interval at, const mark_write* each) {
        return add(in, {by, at.lo}, *each), true;
      });
    });
    for (std::size_t i = entries_.size(); entries_.size() > store.size() && i-- != 0;) {
      const auto [by, counter] = entries_[i].event;
      if (store.for_each(by, {counter, counter}, [](interval, const mark_write*) { return false; }))
        remove(i);
    }
    seen_ = all->context();
    of_marks_ = all->fingerprint();
  }
  of_text_ = in.fingerprint();
}

std::vector<text_edit> mark_index::follow(const text& in, function_ref<std::vector<text_edit>()> change) {
  const dot_text& store = causal_access::store(in);
  const bool was_current = in.fingerprint() == of_text_, had_orphans = store.has_orphans();
  std::uint64_t expected_dots = dots_in(store);
  std::vector<text_edit> steps = change();
  if (!was_current || steps.size() > most_steps) return steps;

  of_text_ = fingerprint();  // in case of an exception
  std::vector<std::size_t> touched;
  bool erases = false;
  for (const text_edit& each : steps) {
    erases |= each.removed != 0;
    shift(each, touched);
    expected_dots += length_in(text_unit::characters, each.inserted);
  }
  // Typing moves no end that it does not touch. An undo and an orphan can, and they show as dots that the
  // steps do not explain. So can an erasure whose undo has overtaken it.
  const bool is_typing = !erases && dots_in(store) == expected_dots && !had_orphans && !store.has_orphans();
  for (std::size_t i = 0; i < places_.size(); ++i) {
    if (places_[i].from == unknown || (!is_typing && entries_[i].loose)) touched.push_back(i);
  }
  for (const std::size_t each : touched) locate(in, each);
  of_text_ = in.fingerprint();
  return steps;
}

void mark_index::shift(const text_edit& step, std::vector<std::size_t>& touched) {
  const std::size_t end = step.position + step.removed, inserted = length_in(unit_, step.inserted);
  const auto moved = [&](std::size_t at) {
    return static_cast<std::uint32_t>(at > end ? at - step.removed + inserted : std::min(at, step.position));
  };
  const auto touches = [&](std::size_t at) { return step.position <= at && at <= end; };
  for (range& each : changed_) each = {moved(each.first), moved(each.second)};
  for (std::size_t i = 0; i < places_.size(); ++i) {
    place& each = places_[i];
    if (std::max(each.from, each.to) < step.position || each.from == unknown) continue;
    if (touches(each.from) || touches(each.to)) touched.push_back(i);
    each = {moved(each.from), moved(each.to)};
  }
}

void mark_index::locate(const text& in, std::size_t which) {
  const dot_text& store = causal_access::store(in);
  entry& wanted = entries_[which];
  wanted.loose = false;
  const auto find = [&](const text_anchor& anchor) -> std::optional<std::size_t> {
    if (anchor.neighbour.counter == 0) return 0;
    const auto found = store.find(anchor.neighbour);
    if (found && found->second) return found->first + (anchor.after ? 1 : 0);
    return wanted.loose = true, position_in(store, anchor);
  };
  const auto in_unit = [&](std::size_t position) {
    return static_cast<std::uint32_t>(converted(store, position, text_unit::characters, unit_));
  };
  const auto from = find(wanted.write.from), to = wanted.write.to ? find(*wanted.write.to) : in.size();
  const place now = from && to ? place{in_unit(*from), in_unit(*to)} : place(),
              before = std::exchange(places_[which], now);
  if (before.from == unknown || now.from == unknown) {
    note_changed(before.from, before.to), note_changed(now.from, now.to);
  } else {
    note_changed(std::min(before.from, now.from), std::max(before.from, now.from));
    note_changed(std::min(before.to, now.to), std::max(before.to, now.to));
  }
}

void mark_index::add(const text& in, dot event, const mark_write& write) {
  entries_.push_back({event, write});
  places_.emplace_back();
  next_rank_ = std::max({next_rank_, write.rank, write.rank + 1});  // also if that overflows
  locate(in, entries_.size() - 1);
}

void mark_index::remove(std::size_t which) {
  note_changed(places_[which].from, places_[which].to);
  std::swap(entries_[which], entries_.back());
  places_[which] = places_.back();
  entries_.pop_back(), places_.pop_back();
}

void mark_index::note_changed(std::size_t from, std::size_t to) {
  if (from >= to) return;
  for (range& each : changed_) {
    if (each.first > to || each.second < from) continue;
    each = {std::min(each.first, from), std::max(each.second, to)};
    return;
  }
  if (changed_.size() == most_ranges) {
    for (const range& each : changed_) from = std::min(from, each.first), to = std::max(to, each.second);
    changed_.clear();
  }
  changed_.emplace_back(from, to);
}

std::vector<located_write> mark_index::overlapping(std::size_t from, std::size_t to) const {
  std::vector<located_write> found;
  for (std::size_t i = 0; i < places_.size(); ++i) {
    const place each = places_[i];
    if (each.to > from && each.from < to && each.from < each.to)
      found.push_back({entries_[i].event, &entries_[i].write, each.from, each.to});
  }
  return found;
}

std::vector<marked_span> mark_index::spans(std::size_t from, std::size_t to) const {
  if (from >= to) return {};
  std::vector<located_write> found = overlapping(from, to);
  for (located_write& each : found) each.from = std::max(each.from, from), each.to = std::min(each.to, to);
  return spans_of(found);
}

marks mark_index::write(marks& all, replica& by, const text& in, const marked_span& span, bool adds,
                        mark_change& made) {
  const auto in_characters = [&](std::size_t at) { return in.convert(at, unit_, text_unit::characters); };
  marked_span wanted = span;
  wanted.position = in_characters(span.position);
  wanted.count = in_characters(span.position + span.count) - wanted.position;
  std::vector<located_write> earlier = overlapping(span.position, span.position + span.count);
  for (located_write& each : earlier) each.from = in_characters(each.from), each.to = in_characters(each.to);
  made = plan_write(in, earlier, wanted, adds, std::max(next_rank_, rank_after(seen_)));

  const bool was_current = all.fingerprint() == of_marks_;
  marks delta = change_marks(all, by, made);
  const fingerprint of_text = std::exchange(of_text_, fingerprint());  // in case of an exception
  for (std::size_t i = made.gone.empty() ? 0 : entries_.size(); i-- != 0;) {
    const bool is_near = places_[i].to > span.position && places_[i].from < span.position + span.count;
    if (is_near && delta.context().contains(entries_[i].event)) remove(i);
  }
  for (const auto& [event, each] : made.made) add(in, event, each), seen_.insert(event);
  of_marks_ = was_current ? all.fingerprint() : fingerprint();
  of_text_ = of_text;
  return delta;
}

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/text_history.hpp>

#include "located_marks.hpp"

namespace hearsay {
namespace {

using detail::causal_access;
using detail::text_piece;
using pieces = std::vector<text_piece>;

text_piece cut(const text_piece& from, interval counters) {
  return {.first = {from.first.by, counters.lo},
          .size = counters.hi - counters.lo + 1,
          .text = std::string(from.characters(counters))};
}

// Adds what was erased next. What stood together returns together.
void add(pieces& all, text_piece next) {
  if (all.empty() || dot{all.back().first.by, all.back().last() + 1} != next.first) {
    all.push_back(std::move(next));
  } else {
    all.back().size += next.size;
    all.back().text += next.text;
  }
}

// A write, or else the equal one by which an undo has brought it back.
std::optional<dot> find_write(const detail::dot_marks& all, const detail::mark_change::entry& wanted) {
  std::optional<dot> found;
  const dot event = wanted.first;
  all.for_each(event.by, {event.counter, event.counter}, [&](interval, const detail::mark_write* each) {
    if (*each == wanted.second) found = event;
    return false;
  });
  if (found) return found;
  all.for_each([&](dot other, const detail::mark_write& each) {
    if (each.rank == wanted.second.rank && each == wanted.second) found = other;
  });
  return found;
}

}  // namespace

text_history::step& text_history::open_step() {
  undone_.clear();
  if (!std::exchange(open_, true) || done_.back().marks_reverted) done_.emplace_back();
  if (done_.size() > most_) done_.pop_front();
  return done_.back();
}

void text_history::note(detail::mark_change made) {
  if (!made.gone.empty() || !made.made.empty()) open_step().marked.push_back(std::move(made));
}

marks text_history::write(marks& x, replica& by, const text_contents& in, const marked_span& span,
                          bool adds) {
  detail::mark_change planned = detail::plan_write(in, x, span, adds, detail::rank_after(x.context()));
  marks delta = detail::change_marks(x, by, planned);
  note(std::move(planned));
  return delta;
}

marks text_history::revert(marks& x, replica& by, std::deque<step>& from) {
  marks delta;
  if (from.empty() || from.back().marks_reverted) return delta;
  step& last = from.back();
  std::vector<detail::mark_change> inverse;
  for (auto each = last.marked.rbegin(); each != last.marked.rend(); ++each) {
    detail::mark_change back;
    for (const auto& made : each->made) {
      if (const auto event = find_write(causal_access::store(x), made))
        back.gone.emplace_back(*event, made.second);
    }
    if (back.gone.empty() && !each->made.empty()) continue;  // somebody has replaced or removed it
    back.made = each->gone;
    delta.merge(detail::change_marks(x, by, back));
    inverse.push_back(std::move(back));
  }
  last.marked = std::move(inverse);
  last.marks_reverted = true;
  return delta;
}

text text_history::replace(text& x, replica& by, std::size_t position, std::size_t count,
                           std::string_view string) {
  pieces erased;
  if (position <= x.size()) {
    causal_access::store(x).for_each_part(
        position, std::min(count, x.size() - position),
        [&](const text_piece& piece, interval counters) { erased.push_back(cut(piece, counters)); });
  }
  const auto before = x.context().max(by.author());
  auto delta = x.replace(by, position, count, string);
  if (delta.is_bottom()) return delta;

  step& now = open_step();
  for (const auto& each : erased) {
    auto next = each.first.counter;
    const auto keep = [&](std::uint64_t end) {
      if (next != end) add(now.erased, cut(each, {next, end - 1}));
    };
    const interval all{next, each.last()};
    now.inserted.for_each(each.first.by, all, [&](interval own, bool) {  // these just disappear
      keep(own.lo);
      next = own.hi + 1;
      return true;
    });
    keep(each.last() + 1);
    now.inserted.erase(each.first.by, all);
  }
  if (const auto last = x.context().max(by.author()); last != before)
    now.inserted.insert(by.author(), {before + 1, last}, true);
  return delta;
}

text text_history::revert(text& x, replica& by, std::deque<step>& from, std::deque<step>& to) {
  text delta;
  open_ = false;
  if (from.empty()) return delta;
  if (!from.back().marked.empty() && !from.back().marks_reverted)
    throw std::logic_error("text_history: this step has changed marks. Call undo or redo for them first");
  step old = std::move(from.back());
  from.pop_back();
  auto &context = causal_access::context(x), &seen = causal_access::context(delta);
  auto &store = causal_access::store(x), &news = causal_access::store(delta);
  step inverse{.marked = std::move(old.marked)};
  old.inserted.for_each([&](replica_id writer, interval run, bool) {
    pieces there;
    store.for_each_restored(writer, run, [&](const text_piece& piece, interval counters) {
      there.push_back(cut(piece, counters));
    });
    for (auto& each : there) {
      const auto position = store.find(each.first)->first;
      store.replace(context, by.author(), position, static_cast<std::size_t>(each.size), {}, seen, news);
      add(inverse.erased, std::move(each));
    }
  });
  for (const auto& run : old.erased) {
    // Others may have typed between the tombstones, so each piece returns to its own place.
    pieces places;
    store.for_each_piece(run.first.by, {run.first.counter, run.last()},
                         [&](const text_piece&, interval counters) {
                           places.push_back(cut(run, counters));
                           return true;
                         });
    for (const auto& each : places) {
      const auto first = context.next(by.author());
      store.restore(context, by.author(), each.first, each.text, seen, news);
      inverse.inserted.insert(by.author(), {first, first + (each.size - 1)}, true);
    }
  }
  to.push_back(std::move(inverse));
  return report(x, std::move(delta));
}

}  // namespace hearsay

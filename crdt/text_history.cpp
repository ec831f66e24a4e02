// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <utility>

#include <hearsay/crdt/text_history.hpp>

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

}  // namespace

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

  undone_.clear();
  if (!std::exchange(open_, true)) done_.emplace_back();
  if (done_.size() > most_) done_.pop_front();
  auto& now = done_.back();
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
  const step old = std::move(from.back());
  from.pop_back();
  auto &context = causal_access::context(x), &seen = causal_access::context(delta);
  auto &store = causal_access::store(x), &news = causal_access::store(delta);
  step inverse;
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

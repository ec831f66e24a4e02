// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <hearsay/crdt/marks.hpp>

#include "located_marks.hpp"

namespace hearsay {
namespace {

using detail::located_write;
using detail::mark_write;

/// The writes of which the text knows both ends. With a name, only the writes to it.
std::vector<located_write> locate(const detail::dot_marks& all, const text_contents& in,
                                  const std::string* name = nullptr) {
  std::vector<located_write> found;
  all.for_each([&](dot event, const mark_write& each) {
    if (name != nullptr && each.name != *name) return;
    const auto from = in.position(each.from), to = each.to ? in.position(*each.to) : in.size();
    if (from && to) found.push_back({event, &each, *from, std::max(*from, *to)});
  });
  return found;
}

auto by_name(const std::vector<located_write>& writes) {
  std::map<std::string_view, std::vector<located_write>> found;
  for (const located_write& each : writes) found[each.write->name].push_back(each);
  return found;
}

/// Adds the spans of one name: between two ends, the highest write counts.
void add_spans(const std::vector<located_write>& writes, std::vector<marked_span>& to) {
  std::multimap<std::size_t, const located_write*> ends;
  for (const located_write& each : writes) ends.insert({{each.from, &each}, {each.to, &each}});
  std::map<std::pair<std::uint64_t, dot>, const mark_write*> open;
  std::size_t from = 0;
  for (const auto& [position, each] : ends) {
    const mark_write* const top = open.empty() || position == from ? nullptr : open.rbegin()->second;
    if (top && top->value) {
      if (to.empty() || to.back().position + to.back().count != from || to.back().name != top->name ||
          to.back().value != top->value)
        to.push_back({from, 0, top->name, *top->value});
      to.back().count += position - from;
      to.back().grows = top->grows();
    }
    from = position;
    if (const std::pair rank(each->write->rank, each->event); open.erase(rank) == 0) open[rank] = each->write;
  }
}

}  // namespace

std::vector<marked_span> detail::spans_of(const std::vector<located_write>& writes) {
  std::vector<marked_span> all;
  for (const auto& [name, some] : by_name(writes)) add_spans(some, all);
  std::ranges::sort(all);
  return all;
}

std::vector<marked_span> marks_contents::spans(const text_contents& in) const {
  return detail::spans_of(locate(store_, in));
}

std::string marks_contents::printed() const {
  std::string all;
  store_.for_each([&](dot, const mark_write& each) {
    all += (all.empty() ? "" : ", ") + (each.value ? each.name + "=" + *each.value : "-" + each.name);
  });
  return fmt::format("{{{}}}", all);
}

detail::mark_change detail::plan_write(const text_contents& in, const std::vector<located_write>& earlier,
                                       const marked_span& span, bool adds, std::uint64_t rank) {
  const std::size_t from = span.position, to = from + span.count;
  if (to < from || to > in.size())
    throw std::out_of_range(
        fmt::format("marks: {} characters from position {} on end after {}", span.count, from, in.size()));
  mark_change planned;
  const located_write* hidden = nullptr;  // a mark that the new write covers in part
  for (const located_write& each : earlier) {
    if (!each.overlaps(from, to) || each.write->name != span.name) continue;
    if (from <= each.from && each.to <= to) {
      planned.gone.emplace_back(each.event, *each.write);
    } else if (each.write->value && (hidden == nullptr || hidden->event < each.event)) {
      hidden = &each;
    }
  }
  if (from == to || (!adds && hidden == nullptr)) return planned;

  // The removal covers new text at its ends, except directly after a mark that grows.
  const bool grows_left = !adds && !hidden->write->grows(), grows_right = !adds || span.grows;
  mark_write made{.name = span.name,
                  .from = in.anchor(from, grows_left ? text_side::left : text_side::right),
                  .rank = rank};
  if (adds) made.value = span.value;
  if (!grows_right || to != in.size())
    made.to = in.anchor(to, grows_right ? text_side::right : text_side::left);
  planned.made.emplace_back(dot{}, std::move(made));
  return planned;
}

detail::mark_change detail::plan_write(const text_contents& in, const marks& all, const marked_span& span,
                                       bool adds, std::uint64_t rank) {
  const dot_marks& store = causal_access::store(all);
  store.for_each([&](dot, const mark_write& each) {
    if (each.name == span.name) rank = std::max(rank, each.rank + 1);
  });
  return plan_write(in, locate(store, in, &span.name), span, adds, rank);
}

marks detail::change_marks(marks& x, replica& by, mark_change& planned) {
  marks delta;
  for (const auto& [event, each] : planned.gone) causal_access::context(delta).insert(event);
  if (!planned.made.empty()) {
    marks fresh;
    std::uint64_t counter = x.context().next(by.author());
    for (auto& [event, each] : planned.made) {
      event = {by.author(), counter++};
      each.idle = 0;
      causal_access::context(fresh).insert(event);
      causal_access::store(fresh).insert(event, each);
    }
    delta.merge(fresh);
    x.merge(fresh);  // throws if a mark cannot be sent
  }
  for (const auto& [event, each] : planned.gone)
    causal_access::store(x).erase(event.by, {event.counter, event.counter}, nullptr);
  return report(x, std::move(delta));
}

marks marks::write(replica& by, const text_contents& in, const marked_span& span, bool adds) {
  detail::mark_change planned = detail::plan_write(in, *this, span, adds, 0);
  return detail::change_marks(*this, by, planned);
}

void detail::dot_marks::collect(text& in, causal_context& removed, collection& how) {
  if ((!how.by_age && how.earlier == nullptr) || empty() || causal_access::store(in).empty()) return;
  std::vector<dot> over;
  for (const auto& [name, writes] : by_name(locate(*this, in))) {
    for (const located_write& each : writes) {
      // For a while, an undo can bring back its characters, and the mark that it hides can be on its way.
      const auto marks_there = [&](const auto& other) {
        return other.write->value && other.overlaps(each.from, each.to);
      };
      if (marks_there(each) || std::ranges::any_of(writes, marks_there)) {
        each.write->idle = 0;
        continue;
      }
      each.write->idle = how.age(each.event.by, {each.event.counter, each.event.counter}, each.write->idle);
      if (how.by_age && each.write->idle == calls_to_stay) over.push_back(each.event);
    }
  }
  for (const dot event : over) {
    removed.insert(event);
    erase(event.by, {event.counter, event.counter}, nullptr);
  }
  keep_ends(in);
}

// New text can hang on these tombstones, so they have to outlast their marks as long as any new tombstone
// lasts.
void detail::dot_marks::keep_ends(text& in) const {
  dot_text& store = causal_access::store(in);
  const auto keep = [&](dot end) {
    store.tree().keep(end, 0);
    store.tree().keep(store.stand_in(end), 0);
  };
  for_each([&](dot, const mark_write& each) {
    keep(each.from.neighbour);
    if (each.to) keep(each.to->neighbour);
  });
}

void detail::marked_edit::before_insert(text& in, std::size_t position) {
  const marked_edit* const edit = this_thread_state().innermost_edit;
  if (edit == nullptr || edit->text_ != &in || edit->marks_->empty()) return;
  if (causal_access::store(in).tree().has_old_tombstone(position)) edit->marks_->store_.keep_ends(in);
}

}  // namespace hearsay

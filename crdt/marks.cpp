// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <string_view>
#include <utility>

#include <hearsay/crdt/marks.hpp>

namespace hearsay {
namespace {

using detail::mark_write;

/// A write, and the characters that it covers now.
struct located_write {
  dot event;
  const mark_write* write;
  std::size_t from, to;

  bool overlaps(std::size_t first, std::size_t end) const {
    return std::max(from, first) < std::min(to, end);
  }
};

/// The writes of which the text knows both ends, by name.
auto locate(const detail::dot_marks& all, const text_contents& in) {
  std::map<std::string_view, std::vector<located_write>> found;
  all.for_each([&](dot event, const mark_write& each) {
    const auto from = in.position(each.from), to = each.to ? in.position(*each.to) : in.size();
    if (from && to) found[each.name].push_back({event, &each, *from, std::max(*from, *to)});
  });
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

std::vector<marked_span> marks_contents::spans(const text_contents& in) const {
  std::vector<marked_span> all;
  for (const auto& [name, writes] : locate(store_, in)) add_spans(writes, all);
  std::ranges::sort(all);
  return all;
}

std::string marks_contents::printed() const {
  std::string all;
  store_.for_each([&](dot, const mark_write& each) {
    all += (all.empty() ? "" : ", ") + (each.value ? each.name + "=" + *each.value : "-" + each.name);
  });
  return fmt::format("{{{}}}", all);
}

marks marks::write(replica& by, const text_contents& in, const marked_span& span, bool adds) {
  const std::size_t from = span.position, to = from + span.count;
  if (to < from || to > in.size())
    throw std::out_of_range(
        fmt::format("marks: {} characters from position {} on end after {}", span.count, from, in.size()));
  marks delta;
  if (from == to) return delta;

  std::vector<dot> replaced;           // the writes that the new one covers
  const mark_write* hidden = nullptr;  // a mark that it covers in part
  auto earlier = locate(store_, in);
  for (const located_write& each : earlier[span.name]) {
    if (!each.overlaps(from, to)) continue;
    if (from <= each.from && each.to <= to) {
      replaced.push_back(each.event);
      delta.context_.insert(each.event);
    } else if (each.write->value) {
      hidden = each.write;
    }
  }

  if (adds || hidden) {
    // The removal covers new text at its ends, except directly after a mark that grows.
    const bool grows_left = !adds && !hidden->grows(), grows_right = !adds || span.grows;
    mark_write made{.name = span.name,
                    .from = in.anchor(from, grows_left ? text_side::left : text_side::right)};
    if (adds) made.value = span.value;
    if (!grows_right || to != in.size())
      made.to = in.anchor(to, grows_right ? text_side::right : text_side::left);
    store_.for_each([&](dot, const mark_write& each) {
      if (each.name == span.name) made.rank = std::max(made.rank, each.rank + 1);
    });
    marks fresh;
    const dot event{by.author(), context_.next(by.author())};
    fresh.context_.insert(event);
    fresh.store_.insert(event, std::move(made));
    delta.merge(fresh);
    merge(fresh);  // throws if the mark cannot be sent
  }
  for (const dot event : replaced) store_.erase(event.by, {event.counter, event.counter}, nullptr);
  return report(*this, std::move(delta));
}

void detail::dot_marks::collect(text& in, causal_context& removed, collection& how) {
  if ((!how.by_age && how.earlier == nullptr) || empty() || causal_access::store(in).empty()) return;
  std::vector<dot> over;
  for (const auto& [name, writes] : locate(*this, in)) {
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

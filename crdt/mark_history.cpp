// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <utility>

#include <hearsay/crdt/detail/mark_history.hpp>

namespace hearsay::detail {

mark_history::anchored::anchored(const text& in, marked_span of)
    : span(std::move(of)), from(in.anchor(span.position, text_side::right)) {
  const std::size_t end = span.position + span.count;
  if (!span.grows || end != in.size()) to = in.anchor(end, span.grows ? text_side::right : text_side::left);
}

marked_span mark_history::anchored::now(const text& in) const {
  const std::size_t first = in.position(from).value_or(in.size()),
                    end = to ? in.position(*to).value_or(0) : in.size();
  return {first, std::max(first, end) - first, span.name, span.value, span.grows};
}

mark_history::snapshot::snapshot(const marks& of, const text& in, const marked_span& within)
    : characters(in, within) {
  for (marked_span& each : of.spans(in)) {
    const std::size_t end = std::min(each.position + each.count, within.position + within.count);
    each.position = std::max(each.position, within.position);
    each.count = end - each.position;
    if (each.name == within.name && each.position < end) spans.emplace_back(in, std::move(each));
  }
}

void mark_history::add(step made) {
  undone_.clear();
  done_.push_back(std::move(made));
  if (done_.size() > most_steps) done_.pop_front();
}

void mark_history::write(marks& to, const text& in, replica& me, const marked_span& span, bool adds,
                         bool joins) {
  snapshot before(to, in, span);
  const auto delta = adds ? to.add(me, in, span) : to.remove(me, in, span.position, span.count, span.name);
  if (delta.is_bottom()) return;
  if (!joins || done_.empty() || done_.back().size() == most_steps) return add({std::move(before)});
  if (!done_.back().empty()) done_.back().push_back(std::move(before));
}

bool mark_history::revert(marks& to, const text& in, replica& me, bool redo) {
  std::deque<step>& from = redo ? undone_ : done_;
  if (from.empty()) return false;
  const step old = std::move(from.back());
  from.pop_back();
  step& inverse = (redo ? done_ : undone_).emplace_back();
  for (auto last = old.rbegin(); last != old.rend(); ++last) {
    const marked_span within = last->characters.now(in);
    inverse.emplace_back(to, in, within);
    to.remove(me, in, within.position, within.count, within.name);
    for (const anchored& each : last->spans) to.add(me, in, each.now(in));
  }
  return old.empty();
}

}  // namespace hearsay::detail

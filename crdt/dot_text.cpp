// SPDX-License-Identifier: BSL-1.0
#include <boost/container/small_vector.hpp>
#include <boost/locale/utf.hpp>

#include <algorithm>
#include <array>
#include <stdexcept>

#include <hearsay/crdt/detail/stores/dot_text.hpp>

namespace hearsay::detail {

std::optional<std::uint64_t> count_characters(std::string_view text) {
  using utf8 = boost::locale::utf::utf_traits<char>;
  std::uint64_t count = 0;
  for (const auto *at = text.data(), *const end = at + text.size(); at != end; ++count) {
    if (!boost::locale::utf::is_valid_codepoint(utf8::decode(at, end))) return std::nullopt;
  }
  return count;
}

std::string_view first_characters(std::string_view text, std::size_t bytes) {
  if (bytes >= text.size()) return text;
  while (bytes != 0 && !begins_character(text[bytes])) --bytes;
  return text.substr(0, bytes);
}

text_tree& dot_text::tree() {
  if (!many_) {
    boxed<text_tree> grown;
    grown.make();
    if (one_.size != 0) grown->add(one_.first, one_.size, one_.text, one_.link(one_.first.counter), one_.age);
    many_ = std::move(grown);
    one_ = {};
  }
  return *many_;
}

void dot_text::add(dot first, std::uint64_t size, std::string_view text, const text_link& link,
                   std::uint8_t age) {
  if (empty() && !many_) {
    one_ = {.first = first,
            .size = size,
            .text = std::string(text),
            .parent = link.parent,
            .right = link.right,
            .age = age};
  } else {
    tree().add(first, size, text, link, age);
  }
}

void dot_text::add(std::span<const text_run> runs, std::string_view text) {
  if (runs.size() > 1) tree().reserve(runs.size());
  std::uint64_t left = 0;
  for (const auto& run : runs) left += run.is_text ? run.size : 0;
  for (const auto& run : runs) {
    const auto size = run.is_text ? length_of(text, run.size, left) : 0;
    add(run.first, run.size, text.substr(0, size), run.link, run.is_text ? 0 : 1);
    text.remove_prefix(size);
    if (run.is_text) left -= run.size;
  }
}

void dot_text::replace(causal_context& context, replica_id by, std::size_t position, std::size_t count,
                       std::string_view text, causal_context& seen, dot_text& delta, bool standalone) {
  const auto size = count_characters(text);
  if (!size) throw std::invalid_argument("text: the string is not valid UTF-8");
  auto& all = tree();
  boost::container::small_vector<std::pair<replica_id, interval>, 1> erased;
  const auto list_erased = [&] {
    erased.clear();
    for_each_part(position, count,
                  [&](const text_piece& piece, interval part) { erased.emplace_back(piece.first.by, part); });
  };
  list_erased();
  if (erased.size() > 1 || (!erased.empty() && !text.empty())) {
    // To erase whole pieces needs no memory, so nothing can fail once something has changed.
    all.split_at(position);
    all.split_at(position + count);
    list_erased();
  }
  // In the order of the dots, the loops below touch memory one after the other.
  std::ranges::sort(erased, {}, [](const auto& each) { return dot{each.first, each.second.lo}; });
  for (const auto& [writer, run] : erased) {
    seen.insert(writer, run);
    delta.add({writer, run.lo}, run.hi - run.lo + 1, {}, all[all.find({writer, run.lo})].link(run.lo));
  }
  if (!text.empty()) {
    const text_run typed{{by, context.next(by)}, *size, true, all.place(position, count, standalone)};
    insert(context, {&typed, 1}, text, seen, delta);
  }
  for (const auto& [writer, run] : erased) all.bury(writer, run);
}

void dot_text::restore(causal_context& context, replica_id by, dot erased, std::string_view text,
                       causal_context& seen, dot_text& delta) {
  const auto place = tree().place_before(erased);
  const auto size = count_characters(text).value();
  const dot first{by, context.next(by)}, last{by, first.counter + (size - 1)};
  const std::array runs{text_run{first, size, true, place}, text_run{{by, last.counter + 1}, 1, false, place},
                        text_run{{by, last.counter + 2}, 1, false, {last, true}},
                        text_run{{by, last.counter + 3}, 1, false, {erased, false}}};
  insert(context, runs, text, seen, delta);
}

// Inserts runs with the next dots of one replica. Strong exception guarantee.
void dot_text::insert(causal_context& context, std::span<const text_run> runs, std::string_view text,
                      causal_context& seen, dot_text& delta) {
  const auto by = runs.front().first.by;
  const interval run{runs.front().first.counter, runs.back().last().counter};
  if (run.hi < run.lo)
    throw exhausted_error("text: the replica has too few dots left; write with a new replica");
  seen.insert(by, run);
  delta.add(runs, text);
  try {
    add(runs, text);
    context.insert(by, run);
  } catch (...) {
    tree().erase(by, run);
    throw;
  }
}

std::string dot_text::substr(std::size_t position, std::size_t count) const {
  std::string out;
  for_each_part(position, count,
                [&](const text_piece& piece, interval part) { out += piece.characters(part); });
  return out;
}

dot dot_text::at(std::size_t position) const {
  const auto [piece, before] = last([&](const text_extent& sum) { return sum.characters <= position; });
  return {piece->first.by, piece->first.counter + (position - before.characters)};
}

std::optional<std::pair<std::size_t, bool>> dot_text::find(dot which) const {
  const text_piece* piece = &one_;
  text_extent before;
  if (many_) {
    const auto x = many_->find(which);
    if (x == no_slot) return std::nullopt;
    piece = &(*many_)[x];
    before = many_->order().before(x);
  } else if (one_.size == 0 || which < one_.first || dot{one_.first.by, one_.last()} < which) {
    return std::nullopt;
  }
  const auto offset = piece->is_text() ? which.counter - piece->first.counter : 0;
  return std::pair(before.characters + static_cast<std::size_t>(offset), piece->is_text());
}

dot dot_text::stand_in(dot which) const {
  const slot_number own = many_ ? many_->find(which) : no_slot;
  if (own == no_slot || (*many_)[own].is_text()) return which;
  for (const auto& [by, counters] : many_->with_copies(which.by, {which.counter, which.counter})) {
    const slot_number copy = many_->find({by, counters.lo});
    if (copy == no_slot) continue;
    which = {by, counters.lo};
    if ((*many_)[copy].is_text()) break;
  }
  return which;
}

hearsay::summary dot_text::summary(replica_id by, interval within, const summary_key& key) const {
  hearsay::summary sum = 0;
  for_each_piece(by, within, [&](const text_piece& piece, interval part) {
    const auto dots = key(by.value, part.hi + 1, std::uint64_t{1}) - key(by.value, part.lo, std::uint64_t{1});
    sum += dots * (piece.is_text() ? 1 : 3);
    return true;
  });
  return sum;
}

bool dot_text::same(const leaf& a, const leaf& b) {
  return a.run == b.run && a.link == b.link &&
         a.in->for_each_piece(a.by, a.run, [&](const text_piece& mine, interval part) {
           return b.in->for_each_piece(b.by, part, [&](const text_piece& theirs, interval both) {
             return mine.is_text() == theirs.is_text() && mine.characters(both) == theirs.characters(both);
           });
         });
}

dot_text::leaf dot_text::insert(replica_id by, interval run, const leaf& from) {
  const auto renamed = [&](text_link link) {
    if (from.names != nullptr) link.parent = (*from.names)(link.parent);
    return link;
  };
  if (!empty()) tree();  // which can fail, and then there is nothing to undo
  try {
    from.in->for_each_piece(from.by, run, [&](const text_piece& piece, interval part) {
      add({by, part.lo}, part.hi - part.lo + 1, piece.characters(part), renamed(piece.link(part.lo)),
          piece.age);
      return true;
    });
  } catch (...) {
    erase(by, run, from);
    throw;
  }
  return {this, by, run, renamed(from.link)};
}

void dot_text::erase(replica_id by, interval run, const leaf&) {
  if (!many_ && one_.first.by == by && run.lo <= one_.first.counter && one_.last() <= run.hi) {
    one_ = {};
  } else {
    tree().erase(by, run);
  }
}

void dot_text::weaken(replica_id by, interval run, const leaf&, const leaf& theirs, causal_context* changes) {
  tree();  // before pieces are listed, because it splits long ones
  boost::container::small_vector<interval, 1> gone;
  theirs.in->for_each_piece(by, run, [&](const text_piece& other, interval part) {
    return for_each_piece(by, part, [&](const text_piece& own, interval both) {
      const bool known =
          own.link(both.lo) == other.link(both.lo) &&
          (!own.is_text() || !other.is_text() || own.characters(both) == other.characters(both));
      if (!known) throw_collision({by, both.lo});
      if (own.is_text() && !other.is_text()) gone.push_back(both);
      return true;
    });
  });
  for (const auto& each : gone) {
    if (changes != nullptr) changes->insert(by, each);
    tree().bury(by, each);
  }
}

std::uint64_t dot_text::measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at) {
  size.add(4);
  at.in->for_each_piece(at.by, run, [&](const text_piece& piece, interval part) {
    const auto text = piece.characters(part);
    const auto fits = first_characters(text, max_bytes - std::min(max_bytes, size.bytes()));
    size.add(fits.size());
    if (fits.size() == text.size()) return true;
    run.hi = part.lo + count_characters(fits).value();
    return false;
  });
  return run.hi;
}

}  // namespace hearsay::detail

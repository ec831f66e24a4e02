// SPDX-License-Identifier: BSL-1.0
#include "text_reversal.hpp"

#include <cstddef>

#include <hearsay/document/detail/transaction.hpp>

#include "defaults.hpp"
#include "draft.hpp"

namespace hearsay::detail::undoing {
namespace {

causal_context dots_in(const character_runs& runs) {
  causal_context all;
  for (const character_run& each : runs) all.insert(each.by, {each.first, each.last});
  return all;
}

// Removes so many characters from the front of a string, and returns them.
std::string_view take_characters(std::string_view& from, std::uint64_t count) {
  constexpr std::uint64_t unknown_size = 0;
  const std::string_view taken = from.substr(0, length_of(from, count, unknown_size));
  from.remove_prefix(taken.size());
  return taken;
}

// Also erases the copies that an undo has made of them.
void erase_characters(draft& change, const draft::target& at, dot_text& text, const causal_context& dots) {
  character_runs found;
  dots.for_each_interval([&](replica_id by, interval run) {
    text.for_each_restored(by, run, [&](const text_piece& piece, interval part) {
      found.push_back({piece.first.by, part.lo, part.hi});
    });
  });
  if (!found.empty()) change.keep(at);
  for (const character_run& each : found) {
    if (const auto place = text.find({each.by, each.first}); place && place->second)
      change.splice(at, text, place->first, static_cast<std::size_t>(each.last - each.first + 1), {});
  }
}

// Others may have typed between the tombstones, so each piece returns to its own place.
void restore_characters(draft& change, const draft::target& at, dot_text& text, const character_run& run,
                        std::string_view characters, const causal_context& stayed) {
  std::vector<interval> pieces;
  dots_in({run}).minus(stayed).for_each_interval([&](replica_id by, interval erased) {
    text.for_each_piece(by, erased,
                        [&](const text_piece&, interval part) { return pieces.push_back(part), true; });
  });
  std::uint64_t next = run.first;
  for (const interval each : pieces) {
    take_characters(characters, each.lo - next);
    next = each.hi + 1;
    change.restore(at, text, {run.by, each.lo}, take_characters(characters, next - each.lo));
  }
}

}  // namespace

character_runs runs_in(const dot_text& text, std::size_t position, std::size_t count) {
  character_runs all;
  text.for_each_part(position, count, [&](const text_piece& piece, interval part) {
    if (all.empty() || all.back().by != piece.first.by || all.back().last + 1 != part.lo)
      all.push_back({piece.first.by, part.lo, part.hi});
    all.back().last = part.hi;
  });
  return all;
}

character_runs runs_at(const document& x, slot_number text) {
  const shown_text shown(causal_access::store(x), text);
  return runs_in(*shown, 0, shown->size());
}

bool reverse_edit(document& x, replica& by, slot_number text, std::string_view old,
                  const character_runs& before, const character_runs& after) {
  const auto& more = causal_access::store(x)[text].more;
  if (!more) return false;
  const causal_context earlier = dots_in(before), later = dots_in(after), typed = later.minus(earlier);
  causal_context present;
  more->text.for_each_dot([&](replica_id writer, interval run) { present.insert(writer, run); });
  if (!typed.minus(present).empty() || !earlier.minus(later).minus(present).empty()) return false;

  document delta;
  draft change(x, by, {}, delta);
  const draft::target at = change.at(text);
  dot_text copy = more->text;
  erase_characters(change, at, copy, typed);
  for (const character_run& each : before)
    restore_characters(change, at, copy, each, take_characters(old, each.last - each.first + 1), later);
  transaction::commit(x, delta);
  return true;
}

}  // namespace hearsay::detail::undoing

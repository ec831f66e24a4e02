// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include <hearsay/laws/law.hpp>

/// Laws of `absorb`, `part` and `summary`. Each function checks one law once.
namespace hearsay::laws::checks {

/// Sizes of parts that the laws try. 0 means the smallest parts.
inline constexpr std::array<std::size_t, 4> part_bytes{1, 32, 1 << 20, 0};

/// Calls `f` for each part of `x`. `f` may change `x`. Returns false if the walk does not end, or if there
/// are very many smallest parts: a counter can have one for each unit that it has counted.
template <class T, class F>
bool walk(const T& x, std::size_t max_bytes, F&& f) {
  const std::size_t most = max_bytes == 0 ? 100 : 4096;  // more than any state of a history should have
  std::size_t count = 0;
  for (cursor at; !at.end;) {
    const auto before = at;
    f(part(x, at, max_bytes));
    if (!at.end && (at == before || ++count == most)) return false;
  }
  return true;
}

/// Returns the parts of `x`. If the walk does not end, it returns some of them. The law `parts` reports that
/// error.
template <class T>
std::vector<T> parts_of(const T& x, std::size_t max_bytes) {
  std::vector<T> all;
  if (!is_bottom(x)) walk(x, max_bytes, [&](T piece) { all.push_back(std::move(piece)); });
  return all;
}

/// `absorb` merges a delta and returns the changes.
template <absorbing T>
void absorb(trial<T>& t) {
  const T& x = t.operand("x");
  const T& d = t.operand("d");
  T absorbed = x;
  const T changes = absorbed.absorb(d);
  const T merged = joined(x, d);
  t.same("x after x.absorb(d) = x ⊔ d", absorbed, merged) &&
      t.same("x ⊔ x.absorb(d) = x ⊔ d", joined(x, changes), merged) &&
      t.below_or_equal("x.absorb(d) ⊑ d", changes, d);
}

/// `absorb` returns nothing that the state already contained.
template <absorbing T>
void minimal_changes(trial<T>& t) {
  const T& x = t.operand("x");
  const T& d = t.operand("d");
  T y = x;
  const T changes = y.absorb(d);
  if (!t.same("absorbing d again = ⊥", y.absorb(d), T{})) return;
  for (const T& piece : parts_of(changes, 1)) {
    if (joined(x, piece) != x) continue;
    t.explain("x.absorb(d) = {}", print(changes));
    t.fail("x did not contain any part of x.absorb(d)", "contained part " + print(piece), print(x));
    return;
  }
}

/// The parts join to the whole state, even if it changes during the walk.
template <divisible T>
void parts(trial<T>& t) {
  const T& x = t.operand("x");
  const T& d = t.operand("d");
  const auto max_bytes = t.choose.one_of(part_bytes);
  const auto merge_after = t.choose.below(2);
  t.explain("parts of about {} bytes; the second walk merges d into x after part {}", max_bytes,
            merge_after + 1);
  T whole;
  const bool ends = walk(x, max_bytes, [&](const T& piece) { whole.merge(piece); });
  if (!ends && max_bytes == 0) return;
  if (!ends) return void(t.fail("the walk over the parts of x ends", "it does not", print(x)));
  if (!t.same("⊔ parts of x = x", whole, x)) return;

  T changing = x;
  T walked;
  std::size_t count = 0;
  const bool still_ends = walk(changing, max_bytes, [&](const T& piece) {
    walked.merge(piece);
    if (count++ == merge_after) changing.merge(d);
  });
  if (!still_ends && max_bytes == 0) return;
  if (!still_ends)
    return void(t.fail("the walk over the parts of x ends while it changes", "it does not", print(x)));
  t.below_or_equal("x ⊑ ⊔ parts of x while it changes", x, walked) &&
      t.below_or_equal("⊔ parts of x while it changes ⊑ x ⊔ d", walked, changing);
}

/// No part is contained in the join of the others.
template <divisible T>
void redundancy(trial<T>& t) {
  const T& x = t.operand("x");
  const auto all = parts_of(x, t.choose.one_of(part_bytes));
  if (all.empty()) return;
  const auto picked = t.choose.below(all.size());
  T others;
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (i != picked) others.merge(all[i]);
  }
  if (joined(others, all[picked]) != others) return;
  t.fail("every part of x contains something that the others lack",
         fmt::format("part {} of {} = {}", picked + 1, all.size(), print(all[picked])),
         fmt::format("⊔ others = {}", print(others)));
}

/// No smallest part is the join of smaller states. The check takes the smaller states from the smallest parts
/// of all deltas, because every state is a join of deltas.
template <divisible T>
void irreducible(trial<T>& t) {
  const T& x = t.operand("x");
  const auto all = parts_of(x, 0);
  if (all.empty()) return;
  const auto picked = t.choose.below(all.size());
  const T& whole = all[picked];
  T smaller;
  for (const auto number : t.past.sendable()) {
    for (const T& piece : parts_of(t.past.operations()[number].delta, 0)) {
      if (piece != whole && joined(whole, piece) == whole) smaller.merge(piece);
    }
  }
  if (smaller != whole) return;
  t.fail("no smallest part of x is the join of smaller states",
         fmt::format("part {} of {} = {}", picked + 1, all.size(), print(whole)),
         fmt::format("⊔ smaller states = {}", print(smaller)));
}

/// The key of all summaries in the checks.
inline const summary_key& key() {
  static const summary_key secret({});
  return secret;
}

/// A summary as 32 hexadecimal digits.
inline std::string hex_of(summary sum) {
  return fmt::format("{:016x}{:016x}", static_cast<std::uint64_t>(sum >> 64),
                     static_cast<std::uint64_t>(sum));
}

/// Picks a place: the first one, or one that is likely to cut `x`, which is between the first dots of a
/// history, at the latest stamp, or in the middle of all hashes.
template <class T>
place border(trial<T>& t, const T& x) {
  using numbers = std::pair<std::uint64_t, std::uint64_t>;
  const std::array places{numbers{0, 0}, numbers{1, 2}, numbers{newest(x).value, 1},
                          numbers{std::uint64_t{1} << 63, 0}};
  const auto field = t.choose.below(place_fields<T>);
  const auto [first, second] = t.choose.one_of(places);
  t.explain("p = place {}, {}, {}", field, first, second);
  return {field, first, second};
}

/// The parts before and after a place join to the whole state, and their summaries add up.
template <summarized T>
void ranges(trial<T>& t) {
  const T& x = t.operand("x");
  const place p = border(t, x);
  const range before{{}, p}, after{p};
  if (!t.same("x before p ⊔ x from p on = x", joined(part(x, before, key()), part(x, after, key())), x))
    return;
  const auto sum = summary_of(x, before, key()) + summary_of(x, after, key()),
             whole = summary_of(x, {}, key());
  if (sum == whole) return;
  t.fail("the summaries of x before p and from p on add up to that of x", hex_of(sum), hex_of(whole));
}

/// Two states have equal summaries of a range exactly if they have equal parts there.
template <summarized T>
void summaries(trial<T>& t) {
  const T& a = t.operand("a");
  const T& b = t.operand("b");
  const range within{border(t, a)};
  const T in_a = part(a, within, key()), in_b = part(b, within, key());
  const auto sum_a = summary_of(a, within, key()), sum_b = summary_of(b, within, key());
  if ((in_a == in_b) == (sum_a == sum_b)) return;
  t.fail("a and b have equal summaries from p on exactly if they are equal there",
         fmt::format("{}, summary {}", print(in_a), hex_of(sum_a)),
         fmt::format("{}, summary {}", print(in_b), hex_of(sum_b)));
}

}  // namespace hearsay::laws::checks

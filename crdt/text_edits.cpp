// SPDX-License-Identifier: BSL-1.0
#include "text_edits.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <utility>

namespace hearsay::detail {
namespace {

// With more differing pieces, `shortest_script` gives up.
constexpr std::ptrdiff_t most_differences = 512;
constexpr std::size_t longest_word = 32;  // bytes; a longer one can be replaced in part

bool continues(std::string_view text, std::size_t at) {
  return at < text.size() && (text[at] & 0xc0) == 0x80;
}

// Without the characters that stay at both ends.
byte_edit trimmed(std::string_view old, byte_edit edit) {
  std::string_view gone = old.substr(edit.from, edit.to - edit.from), &added = edit.inserted;
  auto front = static_cast<std::size_t>(std::ranges::mismatch(gone, added).in1 - gone.begin());
  while (front != 0 && (continues(gone, front) || continues(added, front))) --front;
  gone.remove_prefix(front), added.remove_prefix(front);
  auto back = static_cast<std::size_t>(
      std::mismatch(gone.rbegin(), gone.rend(), added.rbegin(), added.rend()).first - gone.rbegin());
  while (back != 0 && continues(gone, gone.size() - back)) --back;
  return {edit.from + front, edit.to - back, added.substr(0, added.size() - back)};
}

bool is_within_word(std::string_view text, std::size_t at) {
  const auto is_letter = [&](std::size_t first) {
    while (first != 0 && continues(text, first)) --first;
    const auto byte = static_cast<unsigned char>(text[first]);
    return (byte >= '0' && byte <= '9') || ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z') ||
           (byte >= 0xc3 && byte < 0xe2);
  };
  return at != 0 && at < text.size() && (continues(text, at) || (is_letter(at - 1) && is_letter(at)));
}

// Two changes of single letters would make a word that nobody wrote, such as 250 out of 200 and 150.
byte_edit widened(std::string_view old, std::string_view fresh, byte_edit edit) {
  const auto goes_on = [&](std::size_t in_old, std::size_t in_fresh, std::size_t letters) {
    return continues(old, in_old) ||
           (letters < longest_word && (is_within_word(old, in_old) || is_within_word(fresh, in_fresh)));
  };
  std::size_t from = edit.from, to = edit.to, end = from + edit.inserted.size();
  while (goes_on(from, from, edit.from - from)) --from;
  while (goes_on(to, end, to - edit.to)) ++to, ++end;
  return {from, to, fresh.substr(from, end - from)};
}

bool only_adds_or_removes(const byte_edit& edit) { return edit.from == edit.to || edit.inserted.empty(); }

// Moves an insertion or a removal to whole words, if that gives the same text. Removing "e th" from "the
// thing" would leave "th" when somebody else removes the second word.
byte_edit aligned(std::string_view old, std::string_view fresh, byte_edit edit) {
  const std::string_view longer = edit.inserted.empty() ? old : fresh;
  const std::size_t removed = edit.to - edit.from, size = removed + edit.inserted.size();
  for (std::size_t from = edit.from; edit.from - from <= longest_word; --from) {
    if (!is_within_word(longer, from) && !is_within_word(longer, from + size))
      return {from, from + removed, fresh.substr(from, edit.inserted.size())};
    if (from == 0 || longer[from - 1] != longer[from + size - 1]) break;
  }
  return edit;
}

}  // namespace

std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> all;
  for (std::size_t from = 0, to = 1; from < text.size(); from = to++) {
    while (is_within_word(text, to)) ++to;
    all.push_back(text.substr(from, to - from));
  }
  return all;
}

// The algorithm of E. Myers, "An O(ND) Difference Algorithm and Its Variations", 1986.
std::optional<std::vector<piece_edit>> shortest_script(piece_span a, piece_span b) {
  const auto n = std::ssize(a), m = std::ssize(b);
  std::vector<std::vector<std::ptrdiff_t>> rounds;  // how far d differences lead in `a`, on each diagonal
  const auto reach = [&](std::ptrdiff_t d, std::ptrdiff_t k) {
    return rounds[static_cast<std::size_t>(d)][static_cast<std::size_t>((k + d) / 2)];
  };
  const auto inserts = [&](std::ptrdiff_t d, std::ptrdiff_t k) {
    return k == -d || (k != d && reach(d - 1, k - 1) < reach(d - 1, k + 1));
  };
  std::ptrdiff_t d = 0, k = 0;
  for (bool done = false; !done; ++d) {
    if (d > most_differences) return std::nullopt;
    rounds.emplace_back();
    for (k = -d; k <= d; k += 2) {
      std::ptrdiff_t x = d == 0 ? 0 : inserts(d, k) ? reach(d - 1, k + 1) : reach(d - 1, k - 1) + 1;
      while (x < n && x - k < m && a.begin()[x] == b.begin()[x - k]) ++x;
      rounds.back().push_back(x);
      done = x == n && x - k == m;
      if (done) break;
    }
  }
  std::vector<piece_edit> script;
  while (--d != 0) {
    const bool insertion = inserts(d, k);
    k += insertion ? 1 : -1;
    const std::ptrdiff_t x = reach(d - 1, k);
    script.push_back({static_cast<std::size_t>(x), static_cast<std::size_t>(x - k), insertion});
  }
  std::ranges::reverse(script);
  return script;
}

std::optional<std::vector<byte_edit>> shortest_edits(std::string_view old, std::string_view fresh) {
  byte_edit all = trimmed(old, {0, old.size(), fresh});
  if (old == fresh) return std::vector<byte_edit>();
  if (only_adds_or_removes(all)) return std::vector{aligned(old, fresh, all)};
  all = widened(old, fresh, all);
  const auto a = words_of(old.substr(all.from, all.to - all.from)), b = words_of(all.inserted);
  const auto script = shortest_script(a, b);
  if (!script) return std::nullopt;
  const auto in_old = [&](std::size_t x) {
    return x == a.size() ? all.to : static_cast<std::size_t>(a[x].data() - old.data());
  };
  std::vector<byte_edit> edits;
  for (const auto& [x, y, inserts] : *script) {
    const char* const first = y == b.size() ? all.inserted.data() + all.inserted.size() : b[y].data();
    if (edits.empty() || edits.back().to != in_old(x))
      edits.push_back({in_old(x), in_old(x), {first, first}});
    byte_edit& last = edits.back();
    if (inserts)
      last.inserted = {last.inserted.data(), first + b[y].size()};
    else
      last.to = in_old(x + 1);
  }
  for (byte_edit& each : edits) {
    if (const byte_edit letters = trimmed(old, each); only_adds_or_removes(letters)) each = letters;
  }
  return edits;
}

std::vector<byte_edit> word_edits(std::string_view old, std::string_view fresh) {
  if (auto found = shortest_edits(old, fresh)) return std::move(*found);
  return {widened(old, fresh, trimmed(old, {0, old.size(), fresh}))};
}

std::vector<byte_edit> text_edits(std::string_view before, std::string_view after, std::string_view now) {
  const std::vector<byte_edit> theirs = word_edits(before, now);
  std::vector<byte_edit> edits;
  auto next = theirs.begin();
  std::size_t shift = 0;  // from `before` to `now`, behind the edits before `next`; it can wrap around
  const auto pass = [&] { shift += next->inserted.size() - (next->to - next->from), ++next; };
  for (const byte_edit& mine : word_edits(before, after)) {
    if (std::ranges::find(next, theirs.end(), mine) != theirs.end()) continue;
    std::size_t at = mine.from;
    while (next != theirs.end() && next->to <= at) pass();
    // Removes the characters between their edits.
    for (; next != theirs.end() && next->from < mine.to; pass()) {
      if (at < next->from) edits.push_back({at + shift, next->from + shift, {}});
      at = next->to;
      if (at > mine.to) break;
    }
    if (at > mine.to) {  // their edit goes on, and may concern the next one, too
      edits.push_back({next->from + shift, next->from + shift, mine.inserted});
    } else {
      edits.push_back({at + shift, mine.to + shift, mine.inserted});
    }
  }
  return edits;
}

}  // namespace hearsay::detail

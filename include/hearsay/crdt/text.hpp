// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <fmt/format.h>

#include <compare>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_text.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// One of the two characters beside a position.
enum class text_side {
  left,   ///< the one before the position
  right,  ///< the one after it
};

/// A place in a text that stays with its neighbour while others edit. Cursors, selections and comments are
/// made of anchors. An anchor is an ordered value, so it can be an element, a key or a value in other types.
struct text_anchor {
  dot neighbour{};  ///< the character beside the place; a counter of 0 stands for the beginning of the text
  bool after = false;  ///< whether the place is after this character

  /// Makes anchors usable as keys. This is not their order in the text.
  friend auto operator<=>(const text_anchor&, const text_anchor&) = default;

  /// Encodes or decodes the anchor with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(neighbour), CEREAL_NVP(after));
  }
};

/// The readable part of a text. Positions count characters, which are Unicode code points. Below, n is the
/// number of runs: of characters that one writer typed without a break, and of tombstones.
class text_contents {
 public:
  /// The number of characters. O(1).
  std::size_t size() const noexcept { return store_.size(); }
  /// Whether there is no character. O(1).
  bool empty() const noexcept { return size() == 0; }
  /// The text in UTF-8. O(n) plus its length.
  std::string str() const { return substr(0); }
  /// Up to `count` characters from a position on. Throws std::out_of_range if the position is after the end.
  std::string substr(std::size_t position, std::size_t count = std::string::npos) const;

  /// Converts a position from one unit into another. Throws std::out_of_range if it is after the end or
  /// inside a character. O(log n).
  std::size_t convert(std::size_t position, text_unit from, text_unit to) const;

  /// An anchor for a position. It stays with the character on this side, so text that is inserted at the
  /// position comes after an anchor on the left. At position 0, an anchor on the left stays at the beginning.
  /// At the end, one on the right stays with the last character. Throws std::out_of_range if the position is
  /// after the end. O(log n).
  text_anchor anchor(std::size_t position, text_side side = text_side::left) const;
  /// The current position of an anchor. If its character was erased, this is the place where it was. If
  /// text_history has restored the character, the anchor is beside it again. Returns nothing if the character
  /// has not arrived yet, or was erased so long ago that its place is forgotten. O(log n), and O(n) beside
  /// tombstones.
  std::optional<std::size_t> position(const text_anchor& anchor) const;

  /// Whether the text is this string, in UTF-8.
  friend bool operator==(const text_contents& text, std::string_view string) { return text.str() == string; }

  /// Prints the text.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  detail::dot_text store_;

 private:
  std::string printed() const;
};

/// A text that many people write at once. All changes survive. Texts that are inserted concurrently at one
/// position do not interleave.
///
///     hearsay::replica alice, bob;
///     hearsay::text here, there;
///     there.merge(here.insert(alice, 0, "Helo world"));
///     here.insert(alice, 3, "l");
///     here.merge(there.replace(bob, 5, 5, "everybody"));  // here.str() == "Hello everybody"
///
/// Strings are in UTF-8. Positions count characters, which are Unicode code points (see text_unit).
///
/// Each character has a dot and a parent, one of the two characters between which it was typed (Fugue, by
/// Weidner and Kleppmann, 2023). An erased character leaves a tombstone. Nodes keep it, so that what was
/// typed beside it stays in place, unless `gossip::options::keep_removals` is set. Other programs remove it
/// with `collect` (concepts.hpp).
class text : public causal<text, text_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = text;

  /// Replaces `count` characters from a position on by a string. Returns the delta. Throws std::out_of_range
  /// if there are fewer characters, std::invalid_argument if the string is not valid UTF-8, and
  /// exhausted_error if the replica has too few counters left. Strong exception guarantee. O(log n) for each
  /// run that is erased, plus the length of the string.
  text replace(replica& by, std::size_t position, std::size_t count, std::string_view string);
  /// Inserts a string. See `replace`.
  text insert(replica& by, std::size_t position, std::string_view string) {
    return replace(by, position, 0, string);
  }
  /// Erases `count` characters from a position on. See `replace`.
  text erase(replica& by, std::size_t position, std::size_t count) {
    return replace(by, position, count, {});
  }

  /// Erases everything. Returns the delta.
  text clear(replica& by) { return erase(by, 0, size()); }

  /// Merges a delta and returns the steps from the old text to the new one, for an editor that shows the old
  /// one. Apply them one after the other. Positions are in `unit`. If it throws, a part of the delta may have
  /// been merged, as with `merge`. O(log n) for each run in the delta.
  std::vector<text_edit> apply(const text& delta, text_unit unit = text_unit::characters);
};

template <>
struct name_of<text_anchor> {
  static std::string get() { return "text_anchor"; }
};
template <>
struct name_of<text> {
  static std::string get() { return "text"; }
};

}  // namespace hearsay

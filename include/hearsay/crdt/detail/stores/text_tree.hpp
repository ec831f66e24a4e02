// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/dot.hpp>

namespace hearsay {

/// A unit in which positions in a text are counted.
enum class text_unit {
  characters,  ///< Unicode code points, the unit of all positions in this library
  utf8,        ///< bytes of UTF-8
  utf16,       ///< units of UTF-16, as in JavaScript and Java
};

/// One step from an old text to a new one.
struct text_edit {
  std::size_t position = 0;  ///< the length of the text before the change
  std::size_t removed = 0;   ///< the length of the text that is removed there
  std::string inserted{};    ///< the text that is inserted there

  /// Whether both are the same step.
  friend bool operator==(const text_edit&, const text_edit&) = default;
};

namespace detail {

/// The place of a character in a text_tree. Its writer chooses it, and it never changes.
struct text_link {
  dot parent{};       // the counter is 0 for the beginning of the text
  bool right = true;  // the side of the parent

  friend auto operator<=>(const text_link&, const text_link&) = default;
};

/// The length of a text in each unit.
struct text_extent {
  std::uint32_t characters = 0, utf8 = 0, utf16 = 0;

  std::uint32_t in(text_unit unit) const noexcept {
    if (unit == text_unit::characters) return characters;
    return unit == text_unit::utf8 ? utf8 : utf16;
  }

  friend constexpr text_extent operator+(text_extent a, text_extent b) noexcept {
    return {a.characters + b.characters, a.utf8 + b.utf8, a.utf16 + b.utf16};
  }
  friend constexpr text_extent operator-(text_extent a, text_extent b) noexcept {
    return {a.characters - b.characters, a.utf8 - b.utf8, a.utf16 - b.utf16};
  }
};

/// Whether a byte of UTF-8 is the first one of a character.
constexpr bool begins_character(char byte) noexcept {
  return (static_cast<unsigned char>(byte) & 0xC0) != 0x80;
}

/// The length in bytes of the first `count` of `size` characters in a string.
std::size_t length_of(std::string_view text, std::uint64_t count, std::uint64_t size);

/// Characters that were typed in one go, or the tombstones that they left. Their dots are consecutive, and
/// each is the right child of the one before.
struct text_piece {
  std::uint64_t last() const noexcept { return first.counter + (size - 1); }
  bool is_text() const noexcept { return !text.empty(); }
  /// The place of the character with this counter.
  text_link link(std::uint64_t counter) const noexcept {
    return counter == first.counter ? text_link{parent, right} : text_link{{first.by, counter - 1}, true};
  }
  /// Some of its characters.
  std::string_view characters(interval counters) const noexcept;
  /// The length of the text before the character with this counter.
  text_extent extent(std::uint64_t counter) const noexcept;
  text_extent extent() const noexcept { return extent(last() + 1); }

  dot first;               // the dot of the first character
  std::uint64_t size = 0;  // the number of characters or tombstones
  std::string text{};      // in UTF-8; empty for tombstones
  dot parent{};            // the place of the first character, see text_link
  bool right = true;
  // The number of calls of text_tree::collect that these tombstones have survived. After decoding it is 1.
  std::uint8_t age = 0;
  std::array<slot_number, 2> children{no_slot, no_slot};  // the last child on the left and on the right
  slot_number sibling = no_slot;                          // the next smaller one on the same side
};

/// The steps of all changes of a text_tree, in this unit.
struct text_record {
  text_unit unit;
  std::vector<text_edit> steps{};
  std::size_t inserted = 0;  // bytes
  bool complete = true;      // false if memory ran out, or if the steps got longer than the text
};

/// Characters and tombstones, in the order of the text and in dot order.
///
/// The characters form a tree, and the text is what an in-order walk visits: the left children of a
/// character, the character itself, its right children. Siblings are in dot order. New text becomes the child
/// of a neighbour, so texts that are typed concurrently at one place do not mix (Weidner and Kleppmann, "The
/// Art of the Fugue", 2023). Characters whose parent is not there are *orphans*. They are at the end of the
/// text, by their links, until the parent arrives.
///
/// Only the first character of a piece has left children, and only the last one has right children. Below, n
/// is the number of pieces.
class text_tree {
 public:
  /// The most characters and tombstones in a text.
  static constexpr std::uint64_t most_dots = std::uint64_t{1} << 60;

  text_tree();
  text_tree(const text_tree&);
  text_tree& operator=(const text_tree&) = delete;
  ~text_tree();

  /// Reserves memory for this number of pieces.
  void reserve(std::size_t pieces);
  /// Adds characters with consecutive dots, or tombstones if `text` is empty. `link` is the place of the
  /// first one, and `age` that of tombstones. O(log n). Strong exception guarantee.
  void add(dot first, std::uint64_t size, std::string_view text, const text_link& link, std::uint8_t age = 0);
  /// Turns characters of one piece into tombstones. Needs memory only to split the piece. O(log n). Strong
  /// exception guarantee.
  void bury(replica_id by, interval counters);
  /// Removes characters and tombstones. Removing what was added last needs no memory. O(log n) for each
  /// piece.
  void erase(replica_id by, interval counters);

  /// Removes the tombstones that have no children and have survived five calls. Adds their dots to `removed`.
  /// The marks of restored characters stay as long as these (see dot_text::restore). O(n log n).
  void collect(causal_context& removed, collection& how);
  /// Lowers the age of a tombstone. By default, it then survives the next call of `collect`. O(log n).
  void keep(dot which, std::uint8_t age = calls_to_stay - 2);
  /// Whether an old tombstone may be the first thing at a position. O(log n).
  bool has_old_tombstone(std::size_t position) const;

  /// The place for text that replaces `replaced` characters from a position on. It is never beside an old
  /// tombstone, because another replica may have removed that one. O(log n), and O(n) beside tombstones.
  /// Decoded tombstones count as old, because other replicas may be removing them. A text that is
  /// `standalone` assumes that only after its first `collect`.
  text_link place(std::size_t position, std::size_t replaced = 0, bool standalone = false) const;
  /// The place directly before a character or tombstone. O(log n).
  text_link place_before(dot which) const;
  /// These dots, and those of all characters that were restored in their place (see dot_text::restore).
  /// O(log n) for each piece, and O(n) between tombstones.
  std::vector<std::pair<replica_id, interval>> with_copies(replica_id by, interval counters) const;
  /// Splits a piece, so that one begins at this position. O(log n).
  void split_at(std::size_t position);

  /// The piece with a dot, or no_slot. O(log n).
  slot_number find(dot which) const;
  const text_piece& operator[](slot_number x) const noexcept { return pieces_[x]; }
  /// The pieces in the order of the text. The first one is empty.
  const order_tree<text_extent>& order() const noexcept { return order_; }
  /// The pieces in dot order. The first one is empty.
  const order_tree<weightless>& by_dot() const noexcept { return by_dot_; }
  /// The number of characters and tombstones.
  std::uint64_t dots() const noexcept { return dots_; }
  bool has_orphans() const noexcept { return !orphans_.empty(); }
  std::size_t heap() const noexcept;

  /// Records all changes of the text, until it is given null.
  void record(text_record* into) noexcept { record_ = into; }

 private:
  slot_number create(text_piece piece);
  slot_number create_marker(const text_piece& orphan, slot_number x);
  slot_number split(slot_number x, std::uint64_t counter);
  slot_number parent_for(const text_link& link);
  bool continues(slot_number a, slot_number b) const noexcept;
  void join_tombstones(slot_number a, slot_number b) noexcept;
  void remove(slot_number x);
  interval copy_of(slot_number mark) const;

  void attach(slot_number x, slot_number part, slot_number parent);
  void attach_orphan(slot_number marker, slot_number part);
  void detach(slot_number x);
  std::pair<slot_number, slot_number> range_of(slot_number x) const;
  void unlink(slot_number x) noexcept;
  slot_number larger_sibling(slot_number x) const noexcept;
  void adopt(slot_number marker);
  void drop_marker(slot_number marker) noexcept;
  slot_number marker_of(slot_number x) const;
  slot_number end_of(slot_number marker) const noexcept;
  slot_number first_below(slot_number x) const noexcept;
  slot_number last_below(slot_number x) const noexcept;
  void note(text_extent before, text_extent removed, std::string_view inserted) const noexcept;
  void note(slot_number first, slot_number last, bool appears) const noexcept;

  slot_table<text_piece> pieces_;  // slot 0 is the beginning of the text
  order_tree<text_extent> order_;
  order_tree<weightless> by_dot_;
  // A marker for each orphan: an empty piece with the same link and dot, whose child is the orphan. In the
  // text, it is before the orphan and all characters below it.
  order_tree<weightless> orphans_;
  std::uint64_t dots_ = 0;
  slot_number recent_ = 0;  // the last piece that grew
  bool collected_ = false;  // whether `collect` has made tombstones older
  bool cyclic_ = false;     // whether there can be an orphan whose parent is there
  bool detached_ = false;   // whether there are new orphans since that was looked at
  text_record* record_ = nullptr;
};

}  // namespace detail
}  // namespace hearsay

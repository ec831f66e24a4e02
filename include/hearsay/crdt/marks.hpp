// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/optional.hpp>
#include <cereal/types/string.hpp>
#include <fmt/format.h>

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// Consecutive characters of a text with one mark.
struct marked_span {
  std::size_t position = 0;  ///< of the first character
  std::size_t count = 0;     ///< the number of characters
  std::string name{};        ///< such as "bold". A character has at most one value for each name
  std::string value{};       ///< such as the address of a link
  bool grows = false;        ///< whether text that is typed at its end gets the mark, as with bold

  /// Compares the members in order.
  friend auto operator<=>(const marked_span&, const marked_span&) = default;

  /// Encodes or decodes the span with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(position), CEREAL_NVP(count), CEREAL_NVP(name), CEREAL_NVP(value), CEREAL_NVP(grows));
  }
};

namespace detail {

/// One call of `marks::add` or `marks::remove`.
struct mark_write {
  std::string name{};
  std::optional<std::string> value{};  // nothing: it hides earlier writes
  text_anchor from{};
  std::optional<text_anchor> to{};  // nothing: the end of the text
  std::uint64_t rank = 0;           // higher than that of all writes to the name that its writer saw
  mutable std::uint8_t idle = 0;    // for how many calls of `collect` on this replica it has had no effect

  bool grows() const noexcept { return !to || !to->after; }

  using own_equality = void;
  friend bool operator==(const mark_write& a, const mark_write& b) {
    return std::tie(a.name, a.value, a.from, a.to, a.rank) == std::tie(b.name, b.value, b.from, b.to, b.rank);
  }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(name), CEREAL_NVP(value), CEREAL_NVP(from), CEREAL_NVP(to), CEREAL_NVP(rank));
  }
};

/// What one call does to the writes.
struct mark_change {
  using entry = std::pair<dot, mark_write>;
  std::vector<entry> gone{}, made{};
};

/// The store of marks.
struct dot_marks : dot_values<mark_write> {
  /// Keeps the tombstones at which marks begin or end, and removes the writes that have long had no effect.
  void collect(text& in, causal_context& removed, collection& how);
  /// Makes the tombstones at which marks begin or end young again.
  void keep_ends(text& in) const;
  /// A text that does not know of its marks would forget where they are.
  template <class Never = void>
  void collect(causal_context&, collection&) {
    static_assert(
        !std::is_void_v<Never>,
        "hearsay: marks need their text: make them the field directly after it, in a record or a product");
  }
};

}  // namespace detail

class marks_contents;

namespace detail {

/// While it exists, a text knows its marks. New text usually avoids old tombstones, which other replicas may
/// be removing, and so comes after them. But it has to come before those at which marks begin or end, or it
/// would take a mark whose characters were erased. Every replica keeps these tombstones.
class marked_edit {
 public:
  marked_edit(const text& of, const marks_contents& marks) noexcept
      : text_(&of), marks_(&marks), outer_(std::exchange(this_thread_state().innermost_edit, this)) {}
  marked_edit(const marked_edit&) = delete;
  marked_edit& operator=(const marked_edit&) = delete;
  ~marked_edit() { this_thread_state().innermost_edit = outer_; }

  /// A text calls this before it inserts at a position.
  static void before_insert(text& in, std::size_t position);

 private:
  const text* text_;
  const marks_contents* marks_;
  const marked_edit* outer_;
};

}  // namespace detail

/// The readable part of marks. Below, m is the number of writes that are left.
class marks_contents {
 public:
  /// The marks of a text, by ascending position. Spans of one name do not overlap. A mark is left out while
  /// all its characters are erased, or those at its ends have not arrived. O(m log m), and O(m) calls of
  /// `text::position`.
  std::vector<marked_span> spans(const text_contents& in) const;
  /// Whether no write is left. O(1).
  bool empty() const noexcept { return store_.empty(); }

  /// Prints each write as `name=value`, or as `-name` if it removes the mark.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  friend detail::marked_edit;

  /// The writes that are left.
  detail::dot_marks store_;

 private:
  std::string printed() const;
};

/// Marks on a text: bold, links, comments. They stay with their characters while people edit.
///
///     struct article {
///       hearsay::text body;
///       hearsay::marks marks;  // directly after their text
///     };
///     hearsay::replica alice;
///     hearsay::product<article> x;
///     x.update(&article::body, [&](auto& body) { body.insert(alice, 0, "The fox"); });
///     x.update(&article::marks, [&](auto& marks) {
///       marks.add(alice, x->body, {.position = 4, .count = 3, .name = "bold", .grows = true});
///     });
///     x.update(&article::body, [&](auto& body) { body.insert(alice, 7, "es"); });
///     x->marks.spans(x->body);  // "foxes" is bold
///
/// A write covers what is between two anchors, also text that others insert there concurrently. For each
/// character and name, a write beats those that its writer saw, and all replicas choose the same one of
/// concurrent writes (Peritext, by Litt, Lim, Kleppmann and van Hardenberg, 2022). Marks that may overlap,
/// such as comments, need a name each. No mark grows at its beginning.
///
/// Mutators return the delta, call `text::position` for each write to their name, and give the strong
/// exception guarantee. They throw std::out_of_range if the text has too few characters.
class marks : public causal<marks, marks_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = marks;
  /// A record or a product passes the field before this one to `collect`, if it has this type.
  using tied_to = text;
  /// What they create while that text changes.
  using while_editing = detail::marked_edit;

  /// Gives characters of a text a mark, in place of another value of that name.
  marks add(replica& by, const text_contents& in, const marked_span& span) {
    return write(by, in, span, true);
  }
  /// Takes a mark from `count` characters. Writes that lie within them leave no trace.
  marks remove(replica& by, const text_contents& in, std::size_t position, std::size_t count,
               const std::string& name) {
    return write(by, in, {position, count, name}, false);
  }

  using causal::collect;
  /// See hearsay::collect. Has to come before each `collect` of the text.
  marks collect(text& in) {
    detail::collection by_age;
    return collect(in, by_age);
  }
  /// The same, as a node does it.
  marks collect(text& in, detail::collection& how) {
    marks delta;
    store_.collect(in, delta.context_, how);
    report_merge(*this, delta);
    return delta;
  }

 private:
  marks write(replica& by, const text_contents& in, const marked_span& span, bool adds);
};

template <>
struct name_of<marks> {
  static std::string get() { return "marks"; }
};

}  // namespace hearsay

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/function_ref.hpp>

#include "located_marks.hpp"

namespace hearsay::detail {

/// A copy of the writes of some marks, with their positions in a text. An edit looks up only the ends that it
/// touches, and shifts the others. So it costs a few instructions for each write, where `marks::spans`
/// searches the text twice.
///
/// The index notices by fingerprints if it has missed a change, and then looks everything up again.
class mark_index {
 public:
  using range = std::pair<std::size_t, std::size_t>;

  /// All positions are in this unit.
  explicit mark_index(text_unit unit) : unit_(unit) {}

  text_unit unit() const noexcept { return unit_; }

  /// Makes the index current. Without `all`, it keeps the writes that it has.
  void catch_up(const text& in, const marks* all);
  /// Calls `change()`, which changes the text and returns the steps, and returns these.
  std::vector<text_edit> follow(const text& in, function_ref<std::vector<text_edit>()> change);

  /// The parts of the marks that lie within a range, by ascending position.
  std::vector<marked_span> spans(std::size_t from, std::size_t to) const;
  /// Adds or removes a mark, and returns the delta. `made` gets what that has done.
  marks write(marks& all, replica& by, const text& in, const marked_span& span, bool adds, mark_change& made);

  /// The ranges whose marks may have changed since the last call. They need not include new characters.
  std::vector<range> take_changed() { return std::exchange(changed_, {}); }

 private:
  using fingerprint = std::pair<std::uint64_t, std::uint64_t>;
  static constexpr std::uint32_t unknown = std::numeric_limits<std::uint32_t>::max();
  // After more steps, everything is looked up again. More changed ranges become one.
  static constexpr std::size_t most_steps = 256, most_ranges = 64;

  struct place {
    std::uint32_t from = unknown, to = unknown;  // both or none are unknown
  };
  struct entry {
    dot event;
    mark_write write;
    bool loose = false;  // an end is at a tombstone, so it can move to the copy that an undo makes
  };

  std::vector<located_write> overlapping(std::size_t from, std::size_t to) const;
  void add(const text& in, dot event, const mark_write& write);
  void remove(std::size_t which);
  void locate(const text& in, std::size_t which);
  void shift(const text_edit& step, std::vector<std::size_t>& touched);
  void note_changed(std::size_t from, std::size_t to);

  text_unit unit_;
  std::vector<entry> entries_;
  std::vector<place> places_;  // of the entries. They are apart, since each edit and question reads all
  causal_context seen_;        // by the marks
  std::uint64_t next_rank_ = 0;
  fingerprint of_text_ = text().fingerprint(), of_marks_ = marks().fingerprint();
  std::vector<range> changed_;
};

}  // namespace hearsay::detail

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include <hearsay/crdt/marks.hpp>

// The rules of marks, for writes whose positions are known. `marks` finds these anew for each call, and a
// `mark_index` keeps them.
namespace hearsay::detail {

/// A write, and the characters that it covers now.
struct located_write {
  dot event;
  const mark_write* write;
  std::size_t from, to;

  bool overlaps(std::size_t first, std::size_t end) const {
    return std::max(from, first) < std::min(to, end);
  }
};

/// See `marks::spans`. The positions can be in any unit.
std::vector<marked_span> spans_of(const std::vector<located_write>& writes);

/// What it takes to add a mark, or to remove it. `earlier` needs only the writes that overlap the span, and
/// `rank` has to be higher than theirs. Throws std::out_of_range if the text has too few characters.
mark_change plan_write(const text_contents& in, const std::vector<located_write>& earlier,
                       const marked_span& span, bool adds, std::uint64_t rank);
/// The same among all marks. It raises `rank` as far as necessary.
mark_change plan_write(const text_contents& in, const marks& all, const marked_span& span, bool adds,
                       std::uint64_t rank);

/// A rank above those of the writes that were removed, too. An undo that brings one of them back then leaves
/// a later write on top.
inline std::uint64_t rank_after(const causal_context& seen) { return seen.fingerprint(); }

/// Carries out a change, and gives the new writes their dots. Returns the delta. Strong exception guarantee.
marks change_marks(marks& x, replica& by, mark_change& planned);

}  // namespace hearsay::detail

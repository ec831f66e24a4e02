// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include <hearsay/gossip/detail/ledger/set_aside.hpp>
#include <hearsay/gossip/message.hpp>

namespace hearsay::gossip {

/// The deltas that wait for their time, as far as they go into one answer about an open object. The node has
/// confirmed them, and may be lost before that time, so a copy includes them. They go in the order of their
/// numbers, and the asker repeats the last number in each further question.
///
/// > The asker has got every waiting delta up to that number, and gets no receipt that needs a later one.
class early_page {
 public:
  /// `after` is `question::early`.
  explicit early_page(std::uint64_t after) : after_(after), last_(after) {}

  /// Takes the next deltas, and subtracts their size from `room`. Returns false if no room is left. It stops
  /// for good at a delta that has another obstacle, or more than `largest` bytes.
  bool fill(const set_aside_deltas& waiting, std::size_t& room, std::size_t largest);
  /// Adds those of the waiting deltas to the receipts of the state.
  causal_context with_receipts(causal_context of_state, const set_aside_deltas& waiting) const;
  /// For `object_table::missing`. After a full page, only a later answer can tell what the copy lacks.
  std::uint64_t given() const;
  /// Puts the deltas before the other parts.
  void move_to(piece& answer);

 private:
  std::uint64_t after_, last_;
  bool is_full_ = false;
  std::vector<bytes> parts_;
};

}  // namespace hearsay::gossip

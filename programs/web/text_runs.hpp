// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include <hearsay/crdt/text.hpp>

#include "object.hpp"

namespace web {

/// The dots of the characters of a text, in its order, as runs `[writer, first counter, size]`. By them, a
/// page recognizes its characters in a later text; see runs.js.
class text_runs {
 public:
  /// Follows a text. Returns the change: `[index, number of removed runs, inserted runs]`. O(runs).
  json update(const hearsay::text& now) {
    std::vector<run> before = std::exchange(all_, {});
    hearsay::detail::causal_access::store(now).for_each_part(
        0, now.size(), [&](const auto& piece, hearsay::interval part) {
          all_.emplace_back(piece.first.by, part.lo, part.hi);
        });
    const auto head = std::ranges::mismatch(before, all_).in1 - before.begin();
    const auto tail =
        std::mismatch(before.rbegin(), before.rend() - head, all_.rbegin(), all_.rend() - head).first -
        before.rbegin();
    return {head, std::ssize(before) - head - tail, as_json({all_.begin() + head, all_.end() - tail})};
  }
  json all() const { return as_json(all_); }

  /// The dots of all characters that a text has ever had, in the same form.
  static json known_to(const hearsay::text& now) {
    std::vector<run> known;
    now.context().for_each_interval([&](hearsay::replica_id by, hearsay::interval counters) {
      known.emplace_back(by, counters.lo, counters.hi);
    });
    return as_json(known);
  }

 private:
  using run = hearsay::causal_context::run;

  static json as_json(std::span<const run> some) {
    auto made = json::array();
    for (const auto& [by, counters] : some)
      made.push_back({fmt::format("{}", by), counters.lo, counters.hi - counters.lo + 1});
    return made;
  }

  std::vector<run> all_;
};

}  // namespace web

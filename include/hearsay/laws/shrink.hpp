// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include <hearsay/laws/source.hpp>

namespace hearsay::laws {

/// The choices of one run, as a source has recorded them.
struct record {
  choices numbers;                 ///< all choices
  std::vector<std::size_t> marks;  ///< index of the first choice of each step

  /// The order of shrinking: fewer choices come first, then smaller ones.
  friend bool operator<(const record& a, const record& b) {
    return a.numbers.size() != b.numbers.size() ? a.numbers.size() < b.numbers.size() : a.numbers < b.numbers;
  }
};

/// Shrinks a failing sequence of choices without knowing their meaning. It deletes steps and other spans,
/// lowers numbers, and keeps a change if the run still fails.
class shrinker {
 public:
  /// Runs a sequence of choices. Returns the record of the run if it failed, else nothing.
  using test_function = std::function<std::optional<record>(const choices&)>;

  /// Starts from the failing run `found`. Calls `fails` at most `most_tries` times.
  shrinker(record found, std::size_t most_tries, test_function fails)
      : best_(std::move(found)), most_tries_(most_tries), fails_(std::move(fails)) {}

  /// Returns the smallest failing run that it finds. No single change makes that run smaller, unless the
  /// tries ran out.
  const record& run() {
    do {
      do {
        progress_ = false;
        delete_steps();
        delete_spans();
        lower_numbers();
        lower_alike();
      } while (progress_);
      delete_step_and_change();
      if (!progress_) lower_pairs();
    } while (progress_ && tries_ < most_tries_);
    return best_;
  }

  /// Number of runs so far.
  std::size_t tries() const { return tries_; }

 private:
  /// Runs the candidate. If it fails and its record is smaller than the best so far, that record becomes the
  /// best, and the result is true.
  bool better(const choices& candidate) {
    if (tries_ >= most_tries_) return false;
    ++tries_;
    auto result = fails_(candidate);
    if (!result || !(*result < best_)) return false;
    best_ = std::move(*result);
    return progress_ = true;
  }

  choices without(std::size_t from, std::size_t to) const {
    auto result = best_.numbers;
    const auto begin = result.begin();
    result.erase(begin + static_cast<std::ptrdiff_t>(from), begin + static_cast<std::ptrdiff_t>(to));
    return result;
  }

  // The last mark belongs to the choice "no more steps".
  std::size_t steps() const { return best_.marks.empty() ? 0 : best_.marks.size() - 1; }
  choices without_step(std::size_t step) const { return without(best_.marks[step], best_.marks[step + 1]); }

  void delete_steps() {
    for (std::size_t left = steps(); left-- > 0;) {
      if (left < steps()) better(without_step(left));
    }
  }

  void delete_spans() {
    for (std::size_t size = 8; size > 0; --size) {
      for (std::size_t from = best_.numbers.size(); from-- > 0;) {
        if (from + size <= best_.numbers.size()) better(without(from, from + size));
      }
    }
  }

  void lower_numbers() {
    for (std::size_t i = 0; i < best_.numbers.size(); ++i) {
      const auto lower = [&](std::uint64_t to) {
        auto candidate = best_.numbers;
        candidate[i] = to;
        return better(candidate);
      };
      if (best_.numbers[i] == 0 || lower(0)) continue;
      while (i < best_.numbers.size() && best_.numbers[i] > 1 && lower(best_.numbers[i] / 2)) {
      }
      for (auto less = i < best_.numbers.size() ? best_.numbers[i] / 4 : 0; less > 1; less /= 2) {
        if (i < best_.numbers.size() && best_.numbers[i] > less) lower(best_.numbers[i] - less);
      }
      while (i < best_.numbers.size() && best_.numbers[i] > 0 && lower(best_.numbers[i] - 1)) {
      }
    }
  }

  /// Lowers equal numbers together. Several steps often name the same element or replica, and the run may
  /// fail only if all of them change at once. Numbers are taken to have the same meaning if they have the
  /// same place in steps of the same kind.
  void lower_alike() {
    for (std::size_t i = 0; i < best_.numbers.size(); ++i) {
      for (const bool to_zero : {true, false}) {
        const auto value = i < best_.numbers.size() ? best_.numbers[i] : 0;
        if (value == 0) break;
        auto candidate = best_.numbers;
        for (std::size_t j = i; j < candidate.size(); ++j) {
          if (best_.numbers[j] == value && role(j) == role(i)) candidate[j] = to_zero ? 0 : value - 1;
        }
        better(candidate);
      }
    }
  }

  /// The kind of the step that a choice belongs to, and the place of the choice in it.
  std::pair<std::uint64_t, std::size_t> role(std::size_t i) const {
    const auto after = std::ranges::upper_bound(best_.marks, i);
    if (after == best_.marks.begin()) return {0, 0};
    const auto begin = *std::prev(after);
    return {best_.numbers[begin], i - begin};
  }

  /// Deletes a step and changes one other number, because another step can often have the same effect.
  void delete_step_and_change() {
    for (std::size_t step = steps(); step-- > 0;) {
      bool gone = false;
      const auto rest = without_step(step);
      for (std::size_t i = 0; i < rest.size() && !gone; ++i) {
        for (std::uint64_t value = 0; value < 8 && !gone; ++value) {
          auto candidate = rest;
          if (std::exchange(candidate[i], value) != value) gone = better(candidate);
        }
      }
      if (gone) step = steps();
    }
  }

  void lower_pairs() {
    for (std::size_t i = 0; i < best_.numbers.size(); ++i) {
      for (std::size_t j = i + 1; j < best_.numbers.size() && best_.numbers[i] != 0; ++j) {
        if (best_.numbers[j] == 0) continue;
        auto candidate = best_.numbers;
        --candidate[i];
        --candidate[j];
        better(candidate);
      }
    }
  }

  record best_;
  std::size_t most_tries_, tries_ = 0;
  test_function fails_;
  bool progress_ = false;
};

}  // namespace hearsay::laws

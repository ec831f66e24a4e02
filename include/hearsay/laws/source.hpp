// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/laws/detail/timeline.hpp>

namespace hearsay::laws {

/// The decisions that determine one history, in the order in which they were drawn. The same numbers
/// reproduce the history. Missing numbers count as 0.
using choices = std::vector<std::uint64_t>;

/// Prints choices as "3.0.1.4".
inline std::string to_string(const choices& numbers) { return fmt::format("{}", fmt::join(numbers, ".")); }

/// Reads what `to_string` prints. Throws std::invalid_argument for anything else.
inline choices parse_choices(std::string_view text) {
  choices numbers;
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at != end) {
    const auto [after, error] = std::from_chars(at, end, numbers.emplace_back());
    const bool more = after != end && *after == '.' && after + 1 != end;
    if (error != std::errc{} || (after != end && !more)) {
      throw std::invalid_argument(fmt::format("\"{}\" is not a sequence of numbers like 3.0.1.4", text));
    }
    at = more ? after + 1 : after;
  }
  return numbers;
}

template <class T>
struct alphabet;

/// Makes a random source repeat itself, so that a run makes nearly the same mutation again and again.
struct skew {
  /// What a repeated choice among many, such as a position, returns.
  enum spot : std::uint8_t { same_fraction, middle, first, last };

  std::uint64_t seed = 0;           ///< of the repeated choices
  std::uint64_t varying = 0;        ///< bit i: choice i is new each time
  bool same_items = false;          ///< the choices of `source::item` are repeated, too
  spot among_many = same_fraction;  ///< for bounds above 16
};

/// Draws bounded numbers and records them.
///
/// All decisions of a history come from one source, so one generator serves every kind of search:
/// - `random(seed)` draws pseudo-random numbers.
/// - `replay(choices)` returns a recorded sequence, then zeros.
/// - `replay({})`, with `next()` after each run, goes through all possible sequences like an odometer (the
///   idea of TigerBeetle's exhaustigen).
/// - `bytes(data)` reads the input of a coverage-guided fuzzer such as libFuzzer, then returns zeros.
///
/// A smaller number should mean something simpler, and 0 the simplest choice or "no more", because shrinking
/// deletes and lowers numbers (MacIver and Donaldson, "Test-Case Reduction via Test-Case Generation", ECOOP
/// 2020).
class source {
 public:
  /// A source of pseudo-random numbers. The same seed gives the same numbers.
  static source random(std::uint64_t seed) {
    source result;
    result.tail_ = tail::random;
    result.seed_ = seed;
    return result;
  }
  /// A source that returns the numbers of `script`, then zeros.
  static source replay(choices script) {
    source result;
    result.script_ = std::move(script);
    return result;
  }
  /// A source that computes its numbers from `data`, then returns zeros. The bytes must outlive the source.
  static source bytes(std::span<const std::byte> data) {
    source result;
    result.tail_ = tail::bytes;
    result.data_ = data;
    return result;
  }

  /// Draws a number from 0 to bound − 1. Throws std::invalid_argument if bound is 0. O(1).
  std::uint64_t below(std::uint64_t bound) {
    if (bound == 0)
      throw std::invalid_argument("hearsay::laws::source::below: the bound is 0; it must be at least 1");
    return record(scripted() ? (std::min)(script_[made_.size()], bound - 1) : draw(bound), bound);
  }
  /// The same for a size, on machines where that is another type.
  template <std::same_as<std::size_t> Size>
  Size below(Size bound) {
    return static_cast<Size>(below(std::uint64_t{bound}));
  }

  /// Draws true or false.
  bool flip() { return below(2) != 0; }

  /// Draws an index into `weights`. Random choices come up in proportion to the weights. Other sources ignore
  /// them. Throws std::invalid_argument if `weights` is empty. A random choice among several weights also
  /// throws it if all are 0.
  std::size_t weighted(std::span<const std::uint64_t> weights) {
    if (scripted() || tail_ != tail::random || weights.size() < 2) return below(weights.size());
    std::uint64_t total = 0;
    for (const auto weight : weights) total += weight;
    if (total == 0)
      throw std::invalid_argument("hearsay::laws::source::weighted: all weights are 0; one must be larger");
    auto ticket = draw(total, false);
    std::size_t index = 0;
    while (ticket >= weights[index]) ticket -= weights[index++];
    return static_cast<std::size_t>(record(index, weights.size()));
  }

  /// Draws a value from a small alphabet (see `alphabet`), so that different replicas often pick the same
  /// one.
  template <class T>
  T item() {
    const bool outer = std::exchange(in_item_, true);
    T drawn = alphabet<T>::draw(*this);
    in_item_ = outer;
    return drawn;
  }

  /// Draws an element of `range`, as in `one_of(std::array{1, 2, 3})` or
  /// `one_of(std::string_view("abc"))`.
  template <class Range>
  auto one_of(const Range& range) {
    return *std::next(std::begin(range), static_cast<std::ptrdiff_t>(below(std::size(range))));
  }

  /// The size of a simple alphabet, such as that of integers. `options::elements` sets it.
  std::uint64_t elements() const { return elements_; }
  /// Sets the size; 0 counts as 1.
  void elements(std::uint64_t count) { elements_ = std::max<std::uint64_t>(count, 1); }

  /// Describes the current step for the report, as in `note("add({})", item)`. Does nothing unless the source
  /// is verbose.
  /// Takes a format string, so that only a report pays for the text.
  template <class... Args>
  void note(fmt::format_string<Args...> text, Args&&... args) {
    if (verbose_) fmt::format_to(std::back_inserter(notes_), text, std::forward<Args>(args)...);
  }
  /// Whether the source collects descriptions for a report.
  bool verbose() const { return verbose_; }
  /// Turns descriptions on or off.
  void verbose(bool on) { verbose_ = on; }
  /// Returns the notes since the last call.
  std::string take_notes() { return std::exchange(notes_, {}); }

  /// @name For engines that run a generator many times
  /// @{

  /// All choices since the start of the run.
  const choices& made() const { return made_; }
  /// Indices into `made()` at which the steps of the run begin. Shrinking first tries to delete whole steps.
  const std::vector<std::size_t>& marks() const { return marks_; }
  /// Marks the beginning of a step.
  void mark() { marks_.push_back(made_.size()); }

  /// Drops all but the first `size` choices. `rewind(0)` starts a new run. The run repeats the script, but
  /// random numbers and fuzzer bytes go on from where they were.
  void rewind(std::size_t size) {
    made_.resize((std::min)(made_.size(), size));
    bounds_.resize(made_.size());
    while (!marks_.empty() && marks_.back() > size) marks_.pop_back();
    if (size == 0) marks_.clear();
  }

  /// Rewinds to the first `from` choices and selects the next sequence that begins with them. After the last
  /// one it returns false, and the script ends there. The generator must be deterministic: the same choices
  /// must lead to the same next choice.
  bool next(std::size_t from = 0) {
    std::size_t size = made_.size();
    while (size > from && made_[size - 1] + 1 >= bounds_[size - 1]) --size;
    const bool found = size > from;
    script_.assign(made_.begin(), made_.begin() + static_cast<std::ptrdiff_t>(found ? size : from));
    if (found) ++script_.back();
    rewind(from);
    return found;
  }

  /// Drops the rest of the script that the run has not reached.
  void cut() { script_.resize((std::min)(script_.size(), made_.size())); }

  /// Selects what follows the end of the script: random numbers or zeros.
  void random_tail(bool on) { tail_ = on ? tail::random : tail::zeros; }

  /// True for the first 200 calls. A long run leaves out its slow mutations after that.
  bool afford() { return ++afforded_ <= 200; }

  /// Skews the random choices from now on.
  void skewed(const skew& by) { skew_ = by; }

  /// The time of the histories and runs that this source decides. None passes unless it gets a span.
  detail::timeline& time() { return time_; }

  /// Starts a run with another script. Reuses the memory of the source.
  void restart(std::span<const std::uint64_t> script) {
    script_.assign(script.begin(), script.end());
    rewind(0);
  }
  /// @}

 private:
  enum class tail { zeros, random, bytes };

  bool scripted() const { return made_.size() < script_.size(); }

  std::uint64_t record(std::uint64_t value, std::uint64_t bound) {
    made_.push_back(value);
    bounds_.push_back(bound);
    return value;
  }

  std::uint64_t draw(std::uint64_t bound, bool may_be_position = true) {
    if (bound == 1 || tail_ == tail::zeros) return 0;
    if (tail_ == tail::random) {
      const bool repeats =
          skew_ && (skew_->varying >> made_.size() % 64 & 1) == 0 && (!in_item_ || skew_->same_items);
      if (repeats && may_be_position && bound > 16 && skew_->among_many != skew::same_fraction)
        return skew_->among_many == skew::middle ? bound / 2
               : skew_->among_many == skew::last ? bound - 1
                                                 : 0;
      const auto number = splitmix(repeats ? (skew_->seed << 8 | made_.size())* golden : seed_ += golden);
      return bound <= 0xffff'ffff ? ((number >> 32) * bound) >> 32 : number % bound;
    }
    std::uint64_t number = 0;
    for (std::uint64_t rest = bound - 1; rest != 0; rest >>= 8) {
      number = number << 8 | (data_.empty() ? 0 : std::to_integer<std::uint64_t>(data_.front()));
      if (!data_.empty()) data_ = data_.subspan(1);
    }
    return number % bound;
  }

  // Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators, OOPSLA 2014.
  static constexpr std::uint64_t golden = 0x9e37'79b9'7f4a'7c15;
  static std::uint64_t splitmix(std::uint64_t z) {
    z = (z ^ (z >> 30)) * 0xbf58'476d'1ce4'e5b9;
    z = (z ^ (z >> 27)) * 0x94d0'49bb'1331'11eb;
    return z ^ (z >> 31);
  }

  choices made_, bounds_, script_;
  std::vector<std::size_t> marks_;
  std::span<const std::byte> data_;
  std::uint64_t seed_ = 0, elements_ = 3, afforded_ = 0;
  tail tail_ = tail::zeros;
  std::optional<skew> skew_;
  detail::timeline time_;
  bool verbose_ = false, in_item_ = false;
  std::string notes_;
};

}  // namespace hearsay::laws

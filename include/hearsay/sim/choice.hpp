// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <random>
#include <string>

#include <hearsay/crdt/deadline.hpp>

namespace hearsay::sim {

/// The random arguments for the changes of one update. See `oracle::add`.
///
/// Draw one value in each statement. Compilers evaluate the arguments of a call in different orders, so
/// `map.put(me, draw.key(), draw.text())` gives another storm with GCC than with Clang.
class choice {
 public:
  /// Keys are below `keys`, and a text has at most `text_bytes`. Neither may be 0.
  choice(std::uint64_t seed, std::uint64_t keys, std::size_t text_bytes, deadline until)
      : random_(seed), keys_(keys), text_bytes_(text_bytes), until_(until) {}

  /// A number from 0 to `n - 1`. `n` must not be 0.
  std::uint64_t below(std::uint64_t n) { return random_() % n; }
  /// The same for a size, on machines where that is another type.
  template <std::same_as<std::size_t> Size>
  Size below(Size n) {
    return static_cast<Size>(below(std::uint64_t{n}));
  }
  /// True in one of `n` calls, on average.
  bool one_in(std::uint64_t n) { return below(n) == 0; }
  /// A number to use as a key. The seed decides whether there are few keys or many.
  std::uint64_t key() { return below(keys_); }
  /// A string of letters that is not empty and fits into a frame.
  std::string text() {
    const std::size_t length = 1 + below(text_bytes_);
    return std::string(length, static_cast<char>('a' + below(26)));
  }
  /// The deadline for the entries of this update, which can be never. The oracle checks that no new entry
  /// gets a later deadline.
  deadline until() {
    asked_until_ = true;
    return until_;
  }
  /// Whether `until` was called.
  bool asked_until() const noexcept { return asked_until_; }

 private:
  std::mt19937_64 random_;
  std::uint64_t keys_;
  std::size_t text_bytes_;
  deadline until_;
  bool asked_until_ = false;
};

}  // namespace hearsay::sim

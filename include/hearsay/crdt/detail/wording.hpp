// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <exception>
#include <string>
#include <utility>

namespace hearsay::detail {

/// A message, or a part of one, for the users of each interface. They know an option by different names.
struct wording {
  wording(const char* for_all) : wording(std::string(for_all)) {}
  wording(const std::string& for_all) : wording(for_all, for_all, for_all) {}
  wording(std::string in_cpp, std::string in_c, std::string in_programs)
      : cpp(std::move(in_cpp)), c(std::move(in_c)), programs(std::move(in_programs)) {}

  friend wording operator+(const wording& left, const wording& right) {
    return {left.cpp + right.cpp, left.c + right.c, left.programs + right.programs};
  }

  std::string cpp, c, programs;
};

/// A part of a message about an option that only C++ has.
inline wording only_in_cpp(std::string text) { return {std::move(text), "", ""}; }

/// An `Error` that has its message in all wordings. `what` returns the one for C++.
template <class Error>
struct worded : Error, wording {
  /// The constructor of `Error` receives `first` in front of the message.
  explicit worded(const wording& message, const auto&... first)
      : Error(first..., message.cpp), wording(message) {}
};

/// The message of any exception in one wording. Allocates nothing.
inline const char* message_for(std::string wording::*users, const std::exception& error) noexcept {
  const auto* const all = dynamic_cast<const wording*>(&error);
  return all != nullptr ? (all->*users).c_str() : error.what();
}

}  // namespace hearsay::detail

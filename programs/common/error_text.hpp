// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <exception>

#include <hearsay/crdt/detail/wording.hpp>

namespace program {

/// The message of an exception, with the names that options have on the command line.
inline const char* error_text(const std::exception& error) noexcept {
  return hearsay::detail::message_for(&hearsay::detail::wording::programs, error);
}

}  // namespace program

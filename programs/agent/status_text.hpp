// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <stdexcept>
#include <string>

#include "client.hpp"

namespace program {

/// Prints the JSON of a status: as it is, or for people. Throws `has_problems` afterwards if there are any.
void print_status(const std::string& status, bool all, bool json);

/// The status that was printed has problems.
struct has_problems : std::exception {};

/// Prints the status every second until a signal ends the process. On a terminal, each replaces the last one.
[[noreturn]] void watch_status(const client_options& options, const request& wanted);

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <CLI/CLI.hpp>

#include <vector>

#include "protocol.hpp"

namespace program {

/// Adds the commands that write to documents and trees, and returns them. Each turns its arguments into the
/// request `apply`, and throws `std::invalid_argument` with the line and the column of a mistake in its JSON.
std::vector<CLI::App*> add_json_commands(CLI::App& app, request& wanted);

}  // namespace program

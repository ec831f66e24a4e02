// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "client.hpp"
#include "protocol.hpp"

namespace program {

/// Runs a command of `hearsay files`, and prints its result. This process reads and writes the local file, so
/// that the rights of its user count. Shows a progress bar if standard error is a terminal. Throws like
/// `client::finish`.
void run_file_command(const client_options& options, request wanted);

}  // namespace program

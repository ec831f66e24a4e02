// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include "client.hpp"
#include "protocol.hpp"

namespace program {

/// Runs `export`, `import` or `restore` on a connection of its own. This process reads and writes the file,
/// so that the rights of its user count. Shows a progress bar if standard error is a terminal. Returns a
/// reply for `print_backup`, and throws like `client::finish`.
reply run_backup_command(const client_options& options, const request& wanted);

/// Prints the outcome of such a command. Throws `command_failed` if it has flaws.
void print_backup(const request& wanted, const reply& answer, bool json);

/// Lists the objects of a backup, and checks all of it. Throws `command_failed` if it has flaws.
void verify_backup(const std::string& file, bool json);

}  // namespace program

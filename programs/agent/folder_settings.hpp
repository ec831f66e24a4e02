// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>

#include "transport/settings/node_settings.hpp"

/// With `--shared-dir`, the program may become the keeper of a folder. These functions keep it from harming
/// the other processes there. They throw `std::runtime_error`.
namespace program {

/// Refuses a folder without data, and one without the options of a keeper. A command that `fills` a folder
/// accepts an empty one.
void require_folder(const std::filesystem::path& folder, bool fills);
/// Completes the settings of a command with those of the last keeper, and then with the environment.
void complete_from_folder(hearsay::settings::node_settings& settings);
/// Refuses a secret for a folder whose processes have none, and the other way round.
void require_fitting_secret(const hearsay::node_options& options);

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <string_view>

namespace program {

enum class log_format : std::uint8_t { plain, timed, json };
enum class log_level : std::uint8_t { info, warning, error };

/// Writes a line to standard error. The caller has escaped it. Any thread may call.
void write_log(log_format format, log_level level, std::string_view line);

}  // namespace program

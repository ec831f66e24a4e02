// SPDX-License-Identifier: BSL-1.0
#include "agent_log.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <array>
#include <chrono>
#include <cstdio>
#include <string>

namespace program {

void write_log(log_format format, log_level level, std::string_view line) {
  static constexpr std::array levels{"info", "warning", "error"};
  const char* const name = levels.at(static_cast<std::size_t>(level));
  const auto now = std::chrono::system_clock::now();
  const std::string time =
      fmt::format("{:%FT%T}.{:03}Z", fmt::gmtime(std::chrono::system_clock::to_time_t(now)),
                  now.time_since_epoch() / std::chrono::milliseconds(1) % 1000);
  using json = nlohmann::ordered_json;
  std::string text = format == log_format::plain ? fmt::format("hearsay: {}", line)
                     : format == log_format::timed
                         ? fmt::format("{} {:7} {}", time, name, line)
                         : json{{"time", time}, {"level", name}, {"message", line}}.dump(
                               -1, ' ', false, json::error_handler_t::replace);
  text += '\n';
  std::fwrite(text.data(), 1, text.size(), stderr);  // a log that fails has nowhere to say so
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#include "last_port.hpp"

#include <cstdint>
#include <filesystem>
#include <sstream>
#include <stdexcept>
#include <string>

#include "transport/system/locked_file.hpp"

namespace program {
namespace {

using hearsay::transport::locked_file;

bool is_named_by_chance(const hearsay::node_options& options) {
  return options.name.empty() && !options.data_dir.empty() && !options.server && options.advertise.empty() &&
         options.listen.starts_with("tcp:") && options.listen.ends_with(":*");
}

std::filesystem::path port_file(const hearsay::node_options& options) {
  return std::filesystem::path(options.data_dir) / "port";
}

}  // namespace

hearsay::node start_at_last_port(const hearsay::node_options& options) {
  try {
    std::uint16_t port = 0;
    if (is_named_by_chance(options) && std::istringstream(locked_file::text_of(port_file(options))) >> port) {
      hearsay::node_options resumed = options;
      resumed.listen.replace(resumed.listen.size() - 1, 1, std::to_string(port));
      return hearsay::node(resumed);
    }
  } catch (const std::runtime_error&) {  // the port is taken; the next attempt reports any other cause
  }
  return hearsay::node(options);
}

void save_port(const hearsay::node_options& options, const hearsay::node& running) try {
  if (!is_named_by_chance(options)) return;
  const std::string endpoint = running.endpoint();
  if (const auto file = locked_file::try_lock(port_file(options)))
    file->write(endpoint.substr(endpoint.rfind(':') + 1) + '\n');
} catch (const std::filesystem::filesystem_error&) {  // a full disk must not keep the agent from starting
}

}  // namespace program

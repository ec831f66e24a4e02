// SPDX-License-Identifier: BSL-1.0
#include "last_port.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <stdexcept>
#include <string>
#include <string_view>

#include "transport/settings/default_port.hpp"

namespace program {
namespace {

constexpr std::string_view scheme = "tcp://";

bool is_named_by_chance(const hearsay::node_options& options) {
  return options.name.empty() && !options.data_dir.empty() && !options.server && options.advertise.empty() &&
         options.listen.starts_with(scheme) && options.listen.ends_with(":*");
}

std::filesystem::path port_file(const hearsay::node_options& options) {
  return std::filesystem::path(options.data_dir) / "port";
}

// Returns 0 if the text is no port.
std::uint16_t port_in(std::string_view text) {
  std::uint16_t port = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
  return error == std::errc() && end == text.data() + text.size() ? port : 0;
}

std::uint16_t last_port(const hearsay::node_options& options) {
  constexpr int longest = 8;
  std::string word;
  if (is_named_by_chance(options)) std::ifstream(port_file(options)) >> std::setw(longest) >> word;
  return port_in(word);
}

}  // namespace

hearsay::node start_at_last_port(const hearsay::node_options& options) {
  // A start that fails uses up the permission for `keep_writer`, so look at the port first.
  if (const std::uint16_t port = last_port(options); port != 0 && !hearsay::settings::has_listener(port)) {
    hearsay::node_options resumed = options;
    resumed.listen.replace(resumed.listen.size() - 1, 1, std::to_string(port));
    try {
      return hearsay::node(resumed);
    } catch (const std::runtime_error&) {  // the next attempt reports any cause but the port
    }
  }
  return hearsay::node(options);
}

void save_port(const hearsay::node_options& options, const hearsay::node& running, log_format format) {
  const std::string& endpoint = running.endpoint();
  if (!is_named_by_chance(options) || !endpoint.starts_with(scheme)) return;
  const std::string address = endpoint.substr(0, endpoint.find('/', scheme.size()));  // a key may follow
  const std::uint16_t port = port_in(address.substr(address.rfind(':') + 1));
  const std::uint16_t last = last_port(options);
  if (last != 0 && last != port) {
    write_log(
        format, log_level::warning,
        fmt::format("the port {} of the last run is taken, so this agent has a new name. Remove the old "
                    "one with 'hearsay forget', and pass --name to keep a name",
                    last));
  }
  // A full disk must not keep the agent from starting, so a failure is ignored.
  if (port != last) std::ofstream(port_file(options)) << port << '\n';
}

}  // namespace program

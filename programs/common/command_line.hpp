// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

#include "transport/settings/node_settings.hpp"

namespace program {

/// Adds the options of a node to a command. If the command has an option `--name` already, the name of the
/// node is `--node-name` only.
inline void add_node_options(CLI::App& command, hearsay::settings::node_settings& given) {
  using takes = hearsay::settings::node_settings::option::takes;
  for (const hearsay::settings::node_settings::option& each : hearsay::settings::node_settings::options()) {
    const std::string name(each.name), help(each.help);
    std::string flags = "--" + name;
    if (!given.has(each)) continue;
    if (name == "keys" && given.keys_optional) continue;  // all commands of the agent have it
    if (name == "seed") flags += ",--seeds";
    if (name == "name")
      flags = command.get_option_no_throw("--name") != nullptr ? "--node-name" : "--name,--node-name";
    const auto set = [&given, name](const std::string& value) { given.set(name, value); };
    if (each.values == takes::flag) {
      command.add_flag_function(
          flags, [set](std::int64_t count) { set(count > 0 ? "yes" : "no"); }, help);
    } else if (!each.repeats()) {
      command.add_option_function<std::string>(flags, set, help);
    } else {
      const auto set_all = [set](const std::vector<std::string>& values) {
        for (const std::string& value : values) set(value);
      };
      command.add_option_function<std::vector<std::string>>(flags, set_all, help)->take_all();
    }
  }
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

#include "agent.hpp"
#include "client.hpp"
#include "protocol.hpp"

namespace program {

/// What the command line, or a line of a batch, asks for.
struct arguments {
  client_options client;
  request wanted;
  agent_options agent;
  std::vector<std::string> tags;
  double seconds = 10;
  bool watches = false;
  enum { command, batch, agent_itself, create_keys, create_secret, join, verify } mode = command;
};

/// Defines all options and commands of the program.
void add_program(CLI::App& app, arguments& given);
/// Defines the commands that a batch can have.
void add_commands(CLI::App& app, arguments& given);

}  // namespace program

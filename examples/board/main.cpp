// SPDX-License-Identifier: BSL-1.0
//
// A board of notes that several people edit at once, each at their own node. README.md explains how it works.
#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <exception>
#include <string>

#include "backend.hpp"
#include "common/error_text.hpp"
#include "page_files.hpp"
#include "web/command_line.hpp"

namespace {

struct arguments {
  hearsay::settings::node_settings settings;
  board::backend_options backend;
  web::server_options server{.address = "127.0.0.1", .port = 0};
  std::string device;
  long keep_minutes = 30 * 24 * 60;
};

void add_options(CLI::App& app, arguments& given) {
  app.add_option("--name", given.backend.name, "Name of people who have not entered one")
      ->capture_default_str();
  web::add_options(app, given.settings, given.server);
  app.add_option("--device", given.device,
                 "Name of this computer, as others see it; by default \"NAME's computer\"");
  app.add_option("--columns", given.backend.columns, "Columns to create if the board has none");
  app.add_option("--keep-removed", given.keep_minutes, "Minutes until deleted notes and columns are purged")
      ->check(CLI::Range(1, 60 * 24 * 365))
      ->capture_default_str();
}

int run(arguments& given) {
  const board::limits most;
  for (const auto* each : {&given.backend.name, &given.device}) {
    if ((each->empty() && each != &given.device) || each->size() > 100)
      throw std::invalid_argument("--name and --device must have 1 to 100 bytes");
  }
  if (given.device.empty()) given.device = given.backend.name + "'s computer";
  if (given.backend.columns.size() > most.columns_at_start)
    throw std::invalid_argument(fmt::format("--columns takes at most {} names", most.columns_at_start));
  for (const auto& each : given.backend.columns) {
    if (each.empty() || each.size() > most.name_bytes)
      throw std::invalid_argument(
          fmt::format("a name in --columns must have 1 to {} bytes", most.name_bytes));
  }
  given.backend.keep_removed = std::chrono::minutes(given.keep_minutes);
  given.settings.read_environment();
  given.settings.complete();
  given.backend.node = given.settings.node;
  given.backend.node.gossip.members->tags["name"] = given.device;

  board::backend backend(given.backend);
  const auto keys = given.settings.keep_keys(backend.node());
  web::server server(backend.pages(), given.server);
  for (const auto& each : page_files) server.add(each);
  server.add("/board", "application/json", [&] { return backend.text(); });
  server.add("/state", "application/octet-stream", [&] { return backend.encoded(); });
  server.add("/stats", "application/json", [&] { return backend.stats(); });
  web::serve(server, backend.node().endpoint());
  backend.close();
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  program::end_on_signals();
  CLI::App app("A board of notes, edited by several people at once, each at their own node");
  arguments given;
  add_options(app, given);
  try {
    CLI11_PARSE(app, argc, argv);
    return run(given);
  } catch (const std::exception& error) {
    fmt::print(stderr, "board: {}\n", program::error_text(error));
    return 1;
  }
}

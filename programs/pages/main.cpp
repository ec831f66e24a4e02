// SPDX-License-Identifier: BSL-1.0
//
// hearsay-pages: a node that serves a folder, and shares texts, counters and maps with its pages. See
// web/README.md.
#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include <hearsay/version.hpp>

#include "web/command_line.hpp"

namespace {

struct arguments {
  std::string folder;
  std::vector<std::string> texts, counters, maps;
  program::node_settings settings;
  web::pages_options pages;
  web::server_options server;
};

void check(const arguments& given) {
  if (!std::filesystem::exists(given.folder + "/index.html"))
    throw std::invalid_argument(
        fmt::format("'{}' has no index.html: name the folder of your page", given.folder));
  const program::node_settings& node = given.settings;
  for (const std::string& hidden : {node.node.data_dir, node.keys, node.secret_file}) {
    if (!hidden.empty() &&
        *std::filesystem::relative(std::filesystem::absolute(hidden), given.folder).begin() != "..")
      throw std::invalid_argument(
          fmt::format("pages could read '{}': choose a place outside of '{}' for the data, keys and secret",
                      hidden, given.folder));
  }
  std::set<std::string> names;
  for (const auto& some : {given.texts, given.counters, given.maps}) {
    for (const std::string& name : some) {
      if (!names.insert(name).second)
        throw std::invalid_argument(fmt::format("'{}' is shared twice: give each object its own name", name));
    }
  }
}

void run(arguments& given) {
  given.settings.read_environment();
  check(given);
  given.settings.complete();
  given.pages.save = !given.settings.node.data_dir.empty();
  hearsay::node node(given.settings.node);
  const auto keys = given.settings.keep_keys(node);
  web::pages pages(node, given.pages);
  for (const auto& name : given.texts) pages.share(name, node.open<web::document>(name));
  for (const auto& name : given.counters) pages.share(name, node.open<hearsay::pn_counter>(name));
  for (const auto& name : given.maps)
    pages.share(name, node.open<hearsay::lww_map<std::string, std::string>>(name));
  if (!given.pages.save && !given.settings.node.seeds.empty()) node.catch_up(std::chrono::seconds(3));

  web::server server(pages, given.server);
  server.add_folder(given.folder);
  web::serve(server, node.endpoint());
}

}  // namespace

int main(int argc, char** argv) try {
  program::end_on_signals();
  CLI::App app("Serves a folder, and lets its pages edit what this node shares with others", "hearsay-pages");
  app.set_version_flag("--version", fmt::format("hearsay-pages {}.{}.{}", HEARSAY_VERSION_MAJOR,
                                                HEARSAY_VERSION_MINOR, HEARSAY_VERSION_PATCH));
  arguments given;
  app.add_option("folder", given.folder, "Folder with index.html. Pages can read all its files")->required();
  app.add_option("--text", given.texts, "Shares a text with its marks; may be repeated")
      ->allow_extra_args(false);
  app.add_option("--counter", given.counters, "The same for a counter")->allow_extra_args(false);
  app.add_option("--map", given.maps, "The same for a map of strings")->allow_extra_args(false);
  app.add_option("--name", given.pages.name, "Name of people who have not entered one")
      ->capture_default_str();
  web::add_options(app, given.settings, given.server);
  CLI11_PARSE(app, argc, argv);
  run(given);
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "hearsay-pages: %s\n", program::with_option_names(error.what()).c_str());
  return 1;
}

// SPDX-License-Identifier: BSL-1.0
//
// hearsay-pages: a node that serves a folder, and shares objects with its pages. See
// docs/operating/pages.md.
#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/version.hpp>

#include "common/error_text.hpp"
#include "web/command_line.hpp"

namespace {

struct arguments {
  std::string folder;
  std::map<hearsay::kind, std::vector<std::string>> named;
  bool opens = false;
  std::size_t documents = 10'000;
  std::string auth;
  hearsay::settings::node_settings settings;
  web::pages_options pages;
  web::server_options server;
};

void check(const arguments& given) {
  if (!std::filesystem::exists(given.folder + "/index.html"))
    throw std::invalid_argument(
        fmt::format("'{}' has no index.html: name the folder of your page", given.folder));
  const hearsay::settings::node_settings& node = given.settings;
  for (const std::string& hidden : {node.node.data_dir, node.keys, node.secret_file}) {
    if (!hidden.empty() &&
        *std::filesystem::relative(std::filesystem::absolute(hidden), given.folder).begin() != "..")
      throw std::invalid_argument(
          fmt::format("pages could read '{}': choose a place outside of '{}' for the data, keys and secret",
                      hidden, given.folder));
  }
  std::set<std::string> names;
  for (const auto& [kind, some] : given.named) {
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
  given.pages.documents = given.opens ? given.documents : 0;
  const auto check_access = given.auth.empty() ? web::access_check() : web::ask_application(given.auth);
  hearsay::node node(hearsay::merge_all_kinds(given.settings.node));
  const auto keys = given.settings.keep_keys(node);
  web::pages pages(node, given.pages);
  pages.on_access(check_access);
  for (const auto& [kind, some] : given.named) {
    for (const std::string& name : some) pages.share(name, hearsay::any_object(node, kind, name));
  }
  // Pages that come from another node have shown what this one has missed.
  if (!given.settings.node.seeds.empty() || node.known_members().size() > 1)
    node.catch_up(std::chrono::seconds(3));

  web::server server(pages, given.server);
  server.add_folder(given.folder);
  // A node that has failed serves nobody. The program ends then, so that its supervisor can start another
  // one.
  const std::jthread watch([&node](const std::stop_token& stop) {
    std::mutex unshared;
    std::unique_lock lock(unshared);
    for (std::condition_variable_any never; !stop.stop_requested() && !node.error();)
      never.wait_for(lock, stop, std::chrono::seconds(2), [] { return false; });
    if (!stop.stop_requested()) std::raise(SIGTERM);
  });
  web::serve(server, node.endpoint());
  if (node.error()) std::rethrow_exception(node.error());
}

}  // namespace

int main(int argc, char** argv) try {
  program::end_on_signals();
  CLI::App app("Serves a folder, and lets its pages edit what this node shares with others", "hearsay-pages");
  app.set_version_flag("--version", fmt::format("hearsay-pages {}.{}.{}", HEARSAY_VERSION_MAJOR,
                                                HEARSAY_VERSION_MINOR, HEARSAY_VERSION_PATCH));
  arguments given;
  app.add_option("folder", given.folder, "Folder with index.html. Pages can read all its files")->required();
  for (const hearsay::kind kind : hearsay::all_kinds) {
    if (kind == hearsay::kind::tree) continue;
    std::string option = fmt::format("--{}", to_string(kind));
    std::ranges::replace(option, '_', '-');
    app.add_option(option, given.named[kind],
                   fmt::format("Shares the {} with this name; may be repeated", to_string(kind)))
        ->allow_extra_args(false);
  }
  auto* const opens = app.add_flag("--open", given.opens, "Lets pages open and create objects of any name");
  app.add_option("--documents", given.documents, "Maximum number of objects that pages open with --open")
      ->check(CLI::Range(1, 60'000))
      ->needs(opens)
      ->capture_default_str();
  app.add_option("--auth", given.auth, "URL at which your application says who may read or write an object")
      ->check([](const std::string& url) { return url.empty() ? "it is empty; name a URL" : ""; });
  app.add_option("--name", given.pages.name, "Name of people who have not entered one")
      ->capture_default_str();
  web::add_options(app, given.settings, given.server);
  CLI11_PARSE(app, argc, argv);
  run(given);
  return 0;
} catch (const std::exception& error) {
  std::fprintf(stderr, "hearsay-pages: %s\n", program::error_text(error));
  return 1;
}

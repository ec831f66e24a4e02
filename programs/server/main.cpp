// SPDX-License-Identifier: BSL-1.0
//
// hearsay-server: keeps spaces, and admits their clients by tokens. See docs/operating/server.md.
#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <filesystem>
#include <string>

#include "common/end_signals.hpp"
#include "common/error_text.hpp"
#include "serve.hpp"
#include "status_forms.hpp"
#include "status_socket.hpp"
#include "tokens.hpp"

namespace program {
namespace {

// The exit codes are those of `hearsay`.
constexpr int failed = 1, wrong_usage = 2, not_running = 3, has_problems = 5;

void add_limits(CLI::App& app, hearsay::spaces::server_limits& most) {
  const auto count = [&](const char* name, auto& value, const char* help) {
    return app.add_option(name, value, help)
        ->check(CLI::Range(1.0, 1e15).description(""))
        ->capture_default_str()
        ->group("Limits");
  };
  const auto size = [&](const char* name, auto& value, const char* help) {
    count(name, value, help)->transform(CLI::AsSizeValue(false).description(""))->type_name("SIZE");
  };
  size("--space-bytes", most.space_bytes, "Size of a space, unless a token allows another one, such as 8MB");
  size("--memory", most.memory_bytes, "Memory for the loaded spaces");
  size("--rate", most.rate, "Bytes in a second from one connection");
  count("--connections", most.connections, "Connections of all clients");
  count("--user-channels", most.user_channels, "Spaces that one user has open, on all devices");
  count("--space-channels", most.space_channels, "Clients of one space");
  count("--user-space-channels", most.user_space_channels, "Clients of one user in one space");
  count("--new-spaces", most.new_spaces, "Spaces that one user creates in an hour");
  app.add_option_function<unsigned>(
         "--sleep-after", [&most](unsigned seconds) { most.sleep_after = std::chrono::seconds(seconds); },
         "Seconds without updates after which a space leaves the memory; default: 45")
      ->group("Limits");
}

void add_server_options(CLI::App& app, server_arguments& given) {
  app.add_option("--listen", given.listen,
                 "Address and port for clients. Put a proxy with TLS in front of it")
      ->capture_default_str();
  auto* const key =
      app.add_option("--token-key", given.token_keys,
                     "File with public keys that check tokens, read again at SIGHUP; may be repeated")
          ->allow_extra_args(false);
  app.add_option("--audience", given.audience, "Name that tokens have to have in their claim aud");
  app.add_option("--issuer", given.issuer, "Name that tokens have to have in their claim iss; default: any");
  app.add_flag("--dev", given.dev, "Check no tokens, and admit only programs and pages of this machine")
      ->excludes(key);
  auto* const token = app.add_option("--token-file", given.token_file,
                                     "File with an admin token for --follow; read before each connection");
  auto* const follow = app.add_option("--follow", given.follow,
                                      "Address of a server to share all spaces with; may be repeated")
                           ->allow_extra_args(false)
                           ->needs(token);
  app.add_option("--follow-prefix", given.follow_prefix, "Share only the spaces whose names begin like this")
      ->needs(follow);
  app.add_option("--ca-file", given.server.ca_file,
                 "Certificates to trust for --follow; default: the system's");
  app.add_flag("--allow-insecure-network", given.server.allow_insecure_network,
               "Follow another machine without TLS");
  app.add_flag_callback(
      "--no-writer-reuse", [&given] { given.server.reuse_writers = false; },
      "Let no client continue the writer id of another one; needed with snapshots of memory");
  app.add_option("--metrics", given.metrics, "[ADDRESS:]PORT for /metrics, /ready, /health and /alive");
  add_limits(app, given.server.limits);
}

struct token_arguments {
  std::string key, audience, issuer, space;
  hearsay::spaces::grant allowed;
  unsigned minutes = 60;
};

CLI::App* add_token_command(CLI::App& app, token_arguments& given) {
  using hearsay::spaces::right;
  CLI::App* const command = app.add_subcommand("token", "Print a token, as a backend makes them");
  command->add_option("--key", given.key, "File with the private key")->required();
  command->add_option("--audience", given.audience, "That of the server")->required();
  command->add_option("--issuer", given.issuer, "That of the server, if it has one");
  command->add_option("--user", given.allowed.user, "Name of the user")->required();
  command->add_option("--minutes", given.minutes, "How long it is valid")
      ->check(CLI::Range(1, 10'000'000))
      ->capture_default_str();
  command->add_option("--bytes", given.allowed.bytes, "Size up to which this user may fill a space")
      ->transform(CLI::AsSizeValue(false).description(""));
  CLI::Option_group* const access = command->add_option_group("Access", "For a space, or for a prefix and *");
  access->require_option(1);
  const auto add = [&](const char* name, right allowed, const char* help) {
    access->add_option_function<std::string>(
        name,
        [&given, allowed](const std::string& space) { given.space = space, given.allowed.access = allowed; },
        help);
  };
  add("--read", right::read, "Read it");
  add("--write", right::write, "Also change it");
  add("--admin", right::admin, "Also list and delete it. With *, revoke users and follow the server");
  return command;
}

void print_token(token_arguments given) {
  const std::string name = given.space.substr(0, given.space.size() - (given.space.ends_with('*') ? 1 : 0));
  if (given.space != "*") hearsay::spaces::check_name(name);
  given.allowed.issued = std::chrono::system_clock::now();
  given.allowed.expires = given.allowed.issued + std::chrono::minutes(given.minutes);
  fmt::print("{}\n", make_token(hearsay::settings::read_small_file(given.key), given.audience, given.issuer,
                                given.space, given.allowed));
}

// Returns nothing if no server runs.
std::optional<std::string> ask_server(const std::string& folder) {
  std::error_code no_folder;
  std::filesystem::current_path(folder, no_folder);
  if (no_folder && no_folder != std::errc::no_such_file_or_directory)
    throw std::runtime_error(fmt::format("cannot enter {}: {}", folder, no_folder.message()));
  return no_folder ? std::nullopt : status_socket::ask();
}

nlohmann::json status_if_any(const std::string& folder) try {
  return nlohmann::json::parse(ask_server(folder).value_or("{}"));
} catch (const std::exception& error) {  // a stopped process, or that of another user
  return {{"problems", nlohmann::json::array({error.what()})}};
}

// Only the memory of the server knows whether its disk lacks what partners have confirmed. The backup has the
// disk as it is at the start, so a later status would miss a lag that ends meanwhile.
void back_up(const std::string& folder, const std::string& file) {
  const std::string from = std::filesystem::absolute(folder), to = std::filesystem::absolute(file);
  const nlohmann::json status = status_if_any(from);
  hearsay::sync_server::backup(from, to);
  if (!status.value("saves", true)) {
    throw std::runtime_error(
        fmt::format("{} is written, but its server is unable to save, so it lacks what any partner has "
                    "confirmed since. Mend the disk, or back up a partner",
                    file));
  }
  // Such as a partner that is silent, or from which no copy finishes.
  for (const nlohmann::json& each : status.value("problems", nlohmann::json::array()))
    fmt::print(stderr, "hearsay-server: {} is written, but its server has a problem: {}\n", file,
               each.get<std::string>());
  if (status.value("catching_up", 0) != 0)
    fmt::print(stderr,
               "hearsay-server: {} is written, but may lack confirmed writes, because its server has not "
               "caught up with a partner. Make another backup when catching_up in its status is 0\n",
               file);
}

int print_status(const std::string& folder, bool as_json) {
  const std::optional<std::string> text = ask_server(folder);
  if (!text) {
    fmt::print(stderr, "hearsay-server: no server runs in {}. Start one, or name its --data-dir\n", folder);
    return not_running;
  }
  const auto status = nlohmann::json::parse(*text);
  fmt::print("{}", as_json ? *text + '\n' : status_lines(status));
  return status.at("problems").empty() ? 0 : has_problems;
}

int run(int argc, char** argv) {
  CLI::App app("Keeps spaces on its disk, and syncs them with the clients that have a token",
               "hearsay-server");
  app.set_version_flag("--version", "hearsay-server " VERSION);
  app.set_help_all_flag("--help-all", "Print the help of all commands");
  app.require_subcommand(0, 1);
  server_arguments given;
  std::string& folder = given.server.data_dir;
  app.add_option("--data-dir", folder,
                 "Folder with the spaces; default: /var/lib/hearsay-server, or with --dev, hearsay-dev");
  add_server_options(app, given);
  token_arguments token;
  const CLI::App* const makes_token = add_token_command(app, token);
  bool as_json = false;
  CLI::App* const status = app.add_subcommand("status", "Show how the server is doing")->fallthrough();
  status->add_flag("--json", as_json, "For scripts");
  std::string file;
  CLI::App* const backup =
      app.add_subcommand("backup", "Copy all spaces into a file, while the server runs or not");
  backup->fallthrough()->add_option("file", file, "A new file")->required();
  CLI::App* const restore = app.add_subcommand("restore", "Fill an empty data folder from a backup");
  restore->fallthrough()->add_option("file", file, "The backup")->required();
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : wrong_usage;
  }
  if (folder.empty()) folder = given.dev ? "hearsay-dev" : "/var/lib/hearsay-server";

  if (status->parsed()) return print_status(folder, as_json);
  if (makes_token->parsed()) print_token(std::move(token));
  if (backup->parsed()) back_up(folder, file);
  if (restore->parsed()) hearsay::sync_server::restore(file, folder);
  if (app.get_subcommands().empty()) serve(std::move(given));
  if (std::fflush(stdout) != 0) hearsay::settings::fail_to("write", "the output");
  return 0;
}

}  // namespace
}  // namespace program

int main(int argc, char** argv) try {
  program::end_on_signals();
  return program::run(argc, argv);
} catch (const std::exception& error) {
  std::fprintf(stderr, "hearsay-server: %s\n", program::error_text(error));
  return dynamic_cast<const std::invalid_argument*>(&error) != nullptr ? program::wrong_usage
                                                                       : program::failed;
}

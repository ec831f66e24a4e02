// SPDX-License-Identifier: BSL-1.0
//
// hearsay: a node of a cluster as a program, and commands that talk to it. See docs/operating/program.md.
#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <deque>
#include <exception>
#include <functional>
#include <iostream>
#include <map>
#include <optional>
#include <span>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "agent.hpp"
#include "backup_commands.hpp"
#include "channel.hpp"
#include "client.hpp"
#include "commands.hpp"
#include "common/end_signals.hpp"
#include "common/error_text.hpp"
#include "common/system.hpp"
#include "file_commands.hpp"
#include "folder_settings.hpp"
#include "output.hpp"
#include "status_text.hpp"
#include "transport/settings/key_folder.hpp"
#include "words.hpp"

namespace {

using program::arguments;
using program::operation;

/// `key=value` sets a tag, `key-` removes it.
std::pair<std::string, std::optional<std::string>> parse_tag(const std::string& text) {
  if (const auto sign = text.find('='); sign != std::string::npos && sign != 0) {
    return {text.substr(0, sign), text.substr(sign + 1)};
  }
  if (text.size() > 1 && text.back() == '-') return {text.substr(0, text.size() - 1), {}};
  throw std::invalid_argument(fmt::format("'{}' is not a tag: write key=value, or key- to remove it", text));
}

int run_agent(arguments& given) {
  auto& options = given.agent;
  options.ipc = given.client.ipc;
  options.json = given.client.json;
  options.settings.read_environment();
  std::string& shared = options.settings.node.shared_dir;
  if (const char* const named = std::getenv("HEARSAY_SHARED_DIR"); named != nullptr && shared.empty())
    shared = named;
  if (!shared.empty()) options.settings.keys.clear();  // they are for the cluster of the machine's own agent
  options.settings.node.log = [format = options.log_format](std::string_view line) {
    write_log(format, program::log_level::warning, line);
  };
  options.settings.node.log_info = [format = options.log_format](std::string_view line) {
    write_log(format, program::log_level::info, line);
  };
  options.settings.complete();
  if (!shared.empty()) program::require_fitting_secret(options.settings.node);
  if (!program::run_agent(std::move(options))) {
    throw program::command_failed("this agent has left, but not enough members have all its updates",
                                  program::exit_timeout);
  }
  return program::exit_done;
}

void send_command(program::client& client, arguments& given) {
  for (const auto& text : given.tags) {
    const auto [key, value] = parse_tag(text);
    given.wanted.tags.insert_or_assign(key, value);
  }
  program::request& wanted = given.wanted;
  if (wanted.lifetime && !wanted.key)
    throw std::invalid_argument(
        "only a counter under a key can have a TTL: write incr NAME KEY AMOUNT --ttl SECONDS");
  if (wanted.reads_objects()) wanted.all = true;
  if (wanted.lifetime || wanted.command == operation::append || wanted.command == operation::replace)
    wanted.version = program::with_texts;
  if (wanted.command >= operation::status) wanted.version = program::with_status;
  client.send(wanted);
}

/// Runs `action`, which returns an exit code, and turns what it throws into a message and a code.
int guarded(const arguments& given, const std::string& where, const std::function<int()>& action) {
  const auto failed = [&](const std::string& why, int code) {
    if (given.mode == arguments::agent_itself && given.agent.log_format != program::log_format::plain) {
      write_log(given.agent.log_format, program::log_level::error, program::visible(why));
    } else {
      program::print_error(where + why, code, given.client.json);
    }
    return code;
  };
  try {
    return action();
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return failed("there is no help here", program::exit_usage);
    return failed(error.what() + std::string("; see hearsay --help"), program::exit_usage);
  } catch (const program::has_problems&) {
    return program::exit_problems;
  } catch (const program::command_failed& error) {
    return failed(error.what(), error.exit_code);
  } catch (const program::no_agent& error) {
    return failed(fmt::format("{} at {}; start one with: hearsay agent --ipc {}", error.what(),
                              given.client.ipc, given.client.ipc),
                  program::exit_no_agent);
  } catch (const program::timed_out& error) {
    return failed(error.what(), program::exit_timeout);
  } catch (const std::invalid_argument& error) {
    return failed(program::error_text(error), program::exit_usage);
  } catch (const std::exception& error) {
    return failed(program::error_text(error), program::exit_refused);
  }
}

/// The help of the commands below one.
void print_help_below(const CLI::App& command, const std::string& name, std::ostream& out) {
  for (const CLI::App* const each : command.get_subcommands({})) {
    const std::string full = name + ' ' + each->get_name();
    out << '\n' << full << ":\n  " << each->help(name);  // indented, so that help2man makes a heading
    print_help_below(*each, full, out);
  }
}

/// Calls `action`, which lets `app` parse. Names the words that it did not expect, in their order.
void parse(const CLI::App& app, const std::function<void()>& action) {
  try {
    action();
  } catch (const CLI::ExtrasError&) {
    const std::vector<std::string> words = app.remaining(true);
    if (app.get_subcommands().empty() && !words.empty())
      throw std::invalid_argument(fmt::format("there is no {} {}; see hearsay --help",
                                              words[0].starts_with('-') ? "option" : "command", words[0]));
    throw std::invalid_argument(fmt::format("unexpected: {}; see hearsay --help", fmt::join(words, " ")));
  }
}

/// Runs the commands of standard input. A failed one does not stop the others, unless the agent is gone.
/// Sends commands that are there already before the replies to earlier ones have come, which is faster by
/// far.
int run_batch(program::client& client, arguments& given) {
  std::ios::sync_with_stdio(false);  // so that `in_avail` knows
  CLI::App app;
  app.require_subcommand(0, 1);
  add_commands(app, given);
  int first_failure = program::exit_done;
  bool connected = true;
  const auto guard = [&](std::size_t line, const std::function<int()>& action) {
    const int code = guarded(given, fmt::format("line {}: ", line), action);
    if (first_failure == program::exit_done) first_failure = code;
    connected = connected && code != program::exit_no_agent && code != program::exit_timeout;
  };
  std::deque<std::size_t> sent;  // lines whose commands have no reply yet
  const auto finish = [&] {
    client.receive_all();  // before printing, which may take long
    for (; !sent.empty() && connected; sent.pop_front()) {
      guard(sent.front(), [&] { return client.finish(), program::exit_done; });
    }
  };
  std::string text;
  std::string_view rest;  // of `text`
  for (std::size_t line = 1; connected; ++line) {
    if (client.full() || (rest.empty() && std::cin.rdbuf()->in_avail() <= 0)) finish();
    const bool reads = rest.empty();
    if (reads && !std::getline(std::cin, text)) break;
    std::exception_ptr error;
    try {
      if (line == 1) program::remove_mark(text);
      if (reads) rest = text;
      std::vector<std::string> words = program::words_of(program::take_line(rest));
      if (words.empty()) continue;
      std::ranges::reverse(words);  // as CLI11 wants them
      given.wanted = {};
      given.tags.clear();
      parse(app, [&] { app.parse(std::move(words)); });
      send_command(client, given);
      sent.push_back(line);
    } catch (...) {
      error = std::current_exception();
    }
    if (!error) continue;
    finish();
    guard(line, [&]() -> int { std::rethrow_exception(error); });
  }
  finish();
  if (std::cin.bad()) throw std::runtime_error("standard input cannot be read");
  return first_failure;
}

int run_command(arguments& given) {
  if (given.watches)
    program::watch_status(
        given.client,
        {.version = program::with_status, .command = operation::status, .all = given.wanted.all});
  if (is_for_files(given.wanted.command))
    return program::run_file_command(given.client, given.wanted), program::exit_done;
  program::client client(given.client);
  if (given.mode == arguments::batch) return run_batch(client, given);
  send_command(client, given);
  client.finish();
  return program::exit_done;
}

/// Runs a command as a further process of a shared folder.
int run_in_folder(arguments& given) {
  hearsay::settings::node_settings& settings = given.agent.settings;
  const operation what = given.wanted.command;
  if (what == operation::leave || what == operation::tags)
    throw std::invalid_argument(
        "this command is for a running agent: name that with --ipc, and not --shared-dir");
  program::require_folder(settings.node.shared_dir,
                          what == operation::restore || what == operation::stream_import);
  program::complete_from_folder(settings);
  settings.node.log_info = [](std::string_view) {};
  const program::temporary_folder place;
  given.agent.ipc = given.client.ipc = place.path() / "agent";
  given.agent.contact_time =
      std::chrono::duration_cast<std::chrono::milliseconds>(given.client.timeout * 3 / 4);
  int code = program::exit_done;
  if (!program::with_own_agent(given.agent, [&] { code = run_command(given); }))
    throw program::command_failed("the folder has not saved the last updates", program::exit_timeout);
  return code;
}

}  // namespace

int main(int argc, char** argv) {
  program::end_on_signals();
  arguments given;
  hearsay::settings::node_settings& settings = given.agent.settings;
  settings.keys = hearsay::settings::default_keys();
  settings.keys_optional = settings.joins_spaces = true;
  given.client.ipc = program::default_path();
  CLI::App app("A node of a hearsay cluster, and commands for it.", "hearsay");
  add_program(app, given);

  return guarded(given, "", [&] {
    given.client.json = std::ranges::count(std::span(argv, argv + argc), std::string_view("--json")) != 0;
    try {
      parse(app, [&] { app.parse(argc, argv); });
    } catch (const CLI::ParseError& error) {
      if (error.get_exit_code() != 0) throw;
      std::ostringstream help;  // or the version
      if (dynamic_cast<const CLI::CallForAllHelp*>(&error) != nullptr) {
        help << app.help();
        print_help_below(app, "hearsay", help);
      } else {
        app.exit(error, help);
      }
      program::print_help(help.str());
      return program::exit_done;
    }
    if (app.get_subcommands().empty()) throw CLI::RequiredError("A command");
    if (given.mode == arguments::agent_itself) return run_agent(given);
    if (given.mode == arguments::create_keys) {
      program::print_key(hearsay::settings::key_folder(settings.keys).create(settings.machine_name()),
                         given.client.json);
      return program::exit_done;
    }
    if (given.mode == arguments::create_secret) {
      program::print_secret(hearsay::key_pair().secret(), given.client.json);
      return program::exit_done;
    }
    if (given.mode == arguments::join) {
      program::print_key(hearsay::settings::key_folder(settings.keys)
                             .join(settings.invitation, settings.machine_name(), settings.node.cluster),
                         given.client.json);
      return program::exit_done;
    }
    given.client.timeout = std::chrono::milliseconds(static_cast<int>(given.seconds * 1000));
    if (given.mode == arguments::verify)
      return program::verify_backup(given.wanted.name, given.client.json), program::exit_done;
    return settings.node.shared_dir.empty() ? run_command(given) : run_in_folder(given);
  });
}

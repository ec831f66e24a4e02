// SPDX-License-Identifier: BSL-1.0
//
// hearsay: a node of a cluster as a program, and commands that talk to it. See docs/operating/program.md.
#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <exception>
#include <filesystem>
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
#include "common/command_line.hpp"
#include "common/end_signals.hpp"
#include "common/error_text.hpp"
#include "common/system.hpp"
#include "file_commands.hpp"
#include "json_commands.hpp"
#include "output.hpp"
#include "status_text.hpp"
#include "transport/settings/key_folder.hpp"
#include "words.hpp"

namespace {

using program::operation;

struct arguments {
  program::client_options client;
  program::request wanted;
  program::agent_options agent;
  std::vector<std::string> tags;
  double seconds = 10;
  bool watches = false;
  enum { command, batch, agent_itself, create_keys, create_secret, join, verify } mode = command;
};

/// `key=value` sets a tag, `key-` removes it.
std::pair<std::string, std::optional<std::string>> parse_tag(const std::string& text) {
  if (const auto sign = text.find('='); sign != std::string::npos && sign != 0) {
    return {text.substr(0, sign), text.substr(sign + 1)};
  }
  if (text.size() > 1 && text.back() == '-') return {text.substr(0, text.size() - 1), {}};
  throw std::invalid_argument(fmt::format("'{}' is not a tag: write key=value, or key- to remove it", text));
}

template <class T>
std::optional<T> parse_number(const std::string& text) {
  T number{};
  std::istringstream from(text);  // macOS before version 26 lacks std::from_chars for `double`
  if (!(from >> std::noskipws >> number) || !from.eof()) return {};
  return number;
}

/// CLI11's own range check accepts text that is not a number.
std::string check_timeout(const std::string& text) {
  const auto seconds = parse_number<double>(text);
  return seconds && *seconds >= 0.001 && *seconds <= 86400 ? "" : "must be 0.001 to 86400 seconds";
}

/// CLI11 would turn a number that is too large into the largest one.
std::int64_t parse_amount(const std::string& text) {
  if (const auto number = parse_number<std::int64_t>(text)) return *number;
  throw std::invalid_argument(fmt::format("'{}' is not a whole number of 64 bits", text));
}

void add_agent(CLI::App& app, arguments& given) {
  auto& command = *app.add_subcommand("agent", "Run a node until it leaves");
  program::add_node_options(command, given.agent.settings);
  command
      .add_option_function<std::string>(
          "--metrics", [&given](const std::string& text) { given.agent.metrics.emplace(text); },
          "PORT of 127.0.0.1, ADDRESS:PORT or *:PORT that serves the status page, /metrics and probes")
      ->envname("HEARSAY_METRICS");
  command
      .add_flag("--show-names", given.agent.shows_names,
                "Show the names of objects and members there to other machines, too")
      ->envname("HEARSAY_SHOW_NAMES");
  const auto set_format = [&given](const std::string& text) {
    using enum program::log_format;
    given.agent.log_format = text == "json" ? json : text == "timed" ? timed : plain;
  };
  command
      .add_option_function<std::string>("--log-format", set_format,
                                        "timed and json have a time and a level in each line")
      ->check(CLI::IsMember({"plain", "timed", "json"}))
      ->envname("HEARSAY_LOG_FORMAT");
  command.footer(
      "Each option can also come from the environment: --data-dir from HEARSAY_DATA_DIR, and so on.");
  command.callback([&given] { given.mode = arguments::agent_itself; });
}

CLI::App& add_command(CLI::App& app, arguments& given, const char* name, operation what, const char* about) {
  auto& command = *app.add_subcommand(name, about);
  command.callback([&given, what] { given.wanted.command = what; });
  return command;
}

void add_wait(CLI::App& command, program::request& wanted) {
  const auto set_wait = [&wanted](const std::string& text) {
    wanted.wait = text == "disk" ? program::copies::disk : program::copies::majority;
  };
  command
      .add_option_function<std::string>("--wait", set_wait,
                                        "Return when this is on a disk, or on those of a majority")
      ->check(CLI::IsMember({"disk", "majority"}));
}

void add_ttl(CLI::App& command, program::request& wanted, const char* about) {
  const auto set_lifetime = [&wanted](const std::string& text) {
    const auto seconds = parse_number<double>(text);
    if (!seconds || !(*seconds >= 0.001 && *seconds <= 1e10))
      throw std::invalid_argument(fmt::format("--ttl must be 0.001 to 10000000000 seconds, not '{}'", text));
    wanted.lifetime = std::llround(*seconds * 1000);
  };
  command.add_option_function<std::string>("--ttl", set_lifetime, about)->type_name("SECONDS");
}

void add_texts(CLI::App& app, arguments& given) {
  auto& wanted = given.wanted;
  auto& append = add_command(app, given, "append", operation::append, "Add to the end of a text");
  auto& replace = add_command(app, given, "replace", operation::replace, "Replace characters of a text");
  for (CLI::App* const command : {&append, &replace})
    command->add_option("NAME", wanted.name, "Name of a text with marks, as web pages have it")->required();
  const auto add_size = [&replace](const char* name, std::int64_t& size, const char* about) {
    const auto set_size = [name, &size](const std::string& text) {
      size = parse_amount(text);
      if (size < 0) throw std::invalid_argument(fmt::format("{} must be 0 or more, not {}", name, text));
    };
    replace.add_option_function<std::string>(name, set_size, about)->required();
  };
  add_size("POSITION", wanted.position, "Number of characters before them");
  add_size("COUNT", wanted.amount, "Number of characters to erase; 0 only inserts");
  for (CLI::App* const command : {&append, &replace}) {
    command->add_option("STRING", wanted.value, "What to insert, in UTF-8")->required();
    add_wait(*command, wanted);
  }
}

void add_keys(CLI::App& app, arguments& given) {
  auto& keys = *app.add_subcommand("keys", "Let only trusted machines into the cluster");
  keys.require_subcommand(1);
  keys.add_subcommand("secret", "Print a new secret for all machines of a cluster, instead of invitations")
      ->callback([&given] { given.mode = arguments::create_secret; });
  auto& init = *keys.add_subcommand("init", "Create a cluster on the first machine");
  init.callback([&given] { given.mode = arguments::create_keys; });
  init.add_option("--name", given.agent.settings.node.name,
                  "Name of this machine in the list; default: its host name");
  add_command(keys, given, "invite", operation::invite,
              "Print an invitation for one machine, valid for an hour");
  auto& join = *keys.add_subcommand("join", "Join the cluster of an invitation");
  join.callback([&given] { given.mode = arguments::join; });
  join.add_option("INVITATION", given.agent.settings.invitation)->required();
  join.add_option("--name", given.agent.settings.node.name,
                  "Name of this machine in the list; default: its host name");
  add_command(keys, given, "list", operation::keys, "List the machines that the cluster trusts");
  add_command(keys, given, "revoke", operation::revoke, "Shut a machine out for ever")
      .add_option("NAME", given.wanted.name, "Its name or key")
      ->required();
  add_command(keys, given, "rotate", operation::rotate, "Give this machine a new key");
}

void add_files(CLI::App& app, arguments& given) {
  auto& wanted = given.wanted;
  auto& files = *app.add_subcommand("files", "Share files of any size; the agent needs --data-dir");
  files.require_subcommand(1);
  auto& put = add_command(files, given, "put", operation::put_file, "Store a file under a name");
  auto& get =
      add_command(files, given, "get", operation::get_file, "Wait until a file has arrived, and copy it");
  auto& erase = add_command(files, given, "erase", operation::erase_file, "Erase a file on every node");
  auto& list = add_command(files, given, "list", operation::list_files,
                           "List files, and how much of each has arrived");
  const auto set_key = [&wanted](const std::string& key) { wanted.key = key; };
  for (CLI::App* const command : {&put, &get, &erase, &list})
    command->add_option("FILES", wanted.name, "Name of the object that has the files")->required();
  for (CLI::App* const command : {&put, &get, &erase})
    command->add_option_function<std::string>("NAME", set_key, "Name of the file in that object")->required();
  list.add_option_function<std::string>("PREFIX", set_key, "List only the names that begin with this");
  put.add_option("PATH", wanted.value, "File to read, or - for standard input")->required();
  get.add_option("PATH", wanted.value, "New file to write, or - for standard output")->required();
  for (CLI::App* const command : {&put, &erase}) add_wait(*command, wanted);
}

void add_backups(CLI::App& app, arguments& given) {
  auto& wanted = given.wanted;
  auto& save = add_command(app, given, "export", operation::stream_export,
                           "Write all objects to a new file, and verify it");
  auto& merge =
      add_command(app, given, "import", operation::stream_import, "Merge the objects of such a file");
  auto& restore =
      *app.add_subcommand("restore", "Put objects back as they are in such a file, on every node");
  const auto set_file = [&wanted](const std::string& file) {
    if (file == "-")
      throw std::invalid_argument("a backup is a database, and cannot go through a pipe: name a file");
    wanted.name = std::filesystem::absolute(file);
  };
  const auto set_names = [&wanted](const std::vector<std::string>& names) {
    for (const std::string& name : names) wanted.tags[name];
  };
  for (CLI::App* const command : {&save, &merge, &restore})
    command->add_option_function<std::string>("FILE", set_file)->required();
  for (CLI::App* const command : {&merge, &restore})
    command->add_option_function<std::vector<std::string>>("NAME", set_names,
                                                           "Only these objects; default: all in the file");
  const CLI::Option* const dry = restore.add_flag("--dry-run", "Only show what would change");
  restore.callback(
      [&wanted, dry] { wanted.command = dry->as<bool>() ? operation::preview : operation::restore; });
}

void add_commands(CLI::App& app, arguments& given) {
  auto& wanted = given.wanted;
  const auto set_key = [&wanted](const std::string& key) { wanted.key = key; };
  add_command(app, given, "members", operation::members, "List the members of the cluster")
      .add_flag("--all", wanted.all, "Include members that are dead, have left or are refused");
  add_command(app, given, "tags", operation::tags, "Show or change the tags of this node")
      .add_option("TAG", given.tags, "key=value sets a tag, key- removes it");
  add_command(app, given, "leave", operation::leave, "Hand over the last updates and stop the agent");
  add_command(app, given, "forget", operation::forget, "Remove a member that is gone for good, on every node")
      .add_option("NAME", wanted.name, "Name of a dead member")
      ->required();
  add_command(app, given, "names", operation::names, "List the objects that have content, with their types");

  auto& incr = add_command(app, given, "incr", operation::incr, "Add to a counter and print the new count");
  incr.add_option("NAME", wanted.name, "Name of a pn_counter, or with a key, of a counter_map")->required();
  const auto set_amount = [&wanted, &incr](std::string text) {
    if (!parse_number<std::int64_t>(text)) {  // the message then names all words that are wrong
      for (const std::string& extra : incr.get_parent()->remaining(true)) text += ' ' + extra;
    }
    wanted.amount = parse_amount(text);
  };
  incr.add_option_function<std::string>("KEY", set_key, "Needs an amount");
  incr.add_option_function<std::string>("AMOUNT", set_amount, "May be negative; default: 1");
  add_ttl(incr, wanted, "With a key that is new: erase it after this time");
  incr.callback([&wanted, &incr, set_amount] {
    wanted.command = wanted.key ? operation::count : operation::incr;
    if (!wanted.key || incr.count("AMOUNT") != 0) return;
    set_amount(*std::exchange(wanted.key, std::nullopt));  // a single word is the amount
    wanted.command = operation::incr;
  });
  auto& add = add_command(app, given, "add", operation::add, "Add an element to a set");
  auto& remove = add_command(app, given, "remove", operation::remove, "Remove an element from a set");
  auto& has = add_command(app, given, "has", operation::has, "Tell whether a set has an element");
  for (CLI::App* const command : {&add, &remove, &has}) {
    command->add_option("SET", wanted.name, "Name of an or_set of strings")->required();
    command->add_option_function<std::string>("ELEMENT", set_key, "Write -- before one that begins with -")
        ->required();
  }
  auto& put = add_command(app, given, "put", operation::put, "Set the value of a key in a map");
  auto& erase =
      add_command(app, given, "erase", operation::erase, "Erase a key of a map, or a path of a document");
  for (CLI::App* const command : {&put, &erase}) {
    command->add_option("MAP", wanted.name, "Name of an lww_map of strings, or of an expiring map")
        ->required();
    command->add_option_function<std::string>("KEY", set_key)->required();
  }
  put.add_option("VALUE", wanted.value)->required();
  add_ttl(put, wanted, "Write to the expiring map of this name, and erase the key after this time");
  for (CLI::App* const command : {&incr, &add, &remove, &put, &erase}) add_wait(*command, wanted);
  add_texts(app, given);
  for (CLI::App* const command : program::add_json_commands(app, wanted)) add_wait(*command, wanted);
  auto& get = add_command(app, given, "get", operation::get, "Print the objects of a name");
  get.add_option("NAME", wanted.name)->required();
  get.add_option_function<std::string>(
      "KEY", set_key, "Print only the value of this key of the map, or at this path of the document");
  get.add_flag("--raw", wanted.raw, "Print text as it is, for programs");
  add_backups(app, given);
  auto& drop = add_command(app, given, "drop", operation::drop, "Erase all objects of a name on every node");
  drop.add_option("NAME", wanted.name)->required();
  add_wait(drop, wanted);
}

int run_agent(arguments& given) {
  auto& options = given.agent;
  options.ipc = given.client.ipc;
  options.json = given.client.json;
  options.settings.read_environment();
  options.settings.node.log = [format = options.log_format](std::string_view line) {
    write_log(format, program::log_level::warning, line);
  };
  options.settings.node.log_info = [format = options.log_format](std::string_view line) {
    write_log(format, program::log_level::info, line);
  };
  options.settings.complete();
  if (!program::run_agent(std::move(options))) {
    throw program::command_failed("this agent has left, but not enough members have its last updates",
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

}  // namespace

int main(int argc, char** argv) {
  program::end_on_signals();
  arguments given;
  hearsay::settings::node_settings& settings = given.agent.settings;
  settings.keys = hearsay::settings::default_keys();
  settings.keys_optional = true;
  given.client.ipc = program::default_path();
  CLI::App app("A node of a hearsay cluster, and commands for it.", "hearsay");
  app.set_version_flag("--version", "hearsay " VERSION);
  app.set_help_all_flag("--help-all", "Print the arguments of all commands, and exit");
  app.add_option("--ipc", given.client.ipc, "Socket of the agent, in a folder of mode 0700")
      ->envname("HEARSAY_IPC")
      ->capture_default_str();
  app.add_flag("--json", given.client.json, "Print JSON, one value a line");
  app.add_option("--timeout", given.seconds, "Seconds to wait for the agent")
      ->capture_default_str()
      ->check(check_timeout);
  app.require_subcommand(0, 1);  // with a minimum, CLI11 would report the missing command, not the wrong one
  app.fallthrough();
  app.add_option("--keys", settings.keys, "Folder with the keys of this machine")
      ->envname("HEARSAY_KEYS")
      ->capture_default_str();
  add_agent(app, given);
  auto& status = add_command(app, given, "status", operation::status,
                             "Show problems, the lag of members, large and busy objects, and the disk");
  status.add_flag("--watch", given.watches, "Show it again every second");
  status.add_flag("--all", given.wanted.all, "Show more than fits on a screen");
  add_commands(app, given);
  app.add_subcommand("verify", "List the objects in an exported file, and check all of it; needs no agent")
      ->callback([&given] { given.mode = arguments::verify; })
      ->add_option("FILE", given.wanted.name)
      ->required();
  add_files(app, given);
  add_keys(app, given);
  add_command(app, given, "watch", operation::watch, "Print the objects of a name, and then every change")
      .add_option("NAME", given.wanted.name)
      ->required();
  app.add_subcommand("batch", "Run commands from standard input, one a line")->callback([&given] {
    given.mode = arguments::batch;
  });
  app.footer(
      "hearsay COMMAND --help shows the arguments of a command.\n\n"
      "Exit status: 0 success; 1 something does not exist, or was refused; 2 wrong arguments; 3 no agent "
      "runs;\n"
      "4 the agent did not answer in time, or left before other members had its last updates;\n"
      "5 the status has problems.");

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
      program::print_key(
          hearsay::settings::key_folder(settings.keys).join(settings.invitation, settings.machine_name()),
          given.client.json);
      return program::exit_done;
    }
    given.client.timeout = std::chrono::milliseconds(static_cast<int>(given.seconds * 1000));
    if (given.mode == arguments::verify)
      return program::verify_backup(given.wanted.name, given.client.json), program::exit_done;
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
  });
}

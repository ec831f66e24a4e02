// SPDX-License-Identifier: BSL-1.0
#include "commands.hpp"

#include <fmt/format.h>

#include <cmath>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "common/command_line.hpp"
#include "json_commands.hpp"
#include "redis_keys.hpp"

namespace program {
namespace {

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
  add_node_options(command, given.agent.settings);
  command
      .add_option_function<std::string>(
          "--metrics", [&given](const std::string& text) { given.agent.metrics.emplace(text); },
          "PORT of 127.0.0.1, ADDRESS:PORT or *:PORT that serves the status page, /metrics and probes")
      ->envname("HEARSAY_METRICS");
  command
      .add_flag("--show-names", given.agent.shows_names,
                "Show the names of objects and members there to other machines, too")
      ->envname("HEARSAY_SHOW_NAMES");
  command
      .add_flag_callback(
          "--redis", [&given] { merge_redis_keys(given.agent.settings.node.gossip); },
          "Keep the shared keys of Redis servers in any amount, for backups")
      ->envname("HEARSAY_REDIS");
  const auto set_format = [&given](const std::string& text) {
    using enum log_format;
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

void add_wait(CLI::App& command, request& wanted) {
  const auto set_wait = [&wanted](const std::string& text) {
    wanted.wait = text == "disk" ? copies::disk : copies::majority;
  };
  command
      .add_option_function<std::string>("--wait", set_wait,
                                        "Return when this is on a disk, or on those of a majority")
      ->check(CLI::IsMember({"disk", "majority"}));
}

void add_ttl(CLI::App& command, request& wanted, const char* about) {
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
  join.add_option("--cluster", given.agent.settings.node.cluster,
                  "Name of the cluster, if its agents have this option");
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
  get.add_flag("--local", wanted.all,
               "Do not wait: until the file has arrived, copy the one that it has replaced");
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
  const CLI::Option* const dry = restore.add_flag("--dry-run")->description("Only show what would change");
  restore.add_flag("--force", wanted.all, "Neither require a majority nor wait for one");
  restore.callback(
      [&wanted, dry] { wanted.command = dry->as<bool>() ? operation::preview : operation::restore; });
}

}  // namespace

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
  for (CLI::App* const command : add_json_commands(app, wanted)) add_wait(*command, wanted);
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

void add_program(CLI::App& app, arguments& given) {
  app.set_version_flag("--version", "hearsay " VERSION);
  app.set_help_all_flag("--help-all", "Print the arguments of all commands, and exit");
  app.add_option("--ipc", given.client.ipc, "Socket of the agent, in a folder of mode 0700")
      ->envname("HEARSAY_IPC")
      ->capture_default_str();
  app.add_option("--shared-dir", given.agent.settings.node.shared_dir,
                 "Folder that processes share. The agent joins them, and other commands then need no agent");
  app.add_flag("--json", given.client.json, "Print JSON, one value a line");
  app.add_option("--timeout", given.seconds, "Seconds to wait for the agent")
      ->capture_default_str()
      ->check(check_timeout);
  app.require_subcommand(0, 1);  // with a minimum, CLI11 would report the missing command, not the wrong one
  app.fallthrough();
  app.add_option("--keys", given.agent.settings.keys, "Folder with the keys of this machine")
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
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#include "backup_commands.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <vector>

#include "backup_service.hpp"
#include "backup_stream.hpp"
#include "common/end_signals.hpp"
#include "file_transfer.hpp"
#include "output.hpp"
#include "progress_bar.hpp"

namespace program {
namespace {

namespace fs = std::filesystem;
using hearsay::detail::backup_piece;
using hearsay::detail::backup_sink;

reply receive_reply(const channel& agent) {
  const auto bytes = agent.receive(reply_limits.frame_bytes);
  if (!bytes) throw no_agent("the agent has closed the connection");
  return decode_message<reply>(*bytes, reply_limits);
}

reply accepted(reply answer) {
  if (answer.result != result::done)
    throw command_failed(answer.text, answer.result == result::late ? exit_timeout : exit_refused);
  return answer;
}

channel send_request(const client_options& options, const request& wanted) {
  channel agent = channel::connect(options.ipc, options.timeout);
  agent.send(hearsay::wire::encode(wanted, request_limits));
  return agent;
}

/// Passes pieces on, and shows how many of `size` bytes these are.
backup_sink with_progress(progress_bar& bar, const char* action, std::uint64_t size, backup_sink to) {
  return
      [&bar, action, size, to = std::move(to), done = std::uint64_t{0}](const backup_piece& piece) mutable {
        bar.show(action, done += piece.value.size(), size);
        to(piece);
      };
}

void read_with_progress(const std::string& file, const char* action, const backup_sink& to) {
  progress_bar bar;
  hearsay::detail::read_backup(file, with_progress(bar, action, fs::file_size(file), to));
}

hearsay::backup_report verify_with_progress(const std::string& file) {
  return hearsay::detail::verify_backup(
      [&](const backup_sink& to) { read_with_progress(file, "verifying", to); });
}

void require_new(const fs::path& path) {
  if (fs::exists(fs::symlink_status(path)))
    throw std::runtime_error(fmt::format("{} exists: remove it, or name another path", path.string()));
}

void require_readable(const std::string& file) {
  if (fs::is_directory(file)) throw std::runtime_error(file + " is a folder");
  if (!std::ifstream(file))
    throw std::runtime_error(fmt::format("cannot read {}: {}", file, std::strerror(errno)));
}

// An agent before version 0.4 sends and takes a backup as a whole file.
void export_from_older_agent(const client_options& options, const fs::path& partial, const fs::path& path) {
  const descriptor file = new_file(partial);
  const channel agent = send_request(options, {.command = operation::send_export});
  receive_file(agent, file, partial, accepted(receive_reply(agent)).found.counter.value_or(0));
  sync_file(file, partial);
  require_new(path);
  fs::rename(partial, path);
  sync_file(descriptor(open(path.parent_path().c_str(), O_RDONLY | O_CLOEXEC)), path);
}

reply import_at_older_agent(const client_options& options, const std::string& file) {
  const auto size = static_cast<std::int64_t>(fs::file_size(file));
  const channel agent =
      send_request(options, {.command = operation::take_import, .name = file, .amount = size});
  send_file(agent, file, size);  // if the agent closes the connection, a reply may say why
  reply answer = accepted(receive_reply(agent));
  answer.text = report_json({}).dump();
  return answer;
}

// The path exists only when the whole backup is on the disk.
reply write_export(const client_options& options, const request& wanted) {
  const fs::path path = wanted.name, partial = fmt::format("{}.{}.part", wanted.name, getpid());
  require_new(path);
  const temporary_name removed(partial);  // `write_backup` uses this name, too, if it needs one
  const channel agent = send_request(options, wanted);
  reply answer = receive_reply(agent);
  nlohmann::json outcome = report_json({});
  if (answer.version < with_status) {
    export_from_older_agent(options, partial, path);
  } else {
    accepted(answer);
    agent.set_timeout({});
    hearsay::detail::write_backup(path, [&](const backup_sink& to) {
      progress_bar bar;
      receive_pieces(agent, with_progress(bar, "exporting", 0, to));
      outcome = nlohmann::json::parse(accepted(receive_reply(agent)).text);
    });
  }
  const nlohmann::json verified = report_json(verify_with_progress(path));
  for (const nlohmann::json& each : verified.at("flaws")) outcome["flaws"].push_back(each);
  outcome["objects"] = verified.at("objects");
  outcome["bytes"] = fs::file_size(path);
  answer.result = result::done;
  answer.text = outcome.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  return answer;
}

reply send_backup(const client_options& options, request wanted) {
  require_readable(wanted.name);
  wanted.lifetime = options.timeout.count();
  const channel agent = send_request(options, wanted);
  const reply first = receive_reply(agent);
  if (first.version < with_status && wanted.command == operation::stream_import && wanted.tags.empty())
    return import_at_older_agent(options, wanted.name);
  accepted(first);
  agent.set_timeout({});
  bool sent = false;  // the agent begins only when it has the whole backup
  try {
    read_with_progress(wanted.name, "reading", [&](const backup_piece& piece) { send_piece(agent, piece); });
    sent = agent.send({});
  } catch (const no_agent&) {  // its reply may say why
  }
  try {
    return accepted(receive_reply(agent));
  } catch (const no_agent&) {
    if (wanted.command != operation::restore) throw;
    if (!sent)
      throw command_failed("the agent has ended before the restore, and nothing was changed", exit_no_agent);
    throw command_failed(
        "the agent has ended during the restore, so its outcome is open. It can still take effect and erase "
        "later writes, so pause the writers of these objects. Start the agent, and run the restore again",
        exit_no_agent);
  }
}

std::string kind_or_type(const nlohmann::json& object) {
  return object.at(object.at("kind").is_null() ? "type" : "kind");
}

std::string describe_change(const nlohmann::json& change) {
  const nlohmann::json& entries = change.at("entries");
  if (entries.is_null()) return "is replaced; the agent cannot compare it";
  if (change.contains("now") && change.at("now") != change.at("then"))
    return fmt::format("goes from {} back to {}", change.at("now").dump(), change.at("then").dump());
  std::vector<std::string> parts;
  for (const auto& [what, verb] :
       {std::pair("returns", "returning"), {"changes", "changing"}, {"goes", "being removed"}}) {
    const std::size_t count = entries.at(what).at("count");
    std::vector<std::string> examples = entries.at(what).at("examples");
    examples.resize(std::min<std::size_t>(examples.size(), 5));
    if (count != 0)
      parts.push_back(fmt::format("{} {} ({}{})", count, verb, fmt::join(examples, ", "),
                                  count > examples.size() ? ", ..." : ""));
  }
  if (parts.empty() || change.contains("now")) return "stays the same";
  return change.at("kind") == "text" ? "gets its earlier text" : fmt::format("{}", fmt::join(parts, "; "));
}

void require_no_flaws(const nlohmann::json& outcome, const std::string& consequence, bool json) {
  const nlohmann::json& flaws = outcome.at("flaws");
  for (const nlohmann::json& each : flaws) print_error(each, exit_refused, json);
  if (!flaws.empty()) throw command_failed(consequence, exit_refused);
}

void print_export(const std::string& file, const nlohmann::json& outcome, bool json) {
  const nlohmann::json& objects = outcome.at("objects");
  std::size_t files = 0;
  for (const nlohmann::json& each : objects) files += each.at("files").get<std::size_t>();
  if (!json) {
    print_note(fmt::format("wrote {} object{} and {} file{} to {} ({})", objects.size(),
                           objects.size() == 1 ? "" : "s", files, files == 1 ? "" : "s", file,
                           size_text(outcome.at("bytes"))));
  }
  require_no_flaws(outcome, file + " is written, but incomplete: it has everything else", json);
  if (json) print_json({{"done", true}, {"objects", objects}, {"bytes", outcome.at("bytes")}});
}

}  // namespace

reply run_backup_command(const client_options& options, const request& wanted) {
  return wanted.command == operation::stream_export ? write_export(options, wanted)
                                                    : send_backup(options, wanted);
}

void print_backup(const request& wanted, const reply& answer, bool json) {
  const nlohmann::json outcome = nlohmann::json::parse(answer.text);
  for (const nlohmann::json& each : outcome.value("warnings", nlohmann::json::array()))
    print_warning(each, json);
  if (wanted.command == operation::restore && !wanted.all && !outcome.contains("warnings"))
    print_warning("the agent is of version 0.4, and has not waited for a majority", json);
  if (wanted.command == operation::stream_export) return print_export(wanted.name, outcome, json);
  if (wanted.command == operation::stream_import) {
    require_no_flaws(outcome, "the import is incomplete: everything else was merged", json);
    return print_done(json);
  }
  const bool preview = wanted.command == operation::preview;
  std::vector<std::vector<std::string>> rows{
      {"NAME", "KIND", preview ? "A RESTORE WOULD DO THIS" : "RESULT"}};
  for (const nlohmann::json& each : outcome.at(preview ? "changes" : "objects"))
    rows.push_back({each.at("name"), kind_or_type(each), preview ? describe_change(each) : "restored"});
  json ? print_json(outcome) : print_text(table(std::move(rows)));
  require_no_flaws(
      outcome,
      preview ? "the restore would be incomplete" : "the restore is incomplete: everything else was restored",
      json);
}

void verify_backup(const std::string& file, bool json) {
  require_readable(file);
  const nlohmann::json outcome = report_json(verify_with_progress(file));
  std::vector<std::vector<std::string>> rows{{"NAME", "KIND", "SIZE", "FILES"}};
  for (const nlohmann::json& each : outcome.at("objects")) {
    rows.push_back({each.at("name"), kind_or_type(each), size_text(each.at("bytes")),
                    each.at("kind") == "files" ? each.at("files").dump() : ""});
  }
  json ? print_json(outcome)
       : print_text(table(std::move(rows)) + (outcome.at("flaws").empty() ? "The backup is intact.\n" : ""));
  require_no_flaws(outcome, file + " is incomplete: an import merges everything else", json);
}

}  // namespace program

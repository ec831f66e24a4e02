// SPDX-License-Identifier: BSL-1.0
#include "backup_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <string>
#include <utility>

#include <hearsay/dynamic.hpp>

#include "backup_stream.hpp"
#include "file_transfer.hpp"
#include "replies.hpp"
#include "restore_preview.hpp"

namespace program {
namespace {

using hearsay::detail::backup_access;

nlohmann::json stream_export(const hearsay::node& node, const channel& client) {
  hearsay::backup_report report;
  std::string warning;
  try {
    // First, since the export gets the latest writes only from the peers that answer by then.
    const bool is_cut_off = backup_access::is_cut_off(node, std::chrono::seconds(2));
    report.flaws = backup_access::export_to(
        node, [&](const auto& piece) { send_piece(client, piece); },
        [&](const std::string& text) { warning = text; });
    if (is_cut_off)
      warning = "this node reaches no majority, so " +
                (warning.empty() ? "the backup may lack writes that other nodes have confirmed" : warning);
  } catch (const std::exception&) {
    client.send({});  // the reply that follows says why
    throw;
  }
  client.send({});
  nlohmann::json outcome = report_json(report);
  if (!warning.empty()) outcome["warnings"].push_back(warning);
  return outcome;
}

// Restores the backup into a node that no other one knows of, and compares the two.
nlohmann::json preview(hearsay::node& node, const hearsay::node_options& options,
                       const hearsay::detail::backup_source& from, hearsay::detail::import_plan plan) {
  hearsay::node_options alone{.listen = fmt::format("inproc://preview-{}", hearsay::replica_id::random())};
  alone.gossip = options.gossip;
  alone.gossip.members.reset();
  alone.log = [](std::string_view) {};
  hearsay::node backup(hearsay::merge_all_kinds(std::move(alone)));
  plan.keeps_files = false;
  const hearsay::backup_report report = backup_access::import_from(backup, from, plan);
  nlohmann::json outcome = report_json(report);
  outcome["changes"] = restore_preview(node, backup, report);
  for (const hearsay::gossip::diagnosis& each : node.status().problems) {
    if (each.kind == hearsay::gossip::problem_kind::updates_set_aside &&
        std::ranges::count(report.objects, each.name, [](const auto& object) { return object.name; }) != 0)
      outcome["warnings"].push_back(fmt::format(
          "a restore may also erase writes to '{}' that the dry run cannot show: {}", each.name, each.text));
  }
  return outcome;
}

}  // namespace

nlohmann::json report_json(const hearsay::backup_report& report) {
  auto objects = nlohmann::json::array();
  for (const auto& each : report.objects) {
    objects.push_back({{"name", each.name},
                       {"type", each.type},
                       {"kind", hearsay::detail::kind_name(each.type)},
                       {"bytes", each.bytes},
                       {"files", each.files}});
  }
  return {{"objects", objects}, {"flaws", report.flaws}};
}

nlohmann::json serve_backup(hearsay::node& node, const hearsay::node_options& options, const request& wanted,
                            const channel& client) {
  if (wanted.command == operation::stream_export) return stream_export(node, client);
  hearsay::detail::import_plan plan{.restores = wanted.command != operation::stream_import};
  for (const auto& each : wanted.tags) plan.names.push_back(each.first);
  const auto source = [&](const hearsay::detail::backup_sink& take) { receive_pieces(client, take); };
  if (wanted.command == operation::preview) return preview(node, options, source, std::move(plan));
  if (plan.restores && !wanted.all) {
    constexpr std::int64_t usual = 10'000;  // for commands of version 0.4
    constexpr std::int64_t longest = 1'000'000'000;
    plan.majority_patience.emplace(std::clamp<std::int64_t>(wanted.lifetime.value_or(usual), 0, longest));
  }
  auto warnings = nlohmann::json::array();
  plan.warn = [&](const std::string& each) { warnings.push_back(each); };
  plan.is_abandoned = [&] { return client.has_ended(); };
  nlohmann::json outcome = report_json(backup_access::import_from(node, source, plan));
  outcome["warnings"] = std::move(warnings);
  return outcome;
}

bool send_export(const hearsay::node& node, const channel& client, const std::function<bool(reply)>& answer) {
  const temporary_folder here;
  const auto path = here.path() / "export";
  node.export_to(path);
  reply made;
  const auto size = static_cast<std::int64_t>(std::filesystem::file_size(path));
  made.found.counter = size;
  return answer(std::move(made)) && send_file(client, path, size);
}

reply take_import(const hearsay::node& node, const channel& client, const request& wanted) {
  const temporary_folder here;
  const auto path = here.path() / "import";
  receive_file(client, new_file(path), path, wanted.amount);
  try {
    node.import_from(path);
  } catch (const std::runtime_error& error) {
    std::string why = error.what();
    if (const auto at = why.find(path.string()); at != std::string::npos)
      why.replace(at, path.string().size(), wanted.name);
    return refusal(std::move(why));
  }
  return {};
}

}  // namespace program

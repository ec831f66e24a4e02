// SPDX-License-Identifier: BSL-1.0
#include "status_forms.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <vector>

namespace program {
namespace {

struct figure {
  const char* name;
  std::uint64_t value;
  bool counts;  // rises since the start
  const char* help;
};

std::vector<figure> figures_of(const hearsay::server_status& now) {
  return {
      {"connections", now.connections, false, "Connections of clients and servers"},
      {"channels", now.channels, false, "Spaces that clients have open"},
      {"partners", now.partners, false, "Servers that share spaces with this one"},
      {"comparing", now.comparing, false, "Spaces that may differ from those of another server"},
      {"catching_up", now.catching_up, false, "Servers whose updates it has missed, and has yet to copy"},
      {"stored", now.stored, false, "Spaces on the disk"},
      {"loaded", now.loaded, false, "Spaces in memory, with the list of deletions and revocations"},
      {"memory_bytes", now.memory_bytes, false, "Estimated memory of the loaded spaces"},
      {"disk_bytes", now.disk_bytes, false, "Size of the database"},
      {"loads", now.loads, true, "Times that a space was loaded"},
      {"refused_tokens", now.refused_tokens, true, "Tokens that were wrong, expired or revoked"},
      {"refused_updates", now.refused_updates, true, "Times that a space was full"},
      {"busy", now.busy, true, "Times that a client has met another limit"},
      {"dropped_frames", now.dropped_frames, true, "Frames dropped for connections that were behind"},
  };
}

}  // namespace

nlohmann::json status_json(const hearsay::server_status& status) {
  nlohmann::json all{{"saves", status.saves}, {"problems", status.problems}};
  for (const figure& each : figures_of(status)) all[each.name] = each.value;
  return all;
}

std::string status_lines(const nlohmann::json& status) {
  std::string text = status.at("problems").empty() ? "The server has no problems.\n" : "";
  for (const nlohmann::json& each : status.at("problems"))
    text += "Problem: " + each.get<std::string>() + '\n';
  text += '\n';
  for (const figure& each : figures_of({}))
    text += fmt::format("{:>14}  {}\n", status.value(each.name, std::uint64_t{0}), each.help);
  return text;
}

std::string status_metrics(const hearsay::server_status& status) {
  std::vector<figure> all = figures_of(status);
  all.push_back({"saves", status.saves, false, "0 while the disk fails or hangs"});
  all.push_back({"problems", status.problems.size(), false, "Problems that hearsay-server status shows"});
  std::string text;
  for (const figure& each : all) {
    text += fmt::format(
        "# HELP hearsay_server_{0}{1} {2}\n# TYPE hearsay_server_{0}{1} {3}\nhearsay_server_{0}{1} {4}\n",
        each.name, each.counts ? "_total" : "", each.help, each.counts ? "counter" : "gauge", each.value);
  }
  return text;
}

}  // namespace program

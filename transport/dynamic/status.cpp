// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <chrono>
#include <cmath>
#include <optional>
#include <vector>

#include <hearsay/dynamic/kind.hpp>
#include <hearsay/dynamic/status.hpp>
#include <hearsay/node/files.hpp>

namespace hearsay {
namespace {

nlohmann::json seconds_json(std::optional<gossip::duration> time) {
  if (!time) return nullptr;
  return static_cast<double>(std::chrono::round<std::chrono::milliseconds>(*time).count()) / 1000;
}

nlohmann::json usage_json(const std::vector<gossip::object_usage>& objects) {
  auto all = nlohmann::json::array();
  for (const gossip::object_usage& each : objects) {
    all.push_back({{"name", each.name},
                   {"type", each.type},
                   {"kind", detail::kind_name(each.type)},
                   {"bytes", each.bytes},
                   {"measured", each.measured},
                   {"bytes_per_second", std::round(100 * each.bytes_per_second) / 100}});
  }
  return all;
}

}  // namespace

nlohmann::json detail::kind_name(const std::string& type) {
  if (type == files::type()) return "files";
  const auto known = kind_of_type(type);
  return known ? nlohmann::json(to_string(*known)) : nlohmann::json();
}

nlohmann::json status_json(const node_status& of) {
  using json = nlohmann::json;
  json problems = json::array(), counts = json::object(), members = json::array(), shrunk = json::array(),
       disk;
  for (const gossip::diagnosis& each : of.problems) {
    const auto& [code, headline, remedy] = explain(each.kind);
    problems.push_back({{"kind", code},
                        {"summary", headline},
                        {"name", each.name},
                        {"text", each.text},
                        {"remedy", remedy}});
    counts[std::string(code)] = of.problem_counts.at(static_cast<std::size_t>(each.kind));
  }
  for (const gossip::member_status& each : of.members) {
    members.push_back({{"name", each.name},
                       {"endpoint", each.endpoint},
                       {"state", each.state},
                       {"leaf", each.leaf},
                       {"version", each.version.empty() ? json() : json(each.version)},
                       {"lag_seconds", seconds_json(each.lag)},
                       {"clock_offset_seconds", seconds_json(each.clock_offset)}});
  }
  for (const gossip::shrunk_object& each : of.shrunk)
    shrunk.push_back({{"name", each.name},
                      {"before", each.before},
                      {"after", each.after},
                      {"seconds_ago", seconds_json(each.ago)}});
  json left = json::array();
  for (const gossip::departed_member& each : of.left)
    left.push_back({{"name", each.name}, {"seconds_ago", seconds_json(each.ago)}});
  if (of.disk) {
    disk = {{"path", of.disk->path},
            {"database_bytes", of.disk->database_bytes},
            {"unsaved_bytes", of.disk->unsaved_bytes},
            {"free_bytes", of.disk->free_bytes},
            {"total_bytes", of.disk->total_bytes}};
  }
  return {{"name", of.name},
          {"id", fmt::format("{}", of.id)},
          {"endpoint", of.endpoint},
          {"version", of.version},
          {"ready", of.ready},
          {"problems", problems},
          {"problem_counts", counts},
          {"members", members},
          {"left", left},
          {"objects", of.objects},
          {"largest", usage_json(of.largest)},
          {"busiest", usage_json(of.busiest)},
          {"shrunk", shrunk},
          {"safe_to_stop", of.safe_to_stop()},
          {"only_here",
           {{"objects", of.objects_only_here}, {"names", of.names_only_here}, {"files", of.files.only_here}}},
          {"files", {{"here", of.files.here}, {"bytes", of.files.bytes}, {"missing", of.files.missing}}},
          {"disk", disk}};
}

}  // namespace hearsay

// SPDX-License-Identifier: BSL-1.0
#include "status_view.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include <hearsay/dynamic/status.hpp>

#include "output.hpp"

namespace program {
namespace {

using json = nlohmann::json;

constexpr std::size_t members_on_screen = 10, objects_on_screen = 5, cases_on_screen = 3;
constexpr double full_lag = 30;  // seconds that fill a bar, unless a member is further behind

std::string time_text(double seconds) {
  if (seconds < 9.95) return fmt::format("{:.1f} s", seconds);
  if (seconds < 120) return fmt::format("{:.0f} s", seconds);
  if (seconds < 7200) return fmt::format("{:.0f} min", seconds / 60);
  return seconds < 2 * 86400 ? fmt::format("{:.0f} h", seconds / 3600)
                             : fmt::format("{:.0f} days", seconds / 86400);
}

std::string counted(std::size_t count, std::string_view what) {
  return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

std::vector<status_view::problem> problems_of(const json& status, bool all) {
  std::vector<status_view::problem> found;
  for (const json& each : status.at("problems")) {
    if (found.empty() || each.at("summary") != nlohmann::json(found.back().summary))
      found.push_back({each.at("summary"), each.at("remedy")});
    std::vector<std::string>& cases = found.back().cases;
    const std::string name = each.at("name"), text = each.at("text");
    const std::size_t count = status.at("problem_counts").at(each.at("kind").get<std::string>()),
                      most = all ? hearsay::node_status::most_listed : cases_on_screen;
    if (cases.size() >= most || (name.empty() && text.empty())) continue;
    cases.push_back(name.empty() || text.empty() ? name + text : fmt::format("{}: {}", name, text));
    if (cases.size() == most && count > most) cases.push_back(fmt::format("and {} more", count - most));
  }
  return found;
}

std::string clock_text(const json& offset) {
  if (offset.is_null()) return "-";
  const double seconds = offset;
  return std::abs(seconds) < 1 ? "same" : time_text(std::abs(seconds)) + (seconds > 0 ? " ahead" : " behind");
}

status_view::table members_of(std::vector<json> members, bool all) {
  status_view::table made{"Members", {{"Member", "State", "Version", "Lag", "Clock", "Endpoint"}}, 3};
  const auto lag_of = [](const json& each) {
    return each.at("lag_seconds").is_null() ? 0.0 : each.at("lag_seconds").get<double>();
  };
  // Whole seconds, so that the rows of a healthy cluster keep their places.
  std::ranges::stable_sort(members, std::greater(), [&](const json& each) {
    return std::pair(each.at("state") != "alive" && each.at("leaf") == false, std::floor(lag_of(each)));
  });
  if (!all && members.size() > members_on_screen) {
    made.note = fmt::format("and {} that are no further behind; --all lists them",
                            counted(members.size() - members_on_screen, "member"));
    members.resize(members_on_screen);
  }
  double longest = full_lag;
  for (const json& each : members) longest = std::max(longest, lag_of(each));
  for (const json& each : members) {
    made.rows.push_back({each.at("name"), each.at("state"),
                         each.at("version").is_null() ? json("-") : each.at("version"),
                         each.at("lag_seconds").is_null() ? "-" : time_text(lag_of(each)),
                         clock_text(each.at("clock_offset_seconds")),
                         each.at("leaf") == true ? json("only dials out") : each.at("endpoint")});
    made.bars.push_back(lag_of(each) / longest);
    made.alarming.push_back(each.at("state") != "alive" || lag_of(each) >= full_lag);
  }
  return made;
}

status_view::table objects_of(const json& objects, bool by_size, bool all) {
  status_view::table made{by_size ? "Largest objects" : "Busiest objects",
                          {{by_size ? "Largest" : "Busiest", "Kind", "Size", "Written"}},
                          by_size ? 2U : 3U};
  const char* const rank = by_size ? "bytes" : "bytes_per_second";
  for (const json& each : objects) {
    if (!all && made.bars.size() == objects_on_screen) break;
    const double rate = each.at("bytes_per_second");
    made.rows.push_back({each.at("name"), each.at(each.at("kind").is_null() ? "type" : "kind"),
                         (each.at("measured") == true ? "" : "at most ") + size_text(each.at("bytes")),
                         rate > 0 && rate < 1 ? "< 1 B/s" : size_text(rate) + "/s"});
    made.bars.push_back(each.at(rank).get<double>() / std::max(objects.front().at(rank).get<double>(), 1e-3));
  }
  return made;
}

status_view::table shrunk_of(const json& objects) {
  status_view::table made{"Objects that have shrunk", {{"Shrunk", "Entries before", "Now", "When"}}};
  for (const json& each : objects)
    made.rows.push_back({each.at("name"), each.at("before").dump(), each.at("after").dump(),
                         time_text(each.at("seconds_ago")) + " ago"});
  made.note = "If that was a mistake, undo it: hearsay restore BACKUP NAME";
  return made;
}

std::string only_here_text(const json& status) {
  if (status.at("safe_to_stop") == true) return "Nothing. Switching this machine off loses no data.";
  const json& here = status.at("only_here");
  const std::size_t objects = here.at("objects"), files = here.at("files");
  std::vector<std::string> names = here.at("names"), parts;
  if (names.size() > objects_on_screen) names.resize(objects_on_screen);
  const std::string some =
      names.empty() ? ""
                    : fmt::format(" ({}{})", fmt::join(names, ", "), objects > names.size() ? ", ..." : "");
  if (objects != 0) parts.push_back(fmt::format("Updates of {}{}", counted(objects, "object"), some));
  if (files != 0) parts.push_back(counted(files, "file"));
  return fmt::format("{}. No other member is known to have them, so do not retire this machine yet.",
                     fmt::join(parts, ", and "));
}

std::string disk_text(const json& status) {
  const json &disk = status.at("disk"), &files = status.at("files");
  if (disk.is_null()) return "None. This node keeps its data in memory only.";
  const std::string path = disk.at("path");
  std::string text = fmt::format("{} of {} are free{}. The database takes {}",
                                 size_text(disk.at("free_bytes")), size_text(disk.at("total_bytes")),
                                 path.empty() ? "" : " in " + path, size_text(disk.at("database_bytes")));
  if (files.at("here") != 0)
    text += fmt::format(", and {} {}", counted(files.at("here"), "file"), size_text(files.at("bytes")));
  if (files.at("missing") != 0)
    text += fmt::format(". Still to arrive: {}", counted(files.at("missing"), "file"));
  return text + '.';
}

}  // namespace

status_view::status_view(const json& status, bool all)
    : name(status.at("name")), problems(problems_of(status, all)) {
  std::size_t count = 0;
  for (const json& each : status.at("problem_counts")) count += each.get<std::size_t>();
  verdict = count == 0 ? "has no problems" : "has " + counted(count, "problem");
  if (status.at("ready") == false) verdict += ", and does not have the data of its cluster yet";
  about = fmt::format("hearsay {}, {}, {}", status.at("version").get<std::string>(),
                      counted(status.at("members").size(), "other member"),
                      counted(status.at("objects"), "object"));
  tables = {members_of(status.at("members").get<std::vector<json>>(), all),
            objects_of(status.at("largest"), true, all), objects_of(status.at("busiest"), false, all),
            shrunk_of(status.at("shrunk"))};
  std::erase_if(tables, [](const table& each) { return each.rows.size() == 1; });
  facts = {{"Only on this node", only_here_text(status)}, {"Disk", disk_text(status)}};
  std::vector<std::string> left;
  for (const json& each : status.at("left"))
    left.push_back(
        fmt::format("{} ({} ago)", each.at("name").get<std::string>(), time_text(each.at("seconds_ago"))));
  if (!left.empty())
    facts.insert(facts.begin(), {"Members that have left", fmt::format("{}.", fmt::join(left, ", "))});
}

hearsay::node_status without_names(hearsay::node_status status) {
  std::map<std::string, std::string> objects;
  const auto hide = [&](std::string& name) {
    name = objects.try_emplace(name, fmt::format("object {}", objects.size() + 1)).first->second;
  };
  for (auto* const list : {&status.largest, &status.busiest}) {
    for (auto& each : *list) {
      hide(each.name);
      if (hearsay::detail::kind_name(each.type).is_null()) each.type = "other";
    }
  }
  for (auto& each : status.shrunk) hide(each.name);
  for (std::size_t number = 0; auto& each : status.members)
    each.name = fmt::format("member {}", ++number), each.endpoint = "-";
  for (auto& each : status.left) each.name = "a member";
  for (auto& each : status.problems) each.name.clear(), each.text.clear();
  status.names_only_here.clear();
  status.name = "This node";
  status.endpoint.clear();
  if (status.disk) status.disk->path.clear();
  return status;
}

}  // namespace program

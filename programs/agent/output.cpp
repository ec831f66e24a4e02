// SPDX-License-Identifier: BSL-1.0
#include "output.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <functional>
#include <iterator>
#include <sstream>
#include <stdexcept>
#include <tuple>
#include <utility>

namespace program {
namespace {

using json_value = nlohmann::ordered_json;

void print(std::FILE* to, const std::string& text) {
  fmt::print(to, "{}", text);
  if (std::fflush(to) != 0 && to == stdout)
    throw std::runtime_error(fmt::format("cannot write to standard output: {}", std::strerror(errno)));
}

void print(const json_value& value, std::FILE* to = stdout) {
  print(to, value.dump(-1, ' ', false, json_value::error_handler_t::replace) + '\n');
}

std::string joined(const std::map<std::string, std::string>& tags) {
  std::vector<std::string> all;
  for (const auto& [tag, value] : tags) all.push_back(tag + '=' + value);
  return fmt::format("{}", fmt::join(all, " "));
}

json_value to_json(const member_row& one) {
  return {{"id", one.id},
          {"name", one.name},
          {"endpoint", one.endpoint},
          {"status", one.status},
          {"incarnation", std::to_string(one.incarnation)},
          {"tags", one.tags}};
}

/// Escapes all but the ends of lines, and ends the last one.
std::string visible_lines(const std::string& text) {
  std::istringstream lines(text);
  std::string out;
  for (std::string line; std::getline(lines, line);) out += visible(line) + '\n';
  return out;
}

/// Whether JSON has characters that a terminal must not get. Escapes of JSON then keep it valid.
bool has_controls(std::string text) {
  std::erase(text, '\\');
  return visible(text) != text;
}

/// A line for each item of a tree, indented by its depth.
std::string outline(const std::string& items) {
  std::map<std::string, std::size_t> depths;
  std::string lines;
  for (const auto& each : json_value::parse(items)) {
    const std::string id = each.at("id");
    const std::size_t depth = depths[each.at("parent").get<std::string>()];
    depths[id] = depth + 1;
    lines += fmt::format("{:{}}{} {}\n", "", 2 * depth, id, each.at("value").dump());
  }
  return lines;
}

std::vector<std::string> difference(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  std::vector<std::string> rest;
  std::ranges::set_difference(a, b, std::back_inserter(rest));
  return rest;
}

}  // namespace

std::string size_text(double bytes) {
  if (bytes < 999.5) return fmt::format("{:.0f} B", bytes);
  const char* unit = "kMGTP";
  for (bytes /= 1000; bytes >= 999.5 && unit[1] != 0; bytes /= 1000) ++unit;
  return fmt::format("{:.{}f} {}B", bytes, bytes < 99.95 ? 1 : 0, *unit);
}

void print_text(const std::string& text) { print(stdout, text); }

void print_json(const nlohmann::json& value) { print(json_value(value)); }

void print_started(const member_row& self, const std::string& ipc, bool json) {
  if (json) {
    print({{"id", self.id}, {"name", self.name}, {"endpoint", self.endpoint}, {"ipc", ipc}});
  } else {
    print(stdout, fmt::format("{} runs at {} and takes commands at {}\n", visible(self.name), self.endpoint,
                              visible(ipc)));
  }
}

void print_members(const std::vector<member_row>& members, bool json) {
  auto sorted = members;
  std::ranges::sort(sorted, {}, [](const member_row& one) { return std::tie(one.name, one.id); });
  if (json) {
    auto all = json_value::array();
    for (const auto& one : sorted) all.push_back(to_json(one));
    return print(all);
  }
  std::vector<std::vector<std::string>> rows{{"NAME", "ID", "ENDPOINT", "STATUS", "INCARNATION", "TAGS"}};
  for (const auto& one : sorted) {
    rows.push_back(
        {one.name, one.id, one.endpoint, one.status, std::to_string(one.incarnation), joined(one.tags)});
  }
  print(stdout, table(std::move(rows)));
}

void print_names(const std::vector<name_row>& names, bool json) {
  if (json) {
    auto all = json_value::array();
    for (const auto& each : names) all.push_back({{"name", each.name}, {"type", each.type}});
    return print(all);
  }
  std::vector<std::vector<std::string>> rows{{"NAME", "TYPE"}};
  for (const auto& each : names) rows.push_back({each.name, each.type});
  print(stdout, table(std::move(rows)));
}

void print_files(const std::vector<file_row>& files, bool json) {
  if (json) {
    auto all = json_value::array();
    for (const auto& [name, size, received, hash] : files)
      all.push_back({{"name", name}, {"size", size}, {"received", received}, {"hash", hash}});
    return print(all);
  }
  std::vector<std::vector<std::string>> rows{{"NAME", "SIZE", "RECEIVED", "HASH"}};
  for (const auto& [name, size, received, hash] : files)
    rows.push_back({name, std::to_string(size), std::to_string(received), hash});
  print(stdout, table(std::move(rows)));
}

void print_tags(const std::map<std::string, std::string>& tags, bool json) {
  if (json) return print(json_value(tags));
  for (const auto& [tag, value] : tags) print(stdout, fmt::format("{}={}\n", visible(tag), visible(value)));
}

void print_objects(const request& wanted, const objects& found, bool json) {
  if (json) {
    json_value all{{"name", wanted.name}};
    if (wanted.key) {
      all["key"] = *wanted.key;
      if (found.map) {
        all["value"] = found.map->at(*wanted.key);
      } else if (found.document) {
        all["value"] = json_value::parse(*found.document);
      } else if (found.tree) {
        all["tree"] = json_value::parse(*found.tree);
      } else {
        all["counter"] = found.counter.value_or(0);
      }
    } else {
      if (found.counter) all["counter"] = *found.counter;
      if (found.set) all["set"] = *found.set;
      if (found.map) all["map"] = *found.map;
      if (found.counters) all["counters"] = *found.counters;
      if (found.text) all["text"] = *found.text;
      if (found.expiring_map) all["expiring_map"] = *found.expiring_map;
      if (found.document) all["document"] = json_value::parse(*found.document);
      if (found.tree) all["tree"] = json_value::parse(*found.tree);
    }
    return print(all);
  }
  const auto shown = [&](const std::string& text) { return wanted.raw ? text : visible(text); };
  if (wanted.key && found.map) return print(stdout, shown(found.map->at(*wanted.key)) + '\n');
  const bool several = int{found.counter.has_value()} + found.set.has_value() + found.map.has_value() +
                           found.counters.has_value() + found.text.has_value() +
                           found.expiring_map.has_value() + found.document.has_value() +
                           found.tree.has_value() >
                       1;
  const auto heading = [&](const char* kind) {
    if (several) print(stdout, fmt::format("{}:\n", kind));
  };
  if (found.counter) {
    heading("counter");
    print(stdout, fmt::format("{}\n", *found.counter));
  }
  if (found.set) {
    heading("set");
    for (const auto& element : *found.set) print(stdout, shown(element) + '\n');
  }
  const auto entries = [&](const char* kind, const auto& map, const auto& show) {
    if (!map) return;
    heading(kind);
    for (const auto& [key, value] : *map) print(stdout, fmt::format("{} = {}\n", shown(key), show(value)));
  };
  entries("map", found.map, shown);
  entries("counters", found.counters, std::identity());
  entries("expiring_map", found.expiring_map, shown);
  if (found.document) {
    heading("document");
    const auto value = nlohmann::json::parse(*found.document);
    const std::string lines =
        (wanted.raw && value.is_string() ? value.get<std::string>()
                                         : value.dump(2, ' ', !wanted.raw && has_controls(*found.document))) +
        '\n';
    print(stdout, lines);
  }
  if (found.tree) {
    heading("tree");
    print(stdout, wanted.raw ? outline(*found.tree) : visible_lines(outline(*found.tree)));
  }
  if (found.text) {  // the last one, since it has any lines
    heading("text");
    print(stdout, wanted.raw ? *found.text : visible_lines(*found.text));
  }
}

void print_written(const request& wanted, const reply& answer, bool json) {
  const bool is_new_item = wanted.command == operation::apply && !answer.text.empty();
  if (json) {
    json_value all{{"name", wanted.name}};
    if (answer.found.counter) {
      all["counter"] = *answer.found.counter;
    } else {
      all["changed"] = answer.changed;
    }
    if (is_new_item) all["id"] = answer.text;
    return print(all);
  }
  if (is_new_item) print(stdout, answer.text + '\n');
  if (answer.found.counter) print(stdout, fmt::format("{}\n", *answer.found.counter));
}

void print_changes(const std::string& name, const objects& before, const objects& now, bool json) {
  json_value all{{"name", name}};
  std::string lines;
  if (now.counter != before.counter) {
    all["counter"] = now.counter.value_or(0);
    lines += fmt::format("{}\n", now.counter.value_or(0));
  }
  const std::vector<std::string> no_elements;
  const auto& set = now.set ? *now.set : no_elements;
  const auto& old_set = before.set ? *before.set : no_elements;
  if (set != old_set) {
    const auto added = difference(set, old_set);
    const auto removed = difference(old_set, set);
    all["set"] = {{"added", added}, {"removed", removed}};
    for (const auto& each : added) lines += fmt::format("+ {}\n", visible(each));
    for (const auto& each : removed) lines += fmt::format("- {}\n", visible(each));
  }
  const auto compare = [&](const char* kind, const auto& fresh, const auto& old, const auto& shown) {
    if (fresh == old) return;
    const std::remove_cvref_t<decltype(*fresh)> no_entries;
    const auto& map = fresh ? *fresh : no_entries;
    const auto& old_map = old ? *old : no_entries;
    auto put = json_value::object();
    auto erased = json_value::array();
    for (const auto& [key, value] : map) {
      if (const auto found = old_map.find(key); found != old_map.end() && found->second == value) continue;
      put[key] = value;
      lines += fmt::format("{} = {}\n", visible(key), shown(value));
    }
    for (const auto& [key, value] : old_map) {
      if (map.contains(key)) continue;
      erased.push_back(key);
      lines += fmt::format("{} erased\n", visible(key));
    }
    if (!put.empty() || !erased.empty()) all[kind] = {{"put", put}, {"erased", erased}};
  };
  compare("map", now.map, before.map, visible);
  compare("counters", now.counters, before.counters, [](std::int64_t value) { return value; });
  compare("expiring_map", now.expiring_map, before.expiring_map, visible);
  if (const auto text = now.text.value_or(""); text != before.text.value_or("")) {
    all["text"] = text;
    lines += visible(text) + '\n';
  }
  for (const auto& [kind, member, empty] :
       {std::tuple("document", &objects::document, "{}"), std::tuple("tree", &objects::tree, "[]")}) {
    if (now.*member == before.*member) continue;
    all[kind] = json_value::parse((now.*member).value_or(empty));
    lines += all[kind].dump(-1, ' ', has_controls((now.*member).value_or(empty))) + '\n';
  }
  if (all.size() == 1) return;
  if (json) return print(all);
  print(stdout, lines);
}

void print_has(bool json) {
  if (json) return print({{"has", true}});
  print(stdout, "yes\n");
}

void print_help(const std::string& text) { print(stdout, visible_lines(text)); }

void print_left(bool json) {
  if (json) print({{"left", true}});
}

void print_keys(const std::vector<hearsay::settings::key_row>& keys, bool json) {
  if (json) {
    auto all = json_value::array();
    for (const auto& each : keys) {
      all.push_back({{"name", each.name}, {"key", each.key}, {"status", each.status}});
      if (each.until != 0) all.back()["until"] = each.until;
    }
    return print(all);
  }
  std::vector<std::vector<std::string>> rows{{"NAME", "STATUS", "KEY"}};
  for (const auto& each : keys) {
    std::string status = each.status;
    if (each.until != 0) {
      const auto end = static_cast<std::time_t>(each.until);
      std::tm local{};
      status += fmt::format(" until {:%H:%M}", *localtime_r(&end, &local));
    }
    rows.push_back({each.name, status, each.key});
  }
  print(stdout, table(std::move(rows)));
}

void print_key(const std::string& key, bool json) {
  if (json) return print({{"key", key}});
  print(stdout, fmt::format("The cluster trusts this machine now. Its key is {}\n", key));
}

void print_secret(const std::string& secret, bool json) {
  if (json) return print({{"secret", secret}});
  print(stdout, secret + '\n');
}

void print_invitation(const std::string& line, bool json) {
  if (json) return print({{"invitation", line}});
  print(stdout, line + '\n');
}

void print_done(bool json) {
  if (json) print({{"done", true}});
}

void print_rotated(bool json) {
  if (json) return print({{"rotated", true}});
  print(stdout, "This machine has a new key. Restart the agent to use it; the old key ends then.\n");
}

void print_error(const std::string& what, int code, bool json) {
  if (json) {
    print({{"error", what}, {"code", code}}, stderr);
  } else {
    print_note(what);
  }
}

void print_warning(const std::string& what, bool json) {
  if (json) return print({{"warning", what}}, stderr);
  print_note("warning: " + what);
}

void print_note(const std::string& what) { print(stderr, fmt::format("hearsay: {}\n", visible(what))); }

}  // namespace program

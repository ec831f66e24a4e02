// SPDX-License-Identifier: BSL-1.0
#include "status_text.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cctype>
#include <chrono>
#include <sstream>
#include <thread>

#include "output.hpp"
#include "status_view.hpp"

namespace program {
namespace {

constexpr std::size_t line_width = 110;

/// Escapes text, and breaks it into lines. The first one begins with `start`, and the others are indented as
/// far.
std::string wrapped(const std::string& start, const std::string& text) {
  std::string lines = start;
  std::size_t width = start.size();
  std::istringstream words(visible(text));
  for (std::string word; std::getline(words, word, ' ');) {
    const bool breaks = width > start.size() && width + 1 + columns(word) > line_width;
    if (breaks) lines += '\n' + std::string(width = start.size(), ' ');
    if (width > start.size()) word.insert(0, " ");
    lines += word;
    width += columns(word);
  }
  return lines + '\n';
}

/// One long name would widen all rows.
void shorten(std::string& name) {
  std::size_t end = 48;
  if (name.size() <= end) return;
  while (end > 0 && (static_cast<unsigned char>(name[end]) & 0xc0) == 0x80) --end;  // within a character
  name.replace(end, std::string::npos, "...");
}

std::string text_of(status_view view, bool all) {
  std::string out = fmt::format("{} {} ({})\n", visible(view.name), view.verdict, view.about);
  for (const status_view::problem& each : view.problems) {
    out += fmt::format("\nPROBLEM: {}\n", each.summary);
    for (const std::string& one : each.cases) out += wrapped("  - ", one);
    out += wrapped("  What to do: ", each.remedy);
  }
  for (status_view::table& each : view.tables) {
    for (std::string& heading : each.rows.front()) {
      for (char& letter : heading) letter = static_cast<char>(std::toupper(letter));
    }
    for (std::vector<std::string>& row : each.rows) {
      if (!all) shorten(row[0]), shorten(row[1]);
    }
    out += '\n' + table(std::move(each.rows)) + (each.note.empty() ? "" : each.note + '\n');
  }
  out += '\n';
  for (const status_view::fact& each : view.facts) out += wrapped(each.title + ": ", each.text);
  return out;
}

}  // namespace

void print_status(const std::string& status, bool all, bool json) {
  const auto facts = nlohmann::json::parse(status);
  json ? print_json(facts) : print_text(text_of({facts, all}, all));
  if (!facts.at("problems").empty()) throw has_problems();
}

void watch_status(const client_options& options, const request& wanted) {
  const char* const between = options.json ? "" : isatty(STDOUT_FILENO) != 0 ? "\x1b[H\x1b[2J" : "\n";
  for (bool first = true;; first = false, std::this_thread::sleep_for(std::chrono::seconds(1))) {
    try {
      client agent(options);
      agent.send(wanted);
      agent.receive_all();
      print_text(between);
      agent.finish();
    } catch (const has_problems&) {
    } catch (const no_agent& error) {  // it may be restarting
      if (first) throw;
      print_error(error.what(), exit_no_agent, options.json);
    }
  }
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#include "status_page.hpp"

#include <fmt/format.h>

#include <string_view>

#include <hearsay/dynamic/status.hpp>

#include "output.hpp"
#include "status_view.hpp"

namespace program {
namespace {

constexpr std::string_view style = R"(
:root { color-scheme: light dark; --ink: #1c2330; --dim: #586274; --page: #f5f6f8; --card: #fff; --line: #e2e5ea;
        --bar: #3b6fd4; --good: #1a7f4b; --bad: #c0352b; }
@media (prefers-color-scheme: dark) {
  :root { --ink: #e6e9ef; --dim: #9aa4b5; --page: #14171d; --card: #1d222b; --line: #303744;
          --bar: #6c9bf5; --good: #4cc38a; --bad: #f47d73; }
}
body { margin: 0 auto; max-width: 66rem; padding: 1.5rem 1rem; font: 15px/1.45 system-ui, sans-serif;
       color: var(--ink); background: var(--page); overflow-wrap: anywhere; }
h1 { margin: 0; font-size: 1.5rem; }
h2 { margin: 0 0 .4rem; font-size: 1rem; }
p, ul { margin: .25rem 0; }
header p, footer, th, .note { color: var(--dim); }
main { display: grid; gap: 1rem; margin: 1rem 0; grid-template-columns: repeat(auto-fit, minmax(min(100%, 28rem), 1fr)); }
section { padding: .9rem 1rem; background: var(--card); border: 1px solid var(--line); border-radius: .5rem; overflow-x: auto; }
.wide, .problem { grid-column: 1 / -1; }
.problem { border-left: 4px solid var(--bad); }
a { color: inherit; }
.good { color: var(--good); }
.bad, .problem h2 { color: var(--bad); }
table { width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums; }
th { font-weight: 500; text-align: left; }
th, td { padding: .3rem .75rem .3rem 0; white-space: nowrap; }
td { border-top: 1px solid var(--line); }
td:first-child { min-width: 6rem; white-space: normal; }
.bar { display: inline-block; width: 6rem; height: .55rem; margin-right: .5rem; background: var(--line); border-radius: .3rem; }
.bar span { display: block; height: 100%; background: var(--bar); border-radius: inherit; }
.bad .bar span { background: var(--bad); }
@media (max-width: 32rem) { .bar { width: 2rem; } td:first-child { min-width: 4.5rem; } table { font-size: 14px; } }
)";

std::string html(std::string_view text) {
  std::string out;
  for (const char each : visible(text))
    out += std::string_view("&<>\"'").find(each) == std::string_view::npos ? std::string(1, each)
                                                                           : fmt::format("&#{};", int{each});
  return out;
}

std::string table_html(const status_view::table& of) {
  const bool wide = of.title == "Members" || of.bar_column == 0;
  std::string out = fmt::format(R"(<section{} tabindex="0"><h2>{}</h2><table><tr><th>Name)",
                                wide ? R"( class="wide")" : "", of.title);
  for (std::size_t column = 1; column < of.rows.front().size(); ++column)
    out += "<th>" + of.rows.front()[column];
  for (std::size_t row = 0; row + 1 < of.rows.size(); ++row) {
    out += row < of.alarming.size() && of.alarming[row] ? "\n<tr class=\"bad\">" : "\n<tr>";
    for (std::size_t column = 0; const std::string& cell : of.rows[row + 1]) {
      out += "<td>";
      if (column++ == of.bar_column && of.bar_column != 0)
        out += fmt::format(R"(<span class="bar"><span style="width: {:.1f}%"></span></span>)",
                           100 * of.bars.at(row));
      out += html(cell);
    }
  }
  return out + "</table>" + (of.note.empty() ? "" : R"(<p class="note">)" + html(of.note) + "</p>") +
         "</section>\n";
}

}  // namespace

std::string status_page(const hearsay::node_status& status, bool with_names) {
  const status_view view(hearsay::status_json(with_names ? status : without_names(status)), true);
  std::string out = fmt::format(R"(<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,"><title>{0} {1}</title><style>{2}</style>
<header><h1>{0} <span class="{3}">{1}</span></h1><p>{4}</p></header><main>
)",
                                html(view.name), view.verdict, style, view.problems.empty() ? "good" : "bad",
                                html(view.about));
  for (const status_view::problem& each : view.problems) {
    out += fmt::format(R"(<section class="problem"><h2>{}</h2>)", html(each.summary));
    for (const std::string& one : each.cases) out += "<p>" + html(one) + "</p>";
    out += "<p><b>What to do:</b> " + html(each.remedy) + "</p></section>\n";
  }
  for (const status_view::table& each : view.tables) out += table_html(each);
  for (const status_view::fact& each : view.facts)
    out += fmt::format("<section><h2>{}</h2><p>{}</p></section>\n", each.title, html(each.text));
  return out +
         fmt::format(R"(</main><footer><a href="">Reload</a> the page for newer facts.{}</footer></html>)",
                     with_names ? "" : " It shows names only on the agent's machine, or with --show-names.");
}

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <string>
#include <vector>

#include <hearsay/node/status.hpp>

namespace program {

/// The status in words and tables, as both the terminal and the page show it. No text is escaped.
struct status_view {
  struct problem {
    std::string summary, remedy;
    std::vector<std::string> cases{};
  };
  struct table {
    std::string title;
    std::vector<std::vector<std::string>> rows;  ///< the first one is the heading
    std::size_t bar_column = 0;                  ///< the column that `bars` illustrate, or 0
    std::vector<double> bars{};                  ///< for each further row, from 0 to 1
    std::vector<bool> alarming{};                ///< likewise
    std::string note{};                          ///< about rows that are left out
  };
  struct fact {
    std::string title, text;
  };

  /// Takes the result of `hearsay::status_json`. Unless it shows `all`, it fits on a screen.
  status_view(const nlohmann::json& status, bool all);

  std::string name, verdict, about;
  std::vector<problem> problems;  ///< one for each kind
  std::vector<table> tables;      ///< those that have rows
  std::vector<fact> facts;
};

/// Replaces all names, addresses and paths.
hearsay::node_status without_names(hearsay::node_status status);

}  // namespace program

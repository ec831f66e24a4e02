// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include "action.hpp"

namespace board {

/// A request of a page to its node.
struct request {
  enum class kind { act, undo, redo, history, online, begin };

  kind what = kind::act;
  action wanted{};     ///< for `act`
  bool online = true;  ///< for `online`: whether to go online
};

/// Reads a request. Checks everything that can be checked without the board: sizes, characters and types.
/// Throws only `refused`.
request read_request(const nlohmann::json& read, const limits& most);

}  // namespace board

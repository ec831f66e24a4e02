// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay.h>

#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/dynamic.hpp>

#include "node_state.hpp"
#include "token_box.hpp"
#include "transport/dynamic/undo_steps.hpp"
#include "transport/settings/cluster_keys.hpp"

struct hearsay_node {
  std::shared_ptr<hearsay::c::node_state> state = std::make_shared<hearsay::c::node_state>();
  std::vector<std::string> seeds;
  hearsay::c::json worker;                        ///< the options for the node of a child process, or null
  std::shared_ptr<hearsay::c::token_box> tokens;  ///< null without the option "token"
  std::unique_ptr<hearsay::node> node;

  std::mutex mutex;  ///< for the members below
  std::unique_ptr<hearsay::settings::cluster_keys> keys;
  std::shared_ptr<hearsay::c::item_queue> log, token_requests;  ///< each until a watch takes it
};

struct hearsay_object {
  std::shared_ptr<hearsay::c::node_state> state;
  hearsay::any_object object;
  bool holds_bytes = false;              ///< it was opened as `HEARSAY_BYTES_MAP`
  hearsay::dynamic::undo_steps steps{};  ///< of a document, and under its lock
};

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string_view>
#include <vector>

#include "transport/gossip/ledger/ledger.hpp"
#include "transport/gossip/status/clock_watch.hpp"
#include "transport/gossip/status/limit_watch.hpp"
#include "transport/gossip/status/survey.hpp"
#include "transport/gossip/status/usage_meter.hpp"

namespace hearsay::gossip {

/// The parts of an engine that its reports describe.
struct reported_parts {
  const gossip::options& options;
  const gossip::identity& identity;
  const gossip::ledger& ledger;
  peer_table& peers;
  const seed_list& seeds;
  const gossip::contacts& contacts;
  const gossip::group* group;     ///< null without members
  std::string_view members_name;  ///< see `engine::members_name`
  const clock_watch& clocks;
  const limit_watch& limits;
  gossip::survey& survey;
  gossip::catching_up& catching_up;
  usage_meter& usage;
};

/// See `engine::health`.
std::vector<diagnosis> health_of(const reported_parts& node, const membership::members& members, instant now);
/// See `engine::status`.
engine_status status_of(const reported_parts& node, const membership::members& members, instant now);

}  // namespace hearsay::gossip

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <string>

#include "channel.hpp"
#include "protocol.hpp"

namespace program {

/// A reply that says why the agent has not done something.
reply refusal(std::string why);
/// Returns false if the client has gone. Leaves out the largest objects if the reply is too large, so that
/// they do not hide the rest.
bool send_reply(const channel& client, const reply& answer);
/// JSON for `reply::text`.
std::string json_text(const nlohmann::json& value);

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>

#include <hearsay/node.hpp>

#include "protocol.hpp"

namespace program {

/// Calls `write`, and waits until what it has written is where the option `--wait` of `wanted` asks for it.
reply with_copies(const hearsay::node& node, const request& wanted, const std::function<reply()>& write);

}  // namespace program

// SPDX-License-Identifier: BSL-1.0
#pragma once

/// Both ends of the protocol of spaces, without I/O. Link `hearsay::spaces`.
#include <hearsay/spaces/access.hpp>
#include <hearsay/spaces/client.hpp>
#include <hearsay/spaces/server.hpp>
#include <hearsay/spaces/store.hpp>

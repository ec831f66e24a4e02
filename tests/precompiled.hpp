// SPDX-License-Identifier: BSL-1.0
//
// No header of the engine belongs here, since each change of it would compile the tests of data types again.
#pragma once

#include <hearsay/crdt.hpp>
#include <hearsay/laws.hpp>
#include <hearsay/wire.hpp>

#include "tests/catch.hpp"

// SPDX-License-Identifier: BSL-1.0
#pragma once

/// A simulator that runs a whole cluster in one thread, with virtual time and seeded faults. It uses the same
/// engine as real nodes.

#include <hearsay/sim/choice.hpp>
#include <hearsay/sim/cluster.hpp>
#include <hearsay/sim/invariants.hpp>
#include <hearsay/sim/link.hpp>
#include <hearsay/sim/mutex.hpp>
#include <hearsay/sim/oracle.hpp>
#include <hearsay/sim/seeds.hpp>
#include <hearsay/sim/storm.hpp>
#include <hearsay/sim/topology.hpp>

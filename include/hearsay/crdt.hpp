// SPDX-License-Identifier: BSL-1.0
#pragma once

/// All data types (CMake target hearsay::crdt). They do no I/O, start no threads, and read time only through
/// the clock that the caller passes in.

#include <hearsay/crdt/bounded_counter.hpp>
#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/counter_map.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/dw_flag.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/ew_flag.hpp>
#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/crdt/g_set.hpp>
#include <hearsay/crdt/lexicographic.hpp>
#include <hearsay/crdt/list.hpp>
#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/lww_register.hpp>
#include <hearsay/crdt/marks.hpp>
#include <hearsay/crdt/max_register.hpp>
#include <hearsay/crdt/metrics.hpp>
#include <hearsay/crdt/min_register.hpp>
#include <hearsay/crdt/mv_register.hpp>
#include <hearsay/crdt/named_fields.hpp>
#include <hearsay/crdt/or_counter.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/pn_counter.hpp>
#include <hearsay/crdt/product.hpp>
#include <hearsay/crdt/range.hpp>
#include <hearsay/crdt/record.hpp>
#include <hearsay/crdt/repair.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/resettable_counter.hpp>
#include <hearsay/crdt/rw_set.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/crdt/text_history.hpp>
#include <hearsay/crdt/total_order.hpp>
#include <hearsay/crdt/tree.hpp>
#include <hearsay/crdt/two_phase_set.hpp>
#include <hearsay/crdt/type_name.hpp>
#include <hearsay/crdt/unknown_fields.hpp>
#include <hearsay/wire/field.hpp>

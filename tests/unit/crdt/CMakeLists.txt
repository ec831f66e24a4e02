# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(unit_crdt hearsay::crdt BY_SOURCE)
target_sources(unit_crdt PRIVATE ../../memory.cpp ${PROJECT_SOURCE_DIR}/transport/sim/seeds.cpp)

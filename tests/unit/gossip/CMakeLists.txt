# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(unit_gossip hearsay::sim BY_SOURCE)
set_tests_properties(unit_gossip.engine PROPERTIES PROCESSORS 3) # its cluster of 200 nodes computes for a minute

# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(sim hearsay::sim OPTIMIZED TIMEOUT 1800)
set_tests_properties(sim PROPERTIES COST 1)

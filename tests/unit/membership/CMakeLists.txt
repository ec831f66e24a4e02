# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(unit_membership hearsay::sim OPTIMIZED BY_SOURCE)
target_link_libraries(unit_membership PRIVATE hearsay::laws)

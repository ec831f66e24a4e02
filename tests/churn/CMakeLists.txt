# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(churn hearsay::sim OPTIMIZED BY_SOURCE)
target_link_libraries(churn PRIVATE hearsay::document)

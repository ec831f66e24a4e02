# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(saving hearsay::sim BY_SOURCE)
target_link_libraries(saving PRIVATE hearsay::document)

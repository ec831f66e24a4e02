# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(spaces hearsay::sim OPTIMIZED BY_SOURCE)
target_link_libraries(spaces PRIVATE hearsay::spaces hearsay::document)
target_sources(spaces PRIVATE world.cpp)

# SPDX-License-Identifier: BSL-1.0
add_library(spaces_world STATIC world.cpp)
hearsay_program(spaces_world OPTIMIZED)
target_link_libraries(spaces_world PUBLIC hearsay::sim hearsay::spaces hearsay::document hearsay_test_paths)
hearsay_add_unit_test(spaces spaces_world OPTIMIZED BY_SOURCE)

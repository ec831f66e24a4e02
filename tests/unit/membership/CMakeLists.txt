# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(unit_membership hearsay::sim OPTIMIZED BY_SOURCE)
target_link_libraries(unit_membership PRIVATE hearsay::laws)
if(with_longest) # beside five other tests, it would come close to its time limit
  set_tests_properties(unit_membership.faults PROPERTIES PROCESSORS 4 COST 5)
endif()

# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay::dynamic)
  return()
endif()
hearsay_glob(sources ${CMAKE_CURRENT_SOURCE_DIR}/*.cpp)
hearsay_add_test(storm OPTIMIZED BY_SOURCE SOURCES ${sources} LIBS hearsay::dynamic spaces_world)
if(HEARSAY_TEST_ALL OR HEARSAY_TEST_CI)
  set_tests_properties(storm.storm PROPERTIES PROCESSORS 5) # with less than a core, it would come close to its time limit
endif()

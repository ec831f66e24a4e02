# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay-sim)
  return()
endif()

set(simulate ${PROJECT_SOURCE_DIR}/programs/simulate)
hearsay_add_test(simulate SOURCES test_program.cpp test_parts.cpp ${simulate}/theory.cpp ${simulate}/layout.cpp
                 LIBS hearsay::sim)
add_dependencies(simulate hearsay-sim)

# The pages in a browser. Skipped if there is none.
hearsay_test(simulate_browser COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/browser $<TARGET_FILE:hearsay-sim>)

# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay-pages OR NOT TARGET board)
  return()
endif()

add_dependencies(programs_tests hearsay hearsay-pages hearsay-sim board 06_shared_page 07_shared_canvas)
foreach(part IN ITEMS connection editor editing deployed access package typing status)
  hearsay_test(pages.${part} HOST_NETWORK COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${PROJECT_BINARY_DIR} ${part}.mjs)
  set_tests_properties(pages.${part} PROPERTIES PROCESSORS 2 COST 3)
endforeach()

# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET tasks OR NOT TARGET hearsay_python OR HEARSAY_SANITIZE)
  return()
endif()

add_dependencies(programs_tests hearsay_npm hearsay-server hearsay_python)
foreach(part IN ITEMS objects mishaps tabs manual tasks)
  hearsay_test(js.${part} HOST_NETWORK COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${PROJECT_BINARY_DIR} --test-reporter=spec ${part}.mjs)
endforeach()
set_tests_properties(js.mishaps js.tabs js.manual js.tasks PROPERTIES PROCESSORS 2 COST 3)

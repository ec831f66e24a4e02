# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay-server OR NOT TARGET hearsay_python OR NOT TARGET hearsay OR NOT TARGET todo OR HEARSAY_SANITIZE)
  return()
endif()

add_dependencies(programs_tests hearsay-server hearsay_python hearsay todo)
set(python ${PROJECT_SOURCE_DIR}/tests/bindings/python)
foreach(part IN ITEMS access clients mishaps missing_data operation)
  hearsay_test(server.${part} COMMAND ${python}/installed $<TARGET_FILE:hearsay_python> python3 -m pytest -q -p no:cacheprovider
               ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py)
  set_tests_properties(server.${part} PROPERTIES
                       ENVIRONMENT "SERVER=$<TARGET_FILE:hearsay-server>;AGENT=$<TARGET_FILE:hearsay>;EXAMPLE=$<TARGET_FILE:todo>")
endforeach()

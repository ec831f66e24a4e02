# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay_python OR NOT TARGET write_flags OR NOT TARGET hearsay OR HEARSAY_SANITIZE) # the interpreter has no sanitizers
  return()
endif()

add_dependencies(programs_tests hearsay_python write_flags hearsay hearsay_c)
file(GLOB parts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py)
list(TRANSFORM parts REPLACE "^test_(.*)[.]py$" "\\1")
if(NOT with_longest)
  list(REMOVE_ITEM parts from_sources versions) # compiles the library; needs two more Pythons
endif()
foreach(part IN LISTS parts)
  set(limit "")
  if(part STREQUAL from_sources)
    set(limit BUILDS_LIBRARY)
  endif()
  hearsay_test(python.${part} ${limit} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed $<TARGET_FILE:hearsay_python>
           python3 -m pytest -q -p no:cacheprovider --basetemp ${CMAKE_CURRENT_BINARY_DIR}/${part} ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py)
  set_tests_properties(python.${part} PROPERTIES ENVIRONMENT "WRITE_FLAGS=$<TARGET_FILE:write_flags>;AGENT=$<TARGET_FILE:hearsay>;LIBRARY=$<TARGET_FILE:hearsay_c>")
endforeach()
set_tests_properties(python.deployments PROPERTIES COST 5)

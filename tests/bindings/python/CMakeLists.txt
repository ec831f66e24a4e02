# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay_python OR NOT TARGET write_flags OR NOT TARGET hearsay OR HEARSAY_SANITIZE) # the interpreter has no sanitizers
  return()
endif()

add_dependencies(programs_tests hearsay_python write_flags hearsay hearsay_c)
hearsay_glob(parts RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py)
list(TRANSFORM parts REPLACE "^test_(.*)[.]py$" "\\1")
if(NOT with_longest)
  list(REMOVE_ITEM parts from_sources versions) # compiles the library; needs two more Pythons
endif()

# python_test(<name> <part> <limit> <option of pytest>...)
function(python_test name part limit)
  hearsay_test(python.${name} ${limit} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/installed $<TARGET_FILE:hearsay_python>
           python3 -m pytest -q -p no:cacheprovider --basetemp ${CMAKE_CURRENT_BINARY_DIR}/${name} ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py ${ARGN})
  set_tests_properties(python.${name} PROPERTIES ENVIRONMENT "WRITE_FLAGS=$<TARGET_FILE:write_flags>;AGENT=$<TARGET_FILE:hearsay>;LIBRARY=$<TARGET_FILE:hearsay_c>")
endfunction()

foreach(part IN LISTS parts)
  if(part STREQUAL from_sources)
    python_test(${part} ${part} BUILDS_LIBRARY)
    set_tests_properties(python.${part} PROPERTIES COST 5 PROCESSORS 3)
  elseif(NOT part STREQUAL deployments)
    python_test(${part} ${part} "")
  endif()
endforeach()
# Each server keeps several processes busy, and has a time limit of its own.
foreach(servers IN ITEMS "gunicorn and not gevent" gevent uwsgi "uvicorn and not gunicorn" rq)
  string(REGEX REPLACE " .*" "" name "${servers}")
  python_test(deployments.${name} deployments "" -k "${servers}")
  set_tests_properties(python.deployments.${name} PROPERTIES COST 5 PROCESSORS 3)
endforeach()

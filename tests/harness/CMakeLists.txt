# SPDX-License-Identifier: BSL-1.0
if(NOT HEARSAY_PYTHON)
  return()
endif()

foreach(part IN ITEMS watchdog caches setup units dependencies)
  hearsay_test(harness.${part} COMMAND ${HEARSAY_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py)
endforeach()

# SPDX-License-Identifier: BSL-1.0
foreach(part IN ITEMS environment package)
  hearsay_test(conda.${part} BUILDS_LIBRARY HOST_NETWORK COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${part})
  set_tests_properties(conda.${part} PROPERTIES RUN_SERIAL ON) # each builds on all cores
endforeach()

# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET chat)
  return()
endif()

hearsay_add_test(bindings_c SOURCES test_c.cpp LIBS hearsay::c hearsay::node hearsay_uses::nlohmann_json)
add_dependencies(bindings_c chat)

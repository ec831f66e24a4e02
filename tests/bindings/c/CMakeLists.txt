# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET chat)
  return()
endif()

hearsay_add_test(bindings_c SOURCES test_c.cpp LIBS hearsay::c hearsay::node nlohmann_json::nlohmann_json)
add_dependencies(bindings_c chat)

# In CI, only short tests run these libraries under AddressSanitizer. Optimizing them would take minutes.
if(HEARSAY_TEST_CI AND HEARSAY_SANITIZE MATCHES address)
  foreach(target IN ITEMS hearsay_document hearsay_gossip hearsay_node hearsay_dynamic hearsay_c_code)
    target_compile_options(${target} PRIVATE -O0)
  endforeach()
endif()

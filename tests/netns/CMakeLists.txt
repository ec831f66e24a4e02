# SPDX-License-Identifier: BSL-1.0
# These tests measure times of an ordinary build, so they are left out with sanitizers.
if(NOT HEARSAY_WITH_NODE OR HEARSAY_SANITIZE)
  return()
endif()

# Each member runs in its own network namespace. The tests cut links between them.
add_executable(netns_peer peer.cpp)
hearsay_program(netns_peer)
target_include_directories(netns_peer PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(netns_peer PRIVATE hearsay::node)

hearsay_add_test(netns SOURCES test_links.cpp LIBS hearsay::crdt)
add_dependencies(netns netns_peer)
set_tests_properties(netns PROPERTIES PROCESSORS 2 COST 3)

# The programs on hosts with names, NATs and changing addresses, and in containers.
if(TARGET hearsay AND TARGET hearsay-pages AND TARGET hearsay_redis AND TARGET board)
  add_dependencies(library_tests hearsay hearsay-pages hearsay_redis board 02_shared_counter)
  foreach(part IN ITEMS names nats large programs containers monitoring operating backups)
    hearsay_test(netns.${part} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${PROJECT_BINARY_DIR}/examples ${CMAKE_CURRENT_SOURCE_DIR}/test_${part}.py)
    set_tests_properties(netns.${part} PROPERTIES PROCESSORS 2 COST 3)
  endforeach()
else()
  hearsay_skip(netns.programs "this build lacks one of the programs")
endif()
if(TARGET hearsay AND TARGET hearsay_python)
  add_dependencies(library_tests hearsay hearsay_python)
  hearsay_test(netns.python COMMAND ${PROJECT_SOURCE_DIR}/tests/bindings/python/installed $<TARGET_FILE:hearsay_python>
           ${CMAKE_CURRENT_SOURCE_DIR}/run ${PROJECT_BINARY_DIR}/examples ${CMAKE_CURRENT_SOURCE_DIR}/test_python.py)
else()
  hearsay_skip(netns.python "this build lacks the agent or the module for Python")
endif()

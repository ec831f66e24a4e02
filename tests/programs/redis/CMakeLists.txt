# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay_redis OR NOT TARGET hearsay OR NOT HEARSAY_INSTALL)
  return()
endif()
hearsay_add_test(redis_keyspace SOURCES test_keyspace.cpp ../../../programs/redis/entry.cpp ../../../programs/redis/keyspace.cpp
                 ../../../programs/redis/unshown.cpp LIBS hearsay::sim)

add_library(redis_faults MODULE faults.cpp)
hearsay_warnings(redis_faults)

foreach(program IN ITEMS hearsay hearsay-pages hearsay-sim hearsay_redis) # ../installed needs them all
  if(TARGET ${program})
    add_dependencies(programs_tests ${program})
  endif()
endforeach()
set(parts rules operating trouble random)
if(HEARSAY_TEST_ALL)
  list(APPEND parts clients)
endif()
foreach(server IN ITEMS redis valkey)
  find_program(HEARSAY_${server} ${server}-server DOC "Loads the module in its tests")
  if(NOT HEARSAY_${server})
    continue()
  endif()
  if(server STREQUAL valkey)
    list(REMOVE_ITEM parts trouble) # Valkey binds a module to the C library itself, past LD_PRELOAD
  endif()
  foreach(part IN LISTS parts)
    hearsay_test(${server}.${part} HOST_NETWORK COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${HEARSAY_${server}} ${PROJECT_BINARY_DIR} test_${part})
  endforeach()
endforeach()
if(NOT HEARSAY_redis AND NOT HEARSAY_valkey)
  hearsay_skip(redis "redis-server is missing")
endif()

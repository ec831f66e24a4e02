# SPDX-License-Identifier: BSL-1.0

# The data type of the shared keys, which the agent merges, too.
set(of_type ${CMAKE_CURRENT_SOURCE_DIR}/entry.cpp ${CMAKE_CURRENT_SOURCE_DIR}/keyspace.cpp)
add_library(hearsay_keyspace STATIC ${of_type})
set_target_properties(hearsay_keyspace PROPERTIES POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden DISABLE_PRECOMPILE_HEADERS ON)
hearsay_program(hearsay_keyspace)
target_link_libraries(hearsay_keyspace PUBLIC hearsay::crdt)

hearsay_glob(sources *.cpp)
list(REMOVE_ITEM sources ${of_type})
add_library(hearsay_redis MODULE ${sources})
hearsay_program(hearsay_redis)
target_link_libraries(hearsay_redis PRIVATE hearsay_common hearsay_keyspace)
if(NOT APPLE)
  target_link_options(hearsay_redis PRIVATE LINKER:--exclude-libs,ALL LINKER:-z,nodelete)
endif()
set_target_properties(hearsay_redis PROPERTIES PREFIX "" OUTPUT_NAME hearsay CXX_VISIBILITY_PRESET hidden
                      DISABLE_PRECOMPILE_HEADERS ON)

# SPDX-License-Identifier: BSL-1.0

# Each node runs in its own process. The tests kill and pause them.
add_executable(process_peer peer.cpp)
hearsay_program(process_peer)
target_include_directories(process_peer PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(process_peer PRIVATE hearsay::node)

# A program with a node that forks.
add_executable(process_forker forker.cpp)
hearsay_program(process_forker)
target_include_directories(process_forker PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(process_forker PRIVATE hearsay::node)

# Nodes at the exit of a process, under signals, and near the limit of open files. glibc overwrites freed memory in these tests.
set(overwrite_freed GLIBC_TUNABLES=glibc.malloc.perturb=165:glibc.malloc.tcache_count=0)
add_executable(process_host host.cpp)
hearsay_program(process_host)
target_include_directories(process_host PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(process_host PRIVATE hearsay::node)
foreach(case IN ITEMS exit signals crash file_limit)
  hearsay_test(process_host.${case} COMMAND process_host ${case})
endforeach()
set_tests_properties(process_host.exit PROPERTIES ENVIRONMENT ${overwrite_freed})
if(TARGET hearsay_client)
  add_executable(process_late_client late_client.cpp)
  hearsay_program(process_late_client)
  target_link_libraries(process_late_client PRIVATE hearsay::client)
  hearsay_test(process_late_client COMMAND process_late_client)
  set_tests_properties(process_late_client PROPERTIES ENVIRONMENT ${overwrite_freed})
endif()

# A plugin that links hearsay again, hides its symbols, and has the opposite setting of NDEBUG.
add_library(process_plugin MODULE module.cpp)
hearsay_warnings(process_plugin)
target_include_directories(process_plugin PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_options(process_plugin PRIVATE -O0 $<IF:$<CONFIG:Debug>,-DNDEBUG,-UNDEBUG>)
target_link_libraries(process_plugin PRIVATE hearsay::node)
if(NOT APPLE)
  target_link_options(process_plugin PRIVATE LINKER:--exclude-libs,ALL)
endif()
set_target_properties(process_plugin PROPERTIES CXX_VISIBILITY_PRESET hidden)

hearsay_add_test(process_nodes SOURCES test_nodes.cpp test_fork.cpp test_upgrade.cpp test_modules.cpp module.cpp
                 LIBS hearsay::node ${CMAKE_DL_LIBS})
add_dependencies(process_nodes process_peer process_forker process_plugin)

add_executable(process_writer writer.cpp)
hearsay_program(process_writer)
target_include_directories(process_writer PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(process_writer PRIVATE hearsay::node)
add_executable(process_rewriter rewriter.cpp)
hearsay_program(process_rewriter)
target_include_directories(process_rewriter PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(process_rewriter PRIVATE hearsay::node)
hearsay_add_test(process_disk SOURCES test_disk.cpp test_trouble.cpp LIBS hearsay::node)
add_dependencies(process_disk process_writer process_rewriter)

# Two versions of one program.
foreach(version IN ITEMS 1 2)
  add_executable(upgraded_${version} upgraded.cpp)
  hearsay_program(upgraded_${version})
  target_include_directories(upgraded_${version} PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_definitions(upgraded_${version} PRIVATE VERSION=${version})
  target_link_libraries(upgraded_${version} PRIVATE hearsay::node)
  add_dependencies(process_nodes upgraded_${version})
endforeach()

# SPDX-License-Identifier: BSL-1.0
find_package(benchmark QUIET)
if(NOT benchmark_FOUND)
  message(STATUS "hearsay: the benchmarks are left out, since Google Benchmark is missing (Debian: libbenchmark-dev)")
  return()
endif()

add_executable(bench_crdt crdt.cpp sizes.cpp table.cpp)
hearsay_program(bench_crdt)
target_link_libraries(bench_crdt PRIVATE hearsay::crdt benchmark::benchmark)

add_executable(bench_causal causal.cpp table.cpp)
hearsay_program(bench_causal)
target_link_libraries(bench_causal PRIVATE hearsay::crdt benchmark::benchmark)

add_executable(bench_text text.cpp)
hearsay_program(bench_text)
target_link_libraries(bench_text PRIVATE hearsay::crdt)

if(TARGET hearsay_document)
  add_executable(bench_growth growth/main.cpp growth/values.cpp growth/collections.cpp growth/sequences.cpp)
  hearsay_program(bench_growth)
  set_target_properties(bench_growth PROPERTIES UNITY_BUILD ON) # so clang-tidy takes it for one program
  target_link_libraries(bench_growth PRIVATE hearsay::document)

  add_executable(bench_assignments assignments.cpp)
  hearsay_program(bench_assignments)
  target_link_libraries(bench_assignments PRIVATE hearsay::document)
endif()

add_executable(bench_laws laws.cpp)
hearsay_program(bench_laws)
target_link_libraries(bench_laws PRIVATE hearsay::laws benchmark::benchmark)

add_executable(bench_gossip gossip/main.cpp gossip/run.cpp)
hearsay_program(bench_gossip)
target_link_libraries(bench_gossip PRIVATE hearsay::sim)

add_executable(bench_spread spread.cpp)
hearsay_program(bench_spread)
target_link_libraries(bench_spread PRIVATE hearsay::sim)

add_executable(bench_absence absence.cpp)
hearsay_program(bench_absence)
target_link_libraries(bench_absence PRIVATE hearsay::sim)

add_executable(bench_short_lives short_lives.cpp)
hearsay_program(bench_short_lives)
target_link_libraries(bench_short_lives PRIVATE hearsay::sim)

add_executable(bench_leaves leaves.cpp)
hearsay_program(bench_leaves)
target_link_libraries(bench_leaves PRIVATE hearsay::sim)

# For bench/peers/run only.
add_executable(bench_peers EXCLUDE_FROM_ALL peers/hearsay.cpp)
hearsay_program(bench_peers)
target_link_libraries(bench_peers PRIVATE hearsay::crdt)

# For bench/peers/run_document only.
if(TARGET hearsay_document)
  add_executable(bench_document_peers EXCLUDE_FROM_ALL peers/document.cpp)
  hearsay_program(bench_document_peers)
  target_link_libraries(bench_document_peers PRIVATE hearsay::document)
endif()

# For bench/peers/run_text only.
if(TARGET hearsay_uses::nlohmann_json)
  add_executable(bench_text_peers EXCLUDE_FROM_ALL peers/text.cpp)
  hearsay_program(bench_text_peers)
  target_include_directories(bench_text_peers PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bench_text_peers PRIVATE hearsay::crdt hearsay_uses::nlohmann_json)
endif()

add_executable(bench_membership membership.cpp)
hearsay_program(bench_membership)
target_link_libraries(bench_membership PRIVATE hearsay::sim)

if(TARGET board)
  add_executable(bench_board board.cpp)
  hearsay_program(bench_board)
  target_link_libraries(bench_board PRIVATE hearsay_test_paths hearsay_uses::fmt PkgConfig::httplib hearsay_uses::nlohmann_json)
  target_compile_features(bench_board PRIVATE cxx_std_20)
  add_dependencies(bench_board board)
endif()

if(HEARSAY_WITH_NODE)
  add_executable(bench_files files.cpp)
  hearsay_program(bench_files)
  target_link_libraries(bench_files PRIVATE hearsay::node hearsay_uses::libsodium)

  add_executable(bench_status status.cpp)
  hearsay_program(bench_status)
  target_link_libraries(bench_status PRIVATE hearsay::node hearsay::sim)

  add_executable(bench_trouble trouble.cpp)
  hearsay_program(bench_trouble)
  target_include_directories(bench_trouble PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bench_trouble PRIVATE hearsay::node hearsay::sim)

  add_executable(bench_anti_entropy anti_entropy.cpp)
  hearsay_program(bench_anti_entropy)
  target_include_directories(bench_anti_entropy PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bench_anti_entropy PRIVATE hearsay::node hearsay::sim)

  foreach(name load members updates through_a_node)
    add_executable(bench_${name} ${name}.cpp)
    hearsay_program(bench_${name})
    target_include_directories(bench_${name} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(bench_${name} PRIVATE hearsay::node)
  endforeach()

  add_executable(bench_secure secure.cpp)
  hearsay_program(bench_secure)
  target_link_libraries(bench_secure PRIVATE hearsay::node)

  add_executable(bench_attacks attacks.cpp)
  hearsay_program(bench_attacks)
  target_include_directories(bench_attacks PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bench_attacks PRIVATE hearsay::node hearsay_uses::cppzmq)

  add_executable(bench_storage storage.cpp)
  hearsay_program(bench_storage)
  target_link_libraries(bench_storage PRIVATE hearsay::node hearsay_uses::SQLite3)

  # For bench/languages/run only.
  if(TARGET hearsay_c)
    add_executable(bench_c EXCLUDE_FROM_ALL languages/c.cpp)
    hearsay_program(bench_c)
    target_link_libraries(bench_c PRIVATE hearsay::node hearsay::c)
  endif()

  add_executable(bench_processes processes.cpp)
  hearsay_program(bench_processes)
  target_link_libraries(bench_processes PRIVATE hearsay::node)

  # For bench/redis/run only.
  add_executable(bench_redis EXCLUDE_FROM_ALL redis/main.cpp)
  hearsay_program(bench_redis)
  target_link_libraries(bench_redis PRIVATE hearsay::node)

  # For bench/production/run only.
  add_executable(bench_production EXCLUDE_FROM_ALL production/main.cpp)
  hearsay_program(bench_production)
  target_include_directories(bench_production PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bench_production PRIVATE hearsay::node hearsay_uses::SQLite3)

  # For bench/spaces/run only.
  if(TARGET hearsay_server)
    add_executable(bench_spaces EXCLUDE_FROM_ALL spaces/clients.cpp)
    hearsay_program(bench_spaces OPTIMIZED)
    target_include_directories(bench_spaces PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(bench_spaces PRIVATE hearsay::server hearsay_uses::SQLite3)
  endif()

  # For bench/serf/run only.
  add_executable(bench_serf EXCLUDE_FROM_ALL serf/main.cpp)
  hearsay_program(bench_serf)
  target_include_directories(bench_serf PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(bench_serf PRIVATE hearsay::crdt hearsay_uses::Threads)

  add_executable(bench_serf_node EXCLUDE_FROM_ALL serf/node.cpp)
  hearsay_program(bench_serf_node)
  target_link_libraries(bench_serf_node PRIVATE hearsay::node)
endif()

# SPDX-License-Identifier: BSL-1.0
if(NOT HEARSAY_BUILD_EXAMPLES)
  return()
endif()

# test_<example>.cpp runs the program of that example, as the CTest test examples.<example>.
set(examples 01_two_replicas 03_your_own_type 04_simulated_cluster)
set(sources "")
set(library hearsay::crdt)
if(HEARSAY_WITH_NODE)
  set(library hearsay::node)
  list(APPEND examples 02_shared_counter 05_shared_text 08_own_transport word_count cassandra_ring redis_slots
       rate_limiter todo)
  set(sources test_words.cpp ${PROJECT_SOURCE_DIR}/examples/word_count/words.cpp)
endif()
list(TRANSFORM examples REPLACE "(.+)" "test_\\1.cpp" OUTPUT_VARIABLE tests)
hearsay_add_test(examples BY_SOURCE SOURCES ${tests} ${sources} LIBS ${library})
add_dependencies(examples ${examples})

if(TARGET sessions)
  hearsay_add_test(example_sessions SOURCES test_sessions.cpp LIBS hearsay::node PkgConfig::httplib)
  add_dependencies(example_sessions sessions)
endif()
if(TARGET consul_services)
  find_package(nlohmann_json REQUIRED)
  hearsay_add_test(example_consul_services SOURCES test_consul_services.cpp
                   LIBS hearsay::node PkgConfig::httplib nlohmann_json::nlohmann_json)
  add_dependencies(example_consul_services consul_services)
endif()

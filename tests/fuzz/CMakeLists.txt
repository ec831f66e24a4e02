# SPDX-License-Identifier: BSL-1.0

# hearsay_add_fuzz_target(<name> LIBS <target>... [MUTATIONS <number>] [SOURCES <file>...]): fuzz_<name>.cpp defines
# LLVMFuzzerTestOneInput.
# The test replay_<name> works with any compiler. It runs each file of the corpus <name>, and MUTATIONS mutations of it
# (the default is in replay.cpp). The preset "fuzz" also builds the fuzzer fuzz_<name>. README.md explains its use.
function(hearsay_add_fuzz_target name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "MUTATIONS" "LIBS;SOURCES")
  set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})

  add_executable(replay_${name} replay.cpp fuzz_${name}.cpp ${arg_SOURCES})
  hearsay_test(replay_${name} COMMAND replay_${name} ${corpus} ${arg_MUTATIONS})
  set(targets replay_${name})

  if(HEARSAY_SANITIZE MATCHES "fuzzer")
    add_executable(fuzz_${name} fuzz_${name}.cpp ${arg_SOURCES})
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
    add_dependencies(fuzzers fuzz_${name})
    list(APPEND targets fuzz_${name})
  endif()
  foreach(target IN LISTS targets)
    hearsay_program(${target})
    target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${target} PRIVATE ${arg_LIBS})
  endforeach()
endfunction()

add_custom_target(fuzzers)
hearsay_add_fuzz_target(wire LIBS hearsay::gossip)
hearsay_add_fuzz_target(types LIBS hearsay::gossip hearsay::document Catch2::Catch2)
hearsay_add_fuzz_target(session LIBS hearsay::sim MUTATIONS 20)
if(HEARSAY_WITH_NODE)
  hearsay_add_fuzz_target(keys LIBS hearsay::node hearsay_uses::libsodium hearsay_uses::cppzmq MUTATIONS 100)
  hearsay_add_fuzz_target(network LIBS hearsay::node MUTATIONS 300)
endif()
hearsay_add_fuzz_target(spaces LIBS hearsay::sim hearsay::spaces hearsay::document MUTATIONS 100 SOURCES ../spaces/world.cpp)
if(TARGET hearsay-server)
  hearsay_add_fuzz_target(server LIBS hearsay::client hearsay::spaces hearsay_jwt hearsay_uses::nlohmann_json MUTATIONS 1000
                          SOURCES ${PROJECT_SOURCE_DIR}/programs/server/tokens.cpp)
endif()
hearsay_add_fuzz_target(entries LIBS hearsay::gossip MUTATIONS 2000 SOURCES ${PROJECT_SOURCE_DIR}/bindings/js/core/record_log.cpp)
if(TARGET hearsay_c)
  hearsay_add_fuzz_target(c LIBS hearsay::c hearsay::crdt MUTATIONS 500)
endif()
if(with_longest)
  hearsay_add_fuzz_target(laws LIBS hearsay::laws MUTATIONS 300)
endif()

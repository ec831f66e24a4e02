# SPDX-License-Identifier: BSL-1.0
file(GLOB_RECURSE sources CONFIGURE_DEPENDS gossip/*.cpp membership/*.cpp)
hearsay_library(gossip ${sources})
target_link_libraries(hearsay_gossip PUBLIC hearsay_crdt)
target_include_directories(hearsay_gossip INTERFACE $<BUILD_INTERFACE:${forwarding_headers}>)

file(GLOB sources CONFIGURE_DEPENDS spaces/*.cpp)
hearsay_library(spaces ${sources})
target_link_libraries(hearsay_spaces PUBLIC hearsay_gossip)

file(GLOB sources CONFIGURE_DEPENDS sim/*.cpp)
hearsay_library(sim ${sources})
target_link_libraries(hearsay_sim PUBLIC hearsay_gossip)

# ARM would round a product and a sum once where x86 rounds twice, and a seed would give another simulation.
foreach(target hearsay_gossip hearsay_sim)
  target_compile_options(${target} PRIVATE $<$<NOT:$<CXX_COMPILER_ID:MSVC>>:-ffp-contract=off>)
endforeach()

if(HEARSAY_WITH_NODE)
  file(GLOB sources CONFIGURE_DEPENDS discovery/*.cpp files/*.cpp keys/*.cpp node/*.cpp sqlite/*.cpp system/*.cpp zmq/*.cpp)
  hearsay_library(node ${sources})
  target_compile_definitions(hearsay_node PUBLIC HEARSAY_COMPILED_BY_${CMAKE_CXX_COMPILER_ID})
  target_link_libraries(hearsay_node PUBLIC hearsay_gossip PRIVATE cppzmq PkgConfig::libsodium SQLite::SQLite3 Threads::Threads)

  if(nlohmann_json_FOUND)
    file(GLOB sources CONFIGURE_DEPENDS dynamic/*.cpp)
    hearsay_library(dynamic ${sources})
    target_link_libraries(hearsay_dynamic PUBLIC hearsay_node hearsay_document)
  endif()

  if(TARGET OpenSSL::SSL)
    file(GLOB sockets CONFIGURE_DEPENDS websocket/*.cpp)
    file(GLOB sources CONFIGURE_DEPENDS client/*.cpp)
    hearsay_library(client ${sockets} ${sources})
    target_link_libraries(hearsay_client PUBLIC hearsay_node PRIVATE hearsay_spaces OpenSSL::SSL)
    # Beast takes long to compile, and rarely has to be compiled again.
    target_compile_options(hearsay_client PRIVATE $<$<CONFIG:Debug>:-O0>)
    set_target_properties(hearsay_client PROPERTIES UNITY_BUILD_MODE GROUP)
    set_source_files_properties(${sockets} PROPERTIES UNITY_GROUP sockets)
    set_source_files_properties(${sources} PROPERTIES UNITY_GROUP link)
    if(TARGET hearsay_dynamic)
      file(GLOB sources CONFIGURE_DEPENDS server/*.cpp)
      hearsay_library(server ${sources})
      target_link_libraries(hearsay_server PUBLIC hearsay_client hearsay_dynamic hearsay_spaces PRIVATE PkgConfig::libsodium SQLite::SQLite3)
    endif()
  else()
    message(STATUS "hearsay: the client and the server of spaces are left out, since OpenSSL is missing (Debian: libssl-dev)")
  endif()
endif()

# In the everyday tests, each of the two largest libraries has two halves. A change of one file then compiles only its half.
if(HEARSAY_BUILD_TESTS AND CMAKE_BUILD_TYPE STREQUAL Debug AND CMAKE_CXX_COMPILER_ID MATCHES Clang AND HEARSAY_WITH_NODE AND NOT HEARSAY_SANITIZE)
  set_target_properties(hearsay_gossip hearsay_node PROPERTIES UNITY_BUILD_BATCH_SIZE 28)
endif()

# SPDX-License-Identifier: BSL-1.0
hearsay_glob(sources RECURSE gossip/*.cpp membership/*.cpp)
hearsay_library(gossip ${sources})
target_link_libraries(hearsay_gossip PUBLIC hearsay_crdt)
hearsay_unit(hearsay_gossip engine HOT gossip/*.cpp gossip/peers/*.cpp gossip/rounds/*.cpp)
hearsay_unit(hearsay_gossip ledger HOT gossip/ledger/*.cpp gossip/object/*.cpp)
hearsay_unit(hearsay_gossip members COLD PART_OF ledger membership/*.cpp gossip/status/*.cpp gossip/options.cpp gossip/engine_parts.cpp)
hearsay_unit(hearsay_gossip delivery HOT PART_OF engine gossip/comparison/*.cpp gossip/delivery/*.cpp gossip/status/*_watch.cpp)

hearsay_glob(sources spaces/*.cpp)
hearsay_library(spaces ${sources})
target_link_libraries(hearsay_spaces PUBLIC hearsay_gossip)

hearsay_glob(sources sim/*.cpp)
hearsay_library(sim ${sources})
target_link_libraries(hearsay_sim PUBLIC hearsay_gossip)

# ARM would round a product and a sum once where x86 rounds twice, and a seed would give another simulation.
foreach(target hearsay_gossip hearsay_sim)
  target_compile_options(${target} PRIVATE $<$<NOT:$<CXX_COMPILER_ID:MSVC>>:-ffp-contract=off>)
endforeach()

if(HEARSAY_WITH_NODE)
  hearsay_glob(sources discovery/*.cpp files/*.cpp keys/*.cpp node/*.cpp node/*/*.cpp sqlite/*.cpp system/*.cpp zmq/*.cpp)
  hearsay_library(node ${sources})
  target_compile_definitions(hearsay_node PUBLIC HEARSAY_COMPILED_BY_${CMAKE_CXX_COMPILER_ID})
  target_link_libraries(hearsay_node PUBLIC hearsay_gossip PRIVATE $<BUILD_INTERFACE:hearsay_uses::cppzmq>
                        hearsay_uses::libzmq hearsay_uses::libsodium hearsay_uses::SQLite3 hearsay_uses::Threads)
  hearsay_unit(hearsay_node node node/*.cpp node/*/*.cpp sqlite/*.cpp system/*.cpp zmq/*.cpp)
  hearsay_unit(hearsay_node types HOT PART_OF node node/new_object.cpp)
  hearsay_unit(hearsay_node services COLD discovery/*.cpp files/*.cpp keys/*.cpp node/admission.cpp node/backups.cpp node/checked_options.cpp
               node/file*.cpp node/folder/folder_options.cpp node/import_run.cpp node/invitation.cpp node/majority_waits.cpp
               node/status.cpp sqlite/descriptor_database.cpp sqlite/exports.cpp sqlite/find_records.cpp)

  if(TARGET hearsay_uses::nlohmann_json)
    hearsay_glob(sources dynamic/*.cpp)
    hearsay_library(dynamic ${sources})
    target_link_libraries(hearsay_dynamic PUBLIC hearsay_node hearsay_document)
  endif()

  if(TARGET hearsay_uses::OpenSSL)
    hearsay_glob(sources websocket/*.cpp client/*.cpp)
    hearsay_library(client ${sources})
    target_link_libraries(hearsay_client PUBLIC hearsay_node PRIVATE hearsay_spaces hearsay_uses::OpenSSL)
    # Asio and Beast get other namespaces, so the linker cannot mix them with a program's own, which may be configured differently.
    # Without the last definition, Asio on ARM keeps the state of its threads in a static variable that ends before a global node does.
    target_compile_definitions(hearsay_client PRIVATE asio=hearsay_asio beast=hearsay_beast BOOST_ASIO_HAS_THREAD_KEYWORD_EXTENSION=1)
    # Beast takes long to compile, and rarely has to be compiled again.
    target_compile_options(hearsay_client PRIVATE $<$<CONFIG:Debug>:-O0>)
    hearsay_unit(hearsay_client sockets websocket/*.cpp)
    hearsay_unit(hearsay_client link client/*.cpp)
    if(TARGET hearsay_dynamic)
      hearsay_glob(sources server/*.cpp)
      hearsay_library(server ${sources})
      target_link_libraries(hearsay_server PUBLIC hearsay_client hearsay_dynamic hearsay_spaces
                            PRIVATE hearsay_uses::libsodium hearsay_uses::SQLite3)
    endif()
  else()
    message(STATUS "hearsay: the client and the server of spaces are left out, since OpenSSL is missing (Debian: libssl-dev)")
  endif()
endif()

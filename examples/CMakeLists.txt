# SPDX-License-Identifier: BSL-1.0

# Without precompiled headers, an example fails to compile if it lacks an include. Only scripts/test --all checks that.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ${with_longest})

# hearsay_example(<folder> <library>): builds all sources of a folder into an executable of the same name.
function(hearsay_example folder library)
  hearsay_glob(sources ${folder}/*.cpp)
  add_executable(${folder} ${sources})
  hearsay_program(${folder})
  target_link_libraries(${folder} PRIVATE ${library})
  set_target_properties(${folder} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${folder})
endfunction()

hearsay_example(01_two_replicas hearsay::crdt)
hearsay_example(03_your_own_type hearsay::laws)
hearsay_example(04_simulated_cluster hearsay::sim)

if(HEARSAY_WITH_NODE)
  hearsay_example(02_shared_counter hearsay::node)
  hearsay_example(05_shared_text hearsay::node)
  hearsay_example(08_own_transport hearsay::gossip)  # needs POSIX, as a node does
  hearsay_example(word_count hearsay::node)
  hearsay_example(cassandra_ring hearsay::node)
  hearsay_example(redis_slots hearsay::node)
  hearsay_example(rate_limiter hearsay::node)
  if(TARGET hearsay_document AND TARGET hearsay_client)
    hearsay_example(todo "hearsay::client;hearsay::document")
  endif()
  if(TARGET hearsay_c)
    add_subdirectory(c)
    hearsay_warnings(chat)
    if(HEARSAY_SANITIZE) # the library needs the sanitizers' code for C++
      set_target_properties(chat PROPERTIES LINKER_LANGUAGE CXX)
    endif()
    add_executable(write_flags python/write_flags.cpp)
    hearsay_program(write_flags)
    target_link_libraries(write_flags PRIVATE hearsay::node)
  endif()
  if(TARGET hearsay_web)
    hearsay_add_folder(06_shared_page)
    hearsay_add_folder(07_shared_canvas)
    hearsay_add_folder(board NEEDS cli11)
  endif()
  if(TARGET hearsay_wasm AND TARGET hearsay_npm AND TARGET hearsay-server)
    add_custom_target(tasks DEPENDS hearsay_npm hearsay-server) # what tasks/start and editor/start need
  endif()
  hearsay_add_folder(consul_services NEEDS json httplib)
  hearsay_add_folder(sessions NEEDS httplib)
endif()

# SPDX-License-Identifier: BSL-1.0
find_package(Catch2 REQUIRED)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 22) # the sources of a batch share their instances of templates

include(harness/add_test.cmake)

# hearsay_check_folder(<folder> <label>): each test of the folder has a time limit, and an empty folder counts as a skipped test.
function(hearsay_check_folder folder label)
  get_directory_property(tests DIRECTORY ${folder} TESTS)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  if(NOT tests AND NOT targets)
    hearsay_skip(${folder} "this build lacks a target that tests/${folder}/CMakeLists.txt asks for")
    set_tests_properties(${folder} PROPERTIES LABELS ${label})
  endif()
  get_property(limited GLOBAL PROPERTY HEARSAY_TESTS)
  list(REMOVE_ITEM tests ${limited})
  if(tests)
    message(SEND_ERROR "These tests in tests/${folder} have no time limit: ${tests}. Add them with hearsay_test instead of add_test.")
  endif()
  get_directory_property(below DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(each IN LISTS below)
    file(RELATIVE_PATH each ${CMAKE_CURRENT_SOURCE_DIR} ${each})
    hearsay_check_folder(${each} ${label})
  endforeach()
endfunction()

# hearsay_add_tests(<label> <folder>...): adds the folders, and gives their tests this label. The target <label>_tests builds the
# targets of these folders.
function(hearsay_add_tests label)
  add_custom_target(${label}_tests)
  foreach(folder IN LISTS ARGN)
    if((folder IN_LIST need_node AND NOT HEARSAY_WITH_NODE) OR (folder IN_LIST long AND NOT HEARSAY_TEST_ALL)
       OR (folder IN_LIST longest AND NOT with_longest))
      continue()
    endif()
    add_subdirectory(${folder})
    hearsay_check_folder(${folder} ${label})
    set_property(DIRECTORY ${folder} PROPERTY LABELS ${label})
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
      get_target_property(excluded ${target} EXCLUDE_FROM_ALL)
      if(NOT excluded)
        add_dependencies(${label}_tests ${target})
      endif()
    endforeach()
  endforeach()
endfunction()

set(need_node unit/node process)
set(long project/must_not_compile)
set(longest broken project/conda project/headers)

# Each label is a stage of scripts/test.
hearsay_add_tests(quick types golden unit/crdt unit/wire unit/gossip unit/node project/layers project/readme)
hearsay_add_tests(library unit/document unit/membership unit/dynamic unit/server laws broken traces sim confirmations churn spaces saving
                  storm fuzz process netns bindings/c)
hearsay_add_tests(programs examples examples/board programs/agent programs/redis programs/simulate programs/pages programs/web
                  programs/kinds programs/server bindings/python bindings/js)
hearsay_add_tests(project harness released platforms project/conda project/consumer project/manual project/headers
                  project/macros project/must_not_compile)

set(HEARSAY_UNOPTIMIZED "" CACHE STRING "Targets to compile with -O0, because their tests end sooner than the optimizer would")
mark_as_advanced(HEARSAY_UNOPTIMIZED)
foreach(target IN LISTS HEARSAY_UNOPTIMIZED)
  target_compile_options(${target} PRIVATE -O0)
endforeach()

# The linker keeps the first copy of each inline function. Most programs are not optimized in the configuration Debug, and the libraries
# would call their slow copies. So the libraries come first, as options do.
if(HEARSAY_LLD)
  get_property(libraries GLOBAL PROPERTY HEARSAY_COMPONENTS)
  list(TRANSFORM libraries PREPEND hearsay_)
  set(debug_program "$<AND:$<CONFIG:Debug>,$<STREQUAL:$<TARGET_PROPERTY:TYPE>,EXECUTABLE>>")
  foreach(library IN LISTS libraries)
    get_target_property(type ${library} TYPE)
    if(type STREQUAL STATIC_LIBRARY AND NOT library IN_LIST HEARSAY_UNOPTIMIZED)
      set(first "SHELL:-Wl,--whole-archive \"$<TARGET_FILE:${library}>\" -Wl,--no-whole-archive")
      target_link_options(${library} INTERFACE "$<BUILD_INTERFACE:$<${debug_program}:${first}>>")
    endif()
  endforeach()
endif()

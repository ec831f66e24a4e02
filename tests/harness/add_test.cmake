# SPDX-License-Identifier: BSL-1.0
#
# The functions that add tests to CTest.

find_program(HEARSAY_PYTHON python3 HINTS /usr/bin DOC "Runs the watchdog of each test")

# hearsay_test(<name> [BUILDS_LIBRARY] [HOST_NETWORK] COMMAND <word>...): runs a command or a target under the watchdog. tests/README.md
# lists the time limits. The test has a network of its own, unless it asks for HOST_NETWORK.
function(hearsay_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "BUILDS_LIBRARY;HOST_NETWORK;COMMAND_EXPAND_LISTS" "" "COMMAND")
  set(seconds 300)
  if("$ENV{HEARSAY_NIGHTLY}" STREQUAL "1")
    set(seconds 36000)
  elseif(arg_BUILDS_LIBRARY OR CMAKE_CROSSCOMPILING OR ((HEARSAY_TEST_ALL OR HEARSAY_SANITIZE) AND NOT HEARSAY_TEST_CI)) # emulators are slow
    set(seconds 1800)
  endif()
  list(GET arg_COMMAND 0 program)
  if(TARGET ${program})
    list(POP_FRONT arg_COMMAND)
    list(PREPEND arg_COMMAND ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:${program}>)
  endif()
  set(watchdog "")
  if(HEARSAY_PYTHON AND CMAKE_HOST_UNIX)
    set(watchdog ${HEARSAY_PYTHON} -IS ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/watchdog.py ${seconds})
    if(NOT arg_HOST_NETWORK AND NOT CMAKE_CROSSCOMPILING)
      list(PREPEND watchdog ${HEARSAY_PYTHON} -IS ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/own_network.py)
    endif()
    math(EXPR seconds "${seconds} + 90") # CTest waits until the watchdog has printed the stacks
  endif()
  set(expand "")
  if(arg_COMMAND_EXPAND_LISTS)
    set(expand COMMAND_EXPAND_LISTS)
  endif()
  add_test(NAME ${name} COMMAND ${watchdog} ${arg_COMMAND} ${expand})
  # CTest ignores the status of a test with a PASS_REGULAR_EXPRESSION.
  set_tests_properties(${name} PROPERTIES TIMEOUT ${seconds} SKIP_RETURN_CODE 77 FAIL_REGULAR_EXPRESSION "watchdog: the test has not ended")
  set_property(GLOBAL APPEND PROPERTY HEARSAY_TESTS ${name})
endfunction()

# hearsay_skip(<name> <reason>): stands for tests that cannot run here, so that their absence shows.
function(hearsay_skip name reason)
  hearsay_test(${name} COMMAND ${CMAKE_COMMAND} -E echo "skipped: ${reason}")
  set_tests_properties(${name} PROPERTIES SKIP_REGULAR_EXPRESSION skipped)
endfunction()

# hearsay_add_test(<name> [BY_SOURCE] [OPTIMIZED] SOURCES <file>... LIBS <target>...)
# Adds an executable of Catch2 test cases as one CTest test. With BY_SOURCE, each test_<x>.cpp is a CTest test of its
# own, named <name>.<x>. Test cases run in random order, and a failure prints the seed. Several sources are compiled as
# one, so each needs its own namespace. Test cases with the tag [long] run only if HEARSAY_TEST_ALL is on, and HEARSAY_TEST_CI
# leaves out those that also have the tag [longest]. Those with the tag [linux] run on no other system.
function(hearsay_add_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "BY_SOURCE" "" "SOURCES;LIBS")
  add_executable(${name} ${arg_SOURCES})
  hearsay_program(${name} ${arg_UNPARSED_ARGUMENTS})
  if(CMAKE_SIZEOF_VOID_P EQUAL 4) # tests use small numbers of 64 bits as sizes; tests/platforms checks the headers for this warning
    target_compile_options(${name} PRIVATE $<IF:$<CXX_COMPILER_ID:GNU>,-Wno-conversion,-Wno-shorten-64-to-32>)
  endif()
  target_compile_features(${name} PRIVATE cxx_std_20)
  target_link_libraries(${name} PRIVATE ${arg_LIBS} hearsay_test_paths Catch2::Catch2WithMain)
  set(run ${name} --order rand --rng-seed time --warn NoAssertions --min-duration 1)
  set(cases "~[.]")
  if(NOT HEARSAY_TEST_ALL)
    string(APPEND cases "~[long]")
  elseif(HEARSAY_TEST_CI)
    string(APPEND cases "~[longest]")
  endif()
  if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux)
    string(APPEND cases "~[linux]")
  endif()
  if(arg_BY_SOURCE)
    list(TRANSFORM arg_SOURCES REPLACE ".*/" "")
    list(FILTER arg_SOURCES INCLUDE REGEX "^test_")
    list(TRANSFORM arg_SOURCES REPLACE "^test_(.*)[.]cpp$" "\\1")
    foreach(part IN LISTS arg_SOURCES)
      hearsay_test(${name}.${part} COMMAND ${run} --filenames-as-tags "[#test_${part}]${cases}")
      set_tests_properties(${name}.${part} PROPERTIES SKIP_REGULAR_EXPRESSION "No test cases matched")
    endforeach()
  else()
    hearsay_test(${name} COMMAND ${run} ${cases})
  endif()
endfunction()

# hearsay_add_browser_test(<name> SOURCES <file>... [PROGRAMS <target>...]): a test in Chromium. Skipped if there is none.
function(hearsay_add_browser_test name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;PROGRAMS")
  add_executable(${name} ${arg_SOURCES})
  hearsay_program(${name})
  target_link_libraries(${name} PRIVATE hearsay_test_paths Catch2::Catch2WithMain hearsay_uses::nlohmann_json PkgConfig::httplib)
  target_compile_features(${name} PRIVATE cxx_std_20)
  add_dependencies(${name} ${arg_PROGRAMS})
  hearsay_test(${name} HOST_NETWORK COMMAND ${PROJECT_SOURCE_DIR}/tests/programs/web/browser $<TARGET_FILE:${name}>)
  set_tests_properties(${name} PROPERTIES PROCESSORS 2 COST 4)
endfunction()

# hearsay_add_unit_test(<name> <target>): every test_*.cpp of this folder, in one executable.
function(hearsay_add_unit_test name target)
  hearsay_glob(sources ${CMAKE_CURRENT_SOURCE_DIR}/test_*.cpp)
  hearsay_add_test(${name} ${ARGN} SOURCES ${sources} LIBS ${target})
endfunction()

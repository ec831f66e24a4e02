# SPDX-License-Identifier: BSL-1.0

if(HEARSAY_BUILD_TESTS AND CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND CMAKE_SYSTEM_NAME STREQUAL Linux)
  find_program(HEARSAY_LLD ld.lld DOC "Links the tests faster")
endif()

# The programs use std::jthread, for which libc++ before version 20 needs an option.
include(CheckCXXSourceCompiles)
check_cxx_source_compiles("#include <version>\nint main() { static_assert(_LIBCPP_VERSION < 200000, \"\"); }" HEARSAY_OLDER_LIBCXX)
if(HEARSAY_OLDER_LIBCXX)
  add_compile_options($<$<COMPILE_LANGUAGE:CXX>:-fexperimental-library>)
endif()

# hearsay_program(<target> [OPTIMIZED]): the options of tests and examples. The configuration Debug does not optimize most programs,
# since they take longer to compile than to run.
function(hearsay_program target)
  hearsay_warnings(${target})
  target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR}/programs)
  if(HEARSAY_LLD)
    target_link_options(${target} PRIVATE $<$<CONFIG:Debug>:-fuse-ld=lld>)
  endif()
  if(OPTIMIZED IN_LIST ARGN)
    return()
  endif()
  target_compile_options(${target} PRIVATE $<$<CONFIG:Debug>:-O0>)
  if(TARGET hearsay_precompiled AND NOT target STREQUAL hearsay_precompiled)
    target_precompile_headers(${target} REUSE_FROM hearsay_precompiled)
  endif()
endfunction()

# Clang compiles the headers that most programs share once. GCC would gain no time from that.
if(HEARSAY_BUILD_TESTS AND HEARSAY_WITH_NODE AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  find_package(Catch2 REQUIRED)
  file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
  add_library(hearsay_precompiled OBJECT ${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp)
  hearsay_program(hearsay_precompiled)
  target_include_directories(hearsay_precompiled PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(hearsay_precompiled PRIVATE hearsay::laws Catch2::Catch2)
  target_precompile_headers(hearsay_precompiled PRIVATE <tests/precompiled.hpp>)
endif()

# See tests/paths.hpp.
if(HEARSAY_BUILD_TESTS)
  add_library(hearsay_test_paths STATIC tests/paths.cpp)
  hearsay_warnings(hearsay_test_paths)
  target_include_directories(hearsay_test_paths PUBLIC ${PROJECT_SOURCE_DIR})
  target_compile_definitions(hearsay_test_paths PRIVATE SOURCE_FOLDER="${PROJECT_SOURCE_DIR}" BUILD_FOLDER="${PROJECT_BINARY_DIR}")
endif()

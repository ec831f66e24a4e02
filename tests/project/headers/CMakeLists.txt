# SPDX-License-Identifier: BSL-1.0

# Every public header compiles alone, and twice in one source. Building is the test. Headers in detail/ are tested
# through those that include them.
hearsay_glob(headers RECURSE RELATIVE ${PROJECT_SOURCE_DIR}/include ${PROJECT_SOURCE_DIR}/include/*.hpp)
list(FILTER headers EXCLUDE REGEX "/detail/|/laws/types/")  # the latter are parts of hearsay/laws.hpp
if(NOT HEARSAY_WITH_NODE)
  list(FILTER headers EXCLUDE REGEX "^hearsay/node")
endif()
if(NOT TARGET hearsay_document)
  list(FILTER headers EXCLUDE REGEX "^hearsay/(laws/)?document")
endif()
if(NOT TARGET hearsay_dynamic)
  list(FILTER headers EXCLUDE REGEX "^hearsay/dynamic")
endif()
set(sources "")
foreach(header IN LISTS headers)
  string(REGEX REPLACE "hpp$" "cpp" source ${CMAKE_CURRENT_BINARY_DIR}/${header})
  file(CONFIGURE OUTPUT ${source} CONTENT "#include <@header@>\n#include <@header@>\n" @ONLY)
  list(APPEND sources ${source})
endforeach()
add_library(hearsay_headers OBJECT ${sources})
set_target_properties(hearsay_headers PROPERTIES UNITY_BUILD OFF)
hearsay_warnings(hearsay_headers)
target_compile_options(hearsay_headers PRIVATE -O0 -g0)
target_link_libraries(hearsay_headers PRIVATE hearsay_laws hearsay_sim Catch2::Catch2 $<TARGET_NAME_IF_EXISTS:hearsay_uses::nlohmann_json>)

# If another compiler is used and Clang is installed, Clang also checks the whole library, and the laws of every type.
# They form one source, for speed.
find_program(HEARSAY_CLANG clang++ DOC "Checks the library if another compiler builds it")
if(HEARSAY_CLANG AND HEARSAY_WITH_NODE AND NOT CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  hearsay_glob(all RECURSE ${PROJECT_SOURCE_DIR}/crdt/*.cpp ${PROJECT_SOURCE_DIR}/transport/*.cpp)
  list(FILTER all EXCLUDE REGEX "/transport/(dynamic|settings)/") # they are optional, and the preset clang compiles them
  list(APPEND all ${PROJECT_SOURCE_DIR}/tests/fuzz/fuzz_laws.cpp)
  list(TRANSFORM all REPLACE "(.+)" "#include \"\\1\"")
  list(JOIN all "\n" all)
  file(CONFIGURE OUTPUT all.cpp CONTENT "${all}\n" @ONLY)
  hearsay_test(clang COMMAND ${HEARSAY_CLANG} -std=c++20 -fsyntax-only -Wall -Wextra -Wconversion -Werror
    "-I$<JOIN:$<TARGET_PROPERTY:hearsay_headers,INCLUDE_DIRECTORIES>,;-I>" -I${PROJECT_SOURCE_DIR} all.cpp
    COMMAND_EXPAND_LISTS)
elseif(NOT HEARSAY_CLANG)
  hearsay_skip(clang "clang++ is missing")
endif()

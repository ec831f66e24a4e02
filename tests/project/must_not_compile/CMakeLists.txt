# SPDX-License-Identifier: BSL-1.0

# The compiler must reject each .cpp here with a message that matches its line "// expect: <regex>". With WITHOUT_MISTAKE
# defined, the same file must compile. This shows that it contains no other error. A line "// options: <option>" goes to the compiler.
set(includes "-I$<JOIN:$<TARGET_PROPERTY:hearsay_sim,INTERFACE_INCLUDE_DIRECTORIES>,;-I>")

# Parsing the headers would take most of the time, so a first test precompiles them.
file(CONFIGURE OUTPUT common.hpp CONTENT "#include <hearsay/crdt.hpp>\n#include <hearsay/node.hpp>\n#include <hearsay/wire.hpp>\n")
set(instantiate "")
if(CMAKE_CXX_COMPILER_ID MATCHES Clang)
  set(instantiate -fpch-instantiate-templates)
endif()
hearsay_test(must_not_compile.headers COMMAND ${CMAKE_CXX_COMPILER} -std=c++20 -x c++-header common.hpp -o common.hpp.gch "${includes}"
         ${instantiate} COMMAND_EXPAND_LISTS)
set_tests_properties(must_not_compile.headers PROPERTIES FIXTURES_SETUP common_headers)

hearsay_glob(sources *.cpp)
foreach(source IN LISTS sources)
  get_filename_component(name ${source} NAME_WE)
  file(STRINGS ${source} expected REGEX "^// expect: ")
  string(REPLACE "// expect: " "" expected "${expected}")
  file(STRINGS ${source} options REGEX "^// options: ")
  string(REPLACE "// options: " "" options "${options}")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${source})

  set(compile ${CMAKE_CXX_COMPILER} -std=c++20 -fsyntax-only ${options} ${source})
  if(NOT options AND NOT name MATCHES without_its_header)
    list(APPEND compile -include ${CMAKE_CURRENT_BINARY_DIR}/common.hpp)
  endif()
  hearsay_test(must_not_compile.${name} COMMAND ${compile} "${includes}" COMMAND_EXPAND_LISTS)
  set_tests_properties(must_not_compile.${name} PROPERTIES FIXTURES_REQUIRED common_headers PASS_REGULAR_EXPRESSION "error: .*${expected}")
  if(with_longest)
    hearsay_test(must_not_compile.${name}.control COMMAND ${compile} "${includes}" -DWITHOUT_MISTAKE COMMAND_EXPAND_LISTS)
    set_tests_properties(must_not_compile.${name}.control PROPERTIES FIXTURES_REQUIRED common_headers)
  endif()
endforeach()

# SPDX-License-Identifier: BSL-1.0

# hearsay_test_page(<page>): the C++ examples of the page compile, and print what their comments say.
function(hearsay_test_page name)
  set(CMAKE_DISABLE_PRECOMPILE_HEADERS ON) # without them, it shows if a page lacks an include
  set(page ${PROJECT_SOURCE_DIR}/${name}.md)
  set(extract ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/program)
  string(JOIN : part ${page} ${ARGN}) # a further argument is the heading of a section that is a program by itself
  string(JOIN _ target program_in ${name} ${ARGN})
  string(MAKE_C_IDENTIFIER ${target} target)
  add_custom_command(OUTPUT ${target}.cpp DEPENDS ${extract} ${page} VERBATIM COMMAND ${extract} ${part} > ${target}.cpp)
  add_executable(${target} ${CMAKE_CURRENT_BINARY_DIR}/${target}.cpp)
  hearsay_program(${target})
  target_link_libraries(${target} PRIVATE hearsay::node)
  hearsay_test(${target} COMMAND ${extract} ${part} $<TARGET_FILE:${target}>)
endfunction()

if(HEARSAY_WITH_NODE)
  hearsay_test_page(README hearsay)
  hearsay_test_page(README "Test your own type")
  target_link_libraries(program_in_README_Test_your_own_type PRIVATE hearsay::laws)
endif()

# Links between pages lead somewhere, and quoted code is in an example.
hearsay_test(pages COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check)

# The check finds mistakes.
set(broken ${CMAKE_CURRENT_BINARY_DIR}/broken)
file(WRITE ${broken}/examples/main.cpp "int answer = 42;\n")
file(WRITE ${broken}/examples/README.md "[a](gone.md)\n```cpp\nint answer = 42;\n```\n```cpp\nint answer = 43;\n```\n")
hearsay_test(pages_broken COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check ${broken})
set_tests_properties(pages_broken PROPERTIES PASS_REGULAR_EXPRESSION
  "^examples/README.md leads nowhere: gone.md\nexamples/README.md quotes what is in no example: int answer = 43;\n$")

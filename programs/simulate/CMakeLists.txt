# SPDX-License-Identifier: BSL-1.0
set(page ${CMAKE_CURRENT_SOURCE_DIR}/page)
set(header ${CMAKE_CURRENT_BINARY_DIR}/report_page.hpp)
hearsay_glob(parts ${page}/*)
add_custom_command(OUTPUT ${header}
  COMMAND ${CMAKE_COMMAND} -DPAGE=${page} -DOUTPUT=${header} -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${parts} ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  VERBATIM)

hearsay_glob(sources *.cpp)
add_executable(hearsay-sim ${sources} ${header})
hearsay_program(hearsay-sim)
target_compile_definitions(hearsay-sim PRIVATE VERSION="${PROJECT_VERSION}")
target_include_directories(hearsay-sim PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(hearsay-sim PRIVATE hearsay::sim CLI11::CLI11)

# SPDX-License-Identifier: BSL-1.0
add_executable(hearsay-pages main.cpp)
hearsay_program(hearsay-pages)
target_link_libraries(hearsay-pages PRIVATE hearsay_common hearsay_web CLI11::CLI11)

# The modules for pages, as `npm pack` would pack them.
file(GLOB files CONFIGURE_DEPENDS ../web/*.js ../web/*.d.ts ../web/package.json ../web/README.md ${PROJECT_SOURCE_DIR}/LICENSE)
add_custom_command(OUTPUT hearsay.tgz DEPENDS ${files} VERBATIM
  COMMAND ${CMAKE_COMMAND} -E rm -rf package
  COMMAND ${CMAKE_COMMAND} -E make_directory package
  COMMAND ${CMAKE_COMMAND} -E copy ${files} package
  COMMAND ${CMAKE_COMMAND} -E tar czf hearsay.tgz package)
target_sources(hearsay-pages PRIVATE hearsay.tgz)

# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay_web)
  return()
endif()

hearsay_add_test(web SOURCES test_guard.cpp test_http_loop.cpp test_objects.cpp test_pages.cpp test_server.cpp LIBS hearsay_web)
if(HEARSAY_BUILD_EXAMPLES)
  hearsay_add_browser_test(web_browser SOURCES test_page.cpp test_canvas.cpp PROGRAMS 06_shared_page 07_shared_canvas)
endif()

# Pages without a browser, in a simulated network. Needs Node.js.
find_program(HEARSAY_NODEJS NAMES node nodejs)
mark_as_advanced(HEARSAY_NODEJS)
if(HEARSAY_NODEJS)
  add_executable(web_simulated_nodes simulated_nodes.cpp)
  hearsay_program(web_simulated_nodes)
  target_link_libraries(web_simulated_nodes PRIVATE hearsay_web)
  hearsay_test(web_simulation
           COMMAND ${HEARSAY_NODEJS} ${CMAKE_CURRENT_SOURCE_DIR}/simulation.mjs $<TARGET_FILE:web_simulated_nodes>)
else()
  hearsay_skip(web_simulation "Node.js is missing")
endif()

# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET board)
  return()
endif()


# The board's model, without a network.
hearsay_add_test(board_model_test SOURCES test_place.cpp test_actions.cpp test_requests.cpp LIBS board_model)

# For tests that start boards as processes and talk to them over HTTP.
add_library(board_client INTERFACE)
target_link_libraries(board_client INTERFACE hearsay_test_paths PkgConfig::httplib hearsay_uses::nlohmann_json)
target_compile_features(board_client INTERFACE cxx_std_20)

hearsay_add_test(board_nodes SOURCES test_nodes.cpp LIBS board_client hearsay::crdt)
add_dependencies(board_nodes board)

hearsay_add_browser_test(board_browser SOURCES test_browser.cpp PROGRAMS board)
target_link_libraries(board_browser PRIVATE board_client)

add_executable(board_screenshots EXCLUDE_FROM_ALL screenshots.cpp)
hearsay_warnings(board_screenshots)
target_link_libraries(board_screenshots PRIVATE board_client)
add_dependencies(board_screenshots board)

# SPDX-License-Identifier: BSL-1.0

# The parts that need no network. The tests use them, too.
add_library(board_model STATIC action.cpp parse.cpp place.cpp show.cpp)
hearsay_program(board_model)
target_include_directories(board_model PUBLIC ${PROJECT_SOURCE_DIR}/examples ${PROJECT_SOURCE_DIR}/programs)
target_link_libraries(board_model PUBLIC hearsay::crdt hearsay_uses::nlohmann_json)

add_executable(board main.cpp backend.cpp)
hearsay_program(board)
hearsay_glob(page RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} page/*)
hearsay_page(board page_files.hpp ${page})
target_link_libraries(board PRIVATE board_model hearsay_common hearsay_web CLI11::CLI11)

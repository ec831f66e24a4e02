# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay OR NOT TARGET hearsay-pages OR NOT TARGET hearsay_python OR NOT HEARSAY_INSTALL)
  return()
endif()

add_executable(kinds test_kinds.cpp)
hearsay_program(kinds)
target_include_directories(kinds PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(kinds PRIVATE hearsay::node hearsay::c hearsay_test_paths Catch2::Catch2WithMain
                      hearsay_uses::nlohmann_json PkgConfig::httplib)
add_dependencies(programs_tests hearsay hearsay-pages hearsay-sim hearsay_redis hearsay_python) # all that the test installs
hearsay_test(kinds COMMAND ${PROJECT_SOURCE_DIR}/tests/programs/installed ${PROJECT_BINARY_DIR}
         ${PROJECT_SOURCE_DIR}/tests/bindings/python/installed $<TARGET_FILE:hearsay_python> $<TARGET_FILE:kinds>)

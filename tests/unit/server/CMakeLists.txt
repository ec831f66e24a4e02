# SPDX-License-Identifier: BSL-1.0
if(TARGET hearsay_server)
  hearsay_add_unit_test(unit_server hearsay::server)
  target_link_libraries(unit_server PRIVATE hearsay_uses::SQLite3)
  target_include_directories(unit_server PRIVATE ${PROJECT_SOURCE_DIR})
endif()

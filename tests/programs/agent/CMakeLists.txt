# SPDX-License-Identifier: BSL-1.0
if(NOT TARGET hearsay)
  return()
endif()

hearsay_add_test(hearsay_cli SOURCES test_keys.cpp test_leaving.cpp test_program.cpp test_text.cpp
                 ${PROJECT_SOURCE_DIR}/programs/agent/channel.cpp
                 ${PROJECT_SOURCE_DIR}/programs/agent/text.cpp ${PROJECT_SOURCE_DIR}/programs/agent/words.cpp
                 LIBS hearsay_common hearsay_uses::nlohmann_json PkgConfig::httplib)
add_dependencies(hearsay_cli hearsay)
set_tests_properties(hearsay_cli PROPERTIES COST 2) # tests that wait start first

# SPDX-License-Identifier: BSL-1.0
hearsay_glob(sources *.cpp)
add_executable(hearsay ${sources})
hearsay_program(hearsay)
target_compile_definitions(hearsay PRIVATE VERSION="${PROJECT_VERSION}")
target_link_libraries(hearsay PRIVATE hearsay_common hearsay_keyspace hearsay::dynamic CLI11::CLI11 hearsay_uses::nlohmann_json PkgConfig::httplib)

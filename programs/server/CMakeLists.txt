# SPDX-License-Identifier: BSL-1.0
hearsay_glob(sources *.cpp)
add_executable(hearsay-server ${sources})
hearsay_program(hearsay-server)
target_compile_definitions(hearsay-server PRIVATE VERSION="${PROJECT_VERSION}")
target_link_libraries(hearsay-server PRIVATE hearsay_common hearsay::server CLI11::CLI11 hearsay_jwt PkgConfig::httplib)

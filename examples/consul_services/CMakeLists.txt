# SPDX-License-Identifier: BSL-1.0
add_executable(consul_services main.cpp)
hearsay_program(consul_services)
target_link_libraries(consul_services PRIVATE hearsay::node PkgConfig::httplib hearsay_uses::nlohmann_json)

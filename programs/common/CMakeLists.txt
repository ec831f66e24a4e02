# SPDX-License-Identifier: BSL-1.0
add_library(hearsay_common STATIC end_signals.cpp http_address.cpp system.cpp)
set_target_properties(hearsay_common PROPERTIES POSITION_INDEPENDENT_CODE ON DISABLE_PRECOMPILE_HEADERS ON) # for the module for Redis
hearsay_program(hearsay_common)
target_link_libraries(hearsay_common PUBLIC hearsay_settings)

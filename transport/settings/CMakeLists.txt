# SPDX-License-Identifier: BSL-1.0
# The programs and the C library contain this code. It is not installed.
hearsay_glob(sources *.cpp)
add_library(hearsay_settings STATIC EXCLUDE_FROM_ALL ${sources})
hearsay_warnings(hearsay_settings)
hearsay_unit(hearsay_settings settings COLD *.cpp)
set_target_properties(hearsay_settings PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_compile_options(hearsay_settings PRIVATE $<$<CONFIG:Debug>:-O0>) # it takes longer to compile than to run
target_include_directories(hearsay_settings PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(hearsay_settings PUBLIC hearsay::node)
if(TARGET hearsay_client)
  target_link_libraries(hearsay_settings PRIVATE hearsay::client)
  target_compile_definitions(hearsay_settings PRIVATE HEARSAY_WITH_CLIENT)
endif()

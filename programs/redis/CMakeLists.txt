# SPDX-License-Identifier: BSL-1.0
hearsay_glob(sources *.cpp)
add_library(hearsay_redis MODULE ${sources})
hearsay_program(hearsay_redis)
target_link_libraries(hearsay_redis PRIVATE hearsay_common)
if(NOT APPLE)
  target_link_options(hearsay_redis PRIVATE LINKER:--exclude-libs,ALL LINKER:-z,nodelete)
endif()
set_target_properties(hearsay_redis PROPERTIES PREFIX "" OUTPUT_NAME hearsay CXX_VISIBILITY_PRESET hidden
                      DISABLE_PRECOMPILE_HEADERS ON)

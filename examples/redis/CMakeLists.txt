# SPDX-License-Identifier: BSL-1.0
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_library(hearsay_redis MODULE ${sources} ../hearsay/cluster_keys.cpp ../hearsay/key_folder.cpp ../hearsay/system.cpp)
hearsay_warnings(hearsay_redis)
target_compile_options(hearsay_redis PRIVATE $<$<CONFIG:Debug>:-O0>)
target_link_libraries(hearsay_redis PRIVATE hearsay::node)
target_link_options(hearsay_redis PRIVATE LINKER:--exclude-libs,ALL LINKER:-z,nodelete)
set_target_properties(hearsay_redis PROPERTIES PREFIX "" OUTPUT_NAME hearsay CXX_VISIBILITY_PRESET hidden)

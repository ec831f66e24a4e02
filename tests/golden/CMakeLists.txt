# SPDX-License-Identifier: BSL-1.0
file(GLOB sources CONFIGURE_DEPENDS test_*.cpp)
hearsay_add_test(golden SOURCES ${sources} LIBS hearsay::sim)
target_compile_definitions(golden PRIVATE HEARSAY_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}")

# SPDX-License-Identifier: BSL-1.0
file(GLOB sources CONFIGURE_DEPENDS test_*.cpp)
hearsay_add_test(golden SOURCES ${sources} LIBS hearsay::sim)

# SPDX-License-Identifier: BSL-1.0
hearsay_glob(sources test_*.cpp)
hearsay_add_test(golden SOURCES ${sources} LIBS hearsay::sim)

# SPDX-License-Identifier: BSL-1.0
hearsay_test(macros COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check.py ${CMAKE_CXX_COMPILER} ${PROJECT_SOURCE_DIR}/include)

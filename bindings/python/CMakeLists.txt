# SPDX-License-Identifier: BSL-1.0
find_package(Python3 3.10 QUIET COMPONENTS Interpreter Development.Module)
if(NOT Python3_FOUND)
  message(STATUS "hearsay: the module for Python is left out, since Python 3.10 or its headers are missing (Debian: python3-dev)")
  return()
endif()

# backend.py puts it into a wheel.
add_library(hearsay_python MODULE native.c calls.c objects.c forks.c sigterm.c)
hearsay_warnings(hearsay_python)
hearsay_exports(hearsay_python ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
target_link_libraries(hearsay_python PRIVATE Python3::Module)
set_target_properties(hearsay_python PROPERTIES PREFIX "" OUTPUT_NAME _native.abi3 C_STANDARD 99)

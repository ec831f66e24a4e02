# SPDX-License-Identifier: BSL-1.0
#
# A program that uses hearsay as anyone would: the installed package, or its sources as a subdirectory when
# HEARSAY_SOURCE_DIR is set. COMPONENT names what it links, and its one source file.
cmake_minimum_required(VERSION 3.22)
project(consumer LANGUAGES CXX)

if(OWN_FMT) # a folder with the headers of fmt. In another namespace, they stand for another version
  file(COPY ${OWN_FMT}/fmt DESTINATION own)
  foreach(header IN ITEMS base.h core.h)
    if(EXISTS ${OWN_FMT}/fmt/${header})
      file(READ ${OWN_FMT}/fmt/${header} text)
      string(REPLACE "inline namespace v" "inline namespace own" text "${text}")
      file(WRITE ${PROJECT_BINARY_DIR}/own/fmt/${header} "${text}")
    endif()
  endforeach()
  add_library(fmt INTERFACE)
  add_library(fmt::fmt ALIAS fmt)
  target_include_directories(fmt INTERFACE ${PROJECT_BINARY_DIR}/own)
  target_compile_definitions(fmt INTERFACE FMT_HEADER_ONLY)
endif()

if(HEARSAY_SOURCE_DIR)
  add_subdirectory(${HEARSAY_SOURCE_DIR} hearsay EXCLUDE_FROM_ALL)
else()
  find_package(hearsay 0.1 REQUIRED COMPONENTS ${COMPONENT})
endif()

add_executable(consumer ${COMPONENT}.cpp)
target_link_libraries(consumer PRIVATE hearsay::${COMPONENT})

# SPDX-License-Identifier: BSL-1.0
#
# This folder is also a project of its own, which uses the installed library.
cmake_minimum_required(VERSION 3.22)
if(NOT TARGET hearsay::c)
  project(chat LANGUAGES C)
  find_package(hearsay-c REQUIRED)
endif()

add_executable(chat chat.c)
set_target_properties(chat PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF)
target_link_libraries(chat PRIVATE hearsay::c)

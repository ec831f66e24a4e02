# SPDX-License-Identifier: BSL-1.0
#
# Version MAJOR.MINOR.PATCH is in the folder INSTALLED. A request for this version or an earlier release finds it, and a request for a
# later version fails.
cmake_minimum_required(VERSION 3.22)
project(versions LANGUAGES CXX)

set(packages hearsay)
if(EXISTS ${INSTALLED}/include/hearsay.h)
  list(APPEND packages hearsay-c)
endif()
set(arguments_of_hearsay COMPONENTS crdt)

function(request version expected)
  foreach(package IN LISTS packages)
    unset(${package}_DIR CACHE)
    find_package(${package} ${version} QUIET ${arguments_of_${package}} PATHS ${INSTALLED} NO_DEFAULT_PATH)
    if(expected AND NOT ${package}_FOUND)
      message(SEND_ERROR "find_package(${package} ${version}) does not find version ${MAJOR}.${MINOR}.${PATCH}")
    elseif(${package}_FOUND AND NOT expected)
      message(SEND_ERROR "find_package(${package} ${version}) accepts version ${${package}_VERSION}")
    endif()
  endforeach()
endfunction()

get_filename_component(frozen ../../../released ABSOLUTE)
file(GLOB releases RELATIVE ${frozen} ${frozen}/[0-9]*)
if(NOT releases)
  message(FATAL_ERROR "${frozen} has no releases")
endif()
foreach(release IN LISTS releases)
  request(${release} TRUE)
  request(${release}.0 TRUE)
endforeach()
request(${MAJOR}.${MINOR}.${PATCH} TRUE)

math(EXPR next_major "${MAJOR} + 1")
math(EXPR next_minor "${MINOR} + 1")
math(EXPR next_patch "${PATCH} + 1")
foreach(version IN ITEMS ${MAJOR}.${MINOR}.${next_patch} ${MAJOR}.${next_minor} ${next_major}.0)
  request(${version} FALSE)
endforeach()

# SPDX-License-Identifier: BSL-1.0
#
# The libraries that only programs and examples need.
find_package(CLI11 QUIET)
find_package(nlohmann_json 3.11 QUIET)
find_package(PkgConfig QUIET)
if(PKG_CONFIG_FOUND)
  pkg_check_modules(httplib QUIET IMPORTED_TARGET GLOBAL cpp-httplib)
  pkg_check_modules(crypto QUIET IMPORTED_TARGET GLOBAL libcrypto)
  if(TARGET PkgConfig::httplib AND TARGET PkgConfig::crypto)
    # Its headers call libcrypto, too, which the .pc file of Debian 13 does not name.
    target_link_libraries(PkgConfig::httplib INTERFACE PkgConfig::crypto)
  endif()
endif()
set(cli11 CLI11::CLI11 libcli11-dev)
set(json nlohmann_json::nlohmann_json nlohmann-json3-dev)
set(httplib PkgConfig::httplib libcpp-httplib-dev)

# hearsay_add_folder(<folder> [BUILD_IN <folder>] [NEEDS <library>...]): adds a folder, unless one of the libraries above is missing.
function(hearsay_add_folder folder)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "BUILD_IN" "NEEDS")
  foreach(library IN LISTS arg_NEEDS)
    list(GET ${library} 0 target)
    list(GET ${library} 1 package)
    if(NOT TARGET ${target})
      file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
      message(STATUS "hearsay: ${name} is left out, since ${target} is missing (Debian: ${package})")
      return()
    endif()
  endforeach()
  add_subdirectory(${folder} ${arg_BUILD_IN})
endfunction()

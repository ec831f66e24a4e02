# SPDX-License-Identifier: BSL-1.0
#
# Lets `find_package` find libraries for a target that Debian has no packages for. HEARSAY_HEADERS is a folder with their headers. Those
# in C++ are used as headers only, and the linker finds those in C by their names. Needs CMake 3.24.
include_guard(GLOBAL)

# provide(<package> <target> [<linked library>])
function(provide package target)
  add_library(${target} INTERFACE IMPORTED GLOBAL)
  target_include_directories(${target} INTERFACE ${HEARSAY_HEADERS})
  target_link_libraries(${target} INTERFACE ${ARGN})
  file(WRITE ${CMAKE_FIND_PACKAGE_REDIRECTS_DIR}/${package}Config.cmake "")
  file(WRITE ${CMAKE_FIND_PACKAGE_REDIRECTS_DIR}/${package}ConfigVersion.cmake "set(PACKAGE_VERSION_COMPATIBLE TRUE)")
endfunction()

provide(cereal cereal::cereal)
provide(Boost Boost::headers)
provide(nlohmann_json nlohmann_json::nlohmann_json)
provide(CLI11 CLI11::CLI11)
provide(ZeroMQ libzmq zmq)
provide(cppzmq cppzmq)
provide(SQLite3 SQLite::SQLite3 sqlite3)
provide(libsodium PkgConfig::libsodium sodium)
provide(httplib PkgConfig::httplib)
set(CMAKE_DISABLE_FIND_PACKAGE_PkgConfig ON)
set(CMAKE_DISABLE_FIND_PACKAGE_OpenSSL ON) # the target has none, and the search fails without PkgConfig
set(HEARSAY_XXHASH_INCLUDE_DIR ${HEARSAY_HEADERS} CACHE PATH "")

provide(fmt fmt::fmt)
target_compile_definitions(fmt::fmt INTERFACE FMT_HEADER_ONLY)

if(APPLE) # Zig cannot link a bundle
  set(CMAKE_SHARED_MODULE_CREATE_CXX_FLAGS -dynamiclib)
endif()

# Debian's Catch2 is one header. Its folder has the system's headers, too, so a link leads to it.
provide(Catch2 Catch2::Catch2)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/catch)
file(CREATE_LINK /usr/include/catch2 ${CMAKE_BINARY_DIR}/catch/catch2 SYMBOLIC)
target_include_directories(Catch2::Catch2 INTERFACE ${CMAKE_BINARY_DIR}/catch)
file(CONFIGURE OUTPUT catch_main.cpp CONTENT "#define CATCH_CONFIG_MAIN\n#include <catch2/catch.hpp>\n")
add_library(catch_main STATIC EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/catch_main.cpp)
target_compile_features(catch_main PUBLIC cxx_std_20)
target_compile_options(catch_main PRIVATE -O0)
target_link_libraries(catch_main PUBLIC Catch2::Catch2)
add_library(Catch2::Catch2WithMain ALIAS catch_main)

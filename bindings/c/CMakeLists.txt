# SPDX-License-Identifier: BSL-1.0

# The shared library and the module for Python both contain this code.
hearsay_glob(sources *.cpp)
add_library(hearsay_c_code OBJECT ${sources})
hearsay_warnings(hearsay_c_code)
set_target_properties(hearsay_c_code PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_compile_definitions(hearsay_c_code PRIVATE HEARSAY_C_VERSION="${PROJECT_VERSION}")
if(NOT APPLE)
  target_compile_options(hearsay_c_code PRIVATE -fno-semantic-interposition)
endif()
target_link_libraries(hearsay_c_code PRIVATE hearsay::dynamic hearsay_settings)

# hearsay_exports(<target> <version script>): links that code, and exports only the names in the script.
function(hearsay_exports target script)
  target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:hearsay_c_code>)
  target_include_directories(${target} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include> $<INSTALL_INTERFACE:include>)
  if(NOT APPLE) # its linker reads no such script, so the library exports the names of C++ as well
    target_link_options(${target} PRIVATE LINKER:--version-script=${script} LINKER:--gc-sections)
  endif()
  set_target_properties(${target} PROPERTIES LINK_DEPENDS ${script} LINKER_LANGUAGE CXX)
endfunction()

add_library(hearsay_c SHARED)
add_library(hearsay::c ALIAS hearsay_c)
hearsay_exports(hearsay_c ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
set_target_properties(hearsay_c PROPERTIES OUTPUT_NAME hearsay EXPORT_NAME c VERSION ${PROJECT_VERSION} SOVERSION 0)

# SPDX-License-Identifier: BSL-1.0

# In a search path for libraries: the folder of the file that has the path.
set(own_folder "$ORIGIN")
if(APPLE)
  set(own_folder @loader_path)
endif()

# hearsay_glob(<result> [RECURSE] [RELATIVE <folder>] <pattern>...): the files that match. The build notices new ones. Only * is special,
# so the path of the sources may have brackets.
function(hearsay_glob result)
  cmake_parse_arguments(PARSE_ARGV 1 arg "RECURSE" "RELATIVE" "")
  set(mode GLOB)
  if(arg_RECURSE)
    set(mode GLOB_RECURSE)
  endif()
  list(TRANSFORM arg_RELATIVE PREPEND "RELATIVE;")
  set(patterns "")
  foreach(pattern IN LISTS arg_UNPARSED_ARGUMENTS)
    cmake_path(ABSOLUTE_PATH pattern)
    string(REGEX REPLACE "[][?]" "[\\0]" pattern "${pattern}")
    list(APPEND patterns "${pattern}")
  endforeach()
  file(${mode} files ${arg_RELATIVE} CONFIGURE_DEPENDS ${patterns})
  set(${result} "${files}" PARENT_SCOPE)
endfunction()

# hearsay_warnings(<target>): the warnings that hearsay's own code is free of; never passed on to those who link it.
function(hearsay_warnings target)
  if(HEARSAY_WERROR)
    target_compile_options(${target} PRIVATE -Wall -Wextra -Wconversion -Wshadow -Werror)
    if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
      # g++ 12 at -O3 sees overlaps in std::string, reads of an empty std::optional (GCC bugs 105651 and 80635) and
      # copies of 2^64 - 1 bytes from a short boost::container::small_vector that are not there.
      target_compile_options(${target} PRIVATE -Wno-restrict -Wno-maybe-uninitialized -Wno-stringop-overread)
    endif()
  endif()
endfunction()

# hearsay_library(<component> [<source>...]): target hearsay_<component>, alias and exported name hearsay::<component>;
# header-only without sources.
function(hearsay_library component)
  set(target hearsay_${component})
  if(ARGN)
    set(scope PUBLIC)
    add_library(${target} ${ARGN})
    target_include_directories(${target} PRIVATE ${PROJECT_SOURCE_DIR})
    hearsay_warnings(${target})
    # A program may use its node until the process ends, so no static variable may be destroyed. A simulation is over by then.
    if(HEARSAY_WERROR AND CMAKE_CXX_COMPILER_ID MATCHES Clang AND NOT component STREQUAL sim)
      target_compile_options(${target} PRIVATE -Wexit-time-destructors)
    endif()
    if(NOT WIN32) # lets a linker with --gc-sections drop what a program does not use
      target_compile_options(${target} PRIVATE -ffunction-sections -fdata-sections)
    endif()
    if(NOT PROJECT_IS_TOP_LEVEL AND NOT HEARSAY_INSTALL) # an enclosing project builds only the libraries that it links
      set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
    if(BUILD_SHARED_LIBS) # exports all symbols, even within a project that hides its own
      set_target_properties(${target} PROPERTIES CXX_VISIBILITY_PRESET default INSTALL_RPATH ${own_folder}
                            VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR})
    endif()
  else()
    set(scope INTERFACE)
    add_library(${target} INTERFACE)
  endif()
  add_library(hearsay::${component} ALIAS ${target})
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${component} POSITION_INDEPENDENT_CODE ON)
  target_compile_features(${target} ${scope} cxx_std_20)
  target_include_directories(${target} ${scope} $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>
                                                $<INSTALL_INTERFACE:include>)
  set_property(GLOBAL APPEND PROPERTY HEARSAY_COMPONENTS ${component})
endfunction()

# SPDX-License-Identifier: BSL-1.0
#
# How a large library is divided into units for the compiler. Each unit costs seconds for its headers, but a single one would take minutes
# and gigabytes. docs/internals/decisions.md has the alternatives.

# `fully_optimized` is true if the build has -O2 or -O3. It is false if the level is unknown here: a generator has several configurations, or
# an enclosing project has added a level with add_compile_options.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
string(REGEX MATCHALL " -O[^ ]*" optimization_levels " ${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}")
get_directory_property(inherited_options COMPILE_OPTIONS)
get_property(several_configurations GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
set(fully_optimized OFF)
if(optimization_levels MATCHES "-O[23]$" AND NOT inherited_options MATCHES "-O" AND NOT several_configurations)
  set(fully_optimized ON)
endif()

# hearsay_unit(<target> <name> [HOT | COLD] [PART_OF <name>] <pattern>...): compiles these sources of the target as one. A later call
# can take some of them into another unit.
#   HOT       GCC may inline more in a fully optimized build. Its budget is a share of the unit, so a small unit would get slower code.
#   COLD      This code does little or nothing for an update, so a fully optimized build compiles it with -O1.
#   PART_OF   Other builds are fast enough to compile the sources with that unit.
function(hearsay_unit target name)
  cmake_parse_arguments(PARSE_ARGV 2 arg "HOT;COLD" "PART_OF" "")
  if(arg_PART_OF AND NOT fully_optimized)
    set(name ${arg_PART_OF})
  endif()
  hearsay_glob(sources ${arg_UNPARSED_ARGUMENTS})
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  set_source_files_properties(${sources} PROPERTIES UNITY_GROUP ${name})
  # CMake combines no sources that have options, so these go to the file that includes them.
  set(unit ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${target}.dir/Unity/unity_${name}_cxx.cxx)
  if(fully_optimized AND arg_COLD)
    set_source_files_properties(${unit} PROPERTIES COMPILE_FLAGS -O1)
  elseif(fully_optimized AND arg_HOT AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set_source_files_properties(${unit} PROPERTIES COMPILE_FLAGS "--param=inline-unit-growth=100 -fno-semantic-interposition")
  endif()
endfunction()

# SPDX-License-Identifier: BSL-1.0
#
# The programs that `run` builds for two platforms, to compare them.
if(NOT TARGET hearsay_document)
  return()
endif()

function(hearsay_add_compared_program name library)
  add_executable(${name} EXCLUDE_FROM_ALL ${name}.cpp)
  hearsay_program(${name})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${library} hearsay::document hearsay::laws Catch2::Catch2)
endfunction()

hearsay_add_compared_program(simulations hearsay::sim)
if(HEARSAY_WITH_NODE)
  hearsay_add_compared_program(all_types_node hearsay::node)
endif()

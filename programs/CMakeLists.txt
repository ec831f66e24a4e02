# SPDX-License-Identifier: BSL-1.0

# Without precompiled headers, a program fails to compile if it lacks an include. Only scripts/test --all checks that.
set(CMAKE_DISABLE_PRECOMPILE_HEADERS ${with_longest})

# Scripts of users find the programs under examples/ in the build folder, so they are built there.
set(built ${PROJECT_BINARY_DIR}/examples)

if(HEARSAY_WITH_NODE)
  # The examples with pages use these two as well.
  add_subdirectory(common)
  hearsay_add_folder(web BUILD_IN ${built}/web NEEDS json httplib)
endif()
if(NOT with_programs)
  return()
endif()

hearsay_add_folder(simulate BUILD_IN ${built}/simulate NEEDS cli11)
if(HEARSAY_WITH_NODE)
  hearsay_add_folder(agent BUILD_IN ${built}/hearsay NEEDS cli11 json httplib)
  hearsay_add_folder(redis BUILD_IN ${built}/redis)
  hearsay_add_folder(pages BUILD_IN ${built}/pages NEEDS cli11 json httplib)
endif()
if(TARGET hearsay_server)
  hearsay_add_folder(server BUILD_IN ${built}/server NEEDS cli11 httplib jwt)
endif()

# SPDX-License-Identifier: BSL-1.0
if(HEARSAY_WITH_NODE)
  hearsay_test_page(docs/reference/types)
  hearsay_test_page(docs/guide/recipes)
  hearsay_test_page(docs/guide/files)
endif()
if(TARGET hearsay_dynamic)
  hearsay_test_page(docs/guide/kinds)
  target_link_libraries(program_in_docs_guide_kinds PRIVATE hearsay::dynamic)
  hearsay_test_page(docs/guide/documents)
  target_link_libraries(program_in_docs_guide_documents PRIVATE hearsay::document)
endif()
if(NOT HEARSAY_TEST_ALL)
  return()
endif()

if(HEARSAY_WITH_NODE)
  # The tutorial builds the library with the system's compiler and full optimization. That build also looks for warnings. CI has no
  # time for the optimizer, and the stage gcc looks for the other warnings of that compiler.
  set(settings "set(HEARSAY_WERROR ON CACHE BOOL \"\")\nset(CMAKE_CXX_COMPILER_LAUNCHER \"${CMAKE_CXX_COMPILER_LAUNCHER}\")\n")
  if(HEARSAY_TEST_CI)
    string(APPEND settings "set(CMAKE_CXX_COMPILER ${CMAKE_CXX_COMPILER})\nset(CMAKE_CXX_FLAGS_RELEASE -DNDEBUG CACHE STRING \"\")\n")
  endif()
  file(CONFIGURE OUTPUT settings.cmake CONTENT "${settings}")
  add_test(NAME getting_started COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/getting_started ${PROJECT_SOURCE_DIR})
  set_tests_properties(getting_started PROPERTIES TIMEOUT 1800 PROCESSORS 2 COST 5
                       ENVIRONMENT CMAKE_TOOLCHAIN_FILE=${CMAKE_CURRENT_BINARY_DIR}/settings.cmake)
endif()
if(HEARSAY_INSTALL AND HEARSAY_DPKG_DEB AND TARGET hearsay)
  add_test(NAME deploying COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/deploying ${PROJECT_SOURCE_DIR}/docs/operating/deploying.md
           ${PROJECT_BINARY_DIR}/tests/project/consumer/package)
  set_tests_properties(deploying PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77 FIXTURES_REQUIRED installed)
endif()

# The site builds: every public name has a description, and every link leads somewhere.
find_program(HEARSAY_DOXYGEN doxygen DOC "Makes the API reference")
find_program(HEARSAY_MKDOCS mkdocs DOC "Makes the site of the manual")
if(HEARSAY_DOXYGEN AND HEARSAY_MKDOCS)
  add_test(NAME docs COMMAND ${PROJECT_SOURCE_DIR}/scripts/docs)
endif()

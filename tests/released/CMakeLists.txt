# SPDX-License-Identifier: BSL-1.0
if(NOT HEARSAY_WITH_NODE)
  return()
endif()

# released_test(<name> <command>...): a test of what `release` has promised.
function(released_test name)
  add_test(NAME released.${release}.${name} COMMAND ${ARGN})
  set_tests_properties(released.${release}.${name} PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 900)
endfunction()

find_program(HEARSAY_PYTHON python3 DOC "Compares this version with releases")
set(check ${CMAKE_CURRENT_SOURCE_DIR}/check)
if(NOT HEARSAY_PYTHON)
  set(check sh -c "echo skipped: python3 is missing && exit 77")
endif()

# Names of a version before the first release.
add_executable(earlier_names earlier_names.cpp)
hearsay_program(earlier_names)
target_compile_options(earlier_names PRIVATE -Wno-deprecated-declarations)
target_link_libraries(earlier_names PRIVATE hearsay::node)
add_test(NAME released.earlier_names COMMAND earlier_names)

# The interfaces for C and Python. Lines may be added to these lists, but never removed.
if(TARGET hearsay_c)
  add_dependencies(project_tests hearsay_c)
  add_test(NAME released.c COMMAND ${check} c ${CMAKE_CURRENT_SOURCE_DIR}/c.txt ${PROJECT_SOURCE_DIR}/include/hearsay.h $<TARGET_FILE:hearsay_c>)
  set_tests_properties(released.c PROPERTIES SKIP_RETURN_CODE 77)
endif()
if(TARGET hearsay_python)
  add_dependencies(project_tests hearsay_python)
  add_test(NAME released.python COMMAND ${PROJECT_SOURCE_DIR}/tests/bindings/python/installed $<TARGET_FILE:hearsay_python>
           ${check} python ${CMAKE_CURRENT_SOURCE_DIR}/python.txt)
  set_tests_properties(released.python PROPERTIES SKIP_RETURN_CODE 77)
endif()

# Each folder is a release, made by ./make. Its programs are compiled with the headers of today; a program that does not
# compile is a broken promise, too. A release has programs only for what it adds, so no program is compiled twice.
file(GLOB releases CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} [0-9]*)
foreach(release IN LISTS releases)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/${release})
  set(programs ${CMAKE_CURRENT_BINARY_DIR}/${release})
  file(GLOB names CONFIGURE_DEPENDS RELATIVE ${folder}/programs ${folder}/programs/*)
  add_custom_target(released_${release})
  foreach(name IN LISTS names)
    set(target released_${release}_${name})
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/programs/${name}/*.cpp)
    add_executable(${target} ${sources})
    hearsay_program(${target})
    target_compile_options(${target} PRIVATE -w) # new warnings, such as those of deprecated names, break no promise
    target_link_libraries(${target} PRIVATE hearsay::node hearsay::laws hearsay::sim)
    set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${programs} OUTPUT_NAME ${name})
    add_dependencies(released_${release} ${target})
  endforeach()

  released_test(names ${check} names ${folder}/names.txt ${PROJECT_SOURCE_DIR}/include/hearsay)
  released_test(golden ${check} golden ${folder}/golden ${PROJECT_SOURCE_DIR}/tests/golden)
  if(states IN_LIST names)
    released_test(states sh -c "'${programs}/states' read < '${folder}/states.tsv'")
  endif()
  if(data IN_LIST names)
    released_test(data ${programs}/data check ${folder}/data)
  endif()
  file(GLOB stored CONFIGURE_DEPENDS RELATIVE ${folder} ${folder}/data-*) # the types of earlier releases, as this release stores them
  foreach(each IN LISTS stored)
    string(REPLACE data- "" earlier ${each})
    released_test(${each} ${CMAKE_CURRENT_BINARY_DIR}/${earlier}/data check ${folder}/${each})
  endforeach()
  released_test(programs ${check} transcript ${folder}/programs.txt ${programs})
  if(TARGET hearsay)
    released_test(options ${check} options ${folder}/options.txt $<TARGET_FILE:hearsay>)
    released_test(transcript ${check} transcript ${folder}/transcript.txt $<TARGET_FILE_DIR:hearsay>)
  endif()
  if(TARGET hearsay_redis AND EXISTS ${folder}/redis.txt AND NOT HEARSAY_SANITIZE) # the server has no sanitizers
    released_test(redis ${check} transcript ${folder}/redis.txt $<TARGET_FILE_DIR:hearsay_redis>)
    set_tests_properties(released.${release}.redis PROPERTIES ENVIRONMENT REDIS_MODULE=$<TARGET_FILE:hearsay_redis>)
  endif()
endforeach()

# Commit 5849d98 has the code of release 0.2.0. The first run builds its agent, which takes too long for .ci/run.
if(TARGET hearsay AND HEARSAY_PYTHON AND with_longest)
  add_test(NAME released.mixed_cluster COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/mixed_cluster $<TARGET_FILE:hearsay> 5849d98
                                               ${CMAKE_CURRENT_BINARY_DIR}/5849d98)
  set_tests_properties(released.mixed_cluster PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 3600 ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
endif()

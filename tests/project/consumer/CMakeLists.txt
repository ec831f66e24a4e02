# SPDX-License-Identifier: BSL-1.0

# consumer(<name> COMPONENT <component> [OPTIONS <-D...>...]): configures, builds and runs project/ in a folder of its own.
function(consumer name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "COMPONENT" "OPTIONS")
  list(JOIN sanitizer_flags " " flags)
  hearsay_test(consumer.${name} COMMAND ${CMAKE_CTEST_COMMAND}
    --build-and-test ${CMAKE_CURRENT_SOURCE_DIR}/project ${CMAKE_CURRENT_BINARY_DIR}/${name}
    --build-generator ${CMAKE_GENERATOR}
    --build-options -DCOMPONENT=${arg_COMPONENT} ${arg_OPTIONS}
      -DCMAKE_BUILD_TYPE=$<CONFIG> -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}
      -DCMAKE_CXX_COMPILER_LAUNCHER=${CMAKE_CXX_COMPILER_LAUNCHER} "-DCMAKE_CXX_FLAGS=${flags}"
    --test-command consumer)
endfunction()

# ZeroMQ hidden: whoever wants counters only must not need it.
set(no_zeromq -DCMAKE_DISABLE_FIND_PACKAGE_ZeroMQ=ON)

consumer(subdirectory COMPONENT crdt OPTIONS ${no_zeromq} -DHEARSAY_WITH_NODE=OFF -DHEARSAY_SOURCE_DIR=${PROJECT_SOURCE_DIR})

if(NOT HEARSAY_INSTALL)
  return()
endif()

# The package needs all that is installed, and the test of the interface needs the examples, too.
file(STRINGS interface.txt promised REGEX "^target ")
list(TRANSFORM promised REPLACE "^target " "")
foreach(target IN LISTS promised)
  if(TARGET ${target})
    add_dependencies(project_tests ${target})
  endif()
endforeach()

# Everything else uses the Debian package in an empty root, or without dpkg, an installed tree.
find_program(HEARSAY_DPKG_DEB dpkg-deb DOC "Unpacks the package that the tests build against")
set(root ${CMAKE_CURRENT_BINARY_DIR}/root)
if(HEARSAY_DPKG_DEB)
  set(install "${CMAKE_CPACK_COMMAND} --config ${PROJECT_BINARY_DIR}/CPackConfig.cmake -G DEB -C $<CONFIG> -B package && for each in package/*.deb; do ${HEARSAY_DPKG_DEB} --extract $each root; done")
else()
  set(install "${CMAKE_COMMAND} --install ${PROJECT_BINARY_DIR} --config $<CONFIG> --prefix root/usr")
endif()
hearsay_test(consumer.install COMMAND sh -ec "rm -rf package root; ${install}")
set_tests_properties(consumer.install PROPERTIES FIXTURES_SETUP installed)

set(compiler ${CMAKE_CXX_COMPILER_LAUNCHER} ${CMAKE_CXX_COMPILER} ${sanitizer_flags})
consumer(installed_crdt COMPONENT crdt OPTIONS ${no_zeromq} -DCMAKE_PREFIX_PATH=${root}/usr)
hearsay_headers_of(fmt)
consumer(own_fmt COMPONENT crdt OPTIONS -DOWN_FMT=${fmt_headers} -DCMAKE_PREFIX_PATH=${root}/usr)
hearsay_test(consumer.signatures COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/signatures ${root}/usr)
hearsay_test(consumer.pkg_config COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/pkg_config ${root}/usr crdt ${compiler})
hearsay_test(consumer.versions COMMAND ${CMAKE_COMMAND} -S ${CMAKE_CURRENT_SOURCE_DIR}/versions -B ${CMAKE_CURRENT_BINARY_DIR}/versions
  -G ${CMAKE_GENERATOR} -DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER} -DINSTALLED=${root}/usr
  -DMAJOR=${PROJECT_VERSION_MAJOR} -DMINOR=${PROJECT_VERSION_MINOR} -DPATCH=${PROJECT_VERSION_PATCH})
set(tests consumer.installed_crdt consumer.own_fmt consumer.signatures consumer.pkg_config consumer.versions)
if(HEARSAY_WITH_NODE)
  consumer(installed_node COMPONENT node OPTIONS -DCMAKE_DISABLE_FIND_PACKAGE_cppzmq=ON -DCMAKE_PREFIX_PATH=${root}/usr)
  list(APPEND tests consumer.installed_node)
  if(with_longest)
    foreach(level IN ITEMS O0 Og O1 Os O2 O3)
      hearsay_test(consumer.warnings.${level} BUILDS_LIBRARY # its templates
                   COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/warnings ${root}/usr ${CMAKE_CXX_COMPILER_LAUNCHER} g++ -${level})
      list(APPEND tests consumer.warnings.${level})
    endforeach()
  endif()
endif()
if(TARGET hearsay_dynamic)
  add_dependencies(project_tests hearsay_dynamic)
  consumer(installed_dynamic COMPONENT dynamic OPTIONS -DCMAKE_PREFIX_PATH=${root}/usr)
  hearsay_test(consumer.pkg_config_dynamic COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/pkg_config ${root}/usr dynamic ${compiler})
  list(APPEND tests consumer.installed_dynamic consumer.pkg_config_dynamic)
endif()
if(TARGET hearsay_c AND NOT HEARSAY_SANITIZE)
  hearsay_test(consumer.c COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/c ${root}/usr ${PROJECT_SOURCE_DIR}/examples/c ${CMAKE_C_COMPILER})
  list(APPEND tests consumer.c)
endif()
if(TARGET hearsay AND TARGET hearsay-sim)
  hearsay_test(consumer.programs COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/programs ${root}/usr ${PROJECT_VERSION})
  list(APPEND tests consumer.programs)
endif()
if(HEARSAY_DPKG_DEB AND TARGET hearsay AND TARGET hearsay_redis AND NOT HEARSAY_SANITIZE AND NOT BUILD_SHARED_LIBS)
  hearsay_test(consumer.services COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/services ${CMAKE_CURRENT_BINARY_DIR}/package)
  list(APPEND tests consumer.services)
else()
  hearsay_skip(consumer.services "it needs the Debian packages of a static build without sanitizers")
endif()
find_program(HEARSAY_HELP2MAN help2man DOC "Makes the manual pages")
# The list describes a complete build with static libraries. The examples with pages need all optional packages.
if(TARGET board AND TARGET hearsay AND HEARSAY_HELP2MAN AND NOT BUILD_SHARED_LIBS)
  list(TRANSFORM promised REPLACE "(.+)" "$<TARGET_NAME_IF_EXISTS:\\1>")
  hearsay_test(consumer.interface COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/interface ${PROJECT_BINARY_DIR} ${root}/usr "${promised}"
           "$<TARGET_PROPERTY:hearsay_node,INTERFACE_INCLUDE_DIRECTORIES>")
  list(APPEND tests consumer.interface)
else()
  hearsay_skip(consumer.interface "it needs help2man and a complete build with static libraries")
endif()
set_tests_properties(${tests} PROPERTIES FIXTURES_REQUIRED installed)

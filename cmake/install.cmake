# SPDX-License-Identifier: BSL-1.0
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

# Each component is a Debian package: the library, its C interface with and without the header, the programs, the sync server, and the
# module for Redis.
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME development)

# Libraries and headers. Each component has an export file of its own, so that using one never needs the dependencies of another.
set(config_dir ${CMAKE_INSTALL_LIBDIR}/cmake/hearsay)
get_property(components GLOBAL PROPERTY HEARSAY_COMPONENTS)
foreach(component IN LISTS components)
  install(TARGETS hearsay_${component} EXPORT hearsay-${component})
  install(EXPORT hearsay-${component} FILE hearsay-${component}-targets.cmake NAMESPACE hearsay:: DESTINATION ${config_dir})
endforeach()

set(left_out "")
foreach(component IN ITEMS document node dynamic server)
  if(NOT component IN_LIST components)
    list(APPEND left_out REGEX "/hearsay/${component}(\\.hpp)?$" EXCLUDE)
  endif()
endforeach()
install(DIRECTORY include/ ${generated_headers}/ DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} ${left_out} PATTERN hearsay.h EXCLUDE)
install(FILES LICENSE DESTINATION ${CMAKE_INSTALL_DOCDIR})

# The static libraries call the libfmt that they were built with, also in a program that has another version of fmt.
set(libfmt "")
get_target_property(fmt_library hearsay_uses::fmt INTERFACE_LINK_LIBRARIES)
if(TARGET "${fmt_library}")
  get_target_property(imported ${fmt_library} IMPORTED)
  get_target_property(type ${fmt_library} TYPE)
  if(imported AND NOT type STREQUAL "INTERFACE_LIBRARY")
    get_target_property(fmt_library ${fmt_library} LOCATION_${build_type})
  endif()
endif()
if(IS_ABSOLUTE "${fmt_library}" AND NOT BUILD_SHARED_LIBS)
  file(REAL_PATH ${fmt_library} fmt_library)
  cmake_path(GET fmt_library PARENT_PATH libfmt_folder)
  cmake_path(GET fmt_library FILENAME libfmt)
  string(REGEX REPLACE "([.][0-9]+)[.][0-9]+[.][0-9]+" "\\1" libfmt ${libfmt}) # this name outlasts an update of fmt
endif()

# Programs for an earlier release work unchanged (tests/released), also before version 1.
write_basic_package_version_file(${PROJECT_BINARY_DIR}/hearsay-config-version.cmake COMPATIBILITY SameMajorVersion)
configure_file(cmake/hearsay-config.cmake.in CMakeFiles/hearsay-config.cmake @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/CMakeFiles/hearsay-config.cmake cmake/hearsay-dependencies.cmake
        ${PROJECT_BINARY_DIR}/hearsay-config-version.cmake DESTINATION ${config_dir})

# pkg-config, for all components together.
set(pc_prefix ${CMAKE_INSTALL_PREFIX})
if(NOT IS_ABSOLUTE ${CMAKE_INSTALL_LIBDIR}) # the installation can move
  file(RELATIVE_PATH pc_prefix /${CMAKE_INSTALL_LIBDIR}/pkgconfig /)
  string(PREPEND pc_prefix "\${pcfiledir}/")
endif()
cmake_path(APPEND pc_libdir "\${prefix}" ${CMAKE_INSTALL_LIBDIR}) # an absolute path replaces the prefix
cmake_path(APPEND pc_includedir "\${prefix}" ${CMAKE_INSTALL_INCLUDEDIR})
set(pc_requires fmt)
set(pc_flags "")
set(pc_libraries -lhearsay_spaces -lhearsay_sim -lhearsay_gossip -lhearsay_crdt)
if(HEARSAY_WITH_NODE)
  string(APPEND pc_requires " libzmq libsodium sqlite3")
  set(pc_flags -DHEARSAY_COMPILED_BY_${CMAKE_CXX_COMPILER_ID})
  list(PREPEND pc_libraries -lhearsay_node -pthread)
endif()
# Boost has no file for pkg-config, and scripts/setup may have put it outside the compiler's search path.
if(IS_DIRECTORY "${Boost_headers}" AND NOT Boost_headers IN_LIST CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES)
  string(APPEND pc_flags " -I\"${Boost_headers}\"")
endif()
if(TARGET hearsay_document)
  string(APPEND pc_requires " nlohmann_json")
  list(PREPEND pc_libraries -lhearsay_document)
endif()
if(TARGET hearsay_dynamic)
  list(PREPEND pc_libraries -lhearsay_dynamic)
endif()
if(libfmt MATCHES "[.]so[.]")
  list(APPEND pc_libraries -l:${libfmt})
endif()
list(JOIN pc_libraries " " pc_libraries)
configure_file(packaging/pkg-config/hearsay.pc.in hearsay.pc @ONLY)
install(FILES ${PROJECT_BINARY_DIR}/hearsay.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
if(TARGET hearsay_server) # apart, since other programs need no OpenSSL
  configure_file(packaging/pkg-config/hearsay-spaces.pc.in hearsay-spaces.pc @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/hearsay-spaces.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
endif()

# find_libraries_from(<target> <folder>): a target that is installed in this folder finds the shared libraries of hearsay.
function(find_libraries_from target folder)
  if(BUILD_SHARED_LIBS)
    cmake_path(ABSOLUTE_PATH folder BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}/")
    file(RELATIVE_PATH libraries ${folder} ${CMAKE_INSTALL_FULL_LIBDIR})
    set_property(TARGET ${target} APPEND PROPERTY INSTALL_RPATH ${own_folder}/${libraries})
  endif()
endfunction()

# The C interface has a CMake package and a pkg-config file of its own, so its users need nothing of C++.
if(TARGET hearsay_c)
  find_libraries_from(hearsay_c ${CMAKE_INSTALL_LIBDIR})
  install(TARGETS hearsay_c EXPORT hearsay-c LIBRARY COMPONENT c NAMELINK_COMPONENT c_development)
  install(EXPORT hearsay-c FILE hearsay-c-config.cmake NAMESPACE hearsay:: DESTINATION ${config_dir}-c COMPONENT c_development)
  install(FILES ${PROJECT_BINARY_DIR}/hearsay-config-version.cmake RENAME hearsay-c-config-version.cmake DESTINATION ${config_dir}-c
          COMPONENT c_development)
  install(FILES include/hearsay.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT c_development)
  configure_file(packaging/pkg-config/hearsay-c.pc.in hearsay-c.pc @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/hearsay-c.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT c_development)
endif()

# The programs, each with a manual page made from its --help, and completion in Bash.
find_program(HEARSAY_HELP2MAN help2man DOC "Makes the manual pages")
set(about_hearsay "share counters, sets and maps between machines")
set(help_of_hearsay --help-all)
set(help_of_hearsay-sim --help)
set(about_hearsay-sim "play and draw gossip in a simulated cluster")
set(help_of_hearsay-pages --help)
set(about_hearsay-pages "share texts, counters and maps between web pages")
set(help_of_hearsay-server --help-all)
set(about_hearsay-server "keep spaces, and sync them with clients")
foreach(program IN ITEMS hearsay hearsay-sim hearsay-pages hearsay-server)
  if(NOT TARGET ${program})
    continue()
  endif()
  set(package programs)
  if(program STREQUAL hearsay-server)
    set(package server)
  endif()
  find_libraries_from(${program} ${CMAKE_INSTALL_BINDIR})
  install(TARGETS ${program} COMPONENT ${package})
  install(FILES packaging/bash/completion.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME ${program}
          COMPONENT ${package})
  if(HEARSAY_HELP2MAN AND NOT CMAKE_CROSSCOMPILING)
    set(page ${PROJECT_BINARY_DIR}/${program}.1)
    add_custom_command(OUTPUT ${page} DEPENDS ${program} VERBATIM
      COMMAND ${CMAKE_COMMAND} -E env --unset=XDG_CONFIG_HOME "XDG_RUNTIME_DIR=$XDG_RUNTIME_DIR" "HOME=$HOME" # default paths, as readers should see them
              ${HEARSAY_HELP2MAN} --no-info --help-option=${help_of_${program}} "--name=${about_${program}}" --output=${page} $<TARGET_FILE:${program}>)
    add_custom_target(${program}_manual ALL DEPENDS ${page})
    if(HEARSAY_BUILD_TESTS) # these tests install the programs
      add_dependencies(programs_tests ${program}_manual)
      add_dependencies(project_tests ${program}_manual)
    endif()
    install(FILES ${page} DESTINATION ${CMAKE_INSTALL_MANDIR}/man1 COMPONENT ${package})
  elseif(NOT HEARSAY_HELP2MAN)
    message(STATUS "hearsay: no manual page of ${program} is made, since help2man is missing (Debian: help2man)")
  endif()
endforeach()

if(TARGET hearsay)
  install(FILES packaging/systemd/hearsay.service DESTINATION lib/systemd/system COMPONENT programs)
  install(FILES packaging/prometheus/alerts.yml DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay COMPONENT programs)
endif()

if(TARGET hearsay-server)
  install(FILES packaging/systemd/hearsay-server.service DESTINATION lib/systemd/system COMPONENT server)
endif()

if(TARGET hearsay-pages)
  install(FILES ${PROJECT_BINARY_DIR}/examples/pages/hearsay.tgz DESTINATION ${CMAKE_INSTALL_DATADIR}/hearsay COMPONENT programs)
endif()

if(TARGET hearsay_redis)
  find_libraries_from(hearsay_redis lib/redis/modules)
  install(TARGETS hearsay_redis DESTINATION lib/redis/modules COMPONENT redis # Redis loads only executable modules
          PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
  foreach(service IN ITEMS redis-server redis-server@ valkey-server valkey-server@)
    install(FILES packaging/systemd/redis.conf DESTINATION lib/systemd/system/${service}.service.d RENAME hearsay.conf COMPONENT redis)
  endforeach()
endif()

# `cpack` in the build folder makes the Debian packages libhearsay-dev, libhearsay0, libhearsay-c-dev, hearsay, hearsay-server and
# hearsay-redis.
set(CPACK_GENERATOR DEB)
set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_PACKAGE_CONTACT "The developers of hearsay")
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_STRIP_FILES ON)
set(CPACK_RESOURCE_FILE_LICENSE ${PROJECT_SOURCE_DIR}/LICENSE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_NAME libhearsay-dev)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS "libcereal-dev, libfmt-dev, libboost${Boost_version}-dev")
if(HEARSAY_WITH_NODE)
  string(APPEND CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS ", libzmq3-dev, libsodium-dev, libsqlite3-dev, pkg-config")
endif()
if(TARGET hearsay_document)
  string(APPEND CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS ", nlohmann-json3-dev")
endif()
set(CPACK_DEBIAN_DEVELOPMENT_PACKAGE_RECOMMENDS libssl-dev) # for spaces
set(CPACK_DEBIAN_C_PACKAGE_NAME libhearsay0)
set(CPACK_DEBIAN_C_PACKAGE_SECTION libs)
set(CPACK_DEBIAN_C_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_C_PACKAGE_CONTROL_EXTRA ${PROJECT_SOURCE_DIR}/packaging/debian/library/triggers)
set(CPACK_DEBIAN_C_DEVELOPMENT_PACKAGE_NAME libhearsay-c-dev)
set(CPACK_DEBIAN_C_DEVELOPMENT_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_C_DEVELOPMENT_PACKAGE_DEPENDS "libhearsay0 (= ${PROJECT_VERSION})")
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_NAME hearsay)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_SHLIBDEPS ON) # the dependencies; needs dpkg-dev
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_DEPENDS passwd) # useradd
set(scripts ${PROJECT_SOURCE_DIR}/packaging/debian)
set(CPACK_DEBIAN_PROGRAMS_PACKAGE_CONTROL_EXTRA ${scripts}/postinst ${scripts}/prerm ${scripts}/postrm)
set(CPACK_DEBIAN_SERVER_PACKAGE_NAME hearsay-server)
set(CPACK_DEBIAN_SERVER_PACKAGE_SECTION net)
set(CPACK_DEBIAN_SERVER_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_SERVER_PACKAGE_DEPENDS passwd)
set(CPACK_DEBIAN_SERVER_PACKAGE_CONTROL_EXTRA ${scripts}/server/postinst ${scripts}/server/prerm ${scripts}/postrm)
set(CPACK_DEBIAN_REDIS_PACKAGE_CONTROL_EXTRA ${scripts}/redis/postinst ${scripts}/postrm)
set(CPACK_DEBIAN_REDIS_PACKAGE_NAME hearsay-redis)
set(CPACK_DEBIAN_REDIS_PACKAGE_SECTION database)
set(CPACK_DEBIAN_REDIS_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_REDIS_PACKAGE_DEPENDS "redis-server (>= 5:7.0.15) | valkey-server")
set(CPACK_DEBIAN_REDIS_PACKAGE_RECOMMENDS hearsay) # creates the keys of a cluster
include(CPack)

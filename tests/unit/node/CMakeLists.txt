# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(unit_node hearsay::node BY_SOURCE)
# To send any ZeroMQ messages, to replace the disk, and to count calls of libzmq.
target_link_libraries(unit_node PRIVATE hearsay_uses::cppzmq hearsay_uses::SQLite3 ${CMAKE_DL_LIBS})
get_directory_property(tests TESTS)
set_tests_properties(${tests} PROPERTIES COST 1) # tests that wait start first
# A flush locks 200 tied objects, and ThreadSanitizer's search for deadlocks supports 64 locks in a thread.
set_tests_properties(unit_node.confirmations PROPERTIES ENVIRONMENT_MODIFICATION "TSAN_OPTIONS=string_append::detect_deadlocks=0")
# That flush has to get its locks within `object::longest_flush_wait`. With a sanitizer, it cannot do so beside other busy tests.
if(HEARSAY_SANITIZE)
  set_tests_properties(unit_node.confirmations PROPERTIES RUN_SERIAL ON)
endif()

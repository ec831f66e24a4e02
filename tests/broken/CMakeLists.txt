# SPDX-License-Identifier: BSL-1.0
set(CMAKE_UNITY_BUILD_BATCH_SIZE 1)
hearsay_add_unit_test(broken hearsay::laws BY_SOURCE)
set_tests_properties(broken.twins PROPERTIES PROCESSORS 2 COST 2)

# SPDX-License-Identifier: BSL-1.0

# Each of these sources takes long to compile, so they are not combined into one.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 1)

# The law checker itself. tests/types checks the laws of every type.
hearsay_add_unit_test(laws hearsay::laws BY_SOURCE)
target_link_libraries(laws PRIVATE hearsay::document)

if(with_longest)
  hearsay_glob(compositions compositions/*.cpp)
  hearsay_add_test(laws_of_compositions OPTIMIZED BY_SOURCE LIBS hearsay::laws hearsay::document SOURCES ${compositions})
endif()

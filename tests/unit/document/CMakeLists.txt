# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(unit_document hearsay::document BY_SOURCE)
target_link_libraries(unit_document PRIVATE hearsay::laws)
target_sources(unit_document PRIVATE ../../memory.cpp ${PROJECT_SOURCE_DIR}/transport/sim/seeds.cpp)

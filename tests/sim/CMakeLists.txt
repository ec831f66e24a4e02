# SPDX-License-Identifier: BSL-1.0
hearsay_add_unit_test(sim hearsay::sim OPTIMIZED BY_SOURCE)

# The optimizer would take longer for this one than it saves.
hearsay_add_test(document_storm SOURCES document_storm.cpp LIBS hearsay::sim hearsay::document hearsay::laws)

# SPDX-License-Identifier: BSL-1.0
hearsay_add_test(traces SOURCES test_traces.cpp LIBS hearsay::crdt hearsay_uses::nlohmann_json)

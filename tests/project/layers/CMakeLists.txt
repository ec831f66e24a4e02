# SPDX-License-Identifier: BSL-1.0
hearsay_test(layers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check)

# The check finds its mistakes in a small tree that breaks one rule of each kind.
set(broken ${CMAKE_CURRENT_BINARY_DIR}/broken)
file(WRITE ${broken}/include/hearsay/crdt/low.hpp "#include \"hearsay/wire/archive.hpp\"\n")
file(WRITE ${broken}/transport/gossip/engine.cpp "#  include <zmq.hpp>\nauto now = std::chrono::steady_clock::now();\n")
file(WRITE ${broken}/transport/gossip/ledger/origins.cpp "#include <hearsay/gossip/detail/peers/peers.hpp>\n")
file(WRITE ${broken}/transport/gossip/status/report.hpp "#include \"transport/gossip/engine_parts.hpp\"\n")
file(WRITE ${broken}/transport/gossip/rounds/pushes.cpp "if (with_.options.role) return;\n")
file(WRITE ${broken}/include/hearsay/gossip/engine.hpp "#include \"transport/gossip/engine_parts.hpp\"\n")
file(WRITE ${broken}/transport/membership/detector.cpp "#include <hearsay/gossip/engine.hpp>\n")
file(WRITE ${broken}/transport/system/fork.cpp "#include \"transport/keys/sodium.hpp\"\n")
file(WRITE ${broken}/transport/keys/keys.cpp "#include \"transport/zmq/security.hpp\"\n")
file(WRITE ${broken}/transport/sqlite/database.cpp "#include <zmq.hpp>\n")
file(WRITE ${broken}/transport/zmq/inbox.cpp "#include \"../node/runner.hpp\"\n")
file(WRITE ${broken}/programs/agent/main.cpp "#include \"transport/node/runner.hpp\"\n")
file(WRITE ${broken}/programs/common/system.cpp "#include \"agent/protocol.hpp\"\n")
file(WRITE ${broken}/transport/discovery/lan.cpp "#include \"transport/node/runner.hpp\"\n")
file(WRITE ${broken}/transport/node/node.cpp "#include \"transport/settings/host.hpp\"\n")
file(WRITE ${broken}/bindings/c/options.cpp "#include \"common/system.hpp\"\n")
hearsay_test(layers_broken COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check ${broken})
string(JOIN ".*" findings "low.hpp:1:" "crdt must not include this" "detector.cpp:1:" "membership must not include this"
  "engine.cpp:1:" "gossip must not include this" "engine.cpp:2:" "from its caller" "origins.cpp:1:" "report.hpp:1:"
  "pushes.cpp:1:" "engine.hpp:1:" "lan.cpp:1:" "fork.cpp:1:" "keys.cpp:1:" "database.cpp:1:"
  "inbox.cpp:1:" "main.cpp:1:" "node.cpp:1:" "options.cpp:1:" "system.cpp:1:")
set_tests_properties(layers_broken PROPERTIES PASS_REGULAR_EXPRESSION "${findings}")

// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "transport/node/roles/leave_facts.hpp"

namespace leave_facts_test {

using hearsay::transport::client_leave;
using hearsay::transport::member_leave;

TEST_CASE("the result of a member's leave follows from its facts") {
  // handed over, files held, confirmed, knew members, expected a peer, unsaved, only received
  const auto [name, facts, expected] = GENERATE(table<const char*, member_leave, bool>({
      {"a member has everything", {true, true, true, true, true}, true},
      {"the handover has timed out", {false, true, true, true, true}, false},
      {"nobody has the bytes of a file", {true, false, true, true, true}, false},
      {"all others have left", {true, true, false, true, true}, true},
      {"it was meant to be alone", {true, true, false, false, false}, true},
      {"its seeds have led to no member", {true, true, false, false, true}, false},
      {"a peer without a name has the updates", {true, true, true, false, true}, true},
      {"a peer without a name has left it updates", {true, true, true, false, true, false, true}, false},
      {"it is the last member, and its disk is full", {true, true, false, false, false, true}, false},
      {"a member has what its full disk lacks", {true, true, true, true, true, true}, true},
  }));
  INFO(name);
  CHECK(has_succeeded(facts) == expected);
}

TEST_CASE("the result of a client's leave follows from its facts") {
  // has a storage, confirmed, synced, space deleted, holds files
  const auto [name, facts, expected] = GENERATE(table<const char*, client_leave, bool>({
      {"the server lacks updates", {false, false, false, false}, false},
      {"the server has all updates", {false, true, false, false}, true},
      {"an earlier process may have written", {true, true, false, false}, false},
      {"the server has what the storage has", {true, true, true, false}, true},
      {"the space is deleted", {true, false, false, true}, true},
      {"the server takes no bytes of files", {true, true, true, false, true}, false},
  }));
  INFO(name);
  CHECK(has_succeeded(facts) == expected);
}

}  // namespace leave_facts_test

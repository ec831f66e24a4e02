// SPDX-License-Identifier: BSL-1.0
#include <string>
#include <utility>

#include <hearsay/crdt/detail/wording.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace option_errors_test {

using namespace testing;
using hearsay::detail::wording;

std::pair<std::string, std::string> refusal(const hearsay::node_options& options,
                                            std::string wording::*users = &wording::cpp) {
  try {
    const hearsay::node refused(options);
  } catch (const hearsay::option_error& error) {
    return {error.option(), message_for(users, error)};
  }
  return {};
}

TEST_CASE("an error about an option has the name of the option", "[node]") {
  CHECK(refusal({.listen = "nowhere"}).first == "listen");
  CHECK(refusal({.seeds = {"nowhere"}}).first == "seeds");
  CHECK(refusal({.name = std::string(5000, 'x')}).first == "name");
  hearsay::node_options tagged;
  tagged.gossip.members->tags["hearsay.x"] = "1";
  CHECK(refusal(tagged).first == "gossip.members->tags");
  CHECK(refusal({.send_queue = 0}).first == "send_queue");
  CHECK(refusal({.receive_queue = 0}).first == "receive_queue");
  CHECK(refusal({.stall_timeout = 0s}).first == "stall_timeout");
  CHECK(refusal({.keep_writer = true}).first == "keep_writer");
  CHECK(refusal({.secret = "password"}).first == "secret");
  hearsay::node_options negative;
  negative.gossip.round_min = -1s;
  CHECK(refusal(negative).first == "gossip.round_min");
}

TEST_CASE("each interface has its own names for options, and values stay as they were given", "[node]") {
  const hearsay::node_options wrong{.seeds = {"node_options::key"}};
  const std::string rest = ": endpoint \"node_options::key\" has an unknown form";
  CHECK(refusal(wrong).second.starts_with("node_options::seeds" + rest));
  CHECK(refusal(wrong, &wording::c).second.starts_with("seeds" + rest));
  CHECK(refusal(wrong, &wording::programs).second.starts_with("--seed" + rest));

  const hearsay::node_options keyless{.seeds = {"tcp://127.0.0.1:*/KEY"}};
  CHECK(refusal(keyless).second.ends_with("set node_options::key"));
  CHECK(refusal(keyless, &wording::programs).second.ends_with("or hearsay agent --join"));
}

}  // namespace option_errors_test

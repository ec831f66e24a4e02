// SPDX-License-Identifier: BSL-1.0
#include "tests/spaces/one_server.hpp"
#include "transport/gossip/ledger/own_writes.hpp"

namespace spaces_test::repairs_test {

using hearsay::document;
using nlohmann::json;

struct shared_plan : one_server {
  void change(device& at, const std::function<void(document&, hearsay::replica&)>& how) {
    at.engine->update(at.engine->open<document>("plan", all.now), how, all.now);
    at.serve();
  }
  bool has(device& at, const json& value) {
    return all.run(2min, [&] {
      return at.engine->open<document>("plan", all.now)->read([](const document& x) { return x.get(); }) ==
             value;
    });
  }
};

TEST_CASE_METHOD(shared_plan, "a set stays whole against an erase, whichever reaches the server first") {
  device &ann = joined(), &bob = joined({"bob"}), &reader = joined({"cleo", "list", right::read});
  json value = {
      {"row", {{"tags", {"egg"}}, {"votes", hearsay::as_counter(5)}, {"notes", hearsay::as_text("Mix")}}}};
  change(ann, [&](document& x, auto& me) { x.set(me, "", value); });
  value["row"]["votes"] = 5, value["row"]["notes"] = "Mix";
  REQUIRE((has(bob, value) && has(reader, value)));
  all.run(1s);

  device& late = GENERATE(false, true) ? ann : bob;
  late.has_tokens = false, late.crash(), late.start();
  value["row"]["votes"] = 6, value["row"]["notes"] = "Mix well";
  change(ann, [](document& x, auto& me) { x.erase(me, "/row"); });
  change(bob, [&](document& x, auto& me) { x.set(me, "/row", value["row"]); });
  all.run(1s);
  late.has_tokens = true, late.crash(), late.start();
  // It crashes before the repair, during it, or afterwards.
  all.run(GENERATE(range(0, 600, 10)) * 1ms), late.crash(), late.start();
  for (device* const each : {&ann, &bob, &reader}) CHECK(has(*each, value));

  all.run(1s), reader.crash();
  reader.reads_only = false;  // a node learns its right only after it has opened its objects
  reader.start(), all.run(1s);
  CHECK(reader.engine->written().origins.empty());
}

}  // namespace spaces_test::repairs_test

// SPDX-License-Identifier: BSL-1.0
//
// Calls the functions that are new in this release. It writes into the current folder.
#include <fmt/format.h>

#include <chrono>
#include <stdexcept>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/document.hpp>
#include <hearsay/document/document_history.hpp>
#include <hearsay/dynamic.hpp>
#include <hearsay/dynamic/status.hpp>
#include <hearsay/node.hpp>
#include <hearsay/server.hpp>

#include "../../../0.3/programs/expect.hpp"

namespace spaces = hearsay::spaces;
using hearsay::any_object, hearsay::document, hearsay::g_counter, hearsay::kind, hearsay::node,
    hearsay::replica, hearsay::sync_server;
using namespace std::chrono_literals;
using nlohmann::json;

constexpr auto patience = 120s;

template <class Error>
bool throws(const auto& call) try {
  call();
  return false;
} catch (const Error&) {
  return true;
}

any_object visits(node& of) { return any_object(of, kind::counter, "visits"); }
void visit(node& at, int times) { visits(at).apply({{"do", "add"}, {"by", times}}); }

void containers() {
  replica me;
  EXPECT(me.author() == me.id());
  hearsay::or_set<int> numbers;
  hearsay::lww_map<int, int> squares;
  for (const int each : {1, 2, 3}) numbers.add(me, each), squares.put(me, each, each * each);
  numbers.erase_if(me, [](int each) { return each != 2; });
  squares.erase_if(me, [](int, int square) { return square == 4; });
  EXPECT(numbers.size() == 1 && numbers.contains(2) && squares.size() == 2 && !squares.contains(2));
  squares.clear(me);
  EXPECT(squares.empty());
}

void documents() {
  replica me, other;
  document plan;
  plan.set_default(me, "", {{"title", "Shopping"}, {"todos", {"milk"}}});
  const json before = plan.get();
  json state = before;
  state["title"] = "Market";
  plan.insert(other, "/todos/-", "eggs");
  plan.assign(me, "", before, state);
  const hearsay::json_path milk = hearsay::json_path("/todos") / plan.ids("/todos").front();
  plan.reorder(me, "/todos", {1, 0});
  compare("assign and reorder", plan.get().dump(), R"({"title":"Market","todos":["eggs","milk"]})");
  EXPECT(plan.index(milk) == 1 && plan.remnants().empty());

  hearsay::document_history history;
  history.set(plan, me, "/title", "Shop");
  history.end_step();
  history.undo(plan, me);
  EXPECT(plan.get("/title") == "Market" && history.can_redo() && !history.can_undo());
  history.redo(plan, me);
  EXPECT(plan.get("/title") == "Shop");

  plan.set(me, "/tags", {"a"});
  document apart = plan;
  plan.set(me, "/tags", {"a", "b"});
  hearsay::merge_and_repair(plan, apart.erase(other, "/tags"));
  compare("a set beside an erase", plan.get("/tags").dump(), R"(["a","b"])");
}

void operation() {
  node one(hearsay::merge_all_kinds(
      {.name = "alpha", .data_dir = "alpha", .log_info = [](std::string_view) {}, .keep_all_files = true}));
  visit(one, 5);
  EXPECT(one.sync(1, 120.5s, hearsay::sync_scope::without_files).enough);
  one.export_to("monday");
  const hearsay::backup_report report = hearsay::verify_backup("monday");
  EXPECT(report.flaws.empty() && report.objects.size() == 1 && report.objects[0].name == "visits");
  visit(one, 2);
  one.restore_from("monday", {"visits"});
  one.import_from("monday", {"visits"});
  EXPECT(visits(one).value() == 5);
  const hearsay::node_status status = one.status();
  EXPECT(status.disk && status.members.empty() && hearsay::status_json(status).at("name") == "alpha");
  EXPECT(throws<std::invalid_argument>([&] { one.forget("nobody"); }));
  EXPECT(throws<hearsay::option_error>([] { node({.data_dir = "both", .shared_dir = "both"}); }));
}

void shared_folder() {
  node first({.shared_dir = "shared"}), second({.shared_dir = "shared"});
  const any_object there = visits(second);
  visit(first, 3);
  first.sync();
  EXPECT(there.value() == 3);
}

spaces::grant authorize(const std::string& token, const std::string& space) {
  if (!spaces::covers("list/*", space)) throw spaces::refusal("log in again");
  const auto now = std::chrono::system_clock::now();
  return {token, token == "ann" ? spaces::right::write : spaces::right::read, now, now + 1h};
}

void own_server() {
  hearsay::sync_server_options options{.data_dir = "server", .authorize = authorize, .port = 0};
  sync_server server(options.serve<g_counter>());
  const std::string url = fmt::format("ws://127.0.0.1:{}/sync", server.port());
  {
    node ann({.data_dir = "ann", .server = {url, "list/42", [] { return "ann"; }}});
    visit(ann, 7);
    EXPECT(ann.sync(2, patience).enough);
    node bob({.server = {{url}, "list/42", [] { return "bob"; }}});
    const any_object seen = visits(bob);
    EXPECT(bob.wait_for(patience, [&] { return seen.value() == 7; }));
    EXPECT(throws<hearsay::gossip::access_error>([&] { visit(bob, 1); }));
  }
  EXPECT(server.status().saves && !server.error());
  sync_server::backup("server", "spaces");
  server.revoke("bob");
  server.erase("list/42");
  EXPECT(!server.contents("list/42"));
  sync_server::restore("spaces", options.data_dir = "restored");
  EXPECT(sync_server(options).contents("list/42").value().at(0).at("value") == 7);
}

int main() {
  containers();
  documents();
  operation();
  shared_folder();
  own_server();
  std::cout << (failures == 0 ? "All calls work.\n" : "Some calls have other results.\n");
  return failures == 0 ? 0 : 1;
}

// SPDX-License-Identifier: BSL-1.0
//
// Calls the functions that are new in this release. samples.hpp has the calls for records that gain fields.
#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <future>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <vector>

#include <hearsay/common.hpp>
#include <hearsay/crdt.hpp>
#include <hearsay/document.hpp>
#include <hearsay/dynamic.hpp>
#include <hearsay/node.hpp>

#include "../expect.hpp"

namespace common = hearsay::common;
using hearsay::any_object, hearsay::as_atom, hearsay::as_counter, hearsay::as_text, hearsay::document,
    hearsay::dot, hearsay::file_info, hearsay::files, hearsay::json_kind, hearsay::json_path, hearsay::kind,
    hearsay::kind_named, hearsay::kind_of_type, hearsay::news, hearsay::node, hearsay::parse_dot,
    hearsay::replica, hearsay::replica_id, hearsay::tree, hearsay::tree_root, hearsay::tree_trash;
using namespace std::chrono_literals;
using nlohmann::json;
using strings = std::vector<std::string>;

template <class Error, class Call>
bool throws(Call call) {
  try {
    call();
  } catch (const Error&) {
    return true;
  }
  return false;
}

/// Lets the main thread wait until a listener has seen something.
class sighting {
 public:
  void note(bool seen) {
    if (seen && !noted_.exchange(true)) done_.set_value();
  }
  bool happens() { return result_.wait_for(120s) == std::future_status::ready; }

 private:
  std::atomic<bool> noted_ = false;
  std::promise<void> done_;
  std::future<void> result_ = done_.get_future();
};

void documents() {
  replica ann, bob;
  document x, y;
  EXPECT(json::object().patch(y.apply(x.set(ann, "/n", 1))) == json{{"n", 1}});
  x.set_default(ann, "/todos", json::array());
  x.insert(ann, "/todos/-", {{"title", as_text("milk")}, {"votes", as_counter()}});
  const json_path milk = x.stable("/todos/0");
  x.insert(ann, "/todos/0", as_atom({1, 2}));
  y.merge(x);
  x.move(ann, milk, 0);
  x.increment(ann, milk / "votes", 2);
  y.increment(bob, milk / "votes");
  y.splice(bob, milk / "title", 0, 0, "Buy ");
  y.erase(bob, "/n");
  x.merge(y);
  compare("a merged document", x.value().dump(), R"({"todos":[{"title":"Buy milk","votes":3},[1,2]]})");
  EXPECT(x.contains(milk) && !x.find("/n") && x.size("/todos") == 2 &&
         x.keys(milk) == strings{"title", "votes"});
  EXPECT(x.conflicts("/todos").empty() && json().patch(x.whole_patch()) == x.get());
  x.set(ann, json_path("/copies") / "a/b", x.copy(milk));
  EXPECT(x.kind("/copies/a~1b/title") == json_kind::text);
  x.patch(ann, json::parse(R"([{"op": "remove", "path": "/copies"}])"));
  EXPECT(throws<std::out_of_range>([&] { x.get("/copies"); }));
  EXPECT(throws<std::invalid_argument>([&] { x.increment(ann, "/todos"); }));
}

void trees() {
  replica me;
  tree<document> x;
  const auto fill = [&](document& item) { item.increment(me, "/n"); };
  const dot home = x.next_id(me);
  x.push_back(me, tree_root, fill);
  const dot garden = x.next_id(me);
  x.insert(me, tree_root, 0, fill);
  EXPECT(x.children() == std::vector{garden, home} && x.position(home) == 1 && x.size() == 2);
  x.move(me, garden, home);
  x.update(me, garden, fill);
  EXPECT(x.parent(garden) == home && x.child(home, 0) == garden && x.get(garden)->get("/n") == 2);
  EXPECT(parse_dot(fmt::format("{}", home)) == home);
  EXPECT(throws<std::invalid_argument>([&] { x.move(me, home, garden); }));
  x.erase(me, home);
  EXPECT(!x.contains(garden) && x.is_within(garden, tree_trash));
  x.empty_trash(me);
  EXPECT(x.count(tree_trash) == 0 && x.orphans().empty());
}

void objects(node& one) {
  sighting entry, patched, counted;
  any_object visits(one, kind_named("counter").value(), "visits");
  auto prices = any_object(one, kind::map, "prices").as<common::map>();
  auto plan = one.open<document>("plan");
  const auto entries = prices.watch(
      [&](const news<common::map>& changes) {
        for (const auto& each : changes.entries)
          entry.note(each.key == "apple" && each.value == "1" && !each.old);
      },
      {.old = true});
  const auto patches = plan.on_patch([&, copy = json()](const json& patch) mutable {
    copy = copy.patch(patch);
    patched.note(copy == json{{"open", true}});
  });
  const auto counts =
      visits.watch([&](const json& changes) { counted.note(changes.at("values").value("value", 0) == 5); });
  EXPECT(visits.apply({{"do", "add"}, {"by", 5}}).value == 5);
  const std::size_t size = one.update(prices, plan, [](auto& map, auto& doc, auto& me) {
    for (const char* key : {"pear", "apricot", "apple"}) map.put(me, key, "1");
    doc.set(me, "/open", true);
    return map.size();
  });
  EXPECT(entry.happens() && patched.happens() && counted.happens());
  EXPECT(size == 3 && prices.keys("ap") == strings{"apple", "apricot"} && plan.get("/open") == true);
  EXPECT(any_object(plan).query({{"ask", "size"}, {"path", ""}}) == 1);
  EXPECT(any_object::exists(one, kind::counter, "visits") && kind_of_type("pn_counter") == visits.type());
  EXPECT(throws<std::invalid_argument>([&] { visits.apply({{"do", "nonsense"}}); }));
  const common::map copy = prices.value();
  strings keys;
  for (const auto& [key, value] : copy.sorted()) keys.push_back(key);
  for (const auto& [key, value] : copy.with_prefix("p")) keys.push_back(key);
  EXPECT(keys == strings{"apple", "apricot", "pear", "pear"});
}

void transfer(node& phone, node& laptop) {
  sighting listed;
  files here = phone.open_files("photos"), there = laptop.open_files("photos");
  const auto watching = there.watch([&](const std::string& name, const std::optional<file_info>& file) {
    listed.note(name == "2026/cat.jpg" && file);
  });
  std::istringstream in("not really a cat");
  const file_info cat = here.put("2026/cat.jpg", in);
  std::ostringstream near, far;
  EXPECT(here.get_local("2026/cat.jpg", near) && near.str() == in.str());
  EXPECT(there.get("2026/cat.jpg", far, 120s) && far.str() == in.str() && listed.happens());
  EXPECT(there.find("2026/cat.jpg") == cat && there.received("2026/cat.jpg") == 16 &&
         there.names("2026/").size() == 1);
  EXPECT(here.erase("2026/cat.jpg") && here.names().empty());
}

int main() {
  documents();
  trees();
  const auto work = std::filesystem::temp_directory_path() / fmt::format("hearsay-{}", replica_id::random());
  std::filesystem::create_directories(work);
  {
    node phone({.data_dir = work / "phone", .listen = "inproc://phone"});
    node laptop({.data_dir = work / "laptop", .listen = "inproc://laptop", .seeds = {phone.endpoint()}});
    objects(phone);
    transfer(phone, laptop);
  }
  std::filesystem::remove_all(work);
  if (failures != 0) return 1;
  std::cout << "All calls work.\n";
}

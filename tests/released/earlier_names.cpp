// SPDX-License-Identifier: BSL-1.0
//
// Programs that use names of commit 311b9ec, which had no release, still compile and do the same.
#include <fmt/core.h>

#include <chrono>
#include <future>
#include <stdexcept>
#include <string_view>

#include <hearsay/node.hpp>

namespace {

int failures = 0;

void check(bool holds, int line) {
  if (!holds) ++failures, fmt::print("{}:{} does not hold\n", __FILE__, line);
}
#define EXPECT(...) check((__VA_ARGS__), __LINE__)

}  // namespace

int main() {
  using namespace std::chrono_literals;
  hearsay::node_options options{.name = "alpha", .pool = 7, .farewell = 300ms};
  options.gossip.silence = 9s;
  options.gossip.demotion = 29s;
  options.gossip.audit = 8s;
  options.gossip.unopened_bytes = 1 << 20;
  auto& members = options.gossip.members.emplace();
  members.strangers = 4;
  members.late = 60ms;
  members.retry = 20s;
  members.forget = 25h;
  members.fold = 2min;
  members.handover = 1;
  const auto gossip = with_current_names(options.gossip);
  EXPECT(gossip.hello_after == 9s && gossip.demotion_time == 29s && gossip.audit_interval == 8s);
  EXPECT(gossip.set_aside_bytes == 1 << 20);
  EXPECT(gossip.members->random_probe_every == 4 && gossip.members->max_timer_delay == 60ms);
  EXPECT(gossip.members->retry_max == 20s && gossip.members->forget_after == 25h);
  EXPECT(gossip.members->fold_interval == 2min && gossip.members->handover_members == 1);
  options.pool = 0;
  try {
    hearsay::node refused(options);
    EXPECT(false);
  } catch (const std::invalid_argument& error) {
    EXPECT(std::string_view(error.what()).find("max_connections") != std::string_view::npos);
  }
  options.pool = 7;

  EXPECT(hearsay::gossip::event_kind::object_heard == hearsay::gossip::event_kind::unopened_object);
  EXPECT(hearsay::gossip::event_kind::identity_taken == hearsay::gossip::event_kind::id_in_use);
  EXPECT(hearsay::timestamp{3}.logic() == 3);
  const hearsay::clock::time_source wall = [] { return 5; };
  EXPECT(wall() == 5);

  hearsay::node node(options);
  const auto [id, self] = node.members().at(0);
  EXPECT(self.about.name == "alpha" && self.told == self.profile_time);
  EXPECT(node.known_members().at(0).second.about == self.profile);
  EXPECT(node.behind().empty());
  const auto stats = node.stats();
  EXPECT(stats.log_intervals == stats.log_batches);

  std::promise<std::size_t> seen;
  auto words = node.open<hearsay::g_set<int>>("words");
  words.on_change(
      [&](const auto& state, const auto& changes) { seen.set_value(state.size() + changes.size()); });
  hearsay::node other({.seeds = {node.endpoint()}});
  other.open<hearsay::g_set<int>>("words").update([](auto& all, auto& me) { return all.add(me, 1); });
  EXPECT(seen.get_future().get() == 2);
  return failures == 0 ? 0 : 1;
}

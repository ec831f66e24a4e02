// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <stdexcept>

#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/node/file_waits.hpp"
#include "transport/node/roles/leave_facts.hpp"
#include "transport/node/roles/node_role.hpp"
#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

bool is_of_program(const gossip::object_info& object) {
  return !object.name.starts_with(gossip::reserved_names);
}

// A node among equal peers. Without a list of members, it can neither count copies nor leave.
class cluster_member final : public node_role {
 public:
  using node_role::node_role;

  detail::role_traits traits() const override {
    bool is_blocked = false;
    if (!stores()) core->run([&](const gossip::engine& engine) { is_blocked = engine.cannot_catch_up(); });
    return {.copies_to_survive = stores() ? 1U : 2U,
            .standalone = !stores() && core->stats().peers == 0,
            .resumes = stores(),
            .majority_is_stored = stores(),
            .cannot_catch_up = is_blocked};
  }

  std::unique_ptr<condition> copied(std::size_t copies, sync_scope scope) override {
    if (!core->options().members)
      throw detail::worded<std::logic_error>(
          phrase::about_call("sync") + "this node has no list of members, so it cannot count copies; set " +
          phrase::option("name"));
    return std::make_unique<enough_copies>(*core, copies, scope);
  }

  bool leave(departure how, detail::function_ref<void()> before_stop) override {
    member_leave facts{.files_held = hand_over_files(*core)};
    core->run([&](gossip::engine& engine) {
      if (engine.options().members) core->retire(steady_now());  // `leave` throws without members
      how == departure::for_now ? engine.leave_for_now(steady_now()) : engine.leave(steady_now());
    });
    core->mail().wait_for(core->options().members->leave_limit, [&] {
      bool over = false;
      core->run([&](const gossip::engine& engine) { over = engine.left(steady_now()); });
      return over;
    });
    before_stop();
    core->stop();  // this also delivers to peers that are no members
    core->run([&](const gossip::engine& engine) {
      const auto& list = engine.known_members();
      const bool met_peer = engine.has_joined() || engine.peers().known() != 0;
      facts.handed_over = engine.handed_over();
      facts.confirmed = engine.is_confirmed();
      facts.unsaved = engine.options().storage && !engine.published();
      facts.only_received =
          engine.written().origins.empty() && std::ranges::any_of(engine.objects().list(), is_of_program);
      facts.knew_members = list.by_name().size() > 1 || list.horizon() != timestamp();
      facts.expected_peer = met_peer && core->seeds().has_other_than(core->endpoint());
    });
    return has_succeeded(facts);
  }
};

}  // namespace

std::unique_ptr<node_role> start_cluster_member(node_options options) {
  return std::make_unique<cluster_member>(runner::start(std::move(options)));
}

}  // namespace hearsay::transport

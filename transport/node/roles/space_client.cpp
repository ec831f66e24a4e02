// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <stdexcept>

#include "transport/node/roles/leave_facts.hpp"
#include "transport/node/roles/node_role.hpp"
#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

// A node whose only peer is a sync server.
class space_client final : public node_role {
 public:
  space_client(std::string space, node_options options)
      : node_role(runner::start(std::move(options))), space_(std::move(space)) {}

  detail::role_traits traits() const override {
    return {.source = "server",
            .copies_to_survive = stores() ? 1U : with_server,
            // A child gets its data from the server. A fork does not wait for one that is out of reach.
            .copies_for_child = core->stats().peers != 0 ? with_server : 0U,
            .resumes = stores(),
            // A client has no place among members to give up, and its folder keeps what the server lacks.
            .needs_leave = !stores()};
  }
  std::string name() const override { return space_; }
  std::vector<gossip::diagnosis> problems() const override {
    std::vector<gossip::diagnosis> all = node_role::problems();
    core->run([&](const gossip::engine&) {
      if (const auto found = core->link().problem()) all.push_back(*found);
    });
    return all;
  }
  void add_peer(const std::string&) override {
    throw detail::worded<std::logic_error>(phrase::about_call("add_peer") + "a node with " +
                                           phrase::option("server") + " has no other peers");
  }

  std::unique_ptr<condition> copied(std::size_t copies, sync_scope scope) override {
    if (copies > with_server)
      throw std::invalid_argument(fmt::format(
          "the client of a space counts only itself and its server, so it never has {} copies: wait for 2",
          copies));
    return std::make_unique<enough_copies>(*core, copies, scope);
  }

  bool leave(departure how, detail::function_ref<void()> before_stop) override {
    client_leave facts{.has_storage = core->options().storage != nullptr,
                       .holds_files = how == departure::for_good && holds_files()};
    core->run([&](const gossip::engine& engine) {
      facts.confirmed = engine.is_confirmed();
      facts.space_deleted = engine.ban() == gossip::write_ban::deleted;
    });
    if (!has_succeeded(facts)) facts.synced = reaches_server();
    before_stop();
    std::shared_ptr<const gossip::copy_count> copies;
    core->run([&](gossip::engine& engine) { copies = engine.count_copies(with_server, steady_now()); });
    core->stop();  // it goes on while a slow link makes progress
    core->run([&](const gossip::engine& engine) {
      facts.confirmed |= engine.is_confirmed();
      facts.synced |= copies->enough && engine.is_confirmed();
    });
    return has_succeeded(facts);
  }

 private:
  bool holds_files() const try {
    if (core->files() == nullptr) return false;
    core->files()->begin_leave();
    if (core->files()->held().empty()) return false;
    core->out().log().write(fmt::format(
        "only {} has the bytes of the files of this client, since a server takes none", folder()));
    return true;
  } catch (const std::filesystem::filesystem_error&) {
    return true;
  }

  bool reaches_server() try {
    require_no_lock();
    const gossip::instant end = steady_now() + std::chrono::seconds(10);
    return core->waiting().wait(copied(with_server, sync_scope::without_files), end).enough;
  } catch (const gossip::storage_error& error) {
    core->out().log().write(error.what());
    return false;
  }

  static constexpr std::size_t with_server = 2;  // copies
  const std::string space_;
};

}  // namespace

std::unique_ptr<node_role> start_space_client(node_options options) {
  std::string space = options.server.space;
  return std::make_unique<space_client>(std::move(space), std::move(options));
}

}  // namespace hearsay::transport

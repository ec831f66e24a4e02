// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/node/detail/role_traits.hpp>

#include "transport/node/conditions.hpp"
#include "transport/node/runner.hpp"
#include "transport/sqlite/damage_mark.hpp"

namespace hearsay::transport {

class shared_folder;

/// See `node::leave` and `node::leave_for_now`.
enum class departure : std::uint8_t { for_good, for_now };

/// All in which a member of a cluster, a process of a shared folder and the client of a space differ. A
/// `node` chooses its role when it starts, and describes the functions that have no comment here.
class node_role {
 public:
  explicit node_role(std::shared_ptr<runner> started) : core(std::move(started)) {}
  node_role(const node_role&) = delete;
  node_role& operator=(const node_role&) = delete;
  virtual ~node_role() = default;

  virtual detail::role_traits traits() const = 0;
  /// See `node_status::name`.
  virtual std::string name() const { return core->options().members ? core->options().members->name : ""; }
  /// The problems of which the engine does not know.
  virtual std::vector<gossip::diagnosis> problems() const {
    const auto damage = stores() ? damage_mark::problem(folder()) : std::nullopt;
    return damage ? std::vector{*damage} : std::vector<gossip::diagnosis>();
  }
  /// Returns when the program may use an object that it opens.
  virtual void prepare(const gossip::object&, open_objects::maker*) {}
  virtual void add_peer(const std::string& endpoint) { core->add_peer(endpoint); }
  virtual void set_trusted(std::set<public_key> keys) { core->set_trusted(std::move(keys)); }
  virtual void set_online(bool online) { core->set_online(online); }

  /// True if the updates go to a folder. `saved` and `save` require that.
  virtual bool stores() const { return core->disk() != nullptr; }
  /// The path of that folder.
  virtual std::string folder() const { return core->data_dir(); }
  /// What `node::sync()` waits for.
  virtual std::unique_ptr<condition> saved() { return std::make_unique<on_disk>(core->disk(), core->mail()); }
  /// Waits for that.
  virtual void save() { core->saving().save(); }
  /// What `node::sync(copies, timeout)` waits for. Throws `std::logic_error` if the role cannot count them.
  virtual std::unique_ptr<condition> copied(std::size_t copies, sync_scope scope) = 0;
  /// What `node::catch_up` waits for.
  virtual std::unique_ptr<condition> current(gossip::duration quiet) {
    return std::make_unique<caught_up>(quiet);
  }
  /// Null unless the node has a `shared_dir`.
  virtual const shared_folder* shared() const { return nullptr; }

  /// Calls `before_stop` as late as possible while the log and the disk still work.
  virtual bool leave(departure how, detail::function_ref<void()> before_stop) = 0;
  /// See `runner::stop`.
  virtual void stop(bool for_good) noexcept { core->stop(for_good); }

  /// The node that has the objects of the program.
  const std::shared_ptr<runner> core;
};

/// Each of these starts a node, and throws as `node` does.
std::unique_ptr<node_role> start_cluster_member(node_options options);
std::unique_ptr<node_role> start_folder_process(const node_options& options);
std::unique_ptr<node_role> start_space_client(node_options options);

}  // namespace hearsay::transport

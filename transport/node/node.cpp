// SPDX-License-Identifier: BSL-1.0
#include <chrono>
#include <stdexcept>
#include <utility>

#include <hearsay/node/detail/internal_sync.hpp>
#include <hearsay/node/node.hpp>

#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/membership/votes.hpp"
#include "transport/node/roles/node_role.hpp"
#include "transport/sqlite/damage_mark.hpp"
#include "transport/system/phrases.hpp"
#include "transport/system/system.hpp"

namespace hearsay {

using transport::require_no_lock;
using transport::steady_now;

namespace {

// Only in results, where programs of an earlier version read them.
void set_earlier_names(std::vector<std::pair<replica_id, membership::member>>& members) {
  for (auto& [who, each] : members) each.about = each.profile, each.told = each.profile_time;
}

std::unique_ptr<transport::node_role> start_in_role(node_options options) {
  if (!options.shared_dir.empty()) return transport::start_folder_process(options);
  if (options.server) return transport::start_space_client(std::move(options));
  return transport::start_cluster_member(std::move(options));
}

void check_sync(const transport::node_role& role) {
  if (!role.stores())
    throw detail::worded<std::logic_error>(transport::phrase::about_call("sync") +
                                           "this node has no disk; set " +
                                           transport::phrase::option("data_dir"));
  require_no_lock();
}

std::unique_ptr<transport::condition> of_program(std::unique_ptr<transport::condition> sync) {
  sync->reports_discards = true;
  return sync;
}

std::unique_ptr<transport::condition> copied(transport::node_role& role, std::size_t copies,
                                             sync_scope scope) {
  if (scope != detail::internal_sync) return of_program(role.copied(copies, scope));
  if (copies != 1) return role.copied(copies, sync_scope::everything);
  check_sync(role);
  return role.saved();
}

// The threads of a program share one flush in `saver::save`, so this makes another one only for a failure.
void require_kept(transport::runner& here, std::uint64_t reported) {
  const auto lock = here.engine().lock();
  gossip::engine& engine = here.engine().get(lock);
  if (engine.take_discarded({.reported = reported}).empty()) return;
  gossip::wait_start since = engine.start_wait(steady_now());
  since.reported = reported;
  here.waiting().require_kept(engine, since);
}

// `leave` has no other way than the log to name the objects.
bool has_kept(transport::runner& here, const gossip::wait_start& since) try {
  here.run([&](gossip::engine& engine) { here.waiting().require_kept(engine, since); });
  return true;
} catch (const gossip::discarded_error& error) {
  here.out().log().write(error.what());
  return false;
}

// The only report of the loss is about to go with this machine.
bool has_lost_records(transport::runner& here) {
  if (here.disk() == nullptr) return false;
  const auto damage = transport::damage_mark::problem(here.data_dir());
  if (damage) here.out().log().write(damage->text);
  return damage.has_value();
}

bool leave_in(const detail::process_ptr<transport::node_role>& role, transport::departure how) {
  const auto kept = role;  // NOLINT(performance-unnecessary-copy-initialization): as in `node::stop`
  // The caller may be within an update, so only the node's thread may flush.
  gossip::wait_start start;
  kept->core->run([&](gossip::engine& engine) { start = engine.start_wait(steady_now()); });
  bool complete = true;
  const bool left = kept->leave(how, [&] { complete = has_kept(*kept->core, start); });
  if (how == transport::departure::for_good && has_lost_records(*kept->core)) return false;
  return complete && has_kept(*kept->core, start) && left;
}

void start_wait(const detail::core_ptr& core, std::unique_ptr<transport::condition> what, time_limit timeout,
                transport::completions::callback done) {
  // The callback may destroy the node before this returns.
  const detail::core_ptr kept = core;  // NOLINT(performance-unnecessary-copy-initialization)
  kept->waiting().start(std::move(what), steady_now() + timeout.value(), std::move(done));
}

}  // namespace

node::node(node_options options)
    : role_(transport::of_this_process(start_in_role(std::move(options)).release())), core_(role_->core) {}

node::~node() {
  if (core_.inherited()) return;
  role_->stop(true);
  core_->join_callbacks();
}

std::shared_ptr<gossip::object> node::open(const std::string& name, new_object* make) const {
  return core_->objects().open(name, make,
                               [&](const gossip::object& opened) { role_->prepare(opened, make); });
}

void node::require_own(const detail::core_ptr& of_handle, const std::string& name) const {
  if (&*of_handle == &*core_) return;
  throw detail::worded<std::invalid_argument>(
      transport::phrase::about_call("update") + "'" + name +
      "' was opened on another node; open both objects on the node that updates them");
}

void node::erase(const std::string& name) {
  core_->run([&](gossip::engine& engine) { engine.erase(name, steady_now()); });
}

std::uint64_t detail::discard_mark(const node& of, const std::string& name) {
  const auto lock = of.core_->engine().lock();
  return of.core_->engine().get(lock).written().discard_mark(name);
}

detail::role_traits detail::traits_of(const node& of) { return of.role_->traits(); }
replica_id node::id() const { return core_->self().id(); }
const std::string& node::endpoint() const { return core_->endpoint(); }
node_stats node::stats() const { return core_->stats(); }

std::vector<gossip::problem> node::health() const {
  std::vector<gossip::problem> all;
  core_->run([&](gossip::engine& engine) { all = engine.health(steady_now()); });
  for (const auto& each : role_->problems()) all.push_back(each);
  return all;
}

std::vector<gossip::object_info> node::objects() const {
  std::vector<gossip::object_info> all;
  core_->run([&](gossip::engine& engine) { all = engine.objects().list(); });
  return all;
}

bool node::exists(const std::string& name, std::uint32_t type) const {
  bool found = false;
  core_->run([&](gossip::engine& engine) {
    const auto& all = engine.objects();
    found = all.find({name, type, all.era(name)}) != nullptr;
  });
  return found;
}

std::vector<std::pair<replica_id, membership::member>> node::members() const {
  std::vector<std::pair<replica_id, membership::member>> here;
  core_->run([&](gossip::engine& engine) { here = engine.members(); });
  set_earlier_names(here);
  return here;
}

std::vector<std::pair<replica_id, membership::member>> node::known_members() const {
  std::vector<std::pair<replica_id, membership::member>> all;
  core_->run([&](gossip::engine& engine) {
    const auto& known = engine.known_members().all();
    all.assign(known.begin(), known.end());
    for (auto& [who, each] : all) {
      each.profile.tags = membership::without_vote_tags(std::move(each.profile.tags));
      if (each.here() && engine.detector()->unwatched(who)) each.status = membership::status::suspect;
    }
  });
  set_earlier_names(all);
  return all;
}

std::map<replica_id, std::uint64_t> node::unacknowledged() const {
  std::map<replica_id, std::uint64_t> found;
  core_->run([&](gossip::engine& engine) { found = engine.unacknowledged(); });
  return found;
}

void node::set_tags(const membership::tag_map& tags) {
  core_->run([&](gossip::engine& engine) { engine.set_tags(tags, steady_now()); });
}

void node::sync() const {
  check_sync(*role_);
  const std::uint64_t reported = core_->waiting().reported();
  role_->save();
  require_kept(*core_, reported);
}

void node::sync(completion<std::exception_ptr> done) const {
  check_sync(*role_);
  start_wait(core_, of_program(role_->saved()), gossip::for_ever,
             [call = std::move(done.call_)](const auto& result) { call(result.error); });
}

saved_copies node::sync(std::size_t copies, time_limit timeout) const {
  return sync(copies, timeout, sync_scope::everything);
}

saved_copies node::sync(std::size_t copies, time_limit timeout, sync_scope scope) const {
  require_no_lock();
  return core_->waiting().wait(copied(*role_, copies, scope), steady_now() + timeout.value());
}

void node::sync(std::size_t copies, time_limit timeout,
                completion<std::exception_ptr, saved_copies> done) const {
  sync(copies, timeout, sync_scope::everything, std::move(done));
}

void node::sync(std::size_t copies, time_limit timeout, sync_scope scope,
                completion<std::exception_ptr, saved_copies> done) const {
  require_no_lock();
  start_wait(core_, copied(*role_, copies, scope), timeout,
             [call = std::move(done.call_)](const auto& result) { call(result.error, result.found); });
}

bool node::leave() { return leave_in(role_, transport::departure::for_good); }
bool node::leave_for_now() { return leave_in(role_, transport::departure::for_now); }

void node::forget(const std::string& name) {
  core_->run([&](gossip::engine& engine) { engine.forget(name, steady_now()); });
}

bool node::catch_up(time_limit quiet, time_limit most) const {
  return core_->waiting().wait(role_->current(quiet.value()), transport::steady_now() + most.value()).enough;
}

void node::catch_up(time_limit quiet, time_limit most, completion<bool> done) const {
  start_wait(core_, role_->current(quiet.value()), most,
             [call = std::move(done.call_)](const auto& result) { call(result.found.enough); });
}

void node::catch_up(time_limit quiet, completion<bool> done) const {
  catch_up(quiet, std::chrono::minutes(1), std::move(done));
}

void node::add_peer(const std::string& endpoint) { role_->add_peer(endpoint); }
void node::set_online(bool online) { role_->set_online(online); }
bool node::online() const { return core_->online(); }
void node::set_trusted(std::set<public_key> keys) { role_->set_trusted(std::move(keys)); }
shared<key_list> node::keys() const { return shared<key_list>(core_, core_->keys()); }
bool node::wait_for(time_limit timeout, const std::function<bool()>& holds) const {
  return core_->mail().wait_for(timeout, holds);
}
void node::stop() noexcept {
  const auto kept = role_;  // destroying a function of the program may destroy this node
  if (!kept.inherited()) kept->stop(false);
}
std::exception_ptr node::error() const { return core_->mail().error(); }

}  // namespace hearsay

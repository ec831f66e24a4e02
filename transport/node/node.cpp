// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <chrono>
#include <stdexcept>
#include <utility>

#include <hearsay/node/node.hpp>

#include "transport/node/file_waits.hpp"
#include "transport/node/folder/folder_conditions.hpp"
#include "transport/node/folder/shared_folder.hpp"
#include "transport/node/runner.hpp"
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

void check_sync(const transport::runner& here, const transport::shared_folder* folder) {
  if (here.disk() == nullptr && folder == nullptr)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("sync") +
                                           "this node has no disk; set " +
                                           transport::phrase::option("data_dir"));
  require_no_lock();
}

std::unique_ptr<transport::condition> copies_condition(transport::runner& here,
                                                       transport::shared_folder* folder, std::size_t copies,
                                                       sync_scope scope) {
  require_no_lock();
  if (!here.options().members && !here.options().is_client())
    throw detail::worded<std::logic_error>(
        transport::phrase::about_call("sync") +
        "this node has no list of members, so it cannot count copies; set " +
        transport::phrase::option("name"));
  if (copies > 2 && here.options().is_client())
    throw std::invalid_argument(fmt::format(
        "the client of a space counts only itself and its server, so it never has {} copies: wait for 2",
        copies));
  if (folder != nullptr) return std::make_unique<transport::folder_copies>(*folder, copies);
  return std::make_unique<transport::enough_copies>(here, copies, scope);
}

void start_wait(const detail::core_ptr& core, std::unique_ptr<transport::condition> what, time_limit timeout,
                transport::completions::callback done) {
  // The callback may destroy the node before this returns.
  const detail::core_ptr kept = core;  // NOLINT(performance-unnecessary-copy-initialization)
  kept->waiting().start(std::move(what), steady_now() + timeout.value(), std::move(done));
}

}  // namespace

node::node(node_options options)
    : folder_(options.shared_dir.empty() ? nullptr
                                         : transport::of_this_process(new transport::shared_folder(options))),
      core_(folder_ ? folder_->mirror() : transport::runner::start(std::move(options))) {}

node::~node() {
  if (core_.inherited()) return;
  folder_ ? void(folder_->stop()) : core_->stop(true);
  core_->join_callbacks();
}

std::shared_ptr<gossip::object> node::open(const std::string& name, new_object* make) const {
  return core_->objects().open(name, make, [&](const gossip::object& opened) {
    if (folder_) folder_->prepare(opened, make);
  });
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

replica_id node::id() const { return core_->self().id(); }
const std::string& node::endpoint() const { return core_->endpoint(); }
node_stats node::stats() const { return core_->stats(); }

std::vector<gossip::problem> node::health() const {
  std::vector<gossip::problem> all;
  core_->run([&](gossip::engine& engine) {
    all = engine.health(steady_now());
    if (const auto found = core_->server_problem()) all.push_back(*found);
  });
  if (std::string why = folder_ ? folder_->problem() : ""; !why.empty())
    all.push_back({gossip::problem::subject::storage, {}, std::move(why)});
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
  check_sync(*core_, folder_.get());
  if (!folder_) return core_->saving().save();
  core_->waiting().wait(std::make_unique<transport::folder_synced>(*folder_),
                        steady_now() + gossip::for_ever);
}

void node::sync(completion<std::exception_ptr> done) const {
  check_sync(*core_, folder_.get());
  std::unique_ptr<transport::condition> saved;
  if (folder_) {
    saved = std::make_unique<transport::folder_synced>(*folder_);
  } else {
    saved = std::make_unique<transport::on_disk>(core_->disk(), core_->mail());
  }
  start_wait(core_, std::move(saved), gossip::for_ever,
             [call = std::move(done.call_)](const auto& result) { call(result.error); });
}

saved_copies node::sync(std::size_t copies, time_limit timeout) const {
  return sync(copies, timeout, sync_scope::everything);
}

saved_copies node::sync(std::size_t copies, time_limit timeout, sync_scope scope) const {
  return core_->waiting().wait(copies_condition(*core_, folder_.get(), copies, scope),
                               steady_now() + timeout.value());
}

void node::sync(std::size_t copies, time_limit timeout,
                completion<std::exception_ptr, saved_copies> done) const {
  sync(copies, timeout, sync_scope::everything, std::move(done));
}

void node::sync(std::size_t copies, time_limit timeout, sync_scope scope,
                completion<std::exception_ptr, saved_copies> done) const {
  start_wait(core_, copies_condition(*core_, folder_.get(), copies, scope), timeout,
             [call = std::move(done.call_)](const auto& result) { call(result.error, result.found); });
}

bool node::leave() {
  if (const auto folder = folder_; folder && !core_.inherited()) return folder->stop();
  if (core_->options().is_client()) {
    bool saved = false;  // a storage may have the writes of an earlier process
    core_->run([&](gossip::engine& engine) { saved = !engine.options().storage && engine.is_confirmed(); });
    saved = saved || core_->space_is_deleted() || sync(2, std::chrono::seconds(10)).enough;
    stop();  // it goes on while a slow link makes progress
    core_->run([&](gossip::engine& engine) { saved |= !engine.options().storage && engine.is_confirmed(); });
    return saved;
  }
  const bool files_held = transport::hand_over_files(*core_);
  std::chrono::nanoseconds most{};
  core_->run([&](gossip::engine& engine) {
    if (engine.options().members) core_->retire(steady_now());  // `leave` throws without members
    engine.leave(steady_now());
    most = engine.options().members->leave_limit;
  });
  bool done = false;
  wait_for(most, [&] {
    bool over = false;
    core_->run([&](gossip::engine& engine) {
      done = engine.handed_over();
      over = engine.left(steady_now());
    });
    return over;
  });
  stop();
  return done && files_held;
}

void node::forget(const std::string& name) {
  core_->run([&](gossip::engine& engine) { engine.forget(name, steady_now()); });
}

bool node::catch_up(time_limit quiet, time_limit most) const {
  return core_->catch_up(quiet.value(), most.value());
}

void node::catch_up(time_limit quiet, time_limit most, completion<bool> done) const {
  start_wait(core_, std::make_unique<transport::caught_up>(quiet.value()), most,
             [call = std::move(done.call_)](const auto& result) { call(result.found.enough); });
}

void node::catch_up(time_limit quiet, completion<bool> done) const {
  catch_up(quiet, std::chrono::minutes(1), std::move(done));
}

void node::add_peer(const std::string& endpoint) { core_->add_peer(endpoint); }

void node::set_online(bool online) {
  if (folder_ && !online)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("set_online") + "a node with " +
                                           transport::phrase::option("shared_dir") +
                                           " needs its connection to the other processes");
  core_->set_online(online);
}

bool node::online() const { return core_->online(); }
void node::set_trusted(std::set<public_key> keys) { core_->set_trusted(std::move(keys)); }
shared<key_list> node::keys() const { return shared<key_list>(core_, core_->keys()); }
bool node::wait_for(time_limit timeout, const std::function<bool()>& holds) const {
  return core_->mail().wait_for(timeout, holds);
}
void node::stop() noexcept {
  const detail::core_ptr kept = core_;  // destroying a function of the program may destroy this node
  const auto folder = folder_;
  if (!kept.inherited()) folder ? void(folder->stop()) : kept->stop();
}
std::exception_ptr node::error() const { return core_->mail().error(); }

}  // namespace hearsay

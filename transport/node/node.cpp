// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include <hearsay/node/node.hpp>

#include "transport/files/file_exports.hpp"
#include "transport/gossip/ledger/exports.hpp"
#include "transport/node/runner.hpp"
#include "transport/sqlite/exports.hpp"
#include "transport/system/phrases.hpp"
#include "transport/system/system.hpp"

namespace hearsay {

using transport::steady_now;

namespace {

// Only in results, where programs of an earlier version read them.
void set_earlier_names(std::vector<std::pair<replica_id, membership::member>>& members) {
  for (auto& [who, each] : members) each.about = each.profile, each.told = each.profile_time;
}

// Waits until another member has each file whose bytes are here, as long as they make progress. Returns
// whether that is so, or this is the last member.
bool hand_over_files(transport::runner& here) {
  if (here.files() == nullptr || !here.options().members) return true;
  const membership::options& most = *here.options().members;
  std::vector<transport::file_id> left = here.files()->own(true);
  // A node that has not heard from its seeds yet would take itself for the last member.
  here.mail().wait_for(most.leave_timeout, [&] {
    bool known = left.empty();
    here.run([&](const gossip::engine& engine) {
      known |= engine.members().size() > 1 || engine.knows_members();
    });
    return known;
  });
  const gossip::instant end = steady_now() + most.leave_limit;
  std::uint64_t progress = here.files()->progress();
  for (gossip::instant moved = steady_now(); !left.empty();) {
    std::vector<replica_id> others;
    here.run([&](gossip::engine& engine) { others = transport::other_members(engine, true); });
    if (others.empty()) return true;
    const gossip::instant now = steady_now();
    if (const std::uint64_t later = here.files()->progress(); std::exchange(progress, later) != later)
      moved = now;
    if (now >= std::min(end, moved + most.leave_timeout) || here.mail().closed()) return false;
    here.mail().wait_for(std::chrono::milliseconds(50),
                         [&] { return here.files()->copies(left, others, 1), left.empty(); });
  }
  return true;
}

void require_no_lock() {
  if (detail::lock_count::held != 0) {
    throw std::logic_error(
        "hearsay: sync and export_to wait for running updates, so call them after `update` or `read`, not "
        "within");
  }
}

}  // namespace

node::node(node_options options) : core_(detail::start_node(std::move(options))) {}
node::~node() {
  if (core_.inherited()) return;
  core_->stop(true);
  core_->out().join();
}

std::shared_ptr<gossip::object> node::open(const std::string& name, new_object* make) const {
  std::shared_ptr<gossip::object> here;
  core_->run([&, fresh = make(name, core_->options().wire)](gossip::engine& engine) {
    here = engine.open(fresh, steady_now());
  });
  return here;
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
  core_->run([&](gossip::engine& engine) { all = engine.health(steady_now()); });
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
  if (core_->disk() == nullptr)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("sync") +
                                           "this node has no disk; set " +
                                           transport::phrase::option("data_dir"));
  require_no_lock();
  core_->saving().save();
}

saved_copies node::sync(std::size_t copies, time_limit timeout) const {
  require_no_lock();
  const gossip::instant end = steady_now() + timeout.value();
  if (!core_->saving().save(end)) return {};
  std::shared_ptr<const gossip::copy_count> count;
  saved_copies found;
  auto files = core_->files() != nullptr ? core_->files()->own(false) : std::vector<transport::file_id>();
  const auto look = [&](gossip::engine& engine) {
    if (!count) count = engine.sync(copies, steady_now());
    std::size_t others = count->others.size();
    if (!files.empty()) {
      const auto peers = transport::other_members(engine, copies != majority);
      others = std::min(others, core_->files()->copies(files, peers, count->wanted - count->own));
    }
    found = {count->own + others, count->enough && count->own + others >= count->wanted};
  };
  const auto over = [&] {
    core_->run(look);
    return found.enough;
  };
  // No frame says that a peer has finished a file, so this thread asks again and again.
  while (!files.empty() && steady_now() < end && !core_->mail().closed()) {
    if (wait_for(std::min<gossip::duration>(end - steady_now(), std::chrono::milliseconds(50)), over))
      return found;
  }
  wait_for(end - steady_now(), over);
  return found;
}

void node::export_to(const std::string& file) const {
  if (core_->disk() == nullptr)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("export_to") +
                                           "this node has no disk; set " +
                                           transport::phrase::option("data_dir"));
  require_no_lock();
  const auto kept = core_->files()->keep_bytes();
  const std::filesystem::path path = std::filesystem::absolute(file);
  const std::string flaw = core_->saving().prepare_export(file);
  core_->disk()->copy_to(path);
  try {
    transport::export_files(core_->files()->folder(), path);
  } catch (const std::runtime_error& error) {
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
    throw gossip::storage_error(fmt::format("cannot write {}: {}", file, error.what()));
  }
  if (!flaw.empty())
    throw gossip::storage_error(fmt::format("{} is written, but incomplete: {}", file, flaw));
}

void node::import_from(const std::string& file) const {
  transport::runner& here = *core_;  // throws in a child process
  std::vector<gossip::object_delta> all = transport::read_export(file);
  const auto kept = here.files() != nullptr ? here.files()->keep_bytes() : nullptr;
  if (here.files() != nullptr) transport::import_files(here.files()->folder(), file);
  for (auto& parts : by_object(to_import(std::move(all)), here.options().update_bytes))
    here.run([&](gossip::engine& engine) { engine.import(std::move(parts), steady_now()); });
  if (here.disk() != nullptr && detail::lock_count::held == 0) here.saving().save();
  if (here.mail().closed())
    throw gossip::storage_error(fmt::format("the objects in {} are not sent: the node has stopped", file));
}

bool node::leave() {
  const bool files_held = hand_over_files(*core_);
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
  const auto begin = std::chrono::steady_clock::now();
  const auto left = [&] { return most.value() - (std::chrono::steady_clock::now() - begin); };
  bool done = false;
  std::uint64_t before = 0, received = 0;
  const auto changed = [&] {
    core_->run([&](const gossip::engine& engine) {
      done = engine.caught_up();
      received = engine.stats().payload_in +
                 engine.stats().bytes_in[static_cast<std::size_t>(gossip::kind::fragment)];
    });
    return done || received != before;
  };
  while (!done && left().count() > 0 && wait_for(std::min(quiet.value(), left()), changed)) before = received;
  return done;
}

void node::add_peer(const std::string& endpoint) { core_->add_peer(endpoint); }
void node::set_online(bool online) { core_->set_online(online); }
bool node::online() const { return core_->online(); }
void node::set_trusted(std::set<public_key> keys) { core_->set_trusted(std::move(keys)); }
shared<key_list> node::keys() const { return shared<key_list>(core_, core_->keys()); }
bool node::wait_for(time_limit timeout, const std::function<bool()>& holds) const {
  return core_->mail().wait_for(timeout, holds);
}
void node::stop() noexcept {
  const detail::core_ptr kept = core_;  // destroying a function of the program may destroy this node
  if (!kept.inherited()) kept->stop();
}
std::exception_ptr node::error() const { return core_->mail().error(); }

}  // namespace hearsay

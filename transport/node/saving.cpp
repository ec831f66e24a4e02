// SPDX-License-Identifier: BSL-1.0
//
// The functions of nodes that deal with the disk.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/node/node.hpp>

#include "transport/files/file_exports.hpp"
#include "transport/node/runner.hpp"
#include "transport/sqlite/exports.hpp"
#include "transport/system/system.hpp"

namespace hearsay {

using namespace std::chrono_literals;

namespace {

void require_no_lock() {
  if (detail::lock_count::held != 0) {
    throw std::logic_error(
        "hearsay: sync and export_to wait for running updates, so call them after `update` or `read`, not "
        "within");
  }
}

// The number of members that count in a majority: those that have not left, and do not only dial out. Counts
// names, since a member that was restarted has several ids. The latest of them says whether it is a leaf.
std::size_t voters(const membership::members& all) {
  std::map<std::string, const membership::member*> stayed;
  for (const auto& [who, member] : all.all()) {
    if (member.status == membership::status::left) continue;
    const membership::member*& latest = stayed[member.profile.name];
    if (latest == nullptr || latest->profile.since < member.profile.since) latest = &member;
  }
  return static_cast<std::size_t>(
      std::ranges::count_if(stayed, [](const auto& each) { return !each.second->is_leaf(); }));
}

}  // namespace

void node::sync() const {
  if (core_->disk() == nullptr)
    throw std::logic_error("hearsay::node::sync: this node has no disk; set node_options::data_dir");
  require_no_lock();
  core_->save();
}

saved_copies node::sync(std::size_t copies, time_limit timeout) const {
  require_no_lock();
  const gossip::instant end = transport::steady_now() + timeout.value();
  if (!core_->save(end)) return {};
  saved_copies found;
  replica_id own{};
  std::uint64_t last = 0;
  bool hopeless = false;
  auto files = core_->files() != nullptr ? core_->files()->own(false) : std::vector<transport::file_id>();
  const auto look = [&](gossip::engine& engine) {
    if (std::exchange(own, engine.self().id()) != engine.self().id()) {  // it can take a new one
      const gossip::instant now = transport::steady_now();
      last = engine.sealed();
      engine.seek_copies(end, now);
    }
    const bool majority_wanted = copies == node::majority;
    const std::size_t wanted = majority_wanted ? 1 + voters(engine.known_members()) / 2 : copies;
    const membership::detector& watch = *engine.detector();  // `seek_copies` has thrown if there is none
    const std::size_t itself = majority_wanted && watch.is_leaf() ? 0 : 1;
    std::size_t others = engine.copies(last, !majority_wanted);
    if (!files.empty()) {
      const auto peers = transport::other_members(engine, !majority_wanted);
      others = std::min(others, core_->files()->copies(files, peers, wanted - itself));
    }
    found.members = itself + others;
    // Only its hubs acknowledge the batches of a leaf.
    hopeless = !watch.via().empty() && wanted > membership::max_hubs + (majority_wanted ? 0 : 1);
    // A storage of the program, which `save` has not waited for, may still lack the batches.
    found.enough = found.members >= wanted && (core_->disk() != nullptr || engine.versions().at(own) >= last);
  };
  const auto over = [&] {
    core_->run(look);
    return found.enough || hopeless;
  };
  // No frame says that a peer has finished a file, so this thread asks again and again.
  while (!files.empty() && transport::steady_now() < end && !core_->mail().closed()) {
    if (wait_for(std::min<gossip::duration>(end - transport::steady_now(), 50ms), over)) return found;
  }
  wait_for(end - transport::steady_now(), over);
  return found;
}

void node::export_to(const std::string& file) const {
  if (core_->disk() == nullptr)
    throw std::logic_error("hearsay::node::export_to: this node has no disk; set node_options::data_dir");
  require_no_lock();
  const auto kept = core_->files()->keep_bytes();
  const std::filesystem::path path = std::filesystem::absolute(file);
  core_->save();
  core_->disk()->copy_to(path);
  try {
    transport::export_files(core_->files()->folder(), path);
  } catch (const std::runtime_error& error) {
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
    throw gossip::storage_error(fmt::format("cannot write {}: {}", file, error.what()));
  }
}

void node::import_from(const std::string& file) const {
  transport::runner& here = *core_;  // throws in a child process
  std::vector<gossip::object_delta> all = transport::read_export(file);
  const auto kept = here.files() != nullptr ? here.files()->keep_bytes() : nullptr;
  if (here.files() != nullptr) transport::import_files(here.files()->folder(), file);
  std::map<std::string, std::uint64_t> eras;  // earlier ones were erased
  for (const auto& each : all) eras[each.object.name] = std::max(eras[each.object.name], each.object.era);
  std::erase_if(all, [&](const gossip::object_delta& each) {
    const auto& [name, type, era] = each.object;
    return type == 0 || era != eras[name] || name.starts_with(gossip::reserved_names);
  });
  for (auto& parts : transport::by_object(std::move(all), here.options().update_bytes))
    here.run([&](gossip::engine& engine) { engine.import(std::move(parts), transport::steady_now()); });
}

}  // namespace hearsay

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
#include <thread>
#include <utility>
#include <vector>

#include <hearsay/node/node.hpp>

#include "transport/files/file_exports.hpp"
#include "transport/gossip/ledger/exports.hpp"
#include "transport/node/runner.hpp"
#include "transport/sqlite/exports.hpp"
#include "transport/system/phrases.hpp"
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

// Waits until the disk has all that the objects show. Returns `gossip::export_wait::flaw`.
std::string prepare_export(transport::runner& here, const std::string& file) {
  constexpr auto longest = 10min;
  const gossip::instant begun = transport::steady_now();
  std::optional<gossip::export_wait> wait;
  for (bool ready = false;; std::this_thread::sleep_for(10ms)) {
    here.save();
    const gossip::instant now = transport::steady_now();
    here.run([&](gossip::engine& engine) {
      if (!wait) wait.emplace(engine.prepare_export(now));
      ready = wait->ready(now);
    });
    if (ready || here.mail().closed()) return wait->flaw();
    if (now - begun > longest)
      throw gossip::storage_error(
          fmt::format("cannot write {}: the node is still copying objects from a peer, or an object stays "
                      "locked. Try again later",
                      file));
  }
}

}  // namespace

void node::sync() const {
  if (core_->disk() == nullptr)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("sync") +
                                           "this node has no disk; set " +
                                           transport::phrase::option("data_dir"));
  require_no_lock();
  core_->save();
}

saved_copies node::sync(std::size_t copies, time_limit timeout) const {
  require_no_lock();
  const gossip::instant end = transport::steady_now() + timeout.value();
  if (!core_->save(end)) return {};
  std::shared_ptr<const gossip::copy_count> count;
  saved_copies found;
  auto files = core_->files() != nullptr ? core_->files()->own(false) : std::vector<transport::file_id>();
  const auto look = [&](gossip::engine& engine) {
    if (!count) count = engine.sync(copies, transport::steady_now());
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
  while (!files.empty() && transport::steady_now() < end && !core_->mail().closed()) {
    if (wait_for(std::min<gossip::duration>(end - transport::steady_now(), 50ms), over)) return found;
  }
  wait_for(end - transport::steady_now(), over);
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
  const std::string flaw = prepare_export(*core_, file);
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
    here.run([&](gossip::engine& engine) { engine.import(std::move(parts), transport::steady_now()); });
  if (here.disk() != nullptr && detail::lock_count::held == 0) here.save();
  if (here.mail().closed())
    throw gossip::storage_error(fmt::format("the objects in {} are not sent: the node has stopped", file));
}

}  // namespace hearsay

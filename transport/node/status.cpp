// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <utility>

#include <hearsay/gossip/detail/object/listeners.hpp>
#include <hearsay/node/node.hpp>
#include <hearsay/version.hpp>

#include "transport/gossip/status/lag.hpp"
#include "transport/node/file_waits.hpp"
#include "transport/node/folder/folder_keeper.hpp"
#include "transport/node/roles/node_role.hpp"
#include "transport/system/system.hpp"

namespace hearsay {
namespace {

disk_status disk_of(const std::string& folder, const transport::database* own) {
  namespace fs = std::filesystem;
  disk_status found{.path = folder, .unsaved_bytes = own != nullptr ? own->waiting_bytes() : 0};
  std::error_code gone;
  for (const char* const end : {"", "-wal"}) {
    const std::uintmax_t size =
        fs::file_size(fmt::format("{}/{}{}", found.path, transport::database::file_name, end), gone);
    found.database_bytes += gone ? 0 : size;
  }
  if (const fs::space_info space = fs::space(found.path, gone); !gone)
    found.free_bytes = space.available, found.total_bytes = space.capacity;
  return found;
}

// The engine knows only the names of files.
void add_file_bytes(node_status& to, std::map<std::string, std::uint64_t> sizes) {
  const auto add = [&](gossip::object_usage& each) {
    const auto found = each.type == files::type() ? sizes.find(each.name) : sizes.end();
    each.bytes += found == sizes.end() ? 0 : found->second;
  };
  std::ranges::for_each(to.busiest, add);
  for (gossip::object_usage& each : to.largest) {
    add(each);
    if (each.type == files::type()) sizes.erase(each.name);
  }
  for (const auto& [name, size] : sizes) {
    if (size != 0) to.largest.push_back({name, files::type(), size, true});
  }
  std::ranges::stable_sort(to.largest, std::greater(), &gossip::object_usage::bytes);
  to.largest.resize(std::min(to.largest.size(), node_status::most_listed));
}

// A shared folder has files if it has been a `data_dir`. No process of it can ask for their copies.
std::size_t files_left_in(const std::string& folder) try {
  const transport::file_folder left(folder);
  std::size_t count = 0;
  for (const transport::name_hash& each : left.objects()) {
    count += static_cast<std::size_t>(std::ranges::count(
        left.list(each), transport::file_folder::state::whole, &transport::file_folder::stored::is));
  }
  return count;
} catch (const std::filesystem::filesystem_error&) {  // what cannot be read may have files
  return 1;
}

// A process knows only since when it has had an update itself, and may have just started.
void add_keepers_lag(node_status& to, const std::string& folder) {
  const auto note = transport::keeper_note::read(folder);
  if (!note) return;
  const gossip::duration lag = std::chrono::seconds(note->lag_seconds);
  const auto row = std::ranges::find(to.members, note->late_member, &gossip::member_status::name);
  if (row == to.members.end() || row->state != "alive" || row->lag >= lag) return;
  if (row->lag < gossip::long_lag) to.add(gossip::long_lag_of(row->name, lag));
  row->lag = lag;
}

void add_storage_problems(node_status& to) {
  const auto tell = [&](gossip::problem_kind what, std::string text) {
    to.add({{gossip::problem::subject::storage, {}, std::move(text)}, what});
  };
  const disk_status& disk = *to.disk;
  if (disk.free_bytes < std::min<std::uint64_t>(disk.total_bytes / 10, 1 << 30)) {
    tell(gossip::problem_kind::disk_nearly_full,
         fmt::format("{} % of the disk with {} are free", 100 * disk.free_bytes / disk.total_bytes,
                     disk.path));
  }
  if (to.files.unavailable != 0)
    tell(gossip::problem_kind::files_unavailable,
         fmt::format("files without bytes: {}", to.files.unavailable));
  if (to.files.without_room != 0)
    tell(gossip::problem_kind::no_room_for_files,
         fmt::format("files that are not fetched: {}", to.files.without_room));
}

}  // namespace

node_status node::status(time_limit patience) const {
  transport::runner& here = *core_;
  const gossip::instant end = transport::steady_now() + patience.value();
  bool more = patience.value() > gossip::duration{0} && !here.mail().closed();
  const bool asks = more;
  if (asks) here.run([](gossip::engine& engine) { engine.begin_survey(transport::steady_now()); });
  // In steps, between which the node goes on with its work.
  while (more && transport::steady_now() < end)
    here.run([&](gossip::engine& engine) { more = engine.measure(transport::steady_now()); });
  node_status all;
  if (here.files() != nullptr) {
    all.files = here.files()->status();
    try {
      all.files.only_here = transport::files_only_here(here, end);
    } catch (const std::filesystem::filesystem_error&) {  // the folder cannot be read
      all.files.only_here = all.files.here;
    }
  } else if (role_->shared() != nullptr) {
    all.files.here = all.files.only_here = files_left_in(role_->folder());
  }
  if (asks) {
    wait_for(end - std::min(end, transport::steady_now()), [&] {
      here.run([&](const gossip::engine& engine) { more = engine.awaits_survey(); });
      return !more;
    });
  }
  here.run([&](gossip::engine& engine) {
    static_cast<gossip::engine_status&>(all) = engine.status(transport::steady_now());
  });
  for (auto& each : role_->problems()) all.add(std::move(each));
  if (role_->shared() != nullptr) add_keepers_lag(all, role_->folder());
  all.name = role_->name();
  all.id = id();
  all.endpoint = endpoint();
  all.version = fmt::format("{}.{}.{}", HEARSAY_VERSION_MAJOR, HEARSAY_VERSION_MINOR, HEARSAY_VERSION_PATCH);
  if (here.disk() != nullptr) add_file_bytes(all, here.files()->sizes());
  if (role_->stores()) {
    all.disk = disk_of(role_->folder(), here.disk());
    add_storage_problems(all);
  }
  here.rollbacks().add_failure(all);
  if (role_->stores()) transport::rollback_files::add_files(role_->folder(), all);
  if (const std::exception_ptr failure = error())
    all.add({{gossip::problem::subject::storage, {}, gossip::describe(failure)},
             gossip::problem_kind::node_failed});
  all.ready = all.ready && !here.mail().closed();
  return all;
}

}  // namespace hearsay

// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <iterator>
#include <set>
#include <stdexcept>
#include <utility>

#include <hearsay/node/node.hpp>

#include "transport/files/backup_reader.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/node/folder/shared_folder.hpp"
#include "transport/node/import_run.hpp"
#include "transport/node/majority_waits.hpp"
#include "transport/node/roles/node_role.hpp"
#include "transport/sqlite/damage_mark.hpp"
#include "transport/sqlite/record_file.hpp"
#include "transport/system/phrases.hpp"
#include "transport/system/system.hpp"

namespace hearsay {
namespace {

using backup_sort = detail::backup_piece::sort;

constexpr gossip::duration fetch_patience = std::chrono::seconds(3);  // for the next bytes of a file

std::string some_of(const std::vector<std::string>& flaws) {
  constexpr std::size_t most = 20;
  const std::string first =
      fmt::format("{}", fmt::join(std::span(flaws).first(std::min(flaws.size(), most)), "; "));
  return flaws.size() > most ? first + "; and more, which verifying the backup lists" : first;
}

detail::backup_source source_of(const std::string& file) {
  return [&file](const detail::backup_sink& to) { detail::read_backup(file, to); };
}

/// Sends the bytes of the files that an export names.
class file_export {
 public:
  file_export(transport::file_service& service, const detail::backup_sink& to) : service_(service), to_(to) {}

  void send(const transport::file_id& id, const transport::backup_objects::named_file& file) {
    const auto is_here = [&] { return has_right_bytes(id, file.info); };
    if (!is_here() && !(service_.keeps(id.key.object) && fetch(id) && is_here())) {
      if (!service_.keeps(id.key.object)) not_kept.insert(file.object);
      return;
    }
    const bytes key = id.encoded();
    for_each_block(id, [&](std::span<const std::byte> block) { to_({backup_sort::block, key, block}); });
  }

  std::set<std::string> not_kept;  ///< the objects whose files this node does not fetch

 private:
  void for_each_block(const transport::file_id& id, const auto& take) {
    const auto file = transport::open_file::existing(service_.folder().path(id));
    std::uint64_t offset = 0;
    for (std::span<std::byte> block; file && !(block = file->read(offset, buffer_)).empty();
         offset += block.size())
      take(block);
  }

  // Before the first block is sent: earlier versions refuse a whole export that has one damaged file.
  bool has_right_bytes(const transport::file_id& id, const file_info& file) try {
    const auto size = service_.folder().size(id);
    if (!size) return false;
    std::uint64_t checksum = 0;
    for_each_block(
        id, [&](std::span<const std::byte> block) { checksum = transport::next_checksum(checksum, block); });
    if (size == file.size && checksum == file.checksum) return true;
    service_.folder().set_damaged(id);
    service_.check(id.key);
    return false;
  } catch (const std::filesystem::filesystem_error&) {
    return false;
  }

  // Waits while bytes arrive. After one file that nobody sends, the export waits for no others.
  bool fetch(const transport::file_id& id) {
    const transport::file_folder& folder = service_.folder();
    for (std::uint64_t before = 0; patient_;) {
      if (service_.wait_for(id.key, transport::steady_now() + fetch_patience,
                            [&] { return folder.size(id).has_value(); }))
        return true;
      const std::uint64_t begun = folder.size(id, transport::file_folder::state::partial).value_or(0);
      patient_ = std::exchange(before, begun) < begun;
    }
    return false;
  }

  transport::file_service& service_;
  const detail::backup_sink& to_;
  bytes buffer_ = bytes(transport::file_folder::block_bytes);
  bool patient_ = true;
};

void require_export(transport::runner& here) {
  if (here.disk() == nullptr)
    throw detail::worded<std::logic_error>(transport::phrase::about_call("export_to") +
                                           "this node has no disk; set " +
                                           transport::phrase::option("data_dir"));
  transport::require_no_lock();
}

// The record of a damage keeps a backup from being restored. It has to follow the file `lost-records`, which
// an operator may have deleted, and which is all that the copy of a shared folder gets.
transport::backup_records records_for_export(transport::runner& here) {
  const bool was_damaged =
      transport::damage_mark::problem(here.data_dir()).has_value();  // a repair may follow
  auto saved = here.disk()->snapshot();
  transport::backup_records all(std::make_move_iterator(saved.begin()), std::make_move_iterator(saved.end()));
  const bytes key{static_cast<std::byte>(gossip::records::kind::damage)};
  all.erase(key);
  if (was_damaged || transport::damage_mark::problem(here.data_dir()))
    all[key] = transport::record_file::stored(key, wire::encode(gossip::records::damage()));
  return all;
}

/// Only the keeper of a shared folder can read its database, so a temporary node copies the data.
class folder_copy {
 public:
  /// See `shared_folder::options_for_copy` for `backup`.
  folder_copy(transport::node_role& role, const std::string& backup)
      : role_(role), options_(role.shared()->options_for_copy(backup)) {}
  folder_copy(const folder_copy&) = delete;
  folder_copy& operator=(const folder_copy&) = delete;
  ~folder_copy() {
    try {
      node_.leave();  // also after an error, or it would stay a dead member
    } catch (const std::exception& error) {
      role_.core->out().log().write(error.what());
    }
  }

  node& holder() { return node_; }
  /// Takes the core of `holder`. Returns the flaws of the copy.
  std::vector<std::string> fill(transport::runner& core) {
    std::vector<std::string> flaws;
    try {
      role_.save();
    } catch (const gossip::storage_error& error) {
      if (role_.core->mail().closed()) throw;
      // The copy comes from the keeper's memory, so it can lack only the updates of this process.
      role_.core->run([&](const gossip::engine& engine) {
        if (!engine.is_confirmed()) flaws.emplace_back(error.what());
      });
    }
    const bool was_damaged = transport::damage_mark::problem(role_.folder()).has_value();
    transport::keeper_note dialled;
    role_.shared()->connect_copy(core, dialled);
    const auto result = std::make_shared<std::promise<bool>>();
    node_.catch_up(transport::shared_folder::patience, std::chrono::hours(24),
                   [result](bool done) { result->set_value(done); });
    std::future<bool> has_all = result->get_future();
    bool is_in_vain = false;
    while (!is_in_vain && has_all.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready) {
      role_.shared()->connect_copy(core, dialled);  // another process may have become the keeper
      core.run([&](const gossip::engine& engine) { is_in_vain = engine.cannot_catch_up(); });
    }
    if (was_damaged || transport::damage_mark::problem(role_.folder()))
      transport::damage_mark::create(options_.data_dir);
    if (!is_in_vain && has_all.get()) return flaws;
    // A keeper whose first copy is unfinished lets nobody catch up, but it may have the only copy of some
    // writes.
    bool joined = false;
    core.run([&](const gossip::engine& engine) { joined = engine.has_joined(); });
    if (!joined)
      throw gossip::storage_error(
          "cannot export: the process that keeps the folder has not sent its data. Try again");
    flaws.emplace_back("the folder has not got all data of its cluster yet. Try again when its seeds answer");
    return flaws;
  }

 private:
  transport::node_role& role_;
  const node_options options_;
  const std::shared_ptr<void> removed_{nullptr, [this](void*) {
                                         std::error_code ignored;
                                         std::filesystem::remove_all(options_.data_dir, ignored);
                                       }};
  node node_{options_};
};

void export_whole(const node& from, const std::string& file, transport::runner& logger) {
  std::vector<std::string> flaws;
  const auto warn = [&](const std::string& text) { logger.out().log().write(text); };
  detail::write_backup(
      file, [&](const detail::backup_sink& to) { flaws = detail::backup_access::export_to(from, to, warn); });
  try {
    std::ranges::move(verify_backup(file).flaws, std::back_inserter(flaws));
  } catch (const std::runtime_error& error) {
    flaws.emplace_back(error.what());
  }
  if (!flaws.empty())
    throw gossip::storage_error(fmt::format("{} is written, but incomplete: {}", file, some_of(flaws)));
}

void import_whole(const node& to, const std::string& file, const detail::import_plan& plan) {
  const backup_report done = detail::backup_access::import_from(to, source_of(file), plan);
  if (!done.flaws.empty())
    throw std::runtime_error(fmt::format("what is intact in {} is {}, but {}", file,
                                         plan.restores ? "restored" : "merged", some_of(done.flaws)));
}

}  // namespace

std::vector<std::string> detail::backup_access::export_to(
    const node& from, const backup_sink& to, const std::function<void(const std::string&)>& warn) {
  if (from.role_->shared() != nullptr) {
    folder_copy copy(*from.role_, std::filesystem::temp_directory_path() / "hearsay");
    std::vector<std::string> flaws = copy.fill(*copy.holder().core_);
    std::ranges::move(export_to(copy.holder(), to, warn), std::back_inserter(flaws));
    return flaws;
  }
  transport::runner& here = *from.core_;
  require_export(here);
  const auto kept = here.files()->keep_bytes();
  std::vector<std::string> flaws;
  if (std::string flaw = here.saving().prepare_export(warn); !flaw.empty()) flaws.push_back(std::move(flaw));
  // In memory, since the disk may be full, and a slow reader must not keep updates from being saved.
  transport::backup_records records = records_for_export(here);
  for (const auto& [key, value] : records) to({backup_sort::record, key, value});
  const auto [empty, named] = [&] {
    transport::backup_objects found(std::move(records), false, {});
    return std::pair(found.report.objects.empty(), std::move(found.files));
  }();
  const auto silent_seeds = static_cast<std::size_t>(gossip::problem_kind::seed_silent);
  if (empty && from.status(std::chrono::seconds(0)).problem_counts.at(silent_seeds) != 0)
    flaws.emplace_back(
        "this node has no objects, and a seed does not answer, so it may not have joined its cluster");
  here.run([&](const gossip::engine& engine) {
    // After the snapshot, since the client can learn of the deletion at any time before it.
    if (engine.ban() == gossip::write_ban::deleted)
      throw gossip::storage_error(
          "cannot export: the space was deleted, and this client has dropped its copy. Keep the earlier "
          "backups");
    if (flaws.empty() && !engine.caught_up() &&
        (engine.options().is_client() || here.seeds().has_other_than(here.endpoint())))
      here.out().log().write(
          "this node has not caught up since its start, so its export may lack updates of others");
  });
  file_export files(*here.files(), to);
  for (const auto& [id, file] : named) files.send(id, file);
  for (const std::string& name : files.not_kept)
    flaws.push_back(fmt::format(
        "this node does not keep the files of '{}', so export at a node that does, such as an agent", name));
  return flaws;
}

backup_report detail::backup_access::import_from(const node& to, const backup_source& from,
                                                 const import_plan& plan) {
  return transport::run_import(*to.role_, from, plan);
}

bool detail::backup_access::is_cut_off(const node& which, std::chrono::milliseconds patience) try {
  return !transport::reach_majority(*which.core_, patience).enough;
} catch (const gossip::storage_error&) {  // a node that cannot save asks nobody, and its export has a flaw
  return false;
}

backup_report detail::verify_backup(const backup_source& from) {
  return transport::read_pieces(from, {}, nullptr).report;
}

backup_report verify_backup(const std::string& file) { return detail::verify_backup(source_of(file)); }

void node::export_to(const std::string& file) const {
  if (role_->shared() != nullptr) {
    transport::require_no_lock();
    folder_copy copy(*role_, file);
    const std::vector<std::string> flaws = copy.fill(*copy.holder().core_);
    export_whole(copy.holder(), file, *core_);
    if (flaws.empty()) return;
    throw gossip::storage_error(
        fmt::format("{} is written, but may be incomplete: {}", file, some_of(flaws)));
  }
  require_export(*core_);
  export_whole(*this, file, *core_);
}

void node::import_from(const std::string& file) const { import_whole(*this, file, {}); }

void node::import_from(const std::string& file, const std::vector<std::string>& names) const {
  import_whole(*this, file, {.names = names});
}

void node::restore_from(const std::string& file, const std::vector<std::string>& names) const {
  import_whole(*this, file, {.names = names, .restores = true});
}

}  // namespace hearsay

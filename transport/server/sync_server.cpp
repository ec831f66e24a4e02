// SPDX-License-Identifier: BSL-1.0
#include <hearsay/dynamic/any_object.hpp>
#include <hearsay/server.hpp>

#include "transport/server/admin_requests.hpp"
#include "transport/server/backup_check.hpp"
#include "transport/server/operations.hpp"

namespace hearsay {
namespace {

sync_server_options with_all_kinds(sync_server_options options) {
  if (options.data_dir.empty())
    throw option_error("data_dir", "a server keeps its spaces on the disk: set data_dir");
  node_options own;
  own.gossip.make_object = std::move(options.make_object);
  options.make_object = merge_all_kinds(std::move(own)).gossip.make_object;
  return options;
}

}  // namespace

struct sync_server::parts {
  transport::server_thread thread;
};

sync_server::sync_server(sync_server_options options)
    : parts_(new parts{{with_all_kinds(std::move(options)), transport::answer_admin}}) {}

sync_server::~sync_server() = default;

std::uint16_t sync_server::port() const { return parts_->thread.port(); }

server_status sync_server::status() const { return transport::status_of(parts_->thread); }

std::exception_ptr sync_server::error() const { return parts_->thread.error(); }

std::optional<nlohmann::json> sync_server::contents(const std::string& space) const {
  auto found = transport::read_from_disk(parts_->thread, space);
  if (!found) return std::nullopt;
  return std::optional<nlohmann::json>(std::in_place, std::move(found->objects));
}

std::optional<std::string> sync_server::checksum(const std::string& space) const {
  const auto found = transport::read_from_disk(parts_->thread, space);
  return found ? std::optional(found->checksum) : std::nullopt;
}

void sync_server::erase(const std::string& space) { transport::erase_space(parts_->thread, space); }

bool sync_server::erase_moved(const std::string& space, const std::string& checksum) {
  return transport::erase_moved_space(parts_->thread, space, checksum);
}

void sync_server::revoke(const std::string& user) { transport::revoke_user(parts_->thread, user); }

void sync_server::backup(const std::string& data_dir, const std::string& file) {
  const std::string original = transport::space_file::path_in(data_dir);
  transport::space_file::copy(original, file, /*keeps_draft=*/false);
  transport::check_backup(original, file);
}

void sync_server::restore(const std::string& file, const std::string& data_dir) {
  const transport::data_folder locked(data_dir, false);
  const std::string restored = transport::space_file::path_in(locked.path());
  transport::space_file::copy(file, restored, /*keeps_draft=*/true);
  transport::check_backup(file, restored);
}

}  // namespace hearsay

// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <thread>
#include <utility>

#include "transport/discovery/own_address.hpp"
#include "transport/keys/secret.hpp"
#include "transport/node/checked_options.hpp"
#include "transport/sqlite/data_folder.hpp"

namespace hearsay::transport {
namespace {

// Returns the secret of a folder. If it has none, that becomes `fresh`.
std::string secret_of(const std::filesystem::path& folder, const std::string& fresh) {
  const std::filesystem::path path = folder / "secret";
  for (;; std::this_thread::yield()) {
    const std::optional<locked_file> lock = locked_file::try_lock(path);
    std::string found = locked_file::text_of(path);
    if (found.size() == fresh.size() + 1 && found.back() == '\n') return found.pop_back(), found;
    if (lock) lock->write(fresh + '\n');
  }
}

}  // namespace

folder_options::folder_options(const node_options& given)
    : common_(without_shared_dir(given)),
      path_(std::filesystem::absolute(given.shared_dir)),
      own_secret_(given.secret.empty()) {
  common_.log = common_.log_info = nullptr;
  common_.on_event = nullptr;
  create_private_folder(path_);
  if (own_secret_) common_.secret = secret_of(path_, key_pair().secret());
}

std::optional<gossip::duration> folder_options::stop_timeout() const {
  return common_.stop_timeout != node_options::while_progressing ? std::optional(common_.stop_timeout)
                                                                 : std::nullopt;
}

node_options folder_options::for_keeper() const {
  node_options made = common_;
  made.data_dir = path_;
  if (made.name.empty()) made.name = name_for_folder(path_);
  return made;
}

node_options folder_options::for_mirror(const std::string& name, node_options given) const {
  node_options made = common_;
  made.name = made.gossip.members->name = name;
  made.listen = node_options().listen;
  made.advertise = no_address;
  made.seeds.clear();
  made.gossip.mirror = true;
  made.log = std::move(given.log);
  made.log_info = std::move(given.log_info);
  made.on_event = std::move(given.on_event);
  return made;
}

void folder_options::keep_secret() const {
  if (own_secret_ && !std::filesystem::exists(std::filesystem::path(path_) / "secret"))
    secret_of(path_, common_.secret);
}

void folder_options::require_trusted(const keeper_note& keeper) const {
  const auto is_its_key = [&](const key_pair& each) {
    return keeper.endpoint.ends_with('/' + each.id().text());
  };
  if (std::ranges::any_of(keys_in_secret(common_.secret), is_its_key)) return;
  throw std::runtime_error(
      fmt::format("process {} uses the folder {} with another secret. Give all processes the same secret, or "
                  "none of them",
                  keeper.process, path_));
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/folder_options.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <stdexcept>
#include <thread>
#include <utility>

#include <hearsay/node/detail/machine_names.hpp>

#include "transport/discovery/own_address.hpp"
#include "transport/keys/secret.hpp"
#include "transport/node/checked_options.hpp"
#include "transport/node/folder/folder_roll_call.hpp"
#include "transport/system/file.hpp"
#include "transport/system/locked_file.hpp"

namespace hearsay::transport {
namespace {

constexpr const char* saved_options = "/keeper.options";
constexpr std::string_view name_option = "name ";

// Returns the secrets of a folder, the first one for new processes. Adds `own` if there is none, or if it is
// `in_use`. There are several only if the folder was made anew while processes ran.
std::string secrets_of(const std::filesystem::path& folder, const std::string& own, bool in_use) try {
  const std::filesystem::path path = folder / "secret";
  const std::size_t line = own.size() + 1;
  for (std::optional<locked_file> lock;; std::this_thread::yield()) {
    // A copy of the file has another number. With the same secret, the copy of a folder would join the
    // original.
    const auto facts = facts_of(path);
    const std::string head = std::to_string(facts ? facts->number : 0) + '\n',
                      text = locked_file::text_of(path);
    const bool valid = text.starts_with(head) && (text.size() - head.size()) % line == 0;
    std::string found = valid ? text.substr(head.size()) : std::string();
    if (in_use ? found.find(own) != std::string::npos || found.size() / line >= most_secrets : !found.empty())
      return found;
    if (lock) {
      lock->write(std::string(head).append(found).append(own) + '\n');
    } else {
      lock = locked_file::try_lock(path);
    }
  }
} catch (const std::filesystem::filesystem_error& error) {
  throw std::runtime_error(
      fmt::format("cannot use the folder {}: {}. It has to exist, and to belong to the user of this process",
                  folder.string(), error.code().message()));
}

// A symbolic link on the way, as in the folder of a release, can go while this process runs.
std::string resolved(const std::string& path) {
  std::error_code failed;
  const std::filesystem::path whole = std::filesystem::absolute(path),
                              found = std::filesystem::weakly_canonical(whole, failed);
  return failed ? whole : found;
}

}  // namespace

folder_options::folder_options(const node_options& given)
    : common_(without_shared_dir(given)),
      default_name_(detail::name_for_folder(given.shared_dir)),
      path_(resolved(given.shared_dir)),
      own_secret_(given.secret.empty()) {
  common_.log = common_.log_info = nullptr;
  common_.on_event = nullptr;
  create();
  struct stat folder {};
  may_restore_ = ::geteuid() != 0 || (::stat(path_.c_str(), &folder) == 0 && folder.st_uid == 0 &&
                                      (folder.st_mode & (S_IWGRP | S_IWOTH)) == 0);
  if (!own_secret_) return;
  const std::string all = secrets_of(path_, key_pair().secret(), false);
  common_.secret = all.substr(0, all.find('\n'));
}

void folder_options::create() const try {
  create_path(path_, 0700);
} catch (const std::filesystem::filesystem_error& error) {
  throw gossip::storage_error(fmt::format("cannot create the folder {}: {}", path_, error.code().message()));
}

void folder_options::restore() const try {
  if (may_restore_) create();
} catch (const gossip::storage_error&) {  // the wait reports that the folder is gone, also to a callback
}

std::optional<gossip::duration> folder_options::stop_timeout() const {
  return common_.stop_timeout != node_options::while_progressing ? std::optional(common_.stop_timeout)
                                                                 : std::nullopt;
}

node_options folder_options::for_keeper() const {
  node_options made = common_;
  made.data_dir = path_;
  // Containers differ in their host names and paths. Under a new name, a keeper would take the earlier one
  // for a dead member. But in a cluster, the copy of a folder needs another name.
  if (const std::string saved =
          made.name.empty() && own_secret_ ? locked_file::text_of(path_ + saved_options) : "";
      saved.starts_with(name_option))
    made.name = saved.substr(0, saved.find('\n')).substr(name_option.size(), membership::max_name_bytes);
  if (made.name.empty()) made.name = default_name_;
  return made;
}

std::string folder_options::checked_seed(const std::string& seed) const {
  node_options with_seed = common_;
  with_seed.seeds = {seed};
  if (own_secret_) with_seed.secret.clear();
  return checked_options(without_shared_dir(std::move(with_seed))).seeds.front();
}

bool folder_options::save(const node_options& of_keeper) const try {
  std::string text = fmt::format("{}{}\ncluster {}\nlisten {}\n", name_option, of_keeper.name,
                                 of_keeper.cluster, of_keeper.listen);
  if (!of_keeper.advertise.empty()) text += fmt::format("advertise {}\n", of_keeper.advertise);
  for (const std::string& each : of_keeper.seeds) text += fmt::format("seed {}\n", each);
  const auto file = locked_file::try_lock(path_ + saved_options);
  if (file) file->write(text);
  return file.has_value();
} catch (const std::filesystem::filesystem_error&) {  // a full disk must not keep the keeper from starting
  return false;
}

std::vector<std::string> folder_options::unused_seeds() const {
  const std::string saved = has_seeds() ? locked_file::text_of(path_ + saved_options) : "";
  std::vector<std::string> unused;
  for (const std::string& each : common_.seeds) {
    if (!saved.empty() && saved.find("\nseed " + each + '\n') == std::string::npos) unused.push_back(each);
  }
  return unused;
}

node_options folder_options::for_mirror(const std::string& name, node_options given) const {
  node_options made = common_;
  made.name = name;
  made.listen = node_options().listen;
  made.advertise = no_address;
  made.seeds.clear();
  made.gossip = as_mirror(common_.gossip, name);
  made.log = std::move(given.log);
  made.log_info = std::move(given.log_info);
  made.on_event = std::move(given.on_event);
  return made;
}

std::string folder_options::secrets() const {
  return own_secret_ ? secrets_of(path_, common_.secret, true) : common_.secret;
}

}  // namespace hearsay::transport

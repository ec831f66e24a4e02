// SPDX-License-Identifier: BSL-1.0
#include "transport/settings/key_folder.hpp"

#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <system_error>

#include "transport/settings/host.hpp"
#include "transport/settings/newer_keys.hpp"

namespace hearsay::settings {
namespace {

constexpr std::uint8_t current_version = 1;

/// The content of the file `cluster`.
struct saved {
  std::uint8_t version = current_version;
  std::string cluster;
  hearsay::key_list keys;
  std::vector<std::string> seeds;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(version, cluster, keys, seeds);
  }
};

saved load(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  try {
    if (!file) throw std::runtime_error("the file cannot be read");
    if (!text.empty() && text[0] != current_version) throw std::runtime_error("it is of another version");
    return hearsay::wire::decode<saved>(std::as_bytes(std::span(text)), hearsay::wire::limits::none());
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(
        fmt::format("{}: {}. Restore the file, or remove the folder and join the cluster again",
                    path.string(), error.what()));
  }
}

hearsay::key_pair load_or_create(const std::filesystem::path& path) {
  if (!std::filesystem::exists(path)) hearsay::key_pair().save(path);
  return hearsay::key_pair::load(path);
}

}  // namespace

hearsay::public_key key_in(const std::string& endpoint) {
  return hearsay::public_key(endpoint.substr(endpoint.rfind('/') + 1));
}

bool can_be_saved(const std::string& endpoint) {
  constexpr std::string_view scheme = "tcp://";
  if (!endpoint.starts_with(scheme) ||
      !is_address(endpoint.substr(scheme.size(), endpoint.rfind(':') - scheme.size())))
    return false;
  try {
    key_in(endpoint);
    return true;
  } catch (const std::invalid_argument&) {
    return false;
  }
}

std::string key_folder::secret() const {
  const auto path = path_ / "secret";
  if (!std::filesystem::exists(std::filesystem::symlink_status(path))) return {};
  if (used()) {
    throw std::runtime_error(fmt::format(
        "{} has a secret, and the keys of a cluster with invitations: remove the file secret, or all others",
        path_.string()));
  }
  return hearsay::load_secret(path);
}

std::string key_folder::name() const {
  std::string name;
  std::getline(std::ifstream(path_ / "name"), name);
  if (name.starts_with("\xef\xbb\xbf")) name.erase(0, 3);  // as some editors save it
  return name.substr(0, name.find('\r'));
}

bool key_folder::used() const { return std::filesystem::exists(path_ / "cluster"); }

std::string key_folder::create(const std::string& name) const {
  if (used() || !secret().empty())
    throw std::runtime_error(
        fmt::format("this machine already belongs to a cluster: see {}", path_.string()));
  create_private_folder(path_, "--keys");
  const hearsay::key_pair cluster = load_or_create(path_ / "cluster.key"), own = own_key();
  hearsay::replica me;
  write_file(path_ / "name", name);
  save(cluster.id(), hearsay::key_list().trust(me, cluster, own.id(), name), {});
  return own.id().text();
}

bool key_folder::belongs_to(const hearsay::public_key& cluster) const {
  if (!used()) return false;
  if (load(path_ / "cluster").cluster == cluster.text()) return true;
  throw std::runtime_error(fmt::format("this machine belongs to another cluster: see {}", path_.string()));
}

void key_folder::register_new_key(const hearsay::invitation& invited, const std::string& name) const {
  create_private_folder(path_, "--keys");
  // Until the cluster has accepted it, the key is not that of this machine. A member must not use the key of
  // an unfinished rotation, which the cluster may have revoked, nor lose it if the invitation does not work.
  const auto fresh = path_ / (used() ? "key.invited" : "key.next");
  hearsay::join_cluster(invited, load_or_create(fresh), name);
  std::filesystem::rename(fresh, path_ / "key.next");
  use_next_key();
  write_file(path_ / "name", name);
}

// A machine that is still trusted needs this, too, if the members have new keys or addresses.
void key_folder::learn_members(const hearsay::invitation& invited, const std::string& cluster) const {
  saved last = used() ? load(path_ / "cluster") : saved();
  if (!last.keys.is_bottom()) last.keys = newer_keys(last.keys, invited, own_key(), cluster);
  std::erase_if(last.seeds, [&](const auto& each) { return std::ranges::count(invited.seeds, each) != 0; });
  last.seeds.insert(last.seeds.begin(), invited.seeds.begin(), invited.seeds.end());
  save(invited.cluster, last.keys, last.seeds);
}

std::string key_folder::join(const std::string& line, const std::string& name,
                             const std::string& cluster) const {
  const hearsay::invitation invited(line);
  if (!belongs_to(invited.cluster) || !hearsay::is_trusted(invited, own_key()))
    register_new_key(invited, name);
  learn_members(invited, cluster);
  return own_key().id().text();
}

void key_folder::join_at_start(const std::string& line, const std::string& name,
                               const std::string& cluster) const {
  const hearsay::invitation invited(line);
  bool trusted = false;
  try {
    trusted = belongs_to(invited.cluster) && hearsay::is_trusted(invited, own_key(), std::chrono::seconds(1));
  } catch (const hearsay::no_answer&) {
    return;
  }
  if (!trusted) return void(join(line, name, cluster));
  try {
    learn_members(invited, cluster);
  } catch (const std::runtime_error&) {  // a member also starts alone, and with a read-only folder
  }
}

void key_folder::apply(hearsay::node_options& node) const {
  const saved last = load(path_ / "cluster");
  node.key = own_key();
  node.cluster_key.emplace(last.cluster);
  node.keys = last.keys;
  std::ranges::copy_if(last.seeds, std::back_inserter(node.seeds), can_be_saved);
}

void key_folder::save(const hearsay::public_key& cluster, const hearsay::key_list& keys,
                      const std::vector<std::string>& seeds) const {
  saved next{current_version, cluster.text(), keys, {}};
  std::ranges::copy_if(seeds, std::back_inserter(next.seeds), can_be_saved);
  const auto bytes = hearsay::wire::encode(next);
  write_file(path_ / "cluster", {reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

hearsay::key_pair key_folder::cluster_key() const {
  const auto path = path_ / "cluster.key";
  if (!std::filesystem::exists(path)) {
    throw std::invalid_argument(fmt::format(
        "only the machine on which the cluster was created can do that: {} does not exist", path.string()));
  }
  return hearsay::key_pair::load(path);
}

hearsay::key_pair key_folder::own_key() const { return load_or_create(path_ / "key"); }

bool key_folder::has_next_key() const { return std::filesystem::exists(path_ / "key.next"); }
hearsay::key_pair key_folder::next_key() const { return load_or_create(path_ / "key.next"); }
void key_folder::use_next_key() const { std::filesystem::rename(path_ / "key.next", path_ / "key"); }

std::string default_keys() {
  const auto variable = [](const char* name) {
    const char* const value = std::getenv(name);
    return std::string(value ? value : "");
  };
  const std::string config = variable("XDG_CONFIG_HOME");
  return config.empty() ? variable("HOME") + "/.config/hearsay" : config + "/hearsay";
}

}  // namespace hearsay::settings

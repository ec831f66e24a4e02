// SPDX-License-Identifier: BSL-1.0
#include "transport/settings/cluster_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdio>
#include <stdexcept>
#include <string_view>
#include <tuple>
#include <utility>

namespace hearsay::settings {
namespace {

constexpr std::size_t most_seeds = 16;
constexpr std::chrono::milliseconds save_pause{500};  // between two looks at the members
constexpr std::chrono::seconds save_timeout{8};

std::string_view to_string(listed_key::status status) {
  switch (status) {
    case listed_key::status::trusted:
      return "trusted";
    case listed_key::status::replaced:
      return "until restart";
    case listed_key::status::invited:
      return "invited";
    case listed_key::status::revoked:
      break;
  }
  return "revoked";
}

}  // namespace

cluster_keys::cluster_keys(hearsay::node& node, key_folder folder, const hearsay::node_options& options)
    : node_(node),
      folder_(std::move(folder)),
      own_(*options.key),
      cluster_(*options.cluster_key),
      log_(options.log ? options.log
                       : [](std::string_view line) { fmt::print(stderr, "hearsay: {}\n", line); }),
      saved_keys_(options.keys),
      saved_seeds_(options.seeds) {
  std::erase_if(saved_seeds_, std::not_fn(can_be_saved));
  changes_ = node_.keys().on_change([this](const key_list&) { save(); }, {.local = true});
  save();
  // The thread polls the members, so that no program has to pass its events on.
  saver_ = std::jthread([this](const std::stop_token& stop) {
    std::mutex unused;
    std::unique_lock lock(unused);
    std::condition_variable_any woken;
    while (!woken.wait_for(lock, stop, save_pause, [&] { return stop.stop_requested(); })) save();
  });
}

cluster_keys::~cluster_keys() { save(); }

std::vector<listed_key> cluster_keys::listed() const {
  return node_.keys().read(
      [&](const key_list& all) { return all.keys(cluster_, hearsay::system_milliseconds()); });
}

std::vector<key_row> cluster_keys::list() const {
  std::vector<key_row> rows;
  for (const listed_key& each : listed())
    rows.push_back({each.key.text(), each.name, std::string(to_string(each.standing)), each.until / 1000});
  std::ranges::sort(rows, {}, [](const key_row& each) { return std::tie(each.name, each.status, each.key); });
  return rows;
}

std::string cluster_keys::invite() const {
  std::string text = hearsay::invite(node_, folder_.cluster_key()).text();
  if (!node_.sync(1, save_timeout).enough)
    throw std::runtime_error("the invitation is not on this disk yet: check hearsay status, and try again");
  return text;
}

bool cluster_keys::revoke(const std::string& name) const {
  if (name.empty()) throw std::invalid_argument("name the machine or the key to revoke");
  std::vector<listed_key> found = listed();
  std::erase_if(found, [&](const listed_key& each) {
    return (each.name != name && each.key.text() != name) || each.standing == listed_key::status::revoked ||
           each.standing == listed_key::status::replaced;
  });
  if (found.empty()) return false;
  if (found.size() > 1)
    throw std::invalid_argument(
        fmt::format("{} nodes are called {}: name the key instead", found.size(), name));
  if (found[0].key == own_.id())
    throw std::invalid_argument(fmt::format(
        "{} is this machine: take it out of the cluster with hearsay leave, and revoke it on another "
        "machine with the cluster key",
        name));
  const hearsay::key_pair cluster = folder_.cluster_key();
  node_.keys().update([&](key_list& all, auto& me) { all.revoke(me, cluster, found[0].key); });
  // Other members may be down, but a crash of this one must not bring the key back.
  if (!node_.sync(1, save_timeout).enough)
    throw std::runtime_error(fmt::format(
        "{} is revoked, but that is not on this disk yet: check hearsay keys list after the next start",
        name));
  return true;
}

bool cluster_keys::is_shared(std::chrono::seconds patience) const {
  // The list decides, not the members: a machine that is down or has left can return with its key.
  const std::vector<listed_key> all = listed();
  if (std::ranges::count(all, listed_key::status::trusted, &listed_key::standing) <= 1)
    return node_.sync(1, patience).enough;
  const auto end = std::chrono::steady_clock::now() + patience;
  if (!node_.sync(2, patience).enough) return false;
  // That may have been a member without a disk, which does not count in a majority beside those with disks.
  do {
    const hearsay::saved_copies voters = node_.sync(hearsay::node::majority, save_pause);
    if (voters.enough || voters.members > 1) return true;
  } while (std::chrono::steady_clock::now() < end);
  return false;
}

void cluster_keys::rotate() const {
  const std::vector<listed_key> all = listed();
  const auto own = std::ranges::find(all, own_.id(), &listed_key::key);
  if (own == all.end() || !own->accepted())
    throw std::runtime_error(
        "the list of keys on this machine does not trust its own key: wait until it has met another "
        "member, or invite it again");
  const bool replaced = own->standing == listed_key::status::replaced;
  if (replaced && !folder_.has_next_key())
    throw std::runtime_error("this machine already has a new key: restart the agent to use it");
  if (!replaced) {
    const hearsay::key_pair fresh = folder_.next_key();
    node_.keys().update([&](key_list& keys, auto& me) { keys.replace(me, own_, fresh, own->name); });
  }
  // If nobody else knew the new key, nobody would accept this machine after a restart.
  if (!is_shared(save_timeout))
    throw std::runtime_error(
        "no other member has the new key yet, so the old one stays in use. Try again when another "
        "machine runs, or revoke and forget those that are gone for good");
  folder_.use_next_key();
}

void cluster_keys::save() noexcept {
  const std::lock_guard lock(saving_);
  try {
    write();
    failing_ = false;
  } catch (const std::exception& error) {
    if (std::exchange(failing_, true)) return;
    try {
      log_(
          fmt::format("{}. The node goes on, but its next start will not know the present members and keys: "
                      "give it a seed then",
                      error.what()));
    } catch (const std::exception&) {  // the log does not work either
    }
  }
}

void cluster_keys::write() {
  key_list keys = node_.keys().value();
  std::vector<std::string> seeds;
  for (const auto& [id, member] : node_.members()) {
    const std::string& endpoint = member.profile.endpoint;
    if (id != node_.id() && seeds.size() < most_seeds && !member.is_leaf() && can_be_saved(endpoint))
      seeds.push_back(endpoint);
  }
  // After an absence, the members from the data folder can have keys that have ended. The saved seeds may
  // then be the only good ones.
  const std::vector<listed_key> all = keys.keys(cluster_, hearsay::system_milliseconds());
  const auto outdated = std::erase_if(seeds, [&](const std::string& seed) {
    const auto its = std::ranges::find(all, key_in(seed), &listed_key::key);
    return its == all.end() || !its->accepted();
  });
  if (seeds.empty() || outdated != 0) {
    for (const std::string& each : saved_seeds_) {
      if (seeds.size() < most_seeds && std::ranges::count(seeds, each) == 0) seeds.push_back(each);
    }
  }
  if (keys == saved_keys_ && seeds == saved_seeds_) return;
  folder_.save(cluster_, keys, seeds);
  saved_keys_ = std::move(keys);
  saved_seeds_ = std::move(seeds);
}

}  // namespace hearsay::settings

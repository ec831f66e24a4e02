// SPDX-License-Identifier: BSL-1.0
//
// Hash slots, as in Redis Cluster. Each of the 16384 slots is owned by a node in a configuration epoch. A
// replica takes over from a master that fails. Slots can move while they are in use. A client that asks the
// wrong node is redirected.
//
// `redis_slots NAME [SEED...]` prints its endpoint, which other nodes can take as a seed. It then reads
// commands, one per line:
//
//     assign FIRST LAST NAME   assigns a range of slots to a node
//     replicate NAME           makes this node a replica of another
//     set KEY VALUE, get KEY   writes or reads at the owner of the key's slot; other nodes print the owner
//     offline, online          disconnects the node from the network, and connects it again
#include <boost/crc.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <iostream>
#include <map>
#include <mutex>
#include <optional>
#include <sstream>
#include <string>
#include <thread>
#include <utility>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

namespace {
constexpr std::uint16_t slots = 16384;

/// The owners of the slots. The stamp of an entry is the epoch of the claim. It is higher than every stamp
/// that the writer had seen, so the later of two claims to a slot wins on every node. Of two concurrent
/// claims one wins, and it is the same one on every node.
using slot_map = hearsay::lww_map<std::uint16_t, std::string>;
using table = hearsay::lww_map<std::string, std::string>;

std::uint16_t slot_of(const std::string& key) {
  boost::crc_xmodem_t crc;
  crc.process_bytes(key.data(), key.size());
  return crc.checksum() % slots;
}

std::string owner_of(const slot_map& map, std::uint16_t slot) {
  return map.contains(slot) ? *map.get(slot) : "nobody";
}

struct server {
  explicit server(const hearsay::node_options& given) : name_(given.name), node_(given) {
    fmt::print("{}\n", node_.endpoint());
    changes_ = map_.watch([this](const auto&) { changed_ = true; });
    watcher_ =
        std::jthread([this] { node_.wait_for(std::chrono::years(99), [this] { return on_activity(); }); });
  }
  ~server() { node_.stop(); }

  void run_command(const std::string& line) {
    const std::lock_guard lock(mutex_);
    std::istringstream words(line);
    std::string command, key, value;
    words >> command;
    if (unsigned first = 0, last = 0; command == "assign" && words >> first >> last >> value)
      return claim([=](unsigned slot, const auto&) { return first <= slot && slot <= last; }, value);
    if (command == "offline" || command == "online") return node_.set_online(command == "online");
    words >> key;
    const bool sets = command == "set" && words >> value;
    if (key.empty() || (command != "replicate" && command != "get" && !sets))
      return fmt::print("not understood: {}\n", line);
    if (command == "replicate") return replicate(key);
    const auto slot = slot_of(key);
    const auto owner = map_.read([&](const slot_map& map) { return owner_of(map, slot); });
    const auto at = endpoints_.contains(owner) ? endpoints_[owner] : "failed";
    if (owner != name_) return fmt::print("{}: MOVED {} {} {}\n", key, slot, owner, at);
    if (sets) data_.update([&](table& all, auto& me) { all.put(me, key, value); });
    fmt::print("{}: {}\n", key, data_.get(key).value_or("nothing"));
  }

  /// Assigns to `owner` the slots for which `wanted(slot, current owner)` holds.
  void claim(auto&& wanted, const std::string& owner) {
    map_.update([&](slot_map& map, auto& me) {
      for (std::uint16_t slot = 0; slot < slots; ++slot)
        if (wanted(slot, owner_of(map, slot))) map.put(me, slot, owner);
    });
    changed_ = true;
  }
  void replicate(const std::string& master) {
    node_.set_tags({{"replicates", master}, {"replicated", std::exchange(master_, master)}});
    fmt::print("replica of {}\n", master);
  }

  /// Called whenever the node has done something. Promotes this node if its master has failed and it is the
  /// first replica. Makes it a replica if it has lost its last slot. Returns false, so that the node
  /// continues to call it.
  bool on_activity() {
    const std::lock_guard lock(mutex_);
    std::map<std::string, std::string> endpoints;
    std::string first_replica = name_;  // of the replicas of this node's master, by name
    for (const auto& [id, member] : node_.members()) {
      auto [name, endpoint, since, tags] = member.profile;
      // A replica that has just been promoted still counts, since its claim may arrive after its tags.
      if (tags["replicates"] == master_ || tags["replicated"] == master_)
        first_replica = std::min(first_replica, name);
      endpoints[name] = endpoint;
    }
    const auto before = std::exchange(endpoints_, endpoints);
    std::string names;
    for (const auto& each : endpoints) names += ' ' + each.first;
    if (before != endpoints) fmt::print("nodes:{}\n", names);
    if (before.contains(master_) && !endpoints.contains(master_)) failed_ = master_;
    if (failed_ == master_ && !endpoints.contains(master_) && first_replica == name_) {
      fmt::print("promoted for {}\n", master_);
      claim([&](unsigned, const auto& owner) { return owner == master_; }, name_);
      replicate("nobody");
    }
    if (!changed_.exchange(false)) return false;
    const auto map = map_.value();
    const auto had = std::exchange(first_slot_, std::nullopt);
    std::string text = "map:", last;
    for (std::uint16_t slot = 0; slot < slots; ++slot) {
      const auto owner = owner_of(map, slot);
      if (owner == name_ && !first_slot_) first_slot_ = slot;
      if (std::exchange(last, owner) != owner) text += fmt::format(" {}:{}", slot, owner);
    }
    fmt::print("{}\n", text);
    if (had && !first_slot_) replicate(owner_of(map, *had));  // follow the new owner
    return false;
  }

  const std::string name_;
  std::mutex mutex_;
  std::map<std::string, std::string> endpoints_;  // by name
  std::string master_ = "nobody", failed_;
  std::optional<std::uint16_t> first_slot_;  // the first of this node's slots
  std::atomic<bool> changed_ = true;         // the map may have
  hearsay::node node_;
  hearsay::shared<slot_map> map_ = node_.open<slot_map>("slots");
  hearsay::shared<table> data_ = node_.open<table>("data");
  hearsay::subscription changes_;
  std::jthread watcher_;
};

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 2 || argv[1][0] == '-') return fmt::print(stderr, "usage: redis_slots NAME [SEED...]\n"), 2;
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  hearsay::node_options options{.seeds = {argv + 2, argv + argc}};
  options.name = argv[1];
  server one(options);
  for (std::string line; std::getline(std::cin, line);) one.run_command(line);
} catch (const std::exception& error) {
  return fmt::print(stderr, "redis_slots: {}\n", error.what()), 1;
}

// SPDX-License-Identifier: BSL-1.0
#include "transport/node/admission.hpp"

#include <algorithm>
#include <chrono>

#include <hearsay/wire/codec.hpp>

#include "transport/zmq/endpoint.hpp"

namespace hearsay::transport {
namespace {

constexpr std::size_t longest_registration = 1024;  // so that no frame takes long to verify

std::set<public_key> keys_of(const std::vector<std::string>& endpoints) {
  std::set<public_key> keys;
  for (const std::string& each : endpoints) {
    if (each != lan_seed) keys.insert(*parse_endpoint(each, purpose::resolve, reach::encrypted).key);
  }
  return keys;
}

seed_sources::rotations rotations_of(const std::set<public_key>& seeds, const key_list& list,
                                     const std::vector<listed_key>& all) {
  seed_sources::rotations found;
  for (const public_key& seed : seeds) {
    std::vector<public_key> its = list.successors(seed);
    if (its.empty()) continue;
    its.push_back(seed);  // a node keeps its old key until it restarts
    for (const listed_key& each : all) {
      if (each.accepted() && std::ranges::count(its, each.key) != 0) found[seed].push_back(each.key);
    }
  }
  return found;
}

}  // namespace

admission::admission(gossip::engine& engine, security& keys, const node_options& options, instant now)
    : engine_(engine),
      keys_(keys),
      cluster_(*options.cluster_key),
      seeds_(keys_of(options.seeds)),
      list_(engine.open<key_list, detail::object_mutex>(gossip::key_list_name, now)),
      listener_(list_->on_change([this](const key_list&) { changed_ = true; }, {.local = true})) {
  const auto start = [&](key_list& list, replica& by) {
    key_list changes = list.absorb(options.keys);
    if (list.is_bottom()) sources_ = seeds_;
    for (const listed_key& each : list.keys(cluster_, by.time().wall())) {
      if (each.successor == options.key->id()) changes.merge(list.revoke(by, *options.key, each.key));
    }
    return changes;
  };
  engine.update(list_, start, now);
  update(now);
}

bool admission::update(instant now) {
  if (!changed_.exchange(false) && now < next_) return false;
  const std::uint64_t wall = engine_.self().time().wall();
  std::vector<listed_key> all;
  const auto read = [&](const key_list& list) {
    all = list.keys(cluster_, wall);
    rotated_seeds_ = rotations_of(seeds_, list, all);
    std::erase_if(sources_, [&](const public_key& each) { return list.covers(cluster_, each); });
  };
  if (!list_->try_read(read)) {
    next_ = now + std::chrono::milliseconds(10);  // the program uses the list
    return false;
  }
  std::set<public_key> trusted, invited;
  next_ = instant::max();
  for (const listed_key& each : all) {
    if (each.accepted()) trusted.insert(each.key);
    if (each.standing != listed_key::status::invited) continue;
    invited.insert(each.key);
    // Looks again every minute, since the wall clock can be set.
    next_ =
        std::min(next_, now + std::chrono::milliseconds(std::min<std::uint64_t>(each.until - wall, 60'000)));
  }
  // The list arrives in parts. The first ones may lack the keys of the seeds, which have to send the rest.
  if (engine_.caught_up()) sources_.clear();
  if (!sources_.empty()) next_ = std::min<instant>(next_, now + std::chrono::seconds(1));
  if (!trusted.empty()) trusted.insert(sources_.begin(), sources_.end());
  return keys_.set_trusted(trusted.empty() ? seeds_ : std::move(trusted), invited);
}

bool admission::enrol(std::span<const std::byte> frame, const public_key& invited, instant now) {
  if (frame.size() > longest_registration) return false;
  try {
    const auto registration = wire::decode<key_list>(frame);
    if (!registration.only_replaces(invited)) return false;
    return list_->try_read(
        [&](const key_list&) {  // false: the program uses the list, and the node tries again
          engine_.update(
              list_, [&](key_list& list, replica&) { list.merge(registration); }, now);
        });
  } catch (const decode_error&) {
    return false;
  }
}

}  // namespace hearsay::transport

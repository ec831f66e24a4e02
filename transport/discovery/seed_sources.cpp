// SPDX-License-Identifier: BSL-1.0
#include "transport/discovery/seed_sources.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "transport/system/addresses.hpp"
#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

using namespace std::chrono_literals;

// Lookups never end: nodes that start together can form two clusters, which only a later lookup joins.
constexpr gossip::duration lookup_pause = 30s;
constexpr gossip::duration lookup_pause_alone = 1s;
constexpr gossip::duration lan_patience = 10s;        // until a node reports that it has found nobody
constexpr gossip::duration lan_update_pause = 100ms;  // so that a flood of beacons causes few dials
constexpr std::size_t most_routes = 8;                // addresses of one seed that `addresses` returns

}  // namespace

std::string check_seed(const std::string& seed, const node_options& options) {
  const reach allowed = reach_of(options);
  if ((seed.starts_with("tcp:") || seed.starts_with(lan_seed)) && seed.find(',') != std::string::npos)
    throw std::invalid_argument(
        fmt::format("{:?} has a comma: give each seed as an element of its own in a list", seed));
  if (seed != lan_seed) {
    const parsed_endpoint where = parse_endpoint(seed, purpose::resolve, allowed);
    if (allowed != reach::encrypted || where.key || !options.secret.empty()) return where.text;
    throw detail::worded<std::invalid_argument>(
        fmt::format("endpoint {:?} does not name the public key of that node: it should look like {}/KEY. "
                    "Only nodes with ",
                    seed, where.address) +
        phrase::option("secret") + " need no key in their seeds");
  }
  if (allowed == reach::machine) {
    throw detail::worded<std::invalid_argument>("the seed lan finds nodes on other machines, so " +
                                                phrase::needs_key());
  }
  const parsed_endpoint listen = parse_endpoint(options.listen, purpose::bind, allowed);
  if (!listen.any_address && (listen.host.empty() || listen.loopback || listen.ipv6)) {
    throw detail::worded<std::invalid_argument>(
        fmt::format(
            "the seed lan needs an IPv4 address that other machines reach, but this node listens at {}: set ",
            listen.text) +
        phrase::option("listen") + " to tcp://0.0.0.0:7400");
  }
  return seed;
}

seed_sources::seed_sources(const node_options& options, const security* keys, std::function<void()> wake)
    : options_(options),
      keys_(keys),
      listen_(parse_endpoint(options.listen, purpose::bind, reach_of(options))),
      wake_(std::move(wake)) {
  for (const std::string& each : options.seeds) add(each);
}

void seed_sources::add(const std::string& seed) {
  const bool is_sibling = seed.starts_with(gossip::sibling_seed);
  const std::string text = check_seed(seed.substr(is_sibling ? gossip::sibling_seed.size() : 0), options_);
  next_ = {};
  if (text == lan_seed) {
    if (online_ && !lan_) lan_.emplace(listen_, options_.cluster, keys_);
    wants_lan_ = remote_ = true;
    return;
  }
  if (std::ranges::any_of(sources_, [&](const source& each) { return each.where.text == text; })) return;
  source fresh{parse_endpoint(text, purpose::resolve, reach_of(options_))};
  fresh.is_sibling = is_sibling;
  if (fresh.where.named) {
    if (names_ == most_names)
      throw std::length_error(
          fmt::format("the seed {} is one too many: at most {} seeds can be host names", text, most_names));
    fresh.name.emplace(fresh.where.host, wake_);
    ++names_;
  } else if (!fresh.where.host.empty() && !is_own(fresh.where)) {
    fresh.addresses = {fresh.where.host};  // the node chooses its own address before the first tick
  }
  remote_ |= !fresh.where.host.empty() && !fresh.where.loopback;
  sources_.push_back(std::move(fresh));
}

void seed_sources::set_rotations(const rotations& all) {
  if (all == rotations_) return;
  rotations_ = all;
  for (source& each : sources_) each.changed = true;
  next_ = {};
}

void seed_sources::restart() {
  for (source& each : sources_) {
    each.changed = true;  // other addresses are this node's own now
    if (each.name) each.name->hurry();
  }
  if (lan_) lan_->hurry();
  next_ = {};
}

void seed_sources::set_online(bool online) {
  lan_.reset();
  if (online && wants_lan_) lan_.emplace(listen_, options_.cluster, keys_);
  online_ = online;
  restart();
}

// The name of all replicas also has the address of this one.
bool seed_sources::is_own(const parsed_endpoint& where) const {
  if (where.port != listen_.port || where.host.empty()) return false;
  return listen_.any_address ? (listen_.ipv6 || !where.ipv6) && is_local_address(where.host)
                             : where.host == listen_.host;
}

bool seed_sources::has_other_than(const std::string& own) const {
  return wants_lan_ || std::ranges::any_of(sources_, [&](const source& each) {
           if (each.where.text == own || each.is_sibling) return false;
           // A name without any address may stand for any node.
           return each.name ? each.had_others || each.name->known().addresses.empty() : !is_own(each.where);
         });
}

void seed_sources::tick(gossip::engine& engine, instant now) {
  for (auto each = sources_.begin(); names_ != 0 && each != sources_.end(); ++each) {
    if (each->name && each->name->update(now)) publish(engine, *each, now);
  }
  const auto unresolved = [](const source& each) {
    return each.name && each.name->known().addresses.empty() && each.name->known().failure.empty();
  };
  const bool first_search = lan_ && lan_addresses_.empty() && now - searching_since_.value_or(now) < 1s;
  engine.resolving_seeds(first_search || (names_ != 0 && std::ranges::any_of(sources_, unresolved)));
  if (next_ > now) return;
  const bool alone = engine.peers().latest() == nullptr;
  for (source& each : sources_) {
    if (each.changed) publish(engine, each, now);
    if (each.name && online_) each.name->tick(now, alone ? lookup_pause_alone : lookup_pause);
  }
  if (lan_) publish_lan(engine, alone, now);
  // With jitter, so that replicas that have started together do not ask the name server together.
  const bool searches = online_ && (names_ != 0 || lan_);
  next_ =
      searches ? now + 750ms + std::chrono::milliseconds(replica_id::random().value % 500) : instant::max();
}

void seed_sources::publish(gossip::engine& engine, source& seed, instant now) const {
  seed.changed = false;
  const parsed_endpoint& where = seed.where;
  if (where.scheme != parsed_endpoint::kind::tcp) return engine.add_peer(where.text, now);
  // With a secret, the seed may have any of its keys while the secret is being changed.
  std::vector<std::optional<public_key>> keys;
  if (where.key && rotations_.contains(*where.key)) {
    for (const public_key& each : rotations_.at(*where.key)) keys.emplace_back(each);
  } else if (where.key || keys_ == nullptr) {
    keys.push_back(where.key);
  } else {
    for (const public_key& each : options_.trusted) keys.emplace_back(each);
  }
  std::vector<std::string> endpoints;
  seed.addresses.clear();
  for (const std::string& address : seed.name ? seed.name->known().addresses : std::vector{where.host}) {
    try {
      if (is_own(parse_endpoint(tcp_endpoint(address, where.port, {}), purpose::connect, reach::network)))
        continue;
    } catch (const std::invalid_argument&) {
      continue;  // name servers answer 0.0.0.0 for names that they block
    }
    if (seed.addresses.size() < most_routes) seed.addresses.push_back(address);
    for (const auto& key : keys) endpoints.push_back(tcp_endpoint(address, where.port, key));
  }
  seed.had_others |= !seed.addresses.empty();
  engine.set_seed(std::string(seed.is_sibling ? gossip::sibling_seed : "") + where.text, std::move(endpoints),
                  now);
  if (seed.name) engine.unreachable(where.text, seed.name->known().failure);
}

void seed_sources::receive(instant now) {
  if (lan_ && lan_->receive(now)) next_ = std::min(next_, published_ + lan_update_pause);
}

void seed_sources::publish_lan(gossip::engine& engine, bool alone, instant now) {
  lan_->tick(now, alone);
  published_ = now;
  std::vector<std::string> endpoints;
  lan_addresses_.clear();
  for (const std::string& each : lan_->found()) {
    try {
      const parsed_endpoint where = parse_endpoint(each, purpose::connect, reach_of(options_));
      if (is_own(where) || (where.key && !keys_->trusts(*where.key))) continue;
      if (lan_addresses_.size() < most_routes) lan_addresses_.push_back(where.host);
      endpoints.push_back(each);
    } catch (const std::invalid_argument&) {  // it came from 0.0.0.0
    }
  }
  if (!searching_since_) searching_since_ = now;
  if (!alone || !alone_since_) alone_since_ = now;
  const std::string seed(lan_seed);
  engine.set_seed(seed, std::move(endpoints), now);
  engine.unreachable(seed, now - *alone_since_ >= lan_patience ? lan_->advice() : "");
}

std::vector<std::string> seed_sources::addresses() const {
  std::vector<std::string> all;
  for (const source& each : sources_) all.insert(all.end(), each.addresses.begin(), each.addresses.end());
  all.insert(all.end(), lan_addresses_.begin(), lan_addresses_.end());
  std::erase_if(all, is_loopback);
  return all;
}

}  // namespace hearsay::transport

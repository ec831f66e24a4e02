// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/seed_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "transport/gossip/roles/rules.hpp"
#include "transport/membership/draw.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration silence_report_pause = std::chrono::minutes(1);

// While a secret is being changed, an address has one endpoint for each key.
std::string_view address_of(std::string_view endpoint) {
  constexpr std::string_view scheme = "tcp://";
  return endpoint.starts_with(scheme) ? endpoint.substr(0, endpoint.find('/', scheme.size())) : endpoint;
}

}  // namespace

void seed_list::set(const std::string& seed, std::vector<std::string> endpoints, instant now) {
  entry& known = seeds_[seed];
  if (!endpoints.empty()) known.failure.clear();
  choose(known, endpoints);
  for (const std::string& each : endpoints) {
    with_.peers.add_seed(each, now);
    if (!std::ranges::binary_search(known.endpoints, each)) seeds_at_.emplace(each, seed);
  }
  for (const std::string& each : known.endpoints) {
    if (std::ranges::binary_search(endpoints, each)) continue;
    const auto [first, last] = seeds_at_.equal_range(each);
    seeds_at_.erase(std::find_if(first, last, [&](const auto& use) { return use.second == seed; }));
    if (seeds_at_.contains(each)) continue;  // another seed stands for it, too
    aliases_.erase(each);
    with_.peers.remove_seed(each);
  }
  known.endpoints = std::move(endpoints);
  for (const std::string& each : known.endpoints) note_answer(each);  // it may have been a peer before
  mark_keeper();
}

// A keeper can announce another endpoint than the one that its processes dial. Without the mark, they would
// take it for another machine; see `is_own_keeper`.
void seed_list::mark_keeper() {
  if (!role_rules(with_.options).has_keeper) return;
  const std::set<replica_id> keepers = nodes();
  std::vector<std::string> former;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    if (each.seed && !seeds_at_.contains(endpoint) && !keepers.contains(each.id)) former.push_back(endpoint);
  }
  for (const std::string& each : former) with_.peers.remove_seed(each);
  for (const replica_id each : keepers) with_.peers.find(each)->seed = true;
  std::set<std::string> endpoints;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    if (each.seed) endpoints.insert(endpoint);
  }
  with_.out.set_keeper(std::move(endpoints));
}

// Leaves the endpoints to contact, in ascending order. If each of a thousand nodes contacted all addresses
// of their common name at once, each would open a thousand connections.
void seed_list::choose(const entry& seed, std::vector<std::string>& endpoints) const {
  std::erase(endpoints, with_.options.endpoint);
  std::ranges::sort(endpoints);
  endpoints.erase(std::unique(endpoints.begin(), endpoints.end()), endpoints.end());
  if (endpoints.size() <= most_tried) return;
  draw::shuffle(with_.random, endpoints);
  std::vector<std::string> kept, tried, untried;
  for (std::string& each : endpoints) {
    const peer* const remote = with_.peers.at(each);
    if (remote == nullptr || remote->unanswered >= silent_after) {
      untried.push_back(std::move(each));
    } else if (remote->id != replica_id{} || aliases_.contains(each)) {
      if (kept.size() < most_kept) kept.push_back(std::move(each));
    } else if (std::ranges::binary_search(seed.endpoints, each)) {
      tried.push_back(std::move(each));
    }
  }
  tried.insert(tried.end(), untried.begin(), untried.end());
  tried.resize(std::min(tried.size(), most_tried));
  endpoints = std::move(kept);
  endpoints.insert(endpoints.end(), tried.begin(), tried.end());
  std::ranges::sort(endpoints);
}

void seed_list::reached(const std::string& endpoint, replica_id who, instant now) {
  peer* const remote = with_.peers.at(endpoint);
  if (remote == nullptr || !seeds_at_.contains(endpoint)) return;
  aliases_[endpoint] = who;
  with_.peers.on_reached(*remote, now);
  note_answer(endpoint);
  mark_keeper();
}

void seed_list::note_answer(const std::string& endpoint) {
  const peer* const node = node_at(endpoint);
  const auto [first, last] = seeds_at_.equal_range(endpoint);
  if (node == nullptr || first == last) return;
  // Until then, this node does not know whether it may vote.
  const std::optional<standing> said = with_.standings.of(*node);
  if (!said) return;
  for (auto use = first; use != last; ++use) {
    if (use->second.starts_with(sibling_seed)) continue;
    answered_ = true;
    entry& seed = seeds_.at(use->second);
    seed.disks.erase(endpoint);
    if (seed.disks.size() < 2 && said->has_disk) seed.disks.insert(endpoint);
    seed.leads_to_disk = said->seed_has_disk && use->second != lan_seed;
  }
  // A search of the local networks also finds the one laptop with a folder, which must not get the only vote.
  has_disk_ = std::ranges::any_of(
      seeds_, [](const auto& each) { return each.second.disks.size() > (each.first == lan_seed ? 1U : 0U); });
  leads_to_disk_ =
      has_disk_ || std::ranges::any_of(seeds_, [](const auto& each) { return each.second.leads_to_disk; });
}

void seed_list::on_hello(replica_id who, const std::string& announced, instant now) {
  aliases_.erase(announced);
  greeted_ = true;
  note_answer(announced);
  for (const auto& [endpoint, there] : aliases_) {
    peer* const remote = there == who ? with_.peers.at(endpoint) : nullptr;
    if (remote == nullptr) continue;
    with_.peers.on_reached(*remote, now);
    note_answer(endpoint);
  }
  mark_keeper();
}

void seed_list::lost(const std::string& endpoint, instant now) {
  peer* const remote = aliases_.contains(endpoint) ? with_.peers.at(endpoint) : nullptr;
  // This may be the only way to its node, and nothing but a hello makes the transport dial it again.
  if (remote != nullptr && !remote->member) with_.peers.schedule_hello(*remote, now);
}

void seed_list::unreachable(const std::string& seed, const std::string& why) {
  const auto found = seeds_.find(seed);
  if (found == seeds_.end() || !found->second.endpoints.empty()) return;
  if (std::exchange(found->second.failure, why) != why && !why.empty()) report(seed, {}, why);
}

// Null if the endpoint of a seed leads to this node.
const peer* seed_list::other_at(const std::string& endpoint) const {
  const auto alias = aliases_.find(endpoint);
  return alias != aliases_.end() && alias->second == with_.identity.id() ? nullptr : with_.peers.at(endpoint);
}

bool seed_list::empty() const {
  return !role_rules(with_.options).relies_on_server && (seeds_.empty() || (!greeted_ && !has_others()));
}

// Null unless another node is known to be there.
const peer* seed_list::node_at(const std::string& endpoint) const {
  if (const auto alias = aliases_.find(endpoint); alias != aliases_.end())
    return with_.peers.find(alias->second);
  const peer* const remote = with_.peers.at(endpoint);
  return remote != nullptr && remote->id != replica_id{} ? remote : nullptr;
}

bool seed_list::has_others() const {
  // A host name without endpoints may be this node's own. A search of the local networks is always for
  // others.
  const auto unresolved = [](const auto& each) {
    return !each.second.failure.empty() || each.first == lan_seed;
  };
  const auto other = [this](const auto& each) {
    return !each.second.starts_with(sibling_seed) && other_at(each.first) != nullptr;
  };
  return resolving_ || std::ranges::any_of(seeds_, unresolved) || std::ranges::any_of(seeds_at_, other);
}

std::set<replica_id> seed_list::nodes() const {
  std::set<replica_id> found;
  for (const auto& [endpoint, seed] : seeds_at_) {
    if (const peer* const node = node_at(endpoint); node != nullptr && !seed.starts_with(sibling_seed))
      found.insert(node->id);
  }
  return found;
}

seed_census seed_list::census(instant now) const {
  seed_census found{.pending = resolving_, .peers = nodes()};
  for (const auto& [name, each] : seeds_) {
    if (!name.starts_with(sibling_seed)) count(each, found, now);
  }
  return found;
}

void seed_list::count(const entry& seed, seed_census& into, instant now) const {
  std::set<std::string_view> answering, silent;
  bool listed = !seed.failure.empty();
  for (const std::string& each : seed.endpoints) {
    const peer* const dialled = other_at(each);
    if (dialled == nullptr) continue;
    listed = true;
    const peer* const node = node_at(each);
    const bool is_silent =
        node != nullptr ? with_.standings.is_silent(*node, now) : dialled->unanswered >= silent_after;
    if (node != nullptr && !node->closed && !is_silent && with_.standings.of(*node)) {
      answering.insert(address_of(each));
    } else if (dialled->failure.empty() && !is_silent) {
      into.pending = true;
    } else if (dialled->failure != no_listener) {
      silent.insert(address_of(each));
    }
  }
  into.listed += listed ? 1 : 0;
  into.answered += answering.empty() ? 0 : 1;
  into.silent |= !std::ranges::includes(answering, silent);
}

seed_addresses seed_list::where(const std::function<bool(const peer&)>& fits) const {
  seed_addresses found;
  for (const auto& [endpoint, seed] : seeds_at_) {
    const peer* const node = node_at(endpoint);
    if (node != nullptr && !seed.starts_with(sibling_seed) && fits(*node))
      found.emplace(seed, address_of(endpoint));
  }
  return found;
}

bool seed_list::is_down(const seed_addresses::value_type& where, instant now) const {
  entry there;  // the program may name the address in another way now
  for (const auto& [endpoint, seed] : seeds_at_) {
    if (address_of(endpoint) == where.second && !seed.starts_with(sibling_seed))
      there.endpoints.push_back(endpoint);
  }
  const auto named = seeds_.find(where.first);
  seed_census found;
  count(there.endpoints.empty() && named != seeds_.end() ? named->second : there, found, now);
  return found.answered < found.listed;
}

std::vector<std::string> seed_list::down(const std::set<std::string>& known,
                                         const std::set<replica_id>& listed, instant now) const {
  const auto is_known = [&](const std::string& endpoint) {
    const auto alias = aliases_.find(endpoint);
    return known.contains(endpoint) || (alias != aliases_.end() && listed.contains(alias->second));
  };
  std::vector<std::string> names;
  for (const auto& [name, each] : seeds_) {
    if (name.starts_with(sibling_seed) || std::ranges::any_of(each.endpoints, is_known)) continue;
    seed_census found;
    count(each, found, now);
    if (found.answered < found.listed) names.push_back(name);
  }
  return names;
}

bool seed_list::may_answer(bool patient) const {
  if (role_rules(with_.options).relies_on_server) return resolving_;  // it dials a server, maybe once more
  constexpr unsigned first_hellos = 3;
  const auto hopeful = [&](const auto& each) {
    const peer* const remote = other_at(each.first);
    return remote != nullptr && (patient || remote->unanswered <= first_hellos) && !remote->closed &&
           remote->failure.empty();
  };
  return !greeted_ && (resolving_ || std::ranges::any_of(seeds_at_, hopeful));
}

// Empty unless the seed is silent.
std::string seed_list::trouble(const std::string& seed, const entry& known) const {
  if (seed.starts_with(sibling_seed)) return {};
  std::string tried = known.failure;
  for (const std::string& each : known.endpoints) {
    const peer* const remote = other_at(each);
    if (remote == nullptr) continue;
    if (remote->unanswered < silent_after) return {};
    const std::string why =
        remote->failure.empty()
            ? "check that a node runs there, can be reached, and has the same cluster name"
            : remote->failure;
    if (!tried.empty()) tried += "; ";
    tried +=
        each.starts_with(seed) && known.endpoints.size() == 1 ? why : fmt::format("tried {}: {}", each, why);
  }
  return tried;
}

void seed_list::on_silent(const peer& remote, instant now) {
  const auto [first, last] = seeds_at_.equal_range(remote.endpoint);
  for (auto use = first; use != last; ++use) {
    entry& known = seeds_.at(use->second);
    const std::string why = trouble(use->second, known);
    if (why.empty() || known.next_report > now) continue;
    if (known.endpoints.size() > 1)
      known.next_report = now + silence_report_pause;  // others replace silent ones
    report(use->second, remote.id, why);
  }
}

void seed_list::report(const std::string& seed, replica_id who, const std::string& why) const {
  const std::string text = fmt::format("the seed {} does not answer: {}", seed, why);
  with_.events.add({event_kind::seed_silent, who, {}, text, event_cause::none, seed});
}

std::vector<std::pair<std::string, std::string>> seed_list::silent() const {
  std::vector<std::pair<std::string, std::string>> all;
  for (const auto& [seed, known] : seeds_) {
    if (std::string why = trouble(seed, known); !why.empty()) all.emplace_back(seed, std::move(why));
  }
  return all;
}

}  // namespace hearsay::gossip

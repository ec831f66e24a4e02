// SPDX-License-Identifier: BSL-1.0
#include "transport/discovery/lan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include <hearsay/wire/frame.hpp>

#include "transport/system/addresses.hpp"

namespace hearsay::transport {
namespace {

constexpr gossip::duration beacon_pause = std::chrono::seconds(10);  // unless the node is alone
constexpr gossip::duration sighting_time = std::chrono::minutes(1);
constexpr std::size_t datagrams_per_turn = 64;

}  // namespace

lan::lan(parsed_endpoint listen, const std::string& cluster, const security* keys)
    : listen_(std::move(listen)),
      keys_(keys),
      own_{wire::cluster_tag(cluster), listen_.port,
           keys != nullptr ? security::fingerprint(keys->id()) : 0} {}

void lan::tick(instant now, bool alone) {
  std::erase_if(found_, [now](const auto& each) { return each.second.until <= now; });
  if (sent_ && !alone && *sent_ + beacon_pause > now) return;
  sent_ = now;
  sent_from_ = listen_.any_address ? local_addresses() : std::vector{listen_.host};
  std::erase_if(sent_from_,
                [data = own_.encode(), this](const std::string& from) { return !socket_.send(from, data); });
}

bool lan::receive(instant now) {
  bool any = false;
  for (std::size_t left = datagrams_per_turn; left > 0; --left) {
    const auto next = socket_.receive();
    if (!next) break;
    const auto said = beacon::decode(next->data);
    if (!said || said->cluster != own_.cluster) continue;
    const auto key = keys_ != nullptr ? keys_->trusted_key(said->fingerprint) : std::nullopt;
    if (keys_ != nullptr ? !key : said->fingerprint != 0) continue;
    const std::string endpoint = tcp_endpoint(next->from, said->port, key);
    if (!found_.contains(endpoint)) {
      // One machine cannot push the others out, and a full table does not keep new nodes out.
      const auto from_there = [&](const auto& each) { return each.second.address == next->from; };
      if (std::cmp_greater_equal(std::ranges::count_if(found_, from_there), most_per_address)) continue;
      if (found_.size() >= most_found)
        found_.erase(std::next(found_.begin(), static_cast<std::ptrdiff_t>(random_() % most_found)));
      any = true;
    }
    found_[endpoint] = {next->from, now + sighting_time};
  }
  return any;
}

std::vector<std::string> lan::found() const {
  std::vector<std::string> all;
  for (const auto& [endpoint, seen] : found_) all.push_back(endpoint);
  return all;
}

std::string lan::advice() const {
  if (sent_from_.empty())
    return "this machine has no IPv4 address from which it can send multicast. Check its network";
  return fmt::format(
      "no other node of this cluster is heard on the networks of {}. Check that one runs there with the seed "
      "lan and a trusted key, and that switches and firewalls let multicast to {}, UDP port {}, pass",
      fmt::join(sent_from_, ", "), group, port);
}

}  // namespace hearsay::transport

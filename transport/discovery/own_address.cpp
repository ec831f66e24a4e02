// SPDX-License-Identifier: BSL-1.0
#include "transport/discovery/own_address.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "transport/system/addresses.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

// Other members declare a silent one dead after 0.7 s at the earliest. A check takes a few system calls.
// Unlike netlink, it works on every Unix system and under the filters of systemd.
constexpr gossip::duration address_check_pause = std::chrono::milliseconds(100);
constexpr gossip::duration own_lookup_pause = std::chrono::seconds(5);

}  // namespace

own_address::own_address(const node_options& options, const seed_sources& seeds, reporter& log,
                         std::function<void()> wake)
    : listen_(parse_endpoint(options.listen, purpose::bind, reach_of(options))),
      key_(options.key ? std::optional(options.key->id()) : std::nullopt),
      seeds_(seeds),
      log_(log),
      undialable_(fmt::format("{}{}{}", undialable, replica_id::random(), key_ ? ':' + key_->text() : "")),
      hidden_(options.advertise == no_address),
      always_hidden_(hidden_) {
  if (!hidden_ && !options.advertise.empty())
    advertised_ = parse_endpoint(options.advertise, purpose::resolve, reach_of(options));
  if (advertised_ && advertised_->named) name_.emplace(advertised_->host, std::move(wake));
  if (next() != instant::max()) choose_local();
  choose_endpoint();
}

gossip::instant own_address::next() const {
  const bool on_network = seeds_.remote() || hidden_ || name_ ||
                          (listen_.scheme == parsed_endpoint::kind::tcp && !listen_.loopback);
  return on_network ? next_ : instant::max();
}

void own_address::hide() {
  log_.write(fmt::format("other machines cannot reach this node at {}, so it only dials out from now on",
                         endpoint_));
  hidden_ = true;
  choose_local();
  choose_endpoint();
}

bool own_address::tick(instant now) {
  if (name_ && name_->update(now)) {
    resolved_ = resolved();
    choose_endpoint();
  }
  if (next() > now) return false;
  next_ = now + address_check_pause;
  // While the address exists, the node keeps it. So a VPN or a temporary IPv6 address causes no change.
  const bool gone = local_.empty() || !is_local_address(local_);
  const bool changed = (gone || !settled_) && choose_local();
  if (changed && listen_.any_address) hidden_ = always_hidden_;  // the new address may be this node's alone
  if (changed) choose_endpoint();
  if (name_ && changed) name_->hurry();
  if (name_) name_->tick(now, own_lookup_pause);
  return gone && changed;
}

// Whether the socket of the node gets connections to this address.
bool own_address::fits(std::string_view address) const {
  return !address.empty() && !is_loopback(address) &&
         (listen_.ipv6 || !listen_.any_address || !address.starts_with('['));
}

// Returns whether the address has changed.
bool own_address::choose_local() {
  const auto first_source = [this](const std::vector<std::string>& targets) {
    for (const std::string& each : targets) {
      if (std::string source = source_address(each); fits(source)) return source;
    }
    return std::string();
  };
  std::string found = first_source(seeds_.addresses());
  settled_ = !found.empty();
  const bool exists = !local_.empty() && is_local_address(local_);
  if (found.empty() && exists && !guessed_) return false;
  if (found.empty()) found = first_source({"203.0.113.1", "[2001:db8:ffff::1]"});  // by the default routes
  guessed_ = found.empty();
  if (guessed_ && exists) return false;
  if (guessed_) {
    const std::vector<std::string> all = local_addresses();
    const auto first = std::ranges::find_if(
        all, [this](const std::string& each) { return fits(each) && is_local_address(each); });
    if (first != all.end()) found = *first;
  }
  return std::exchange(local_, found) != found;
}

std::string own_address::resolved() {
  const lookup& known = name_->known();
  std::vector<std::string> usable;
  std::ranges::copy_if(known.addresses, std::back_inserter(usable), [this](const std::string& each) {
    return fits(each) && each != "0.0.0.0" && each != "[::]";
  });
  if (usable.empty()) {
    // Debian gives the name of a machine the address 127.0.1.1.
    const std::string why =
        known.addresses.empty()
            ? known.failure
            : fmt::format("{} has no address at which other machines reach this node. Check /etc/hosts",
                          advertised_->host);
    log_.write("advertise", fmt::format("the advertised name is not used yet: {}", why), steady_now());
    return resolved_;
  }
  for (const std::string& preferred : {resolved_, local_}) {
    if (std::ranges::find(usable, preferred) != usable.end()) return preferred;
  }
  return usable.front();
}

void own_address::choose_endpoint() {
  const std::string key = key_ ? '/' + key_->text() : "";
  if (hidden_) {
    endpoint_ = undialable_;
  } else if (advertised_ && !name_) {
    endpoint_ = advertised_->address + key;
  } else if (advertised_ && !resolved_.empty()) {
    endpoint_ = tcp_endpoint(resolved_, advertised_->port, key_);
  } else if (!listen_.any_address) {
    endpoint_ = listen_.text + key;
  } else if (!local_.empty()) {
    endpoint_ = tcp_endpoint(local_, listen_.port, key_);
  }
  // Without a network, a node keeps its last endpoint: nobody would hear of another one.
  if (endpoint_.empty()) endpoint_ = undialable_;
}

}  // namespace hearsay::transport

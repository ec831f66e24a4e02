// SPDX-License-Identifier: BSL-1.0
#include "transport/node/connectivity.hpp"

#include <algorithm>
#include <chrono>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

// A signal makes most calls of libzmq fail, even with SA_RESTART. Only here does a thread of the program make
// such calls. The node's own thread blocks signals for good.
std::optional<network> open_network(const node_options& options, const security* keys,
                                    transport_counters& counters, reporter& log) {
  if (options.server) return std::nullopt;
  const blocked_signals meanwhile;
  return std::optional<network>(std::in_place, options, keys, counters, log);
}

// Behind a load balancer, no hub may have connections from both devices. Only the list of members shows them.
bool shares_private_address(const gossip::engine& engine) {
  const membership::detector* const detector = engine.detector();
  if (detector == nullptr || detector->via().empty() ||
      !detector->refused(engine.known_members(), engine.self().id()))
    return false;
  return std::ranges::any_of(engine.known_members().all(), [&](const auto& each) {
    const membership::profile& other = each.second.profile;
    return each.second.here() && other.endpoint == engine.options().endpoint &&
           other.name != engine.options().members->name;
  });
}

}  // namespace

connectivity::connectivity(node_options& options, const security* keys, transport_counters& counters,
                           publisher& out, const std::function<void()>& wake)
    : options_(options),
      keys_(keys),
      counters_(counters),
      out_(out),
      network_(open_network(options, keys, counters, out.log())),
      seeds_(with_port(options), keys, wake),
      address_(options, seeds_, out.log(), wake) {}

const node_options& connectivity::with_port(node_options& options) const {
  if (network_) options.listen = network_->endpoint();
  return options;
}

void connectivity::introduce(replica_id id) {
  if (network_) network_->introduce(id, endpoint(), address_.can_move());
}

void connectivity::close_untrusted() {
  if (network_) network_->close_untrusted();
}

gossip::instant connectivity::next() const {
  return network_ ? std::min({network_->next_tick(), seeds_.next(), address_.next()}) : instant::max();
}

void connectivity::go_online() {
  try {
    network_.emplace(options_, keys_, counters_, out_.log());
    seeds_.set_online(true);
  } catch (...) {
    go_offline(gossip::duration::zero());
    throw;
  }
}

void connectivity::go_offline(gossip::duration linger) {
  if (network_) network_->close(linger);
  network_.reset();
  seeds_.set_online(false);
}

bool connectivity::follow_network(gossip::engine& engine, instant now) {
  if (options_.server) return false;  // its uplink tells the engine whether a peer may still answer
  seeds_.tick(engine, now);
  if (!network_) return false;
  const bool new_network = address_.tick(now);
  const bool moves = address_.endpoint() != endpoint();
  if (moves) {
    endpoint_ = &*endpoints_.insert(address_.endpoint()).first;
    out_.inform("this node announces the endpoint " + endpoint());
    engine.set_endpoint(endpoint(), now);
  } else if (new_network) {
    engine.reconnect(now);
  }
  // The system would find out only after `stall_timeout` that the connections are dead.
  if (new_network) network_->close_after_move();
  if (new_network || moves) seeds_.restart();
  introduce(engine.self().id());
  return moves;
}

void connectivity::report_connections(gossip::engine& engine, instant now) {
  if (!network_) return;
  const network::news news = network_->take_news();
  for (const auto& [endpoint, who] : news.reached) engine.reached(endpoint, who, now);
  for (const std::string& endpoint : news.lost) engine.lost(endpoint, now);
  for (const auto& [endpoint, why] : news.outcomes) engine.unreachable(endpoint, why);
  if (!news.refusing.empty() && next_refusal_ <= now) {
    next_refusal_ = now + std::chrono::minutes(1);
    out_.publish({gossip::event_kind::key_refused, {}, {}, news.refusing + " refuses the key of this node"},
                 now);
  }
  if (address_.can_move() && (news.endpoint_taken || shares_private_address(engine))) {
    address_.hide();
    follow_network(engine, now);
  }
}

bool connectivity::sleep(mailbox& mail, instant until, instant collects_until,
                         std::unique_lock<std::mutex>& engine) {
  items_.assign(1, {nullptr, mail.handle(), ZMQ_POLLIN, 0});
  const bool searches = seeds_.handle() >= 0;
  if (searches) items_.push_back({nullptr, seeds_.handle(), ZMQ_POLLIN, 0});
  if (network_) until = std::min(until, network_->add_to(items_, steady_now()));
  until = mail.sleep(until, collects_until);
  const auto left =
      std::clamp<gossip::duration>(until - std::min(steady_now(), until), {}, std::chrono::hours(1));
  engine.unlock();
  const int ready = zmq_poll(items_.data(), static_cast<int>(items_.size()), detail::timeout_ms(left));
  mail.wake_up();
  engine.lock();
  if (ready < 0 && zmq_errno() != EINTR) throw zmq::error_t();
  if (ready < 0 || !network_) return false;  // a timeout counts: the network may have asked for it
  const instant now = steady_now();
  if (searches && items_[1].revents != 0) seeds_.receive(now);
  return network_->on_poll(items_, now);
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/network.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/node/detail/system_calls.hpp>

#include "transport/system/addresses.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/sockets.hpp"

namespace hearsay::transport {
namespace {

// The pause between two dials of an endpoint to which there is another way. It doubles with each failure.
constexpr gossip::duration first_dial_pause = std::chrono::seconds(1);
constexpr gossip::duration longest_dial_pause = std::chrono::minutes(10);

bool in_process(const node_options& options) {
  const auto is = [](const std::string& endpoint) { return endpoint.starts_with("inproc:"); };
  return is(options.listen) || std::ranges::any_of(options.seeds, is);
}

}  // namespace

network::network(const node_options& options, const security* keys, transport_counters& counters,
                 reporter& log)
    : options_(options),
      keys_(keys),
      counters_(counters),
      log_(log),
      cluster_(wire::cluster_tag(options.cluster)),
      context_(make_context(options, in_process(options))),
      in_(*context_, parse_endpoint(options.listen, purpose::bind, reach_of(options)), options, keys, notes_),
      links_(*context_, options, keys, counters, log, replica_id::random().value) {}

void network::introduce(replica_id id, const std::string& endpoint, bool can_move) {
  if (id == own_.id && endpoint == own_.endpoint && can_move == own_.can_move) return;
  own_ = {id, endpoint, keys_ != nullptr ? keys_->salt() : 0, can_move};
  ++introductions_;
  links_.close(0);
  links_.set_greeting(own_.seal(cluster_));
}

bool network::receive(instant now, const receiver& take) {
  const auto accepted = [&] {
    return in_.receive(counters_, log_, now,
                       [&](const inbox::message& each) { on_accepted(each, now, take); });
  };
  const auto dialled = [&] {
    return links_.receive(
        now, [&](const auto& where, auto& far, auto frame) { on_dialled(where, far, frame, now, take); });
  };
  links_first_ = !links_first_;
  return links_first_ ? dialled() || accepted() : accepted() || dialled();
}

void network::on_accepted(inbox::message received, instant now, const receiver& take) {
  auto peer = received.invited ? std::nullopt : greeting::open(received.frame, cluster_, options_.gossip);
  tie_table::entry* const back =
      peer ? tie_connection(received, std::move(*peer), now) : ties_.find(received.routing_id);
  if (back != nullptr && back->refused) return;  // the engine would take it for a restart of the other node
  if (back != nullptr && is_one_way(*back)) received.how = gossip::arrival::one_way;
  take(received);
}

tie_table::entry* network::tie_connection(const inbox::message& received, greeting peer, instant now) {
  const auto& sender = received.sender;
  // Otherwise a node could have the frames for another one sent to itself.
  if (sender && (sender->id != peer.id || !peer.endpoint.ends_with(sender->endpoint_end))) return nullptr;
  on_events(now);  // the end of an earlier connection with this descriptor must not end this tie
  if (!in_.is_open(received.socket)) return nullptr;
  if (peer.id == own_.id) {
    send_back(received.routing_id, own_.seal(cluster_));  // tells the link that it has reached this very node
    return nullptr;
  }
  tie_table::entry fresh{
      {std::move(peer)}, received.routing_id, received.socket, sender ? sender->endpoint_end : ""};
  const std::string& endpoint = fresh.peer.endpoint;
  fresh.translated = is_translated(endpoint, received.from);
  // Behind two NATs, two nodes can have the same address. And every machine has the loopback addresses.
  const tie_table::entry* const rival = ties_.to(endpoint);
  const bool taken = endpoint == own_.endpoint || (rival != nullptr && rival->peer.id != fresh.peer.id) ||
                     endpoint.starts_with("tcp://127.") || endpoint.starts_with("tcp://[::1]");
  fresh.refused = taken && fresh.translated && fresh.peer.can_move;
  tie_table::entry& back = ties_.add(std::move(fresh));
  if (!back.refused) dial_too(back, now);
  return greet(back) ? &back : ties_.find(received.routing_id);
}

bool network::is_translated(const std::string& endpoint, const std::string& from) const {
  const std::string source = from.find(':') == std::string::npos ? from : '[' + from + ']';
  try {
    const parsed_endpoint where = parse_endpoint(endpoint, purpose::connect, reach_of(options_));
    return where.loopback ? !is_local_address(source) : where.host != source;
  } catch (const std::invalid_argument&) {
    return true;  // nobody can dial it
  }
}

void network::on_dialled(const parsed_endpoint& where, std::optional<tie>& far,
                         std::span<const std::byte> frame, instant now, const receiver& take) {
  const std::string key = where.key ? where.key->text() : "";
  const auto peer = greeting::open(frame, cluster_, options_.gossip);
  const greeting* const said = peer ? &*peer : far ? &far->peer : nullptr;
  inbox::message received{frame, where.address, {}, {}};
  received.how =
      said != nullptr && said->translated ? gossip::arrival::through_nat : gossip::arrival::dialled;
  // The handshake has proved that the peer has the dialled key. With the salt, that gives its id.
  if (said != nullptr && keys_ != nullptr) received.sender = keys_->sender(key, said->salt);
  if (said == nullptr || !said->endpoint.ends_with(key) ||
      (keys_ != nullptr && (!received.sender || received.sender->id != said->id))) {
    ++counters_.untrusted;
    return log_.write(
        "untrusted " + where.address,
        fmt::format("refused a frame from {}: it has not greeted as a trusted node of this cluster",
                    where.address),
        now);
  }
  ++counters_.frames_received;
  if (peer) {
    if (peer->endpoint != where.text || peer->id == own_.id) news_.reached[where.text] = peer->id;
    if (peer->id == own_.id) return links_.reject(std::string(where.text), now);
    news_.endpoint_taken |= peer->endpoint_taken && own_.can_move;
    far = tie{*peer};
  }
  take(received);
}

// Whether the link to an endpoint is up, and leads to the node that has announced this endpoint.
bool network::has_link(const std::string& endpoint) {
  const tie* const far = links_.tie_of(endpoint);
  return far != nullptr && far->peer.endpoint == endpoint;
}

bool network::is_one_way(tie& way) {
  const std::string& endpoint = way.peer.endpoint;
  if (!has_link(endpoint)) return way.translated || way.dials > (links_.active(endpoint) ? 1U : 0U);
  way.dials = 0;
  way.next_dial = {};
  return false;
}

void network::send(gossip::outgoing next, instant now) {
  const std::size_t most = options_.gossip.wire.frame_bytes;
  if (next.frame.size() > most) {
    ++counters_.dropped_oversized;
    return log_.write("oversized",
                      fmt::format("a frame of {} bytes is not sent: the limit gossip.wire.frame_bytes is {}",
                                  next.frame.size(), most),
                      now);
  }
  const std::string& endpoint = next.endpoint;
  if (has_link(endpoint)) return links_.send(endpoint, std::move(next.frame), now);
  if (const std::string* const alias = links_.alias_of(endpoint)) {
    const std::string dialled = *alias;
    links_.send(dialled, std::move(next.frame), now);
    if (tie* const way = links_.tie_of(dialled); way != nullptr && !links_.has_shortcut(dialled))
      dial_too(*way, now);
    return;
  }
  while (tie_table::entry* const back = ties_.to(endpoint)) {
    const std::string routing_id = back->routing_id;
    if (greet(*back)) send_back(routing_id, next.frame);
    // The tie is gone if its connection has just turned out to be closed.
    if (tie* const way = ties_.find(routing_id)) return dial_too(*way, now);
  }
  if (endpoint.starts_with(undialable)) {
    ++counters_.dropped_endpoint;
    return;
  }
  links_.send(endpoint, std::move(next.frame), now, next.answer);
}

// A peer learns from this connection that it can be dialled, and needs no special treatment. The attempts get
// rare, and those that are unlikely to succeed take an eighth of the pool at most. Otherwise a server with
// many clients behind NATs would push its good links out.
void network::dial_too(tie& way, instant now) {
  const std::string endpoint = way.peer.endpoint;
  if (way.next_dial > now || endpoint.starts_with(undialable) || links_.active(endpoint)) return;
  if (way.translated && 8 * links_.pending() >= options_.max_connections) return;
  way.next_dial = now + std::min(first_dial_pause * (1 << std::min(way.dials++, 10U)), longest_dial_pause);
  links_.open(endpoint, now);  // may evict the link that has `way`
}

// Makes sure that the peer knows who this node is now. Returns false if it does not; the tie may be gone
// then.
bool network::greet(tie_table::entry& back) {
  if (back.greeted == introductions_) return true;
  greeting own = own_;
  own.endpoint_taken = back.refused;
  own.translated = back.translated;
  if (!send_back(std::string(back.routing_id), own.seal(cluster_))) return false;
  back.greeted = introductions_;
  return true;
}

bool network::send_back(const std::string& routing_id, const bytes& frame) {
  const inbox::outcome result = in_.send(routing_id, frame);
  if (result == inbox::outcome::closed) untie(routing_id);
  if (result == inbox::outcome::full) ++counters_.dropped_full;
  if (result != inbox::outcome::sent) return false;
  ++counters_.frames_sent;
  counters_.bytes_sent += frame.size();
  return true;
}

void network::untie(const std::string& routing_id) {
  tie_table::entry* const back = ties_.find(routing_id);
  if (back == nullptr) return;
  // Other peers close their links whenever their pools are full.
  const bool needed = !back->refused && is_one_way(*back);
  const std::string endpoint = back->peer.endpoint;
  ties_.remove(routing_id);
  if (needed && ties_.to(endpoint) == nullptr) news_.lost.push_back(endpoint);
}

void network::on_events(instant now) {
  in_.on_events(counters_, log_, now);
  std::vector<int> closed = in_.take_closed();
  if (closed.empty()) return;
  std::ranges::sort(closed);
  const auto ended = [&](const tie_table::entry& each) {
    return std::ranges::binary_search(closed, each.socket);
  };
  for (const std::string& routing_id : ties_.select(ended)) untie(routing_id);
}

gossip::instant network::add_to(std::vector<zmq_pollitem_t>& items, instant now) {
  const instant until = in_.add_to(items, now);
  first_of_links_ = items.size();
  return std::min({until, links_.add_to(items, now), news_.lost.empty() ? instant::max() : now});
}

bool network::on_poll(const std::vector<zmq_pollitem_t>& items, instant now) {
  const bool events = in_.on_poll(items);
  if (events) on_events(now);
  in_.check(counters_, log_, now);
  links_.on_poll(items, now);
  return events || std::any_of(items.begin() + static_cast<std::ptrdiff_t>(first_of_links_), items.end(),
                               [](const auto& each) { return each.revents != 0; });
}

network::news network::take_news() {
  news all = std::exchange(news_, {});
  for (std::string& endpoint : links_.take_lost()) all.lost.push_back(std::move(endpoint));
  all.outcomes = links_.take_outcomes();
  all.refusing = links_.take_refusing();
  return all;
}

void network::close_untrusted() {
  in_.close_untrusted();
  links_.close_untrusted();
  const auto untrusted = [this](const tie_table::entry& each) {
    return !keys_->sender(each.key, each.peer.salt);
  };
  for (const std::string& routing_id : ties_.select(untrusted)) ties_.remove(routing_id);
}

void network::close_after_move() {
  links_.close(0);
  // Until a new link is up, `send` would choose these connections, and lose the news of the move in them.
  const auto dead = [](const tie_table::entry& each) { return has_lost_address(each.socket); };
  for (const std::string& routing_id : ties_.select(dead)) {
    in_.close(ties_.find(routing_id)->socket);  // the address may return, and the peer has to greet again
    untie(routing_id);
  }
}

void network::close(gossip::duration linger) {
  in_.set_linger(detail::timeout_ms(linger));
  links_.close(detail::timeout_ms(linger));
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/link_pool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include <hearsay/node/detail/fork.hpp>

#include "transport/gossip/peers/seed_names.hpp"

namespace hearsay::transport {
namespace {

constexpr int link_events = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_CLOSED |
                            ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
                            ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;
constexpr gossip::duration max_unused = std::chrono::minutes(10);  // idle nodes contact neighbours more often

}  // namespace

void link_pool::send(const std::string& endpoint, bytes frame, instant now, bool answer) {
  link* const to = find(endpoint, now);
  if (!to) return;
  to->used = now;
  if (to->stage == link::state::up) {
    push(*to, frame, now);
    return;
  }
  if (to->next_frame) ++counters_.dropped_waiting;
  to->next_frame = std::move(frame);
  if (to->stage == link::state::waiting && (answer || to->due <= now)) dial(*to, now);
}

void link_pool::open(const std::string& endpoint, instant now) {
  link* const to = find(endpoint, now);
  if (!to || to->stage != link::state::waiting) return;
  to->used = now;
  dial(*to, now);
}

void link_pool::reject(const std::string& endpoint, instant now) {
  const auto found = links_.find(endpoint);
  if (found != links_.end() && found->second.connection) fail(found->second, now);
}

tie* link_pool::tie_of(const std::string& endpoint) {
  const auto found = links_.find(endpoint);
  if (found == links_.end()) return nullptr;
  std::optional<monitored_socket>& connection = found->second.connection;
  return connection && connection->far ? &*connection->far : nullptr;
}

const std::string* link_pool::alias_of(const std::string& endpoint) const {
  for (const auto& [dialled, each] : links_) {
    const auto& connection = each.connection;
    if (connection && connection->far && connection->far->peer.endpoint == endpoint && dialled != endpoint)
      return &dialled;
  }
  return nullptr;
}

bool link_pool::active(const std::string& endpoint) const {
  const auto found = links_.find(endpoint);
  return found != links_.end() && found->second.connection;
}

std::size_t link_pool::pending() const {
  const auto dialling = [](const auto& each) { return each.second.stage == link::state::dialling; };
  return static_cast<std::size_t>(std::ranges::count_if(links_, dialling));
}

link_pool::link* link_pool::find(const std::string& endpoint, instant now) {
  if (const auto known = links_.find(endpoint); known != links_.end()) return &known->second;
  std::optional<parsed_endpoint> where;
  try {
    where = parse_endpoint(endpoint, purpose::connect, reach_of(options_));
    if (keys_ && !keys_->trusts(key_to_dial(*where->key)))
      throw std::invalid_argument(fmt::format("the key of {} is not trusted", endpoint));
  } catch (const std::invalid_argument& error) {
    ++counters_.dropped_endpoint;
    log_.write("endpoint " + endpoint, fmt::format("a peer is not dialled: {}", error.what()), now);
    return nullptr;
  }
  if (links_.size() >= options_.max_connections) {
    // Prefers not to close a connection that is still being dialled, which would waste the attempt.
    links_.erase(std::ranges::min_element(links_, {}, [](const auto& each) {
      return std::pair(each.second.stage == link::state::dialling, each.second.used);
    }));
    ++counters_.evicted;
  }
  return &links_.emplace(endpoint, link{.where = *where, .named_key = where->key, .due = now}).first->second;
}

// The key stands for the secret, which a peer behind a partition may have changed, as this node has.
const public_key& link_pool::key_to_dial(const public_key& named) const {
  return options_.secret.empty() || keys_->trusts(named) ? named : options_.key->id();
}

void link_pool::dial(link& to, instant now) {
  ++counters_.dials;
  to.since = now;
  try {
    zmq::socket_t socket = make_socket(context_, role::link, options_, to.where.ipv6);
    if (keys_) {
      to.where.key = key_to_dial(*to.named_key);  // the trusted keys can change between two attempts
      keys_->secure_link(socket, *to.where.key);
    }
    socket_monitor monitor(context_, socket, link_events, options_);
    // A peer that was unreachable may keep a link connecting most of the time, which must not slow each fork.
    const bool expected = to.where.scheme != parsed_endpoint::kind::inproc && to.failures == 0;
    auto noted = expected ? detail::note_socket(detail::unknown_socket) : nullptr;
    socket.connect(has_shortcut(to.where.text) ? "ipc://" + shortcut_.path : to.where.address);
    to.connection.emplace(monitored_socket{std::move(socket), std::move(monitor),
                                           detail::close_in_children(to.where.address), std::move(noted)});
  } catch (const zmq::error_t& error) {
    ++counters_.open_failures;
    log_.write("dial " + to.where.text, fmt::format("cannot dial {}: {}", to.where.text, error.what()), now);
    fail(to, now);
    return;
  }
  const int events = to.connection->file, data = to.connection->data_file;
  all_watched_ = activity_.add(events, events) && activity_.add(data, data) && all_watched_;
  to.connection->watched = std::shared_ptr<void>(this, [this, events, data](void*) {
    activity_.remove(events);
    activity_.remove(data);
  });
  expect_frames(to);  // the file reports nothing before a first attempt to read
  to.stage = link::state::dialling;
  // The monitor normally reports the outcome earlier. This time limit is for the case that it does not.
  to.due = now + options_.connect_timeout + options_.handshake_timeout + std::chrono::seconds(1);
  // An inproc connection has no handshake and causes no event.
  if (to.where.scheme == parsed_endpoint::kind::inproc) connected(to, now);
}

void link_pool::connected(link& to, instant now) {
  to.stage = link::state::up;
  to.since = now;
  to.full_since.reset();
  ++counters_.connects;
  outcomes_[to.where.text].clear();
  guard_.delivered(to.connection->descriptor, to.where.text, now);
  if (to.where.scheme == parsed_endpoint::kind::tcp && !greeting_.empty()) push(to, greeting_, now);
  if (const auto frame = std::exchange(to.next_frame, std::nullopt)) push(to, *frame, now);
}

void link_pool::push(link& to, const bytes& frame, instant now) {
  to.due = now + max_unused;
  expect_frames(to);  // sending can consume the signal of the file
  zmq::socket_t& socket = to.connection->socket;
  const auto sent = [&] { return socket.send(zmq::buffer(frame), zmq::send_flags::dontwait).has_value(); };
  // `send` notices changes of the connection only now and then. Asking for the events always does, so try
  // again.
  if (sent() || ((socket.get(zmq::sockopt::events) & ZMQ_POLLOUT) != 0 && sent())) {
    ++counters_.frames_sent;
    counters_.bytes_sent += frame.size();
    to.full_since.reset();
    return;
  }
  ++counters_.dropped_full;
  // A slow link can take longer for one frame, as long as the peer acknowledges its bytes.
  const std::uint64_t acknowledged = traffic_of(to.connection->descriptor).acknowledged;
  if (std::exchange(to.acknowledged, acknowledged) != acknowledged || !to.full_since) {
    to.full_since = now;
  } else if (now - *to.full_since >= options_.stall_timeout) {
    ++counters_.stalled;
    fail(to, now);
  }
}

// libzmq does not tell the error of the system, but how far the attempt has come says most of it.
std::string link_pool::failure_of(const link& to, instant now) const {
  if (!to.connection) return "this process cannot open a socket. Check its limit of open files";
  if (to.connection->descriptor >= 0) {
    return keys_ ? "it accepts the connection, but the handshake fails. Check that a node listens there, and "
                   "has "
                   "the same secret, or the key in the endpoint"
                 : "it accepts the connection, but the handshake fails. Check that a node listens there, and "
                   "has no key";
  }
  if (now - to.since >= options_.connect_timeout * 3 / 4)
    return "the connection times out. Check the address, and that firewalls and routers let its TCP port "
           "pass";
  return std::string(gossip::no_listener);
}

void link_pool::fail(link& to, instant now) {
  const bool was_up = to.stage == link::state::up;
  if (!was_up) outcomes_[to.where.text] = failure_of(to, now);
  ++(was_up ? counters_.disconnects : counters_.dial_failures);
  if (was_up && now - to.since >= options_.backoff_max) to.failures = 0;
  to.connection.reset();
  to.stage = link::state::waiting;
  gossip::duration pause = options_.backoff_min;
  for (unsigned i = 0; i < to.failures && pause < options_.backoff_max; ++i) pause *= 2;
  pause = std::min(pause, options_.backoff_max);
  to.due = now + pause * 3 / 4 + pause * static_cast<std::int64_t>(random_() % 1024) / 2048;
  ++to.failures;
}

void link_pool::expect_frames(link& from) {
  if (!std::exchange(from.connection->listed, true)) readable_.push_back(from.where.text);
}

// Leaves the first link with a frame at the front of the list. Ends the broken ones that have none left.
link_pool::link* link_pool::next_readable(instant now) {
  for (; !readable_.empty(); readable_.pop_front()) {
    const auto found = links_.find(readable_.front());
    if (found == links_.end() || !found->second.connection) continue;
    link& from = found->second;
    if ((from.connection->socket.get(zmq::sockopt::events) & ZMQ_POLLIN) != 0) return &from;
    from.connection->listed = false;
    if (!from.connection->broken) continue;
    lost_.push_back(from.where.text);
    if (const auto& far = from.connection->far; far && far->peer.endpoint != from.where.text)
      lost_.push_back(far->peer.endpoint);
    fail(from, now);
  }
  return nullptr;
}

bool link_pool::receive(instant now, const receiver& take) {
  link* const from = next_readable(now);
  if (!from) return false;
  readable_.push_back(std::move(readable_.front()));  // the links take turns
  readable_.pop_front();
  zmq::socket_t& socket = from->connection->socket;
  zmq::message_t part;
  std::size_t parts = 0;
  while ((parts == 0 || part.more()) && socket.recv(part, zmq::recv_flags::dontwait)) {
    ++parts;
    counters_.bytes_received += part.size();
  }
  guard_.delivered(from->connection->descriptor, from->where.text, now);
  if (parts == 1) {
    take(from->where, from->connection->far, {part.data<std::byte>(), part.size()});
  } else if (parts > 1) {
    ++counters_.multipart;
    log_.write("multipart " + from->where.text,
               fmt::format("dropped a message of {} parts from {}", parts, from->where.address), now);
  }
  return true;
}

link_pool::instant link_pool::add_to(std::vector<zmq_pollitem_t>& items, instant now) {
  const bool work_left = next_readable(now) != nullptr || !lost_.empty();
  first_item_ = items.size();
  for (const auto& [endpoint, each] : links_) {
    if (!each.connection) continue;
    if (all_watched_) {
      items.push_back({nullptr, activity_.get(), ZMQ_POLLIN, 0});
      break;
    }
    for (const int file : {each.connection->file, each.connection->data_file})
      items.push_back({nullptr, file, ZMQ_POLLIN, 0});
  }
  last_item_ = items.size();
  const instant until = guard_.add_to(items, now);
  return work_left ? now : until;
}

void link_pool::on_poll(const std::vector<zmq_pollitem_t>& items, instant now) {
  std::vector<int> ready;
  for (const zmq_pollitem_t& each : std::span(items).subspan(first_item_, last_item_ - first_item_)) {
    if (each.revents != 0) ready.push_back(each.fd);
  }
  if (all_watched_ && !ready.empty()) ready = activity_.busy();
  const auto is_ready = [&](int file) { return std::ranges::find(ready, file) != ready.end(); };
  for (auto at = links_.begin(); at != links_.end() && !ready.empty(); ++at) {
    link& each = at->second;
    if (each.connection && is_ready(each.connection->data_file)) expect_frames(each);
    while (each.connection && is_ready(each.connection->file)) {
      const auto event = each.connection->monitor.next();
      if (!event) break;
      on_event(each, *event, now);
    }
  }
  guard_.on_poll(items);
  if (const std::size_t greedy = guard_.check(now); greedy != 0) {
    counters_.greedy += greedy;
    log_.write("greedy link", "closed an outgoing connection: its peer sends messages without an end", now);
  }
  guard_.warn_if_uncounted(log_, now);
}

void link_pool::on_event(link& to, socket_monitor::event event, instant now) {
  monitored_socket& connection = *to.connection;
  if (event.what == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) {
    connected(to, now);
  } else if (event.what == ZMQ_EVENT_CONNECTED && !connected_to_itself(event.value)) {
    connection.descriptor = event.value;
    connection.noted = detail::note_socket(event.value);
    const std::uint64_t number = guard_.opened(event.value, {to.where.port, true});
    connection.guarded =
        std::shared_ptr<void>(this, [this, event, number](void*) { guard_.closed(event.value, number); });
  } else if (to.stage == link::state::up) {
    connection.broken = true;  // the last frames of a peer that stops may still wait
    expect_frames(to);
  } else {
    fail(to, now);
    if (event.what != ZMQ_EVENT_HANDSHAKE_FAILED_AUTH) return;
    refusing_ = to.where.text;
    outcomes_[refusing_] =
        "it refuses the key of this node. Check that it trusts this key, or has this secret";
  }
}

void link_pool::tick(instant now) {
  for (auto at = links_.begin(); at != links_.end();) {
    link& each = at->second;
    ++at;
    if (each.due > now) continue;
    if (each.stage == link::state::dialling) {
      fail(each, now);
    } else if (each.next_frame) {
      dial(each, now);
    } else {
      links_.erase(std::prev(at));  // it was unused for long, or its pause is over and no frame waits
    }
  }
}

link_pool::instant link_pool::next_tick() const {
  instant next = instant::max();
  for (const auto& [endpoint, each] : links_) next = std::min(next, each.due);
  return next;
}

void link_pool::close_untrusted() {
  std::erase_if(links_, [&](const auto& each) { return !keys_->trusts(*each.second.where.key); });
}

void link_pool::close(int linger) {
  for (auto& [endpoint, each] : links_) {
    if (each.connection) each.connection->socket.set(zmq::sockopt::linger, linger);
  }
  links_.clear();
  readable_.clear();
}

}  // namespace hearsay::transport

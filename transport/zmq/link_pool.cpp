// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/link_pool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include <hearsay/node/detail/fork.hpp>

namespace hearsay::transport {
namespace {

constexpr int link_events = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_CLOSED |
                            ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
                            ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;
constexpr gossip::duration max_unused = std::chrono::minutes(10);  // idle nodes contact neighbours more often

}  // namespace

void link_pool::send(const std::string& endpoint, bytes frame, instant now, bool answer) {
  if (frame.size() > options_.gossip.wire.frame_bytes) {
    ++counters_.dropped_oversized;
    log_.write("oversized",
               fmt::format("a frame of {} bytes is not sent: the limit gossip.wire.frame_bytes is {}",
                           frame.size(), options_.gossip.wire.frame_bytes),
               now);
    return;
  }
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

link_pool::link* link_pool::find(const std::string& endpoint, instant now) {
  if (const auto known = links_.find(endpoint); known != links_.end()) return &known->second;
  std::optional<parsed_endpoint> where;
  try {
    where = parse_endpoint(endpoint, purpose::connect, reach_of(options_));
    if (keys_ && !keys_->trusts(*where->key))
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
  return &links_.emplace(endpoint, link{.where = std::move(*where), .due = now}).first->second;
}

void link_pool::dial(link& to, instant now) {
  ++counters_.dials;
  try {
    zmq::socket_t socket = make_socket(context_, role::link, options_, to.where.ipv6);
    if (keys_) keys_->secure_link(socket, *to.where.key);
    socket_monitor monitor(context_, socket, link_events, options_);
    // A peer that was unreachable may keep a link connecting most of the time, which must not slow each fork.
    const bool expected = to.where.scheme != parsed_endpoint::kind::inproc && to.failures == 0;
    auto noted = expected ? detail::note_socket(detail::unknown_socket) : nullptr;
    socket.connect(to.where.address);
    to.connection.emplace(monitored_socket{std::move(socket), std::move(monitor),
                                           detail::close_in_children(to.where.address), std::move(noted)});
  } catch (const zmq::error_t& error) {
    ++counters_.open_failures;
    log_.write("dial " + to.where.text, fmt::format("cannot dial {}: {}", to.where.text, error.what()), now);
    fail(to, now);
    return;
  }
  if (const int file = to.connection->file; activity_.add(file, file)) {
    to.connection->watched = std::shared_ptr<void>(this, [this, file](void*) { activity_.remove(file); });
  } else {
    all_watched_ = false;
  }
  to.stage = link::state::dialling;
  // The monitor normally reports the outcome earlier. This time limit is for the case that it does not.
  to.due = now + options_.connect_timeout + options_.handshake_timeout + std::chrono::seconds(1);
  // An inproc connection has no handshake and causes no event.
  if (to.where.scheme == parsed_endpoint::kind::inproc) connected(to, now);
}

void link_pool::connected(link& to, instant now) {
  to.stage = link::state::up;
  to.up_since = now;
  to.full_since.reset();
  ++counters_.connects;
  if (const auto frame = std::exchange(to.next_frame, std::nullopt)) push(to, *frame, now);
}

void link_pool::push(link& to, const bytes& frame, instant now) {
  to.due = now + max_unused;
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
  if (!to.full_since) {
    to.full_since = now;
  } else if (now - *to.full_since >= options_.stall_timeout) {
    ++counters_.stalled;
    fail(to, now);
  }
}

void link_pool::fail(link& to, instant now) {
  const bool was_up = to.stage == link::state::up;
  ++(was_up ? counters_.disconnects : counters_.dial_failures);
  if (was_up && now - to.up_since >= options_.backoff_max) to.failures = 0;
  to.connection.reset();
  to.stage = link::state::waiting;
  gossip::duration pause = options_.backoff_min;
  for (unsigned i = 0; i < to.failures && pause < options_.backoff_max; ++i) pause *= 2;
  pause = std::min(pause, options_.backoff_max);
  to.due = now + pause * 3 / 4 + pause * static_cast<std::int64_t>(random_() % 1024) / 2048;
  ++to.failures;
}

void link_pool::add_to(std::vector<zmq_pollitem_t>& items) {
  first_item_ = items.size();
  if (std::ranges::none_of(links_, [](const auto& each) { return each.second.connection.has_value(); }))
    return;
  if (all_watched_) return items.push_back({nullptr, activity_.get(), ZMQ_POLLIN, 0});
  for (const auto& [endpoint, each] : links_) {
    if (each.connection) items.push_back({nullptr, each.connection->file, ZMQ_POLLIN, 0});
  }
}

void link_pool::on_poll(const std::vector<zmq_pollitem_t>& items, instant now) {
  std::vector<int> ready;
  for (const zmq_pollitem_t& each : std::span(items).subspan(first_item_)) {
    if (each.revents != 0) ready.push_back(each.fd);
  }
  if (ready.empty()) return;
  if (all_watched_) ready = activity_.busy();
  for (auto& [endpoint, each] : links_) {
    if (!each.connection || std::ranges::find(ready, each.connection->file) == ready.end()) continue;
    while (each.connection) {
      const auto event = each.connection->monitor.next();
      if (!event) break;
      if (event->what == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) {
        connected(each, now);
      } else if (event->what == ZMQ_EVENT_CONNECTED && !connected_to_itself(event->value)) {
        each.connection->noted = detail::note_socket(event->value);
      } else {
        if (each.stage == link::state::up) lost_.push_back(endpoint);
        if (event->what == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH) refusing_ = endpoint;
        fail(each, now);
      }
    }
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

void link_pool::close(gossip::duration linger) {
  const auto most = std::chrono::ceil<std::chrono::milliseconds>(std::max(linger, gossip::duration{0}));
  for (auto& [endpoint, each] : links_) {
    if (each.connection) each.connection->socket.set(zmq::sockopt::linger, static_cast<int>(most.count()));
  }
  links_.clear();
}

}  // namespace hearsay::transport

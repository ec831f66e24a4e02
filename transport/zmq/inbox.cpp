// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/inbox.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <new>
#include <stdexcept>

#include <hearsay/node/detail/fork.hpp>

#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

constexpr int inbox_events = ZMQ_EVENT_LISTENING | ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_DISCONNECTED |
                             ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL |
                             ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;

/// What libzmq knows of the connection of a message; empty if that is nothing.
std::string property_of(zmq::message_t& part, const char* name) {
  const char* const value = zmq_msg_gets(part.handle(), name);
  return value ? value : "";
}

std::string address_of(zmq::message_t& part) {
  const std::string address = property_of(part, "Peer-Address");
  if (address.empty()) return "this process";   // inproc has no addresses
  constexpr std::string_view ipv4 = "::ffff:";  // as a socket for both families shows it
  return address.starts_with(ipv4) ? address.substr(ipv4.size()) : address;
}

}  // namespace

inbox::inbox(zmq::context_t& context, const parsed_endpoint& where, const node_options& options,
             const security* keys, fork_notes& notes)
    : keys_(keys),
      one_key_(!options.secret.empty()),
      socket_(make_socket(context, role::inbox, options, where.ipv6)),
      guard_(options, std::min(options.max_incoming, open_file_limit() / 2)),
      noted_(notes.descriptors) {
  const bool is_ipc = where.scheme == parsed_endpoint::kind::ipc;
  // libzmq would take the path from a process that still listens there.
  if (is_ipc && ipc_in_use(where.rest())) {
    throw std::runtime_error(fmt::format("cannot listen on {}: another process listens there", where.text));
  }
  if (keys_) {
    doorman_.emplace(context, *keys_);
    keys_->secure_inbox(socket_);
  }
  monitor_.emplace(context, socket_, inbox_events, options);
  if (where.scheme != parsed_endpoint::kind::inproc)
    noted_[detail::unknown_socket] = detail::note_socket(detail::unknown_socket);
  try {
    notes.endpoint = detail::close_in_children([&] {
      socket_.bind(where.address);
      return endpoint_ = socket_.get(zmq::sockopt::last_endpoint);
    });
  } catch (const zmq::error_t& error) {
    throw detail::worded<std::runtime_error>(
        fmt::format("cannot listen on {}: {}. Choose another endpoint with ", where.text, error.what()) +
        phrase::option("listen"));
  }
  if (where.scheme == parsed_endpoint::kind::tcp)
    port_ = static_cast<std::uint16_t>(std::stoul(endpoint_.substr(endpoint_.rfind(':') + 1)));
  if (is_ipc) {
    file_.~ipc_file();
    new (&file_) ipc_file(where.rest());
  }
}

inbox::~inbox() {
  // Unbinding frees an inproc name. It would also discard the frames that wait in tcp connections, and a port
  // becomes free only when the context has ended.
  if (port_ == 0) zmq_unbind(socket_.handle(), endpoint_.c_str());
}

bool inbox::listen_beside(const std::string& path) {
  may_have_messages_ = true;  // these calls can consume the signal of the file
  if (!beside_.empty()) zmq_unbind(socket_.handle(), beside_.c_str());
  beside_ = "ipc://" + path;
  noted_[detail::unknown_socket] = detail::note_socket(detail::unknown_socket);
  if (zmq_bind(socket_.handle(), beside_.c_str()) == 0) return true;
  noted_.erase(detail::unknown_socket);
  return false;
}

bool inbox::receive(transport_counters& counters, reporter& log, gossip::instant now,
                    const std::function<void(const message&)>& take) {
  zmq::message_t part;
  may_have_messages_ = may_have_messages_ && socket_.recv(part, zmq::recv_flags::dontwait);
  if (!may_have_messages_) return false;
  const std::string routing_id = part.to_string();  // the first part
  std::string user_id;
  int connection = -1;
  std::size_t payloads = 0;
  while (part.more()) {
    if (!socket_.recv(part, zmq::recv_flags::dontwait)) break;  // cannot happen: messages arrive whole
    if (++payloads == 1) {
      connection = zmq_msg_get(part.handle(), ZMQ_SRCFD);
      user_id = keys_ ? property_of(part, "User-Id") : std::to_string(connection);
      // One budget for each key would be one for the whole cluster if all nodes have the same.
      guard_.delivered(
          connection,
          one_key_ ? fmt::format("{} {}", user_id, security::salt_in(routing_id).value_or(0)) : user_id, now);
    }
    counters.bytes_received += part.size();
    if (payloads == 1 && !part.more()) {
      message received{
          {part.data<std::byte>(), part.size()}, address_of(part), {}, {}, routing_id, connection};
      if (keys_) {
        received.sender = keys_->sender(routing_id, user_id);
        if (!received.sender) received.invited = keys_->invited(user_id);
      }
      if (keys_ && !received.sender && !received.invited) {
        ++counters.untrusted;
        log.write("untrusted " + received.from,
                  fmt::format("refused a frame from {}: its key is not trusted", received.from), now);
        return true;
      }
      ++counters.frames_received;
      take(received);
      return true;
    }
  }
  ++counters.multipart;
  const std::string from = address_of(part);
  log.write("multipart " + from, fmt::format("dropped a message of {} parts from {}", payloads, from), now);
  return true;
}

inbox::outcome inbox::send(const std::string& routing_id, const bytes& frame) {
  may_have_messages_ = true;  // sending can consume the signal of the file
  const auto addressed = [&] {
    return zmq_send(socket_.handle(), routing_id.data(), routing_id.size(), ZMQ_SNDMORE | ZMQ_DONTWAIT) >= 0;
  };
  if (!addressed()) {
    if (zmq_errno() == EHOSTUNREACH) return outcome::closed;
    // `send` notices only now and then that a queue has room again. Asking for the events always does.
    if ((socket_.get(zmq::sockopt::events) & ZMQ_POLLOUT) == 0 || !addressed()) return outcome::full;
  }
  socket_.send(zmq::buffer(frame), zmq::send_flags::dontwait);  // the rest of a message always has room
  return outcome::sent;
}

gossip::instant inbox::add_to(std::vector<zmq_pollitem_t>& items, gossip::instant now) {
  first_item_ = items.size();
  for (const int file : {file_number_, monitor_->file(), doorman_ ? doorman_->file() : monitor_->file()})
    items.push_back({nullptr, file, ZMQ_POLLIN, 0});
  const gossip::instant until = guard_.add_to(items, now);
  may_have_messages_ = may_have_messages_ && (socket_.get(zmq::sockopt::events) & ZMQ_POLLIN) != 0;
  return may_have_messages_ || may_have_events_ ? now : until;
}

bool inbox::on_poll(const std::vector<zmq_pollitem_t>& items) {
  guard_.on_poll(items);
  may_have_messages_ |= items[first_item_].revents != 0;
  return may_have_events_ |= items[first_item_ + 1].revents != 0 || items[first_item_ + 2].revents != 0;
}

void inbox::on_events(transport_counters& counters, reporter& log, gossip::instant now) {
  may_have_events_ = false;
  if (const std::size_t refused = doorman_ ? doorman_->answer() : 0; refused != 0) {
    counters.untrusted += refused;
    log.write("untrusted", "refused a connection: its key is not trusted", now);
  }
  while (const auto event = monitor_->next()) {
    switch (event->what) {
      case ZMQ_EVENT_LISTENING:
        noted_[event->value] = detail::note_socket(event->value);
        noted_.erase(detail::unknown_socket);
        break;
      case ZMQ_EVENT_ACCEPTED:
        noted_[event->value] = detail::note_socket(event->value);
        ++counters.accepted;
        guard_.opened(event->value, {port_});
        break;
      case ZMQ_EVENT_DISCONNECTED:
        noted_.erase(event->value);
        ++counters.closed;
        guard_.closed(event->value);
        closed_.push_back(event->value);
        break;
      default:
        ++counters.handshakes_failed;
        log.write("handshake",
                  "closed an incoming connection without a ZeroMQ handshake: its peer has given up, has "
                  "another secret or no key, or is no node",
                  now);
    }
  }
}

void inbox::check(transport_counters& counters, reporter& log, gossip::instant now) {
  if (const std::size_t greedy = guard_.check(now); greedy != 0) {
    counters.greedy += greedy;
    log.write("greedy",
              "closed an incoming connection: its peer opens too many, or sends messages without an end",
              now);
  }
  guard_.warn_if_uncounted(log, now);
}

void inbox::close_untrusted() {
  guard_.keep([&](const std::string& owner) { return keys_->admits(owner.substr(0, owner.find(' '))); });
}

}  // namespace hearsay::transport

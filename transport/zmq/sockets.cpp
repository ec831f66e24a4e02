// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/sockets.hpp"

#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <cstring>
#include <map>
#include <mutex>
#include <stdexcept>
#include <tuple>

#include <hearsay/node/detail/fork.hpp>
#include <hearsay/node/detail/object_mutex.hpp>
#include <hearsay/node/detail/system_calls.hpp>

#include "transport/system/system.hpp"
#include "transport/zmq/endpoint.hpp"

namespace hearsay::transport {
namespace {

std::shared_ptr<zmq::context_t> make(int sockets) {
  auto made = std::make_shared<zmq::context_t>();
  made->set(zmq::ctxopt::io_threads, 1);
  made->set(zmq::ctxopt::max_sockets, sockets);  // the default is 1023
  made->set(zmq::ctxopt::blocky, 0);             // unsent messages must not keep the process from ending
  return made;
}

/// The contexts that the nodes of all modules of a program share. They are never destroyed.
struct shared_contexts {
  static shared_contexts& get() {
    std::atomic<void*>& place = detail::this_process().contexts;
    if (place == nullptr) {
      auto fresh = std::make_unique<shared_contexts>();
      if (void* none = nullptr; place.compare_exchange_strong(none, fresh.get())) return *fresh.release();
    }
    return *static_cast<shared_contexts*>(place.load());
  }

  detail::object_mutex mutex;
  std::map<unsigned, std::weak_ptr<zmq::context_t>> by_process;  // a child process needs its own
};

}  // namespace

void check_library() {
  const auto version = zmq::version();
  if (version < std::tuple(4, 3, 3)) {
    throw std::runtime_error(
        fmt::format("libzmq {}.{}.{} is too old: install 4.3.3 or later, since bytes from unauthenticated "
                    "peers can crash older versions",
                    std::get<0>(version), std::get<1>(version), std::get<2>(version)));
  }
}

std::shared_ptr<zmq::context_t> make_context(const node_options& options, bool shared) {
  // libzmq aborts the process if it gets no descriptor while it starts its threads or binds a socket. That
  // takes 11 of them on Linux, and 17 where each socket has a pair.
  require_free_files(20);
  // One I/O thread handles gigabits per second; the node's thread is the bottleneck. Each link has three
  // sockets: the DEALER and both ends of its monitor. The inbox has three, too. libzmq frees a closed socket
  // later on another thread, and much later on a busy machine. So the limit leaves room for links that are
  // not freed yet.
  constexpr std::size_t closing = 2048;
  if (!shared) return make(static_cast<int>(3 * (options.max_connections + closing + 1)));
  shared_contexts& all = shared_contexts::get();
  const std::lock_guard lock(all.mutex);
  auto& known = all.by_process[detail::this_process().forks];
  auto context = known.lock();
  if (!context) known = context = make(65'535);
  return context;
}

zmq::socket_t make_socket(zmq::context_t& context, role role, const node_options& options, bool ipv6) {
  using namespace zmq::sockopt;
  const bool in_process = role == role::monitor;
  zmq::socket_t s(context, in_process            ? zmq::socket_type::pair
                           : role == role::inbox ? zmq::socket_type::router
                                                 : zmq::socket_type::dealer);
  s.set(zmq::sockopt::linger, 0);  // closing drops unsent messages; the default waits for ever
  s.set(sndtimeo, 0);              // no call ever waits
  s.set(rcvtimeo, 0);              // likewise
  // The most messages that may wait; the default is 1000 per connection. 0 means no limit. A monitor has to
  // accept every event, since libzmq's own thread would wait otherwise.
  s.set(sndhwm, in_process ? 1 : options.send_queue);
  s.set(rcvhwm, in_process ? 0 : options.receive_queue);
  if (in_process) return s;  // the options below do not apply to inproc

  const std::size_t added = options.key ? 33 : 0;  // by encryption, to each message
  s.set(maxmsgsize, static_cast<std::int64_t>(options.gossip.wire.frame_bytes + added));  // default: no limit
  s.set(sndbuf, options.socket_buffer);  // small, since frames in the system's buffer get stale
  s.set(rcvbuf, options.socket_buffer);
  s.set(handshake_ivl, detail::timeout_ms(options.handshake_timeout));  // default: 30 s for a silent peer
  s.set(backlog, 1024);             // a whole cluster may reconnect at once
  s.set(zmq::sockopt::ipv6, ipv6);  // for IPv6 endpoints only: otherwise 127.0.0.1 reads ::ffff:127.0.0.1
  s.set(tcp_keepalive, 1);          // finds connections whose peer vanished silently
  s.set(tcp_keepalive_idle, 120);   // seconds of silence before the first probe, which costs 0.1 kB per link
  s.set(tcp_keepalive_intvl, 10);   // seconds between probes
  s.set(tcp_keepalive_cnt, 3);      // unanswered probes that end a connection
  s.set(tcp_maxrt, detail::timeout_ms(options.stall_timeout));  // ends connections without acknowledgements
  s.set(heartbeat_ivl, 0);  // the engine checks liveness; ZMTP heartbeats can abort the process (libzmq#3937)
  s.set(heartbeat_timeout, 0);        // likewise
  s.set(heartbeat_ttl, 0);            // likewise
  s.set(affinity, std::uint64_t{0});  // there is one I/O thread
  s.set(tos, 0);                      // no special treatment
  s.set(conflate, 0);                 // would keep only the last message
  s.set(curve_server, 0);             // no encryption, so endpoints are local unless the user allows others
  s.set(plain_server, 0);             // a password in plain text protects nothing
  // ZAP domain, SOCKS proxy and device are empty by default, and libzmq has no call that empties them again.

  if (role == role::inbox) {
    s.set(router_handover, 0);   // a peer cannot take over a connection by using its routing id
    s.set(router_mandatory, 1);  // reports a full queue or a closed connection; the default drops silently
    // With a domain, libzmq refuses ZMTP 1 and 2, for which it takes HTTP and most noise. It would abort the
    // process if such bytes arrived while the socket closes. Without a `doorman`, it checks nothing else.
    s.set(zap_domain, "hearsay");
    return s;
  }
  s.set(probe_router, 0);  // no empty message on connecting
  // The pool sends only after the handshake, and replaces the socket when its connection ends. It reconnects
  // with jitter and a longest pause, also after refusals. So libzmq never gets to reconnect. If that were
  // turned off, or `immediate` on, libzmq would discard the unread frames of a connection that has ended.
  s.set(immediate, 0);
  s.set(reconnect_ivl, detail::timeout_ms(std::chrono::hours(100)));
  s.set(reconnect_ivl_max, 0);
  s.set(connect_timeout,
        detail::timeout_ms(options.connect_timeout));  // default: two minutes, from the system
  return s;
}

std::string internal_endpoint() {
  return fmt::format("inproc://{}{}", reserved_name, ++detail::this_process().endpoints);
}

socket_monitor::socket_monitor(zmq::context_t& context, zmq::socket_t& watched, int events,
                               const node_options& options)
    : watched_(watched.handle()), socket_(make_socket(context, role::monitor, options)) {
  const std::string endpoint = internal_endpoint();
  if (zmq_socket_monitor(watched_, endpoint.c_str(), events) != 0) throw zmq::error_t();
  // Connects before any event can occur, because an event without a receiver would block libzmq's thread.
  try {
    socket_.connect(endpoint);
    next();  // finds nothing, so that the first event makes the file readable
  } catch (...) {
    zmq_socket_monitor(watched_, nullptr, 0);
    throw;
  }
}

socket_monitor::~socket_monitor() {
  // Stops the events before the receiving socket closes, for the same reason.
  if (watched_) zmq_socket_monitor(watched_, nullptr, 0);
}

std::optional<socket_monitor::event> socket_monitor::next() {
  zmq::message_t part;
  if (!socket_.recv(part, zmq::recv_flags::dontwait)) return std::nullopt;
  event happened;
  if (part.size() >= sizeof happened.what + sizeof happened.value) {
    std::memcpy(&happened.what, part.data(), sizeof happened.what);
    std::memcpy(&happened.value, part.data<char>() + sizeof happened.what, sizeof happened.value);
  }
  while (part.more() && socket_.recv(part, zmq::recv_flags::dontwait)) {
  }
  return happened;
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/connection_guard.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

namespace hearsay::transport {
namespace {

// Connections with unread bytes are measured at each check. Some never have any at that moment, because
// libzmq reads fast. So all are measured from time to time.
constexpr gossip::duration check_every = std::chrono::milliseconds(5);
constexpr gossip::duration longest_trust = std::chrono::milliseconds(15);  // without a check, after a message
constexpr gossip::duration measure_all_every = std::chrono::milliseconds(250);

// In a CURVE handshake, a ROUTER sends a greeting and a WELCOME of this size in total, and then a READY.
// Until then it has received less than `longest_handshake`.
constexpr std::uint64_t sent_before_ready = 234;
constexpr std::uint64_t longest_handshake = 4096;

// What an honest node can have on its way: a full queue, one more message, and the buffer of the system.
std::uint64_t most_bytes(const node_options& options) {
  const auto queue = static_cast<std::uint64_t>(options.receive_queue) + 1;
  return queue * options.gossip.wire.frame_bytes + 2 * static_cast<std::uint64_t>(options.socket_buffer);
}

}  // namespace

connection_guard::connection_guard(const node_options& options, std::size_t most_connections)
    : encrypted_(options.key.has_value()),
      most_connections_(most_connections),
      most_bytes_(most_bytes(options)) {}

std::uint64_t connection_guard::opened(int socket, server_port port) {
  const auto same = duplicate(socket);
  std::string ends = ends_of(same.get(), port);
  ++opened_;
  if (ends.empty()) return opened_;  // closed already, or not a tcp connection
  activity_.add(same.get(), socket);
  connections_.insert_or_assign(socket, connection{.port = port, .ends = std::move(ends), .number = opened_});
  return opened_;
}

void connection_guard::closed(int socket, std::uint64_t number) {
  const auto found = connections_.find(socket);
  if (found != connections_.end() && (number == 0 || found->second.number == number))
    connections_.erase(found);
}

gossip::instant connection_guard::add_to(std::vector<zmq_pollitem_t>& items, instant now) {
  item_.reset();
  if (connections_.empty()) return instant::max();
  // While many messages arrive, the node wakes for each of them anyway. Their bytes would wake it a second
  // time.
  if (now < trusts_until_) return trusts_until_;
  // Only a check that was put off is a reason to wake up. Otherwise each check would cause the next one.
  if (put_off_) return next_;
  // Without a descriptor, nothing would wake the node for a message that never ends.
  if (activity_.get() < 0) return std::max(measure_all_, next_);
  // Readable while a connection has bytes that libzmq has not read yet.
  item_ = items.size();
  items.push_back({nullptr, activity_.get(), ZMQ_POLLIN, 0});
  return instant::max();
}

void connection_guard::delivered(int socket, const std::string& owner, instant now) {
  const auto found = connections_.find(socket);
  if (found == connections_.end()) return;
  found->second.delivered = true;
  put_off_ = false;  // any other bytes wake the node again
  // After a single message, the end of the trust would be one more reason to wake up.
  if (std::exchange(delivered_at_, now) > now - longest_trust && !suspicious_)
    trusts_until_ = now + longest_trust;
  if (found->second.owner != owner) found->second.owner = owner;
}

void connection_guard::on_poll(const std::vector<zmq_pollitem_t>& items) {
  put_off_ |= item_ && items[*item_].revents != 0;
}

std::size_t connection_guard::check(instant now) {
  if (now < next_) return 0;
  put_off_ = false;
  // Both guards of a node get the same time. Otherwise each would wake the node too early for the other.
  next_ = (now / check_every + 1) * check_every;
  const bool all = now >= measure_all_;
  if (all) measure_all_ = now + measure_all_every;
  for (auto& [socket, each] : connections_) {
    if (all || !each.ready) measure(socket, each);
  }
  for (const int socket : activity_.busy()) {
    if (const auto found = connections_.find(socket); found != connections_.end())
      measure(socket, found->second);
  }
  const std::size_t before = connections_.size();
  close_if([](const connection& each) { return !each.ready && each.bytes > longest_handshake; });
  const cost_function bytes = [](const connection& each) { return each.bytes - each.before; };
  const auto [owner, sum] = worst(bytes);
  if (sum > most_bytes_) close_oldest(owner, bytes, sum - most_bytes_);
  if ((suspicious_ = sum > most_bytes_ / 16)) trusts_until_ = {};
  const cost_function each_counts = [](const connection&) { return 1; };
  if (connections_.size() > most_connections_)
    close_oldest(worst(each_counts).first, each_counts, connections_.size() - most_connections_);
  return before - connections_.size();
}

void connection_guard::warn_if_uncounted(reporter& log, instant now) {
  if (!uncounted_ || std::exchange(warned_, true)) return;
  log.write("uncounted",
            "this system does not count the bytes of a connection, so a peer can fill the memory with a "
            "message without an end. Connect this node only with peers that you trust",
            now);
}

void connection_guard::measure(int socket, connection& each) {
  const traffic total = traffic_of(socket);
  uncounted_ = uncounted_ || !total.counted;
  each.bytes = std::max(each.bytes, total.received);  // libzmq may have closed the socket meanwhile
  if (std::exchange(each.delivered, false)) each.before = each.bytes;
  each.ready = each.port.remote ? !each.owner.empty() : !encrypted_ || total.acknowledged > sent_before_ready;
}

std::pair<std::string, std::uint64_t> connection_guard::worst(const cost_function& cost) const {
  std::map<std::string_view, std::uint64_t> sums;
  for (const auto& [socket, each] : connections_) {
    if (const std::uint64_t some = cost(each); some != 0) sums[each.owner] += some;
  }
  const auto found = std::ranges::max_element(sums, {}, [](const auto& each) { return each.second; });
  if (found == sums.end()) return {};
  return {std::string(found->first), found->second};
}

void connection_guard::close_oldest(const std::string& owner, const cost_function& cost,
                                    std::uint64_t excess) {
  std::map<std::uint64_t, int> sockets;  // by the age of the connection
  for (const auto& [socket, each] : connections_) {
    if (each.owner == owner && cost(each) != 0) sockets.emplace(each.number, socket);
  }
  for (const auto& [number, socket] : sockets) {
    const std::uint64_t saved = cost(connections_.at(socket));
    close(socket);
    if (saved >= excess) return;
    excess -= saved;
  }
}

void connection_guard::close(int socket) {
  if (const auto found = connections_.extract(socket))
    shut_down(socket, found.mapped().port, found.mapped().ends);
}

void connection_guard::keep(const std::function<bool(const std::string& owner)>& matches) {
  close_if([&](const connection& each) { return each.owner.empty() || !matches(each.owner); });
}

void connection_guard::close_if(const std::function<bool(const connection&)>& holds) {
  std::erase_if(connections_, [&](const auto& each) {
    if (!holds(each.second)) return false;
    shut_down(each.first, each.second.port, each.second.ends);
    return true;
  });
}

}  // namespace hearsay::transport

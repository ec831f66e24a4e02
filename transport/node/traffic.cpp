// SPDX-License-Identifier: BSL-1.0
//
// The part of a node's thread that moves frames between the engine and the network.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <exception>
#include <utility>

#include <hearsay/gossip/detail/object/listeners.hpp>

#include "transport/node/runner.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr std::size_t frames_per_turn = 256;
constexpr gossip::duration receive_per_turn = std::chrono::milliseconds(10);
constexpr std::uint64_t much_payload = 4096;  // bytes in one turn, which show that a peer writes much

}  // namespace

void runner::go_offline(gossip::duration linger) {
  if (network_) network_->close(linger);
  network_.reset();
  seeds_.set_online(false);
}

// Keeps the seeds and the endpoint of this node current.
bool runner::follow_network(instant now) {
  seeds_.tick(engine_, now);
  if (!network_) return false;
  const bool new_network = address_.tick(now);
  const bool moves = address_.endpoint() != endpoint();
  if (moves) {
    endpoint_ = &*endpoints_.insert(address_.endpoint()).first;
    out_->log().write("this node announces the endpoint " + endpoint());
    engine_.set_endpoint(endpoint(), now);
  } else if (new_network) {
    engine_.reconnect(now);
  }
  // The system would find out only after `stall_timeout` that the connections are dead.
  if (new_network) network_->close_links();
  if (new_network || moves) seeds_.restart();
  network_->introduce(self().id(), endpoint(), address_.can_move());
  return moves;
}

void runner::take_news(instant now) {
  if (!network_) return;
  const network::news news = network_->take_news();
  for (const auto& [endpoint, who] : news.reached) engine_.reached(endpoint, who, now);
  for (const std::string& endpoint : news.lost) engine_.lost(endpoint, now);
  for (const auto& [endpoint, why] : news.outcomes) engine_.unreachable(endpoint, why);
  if (!news.refusing.empty() && next_refusal_ <= now) {
    next_refusal_ = now + std::chrono::minutes(1);
    out_->publish({gossip::event_kind::key_refused, {}, {}, news.refusing + " refuses the key of this node"},
                  now);
  }
  if (news.endpoint_taken && address_.can_move()) {
    address_.hide();
    follow_network(now);
  }
}

bool runner::receive() {
  const instant start = steady_now();
  instant now = start;
  std::size_t received = 0;
  const std::uint64_t partial = engine_.stats().partial_answers, payload = engine_.stats().payload_in;
  while (network_ && received < frames_per_turn && now - start < receive_per_turn &&
         network_->receive(now, [&](const inbox::message& each) { on_frame(each, now); })) {
    ++received;
    send(now);
    now = steady_now();
  }
  if (engine_.stats().payload_in - payload >= much_payload) pacer_.merged(now - start, now);
  pacer_.sent(engine_.own_sent(), now);
  if (engine_.stats().partial_answers != partial) pacer_.left_backlog(now);
  return received > 0;
}

void runner::on_frame(const inbox::message& received, instant now) {
  const auto& [frame, from, sender, invited, routing_id, socket, how] = received;
  reporter& log = out_->log();
  if (invited) {
    if (admission_ && admission_->enrol(frame, *invited, now)) return apply_keys(now);  // it works only once
    ++counters_.untrusted;
    return log.write("invited " + from,
                     fmt::format("refused a frame from {}: an invited node can only register its key", from),
                     now);
  }
  wire::fault fault = wire::fault::none;
  try {
    fault = engine_.receive(frame, now, sender, how);
  } catch (...) {
    // For example, memory ran out. The objects may now be ahead of the version vector, but never behind it,
    // and the batch will be received again.
    ++counters_.failed;
    log.write("failed",
              fmt::format("a frame from {} was not processed: {}", from,
                          gossip::describe(std::current_exception())),
              now);
  }
  if (fault == wire::fault::none) return;
  ++counters_.refused[static_cast<std::size_t>(fault)];
  const std::string_view why = to_string(fault);
  log.write(fmt::format("refused {} {}", why, from),
            fmt::format("refused a frame of {} bytes from {}: {}", frame.size(), from, why), now);
}

void runner::apply_keys(instant now) {
  if (admission_ && admission_->update(now) && network_) network_->close_untrusted();
}

bool runner::send(instant now) {
  if (network_) network_->introduce(self().id(), endpoint(), address_.can_move());  // the id may be new
  bool any = false;
  for (; auto next = engine_.poll(); any = true) {
    if (network_) network_->send(std::move(*next), now);
  }
  return any;
}

bool runner::sleep(instant until, std::unique_lock<std::mutex>& engine) {
  items_.assign(1, {mail_->handle(), 0, ZMQ_POLLIN, 0});
  const bool searches = seeds_.handle() >= 0;
  if (searches) items_.push_back({nullptr, seeds_.handle(), ZMQ_POLLIN, 0});
  if (network_) until = std::min(until, network_->add_to(items_, steady_now()));
  until = mail_->sleep(until, engine_.collects_until());
  const auto left =
      std::clamp<gossip::duration>(until - std::min(steady_now(), until), {}, std::chrono::hours(1));
  engine.unlock();
  const int ready = zmq_poll(items_.data(), static_cast<int>(items_.size()), detail::timeout_ms(left));
  mail_->wake_up();
  engine.lock();
  if (ready < 0 && zmq_errno() != EINTR) throw zmq::error_t();
  if (ready < 0 || !network_) return false;  // a timeout counts: the network may have asked for it
  const instant now = steady_now();
  if (searches && items_[1].revents != 0) seeds_.receive(now);
  return network_->on_poll(items_, now);
}

}  // namespace hearsay::transport

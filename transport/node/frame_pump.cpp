// SPDX-License-Identifier: BSL-1.0
#include "transport/node/frame_pump.hpp"

#include <fmt/format.h>

#include <chrono>
#include <exception>
#include <utility>

#include <hearsay/gossip/detail/object/listeners.hpp>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr std::size_t frames_per_turn = 256;
constexpr gossip::duration receive_per_turn = std::chrono::milliseconds(10);
constexpr std::uint64_t much_payload = 4096;  // bytes in one turn, which show that a peer writes much

}  // namespace

bool frame_pump::receive(instant) {
  const instant start = steady_now();
  instant now = start;
  std::size_t received = 0;
  const std::uint64_t partial = engine_.stats().partial_answers, payload = engine_.stats().payload_in;
  while (net_.online() && received < frames_per_turn && now - start < receive_per_turn &&
         net_.sockets().receive(now, [&](const inbox::message& each) { on_frame(each, now); })) {
    ++received;
    send(now);
    now = steady_now();
  }
  if (engine_.stats().payload_in - payload >= much_payload) pacer_.merged(now - start, now);
  pacer_.sent(engine_.own_sent(), now);
  if (engine_.stats().partial_answers != partial) pacer_.left_backlog(now);
  return received > 0;
}

void frame_pump::on_frame(const inbox::message& received, instant now) {
  const auto& [frame, from, sender, invited, routing_id, socket, how] = received;
  if (invited) {
    if (admission_ && admission_->enrol(frame, *invited, now)) return apply_keys(now);  // it works only once
    ++counters_.untrusted;
    return log_.write("invited " + from,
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
    log_.write("failed",
               fmt::format("a frame from {} was not processed: {}", from,
                           gossip::describe(std::current_exception())),
               now);
  }
  if (fault == wire::fault::none) return;
  ++counters_.refused[static_cast<std::size_t>(fault)];
  const std::string_view why = to_string(fault);
  log_.write(fmt::format("refused {} {}", why, from),
             fmt::format("refused a frame of {} bytes from {}: {}", frame.size(), from, why), now);
}

void frame_pump::set_online(bool online, instant now) {
  if (online == net_.online()) return;
  if (!online) return net_.go_offline(gossip::duration::zero());
  net_.go_online();
  engine_.reconnect(now);
}

void frame_pump::apply_keys(instant now) {
  if (!admission_) return;
  if (admission_->update(now)) net_.close_untrusted();
  net_.seeds().set_rotations(admission_->rotated_seeds());
}

bool frame_pump::send(instant now) {
  net_.introduce(engine_.self().id());  // the id may be new
  bool any = false;
  for (; auto next = engine_.poll(); any = true) {
    if (net_.online()) net_.sockets().send(std::move(*next), now);
  }
  return any;
}

}  // namespace hearsay::transport

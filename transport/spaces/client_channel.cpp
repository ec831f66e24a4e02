// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/client_channel.hpp"

#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/gossip/peers/standing.hpp"

namespace hearsay::spaces {

void client_channel::on_joined(const joined& body, instant now) {
  // The server tries refused updates again with each token, since it may allow more.
  const bool matters = admitted_.user.empty() || body.may_write != admitted_.may_write || refused_;
  if (matters) differs_for_good_ = false, last_rest_.reset();
  if (body.may_write) {
    earlier_writes_.reset();
    refused_writes_ = other_data_ = false;
  } else if ((admitted_.may_write || admitted_.user.empty()) && !engine_.written().origins.empty()) {
    earlier_writes_ = engine_.count_copies(2, now);
    confirmations_ = confirmations();
  }
  if (admitted_.user.empty()) expect_frame(now);
  admitted_ = body;
  beat.on_joined(body, now);
  on_server_time(body.time);
  if (matters) engine_.reconnect(now);  // its hello could wake a space that is just going to sleep
}

void client_channel::on_frame(std::span<const std::byte> frame, instant now) {
  const auto opened = open_frame(frame);
  if (!opened) return;
  rests_with_.reset();
  has_heard_engine_ = true;
  greet_at_ = instant::max();
  const auto kind = static_cast<gossip::kind>(opened->kind);
  if (opened->sender != server_id_) damaged_since_ = instant::max();
  if (kind == gossip::kind::hello) {
    const auto said = gossip::standing::in(gossip::read<gossip::hello>(opened->body, {}).abilities);
    damaged_since_ = said.caught_up ? instant::max() : std::min(damaged_since_, now);
  }
  // Only data count as progress. A reader with a fold that a restored server lacks gets offers without end.
  if (kind == gossip::kind::exchange || kind == gossip::kind::update || kind == gossip::kind::fragment)
    last_rest_.reset();
  if (std::exchange(server_id_, opened->sender) != opened->sender)  // each load has a new id
    engine_.attach(server_, server_id_, gossip::role::server, now);
  engine_.receive(frame, now);
  was_comparing_ = engine_.transferring();
}

void client_channel::on_server_time(std::uint64_t time) {
  const auto ahead = static_cast<std::int64_t>(time - engine_.self().time().wall());
  // A server whose clock is set back begins to tell which stamps it has accepted.
  if (std::chrono::milliseconds(std::exchange(server_ahead_, ahead) - ahead) >
      engine_.options().max_clock_lead)
    has_heard_engine_ = false;
}

void client_channel::on_resting(const fingerprint& with, instant now) {
  rests_with_ = with;
  greet_at_ = instant::max();
  // A comparison counts as progress only if it is unfinished, since each load can cause one that brings
  // nothing. If the server has dropped its answers, the engine may have given it up by now.
  if (std::exchange(was_comparing_, false) || engine_.transferring()) last_rest_.reset();
  // If the server had nothing to send during a whole waking time, it refuses what this client has.
  const std::pair both(with.vector, engine_.versions().hash());
  differs_for_good_ = std::exchange(last_rest_, both) == both && (!admitted_.may_write || refused_);
  // The vectors alone can differ for good, if the server has forgotten what it has folded.
  other_data_ = (differs_for_good_ || other_data_) && !admitted_.may_write && both.first != both.second &&
                !with.matches({with.vector, engine_.hash()});
  attach_server(now);
}

void client_channel::attach_server(instant now) {
  if (server_id_ != replica_id{}) return;
  server_id_ = {std::max<std::uint64_t>(~engine_.self().id().value, 1)};  // any other id will do
  engine_.attach(server_, server_id_, gossip::role::server, now);
}

void client_channel::hand_over(instant now) {
  if (!admitted_.may_write || admitted_.release < 5'000 || refused_ || !engine_.is_confirmed()) return;
  gossip::grant left = engine_.retire_at_once(now);
  if (!left.tickets.empty()) host_.send(encode(handover{number, std::move(left)}));
}

void client_channel::on_no_room(std::uint64_t allowed, instant now) {
  if (allowed == 0) return refused_.reset();
  if (!refused_) refused_.emplace(engine_);
  refused_->on_no_room(allowed);
  look_for_room(now);
}

void client_channel::look_for_room(instant now) {
  if (!refused_ || !refused_->look(now)) return;
  if (!refused_->asks()) return host_.send(encode(no_room{number}));
  // The refused batches may be larger than any space, although the objects fit by now.
  engine_.hide_log(server_);
  differs_for_good_ = false;
  last_rest_.reset();
  host_.send(encode(retry{number}));
}

std::optional<std::uint64_t> client_channel::lacks_room() const {
  return refused_ && !refused_->asks() ? std::optional(refused_->allowed()) : std::nullopt;
}

template <class Body>
bytes client_channel::frame_of(replica_id sender, const Body& body) const {
  return wire::seal(static_cast<std::uint8_t>(Body::id), wire::cluster_tag(engine_.options().cluster), sender,
                    wire::encode(body));
}

template <class Body>
void client_channel::answer(const Body& body, instant now) {
  engine_.receive(frame_of(server_id_, body), now);
}

// Returns true if the frame need not wake the space.
bool client_channel::stands_in(const wire::frame& opened, instant now) {
  const auto kind = static_cast<gossip::kind>(opened.kind);
  const bool inquires =
      kind == gossip::kind::inquiry ||
      (kind == gossip::kind::update && gossip::read<gossip::update>(opened.body, {}).number != 0);
  if (inquires) beat.on_inquiry(now), expect_frame(now);
  if (kind == gossip::kind::farewell) return true;  // the end of the connection says that
  // The server would not answer, or would load the space only to find no ticket.
  const bool is_unheard = !admitted_.may_write || refused_;
  if (kind == gossip::kind::claim && (is_unheard || rests_with_)) {
    gossip::grant none{.number = gossip::read<gossip::claim>(opened.body, {}).number};
    none.check = gossip::checksum(wire::encode(none));
    return answer(none, now), true;
  }
  if (kind == gossip::kind::bequest && is_unheard) return answer(gossip::claim(), now), true;
  // The server may show the updates that wait here for their time. Only its engine can say that.
  if (rests_with_ && !has_heard_engine_ && engine_.objects().waits_for_time()) {
    rests_with_.reset();
    expect_frame(now);
  }
  if (!rests_with_) return false;
  if (kind == gossip::kind::hello) {
    const auto asked = gossip::read<gossip::hello>(opened.body, {});
    if (!asked.answer) {
      answer(gossip::hello{.endpoint = server_,
                           .answer = true,
                           .abilities = gossip::hello::is_ready,
                           .asked_at = asked.asked_at,
                           .time = engine_.self().time().wall() + static_cast<std::uint64_t>(server_ahead_),
                           .release = admitted_.release},
             now);
    }
    return true;
  }
  const auto told = digest_in(opened);
  if (!told) return false;
  // The hash in a digest is wrong on purpose if the engine asks for a vector.
  const fingerprint own{engine_.versions().hash(), told->states};
  if (own.vector == rests_with_->vector && own.matches(*rests_with_))
    return answer(gossip::digest{.hash = own.vector}, now), true;
  return differs_for_good_ && last_rest_ && own.vector == last_rest_->second;
}

std::uint64_t client_channel::confirmations() const {
  return engine_.stats().frames_in[static_cast<std::size_t>(gossip::kind::confirmation)];
}

// A server drops frames while the connection is full, also with the data of other spaces. Without the first
// frame of an engine, this client lacks its id, and so gets no answer to an inquiry. A hello needs no id.
void client_channel::greet(instant now) {
  greet_at_ = now + greeting_pause;
  if (host_.unsent() >= most_unsent) return;
  const gossip::hello question{.endpoint = engine_.options().endpoint};
  host_.send(encode(carried{number, frame_of(engine_.self().id(), question)}));
}

void client_channel::tick(instant now) {
  // Further inquiries would keep the space awake. The first answers may lack what the disk is about to
  // confirm.
  constexpr std::uint64_t enough_answers = 16;
  if (earlier_writes_ && (earlier_writes_->enough || confirmations() >= confirmations_ + enough_answers))
    refused_writes_ = !std::exchange(earlier_writes_, nullptr)->enough;
  if (refused_ && refused_->next() <= now) look_for_room(now);
  if (greet_at_ <= now) greet(now);
  // A server does not answer an update.
  if (std::exchange(sealed_, engine_.sealed()) != engine_.sealed())
    beat.probe_by(now + heartbeat::busy_pause);
  if (const auto due = beat.poll(now)) host_.send(encode(*due));
}

void client_channel::send(bytes frame, instant now) {
  const wire::frame opened = open_frame(frame).value();
  if (!stands_in(opened, now) && host_.unsent() < most_unsent && !repeats_.drops(opened, beat, now))
    host_.send(encode(carried{number, std::move(frame)}));
}

}  // namespace hearsay::spaces

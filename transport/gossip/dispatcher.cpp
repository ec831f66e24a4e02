// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/dispatcher.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <cstdint>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration refusal_pause = std::chrono::minutes(1);  // between two reports of the same problem
constexpr std::size_t most_client_presences = 32;
constexpr std::size_t most_early_exchanges = 8;

}  // namespace

wire::fault dispatcher::receive(std::span<const std::byte> bytes, instant now,
                                const std::optional<verified_peer>& from, arrival how) {
  auto [frame, fault] = wire::open(bytes, wire::cluster_tag(with_.options.cluster), with_.options.wire);
  if (fault == wire::fault::none && from && frame.sender != from->id) fault = wire::fault::sender;
  if (fault != wire::fault::none) {
    ++with_.stats.refused;
    if (fault == wire::fault::cluster && with_.group && next_other_cluster_ <= now) {
      next_other_cluster_ = now + refusal_pause;
      with_.events.add(
          event_kind::other_cluster, {}, {},
          fmt::format("a frame from another cluster than '{}' was refused", with_.options.cluster));
    }
    if (fault == wire::fault::version && next_other_version_ <= now) {
      next_other_version_ = now + refusal_pause;
      with_.events.add(
          event_kind::other_version, {}, {},
          fmt::format("a frame of wire version {} was refused, since this node speaks version {}: "
                      "upgrade the node with the lower one",
                      wire::version_of(bytes), wire::wire_version));
    }
    return fault;
  }
  try {
    if (frame.sender == replica_id{})
      throw decode_error("the sender of a frame has id 0, which no replica has");
    if (frame.kind == 0 || frame.kind >= kinds) {  // of a later version
      ++with_.stats.unknown_kinds;
    } else if (frame.sender != with_.identity.id()) {
      ++with_.stats.frames_in[frame.kind];
      with_.stats.bytes_in[frame.kind] += bytes.size();
      if (from && frame.kind == static_cast<std::uint8_t>(kind::hello) &&
          !read<hello>(frame.body, with_.options.wire).endpoint.ends_with(from->endpoint_end))
        throw decode_error("a hello names the endpoint of another node");
      if (with_.contacts.heard()) come_back(now);
      dispatch(frame, now);
      note_arrival(frame.sender, how, now);
    } else if (frame.kind == static_cast<std::uint8_t>(kind::hello) &&
               !role_rules(with_.options).has_only_attached_peers) {
      // This node's own endpoint is among the seeds.
      with_.peers.drop(read<hello>(frame.body, with_.options.wire).endpoint);
    }
  } catch (const decode_error& error) {
    ++with_.stats.refused;
    // The sender may have been removed from the table meanwhile.
    if (peer* const sender = with_.peers.find(frame.sender))
      sender->demoted_until = now + with_.options.demotion_time;
    with_.events.add(event_kind::refused, frame.sender, {}, error.what());
  }
  with_.clocks.report_clock_leads(now);
  with_.accepted.tick(now);
  with_.rounds.on_frame();
  with_.delivery.wake();
  with_.folds.tick(now);
  with_.catching_up.tick(now);
  with_.succession.tick(now);
  with_.limits.check();
  with_.ids.check_witnesses(now);
  if (with_.group) with_.group->run_intents(now);  // a ping is answered at once
  return fault;
}

void dispatcher::dispatch(const wire::frame& frame, instant now) {
  if (const peer* const silent = with_.peers.find(frame.sender);
      silent && silent->unanswered >= seed_list::silent_after)
    with_.contacts.found({}, silent->endpoint);
  peer* from = with_.peers.on_frame(frame.sender, now);
  if (!from && with_.group) from = with_.group->restore_peer(frame.sender, now);
  std::erase_if(early_, [now](const auto& each) { return each.second.until < now; });
  const auto kind = static_cast<gossip::kind>(frame.kind);
  if (role_rules(with_.options).has_only_attached_peers) {
    if (!from) {
      ++with_.stats.unknown_sender;
      return;
    }
    if (kind == kind::hello) {
      // The transport has introduced the peer, so only what it says of its data and its question count.
      const auto asked = read<hello>(frame.body, with_.options.wire);
      with_.accepted.on_hello(*from, asked, now);
      with_.catching_up.on_hello(*from, asked, now);
      const hello answer = with_.survey.on_hello(*from, asked, now);
      if (!asked.answer) with_.out.answer(from->endpoint, answer);
      return;
    }
    if (kind == kind::digest || kind == kind::vector) with_.accepted.on_question(*from);
    if (with_.peers.is_reader(from->id)) return serve_reader(*from, frame, now);
  }
  assert(!with_.peers.is_reader(frame.sender) && "all parts believe the sender from here on");
  if (kind == kind::hello) return on_hello(frame.sender, read<hello>(frame.body, with_.options.wire), now);
  if (with_.group) with_.group->heard(frame.sender, now);
  const auto body = [&]<class Body>(Body) { return read<Body>(frame.body, with_.options.wire); };
  if (kind == kind::inquiry) return with_.inquiries.on_inquiry(frame.sender, body(inquiry()), now);
  if (kind == kind::update) return on_update(frame.sender, from, body(update()), now);
  if (kind == kind::confirmation) return on_confirmation(frame.sender, body(confirmation()), now);
  if (kind == kind::grant) return with_.tickets.on_grant(frame.sender, body(grant()), now);
  const auto has_said_hello = [](const auto& each) { return each.second.answers_inquiries.has_value(); };
  const bool about_members = kind >= kind::ping && kind <= kind::nack;
  // A member answers the ping of a stranger, and that answer ends the hellos. If all of them were lost, no
  // member would ever take another frame of this node.
  if (kind == kind::ack && from && !with_.joining.done() &&
      std::ranges::none_of(with_.peers.all(), has_said_hello))
    with_.out.send(from->endpoint, hello{with_.options.endpoint, false});
  if (about_members && with_.group) return with_.group->receive(frame, now);
  if (about_members || !from) {
    ++with_.stats.unknown_sender;  // the sender will say hello
    return;
  }
  if ((kind == kind::exchange || kind == kind::fragment) && with_.delivery.awaits_eras(*from, now)) {
    if (kind == kind::exchange) keep_early(from->id, body(exchange()), now);
    return;
  }
  switch (kind) {
    case kind::digest:
      return on_digest(*from, body(digest()), now);
    case kind::vector:
      return with_.rounds.on_vector(*from, body(full_vector()), now);
    case kind::exchange:
      return on_exchange(*from, body(exchange()), now);
    case kind::offer:
      return on_offer(*from, body(offer()), now);
    case kind::fetch:
      return on_fetch(*from, body(fetch()), now);
    case kind::chunk:
      note_answer(*from, now);
      return with_.comparison.on_chunk(*from, body(chunk()), now);
    case kind::presence:
      return on_presence(*from, body(presence()), /*frees_places=*/true, now);
    case kind::fragment:
      return on_fragment(*from, body(fragment()), now);
    case kind::next:
      return on_next(*from, body(next_fragment()), now);
    case kind::ahead:
      return with_.clocks.on_ahead(*from, body(ahead()), now);
    case kind::farewell:
      // The list of members, or the transport, removes the others.
      if (!from->member && !from->attached) with_.peers.on_ended(*from, now);
      return;
    case kind::fold:
      return with_.rounds.on_fold(*from, body(fold()), now);
    case kind::unfold:
      return with_.folds.on_unfold(body(unfold()), now);
    case kind::bequest:
      return with_.tickets.on_bequest(*from, now);
    case kind::claim:
      return with_.tickets.on_claim(*from, body(claim()), now);
    // These need no known peer, and were handled above. Without a default, the compiler names a missing kind.
    case kind::hello:
    case kind::inquiry:
    case kind::update:
    case kind::confirmation:
    case kind::grant:
    case kind::ping:
    case kind::ack:
    case kind::relay:
    case kind::nack:
      return;
  }
}

// A reader can ask for data, and publish its presence. This node takes neither its batches nor its clock.
void dispatcher::serve_reader(peer& from, const wire::frame& frame, instant now) {
  const auto body = [&]<class Body>(Body) { return read<Body>(frame.body, with_.options.wire); };
  switch (static_cast<kind>(frame.kind)) {
    case kind::digest:
      return with_.rounds.serve(from, body(digest()), now);
    case kind::vector:
      return with_.rounds.serve(from, body(full_vector()), now);
    case kind::exchange: {
      exchange request = body(exchange());
      request.runs.clear();
      return on_exchange(from, std::move(request), now);
    }
    case kind::fetch:
      return on_fetch(from, body(fetch()), now);
    case kind::next:
      return on_next(from, body(next_fragment()), now);
    case kind::inquiry:
      return with_.inquiries.on_inquiry(from.id, body(inquiry()), now);
    case kind::update:
      return on_update(from.id, nullptr, body(update()), now);
    case kind::presence:
      // A withdrawn value stays in the table for a while, so a reader could fill the table with them.
      return on_presence(from, body(presence()), /*frees_places=*/false, now);
    default:  // each other kind can change this node, and so may a future one
      ++with_.stats.unknown_sender;
  }
}

void dispatcher::note_arrival(replica_id sender, arrival how, instant now) {
  if (const peer* const remote = with_.peers.find(sender); remote && !remote->attached)
    with_.peers.set_one_way(*remote, how == arrival::one_way);
  if (with_.group) with_.group->arrived(sender, how >= arrival::dialled, how == arrival::through_nat, now);
}

// The other members have folded the origins in this node's version vector, so they seem to lack all their
// batches. Each peer would fetch the whole log, or every entry that was erased meanwhile. So this node
// catches up first.
void dispatcher::come_back(instant now) {
  with_.origins.forget_log();
  with_.comparison.hold_back(now);
}

void dispatcher::on_hello(replica_id sender, const hello& body, instant now) {
  if (body.endpoint.empty() || body.endpoint.size() > with_.options.max_name_bytes) {
    throw decode_error("the endpoint in a hello is empty, or longer than max_name_bytes allows");
  }
  if (with_.group && with_.group->has_just_left(sender)) {  // it only waits for the confirmation of that
    if (!body.answer) with_.out.answer(body.endpoint, hello{with_.options.endpoint, true});
    return;
  }
  if (with_.group) with_.group->on_hello(sender, body.endpoint, now);
  bool fresh = false;
  peer* const remote = with_.peers.on_hello(sender, body.endpoint, now, fresh);
  if (!remote) {
    with_.events.add(event_kind::no_room, sender, {},
                     "a new peer was refused because there are too many (option max_peers)");
    return;
  }
  remote->takes_fragments = (body.abilities & hello::takes_fragments) != 0;
  remote->answers_inquiries = (body.abilities & hello::answers_inquiries) != 0;
  remote->handles_churn = (body.abilities & hello::handles_churn) != 0;
  remote->takes_updates = (body.abilities & hello::takes_updates) != 0;
  remote->takes_pushes = (body.abilities & hello::takes_pushes) != 0;
  if (body.time != 0) with_.clocks.on_time(*remote, body.time, now);
  const bool is_new = !with_.standings.own().has_data();
  with_.accepted.on_hello(*remote, body, now);
  with_.catching_up.on_hello(*remote, body, now);
  with_.delivery.on_hello(sender, body);
  const hello answer = with_.survey.on_hello(*remote, body, now);
  // A new node without seeds asks nobody, so it gets the lost members in reply to its first answer.
  const bool has_data = standing::in(body.abilities).has_data();
  if (!body.answer || (fresh && !has_data && !with_.contacts.all_lost().empty()))
    with_.out.answer(body.endpoint, answer, has_data);
  with_.rounds.on_hello(sender);
  with_.seeds.on_hello(sender, body.endpoint, now);
  with_.contacts.found({}, body.endpoint);
  // A node that was away also misses the members that have left meanwhile. If others believed it at any time,
  // or a new node believed any laptop, such a member would spread to all nodes as a dead one.
  if (with_.group && is_new && !body.lost.empty() &&
      (with_.seeds.nodes().contains(sender) || !with_.seeds.has_others()))
    with_.group->absent().inherit(body.lost);
  if (!fresh) return;
  with_.events.add(event_kind::peer_joined, sender, {}, body.endpoint);
  welcome(*remote, now);
}

void dispatcher::welcome(const peer& remote, instant now) {
  with_.presences.greet(remote.endpoint);
  with_.comparison.on_new_peer(now);
  with_.delivery.awaits_eras(remote, now);
  with_.rounds.wake(now);
}

const peer& dispatcher::attach(const std::string& endpoint, replica_id id, role as, instant now) {
  if (const peer* const before = with_.peers.at(endpoint); before && before->id != id)
    with_.comparison.leave(before->id);
  bool fresh = false;
  peer& remote = with_.peers.attach(id, endpoint, as, now, fresh);
  if (as == role::reader) with_.comparison.leave(id);  // it may have been a writer until now
  if (!fresh) return remote;
  with_.seeds.on_hello(id, endpoint, now);
  with_.catching_up.on_attached(remote, now);
  with_.delivery.wake();
  welcome(remote, now);
  return remote;
}

void dispatcher::on_presence(peer& from, presence body, bool frees_places, instant now) {
  // A client must neither speak for others, nor fill the table. With `frees_places`, it gets back the place
  // of a value that it withdraws.
  const bool is_client = from.attached.value_or(role::server) != role::server;
  std::erase_if(body.entries, [&](const presence::entry& each) {
    if (!is_client) return false;
    if (from.presences.contains({each.about, each.who})) {
      if (!each.value && frees_places) from.presences.erase({each.about, each.who});
      return false;
    }
    const bool allowed = each.who == from.id && from.presences.size() < most_client_presences;
    if (allowed) from.presences.emplace(each.about, each.who);
    return !allowed;
  });
  with_.presences.receive(from.id, body, now);
}

void dispatcher::on_digest(peer& from, const digest& body, instant now) {
  with_.clocks.on_time(from, body.time, now);
  with_.rounds.on_digest(from, body, now);
}

void dispatcher::on_fetch(peer& from, fetch body, instant now) {
  with_.ending.progressed(now);
  with_.dead.on_fetch(from, now);
  with_.comparison.on_fetch(from, body, now);
  with_.answers.on_fetch(from, std::move(body), now);
}

// A peer that waits for its turn confirms nothing until then, so each answer is a step towards that.
void dispatcher::note_answer(const peer& from, instant now) {
  if (with_.comparison.owes_turn() && with_.comparison.awaits(from)) with_.ending.progressed(now);
}

void dispatcher::on_offer(peer& from, const offer& body, instant now) {
  with_.rounds.answered_by(from);
  with_.comparison.on_offer(from, body, now);
  with_.dead.on_offer(from, body);
  with_.folds.on_vector(from, body.vector, now);
}

// The peer would send the batches again only after the time that they take on a slow link. Later batches
// are of no use without the first ones.
void dispatcher::keep_early(replica_id sender, exchange body, instant now) {
  const auto kept = early_.find(sender);
  if (kept == early_.end() ? early_.size() < most_early_exchanges : kept->second.body.runs.empty())
    early_[sender] = {std::move(body), now + 2 * with_.options.max_wait};
}

void dispatcher::on_confirmation(replica_id sender, const confirmation& body, instant now) {
  with_.delivery.on_confirmation(sender, body, now);
  peer* const from = early_.contains(sender) ? with_.peers.find(sender) : nullptr;
  if (from != nullptr && !with_.delivery.awaits_eras(*from, now))
    on_exchange(*from, std::move(early_.extract(sender).mapped().body), now);
}

// `from` is null if this node takes no batches from the sender. The inquiry has an answer in any case.
void dispatcher::on_update(replica_id sender, peer* from, update body, instant now) {
  const inquiry asked = body.asked(sender, with_.identity.id());
  exchange unasked;
  unasked.runs.push_back({sender, body.first, std::move(body.batches)});
  if (from == nullptr) {
    ++with_.stats.unknown_sender;
  } else if (with_.delivery.awaits_eras(*from, now)) {
    keep_early(sender, std::move(unasked), now);
  } else {
    on_exchange(*from, std::move(unasked), now);
  }
  if (asked.number != 0) with_.inquiries.on_inquiry(sender, asked, now);
}

void dispatcher::on_exchange(peer& from, exchange body, instant now) {
  with_.ending.on_request(from, body.missing, now);
  if (std::ranges::find(body.runs, from.id, &origin_run::origin) != body.runs.end())
    with_.policy.met(from.id);
  with_.rounds.on_exchange(from, std::move(body), now);
}

void dispatcher::on_fragment(peer& from, fragment body, instant now) {
  if (body.of.is == large_item::sort::file) {
    if (take_file_) take_file_(from.id, std::move(body));
    return;
  }
  note_answer(from, now);
  const large_item item = body.of;
  const bool batch = item.is == large_item::sort::batch;
  if (body.answers == 0) {
    if (batch) with_.rounds.on_announced(from, body, now);
    if (!batch && with_.comparison.awaits(from)) with_.fragments.pull(from, body, now);
    return;
  }
  std::optional<bytes> whole = with_.fragments.on_fragment(from, std::move(body), now);
  if (!whole) return;
  // Neither message answers a demand: the time of the whole says nothing about that of a frame.
  if (batch) {
    const dot name = batch_in(item);
    exchange alone;
    alone.runs.push_back({name.by, name.counter, {}});
    alone.runs.back().batches.push_back(std::move(*whole));
    return with_.rounds.on_exchange(from, std::move(alone), now);
  }
  auto answer = read<chunk>(*whole, with_.options.wire);
  answer.answers = 0;
  with_.comparison.on_chunk(from, std::move(answer), now);
}

void dispatcher::on_next(peer& from, next_fragment body, instant now) {
  if (body.time == 0) throw decode_error("a request for a fragment has no time");
  if (body.of.is != large_item::sort::file) {
    with_.ending.progressed(now);
    with_.dead.on_fetch(from, now);
    with_.fragments.on_request(from, body, now);
  } else if (take_file_) {
    take_file_(from.id, std::move(body));
  } else {
    fragment answer{.of = std::move(body.of), .answers = body.time};
    if (body.size == 0) answer.states.assign(body.files(), static_cast<std::uint8_t>(file_state::not_kept));
    with_.out.send(from.endpoint, answer);
  }
}

}  // namespace hearsay::gossip

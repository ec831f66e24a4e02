// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/space.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>

namespace hearsay::spaces {
namespace {

constexpr duration return_pause = std::chrono::seconds(3);  // see `identify_partner`

const gossip::peer* peer_at(const gossip::engine& engine, const std::string& endpoint) {
  const auto found = engine.peers().all().find(endpoint);
  return found == engine.peers().all().end() ? nullptr : &found->second;
}

std::uint64_t signs_of_use(const gossip::counters& of) {
  using gossip::kind;
  const auto frames = [&](kind which) {
    const auto index = static_cast<std::size_t>(which);
    return of.frames_in.at(index) + of.frames_out.at(index);
  };
  // On a slow link, the fragments of one update can take longer than the space may be idle. The grant for a
  // claim must find the same engine. A client that waits would wake the space again at once, and take the new
  // engine for progress.
  return of.payload_in + of.payload_out + of.frames_in[static_cast<std::size_t>(kind::presence)] +
         frames(kind::next) + frames(kind::claim) + frames(kind::inquiry);
}

}  // namespace

std::vector<link> space::links() const {
  std::vector<link> all;
  for (const auto& each : clients_) all.push_back(each.first);
  return all;
}

void space::attach(link at, client& which, instant now) {
  if (!live_) return;
  const bool writes = which.may_write && which.has != client::room::lacking;
  live_->engine().attach(at.endpoint(), which.id == replica_id{} ? at.placeholder() : which.id,
                         writes ? gossip::role::writer : gossip::role::reader, now);
}

void space::admit(link at, terms allowed, instant now) {
  if (allowed.may_write && !clients_.contains(at)) used_at_ = now;  // it is about to claim a ticket
  client& which = clients_[at];
  const bool raised = allowed.limit > which.limit;
  static_cast<terms&>(which) = std::move(allowed);
  if (raised) end_refusal(at, which, now);
  attach(at, which, now);
}

void space::admit_partner(link partner, instant now) {
  if (live_ && peer_at(live_->engine(), partner.endpoint()) == nullptr)
    live_->engine().attach(partner.endpoint(), partner.placeholder(), gossip::role::server, now);
}

void space::remove(link which, instant now) {
  clients_.erase(which);
  attachments_.erase(which);
  if (live_) live_->engine().detach(which.endpoint(), now);
}

void space::on_retry(link at, bool withdrawn, instant now) {
  client& which = clients_.at(at);
  if (which.has == client::room::enough) return;
  which.has = withdrawn ? client::room::lacking : client::room::overdrawn;
  used_at_ = now;
  attach(at, which, now);
}

void space::end_refusal(link at, client& which, instant now) {
  if (std::exchange(which.has, client::room::enough) == client::room::enough) return;
  attach(at, which, now);
  with_.out.send(at, no_room{at.channel, 0});
}

void space::wake(std::unique_ptr<loaded_space> loaded, instant now) {
  live_ = std::move(loaded);
  used_at_ = now;
  moved_ = 0;
  attachments_.clear();
  for (auto& [at, each] : clients_) attach(at, each, now);
}

void space::tell_resting(const fingerprint& with) const {
  for (const auto& each : clients_) with_.out.send(each.first, resting{each.first.channel, with});
}

// One id has one channel. A client that has dialled again takes the place of its old channel, and a writer
// that of anybody. Otherwise a reader could lock others out by taking their ids.
bool space::identify(link at, client& which, replica_id id, instant now) {
  if (id == replica_id{} || id == live_->engine().self().id()) return false;
  // The engine finds a peer by its id. So only the engine can say whether this link still has that id:
  // another one may have got it as its placeholder.
  const gossip::peer* const known = peer_at(live_->engine(), at.endpoint());
  if (known != nullptr && known->id == id) return which.id = id, true;
  for (const auto& [endpoint, each] : live_->engine().peers().all()) {
    if (each.id != id || endpoint == at.endpoint()) continue;
    const auto holder = clients_.find(link::at(endpoint));
    if (holder == clients_.end() || (!which.may_write && holder->second.user != which.user)) return false;
    holder->second.id = {};
  }
  which.id = id;
  attach(at, which, now);
  return true;
}

// Two servers that follow each other have two connections, and the engine has the partner at one of them. It
// has to follow the partner's frames, since only the partner may know that a connection has ended. But each
// change makes the engine forget the round trip, and repeat its requests. So it does not change back at once.
void space::identify_partner(link at, replica_id id, instant now) {
  gossip::engine& engine = live_->engine();
  const gossip::peer* const known = peer_at(engine, at.endpoint());
  if (known != nullptr && known->id == id) return;
  const auto is_it = [id](const auto& each) {
    return each.second.id == id && each.second.attached == gossip::role::server;
  };
  attachment& last = attachments_[at];
  if (known == nullptr && last.id == id && now < last.time + return_pause &&
      std::ranges::any_of(engine.peers().all(), is_it))
    return;
  last = {id, now};
  for (auto& each : clients_) {
    if (each.second.id == id) each.second.id = {};
  }
  engine.attach(at.endpoint(), id, gossip::role::server, now);
}

bool space::receive(link from, std::span<const std::byte> frame, instant now) {
  const auto opened = open_frame(frame);
  if (!opened) return true;
  gossip::engine& engine = live_->engine();
  if (from.is_partner()) {
    identify_partner(from, opened->sender, now);
    return step(
        from, [&] { engine.receive(frame, now); }, now);
  }
  const auto found = clients_.find(from);
  if (found == clients_.end()) return true;  // it was dismissed while the frame waited
  client& which = found->second;
  if (!identify(from, which, opened->sender, now)) return true;
  assert(peer_at(engine, from.endpoint())->id == opened->sender && "the frame gets the role of its own link");
  // Another process of this client may have brought the updates.
  const auto told = which.has != client::room::enough ? digest_in(*opened) : std::nullopt;
  if (told && told->vector == engine.versions().hash()) end_refusal(from, which, now);
  return step(
      from, [&] { engine.receive(frame, now); }, now);
}

bool space::tick(instant now) {
  gossip::engine& engine = live_->engine();
  std::optional<link> source;
  if (const replica_id id = engine.copies_from(); id != replica_id{}) {
    for (const auto& [at, each] : clients_) source = each.id == id ? at : source;
  }
  return step(
      source, [&] { engine.tick(now); }, now);
}

bool space::step(std::optional<link> source, const std::function<void()>& work, instant now) try {
  // A partner has confirmed its data to a client, so this server has to take them.
  if (!source || source->is_partner() || !clients_.at(*source).may_write) return !live_->step({}, work, now);
  client& which = clients_.at(*source);
  const bool overdraws = which.has == client::room::overdrawn;
  const std::uint64_t copies = live_->engine().stats().transfers;
  if (const auto allowed = live_->step({{which.limit, overdraws}}, work, now)) {
    ++with_.stats.refused_updates;
    which.has = client::room::lacking;
    with_.out.send(*source, no_room{source->channel, *allowed});
    return false;
  }
  if (overdraws && live_->engine().stats().transfers != copies) end_refusal(*source, which, now);
  return true;
} catch (const std::exception& error) {  // for example, memory has run out
  with_.host.log(fmt::format("the space '{}' is loaded again after an error: {}", name_, error.what()));
  return false;
}

void space::serve(instant now) {
  gossip::engine& engine = live_->engine();
  live_->hand_over();
  while (auto next = engine.poll())
    with_.out.send_frame(link::at(next->endpoint), name_, std::move(next->frame));
  const std::uint64_t moved = signs_of_use(engine.stats());
  if (std::exchange(moved_, moved) != moved) used_at_ = now;
  report_events();
}

// A client can cause events without end, so each kind is logged once.
void space::report_events() {
  using gossip::event_kind;
  for (const gossip::event& each : live_->engine().take_events()) {
    const std::uint64_t bit = std::uint64_t{1} << static_cast<unsigned>(each.kind) % 64;
    if (each.kind == event_kind::unopened_object) {
      const auto& all = live_->engine().objects().all();
      for (auto at = all.lower_bound({each.object}); at != all.end() && at->first.name == each.object; ++at) {
        if (!at->second.state && at->first.type != 0 && !each.text.empty())
          with_.stats.unknown_type = each.text.substr(0, 256);
      }
    } else if (each.kind != event_kind::erased && each.kind != event_kind::storage_failed &&
               each.kind != event_kind::storage_recovered && (reported_ & bit) == 0) {
      reported_ |= bit;
      with_.host.log(fmt::format("in the space '{}', object {:?}: {:?}", name_, each.object, each.text));
    }
  }
}

}  // namespace hearsay::spaces

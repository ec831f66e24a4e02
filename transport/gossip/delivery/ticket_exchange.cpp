// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/delivery/ticket_exchange.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr unsigned frames_per_partner = 3;
constexpr std::size_t most_fetched = 8;                                 // at once; a crash would lose them
constexpr duration least_partner_wait = std::chrono::milliseconds(50);  // for the answer to each of them
constexpr duration least_server_wait = std::chrono::milliseconds(500);  // it may have to load the space
constexpr duration claim_life = std::chrono::seconds(10);               // after its peer has left the table

}  // namespace

const peer* ticket_exchange::next_partner(bool& over, instant now) {
  over = false;
  if (talk_.next > now) return nullptr;
  const peer* to = talk_.frames < frames_per_partner ? with_.peers.find(talk_.with) : nullptr;
  if (to == nullptr) {
    // All processes prefer the same seeds, so the next one asks where the last one has left its ticket.
    for (const auto& [endpoint, each] : with_.peers.all()) {
      if (each.id == replica_id{} || each.handles_churn != true || each.closed || each.unanswered > 1 ||
          talk_.tried.contains(each.id) || with_.peers.one_way().contains(each.id))
        continue;
      if (each.attached == role::sibling) continue;  // another tab may be frozen, or end without a word
      if (to == nullptr || (each.seed && !to->seed)) to = &each;
    }
    over = to == nullptr || talk_.tried.size() == most_partners;
    if (over) return nullptr;
    talk_.tried.insert(talk_.with = to->id);
    talk_.frames = 0;
  }
  ++talk_.frames;
  talk_.next =
      now + std::max(to->attached ? least_server_wait : least_partner_wait, with_.peers.wait_for(*to));
  return to;
}

void ticket_exchange::answered_by(replica_id peer) {
  if (talk_.with == peer) talk_.with = {}, talk_.next = {};
}

bool ticket_exchange::ask(instant now) {
  bool over = false;
  if (const peer* const to = next_partner(over, now)) send_claim(*to, 1, now);
  return !over;
}

void ticket_exchange::ask_again(instant now) {
  const peer* const to = with_.peers.find(source_.peer);
  if (to == nullptr || now < source_.next) return;
  source_.next = now + std::max(least_partner_wait, with_.peers.wait_for(*to));
  with_.out.send(to->endpoint, claim{source_.number, 1});
}

bool ticket_exchange::offer(instant now) {
  bool over = false;
  if (const peer* const to = next_partner(over, now)) with_.out.send(to->endpoint, bequest());
  return !over;
}

void ticket_exchange::end() {
  ending_ = true;
  talk_ = {};
}

void ticket_exchange::send_claim(const peer& to, std::size_t most, instant now) {
  std::erase_if(claims_, [&](const auto& each) {
    return now - each.second.since > claim_life && with_.peers.find(each.first) == nullptr;
  });
  const open_claim& open = claims_.try_emplace(to.id, open_claim{with_.random(), now}).first->second;
  with_.out.send(to.endpoint, claim{open.number, static_cast<std::uint32_t>(most)});
}

void ticket_exchange::on_bequest(const peer& from, instant now) {
  if (ending_ || !with_.options.reuse_writers || with_.pool.room() == 0)
    return with_.out.send(from.endpoint, claim());
  send_claim(from, with_.pool.room(), now);
}

std::vector<version_vector::entry> ticket_exchange::needed_batches() const {
  version_vector all = with_.versions;
  for (const auto& [origin, sequence] : with_.own.last_batches())
    all.raise(origin, origin == with_.identity.id() ? with_.own.needed() : sequence);
  return {all.entries().begin(), all.entries().end()};
}

void ticket_exchange::take_tickets(grant& into, std::size_t most) {
  while (into.tickets.size() < most) {
    if (!into.tickets.empty() && wire::encode(into).size() > with_.options.wire.frame_bytes / 8) break;
    auto next = with_.pool.take();
    if (!next) break;
    if (ending_) granted_.insert(next->writer);
    into.tickets.push_back(static_cast<ticket&&>(*next));
  }
}

grant ticket_exchange::grant_unasked() {
  grant made{.batches = needed_batches()};
  if (with_.pool.is_flushed()) take_tickets(made, 1);
  return made;
}

void ticket_exchange::send_grant(const peer& to, grant& made) {
  made.batches = needed_batches();
  with_.out.send_checked(to.endpoint, made);
}

// A child process knows only its parent, which would leave more tickets with its own peer after each run.
// Returns true if the asker should wait for the answer of that peer.
bool ticket_exchange::fetch_spares(const peer& asker, std::uint64_t number, instant now) {
  const peer* const source = with_.peers.find(source_.peer);
  const auto& own = with_.pool.own();
  if (ending_ || !own || !own->lacking.empty() || source == nullptr || source == &asker || source->closed)
    return false;
  std::erase_if(fetches_, [this](const auto& each) { return with_.peers.find(each.first) == nullptr; });
  auto& [last, count] = fetches_[asker.id];
  count = std::exchange(last, number) == number ? count + 1 : 1;
  if (count >= frames_per_partner) return false;
  send_claim(*source, std::min(most_fetched, with_.pool.room()), now);
  return true;
}

void ticket_exchange::on_claim(const peer& from, const claim& body, instant now) {
  if (body.most == 0) return answered_by(from.id);
  std::erase_if(grants_, [this](const auto& each) { return with_.peers.find(each.first) == nullptr; });
  if (const auto last = grants_.find(from.id); last != grants_.end() && last->second.number == body.number)
    return send_grant(from, last->second);
  if (!with_.pool.is_flushed() || (!with_.pool.has_spare() && fetch_spares(from, body.number, now)))
    return;  // the peer asks again

  grant made{.number = body.number};
  take_tickets(made, body.most);
  if (made.tickets.empty()) return with_.out.send_checked(from.endpoint, std::move(made));
  send_grant(from, grants_[from.id] = std::move(made));
  // A snapshot of this process from before the grant has the tickets, too. It lacks this batch, so the vector
  // of any peer shows it that it is a copy.
  if (!ending_) with_.own.seal_empty(now);
  if (ending_ && talk_.with == from.id) talk_.frames = 0, talk_.next = {};  // further tickets may be left
}

void ticket_exchange::on_grant(replica_id sender, grant body, instant now) {
  // Each vector in a repeated grant stands for all that the first one had.
  if (auto& own = with_.pool.own(); own && !own->lacking.empty() && sender == source_.peer &&
                                    body.number == source_.number && !body.tickets.empty())
    return void(own->lacking = std::move(body.batches));
  const auto open = claims_.find(sender);
  if (open == claims_.end() || open->second.number != body.number) return;
  const auto is_wrong = [this](const ticket& each) {
    return each.writer == replica_id{} || each.writer == with_.identity.id();
  };
  if (std::ranges::any_of(body.tickets, is_wrong))
    throw decode_error("a ticket has no id of an ended process");
  claims_.erase(open);
  std::erase_if(body.tickets,
                [](const ticket& each) { return each.traces.size() > ticket_pool::most_traces; });
  for (ticket& each : body.tickets) {
    ticket_pool::held arrived{std::move(each), body.batches, now};
    if (!ending_ && talk_.with == sender && !with_.pool.own()) {
      with_.pool.own() = std::move(arrived);
      source_ = {sender, body.number, now + least_partner_wait};
    } else {
      with_.pool.add(std::move(arrived));
    }
  }
  if (!ending_) answered_by(sender);
}

}  // namespace hearsay::gossip

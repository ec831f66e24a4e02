// SPDX-License-Identifier: BSL-1.0
#include <algorithm>

#include <hearsay/membership/detail/detector.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/membership/draw.hpp"

namespace hearsay::membership {

// The incarnation in which `who` is believed suspect or dead, else 0. A suspect that receives it refutes at
// once.
timestamp detector::doubted_incarnation(const members& all, replica_id who) const {
  const member* entry = all.find(who);
  const bool doubted = options_.lifeguard && entry && entry->status != status::alive;
  return doubted && entry->status != status::left ? entry->incarnation : timestamp{};
}

void detector::send_ping(const members& all, replica_id who, std::uint32_t number, bool tell_endpoint) {
  send(all.find(who)->profile.endpoint, kind::ping,
       ping{number, doubted_incarnation(all, who), tell_endpoint ? endpoint_ : std::string()});
}

void detector::begin(const members& all, replica_id who, bool challenge, instant now) {
  if (probes_.size() >= options_.max_probes + leaves_.size()) return;
  for (probe& each : probes_) {
    if (each.who != who) continue;
    each.challenge = each.challenge || challenge;
    return;
  }
  const auto number = static_cast<std::uint32_t>(random_());
  probes_.push_back({.number = number,
                     .who = who,
                     .sent = now,
                     .challenge = challenge,
                     .due = now + slowed(options_.direct_timeout) * patience(who),
                     .end = now + slowed(options_.probe_timeout) * patience(who)});
  send_ping(all, who, number, reached_ == replica_id{});  // a new node's address may be unknown
}

void detector::ask_others(const members& all, probe& running) {
  running.indirect = true;
  running.due = running.end;
  send_ping(all, running.who, running.number, true);
  const auto ask = [&](replica_id helper) {
    // The next process at the same endpoint answers the ping, which would look like the answer of a helper.
    if (disputes_.at(all.find(running.who)->profile.endpoint).contains(helper)) return;
    if (helper != running.who && std::ranges::binary_search(ring_, helper) &&
        std::ranges::find(running.helpers, helper) == running.helpers.end())
      running.helpers.push_back(helper);
  };
  if (role_of(running.who) == role::leaf) {
    for (const replica_id hub : seen_.at(running.who).hubs) ask(hub);  // nobody else reaches it
  } else {
    // The last helper that has reached the target avoids false suspicions on one-way links.
    if (const auto found = helped_.find(running.who); found != helped_.end()) ask(found->second);
    ask(reached_);  // if this node reaches only few members, it should ask at least one of them
    const std::size_t most = running.helpers.size() + options_.indirect;
    for (unsigned tries = 0; !ring_.empty() && tries < 4 * most && running.helpers.size() < most; ++tries) {
      const replica_id helper = ring_[draw::index(random_, ring_.size())];
      if (!suspicions_.contains(helper)) ask(helper);
    }
  }
  for (const replica_id helper : running.helpers) {
    send(all.find(helper)->profile.endpoint, kind::relay,
         relay{running.number, running.who, all.find(running.who)->profile.endpoint,
               doubted_incarnation(all, running.who)});
  }
}

void detector::fail(const probe& running) {
  if (leaving()) return;
  // If all helpers have sent a nack, this node receives frames, so the failure is not its own.
  // And a leaf may be switched off at any time.
  const bool own_fault = running.nacks < running.helpers.size() || running.helpers.empty();
  if (own_fault && patience(running.who) == 1) worsen_health();
  helped_.erase(running.who);
  want(running.challenge ? action::declare_dead : action::accuse, running.who);
}

void detector::answered(replica_id sender, std::uint32_t number, instant now) {
  const auto asked =
      std::ranges::find_if(relayed_, [&](const relayed& each) { return each.number == number; });
  if (asked != relayed_.end() && asked->who == sender) {
    send(asked->asker, kind::ack, ack{.number = asked->theirs});
    relayed_.erase(asked);
    return;
  }
  const auto found = std::ranges::find_if(probes_, [&](const probe& each) { return each.number == number; });
  if (found == probes_.end()) return;
  if (found->who != sender) {
    if (std::ranges::find(found->helpers, sender) == found->helpers.end()) return;
    helped_[found->who] = sender;
  }
  const bool first = std::exchange(reached_, sender) == replica_id{};
  const unsigned better = first || health_ == 0 ? 0 : health_ - 1;
  // If answers are slow, a missing answer means little. The network or either node may be the reason.
  const auto slow = static_cast<unsigned>(std::min<std::int64_t>(
      (now - found->sent) / (options_.direct_timeout * patience(found->who)), options_.max_health));
  health_ = options_.lifeguard ? std::max(better, slow) : 0;
  next_probe_ = std::min(next_probe_, now + slowed(options_.probe_interval));
  probes_.erase(found);
}

void detector::receive(const members& all, kind kind, replica_id sender, std::span<const std::byte> body,
                       const known_batches& known, const wire::limits& limits, instant now) {
  extend_timers(now);
  const member* from = all.find(sender);
  const std::string* reply = from && from->profile_time.value != 0 ? &from->profile.endpoint : nullptr;
  const auto check = [&](timestamp doubted) {
    const member* own = all.find(self_);
    if (own && own->status != status::left && doubted.value != 0 && doubted >= own->incarnation) {
      worsen_health();
      want(action::refute, self_);
    }
  };
  const auto read = [&]<class Body>() { return wire::decode<Body>(body, limits, wire::rest::ignored); };
  switch (kind) {
    case kind::ping: {
      const auto asked = read.operator()<ping>();
      if (asked.endpoint.size() > max_name_bytes) throw decode_error("an endpoint is too long");
      check(asked.doubted);
      if (!reply && !asked.endpoint.empty()) reply = &asked.endpoint;
      if (reply)
        send(*reply, kind::ack,
             ack{asked.number, doubted_incarnation(all, sender), known.of_asker, known.vector_hash});
      break;
    }
    case kind::ack: {
      const auto answer = read.operator()<ack>();
      check(answer.doubted);
      if (role_of(sender) != role::none && answer.vector_hash != 0)  // it is 0 in an answer to a relay
        intents_.push_back(
            {.action = action::compare, .who = sender, .batches = {answer.known, answer.vector_hash}});
      answered(sender, answer.number, now);
      break;
    }
    case kind::relay: {
      const auto asked = read.operator()<relay>();
      if (asked.endpoint.size() > max_name_bytes) throw decode_error("an endpoint is too long");
      if (!reply || relayed_.size() >= options_.max_relayed) break;
      const auto number = static_cast<std::uint32_t>(random_());
      const duration wait = (options_.probe_timeout - options_.direct_timeout) * 3 / 5;
      relayed_.push_back({number, asked.number, *reply, asked.who, false, now + wait});
      send(asked.endpoint, kind::ping, ping{number, asked.doubted, endpoint_});
      break;
    }
    case kind::nack: {
      const auto answer = read.operator()<nack>();
      const auto found =
          std::ranges::find_if(probes_, [&](const probe& each) { return each.number == answer.number; });
      if (found != probes_.end() && std::ranges::find(found->helpers, sender) != found->helpers.end())
        ++found->nacks;
      break;
    }
  }
}

}  // namespace hearsay::membership

// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <set>
#include <stdexcept>
#include <vector>

#include <hearsay/gossip/detail/peers/presence_table.hpp>

#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/roles/rules.hpp"
#include "transport/membership/draw.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::size_t fanout = 6;  // a new value reaches about 99.7 % of the nodes at once
constexpr duration send_pause = std::chrono::milliseconds(15);  // between messages, which collect new values
constexpr std::size_t most_values = 16'384;
constexpr std::size_t most_sent = 32 * 1024;  // bytes in one message, about

std::size_t size_of(const presence::entry& entry) { return 32 + (entry.value ? entry.value->size() : 0); }

}  // namespace

void presence_table::publish(topic about, std::optional<bytes> content, instant now) {
  if (content && content->size() > with_.options.presence_bytes)
    throw std::length_error(
        fmt::format("a presence has {} bytes, more than the {} that the option presence_bytes allows",
                    content->size(), with_.options.presence_bytes));
  const auto found = own_.find(about);
  if (found == own_.end() ? !content : found->second.content == content) return;
  value& mine = own_[about];
  // An earlier process may have had the same id, and peers may still have its value.
  mine = {std::max(mine.version + 1, with_.identity.wall()), std::move(content),
          now + with_.options.presence_ttl};
  unsent_[{about, with_.identity.id()}] = {};
  schedule(now);
  repeat_at_ = std::min(repeat_at_, now + with_.options.presence_ttl / 4);
  tick(now);
}

void presence_table::withdraw(instant now) {
  for (auto& [about, mine] : own_) {
    if (!mine.content) continue;
    mine = {mine.version + 1, std::nullopt, now + with_.options.presence_ttl};
    unsent_[{about, with_.identity.id()}] = {};
  }
  if (!unsent_.empty()) send(now);  // without the usual pause, because the node stops
}

std::map<replica_id, bytes> presence_table::all(topic about) const {
  std::map<replica_id, bytes> found;
  for (auto at = others_.lower_bound({about, {}}); at != others_.end() && at->first.first == about; ++at) {
    if (at->second.content) found.emplace(at->first.second, *at->second.content);
  }
  return found;
}

void presence_table::receive(replica_id from, const presence& body, instant now) {
  std::set<topic> news;
  for (const auto& each : body.entries) {
    if (each.who == with_.identity.id() || each.who == replica_id{}) continue;
    if (each.value && each.value->size() > with_.options.presence_bytes) continue;
    const key name{each.about, each.who};
    const auto known = others_.find(name);
    if (known == others_.end() ? others_.size() >= most_values : each.version <= known->second.version)
      continue;
    value& stored = others_[name];
    if (stored.content != each.value) news.insert(each.about);
    stored = {each.version, each.value, now + with_.options.presence_ttl};
    if (each.value && each.who == from && role_rules(with_.options).reminds_of_presence)
      stored.remind_at = now + with_.options.presence_ttl / 2;
    expire_at_ = std::min({expire_at_, stored.until, stored.remind_at});
    unsent_[name] = from;
    schedule(now);
  }
  for (const topic about : news) changed(about);
  if (next() <= now) tick(now);
}

void presence_table::greet(const std::string& endpoint) {
  presence body;
  std::size_t size = 0;
  const auto add = [&](topic about, replica_id who, const value& stored) {
    if (!stored.content || size > most_sent) return;  // the rest is repeated soon
    body.entries.push_back({about, who, stored.version, stored.content});
    size += size_of(body.entries.back());
  };
  for (auto& [about, mine] : own_) {
    // A server has withdrawn the value with the next version, when the last connection ended.
    if (role_rules(with_.options).relies_on_server) mine.version += 2;
    add(about, with_.identity.id(), mine);
  }
  for (const auto& [name, stored] : others_) add(name.first, name.second, stored);
  if (!body.entries.empty()) with_.out.send(endpoint, body);
}

void presence_table::remove(const std::function<bool(replica_id)>& gone) {
  for (auto& [name, stored] : others_) {
    if (!stored.content || !gone(name.second)) continue;
    stored.content.reset();  // the version remains, because late messages can still name it
    changed(name.first);
  }
}

void presence_table::end(replica_id who, instant now) {
  presence withdrawn;
  for (const auto& [name, stored] : others_) {
    if (name.second == who && stored.content)
      withdrawn.entries.push_back({name.first, who, stored.version + 1});
  }
  if (!withdrawn.entries.empty()) receive(who, withdrawn, now);
}

void presence_table::tick(instant now) {
  if (repeat_at_ <= now) {
    repeat_at_ = instant::max();
    std::erase_if(own_, [&](const auto& each) { return !each.second.content && each.second.until <= now; });
    for (auto& [about, mine] : own_) {
      ++mine.version;
      unsent_[{about, with_.identity.id()}] = {};
      repeat_at_ = now + with_.options.presence_ttl / 4;
      schedule(now);
    }
  }
  if (send_at_ <= now) send(now);
  if (expire_at_ <= now) expire(now);
}

// A browser runs the timers of a hidden tab once a minute. A frame wakes it at once, and it repeats its
// values.
void presence_table::remind(replica_id who) {
  for (const auto& [endpoint, remote] : with_.peers.all()) {
    if (remote.id == who) with_.out.send(endpoint, presence());
  }
}

void presence_table::expire(instant now) {
  expire_at_ = instant::max();
  for (auto at = others_.begin(); at != others_.end();) {
    auto& [name, stored] = *at;
    if (stored.until <= now && !stored.content) {
      at = others_.erase(at);
      continue;
    }
    if (stored.until <= now) {
      stored.content.reset();
      stored.until = now + with_.options.presence_ttl;
      changed(name.first);
    }
    if (stored.remind_at <= now) stored.remind_at = instant::max(), remind(name.second);
    expire_at_ = std::min({expire_at_, stored.until, stored.remind_at});
    ++at;
  }
}

// Sends new values to a few random peers, but not to one that has them.
void presence_table::send(instant now) {
  std::vector<std::pair<presence::entry, replica_id>> values;  // and who has sent them
  std::size_t size = 0;
  for (auto at = unsent_.upper_bound(last_sent_); !unsent_.empty() && size <= most_sent;) {
    if (at == unsent_.end()) at = unsent_.begin();
    last_sent_ = at->first;
    const auto& [about, who] = last_sent_;
    const auto known = others_.find(last_sent_);
    const value* const stored = who == with_.identity.id() ? &own_.at(about)
                                : known == others_.end()   ? nullptr
                                                           : &known->second;
    if (stored != nullptr) {
      values.push_back({{about, who, stored->version, stored->content}, at->second});
      size += size_of(values.back().first);
    }
    at = unsent_.erase(at);
  }
  earliest_ = now + send_pause;
  send_at_ = unsent_.empty() ? instant::max() : earliest_;

  std::vector<const peer*> peers, chosen;
  for (const auto& [endpoint, remote] : with_.peers.all()) {
    if (remote.id == replica_id{} || remote.unanswered != 0) continue;
    // A peer that only dials out may have no other source.
    (with_.peers.one_way().contains(remote.id) ? chosen : peers).push_back(&remote);
  }
  for (std::size_t i = 0; i < std::min<std::size_t>(fanout, peers.size()); ++i) {
    std::swap(peers[i], peers[i + draw::index(with_.random, peers.size() - i)]);
    chosen.push_back(peers[i]);
  }
  for (const peer* to : chosen) {
    presence body;
    for (const auto& [entry, from] : values) {
      if (to->id != from && to->id != entry.who) body.entries.push_back(entry);
    }
    if (!body.entries.empty()) with_.out.send(to->endpoint, body);
  }
}

void presence_table::changed(topic about) const {
  const auto found = listeners_.find(about);
  if (found == listeners_.end()) return;
  for (const auto& listen : found->second) listen();
}

}  // namespace hearsay::gossip

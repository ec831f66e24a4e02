// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <bit>
#include <cassert>
#include <functional>

#include <hearsay/gossip/detail/peers/peers.hpp>

#include "transport/gossip/peers/download.hpp"
#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/membership/draw.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::size_t most_neighbours = 24;  // less than the connections that a transport keeps open
constexpr std::size_t probed_at_once = 16;   // of the peers in a full table
constexpr unsigned neighbour_decks = 8;      // for which a neighbour stays, on average
constexpr duration max_delay = std::chrono::milliseconds(400);  // of other frames by data
constexpr int least_room = 13;
constexpr duration burst = std::chrono::milliseconds(50);  // how far a peer may be ahead of its answer rate

// Times in demands. They are short, and only differences of less than two minutes matter.
constexpr duration tick = std::chrono::microseconds(64);
constexpr std::uint32_t tick_range = 1 << 21;
constexpr std::uint32_t ticks(instant now) { return static_cast<std::uint32_t>(now / tick) % tick_range; }

void set_room(peer& remote, int wanted) {
  // On a short way, small answers lose no time, and other frames come in between: 32 KiB for each
  // millisecond.
  const auto way = static_cast<std::uint64_t>(remote.shortest_trip / std::chrono::milliseconds(1));
  const int most = std::min(15 + static_cast<int>(std::bit_width(way)), 30);
  remote.room = static_cast<std::uint8_t>(std::clamp(wanted, least_room, most));
}

}  // namespace

void peer_table::add_seed(const std::string& endpoint, instant now) {
  peer& remote = by_endpoint_[endpoint];
  if (remote.endpoint.empty())
    remote = {.endpoint = endpoint, .id = {}, .next_hello = now, .hello_pause = options_.hello_min};
  remote.seed = true;
  hello_at_ = std::min(hello_at_, remote.next_hello);
}

void peer_table::remove_seed(const std::string& endpoint) {
  peer* const remote = at(endpoint);
  if (!remote) return;
  remote->seed = false;
  if (remote->id == replica_id{}) drop(endpoint);
}

void peer_table::forget(replica_id id) {
  sources_.erase(id);
  readers_.erase(id);
  one_way_.erase(id);
}

// A peer that is replaced although it lives loses nothing, since it says hello again.
bool peer_table::make_room(instant now) {
  if (ordinary() < options_.max_peers) return true;
  const auto seems_gone = [&](const peer& each) {
    return each.closed || each.unanswered > 1 || each.last_heard + max_silence() <= now;
  };
  std::vector<peer*> all;
  for (auto& [endpoint, each] : by_endpoint_) {
    if (!each.seed && !each.member) all.push_back(&each);
  }
  std::ranges::stable_sort(all, {}, &peer::last_heard);
  if (const auto gone = std::ranges::find_if(all, [&](const peer* each) { return seems_gone(*each); });
      gone != all.end()) {
    drop(std::string((*gone)->endpoint));
    return true;
  }
  // The new peer repeats its hello. By then, these have shown whether they are alive.
  all.resize(std::min(all.size(), probed_at_once));
  for (peer* const each : all) {
    if (each->unanswered == 0) schedule_hello(*each, now);
  }
  return false;
}

void peer_table::on_ended(peer& remote, instant now) {
  if (!remote.seed) return drop(std::string(remote.endpoint));
  remote.closed = true;
  schedule_hello(remote, now);
}

peer* peer_table::on_hello(replica_id id, const std::string& endpoint, instant now, bool& fresh) {
  fresh = false;
  auto at = by_endpoint_.find(endpoint);
  if (at == by_endpoint_.end()) {
    if (!make_room(now)) return nullptr;
    at = by_endpoint_.emplace(endpoint, peer{.endpoint = endpoint, .id = {}}).first;
  }
  peer& remote = at->second;
  if (remote.id != id) {
    fresh = true;
    if (remote.id != replica_id{}) forget(remote.id);
    // A process that has moved to another endpoint keeps only the new one.
    if (peer* const before = find(id)) detach(*before, now);
    remote.id = id;
    if (std::exchange(remote.member, false)) --members_;
    remote.rtt = {};
    remote.shortest_trip = duration::max();
    remote.sent = {};
    remote.answers_inquiries.reset();
    remote.handles_churn.reset();
    remote.takes_updates = remote.takes_pushes = remote.is_job = false;
    remote.joining = true;
    remote.clock_read.reset();
    remote.agreed = remote.in_step = remote.clock = remote.strays = 0;
    remote.demoted_until = remote.next_offer = {};
    sources_[id] = &remote;
    deck_.clear();
  }
  return on_frame(id, now);
}

peer& peer_table::attach(replica_id id, const std::string& endpoint, role as, instant now, bool& fresh) {
  peer& remote = by_endpoint_.try_emplace(endpoint, peer{.endpoint = endpoint, .id = {}}).first->second;
  remote.attached = as;
  on_hello(id, endpoint, now, fresh);
  remote.takes_fragments = remote.answers_inquiries = remote.handles_churn = true;
  remote.takes_pushes = remote.is_client();
  if (as == role::reader) {
    readers_.insert(sources_.extract(id));
  } else {
    sources_.insert(readers_.extract(id));
  }
  assert(sources_.contains(id) != readers_.contains(id));
  set_one_way(remote, remote.is_client());
  return remote;
}

peer* peer_table::on_frame(replica_id id, instant now) {
  peer* const remote = find(id);
  if (remote) on_reached(*remote, now);
  return remote;
}

void peer_table::on_reached(peer& remote, instant now) {
  remote.last_heard = now;
  remote.hello_pause = options_.hello_min;
  remote.unanswered = 0;
  remote.closed = false;
  remote.failure.clear();
  remote.next_hello = remote.member || remote.attached ? instant::max() : now + max_silence();
  hello_at_ = std::min(hello_at_, remote.next_hello);
}

void peer_table::set_one_way(const peer& remote, bool one_way) {
  if (one_way) {
    one_way_.insert(remote.id);
  } else {
    one_way_.erase(remote.id);
  }
}

peer* peer_table::at(const std::string& endpoint) {
  const auto found = by_endpoint_.find(endpoint);
  return found == by_endpoint_.end() ? nullptr : &found->second;
}

peer* peer_table::find(replica_id id) {
  if (const auto source = sources_.find(id); source != sources_.end()) return source->second;
  const auto reader = readers_.find(id);
  return reader == readers_.end() ? nullptr : reader->second;
}

void peer_table::drop(const std::string& endpoint) {
  const auto found = by_endpoint_.find(endpoint);
  if (found == by_endpoint_.end()) return;
  forget(found->second.id);
  if (found->second.member) --members_;
  by_endpoint_.erase(found);
}

void peer_table::link(replica_id id, const std::string& endpoint, std::size_t most, instant now) {
  peer* remote = find(id);
  if (!remote || remote->endpoint != endpoint) {
    if (members_ >= most) return;
    const peer unknown{.endpoint = endpoint, .id = {}, .hello_pause = options_.hello_min};
    const peer& there = by_endpoint_.try_emplace(endpoint, unknown).first->second;
    // A seed tells a new node of earlier processes at its own endpoint. They must not replace it.
    if (there.id != replica_id{} && !there.member && there.last_heard == now) return;
    bool fresh = false;
    remote = on_hello(id, endpoint, now, fresh);
  }
  if (!std::exchange(remote->member, true)) ++members_;
  remote->next_hello = instant::max();
}

void peer_table::unlink(replica_id id, instant now) {
  peer* remote = find(id);
  if (remote && remote->member) detach(*remote, now);
}

void peer_table::detach(peer& remote, instant now) {
  forget(remote.id);
  remote.id = {};
  if (std::exchange(remote.member, false)) {
    --members_;
    remote.next_hello = now + remote.hello_pause;  // a member has none
    hello_at_ = std::min(hello_at_, remote.next_hello);
  }
  if (!remote.seed) by_endpoint_.erase(std::string(remote.endpoint));
}

peer* peer_table::draw(generator& random, std::uint64_t hash, instant now) {
  bool must_answer = true;
  const auto fit = [&](const peer* remote) {
    // A client makes rounds itself, and `pushes` tells it of each change.
    if (remote && remote->is_client()) return false;
    return remote && remote->demoted_until <= now && !(must_answer && remote->unanswered != 0);
  };
  must_answer = std::ranges::any_of(sources_, [&](const auto& each) { return fit(each.second); });
  const auto differs = [&](replica_id id) {
    const peer* remote = find(id);
    return fit(remote) && remote->agreed != hash;
  };
  for (int pass = 0; pass < 2; ++pass) {
    if (const auto found = std::find_if(deck_.rbegin(), deck_.rend(), differs); found != deck_.rend())
      std::iter_swap(found, deck_.rbegin());
    while (!deck_.empty()) {
      peer* remote = find(deck_.back());
      deck_.pop_back();
      if (fit(remote)) return remote;
    }
    shuffle(random, fit);
  }
  return nullptr;
}

void peer_table::shuffle(generator& random, const std::function<bool(const peer*)>& fit) {
  // Among a thousand peers that only dial out, rounds would rarely draw the few that pass updates on.
  const auto two_way = [&](const auto& each) { return fit(each.second) && !one_way_.contains(each.first); };
  const bool all = one_way_.empty() || std::ranges::none_of(sources_, two_way);
  const auto wanted = [&](replica_id id, const peer* remote) {
    return fit(remote) && (all || !one_way_.contains(id));
  };
  const auto leaves = [&](replica_id id) { return !wanted(id, find(id)) || random() % neighbour_decks == 0; };
  std::vector<replica_id> others;
  std::erase_if(neighbours_, leaves);
  std::ranges::sort(neighbours_);
  for (const auto& [id, remote] : sources_) {
    if (wanted(id, remote) && !std::ranges::binary_search(neighbours_, id)) others.push_back(id);
  }
  while (neighbours_.size() < most_neighbours && !others.empty()) {
    std::swap(others[draw::index(random, others.size())], others.back());
    neighbours_.push_back(others.back());
    others.pop_back();
  }
  deck_ = neighbours_;
  draw::shuffle(random, deck_);
}

const peer* peer_table::random_peer(generator& random, instant now) const {
  std::vector<const peer*> fit;
  for (const auto& [id, remote] : sources_) {
    if (remote->unanswered == 0 && remote->demoted_until <= now) fit.push_back(remote);
  }
  return fit.empty() ? nullptr : fit[draw::index(random, fit.size())];
}

const peer* peer_table::latest(const std::function<bool(const peer&)>& fits) const {
  const peer* found = nullptr;
  for (const auto& [id, remote] : sources_) {
    if (remote->unanswered != 0 || remote->closed || (fits && !fits(*remote))) continue;
    if (!found || found->last_heard < remote->last_heard) found = remote;
  }
  return found;
}

// The processes of a folder have the clock of their keeper, and clients take the time of their server.
bool peer_table::has_own_clock(const peer& remote) const {
  return !remote.takes_pushes && !role_rules(options_).relies_on_server && !is_own_keeper(options_, &remote);
}

bool peer_table::is_machine(const peer& remote) const { return !remote.is_job && has_own_clock(remote); }

std::size_t peer_table::other_machines() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(all(), [this](const auto& each) { return is_machine(each.second); }));
}

std::uint64_t peer_table::time_of_most(std::uint64_t own, instant now, bool with_jobs) const {
  std::vector<std::uint64_t> clocks(with_jobs || !is_job_ ? 1 : 0, own);
  for (const auto& [endpoint, each] : all()) {
    if (!(with_jobs ? has_own_clock(each) : is_machine(each))) continue;
    if (!each.clock_read || now - *each.clock_read >= std::chrono::minutes(10)) continue;
    const auto since = static_cast<std::uint64_t>((now - *each.clock_read) / std::chrono::milliseconds(1));
    clocks.push_back(each.clock == 0 ? 0 : std::min(each.clock + since, own));
  }
  std::ranges::sort(clocks);
  return clocks.size() < 2 ? 0 : clocks[(clocks.size() - 1) / 2];
}

std::uint64_t peer_table::agreed_time(std::uint64_t own, instant now) const {
  const std::uint64_t of_all = time_of_most(own, now, true), of_machines = time_of_machines(own, now);
  return of_machines != 0 ? std::min(of_all, of_machines) : of_all;
}

bool peer_table::is_ahead(std::uint64_t time, std::uint64_t of_clock) const {
  const duration lead = options_.max_clock_lead;
  return time > of_clock && time - of_clock > static_cast<std::uint64_t>(lead / std::chrono::milliseconds(1));
}

std::uint64_t peer_table::trusted_time(std::uint64_t own, instant now) const {
  const std::uint64_t agreed = agreed_time(own, now);
  return agreed != 0 && is_ahead(own, agreed) ? agreed : own;
}

demand peer_table::demand_for(const peer& remote, instant now) { return {remote.room, ticks(now)}; }

void peer_table::on_answer(peer& remote, std::uint32_t time, std::size_t size, instant now) {
  if (time == 0) return;  // a request for more, which answers no demand
  const duration trip = tick * (1 + (ticks(now) - time) % tick_range);
  const auto smooth = [trip](duration before) {
    return before > duration{0} ? (7 * before + trip) / 8 : trip;
  };
  remote.shortest_trip = std::min(remote.shortest_trip, trip);
  remote.rtt = smooth(remote.rtt);
  usual_trip_ = smooth(usual_trip_);
  if (size < demand{remote.room}.bytes() / 2) return;  // says little about the link
  remote.rtt = std::max(remote.rtt, trip);             // the next answer will take as long
  const duration delay = trip - remote.shortest_trip;
  if (delay <= max_delay / 2) {
    set_room(remote, remote.room + 1);
  } else if (checks_route(trip, now)) {
    if (remote.room == least_room) remote.shortest_trip = trip;
    set_room(remote, least_room);
  } else if (delay > max_delay) {
    set_room(remote, remote.room - 1);
  }
}

void peer_table::on_pulled(peer& remote, std::size_t window) {
  set_room(remote, static_cast<int>(std::bit_width(window)) - 1);
}

duration peer_table::wait_for(const peer& remote) const {
  const duration usual = usual_trip_ > duration{0} ? usual_trip_ : options_.first_rtt;
  return std::min(options_.max_wait, 2 * (remote.rtt > duration{0} ? remote.rtt : usual));
}

bool peer_table::may_answer(const peer& remote, instant now) const {
  return remote.busy_until <= now + burst;
}

void peer_table::count_sent(peer& remote, std::size_t size, instant now) const {
  const auto takes = static_cast<std::int64_t>(std::uint64_t{size} * 1'000'000'000 / options_.answer_rate);
  remote.busy_until = std::max(remote.busy_until, now) + duration(takes);
}

std::vector<peer*> peer_table::due_for_hello(generator& random, instant now) {
  if (hello_at_ > now) return {};
  std::erase_if(by_endpoint_, [&](const auto& each) {
    const peer& remote = each.second;
    const bool gone =
        !remote.seed && !remote.member && !remote.attached && remote.last_heard + options_.forget_peer <= now;
    if (gone) forget(remote.id);
    return gone;
  });
  std::vector<peer*> due;
  hello_at_ = instant::max();
  for (auto& [endpoint, remote] : by_endpoint_) {
    if (remote.next_hello > now) {
      hello_at_ = std::min(hello_at_, remote.next_hello);
      continue;
    }
    due.push_back(&remote);
    hello_sent(remote, random, now);
  }
  return due;
}

void peer_table::hello_sent(peer& remote, generator& random, instant now) {
  ++remote.unanswered;
  // Up to a quarter of jitter, so that peers that lost each other at the same time do not all say hello at
  // the same time.
  const auto jitter = static_cast<std::int64_t>(random() % 1024);
  remote.next_hello = now + remote.hello_pause + remote.hello_pause * jitter / 4096;
  remote.hello_pause = std::min(remote.hello_pause * 2, options_.hello_max);
  hello_at_ = std::min(hello_at_, remote.next_hello);
}

void peer_table::schedule_hello(peer& remote, instant now) {
  remote.next_hello = std::min(remote.next_hello, now + options_.hello_min);
  hello_at_ = std::min(hello_at_, remote.next_hello);
}

void peer_table::schedule_hellos(instant now) {
  for (auto& [endpoint, remote] : by_endpoint_) {
    if (remote.member) continue;
    remote.next_hello = now;
    remote.hello_pause = options_.hello_min;
    hello_at_ = now;
  }
}

duration peer_table::max_silence() const {
  return std::max(options_.hello_after,
                  3 * options_.round_max * static_cast<std::int64_t>(by_endpoint_.size()));
}

}  // namespace hearsay::gossip

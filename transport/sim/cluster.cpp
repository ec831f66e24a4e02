// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <functional>
#include <optional>
#include <stdexcept>

#include <hearsay/sim/cluster.hpp>
#include <hearsay/sim/nonsense.hpp>

namespace hearsay::sim {
namespace {

constexpr std::uint64_t wall_start = 1'700'000'000'000;  // the wall clock at virtual time 0, in milliseconds
constexpr std::size_t most_waiting = 1024;  // the most frames that wait for a paused node or behind a clog

std::optional<std::size_t> number_of(const std::string& endpoint) {
  if (endpoint.empty() || endpoint[0] != 'n') return std::nullopt;
  std::size_t number = 0;
  const auto* const end = endpoint.data() + endpoint.size();
  const auto read = std::from_chars(endpoint.data() + 1, end, number);
  return read.ec == std::errc{} && (read.ptr == end || *read.ptr == '.') ? std::optional(number)
                                                                         : std::nullopt;
}

// Adds all counters. Each of them is a 64-bit number.
gossip::counters sum(const gossip::counters& a, const gossip::counters& b) {
  using numbers = std::array<std::uint64_t, sizeof(gossip::counters) / sizeof(std::uint64_t)>;
  auto out = std::bit_cast<numbers>(a);
  std::ranges::transform(out, std::bit_cast<numbers>(b), out.begin(), std::plus());
  return std::bit_cast<gossip::counters>(out);
}

}  // namespace

// The clock of a process that starts at node i.
clock cluster::new_clock(std::size_t i) const {
  const auto wall = [this, error = nodes_[i].clock] {
    const auto us = std::chrono::duration_cast<std::chrono::microseconds>(now_).count();
    const auto ms = (us + us / 1'000'000 * error->drift) / 1000 + error->offset;
    return static_cast<std::uint64_t>(static_cast<std::int64_t>(wall_start) + ms);
  };
  const auto steady = [this] {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(now_).count());
  };
  return clock(wall, steady);
}

gossip::engine& cluster::add(gossip::options options) {
  nodes_.emplace_back();
  return restart(nodes_.size() - 1, std::move(options));
}

void cluster::add(const topology& nodes, const gossip::options& options) {
  const std::size_t first = size();
  for (const auto& neighbours : nodes) {
    auto own = options;
    for (const std::size_t each : neighbours) own.seeds.push_back(name(first + each));
    add(std::move(own));
  }
}

void cluster::crash(std::size_t i) {
  const auto ends = std::move(nodes_[i].engine);
  if (!ends) return;
  ended_ = sum(ended_, ends->stats());
  nodes_[i].last_id = ends->self().id();
  nodes_[i].connections.clear();
  for (node& each : nodes_) each.connections.erase(i);
}

void cluster::set_behind_nat(std::size_t i, bool behind) {
  nodes_[i].behind_nat = behind;
  nodes_[i].connections.clear();
}

void cluster::move(std::size_t i) {
  nodes_[i].connections.clear();
  nodes_[i].engine->set_endpoint(name(i) + '.' + std::to_string(++number_), now_);
}

// Returns whether the first node has a connection to the second one, or can make one.
bool cluster::connect(std::size_t from, std::size_t to) {
  if (nodes_[to].behind_nat) return nodes_[to].connections.contains(from);
  if (nodes_[from].behind_nat && alive(to)) nodes_[from].connections.insert(to);
  return true;
}

std::shared_ptr<disk> cluster::new_disk(std::size_t i) {
  const auto later = [this, i](std::function<void()> done) {
    at(now_ + *disk_latency_, [this, i, done = std::move(done)] {
      done();
      if (!alive(i) || paused(i)) return;
      nodes_[i].engine->stored(now_);
      drain(i);
    });
  };
  return std::make_shared<disk>(later, [this] { return random_(); });
}

gossip::engine& cluster::restart(std::size_t i, gossip::options options) {
  if (disk_latency_) nodes_[i].data = new_disk(i);
  return start(i, std::move(options));
}

gossip::engine& cluster::restart_without_disk(std::size_t i, gossip::options options) {
  nodes_[i].data.reset();
  return start(i, std::move(options));
}

gossip::engine& cluster::restart_with_data(std::size_t i, gossip::options options) {
  if (!nodes_[i].data) throw std::logic_error("sim::cluster::restart_with_data: this node has no disk");
  return start(i, std::move(options));
}

gossip::engine& cluster::restart_as_same_writer(std::size_t i, gossip::options options) {
  if (!nodes_[i].data) throw std::logic_error("sim::cluster::restart_as_same_writer: this node has no disk");
  return start(i, std::move(options), gossip::start::same_writer);
}

gossip::engine& cluster::start(std::size_t i, gossip::options options, gossip::start how) {
  crash(i);
  node& process = nodes_[i];
  options.endpoint = name(i);
  options.storage = process.data;
  replica self(how == gossip::start::same_writer ? process.last_id : replica_id{random_() | 1}, new_clock(i));
  process.engine =
      std::make_unique<gossip::engine>(std::move(options), std::move(self), random_(), now_, how);
  process.paused = false;
  process.waiting.clear();
  drain(i);
  return *process.engine;
}

void cluster::resume(std::size_t i) {
  nodes_[i].paused = false;
  // The threads that read its sockets were stopped as well, so its timers run first.
  for (auto& [from, frame] : std::exchange(nodes_[i].waiting, {}))
    push(now_ + std::chrono::milliseconds(1), what::frame, from, i, std::move(frame));
  nodes_[i].tick = instant{-1};
  drain(i);
}

void cluster::sleep_for(duration span) {
  std::vector<std::size_t> awake;
  for (std::size_t i = 0; i < size(); ++i) {
    if (alive(i) && !paused(i)) awake.push_back(i);
  }
  for (const std::size_t i : awake) pause(i);
  run_for(span);
  for (const std::size_t i : awake) resume(i);
}

void cluster::cut_to_majorities(std::size_t reach) {
  for (std::size_t a = 0; a < size(); ++a) {
    for (std::size_t b = 0; b < size(); ++b) {
      const std::size_t around = (b + size() - a) % size();
      if (around > reach && size() - around > reach) cut(a, b);
    }
  }
}

void cluster::release(std::size_t from, std::size_t to) {
  blocked_.erase({from, to});
  const auto found = clogged_.find({from, to});
  if (found == clogged_.end()) return;
  for (auto& frame : std::exchange(found->second, {})) push(now_, what::frame, from, to, std::move(frame));
}

void cluster::heal() {
  group_.clear();
  for (const auto& [ends, waits] : std::exchange(blocked_, {})) release(ends.first, ends.second);
}

void cluster::push(instant when, what kind, std::size_t from, std::size_t to, bytes frame) {
  steps_.push_back({when, ++number_, kind, from, to, std::move(frame)});
  std::push_heap(steps_.begin(), steps_.end());
}

void cluster::at(instant when, std::function<void()> action) {
  push(std::max(when, now_), what::action, 0, 0);
  actions_.emplace(number_, std::move(action));
}

bool cluster::run_until(instant limit, const std::function<bool()>& done) {
  for (std::size_t i = 0; i < size(); ++i) drain(i);  // the program may have called engines directly
  while (!done()) {
    if (steps_.empty() || steps_.front().at > limit) {
      now_ = std::max(now_, limit);
      return done();
    }
    std::pop_heap(steps_.begin(), steps_.end());
    const step next = std::move(steps_.back());
    steps_.pop_back();
    now_ = std::max(now_, next.at);
    switch (next.kind) {
      case what::frame:
        deliver(next.from, next.to, next.frame);
        break;
      case what::tick: {
        node& due = nodes_[next.to];
        if (!due.engine && due.tick == next.at) due.tick = instant{-1};  // the next process may start now
        if (!due.engine || due.paused || due.tick != next.at) break;  // outdated: another tick is scheduled
        due.tick = instant{-1};
        due.engine->self().time().wall();  // read regularly, as a node does
        due.engine->tick(now_);
        drain(next.to);
        break;
      }
      case what::action:
        actions_.extract(next.number).mapped()();
        for (std::size_t i = 0; i < size(); ++i) {
          if (nodes_[i].engine && nodes_[i].engine->next_tick() != nodes_[i].tick) drain(i);
        }
    }
  }
  return true;
}

void cluster::deliver(std::size_t from, std::size_t to, const bytes& frame) {
  node& target = nodes_[to];
  const auto blocked = blocked_.find({from, to});
  if (!target.engine || apart(from, to) || (blocked != blocked_.end() && !blocked->second)) {
    ++frames_.cut;
    return;
  }
  if (blocked != blocked_.end() || target.paused) {
    const auto waits = blocked != blocked_.end() ? clogged_[{from, to}].size() : target.waiting.size();
    ++(waits < most_waiting ? frames_.clogged : frames_.lost);
    if (waits == most_waiting) return;
    if (blocked != blocked_.end()) {
      clogged_[{from, to}].push_back(frame);
    } else {
      target.waiting.emplace_back(from, frame);
    }
    return;
  }
  ++frames_.delivered;
  if (on_frame) on_frame(from, to, frame);
  using gossip::arrival;
  const arrival accepted = nodes_[from].behind_nat ? arrival::one_way : arrival::accepted;
  target.engine->receive(frame, now_, {}, target.behind_nat ? arrival::through_nat : accepted);
  drain(to);
}

void cluster::send(std::size_t from, std::size_t to, bytes frame) {
  ++frames_.sent;
  frames_.sent_bytes += frame.size();
  if (apart(from, to) || !connect(from, to)) {
    ++frames_.cut;
    return;
  }
  const auto own = own_links_.find({from, to});
  const link& chosen = own == own_links_.end() ? links_ : own->second;
  if (chance(chosen.loss)) {
    ++frames_.lost;
    return;
  }
  instant leaves = now_;
  if (chosen.bytes_per_second != 0) {
    const auto takes = [&](std::uint64_t size) {
      return duration(static_cast<std::int64_t>(size * 1'000'000'000 / chosen.bytes_per_second));
    };
    instant& busy = busy_[{from, to}];
    if (busy - now_ > takes(chosen.queue_bytes)) {
      ++frames_.lost;
      return;
    }
    busy = leaves = std::max(busy, now_) + takes(frame.size());
  }
  int copies = 1;
  if (chance(chosen.duplicate)) {
    copies = 2;
    ++frames_.duplicated;
  }
  for (; copies > 0; --copies) {
    const auto spread = static_cast<std::uint64_t>((chosen.latency_max - chosen.latency_min).count()) + 1;
    auto latency = chosen.latency_min + duration(static_cast<std::int64_t>(random_() % spread));
    if (chance(chosen.straggle)) latency *= static_cast<std::int64_t>(10 + random_() % 91);
    push(leaves + latency, what::frame, from, to, copies == 1 ? std::move(frame) : frame);
  }
}

// Sends the frames of node i's engine and schedules its next tick.
void cluster::drain(std::size_t i) {
  node& process = nodes_[i];
  if (!process.engine || process.paused) return;
  while (auto out = process.engine->poll()) {
    if (chance(process.nonsense)) {
      std::vector<replica_id> ids;
      for (const node& each : nodes_) {
        if (each.engine) ids.push_back(each.engine->self().id());
      }
      out->frame = nonsense(out->frame, wire::cluster_tag(process.engine->options().cluster), ids, random_);
    }
    const auto to = number_of(out->endpoint);
    if (!to || *to >= size()) continue;
    if (!alive(*to) || out->endpoint == nodes_[*to].engine->options().endpoint)
      send(i, *to, std::move(out->frame));
  }
  if (const instant next = std::max(process.engine->next_tick(), now_); next != process.tick) {
    process.tick = next;
    push(next, what::tick, i, i);
  }
  if (after_step) after_step(i);
}

bool cluster::quiet(const std::set<std::size_t>* group) const {
  const gossip::engine* first = nullptr;
  for (std::size_t i = 0; i < size(); ++i) {
    if (!alive(i) || (group != nullptr && !group->contains(i))) continue;
    const gossip::engine& engine = *nodes_[i].engine;
    if (first == nullptr) first = &engine;
    if (!(engine.versions() == first->versions()) || engine.transferring() || engine.pending()) return false;
  }
  return true;
}

bool cluster::equal(const std::set<std::size_t>* group) const {
  if (!quiet(group)) return false;
  std::optional<std::uint64_t> first;
  for (std::size_t i = 0; i < size(); ++i) {
    if (!alive(i) || (group != nullptr && !group->contains(i))) continue;
    const auto hash = nodes_[i].engine->hash();
    if (!hash || (first && *first != *hash)) return false;
    first = hash;
  }
  return true;
}

gossip::counters cluster::totals() const {
  gossip::counters all = ended_;
  for (const node& each : nodes_) {
    if (each.engine) all = sum(all, each.engine->stats());
  }
  return all;
}

}  // namespace hearsay::sim

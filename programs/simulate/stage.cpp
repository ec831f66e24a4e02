// SPDX-License-Identifier: BSL-1.0
#include "stage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <chrono>
#include <set>

namespace simulate {
namespace {

using namespace std::chrono_literals;
using hearsay::gossip::kinds;

constexpr auto connect_time = 3s;
constexpr std::size_t max_bars = 240;
constexpr std::size_t max_notes = 200;

hearsay::sim::link link_of(const settings& config) {
  const auto max_latency = hearsay::sim::duration(static_cast<std::int64_t>(config.latency_ms * 1e6));
  return {.latency_min = max_latency / 4, .latency_max = max_latency, .loss = config.loss};
}

hearsay::gossip::options options_of(const settings& config, const hearsay::sim::topology& links) {
  hearsay::gossip::options options;
  options.mode = config.mode;
  options.fanout = config.fanout;
  options.retries = config.retries;
  options.round_min = options.round_max = 1s;
  for (const auto& each : links) options.max_peers = std::max(options.max_peers, each.size());
  return options;
}

}  // namespace

stage::stage(const settings& config, progress& progress_line)
    : config_(config),
      progress_(progress_line),
      links_(links_of(config)),
      layout_(layout_of(config)),
      cluster_(config.seed, link_of(config)),
      options_(options_of(config, links_)),
      alive_(config.nodes),
      history_(config.nodes),
      sets_(config.nodes),
      useful_frames_(config.frames),
      other_frames_(config.frames) {
  cluster_.add(links_, options_);
  for (std::size_t i = 0; i < size(); ++i) open(i);
  cluster_.run_until(connect_time, [this] {
    progress_.step(std::chrono::duration<double>(cluster_.now() - connect_time).count(), 0);
    return false;
  });
  start_ = cluster_.now();
  for (std::size_t i = 0; i < size(); ++i) history_[i].push_back({0, 0});
  cluster_.on_frame = [this](std::size_t from, std::size_t to, const hearsay::bytes& frame) {
    arrived(from, to, frame);
  };
  cluster_.after_step = [this](std::size_t) {  // a frame that arrived has had its effect
    if (arriving_) (frame_was_useful_ ? useful_frames_ : other_frames_).add(*arriving_);
    arriving_.reset();
  };
}

double stage::now() const { return std::chrono::duration<double>(cluster_.now() - start_).count(); }

void stage::open(std::size_t node) {
  sets_[node] = cluster_[node].open<updates>("updates");
  sets_[node]->on_change([this, node](const updates& changes) {
    frame_was_useful_ = true;
    for (const std::uint64_t each : changes) learn(node, static_cast<std::size_t>(each));
  });
}

void stage::enter(std::size_t node, int known) {
  auto& states = history_[node];
  if (!states.empty() && states.back().at == now()) states.pop_back();
  states.push_back({now(), known});
}

void stage::learn(std::size_t node, std::size_t update) {
  enter(node, history_[node].back().known | 1 << update);
  ++knowing_[update];
  spread_[update].emplace_back(now(), static_cast<double>(knowing_[update]) / static_cast<double>(alive_));
  note_when_all_know();
}

// Recomputes the shares after the number of live nodes has changed.
void stage::count() {
  for (std::size_t u = 0; u < written_; ++u) {
    spread_[u].emplace_back(now(), static_cast<double>(knowing_[u]) / static_cast<double>(alive_));
  }
  note_when_all_know();
}

void stage::note_when_all_know() {
  const bool all = all_know();
  if (all && !all_knew_) note("all nodes know all updates");
  all_knew_ = all;
}

void stage::write(std::size_t node) {
  const std::size_t number = written_++;
  writers_.emplace_back(node, now());
  cluster_[node].update(
      sets_[node], [&](updates& all, hearsay::replica& me) { all.add(me, number); }, cluster_.now());
  note(fmt::format("{} writes update {}", cluster_.name(node), number + 1));
  learn(node, number);
}

void stage::crash(std::size_t node) {
  const int known = history_[node].back().known;
  cluster_.crash(node);
  sets_[node].reset();
  --alive_;
  enter(node, -1);
  for (std::size_t u = 0; u < written_; ++u) knowing_[u] -= static_cast<std::size_t>(known >> u & 1);
  note(fmt::format("{} crashes", cluster_.name(node)));
  count();
}

void stage::restart(std::size_t node) {
  auto options = options_;
  for (const std::size_t each : links_[node]) options.seeds.push_back(cluster_.name(each));
  cluster_.restart(node, std::move(options));
  ++alive_;
  enter(node, 0);
  open(node);
  note(fmt::format("{} restarts without its memory", cluster_.name(node)));
  count();
}

std::vector<std::size_t> stage::cut_in_halves() {
  std::set<std::size_t> right;
  for (std::size_t i = 0; i < size(); ++i) {
    if (layout_[i].first >= 0) right.insert(i);
  }
  cluster_.cut(right);
  cuts_.push_back({now(), -1, 0});
  note(fmt::format("cut in two: {} nodes and {}", size() - right.size(), right.size()));
  return {right.begin(), right.end()};
}

void stage::cut_to_majorities() {
  const std::size_t reach = (size() + 2) / 4;
  cluster_.cut_to_majorities(reach);
  cuts_.push_back({now(), -1, reach});
  note(fmt::format("each node reaches only {} to either side", reach));
}

void stage::heal() {
  cluster_.heal();
  cuts_.back().to = now();
  note("the partition heals");
}

void stage::at(double when, std::function<void()> action) {
  cluster_.at(start_ + hearsay::sim::duration(static_cast<std::int64_t>(when * 1e9)), std::move(action));
}

void stage::run(double rounds) {
  const auto end = cluster_.now() + hearsay::sim::duration(static_cast<std::int64_t>(rounds * 1e9));
  cluster_.run_until(end, [this] {
    progress_.step(now(), share());
    return false;
  });
}

bool stage::converge() {
  const auto end = start_ + hearsay::sim::duration(static_cast<std::int64_t>(config_.limit * 1e9));
  const bool known = cluster_.run_until(end, [this] {
    progress_.step(now(), share());
    return all_know();
  });
  if (known) run(2);
  if (known && cluster_.equal()) return true;
  note("given up: not all nodes are equal");
  return false;
}

// An update that no live node knows is lost and does not count. Every node that knew it has crashed.
bool stage::all_know() const {
  return std::ranges::all_of(knowing_, [this](std::size_t n) { return n == alive_ || n == 0; });
}

double stage::share() const {
  std::size_t least = alive_;
  for (std::size_t u = 0; u < written_; ++u) least = std::min(least, knowing_[u]);
  return written_ == 0 ? 0 : static_cast<double>(least) / static_cast<double>(alive_);
}

void stage::note(std::string text) {
  if (notes_.size() < max_notes) notes_.emplace_back(now(), std::move(text));
}

void stage::arrived(std::size_t from, std::size_t to, const hearsay::bytes& frame) {
  const auto [opened, fault] = hearsay::wire::open(frame, hearsay::wire::cluster_tag(options_.cluster));
  if (fault != hearsay::wire::fault::none || opened.kind >= kinds) return;
  ++frames_seen_;
  arriving_ = arrival{now(), from, to, opened.kind};
  frame_was_useful_ = false;
  add_bytes(opened.kind, frame.size());
}

void stage::add_bytes(std::uint8_t kind, std::size_t size) {
  totals_[kind] += size;
  auto bar = static_cast<std::size_t>(now() / bar_width_);
  while (bar >= max_bars) {
    for (std::size_t i = 0; i < bars_.size(); ++i) {
      if (i % 2 == 0) {
        bars_[i / 2] = bars_[i];
      } else {
        for (std::size_t k = 0; k < kinds; ++k) bars_[i / 2][k] += bars_[i][k];
      }
    }
    bars_.resize((bars_.size() + 1) / 2);
    bar_width_ *= 2;
    bar = static_cast<std::size_t>(now() / bar_width_);
  }
  if (bar >= bars_.size()) bars_.resize(bar + 1);
  bars_[bar][kind] += size;
}

}  // namespace simulate

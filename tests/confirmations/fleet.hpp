// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <random>
#include <string>
#include <vector>

#include "tests/confirmations/tokens.hpp"

namespace confirmations {

using namespace std::chrono_literals;
namespace gossip = hearsay::gossip;
namespace sim = hearsay::sim;

/// A simulated cluster whose roles, limits and links a seed draws. It has some servers, of which the first
/// opens all objects, and one place for short jobs.
class fleet : public sim::cluster {
 public:
  struct role {
    bool disk = true;
    bool opens = true;       // false: it stores the objects of others
    bool knows_map = false;  // it merges the map without opening it
    bool leaf = false;
  };
  static constexpr std::size_t few_objects = 8;  // the limit of stores, if `floods`
  static constexpr gossip::duration slowest_disk = 30ms;

  explicit fleet(std::uint64_t seed) : cluster(seed), random_(seed * 7 + 1) {
    job = 3 + below(2);
    named = !one_in(5);
    floods = one_in(6);
    links_.latency_max = 1ms + up_to(one_in(2) ? 3ms : 40ms);
    links_.bytes_per_second = one_in(4) ? 30'000 : 0;
    set(links_);
    use_disks(up_to(slowest_disk));
    options_.hello_max = 2s;
    options_.set_aside_bytes = 40'000 + below(20'000);
    options_.flush_bytes = 300 + below(3'000);
    options_.chunk_bytes = 500 + below(8'000);
    if (!one_in(4)) options_.checkpoint_bytes = 1'000 + below(20'000);
    if (!one_in(3)) options_.log_bytes = 20'000 + below(20'000);
    if (seed % 2 == 0) options_.max_origins = 23;  // nodes fold two origins already
    for (std::size_t i = 0; i < 3; ++i) options_.seeds.push_back(name(i));
    roles.resize(job + 1);
    for (std::size_t i = 0; i <= job; ++i) {
      add(gossip::options());
      crash(i);
      if (i != 0) roles[i] = {!one_in(4), one_in(3), one_in(4), i == 3 && one_in(2)};
    }
    for (std::size_t i = 0; i < job; ++i) start(i, false);
  }

  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  bool one_in(std::size_t n) { return below(n) == 0; }
  gossip::duration up_to(gossip::duration most) {
    return gossip::duration(random_() % static_cast<std::uint64_t>(most.count()));
  }

  /// Starts a process in the place of a running one, if there is one.
  void start(std::size_t i, bool with_data) {
    const role& its = roles[i];
    note(i, fmt::format("starts {} (disk {}, opens {}, knows_map {}, leaf {})",
                        with_data ? "with its data" : "empty", its.disk, its.opens, its.knows_map, its.leaf));
    gossip::options own = options_;
    if (named) own.members->name = name(i);
    if (its.knows_map) own.make_object = tokens::make_map;
    if (floods && !its.opens) own.max_objects = few_objects;
    crash(i);
    set_behind_nat(i, its.leaf);
    with_data ? restart_with_data(i, own) : its.disk ? restart(i, own) : restart_without_disk(i, own);
    handles_[i] = its.opens ? tokens::open_all((*this)[i], now()) : tokens::handles();
  }
  void start_job() {
    roles[job] = {.disk = one_in(3), .leaf = one_in(4) && !(alive(3) && !alive(0))};
    start(job, false);
  }
  void lose_frames(double part) {
    links_.loss = part;
    set(links_);
  }

  /// Runs until `done()`, which it calls less and less often. Returns the last result.
  bool within(gossip::duration span, const std::function<bool()>& done) {
    for (const gossip::instant begun = now(); !done(); run_for(20ms + (now() - begun) / 4)) {
      if (now() - begun > span) return false;
    }
    return true;
  }

  /// The first problem of each node.
  std::string problems() {
    std::string all;
    for (std::size_t i = 0; i < size(); ++i) {
      auto found = alive(i) ? (*this)[i].health(now()) : std::vector<gossip::problem>();
      // The limits are small, so a table may stay nearly full.
      std::erase_if(found,
                    [](const auto& each) { return each.text.find(" of at most ") != std::string::npos; });
      if (!found.empty())
        all += fmt::format("\n  health of {}: {}: {}", name(i), found[0].name, found[0].text);
    }
    return all;
  }
  void note(std::size_t i, const std::string& what) {
    story_.push_back(fmt::format("{} ms: {} {}", now() / 1ms, name(i), what));
  }
  void require(bool holds, const std::string& what) {
    if (holds) return;
    const auto last = std::span(story_).last(std::min<std::size_t>(story_.size(), 22));
    throw sim::violation(fmt::format("{}, at {} ms (members {}, log_bytes {}){}\n  {}", what, now() / 1ms,
                                     named, options_.log_bytes, problems(), fmt::join(last, "\n  ")));
  }

  std::size_t job = 0;  // its place, and the number of servers
  bool named = false;
  bool floods = false;  // there will be too many objects for the stores
  std::vector<role> roles;

 private:
  std::mt19937_64 random_;
  sim::link links_;
  gossip::options options_;
  std::vector<std::string> story_;
  std::map<std::size_t, tokens::handles> handles_;  // without a handle, an erasure closes an object
};

}  // namespace confirmations

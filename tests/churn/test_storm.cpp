// SPDX-License-Identifier: BSL-1.0
//
// Storms in which processes come and go, so that nodes fold origins, prune members and pass writer ids on.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <vector>

#include "tests/catch.hpp"
#include "tests/churn/witness.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace churn::storm_test {

using namespace std::chrono_literals;

class storm {
 public:
  static constexpr std::size_t servers = 3, places = servers + 3;

  explicit storm(std::uint64_t seed) : random_(seed), all_(random_()) {
    links_.latency_max = 1ms + up_to(one_in(2) ? 3ms : 30ms);
    links_.duplicate = one_in(2) ? 0.1 : 0;
    links_.straggle = one_in(3) ? 0.02 : 0;
    all_.use_disks(up_to(10ms));
    options_.hello_max = 2s;
    options_.max_origins = one_in(4) ? 256 : 32 + below(32);
    options_.max_peers = 8;
    options_.checkpoint_bytes = one_in(3) ? options_.checkpoint_bytes : 500 + below(5'000);
    options_.log_bytes = one_in(3) ? below(5'000) : options_.log_bytes;
    options_.chunk_bytes = 200 + below(4'000);
    for (std::size_t i = 0; i < servers; ++i) options_.seeds.push_back(sim::cluster::name(i));
    named_ = one_in(2);
    erases_ = one_in(4);
    for (std::size_t i = 0; i < places; ++i) {
      all_.add(gossip::options());
      all_.crash(i);
    }
    for (std::size_t i = 0; i < servers; ++i) start(i, false);
  }

  void run() {
    for (int phase = 0; phase < 3; ++phase) {
      links_.loss = one_in(3) ? 0.1 : 0;
      all_.set(links_);
      for (std::size_t left = 40 + below(80); left > 0; --left) {
        one_in(6) ? disturb() : act_as_job(servers + below(places - servers));
        pass(up_to(one_in(10) ? 4s : 200ms));
      }
      calm_down();
      // All nodes have everything now, so one of them may lose its disk.
      if (const std::size_t i = below(servers); one_in(4)) backup_ ? restore(i) : start(i, false);
      if (one_in(4)) all_.sleep_for(one_in(2) ? 2h : 30h);
    }
  }

  gossip::counters totals() const { return all_.totals(); }

  std::string describe() const {
    const auto last = std::span(story_).last(std::min<std::size_t>(story_.size(), 30));
    return fmt::format("at {} ms, members {}, max_origins {}, log_bytes {}\n  {}", all_.now() / 1ms, named_,
                       options_.max_origins, options_.log_bytes, fmt::join(last, "\n  "));
  }

 private:
  enum class ending : std::uint8_t { no, stop, leave };

  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  bool one_in(std::size_t n) { return below(n) == 0; }
  gossip::duration up_to(gossip::duration most) {
    return gossip::duration(random_() % static_cast<std::uint64_t>(most.count()));
  }
  witness::object any_object() { return static_cast<witness::object>(below(witness::objects)); }
  void note(std::size_t i, const std::string& what) {
    story_.push_back(fmt::format("{} ms: n{} {}", all_.now() / 1ms, i, what));
  }

  void start(std::size_t i, bool with_data) {
    gossip::options own = options_;
    if (named_)
      own.members->name = i < servers || with_data ? sim::cluster::name(i) : fmt::format("job{}", ++jobs_);
    all_.crash(i);
    all_.set_behind_nat(i, i >= servers && one_in(4));
    // Nodes with different clocks disagree on which entries have ended.
    all_.clock_of(i).offset = i >= servers && one_in(3) ? static_cast<std::int64_t>(below(3'000)) - 2'000 : 0;
    has_disk_.at(i) = with_data || i < servers || one_in(4);
    with_data         ? all_.restart_with_data(i, own)
    : has_disk_.at(i) ? all_.restart(i, own)
                      : all_.restart_without_disk(i, own);
    ending_.at(i) = ending::no;
    handles_.at(i) = i == 0 || one_in(2) ? witness::open_all(all_[i], all_.now()) : witness::handles();
    note(i, fmt::format("starts as {}{}", all_[i].self().id(), with_data ? " with data" : ""));
  }

  void restore(std::size_t i) {
    note(i, "gets the backup");
    all_.restart(i, options_);
    all_.crash(i);
    all_.disk_of(i).restore(*backup_);
    start(i, true);
  }

  void end(std::size_t i) {
    const bool leaves = named_ && i >= servers && one_in(2);
    note(i, leaves ? "leaves" : "stops");
    all_[i].retire(all_.now());
    leaves ? all_[i].leave(all_.now()) : all_[i].stop(std::nullopt, all_.now(), !has_disk_.at(i));
    ending_.at(i) = leaves ? ending::leave : ending::stop;
  }

  // Lets time pass, and ends the processes that have stopped.
  void pass(gossip::duration span) {
    const auto reap = [this] {
      for (std::size_t i = 0; i < places; ++i) {
        if (!all_.alive(i) || ending_.at(i) == ending::no) continue;
        if (ending_.at(i) == ending::leave && all_[i].left(all_.now()))
          all_[i].stop(std::nullopt, all_.now());
        if (all_[i].stopped()) all_.crash(i);
      }
      return false;
    };
    all_.run_until(all_.now() + span, reap);
  }

  void write(std::size_t i, witness::object to) {
    witness_.write(all_[i], to, 1ms + std::chrono::duration_cast<std::chrono::milliseconds>(up_to(1s)),
                   all_.now());
    note(i, fmt::format("writes '{}' as {}", witness::names.at(to), all_[i].writer().author()));
  }

  void remove(std::size_t i) {
    const witness::object from = any_object();
    note(i, fmt::format("removes from '{}'", witness::names.at(from)));
    witness_.remove(all_[i], from, below(witness::keys), all_.now());
  }

  void erase(std::size_t i, witness::object which) {
    if (!all_.alive(i)) return;
    note(i, fmt::format("erases '{}'", witness::names.at(which)));
    witness_.erase(all_[i], which, all_.now());
  }

  void act_as_job(std::size_t i) {
    if (!all_.alive(i)) {
      backup_&& one_in(10) ? restore(i) : start(i, has_disk_.at(i) && one_in(2));
      if (!one_in(5)) all_.run_until(all_.now() + 1s, [&] { return all_[i].caught_up(); });
    }
    if (erases_ && one_in(20)) {
      const witness::object which = any_object();
      erase(below(servers), which);
      all_.run_for(1ms);  // too short for the job to learn of it
      write(i, which);
    }
    for (std::size_t left = below(4); left > 0; --left) write(i, any_object());  // also after `retire`
    if (one_in(8)) remove(i);
    if (one_in(12)) {
      pass(up_to(30ms));
      note(i, "crashes");
      all_.crash(i);
    } else if (ending_.at(i) == ending::no && !one_in(3)) {
      end(i);
    }
  }

  void disturb() {
    const std::size_t i = below(servers), which = below(12);
    if (!all_.alive(i)) return start(i, true);
    if (which == 0) note(i, "crashes"), all_.crash(i);
    if (which == 1 && ending_.at(i) == ending::no) end(i);
    if (which == 2) {
      const std::size_t other = below(places);
      note(i, fmt::format("is cut off with n{}", other));
      all_.cut({i, other});
    }
    if (which == 3 || which == 4) note(i, "heals"), all_.heal();
    if (which == 5) note(i, "makes a backup"), backup_ = all_.disk_of(i).records();
    if (which == 6 && erases_) erase(i, any_object());
    if (which == 7) note(i, "waits while nodes forget folded origins"), pass(40s);
    if (which == 8) remove(i);
    if (which > 8) write(i, any_object());
  }

  void calm_down() {
    note(0, "calms down");
    all_.heal();
    links_.loss = 0;
    all_.set(links_);
    pass(3s);
    witness::content before;
    for (std::size_t i = 0; i < places; ++i) {
      if (ending_.at(i) != ending::no) all_.crash(i);
      if (!all_.alive(i) && i < servers) start(i, true);
    }
    for (std::size_t i = 0; i < places; ++i) {
      if (!all_.alive(i)) continue;
      handles_.at(i) = witness::open_all(all_[i], all_.now());
      before.merge(witness::read(all_[i], all_.now()));
    }
    for (const gossip::instant begun = all_.now();;) {
      const std::uint64_t payload = all_.totals().payload_out;
      all_.run_for(12s);  // with an audit
      if (all_.equal() && all_.totals().payload_out == payload) break;
      if (all_.now() - begun > 15min) throw sim::violation("the nodes do not become equal and silent");
    }
    for (std::size_t i = 0; i < places; ++i) {
      // A small log can lose such writes, and the node reports that.
      if (all_.alive(i) && options_.log_bytes == gossip::options().log_bytes)
        witness_.judge_survivors(all_[i], all_.now());
    }
    witness_.judge(all_[0], std::move(before), all_.now());
    if (all_.totals().collisions != 0) throw sim::violation("two events have had the same dot or stamp");
  }

  std::mt19937_64 random_;
  sim::cluster all_;
  sim::link links_;
  gossip::options options_;
  bool named_ = false, erases_ = false;
  std::size_t jobs_ = 0;
  std::array<bool, places> has_disk_{};
  std::array<ending, places> ending_{};
  std::array<witness::handles, places> handles_;
  std::optional<std::map<std::string, hearsay::bytes>> backup_;
  witness witness_;
  std::vector<std::string> story_;
};

// In this one, a peer folds entries between two answers of a comparison.
TEST_CASE("a copy does not wait for entries that its peer has folded") { CHECK_NOTHROW(storm(5902).run()); }

TEST_CASE("a write follows those of the process before it, even if its clock is behind an erasure") {
  CHECK_NOTHROW(storm(19584).run());
}

TEST_CASE("while processes come and go, no dot is used twice, and no write is lost or comes back") {
  constexpr std::size_t most_failures = 10;
  std::uint64_t storms = 0, failures = 0, folds = 0, tickets = 0;
  for (const std::uint64_t seed : testing::seeds(testing::scaled(200U), 20'000)) {
    ++storms;
    storm weather(seed);
    try {
      weather.run();
    } catch (const std::exception& failure) {
      if (++failures <= most_failures)
        fmt::print("seed {}: {}, {}\nreplay: {}\n", seed, failure.what(), weather.describe(),
                   sim::replay(seed));
    }
    folds += weather.totals().folds;
    tickets += weather.totals().tickets_used;
  }
  fmt::print("{} storms, {} folds, {} processes with a ticket\n", storms, folds, tickets);
  CHECK(failures == 0);
  if (storms < 20) return;  // a replay
  CHECK(folds > 10 * storms);
  CHECK(tickets > 10 * storms);
}

}  // namespace churn::storm_test

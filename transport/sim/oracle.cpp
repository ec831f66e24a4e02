// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/g_counter.hpp>
#include <hearsay/sim/oracle.hpp>

#include "oracle_judge.hpp"
#include "oracle_plan.hpp"

namespace hearsay::sim {
namespace {

using namespace std::chrono_literals;

constexpr duration progress_limit = 5min;  // for check 5; without a log, an update waits for a comparison
constexpr duration end_limit = 15min;      // for check 4
constexpr duration clock_delay = 65s;      // until a running node follows a jump of its clock

detail::subject counter_named(const std::string& name) {
  return detail::subject_of<g_counter>(
      name, [](g_counter& counter, replica& me, choice&) { return counter.increment(me); });
}

// The second object in updates of two objects, and the small object of check 5. Both are open on every node,
// and never erased.
const std::vector<detail::subject>& own_objects() {
  static const std::vector all{counter_named("oracle.twin"), counter_named("oracle.probe")};
  return all;
}

// One storm: random updates and faults, and then a calm in which the nodes have to converge.
class judged_storm {
 public:
  // The last objects of the plan are `own_objects`.
  judged_storm(const detail::plan& settings, std::uint64_t seed, oracle_counts& counts)
      : plan_(settings),
        twin_(settings.objects.size() - 2),
        probe_(settings.objects.size() - 1),
        counts_(counts),
        random_(seed),
        all_(random_(), settings.links),
        judge_(all_, settings, counts) {}

  void run() {
    if (plan_.disks) all_.use_disks(plan_.disk_latency);
    all_.after_step = [this](std::size_t i) { judge_.step(i, one_in(plan_.read_every)); };
    all_.on_frame = [this](std::size_t from, std::size_t to, const bytes& frame) {
      const auto time = static_cast<std::uint64_t>(all_.now().count());
      for (const std::uint64_t each : {std::uint64_t{from}, std::uint64_t{to}, time, wire::hash(frame)})
        counts_.checksum = counts_.checksum * 31 + each;
      counts_.fragments +=
          frame.size() > 3 && frame[3] == std::byte{static_cast<std::uint8_t>(gossip::kind::fragment)} ? 1
                                                                                                       : 0;
      if (frame.size() > plan_.options.wire.frame_bytes && !std::exchange(long_frame_, true))
        note(from, fmt::format("sends a frame of {} bytes, above frame_bytes", frame.size()));
    };
    for (std::size_t i = 0; i < plan_.nodes; ++i) {
      all_.add(plan_.options);
      all_.set_behind_nat(i, behind_nat(i));
      begin_process(i, false);
    }
    counts_.storms_with_nats += plan_.behind_nat != 0 ? 1 : 0;
    for (std::size_t left = plan_.actions; left > 0; --left) {
      if (plan_.moves && left % 7 == 0 && all_.alive(0)) move(0);  // the others stay where the seeds are
      const bool long_run = plan_.absences && one_in(6);
      const std::size_t i = below(plan_.nodes), o = below(twin_);
      long_run ? act_in_the_long_run(i, o) : act(i, o);
      all_.run_for(up_to(one_in(2) ? 20ms : 400ms));
    }
    calm_down();
    check_end();
  }

  // The time and the latest faults.
  std::string describe() const {
    constexpr std::size_t most = 24;
    std::string out = ", at " + detail::seconds_of(all_.now()) + "\n  faults:";
    for (std::size_t n = faults_.size() - std::min(faults_.size(), most); n < faults_.size(); ++n)
      out += " " + faults_[n] + ";";
    return out;
  }

 private:
  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }
  bool one_in(std::uint64_t n) { return random_() % n == 0; }
  duration up_to(duration most) {
    return duration(random_() % (static_cast<std::uint64_t>(most.count()) + 1));
  }
  const std::string& name(std::size_t o) const { return plan_.objects[o]->name; }
  void note(std::size_t i, const std::string& what) {
    faults_.push_back(fmt::format("{} {} {}", detail::seconds_of(all_.now()), cluster::name(i), what));
  }

  bool behind_nat(std::size_t i) const { return i + plan_.behind_nat >= plan_.nodes; }

  void move(std::size_t i) {
    note(i, "gets a new address");
    ++counts_.moves;
    all_.move(i);
  }

  void act(std::size_t i, std::size_t o) {
    const std::uint64_t which = below(100);
    if (!all_.alive(i)) {
      if (which < 60) restart(i, plan_.disks && !one_in(5));
    } else if (which < 58) {
      update(i, o);
    } else if (which < 62) {
      judge_.open(i, o);
    } else if (which < 66) {
      crash_soon(i);
    } else if (which < 71) {
      cut(i);
    } else if (which < 78) {
      heal();
    } else if (which < 88) {
      read_slowly(i, o);
    } else if (which < 92) {
      erase(i, o);
    } else if (which < 98) {
      change_clock(i);
    } else {
      check_progress(i);
    }
  }

  void act_in_the_long_run(std::size_t i, std::size_t o) {
    const std::uint64_t which = below(100);
    if (which < 40) {
      stay_away(i, o);
    } else if (which < 65) {
      if (all_.alive(i)) stop_and_start(i);
    } else if (which < 85 && plan_.disks) {
      note(i, "makes a backup");
      backup_.emplace(all_.disk_of(i).records(), judge_.notes_of(i));
    } else if (backup_ && plan_.crashes) {
      restore(i);
    }
  }

  // A node is off or cut off, while all others and perhaps the node itself change an object. Then time
  // passes.
  void stay_away(std::size_t i, std::size_t o) {
    release_all();
    if (all_.alive(i)) plan_.crashes&& one_in(2) ? crash(i) : cut(i);
    for (std::uint64_t left = below(8); left > 0; --left) {
      if (const std::size_t writer = below(plan_.nodes); all_.alive(writer)) update(writer, o);
      all_.run_for(up_to(100ms));
    }
    release_all();
    if (const std::size_t other = below(plan_.nodes); all_.alive(other) && one_in(2)) stop_and_start(other);
    std::vector<std::function<void()>> saved;
    for (std::size_t each = 0; each < plan_.nodes; ++each) saved.push_back(judge_.when_saved(each));
    const duration span = one_in(2) ? 5h + up_to(7h) : one_in(2) ? up_to(96h) : up_to(90 * 24h);
    faults_.push_back(
        fmt::format("{} all sleep for {}", detail::seconds_of(all_.now()), detail::seconds_of(span)));
    counts_.storms_with_absences += std::exchange(slept_, true) ? 0 : 1;
    judge_.sleep_until(all_.now() + span);
    all_.sleep_for(span);
    // Nodes remove tombstones at once. They forget members, and fold their origins, within three minutes.
    all_.run_for(plan_.options.members && one_in(3) ? 190s : 20s);
    for (const auto& each : saved) each();
  }

  // The next process is a new writer, or continues the last one.
  void stop_and_start(std::size_t i) {
    if (!plan_.crashes) return;
    release_all();
    const bool same_writer = plan_.disks && one_in(2);
    note(i, same_writer ? "stops, and starts as the same writer" : "retires");
    ++counts_.stops;
    if (!same_writer) all_[i].retire(all_.now());
    all_.run_until(all_.now() + 10s, [&] { return !all_[i].pending(); });
    all_.run_for(up_to(200ms));
    all_.crash(i);
    judge_.crashed(i);
    if (!same_writer) return restart(i, plan_.disks);
    all_.restart_as_same_writer(i, plan_.options);
    begin_process(i, true);
  }

  // The backup may be of another node, which goes on running.
  void restore(std::size_t i) {
    if (all_.alive(i)) crash(i);
    note(i, "gets the backup");
    ++counts_.restores;
    all_.disk_of(i).restore(backup_->first);
    judge_.restored(i, backup_->second);
    restart(i, true);
  }

  void begin_process(std::size_t i, bool with_data) {
    judge_.started(i, with_data);
    for (std::size_t o = 0; o <= probe_; ++o) {
      if (o >= twin_ || !one_in(4)) judge_.open(i, o);
    }
  }

  void restart(std::size_t i, bool with_data) {
    note(i, with_data ? "restarts with data" : "restarts empty");
    with_data ? all_.restart_with_data(i, plan_.options) : all_.restart(i, plan_.options);
    begin_process(i, with_data);
  }

  // Crashes a node after some more steps. A step is a frame, a tick or the end of a write.
  void crash_soon(std::size_t i) {
    if (!plan_.crashes) return;
    std::uint64_t steps = below(one_in(2) ? 10 : 100);
    all_.run_until(all_.now() + 300ms, [&] { return steps-- == 0; });
    crash(i);
  }

  void crash(std::size_t i) {
    note(i, "crashes");
    ++counts_.crashes;
    all_.crash(i);
    judge_.crashed(i);
    std::erase_if(holds_, [i](const auto& each) { return each.first.first == i; });
  }

  void update(std::size_t i, std::size_t o) {
    judge_.open(i, o);
    if (judge_.busy(i, o)) return;
    const bool large = one_in(plan_.most_changes > 100 ? 12 : 4);
    const std::size_t changes =
        1 + below(large ? plan_.most_changes : std::min<std::size_t>(plan_.most_changes, 3));
    const auto lifetime = plan_.lifetimes[below(plan_.lifetimes.size())];
    const deadline until = lifetime == 0ms ? deadline() : all_[i].self().time().after(lifetime);
    const bool slow = plan_.busy_objects && one_in(10);
    const choice draw(random_(), plan_.keys, plan_.text_bytes, until);
    !slow&& one_in(6) ? judge_.update_both(i, o, twin_, changes, draw)
                      : judge_.update(i, o, changes, draw, slow);
    if (slow) release_later(i, o, "updates");
    if (large && one_in(5)) return crash_while_saving(i);
    if (one_in(large ? 4 : 25)) crash_soon(one_in(3) ? live_node(i) : i);
  }

  // Crashes a writer between its flush and the end of its writes, and restarts it with what its disk has.
  void crash_while_saving(std::size_t i) {
    if (!plan_.crashes || !plan_.disks) return;
    all_.run_for(plan_.options.flush_delay + up_to(plan_.disk_latency));
    crash(i);
    restart(i, true);
  }

  // A random live node, or `otherwise`.
  std::size_t live_node(std::size_t otherwise) {
    const std::size_t i = below(plan_.nodes);
    return all_.alive(i) ? i : otherwise;
  }

  void read_slowly(std::size_t i, std::size_t o) {
    if (!plan_.busy_objects || judge_.busy(i, o)) return;
    judge_.open(i, o);
    judge_.read(i, o, true);
    release_later(i, o, "reads");
    if (one_in(4)) erase(live_node(i), o);
  }

  void release_later(std::size_t i, std::size_t o, const char* use) {
    const duration span = up_to(one_in(2) ? 50ms : 3s);
    note(i, fmt::format("{} '{}' for {}", use, name(o), detail::seconds_of(span)));
    const std::uint64_t number = holds_[{i, o}] = ++counts_.busy_objects;
    all_.at(all_.now() + span, [this, i, o, number] {
      const auto found = holds_.find({i, o});
      if (found == holds_.end() || found->second != number || keep_holds_) return;
      holds_.erase(found);
      judge_.release(i, o);
      if (one_in(2)) judge_.read(i, o);
    });
  }

  void release_all() {
    for (const auto& [where, number] : std::exchange(holds_, {})) judge_.release(where.first, where.second);
  }

  void erase(std::size_t i, std::size_t o) {
    if (!plan_.erases) return;
    note(i, fmt::format("erases '{}'", name(o)));
    ++counts_.erases;
    judge_.erase(i, o);
  }

  void cut(std::size_t i) {
    const std::size_t other = below(plan_.nodes);
    broken_ = true;
    if (one_in(4) && other != i) {
      note(i, "cannot send to " + cluster::name(other));
      return all_.cut(i, other);
    }
    note(i, i == other ? "is cut off" : "is cut off with " + cluster::name(other));
    cut_off_ = {i, other};
    all_.cut(cut_off_);
  }

  void heal() {
    if (std::exchange(broken_, false)) faults_.push_back(detail::seconds_of(all_.now()) + " all links heal");
    cut_off_.clear();
    all_.heal();
  }

  // Sets a clock wrong, or corrects the one that is wrong.
  void change_clock(std::size_t i) {
    if (plan_.clock_error == 0ms) return;
    if (wrong_clock_) {
      i = *wrong_clock_;
      correct_clock();
    } else if (judge_.clocks_right()) {
      const auto half = static_cast<std::uint64_t>(plan_.clock_error.count() / 2);
      const auto error = static_cast<std::int64_t>(half + random_() % half);
      all_.clock_of(i).offset = one_in(4) ? -error : error;
      note(i, fmt::format("has a clock error of {} s", all_.clock_of(i).offset / 1000));
      wrong_clock_ = i;
      clock_was_wrong_ = true;
    }
    if (plan_.crashes && all_.alive(i) && one_in(3)) {  // a process that starts believes its clock
      crash_soon(i);
      restart(i, plan_.disks);
    } else if (!one_in(4)) {
      all_.run_for(clock_delay);
    }
  }

  void correct_clock() {
    note(*wrong_clock_, "has the right time");
    all_.clock_of(*wrong_clock_) = {};
    wrong_clock_.reset();
  }

  // Check 5. Busy objects stay busy meanwhile.
  void check_progress(std::size_t writer) {
    if (plan_.options.members && clock_was_wrong_) return;  // announcements with future stamps have to wait
    const auto together = [&](std::size_t i) {
      return all_.alive(i) && cut_off_.contains(i) == cut_off_.contains(writer);
    };
    bool relay = false;  // two nodes behind NATs need a third one
    for (std::size_t i = 0; i < plan_.nodes; ++i) relay |= together(i) && !behind_nat(i);
    if (!relay) return;
    note(writer, "tests progress");
    all_.heal();
    all_.cut(cut_off_);
    keep_holds_ = true;
    judge_.update(writer, probe_, 1, choice(0, 1, 1, {}));
    const instant limit = all_.now() + progress_limit;
    for (std::size_t i = 0; i < plan_.nodes; ++i) {
      if (!together(i)) continue;
      for (judge_.read(i, probe_); !judge_.has_latest(i, probe_); judge_.read(i, probe_)) {
        if (all_.now() > limit) {
          throw violation(
              fmt::format("check 5 (progress): a small update by {} does not arrive\n  object '{}' on {}",
                          cluster::name(writer), name(probe_), cluster::name(i)));
        }
        all_.run_for(100ms);
      }
    }
    keep_holds_ = false;
    release_all();
  }

  void calm_down() {
    release_all();
    heal();
    all_.set(link{});
    if (wrong_clock_) correct_clock();
    for (std::size_t i = 0; i < plan_.nodes; ++i) {
      if (!all_.alive(i)) restart(i, plan_.disks);
      for (std::size_t o = 0; o < probe_; ++o) judge_.open(i, o);
    }
    all_.run_until(all_.now() + 2 * clock_delay, [this] { return judge_.clocks_right(); });
  }

  // Check 4. The nodes are silent if they send no batch and no part for some audits.
  void check_end() {
    const instant limit = all_.now() + end_limit;
    for (duration pause = 2 * (plan_.options.audit_interval + plan_.options.round_max);; pause += pause / 2) {
      const std::uint64_t payload = all_.totals().payload_out;
      all_.run_for(pause);
      const bool silent = all_.totals().payload_out == payload || judge_.stamps_wait();
      if (!silent && all_.now() < limit) continue;
      const std::string lacking = judge_.lacking();
      if (silent && lacking.empty()) return;
      if (all_.now() < limit) continue;
      throw violation("check 4 (the end): " + (lacking.empty() ? "the nodes do not fall silent" : lacking));
    }
  }

  const detail::plan& plan_;
  const std::size_t twin_, probe_;
  oracle_counts& counts_;
  std::mt19937_64 random_;
  cluster all_;
  detail::judge judge_;
  std::vector<std::string> faults_;
  std::map<std::pair<std::size_t, std::size_t>, std::uint64_t> holds_;  // their numbers, by node and object
  bool keep_holds_ = false;
  std::set<std::size_t> cut_off_;
  bool broken_ = false;  // a link is cut
  std::optional<std::size_t> wrong_clock_;
  bool clock_was_wrong_ = false;
  bool slept_ = false;
  std::optional<std::pair<std::map<std::string, bytes>, detail::judge::disk_notes>> backup_;
  bool long_frame_ = false;  // a frame was too long for its receiver
};

}  // namespace

void oracle::add(detail::subject object) {
  if (object.name.starts_with("oracle.") ||
      std::ranges::find(subjects_, object.name, &detail::subject::name) != subjects_.end())
    throw std::invalid_argument(fmt::format("sim::oracle: the name '{}' is in use", object.name));
  subjects_.push_back(std::move(object));
}

void oracle::run(std::uint64_t seed) {
  if (subjects_.empty()) throw std::logic_error("sim::oracle: add an object before the first run");
  ++totals_.storms;
  std::mt19937_64 random(seed);
  detail::plan settings(random, options_, subjects_);
  for (const detail::subject& each : own_objects()) settings.objects.push_back(&each);
  judged_storm weather(settings, random(), totals_);
  try {
    weather.run();
  } catch (const std::exception& failure) {
    throw violation(fmt::format("seed {}: {}{}\n  settings: {}", seed, failure.what(), weather.describe(),
                                settings.describe()));
  }
}

}  // namespace hearsay::sim

// SPDX-License-Identifier: BSL-1.0
#include <array>
#include <bitset>
#include <cstdint>
#include <random>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace trouble_test {

using namespace hearsay;
using namespace std::chrono_literals;

namespace {

using names = or_set<std::uint64_t>;
using numbers = std::bitset<4096>;

/// In the text, each element is a run of a character of its own. Words would not do: the text of a damaged
/// node can end within a word, and what that node appends then divides the word on all others.
constexpr std::size_t run_length = 4;
std::string run_of(std::uint64_t element) {
  std::string run;
  for (std::size_t i = 0; i < run_length; ++i)  // U+4000 + element
    run += {'\xe4', static_cast<char>(0x80 + element / 64), static_cast<char>(0x80 + element % 64)};
  return run;
}

/// The elements of which a text has all characters, each once.
numbers elements_in(const std::string& text) {
  std::array<std::size_t, numbers().size()> counts{};
  for (std::size_t at = 0; at < text.size(); at += 3)
    ++counts[static_cast<std::size_t>((text.at(at + 1) & 63) * 64 + (text.at(at + 2) & 63))];
  numbers found;
  for (std::size_t each = 0; each < counts.size(); ++each) found[each] = counts[each] == run_length;
  return found;
}

/// Three members that write all the time. The first one has trouble with its disk and its clock.
class members {
 public:
  explicit members(std::uint64_t seed) : random_(seed), all_(seed, {.latency_max = 5ms}) {
    options_.seeds = {sim::cluster::name(0), sim::cluster::name(1), sim::cluster::name(2)};
    membership::options& members = options_.members.emplace();
    members.forget_after = 10min;
    members.fold_interval = 5s;
    members.keep_removals = 5min;
    options_.checkpoint_bytes = 500 + random_() % 5'000;
    options_.chunk_bytes = 100 + random_() % 2'000;
    if (random_() % 2 == 0) options_.log_bytes = 4'000 + random_() % 20'000;
    all_.use_disks(random_() % 20 * 1ms);
    for (std::size_t i = 0; i < 3; ++i) all_.add(options_);
  }

  void trouble() {
    switch (random_() % 6) {
      case 0:
        return all_.disk_of(0).lose();
      case 1:
        all_.disk_of(0).stuck = !all_.disk_of(0).stuck;
        return;
      case 2: {
        const auto& records = all_.disk_of(0).records();
        if (records.empty()) return;
        return all_.disk_of(0).damage(
            std::next(records.begin(), static_cast<std::ptrdiff_t>(random_() % records.size()))->first);
      }
      case 3:
        all_.clock_of(0).offset = (static_cast<std::int64_t>(random_() % 5) - 2) * 300'000;
        return;
      default:
        all_.disk_of(0).stuck = false;
        all_.restart_with_data(0, options_);
    }
  }

  void write(std::size_t i) {
    const std::uint64_t element = ++last_;
    all_[i].update(
        all_[i].open<names>("names"), [&](auto& set, auto& me) { return set.add(me, element); }, all_.now());
    all_[i].update(
        all_[i].open<text>("text"),
        [&](auto& text, auto& me) {
          return text.insert(me, random_() % 2 == 0 ? 0 : text.size(), run_of(element));
        },
        all_.now());
    had_[i].set(element);
  }

  /// The elements that a node has in both objects.
  numbers elements(std::size_t i) {
    const numbers in_text =
        all_[i].open<text>("text")->read([](const text& all) { return elements_in(all.str()); });
    numbers in_set;
    all_[i].open<names>("names")->read([&](const names& set) {
      for (const std::uint64_t each : set) in_set.set(each);
    });
    return in_text & in_set;
  }

  void run(sim::duration span) {
    for (const auto end = all_.now() + span; all_.now() < end;) {
      all_.run_for(std::chrono::milliseconds(random_() % 200));
      if (random_() % 30 == 0) trouble();
      write(random_() % 3);
      if (random_() % 10 == 0) check();
    }
    all_.disk_of(0).stuck = false;
    all_.clock_of(0).offset = 0;
    all_.restart_with_data(0, options_);
    elements(0);
    const auto equal = [&] { return elements(0) == elements(1) && elements(1) == elements(2); };
    for (const auto end = all_.now() + 3min; all_.now() < end && !equal();) all_.run_for(1s);
    CHECK(equal());
    check();
  }

  /// What one of the healthy nodes has written or received never disappears.
  void check() {
    for (std::size_t i = 1; i < 3; ++i) {
      const auto here = elements(i);
      REQUIRE((had_[i] & ~here).none());
      had_[i] = here;
    }
  }

 private:
  std::mt19937_64 random_;
  gossip::options options_;
  sim::cluster all_;
  std::uint64_t last_ = 0;
  std::array<numbers, 3> had_;
};

}  // namespace

TEST_CASE("trouble with the disk and the clock of one node costs the others nothing") {
  for (const std::uint64_t seed : testing::seeds(testing::scaled(30u), 5'000)) {
    INFO("replay: " << sim::replay(seed));
    members(seed).run(120s);
  }
}

}  // namespace trouble_test

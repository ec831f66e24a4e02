// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/catch.hpp"

namespace marks_test {

using namespace hearsay;
using namespace std::chrono_literals;

struct fields {
  text body;
  hearsay::marks marks;
};
using article = product<fields>;

TEST_CASE("marks stay with their words and do not pile up, through two days of slow links and faults") {
  sim::cluster all(1,
                   {.latency_min = 100ms, .latency_max = 100ms, .loss = 0.02, .bytes_per_second = 128 << 10});
  auto options = gossip::options::wan();
  options.seeds = {all.name(0)};
  options.log_bytes = 0;  // so that all changes travel in comparisons
  options.members->keep_removals = 1h;
  all.use_disks(5ms);
  const auto open = [&](std::size_t i) { return all[i].open<article>("article", all.now()); };
  for (std::size_t i = 0; i < 3; ++i) all.add(options), open(i);
  // Appends words, marks all but their last character, and erases some from the end.
  const auto write = [&](std::size_t i, const std::string& words, const std::string& name,
                         std::size_t erased) {
    const auto change = [&](article& x, replica& me) {
      const std::size_t end = x->body.size();
      x.update(&fields::body, [&](text& body) { body.insert(me, end, words); });
      x.update(&fields::marks, [&](marks& of) { of.add(me, x->body, {end, words.size() - 1, name}); });
      x.update(&fields::body, [&](text& body) { body.erase(me, body.size() - erased, erased); });
    };
    all[i].update(open(i), change, all.now());
    all.run_for(15min);
  };

  write(0, std::string(2'000, 'x') + "..", "link", 2);  // ends at a tombstone
  std::size_t most = 0;
  for (std::size_t step = 0; step < 192; ++step) {
    if (step == 40 || step == 42) all.clock_of(2).offset = step == 40 ? 86'400'000 : 0;
    if (step % 50 == 25) all.restart_with_data(1, options), open(1);
    if (step == 110) all.restart(2, options), open(2), all.run_for(1min);  // without its data
    step % 10 == 7 ? all.cut({step % 3}) : all.heal();
    write(step % 3, "draft.", "comment " + std::to_string(step), 6);
    most = std::max(most, open(0)->read([](const article& x) { return metrics_of(x->marks).dots; }));
  }
  CHECK(most <= 20);  // the comments of four times `keep_removals`
  all.run_for(5h);
  REQUIRE(all.run_until(all.now() + 10min, [&] { return all.equal(); }));
  const article x = open(2)->read([](const article& now) { return now; });
  CHECK(x->marks.spans(x->body) == std::vector<marked_span>{{0, 2'000, "link"}});
  CHECK(metrics_of(x->marks).dots == 1);
}

}  // namespace marks_test

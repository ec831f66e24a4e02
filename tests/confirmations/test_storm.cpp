// SPDX-License-Identifier: BSL-1.0
//
// Storms that put each success which a node reports to the test. The other nodes are destroyed with their
// disks, and a new node has to get the updates from what is left.
#include <algorithm>
#include <map>

#include "tests/catch.hpp"
#include "tests/confirmations/fleet.hpp"
#include "tests/effort.hpp"
#include "tests/seeds.hpp"

namespace confirmations {

using tally = std::map<std::string, std::size_t>;
using content = std::array<tokens::token_set, tokens::names.size()>;
using records = std::map<std::string, hearsay::bytes>;

class storm {
 public:
  storm(std::uint64_t seed, tally& counts) : all_(seed), counts_(counts), asks_status_(seed % 5 == 3) {}

  void run() {
    calm_down();
    for (int left = 3; left > 0; --left) {
      if (!all_.floods && all_.one_in(4)) roll_back();
      if (!all_.floods && all_.one_in(3)) erase(all_.below(all_.job), any_object()), calm_down();
      if (all_.floods) flood();
      // If the last node with an update is destroyed, a node that had refused it stays incomplete.
      if (!test_a_call()) return;
      calm_down();
    }
    check_every_wait();
  }

 private:
  struct write {
    std::size_t object;
    tokens::token token;
    bool concurrent;  // with the last erasure, as far as the writer and its peers could know
  };

  std::size_t any_object() { return all_.below(tokens::names.size()); }
  std::size_t any_writer() {
    const std::size_t i = all_.below(all_.job);
    return all_.roles[i].opens ? i : 0;
  }
  bool knows_era(std::size_t i, std::size_t object) {
    return all_[i].objects().era(tokens::names.at(object)) == eras_.at(object);
  }
  content read(gossip::engine& node) {
    content found;
    for (std::size_t object = 0; object < found.size(); ++object)
      found.at(object) = tokens::read(node, object, next_.at(object), all_.now());
    return found;
  }
  std::string lacking(gossip::engine& node, const content& owed) {
    const content found = read(node);
    for (std::size_t object = 0; object < found.size(); ++object) {
      if (!std::ranges::includes(found.at(object), owed.at(object)))
        return fmt::format("the {} has [{}], and not all of [{}]", tokens::names.at(object),
                           fmt::join(found.at(object), " "), fmt::join(owed.at(object), " "));
    }
    return {};
  }

  write write_at(std::size_t i, std::size_t object) {
    if (next_.at(object) == tokens::counter_bits) object = 0;
    bool all_know = i == all_.job;  // only a job has started after the erasure for certain
    for (std::size_t server = 0; server < all_.job; ++server)
      all_know = all_know && knows_era(server, object);
    tokens::write(all_[i], object, next_.at(object), all_.now());
    return {object, next_.at(object)++, !knows_era(i, object) && !all_know};
  }
  void erase(std::size_t i, std::size_t object) {
    all_.note(i, "erases the " + tokens::names.at(object));
    all_[i].erase(tokens::names.at(object), all_.now());
    eras_.at(object) = all_[i].objects().era(tokens::names.at(object));
    all_.run_for(40ms);  // until its disk has that
  }
  // Makes more updates than a store has room for.
  void churn(std::size_t i) {
    all_.note(i, "overwrites");
    const gossip::duration pause = 4ms + all_.up_to(40ms);
    for (int left = 50; left > 0; --left, all_.run_for(pause)) tokens::overwrite(all_[i], 1, 900, all_.now());
  }
  void flood() {
    all_.note(0, "makes too many objects, and erases them");
    std::vector<std::string> rooms;
    while (rooms.size() < fleet::few_objects) {
      rooms.push_back(fmt::format("room {} {}", all_.now() / 1ms, rooms.size()));
      all_[0].update(
          all_[0].open<tokens::set>(rooms.back(), all_.now()),
          [](auto& set, auto& me) { set.add(me, tokens::token{0}); }, all_.now());
    }
    write_at(0, any_object());
    all_.run_for(2s);
    // A store forgets these erasures, so it must not get the writes after them: from another origin, or a
    // copy.
    if (const std::size_t i = 1 + all_.below(all_.job - 1); all_.roles[i].disk) all_.start(i, true);
    for (int times = 0; times < 2; ++times, all_.run_for(3s)) {
      for (const std::string& each : rooms) all_[0].erase(each, all_.now());
    }
    calm_down();
  }
  void make_trouble() {
    all_.lose_frames(all_.one_in(2) ? 0.1 : 0);
    for (std::size_t left = all_.below(8); left > 0; --left, all_.run_for(all_.up_to(300ms))) {
      const std::size_t i = all_.below(all_.job), which = all_.below(8);
      if (which == 0) all_.note(i, "is cut off"), all_.cut({i});
      if (which == 1) all_.heal();
      if (which == 2 && all_.roles[i].disk) all_.start(i, true);
      if (which == 3 && !all_.floods) erase(i, any_object());
      if (which == 4) churn(any_writer());
      if (which > 4) write_at(any_writer(), any_object());
    }
  }
  void end_trouble() {
    all_.heal();
    all_.lose_frames(0);
  }
  void calm_down() {
    end_trouble();
    all_.crash(all_.job);
    for (std::size_t i = 0; i < all_.job; ++i) {
      if (!all_.alive(i)) all_.start(i, false);
    }
    const auto settled = [&] {
      for (const gossip::object_info& each : all_[0].objects().list()) {  // its erasure was destroyed
        if (each.name.starts_with("room")) all_[0].erase(each.name, all_.now());
      }
      for (std::size_t i = 0; i < all_.job; ++i) {
        if (!all_[i].caught_up() || (all_.named && all_[i].members().size() != all_.job)) return false;
      }
      return all_.quiet() && all_.problems().empty();
    };
    // A store makes no audits. It finds what an interrupted copy has left with a check, every ten minutes.
    all_.require(all_.within(1h, settled), "the faults have ended, but the nodes are not healthy");
    for (std::size_t object = 0; object < eras_.size(); ++object)
      eras_.at(object) = all_[0].objects().era(tokens::names.at(object));
  }

  // Returns the nodes that keep the updates, or none.
  std::vector<std::size_t> sync(std::size_t i, std::size_t copies) {
    all_.note(i, fmt::format("calls sync({})", copies));
    const auto count = all_[i].sync(copies, all_.now());
    if (!all_.run_until(all_.now() + 20s, [&] { return count->enough; })) return {};
    std::vector<std::size_t> holders;
    for (std::size_t each = 0; each < all_.size(); ++each) {
      if (each == i ? count->own != 0
                    : all_.alive(each) && std::ranges::count(count->others, all_[each].self().id()) != 0)
        holders.push_back(each);
    }
    all_.require(holders.size() >= (copies == gossip::copy_count::majority ? 2 : copies),
                 "sync counts copies that do not exist");
    return holders;
  }
  // Another member may leave at the same time.
  bool leave(std::size_t i) {
    std::set<std::size_t> leaving{i};
    if (all_.one_in(3)) leaving.insert(all_.below(all_.job));
    for (const std::size_t each : leaving) {
      all_.note(each, "leaves");
      all_[each].retire(all_.now());
      all_[each].leave(all_.now());
      all_.run_for(all_.up_to(50ms));
    }
    bool confirmed = false;
    const auto ends = [&](std::size_t each) {
      if (!all_[each].left(all_.now())) return false;
      const bool done = all_[each].handed_over();
      all_.note(each, done ? "has left" : "gives up");
      confirmed |= done && each == i;
      if (done || each == i) all_.crash(each);
      if (!done && each != i) failed_leaver_ = each;
      return true;
    };
    all_.require(
        all_.run_until(all_.now() + 11min, [&] { return std::erase_if(leaving, ends), leaving.empty(); }),
        "leave does not end");
    return confirmed;
  }
  // Returns true if the node logs no loss.
  bool stop(std::size_t i) {
    all_.note(i, "stops");
    const auto timeout = all_.one_in(2) ? std::optional<gossip::duration>(10s) : std::nullopt;
    all_[i].retire(all_.now());
    all_[i].stop(timeout, all_.now());
    all_.require(all_.run_until(all_.now() + timeout.value_or(5min), [&] { return all_[i].stopped(); }),
                 "stop does not end in time");
    const bool silent = all_[i].close(all_.now()).empty();
    tokens::write(all_[i], 0, next_[0]++, all_.now());
    if (all_.named)
      all_.require(!all_[i].sync(1 + all_.below(2), all_.now())->enough,
                   "sync confirms an update after stop");
    all_.crash(i);
    return silent;
  }
  // Destroys the node as soon as its status says that nothing exists only there.
  bool switch_off(std::size_t i) {
    all_.note(i, "shows its status");
    all_.run_for(1s);
    const bool safe = all_.within(20s, [&] {
      all_[i].begin_survey(all_.now());
      all_.run_for(250ms);
      return all_[i].status(all_.now()).objects_only_here == 0;
    });
    all_.crash(i);
    // Unlike a confirmation, the status says that a peer has the updates, and not that it has saved them yet.
    all_.run_for(sim::disk::longest_collection * fleet::slowest_disk);
    return safe;
  }
  // Returns nothing if the node says that the export is incomplete.
  std::optional<records> export_from(std::size_t i) {
    all_.note(i, "exports");
    all_[i].flush(all_.now());
    gossip::export_wait wait = all_[i].prepare_export(all_.now());
    all_.require(all_.run_until(all_.now() + 2min, [&] { return wait.ready(all_.now()); }),
                 "export does not end");
    return wait.flaw().empty() ? std::optional(all_.disk_of(i).records()) : std::nullopt;
  }
  void check_export(const records& file, const content& owed) {
    sim::cluster empty(1);
    empty.run_for(all_.now());  // or the stamps would be in its future
    tokens::import(empty.add(gossip::options()), file, all_.now());
    const std::string lacks = lacking(empty[0], owed);
    all_.require(lacks.empty(), "in an export, " + lacks);
    ++counts_["exports"];
  }

  // A job saves all objects, and one of them is erased after its end.
  void leave_stale_disk() {
    all_.roles[all_.job] = {};
    all_.start(all_.job, false);
    all_.run_for(3s);
    all_.crash(all_.job);
    erase(0, any_object());
    calm_down();
  }
  // Some writes of a server or a new job, which may restart or lose contact. Returns those that must survive.
  content write_some(std::size_t i, bool troubled, bool stale) {
    const bool isolated = stale || (troubled && all_.one_in(3));
    if (isolated) all_.note(i, "is cut off"), all_.cut({i});
    if (i == all_.job) stale ? all_.start(i, true) : all_.start_job();
    const bool early = all_.one_in(2);
    if (!early) all_.run_for(all_.up_to(isolated ? 60s : 200ms));
    if (all_.one_in(2)) tokens::overwrite(all_[i], 4, 1'200, all_.now());
    content owed;
    for (std::size_t left = 1 + all_.below(3); left > 0; --left) {
      if (const write made = write_at(i, any_object()); !made.concurrent)
        owed.at(made.object).insert(made.token);
    }
    if (all_.roles[i].disk && (early || isolated) && all_.one_in(3)) {
      all_.run_until(all_.now() + 1s, [&] { return !all_[i].pending(); });
      all_.start(i, true);
    }
    if (stale || (isolated && all_.one_in(2))) all_.heal();
    return owed;
  }

  // Returns false if some remaining node may stay incomplete.
  bool test_a_call() {
    bool troubled = !all_.one_in(3);
    if (troubled) make_trouble();
    const std::size_t i = all_.one_in(2) ? all_.job : any_writer();
    const bool stale = i == all_.job && !troubled && !all_.floods && all_.one_in(3);
    if (stale) leave_stale_disk();
    troubled |= stale;
    const content owed = write_some(i, troubled, stale);
    std::optional<std::size_t> holder;
    const char* const ending = asks_status_ ? "status" : "stop";
    const std::string call = !all_.named || all_.one_in(4) ? ending : all_.one_in(3) ? "leave" : "sync";
    bool confirmed = false;
    if (call == "status") confirmed = switch_off(i);
    if (call == "stop") confirmed = stop(i) && !(troubled && all_.roles[i].disk);
    if (call == "leave") confirmed = leave(i);
    if (const auto holders = call == "sync" ? sync(i, all_.below(4)) : std::vector<std::size_t>();
        !holders.empty()) {
      confirmed = true;
      holder = holders[all_.below(holders.size())];
      for (std::size_t each = 0; each < all_.size(); ++each) {
        if (each != holder) all_.crash(each);
      }
    }
    all_.require(confirmed || troubled, call + " fails in a healthy cluster");
    ++counts_[call + (confirmed ? " confirmed" : " refused")];
    if (confirmed) demand(owed, holder, call);
    if (const auto other = std::exchange(failed_leaver_, std::nullopt)) all_.crash(*other);
    bool complete = true;
    for (std::size_t each = 0; each < all_.job; ++each)
      complete &= !all_.alive(each) || (all_[each].objects().incomplete().empty());
    return complete;
  }

  // A new node has to get the updates, also after a power failure, and after more writes than fit.
  void demand(const content& owed, std::optional<std::size_t> holder, const std::string& call) {
    for (std::size_t i = 0; i < all_.size(); ++i) {
      if (all_.alive(i) && all_.roles[i].disk && all_.one_in(2)) all_.start(i, true);
    }
    end_trouble();
    // A seed that can be dialled, if the rest cannot be found otherwise.
    const std::size_t reader = holder.value_or(0) >= 3 ? 0 : all_.job;
    const auto begin = [&] { reader == 0 ? all_.start(0, false) : all_.start_job(); };
    if (all_.one_in(2)) {
      begin();
      churn(reader);
      all_.crash(reader);
      all_.run_for(500ms);
      if (holder && all_.roles[*holder].disk && all_.one_in(2)) all_.start(*holder, true);
    }
    if (const auto file = holder && all_.roles[*holder].disk ? export_from(*holder) : std::nullopt)
      check_export(*file, owed);
    begin();
    const bool arrived = all_.within(5min, [&] { return lacking(all_[reader], owed).empty(); });
    all_.require(arrived, fmt::format("after {}, {}", call, lacking(all_[reader], owed)));
  }

  void roll_back() {
    const std::size_t object = any_object(), writer = any_writer();
    write_at(writer, object);
    calm_down();
    content owed = read(all_[0]);
    const auto file = export_from(0);
    all_.require(file.has_value(), "export fails in a healthy cluster");
    erase(all_.below(all_.job), object);
    calm_down();
    const write made = write_at(writer, object);
    owed.at(made.object).insert(made.token);
    const std::size_t i = all_.below(all_.job + 1);
    if (i == all_.job) all_.start_job();
    all_.note(i, "imports");
    tokens::import(all_[i], *file, all_.now());
    if (i == all_.job) all_.require(stop(i), "stop fails in a healthy cluster");
    calm_down();
    all_.require(lacking(all_[0], owed).empty(), "after an import, " + lacking(all_[0], owed));
    ++counts_["rollbacks"];
  }

  void check_every_wait() {
    content shown;
    for (std::size_t object = 0; object < shown.size(); ++object) {
      const write made = write_at(0, object);
      shown.at(made.object).insert(made.token);
    }
    calm_down();
    for (std::size_t i = 0; all_.named && i < all_.job; ++i) {
      if (all_.roles[i].opens) write_at(i, 0);
      all_.require(!sync(i, all_.job).empty(), "some member confirms nothing in a healthy cluster");
    }
    all_.start_job();
    gossip::engine& job = all_[all_.job];
    all_.require(all_.run_until(all_.now() + 30s, [&] { return job.caught_up(); }),
                 "catch_up fails in a healthy cluster");
    all_.require(lacking(job, shown).empty(), "after catch_up, " + lacking(job, shown));
    all_.start_job();  // this one exports at once
    if (all_.roles[all_.job].disk) check_export(export_from(all_.job).value_or(records()), shown);
    ++counts_["healthy ends"];
    counts_["refused deltas"] += all_.totals().dropped;
  }

  fleet all_;
  tally& counts_;
  const bool asks_status_;  // in place of a call of `stop`
  std::array<tokens::token, tokens::names.size()> next_{};
  std::array<std::uint64_t, tokens::names.size()> eras_{};
  std::optional<std::size_t> failed_leaver_;  // its data stay until the end of the check
};

TEST_CASE("a new node can leave although the peer that it has asked for the data has left") {
  tally counts;
  CHECK_NOTHROW(storm(604, counts).run());
}

TEST_CASE("what a node confirms in a storm is true, and stays true") {
  constexpr std::size_t most_failures = 30;
  tally counts;
  for (const std::uint64_t seed : testing::seeds(testing::scaled(400U), 20'000)) {
    ++counts["storms"];
    try {
      storm(seed, counts).run();
    } catch (const std::exception& failure) {
      if (++counts["failed"] <= most_failures)
        fmt::print("seed {}: {}\nreplay: {}\n", seed, failure.what(), sim::replay(seed));
    }
  }
  for (const auto& [what, count] : counts) fmt::print("{}: {}\n", what, count);
  CHECK(counts["failed"] == 0);
  if (counts["storms"] < 80) return;  // a replay, or a low effort
  for (const char* each : {"sync confirmed", "sync refused", "leave confirmed", "leave refused",
                           "stop confirmed", "stop refused", "status confirmed", "status refused", "exports",
                           "rollbacks", "healthy ends", "refused deltas"}) {
    CAPTURE(each);
    CHECK(counts[each] > 0);
  }
}

}  // namespace confirmations

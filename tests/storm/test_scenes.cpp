// SPDX-License-Identifier: BSL-1.0
//
// Situations that the storm meets too rarely to guard them. Each scene also runs without its `trigger`, which
// tells whether a failure comes from that situation.
#include "tests/catch.hpp"
#include "tests/storm/cluster.hpp"
#include "tests/storm/spaces.hpp"

namespace storm::scene_test {

// Three members with default options, which agree on an object with one write.
struct three : cluster {
  explicit three(const std::string& load = "set") : object(subjects.emplace_back(subject{"", load})) {
    heal();
    write(a, object);
    settle();
  }
  process& start_job(std::size_t i = 0) {
    start(job(i));
    run(1s);
    return job(i);
  }
  void restore(const backup& file) {
    import(a, object, file, true);
    REQUIRE(sync(a, 2));
    run(1s);
  }
  void turn_logs_off() { keep_logs(0); }
  void keep_logs(std::size_t bytes = gossip::options().log_bytes) {
    options_.log_bytes = bytes;
    for (process* each : active()) {
      start(*each);
      open(*each, object);
    }
  }
  // Lets the batches of a writer overtake all others.
  void hand_batches(process& writer, process& from, process& to) {
    hand_batches(batches_of(writer), from, to);
  }
  static gossip::origin_run batches_of(const process& writer) {
    gossip::origin_run all{writer.node->self().id(), 1, {}};
    for (std::uint64_t i = 1; i <= writer.node->sealed(); ++i)
      all.batches.push_back(*writer.node->log().find(all.origin, i));
    return all;
  }
  void hand_batches(const gossip::origin_run& batches, process& from, process& to) {
    const gossip::exchange early{.runs = {batches}, .request = {}, .missing = {}};
    namespace wire = hearsay::wire;
    to.node->receive(wire::seal(static_cast<std::uint8_t>(gossip::kind::exchange),
                                wire::cluster_tag("hearsay"), from.node->self().id(), wire::encode(early)),
                     now());
  }
  void end_all(bool by_sigterm) {
    for (process* each : {&c, &b, &a}) {
      by_sigterm ? leave(*each) : kill(*each);
      await_end(*each);
    }
  }

  subject& object;
  process &a = processes[0], &b = processes[1], &c = processes[2];
};

// One server with two spaces, each with a client that has written to a set.
struct customers : spaces {
  customers() : spaces(1, 1) {
    for (const std::string space : names) {
      start(add_client(space));
      write(processes.back(), subjects.emplace_back(subject{space, "set"}));
    }
    settle();
  }
};

// Two of these members share a document. The judge does not know it.
struct editors : three {
  explicit editors(const json& first = json::object(), const json& kinds = json::object()) {
    ann.apply({{"do", "set"}, {"path", ""}, {"value", first}, {"as", kinds}}, now());
    run(1s);
    isolate(b);
  }
  void apply(const handle& by, const char* operation) {
    by.apply(json::parse(operation), now());
    run(1s);
  }
  void demand_one_of(const char* outcomes) {
    settle();
    const json allowed = json::parse(outcomes);
    require(std::count(allowed.begin(), allowed.end(), ann.value()) != 0,
            "the document is " + ann.value().dump());
  }

  handle ann{*a.node, kind::document, "app", now()}, bob{*b.node, kind::document, "app", now()};
};

void write_after_missed_erasure(bool trigger) {
  three all;
  if (trigger) all.isolate(all.c);
  all.drop(all.a, all.object);
  REQUIRE(all.sync(all.a, three::majority));
  all.run(1s);
  all.write(all.c, all.object);
  all.settle();
}

void count_after_missed_restore(bool trigger) {
  three all("counter");
  all.write(all.start_job(), all.object);
  all.stop(all.job(0));
  all.settle();
  const backup file = all.export_from(all.a).value();
  process& heir = all.start_job();  // it continues the writer id
  if (trigger) all.isolate(heir);
  all.restore(file);
  all.write(heir, all.object);
  all.settle();
}

void removal_after_missed_restore(bool trigger) {
  three all;
  all.kill(all.c);
  all.restore(all.export_from(all.a).value());
  all.start(all.c);
  if (!trigger) all.run(5s);
  all.edit(all.c, all.object);
  all.settle();
}

void set_after_missed_restore(bool trigger) {
  three all("records");
  all.kill(all.c);
  all.restore(all.export_from(all.a).value());
  all.start(all.c);
  if (!trigger) all.run(5s);
  const handle& document = all.open(all.c, all.object);
  document.apply({{"do", "set"}, {"path", ""}, {"value", document.value()}}, all.now());
  all.settle();
}

void set_of_new_job_after_erasure(bool trigger) {
  three all("saved_state");
  if (trigger) all.drop(all.a, all.object);
  all.settle();
  all.start(all.job(0));
  all.write(all.job(0), all.object);
  all.run(1s);  // the log of a peer still has the erased content
  require(all.sync(all.job(0), 2).has_value(), "the write is discarded");
}

void offline_set_beside_erased_count(bool trigger) {
  editors all(R"({"votes": 1})"_json, {{"/votes", "counter"}});
  all.kill(all.c);
  all.network.heal();
  if (trigger) all.apply(all.ann, R"({"do": "add", "path": "/votes", "by": 10})");
  all.isolate(all.a);
  all.a.node->erase("app", all.now());
  all.run(1s);
  const auto restart = [&] {
    all.start(all.c);
    return handle(*all.c.node, kind::document, "app", all.now());
  };
  all.network.cut(all.b.number, all.c.number);
  all.apply(restart(), R"({"do": "set", "path": "", "value": {"votes": 1, "title": "x"}})");
  const handle document = restart();
  all.network.release(all.b.number, all.c.number);
  all.run(10s, [&] { return document.value().value("votes", 0) > 10; });
  all.isolate(all.b);  // before it confirms the `set`
  all.run(10s);
  all.settle();
  require(document.value().value("votes", 0) < 10, "an erased count is back");
}

void erasure_behind_a_clock(bool trigger) {
  three all;
  all.network.clock_of(all.job(0).number).offset = trigger ? 10'000 : 0;
  all.write(all.start_job(), all.object);
  all.run(1s);
  all.drop(all.a, all.object);
  all.settle();
}

void late_erasure(bool trigger) {
  three all;
  all.isolate(all.c);
  if (trigger) all.drop(all.c, all.object);
  all.run(1s);
  const backup old_disk = all.copy_disk(all.c);
  all.replace(all.c);
  all.settle();
  all.write(all.c, all.object);
  all.settle();
  while (!all.read(all.a, all.object).empty()) all.edit(all.a, all.object);
  all.settle();
  all.put_back(all.job(0), old_disk);
  all.settle();
}

void disturbed_restore(bool trigger) {
  three all;
  for (int left = 600; left > 0; --left) all.write(all.a, all.object);
  all.settle();
  all.network.set({.bytes_per_second = 128 * 1024});
  all.import(all.a, all.object, all.export_from(all.a).value(), true);
  all.run(10s, [&] { return trigger && all.read(all.b, all.object).empty(); });
  all.isolate(all.a);
  all.replace(all.a);
  all.run(10s);
  all.settle();
}

// A restore is lost with all who had it, and a later write of theirs reaches a node without the object.
void write_after_lost_restore(bool trigger) {
  three all;
  const backup file = all.export_from(all.a).value();
  all.network.cut({all.a.number, all.job(1).number});
  all.import(all.a, all.object, file, true);
  process &writer = all.start_job(1), &fresh = all.job(0);
  all.write(writer, all.object);
  all.run(1s);
  all.start(fresh);
  all.run(1s, [&] { return fresh.knows(all.b); });
  if (trigger) all.hand_batches(writer, all.b, fresh);
  all.replace(all.a);
  all.kill(writer);
  all.run(1min);
  for (process* each : {&all.b, &fresh})
    require(all.read(*each, all.object).contains(1001), "the content is gone");
}

// A disk that is nearly full takes only the writes of its own node.
void write_after_unsaved_restore(bool trigger) {
  three all;
  const backup file = all.export_from(all.a).value();
  all.isolate(all.b);
  all.network.disk_of(all.c.number).filled = trigger;
  all.import(all.a, all.object, file, true);
  all.run(1s);
  all.write(all.c, all.object);
  all.run(1s);
  all.replace(all.a);
  all.start(all.c);
  all.settle();
}

// A node gets a restore by a comparison, writes, and crashes before its next checkpoint.
void write_after_copied_restore(bool trigger) {
  three all;
  const backup file = all.export_from(all.a).value();
  all.turn_logs_off();
  all.settle();
  all.isolate(all.a);
  all.import(all.a, all.object, file, true);
  all.run(1s);
  all.write(all.a, all.object);
  all.run(1s);
  all.network.disk_of(all.c.number).filled = trigger;  // this delays the checkpoint
  all.network.heal();
  REQUIRE(all.run(10s, [&] { return all.c.node->objects().era(all.object.name) != 0; }));
  all.isolate(all.c);
  all.write(all.c, all.object);
  all.run(1s);
  all.start(all.c);
  require(all.read(all.c, all.object).contains(1001), "the content is gone");
  all.settle();
}

// A write overtakes its erasure while a new node copies for more than five seconds.
void export_during_slow_copy(bool trigger) {
  three all;
  const handle large(*all.a.node, kind::map, "large", all.now());
  for (int key = 0; key < 1000; ++key)
    large.apply({{"do", "set"}, {"key", std::to_string(key)}, {"value", std::string(1000, 'x')}}, all.now());
  all.drop(all.a, all.object);
  all.settle();
  all.turn_logs_off();
  all.settle();
  all.keep_logs();
  all.write(all.a, all.object);
  all.settle();
  all.network.set({.bytes_per_second = 128 * 1024});
  process& fresh = all.job(0);
  all.replace(fresh);
  all.start(fresh);
  all.run(1s, [&] { return fresh.knows(all.a); });
  if (trigger) all.hand_batches(all.a, all.a, fresh);
  require(all.export_from(fresh).has_value(), "the export fails");
}

void export_beside_new_disk(bool trigger) {
  three all;
  all.isolate(all.c);
  all.write(all.a, all.object);
  REQUIRE(all.sync(all.a, three::majority));
  all.kill(all.a);
  if (trigger) all.replace(all.b), all.start(all.b);
  all.network.heal();
  all.run(5s);
  require(all.export_from(all.c).has_value(), "the export fails");
}

void old_machine_after_erasure(bool trigger) {
  three all;
  if (trigger) all.drop(all.a, all.object);
  all.write(all.a, all.object);
  all.settle();
  const backup old_machine = all.copy_disk(all.c);
  all.recover(all.export_from(all.a).value());
  all.write(all.start_job(), all.object);
  REQUIRE(all.sync(all.job(0), 4));
  all.stop(all.job(0));
  all.await_end(all.job(0));
  all.put_back(all.job(0), old_machine);
  all.settle();
}

// The old machine has the removal of an element, and the drop and the import that have brought it back.
void old_machine_after_import(bool trigger) {
  three all;
  const backup file = all.export_from(all.a).value();
  if (trigger) all.edit(all.b, all.object);
  all.settle();
  all.drop(all.c, all.object);
  all.import(all.c, all.object, file, false);
  all.settle();
  const backup old_machine = all.copy_disk(all.c);
  const gossip::origin_run removal = three::batches_of(all.b);
  all.recover(file);
  if (trigger) all.hand_batches(removal, all.b, all.a);
  all.put_back(all.job(0), old_machine);
  all.settle();
}

void client_of_undeleted_space(bool trigger) {
  customers all;
  all.delete_and_restore("a");
  if (!trigger) all.wipe(all.processes.front());
  all.settle();
}

void second_move(bool trigger) {
  customers all;
  all.move("a", false);
  if (trigger) all.move("b", false);
}

void catch_up_beside_empty_node(bool trigger) {
  three all;
  if (trigger) all.replace(all.c);
  all.network.cut({all.a.number, all.b.number});  // stands for the time that a large copy takes
  all.start(all.c);
  all.catch_up(all.start_job());
  all.run(1s);
  all.settle();
}

template <bool OpensFirst>
void catch_up_after_a_day(bool trigger) {
  three all("map");
  all.kill(all.c);
  all.turn_logs_off();
  while (!all.read(all.a, all.object).empty()) all.edit(all.a, all.object);
  REQUIRE(all.sync(all.a, 2));
  all.network.sleep_for(trigger ? 30h : 1h);
  all.run(1min);
  all.start(all.c);
  if (OpensFirst) all.open(all.c, all.object);
  REQUIRE(all.run(5s, [&] { return all.c.node->caught_up(); }));
  require(all.read(all.c, all.object).empty(), "an erased key shows");
}

// A folder has a key in its checkpoint, and the erase in a batch. A peer's snapshot no longer has the
// tombstone.
void snapshot_after_a_day(bool trigger) {
  three all("map");
  all.turn_logs_off();
  all.settle();
  all.replace(all.c);
  all.settle();
  all.keep_logs();
  all.settle();
  while (!all.read(all.a, all.object).empty()) all.edit(all.a, all.object);
  REQUIRE(all.sync(all.a, 3));
  all.kill(all.c);
  all.turn_logs_off();
  all.network.sleep_for(trigger ? 30h : 1h);
  all.write(all.a, all.object);
  all.run(20min);
  all.network.cut({all.b.number});
  all.start(all.c);
  REQUIRE(all.run(1min, [&] { return all.c.node->stats().transfers != 0; }));
  require(!all.read(all.c, all.object).contains(1001), "an erased key is back");
}

void move_by_status(bool trigger) { customers().move("a", trigger); }

void majority_of_jobs(bool trigger) {
  three all;
  process& job = all.start_job();
  all.end_all(trigger);
  all.write(job, all.object);
  all.sync(job, three::majority);
}

void majority_after_shutdown(bool trigger) {
  three all;
  all.end_all(trigger);
  all.start(all.a);
  all.write(all.a, all.object);
  all.sync(all.a, three::majority);
}

void majority_of_new_nodes(bool trigger) {
  three all;
  all.replace(all.a);
  all.network.cut({all.b.number, all.c.number});
  all.start(all.a);
  all.network.set_behind_nat(all.job(0).number);  // so it does not vote
  if (trigger) all.start_job();
  all.write(all.a, all.object);
  all.sync(all.a, three::majority);
}

void majority_beside_killed_jobs(bool trigger) {
  three all;
  for (std::size_t i = 0; i < 3; ++i) trigger ? all.kill(all.start_job(i)) : all.stop(all.start_job(i));
  all.write(all.a, all.object);
  require(all.sync(all.a, three::majority, 1min).has_value(), "three members are no majority");
}

void edit_of_erased_record(bool trigger) {
  editors all(R"({"t": {"title": "Milk", "done": false}})"_json);
  all.apply(all.ann, R"({"do": "erase", "path": "/t"})");
  if (trigger) all.apply(all.bob, R"({"do": "set", "path": "/t/done", "value": true})");
  all.demand_one_of(R"([{}, {"t": {"title": "Milk", "done": true}}])");
}

void undo_of_edited_record(bool trigger) {
  editors all;
  const auto undo =
      all.ann.apply_with_undo(R"({"do": "set", "path": "/s", "value": {"x": 0, "y": 0}})"_json, all.now());
  all.settle();
  if (trigger) all.apply(all.bob, R"({"do": "set", "path": "/s/x", "value": 50})");
  undo(all.now());
  all.demand_one_of(R"([{}, {"s": {"x": 50, "y": 0}}])");
}

void undo_beside_repair(bool trigger) {
  editors all(R"({"t": {"tags": ["may"], "votes": 10}})"_json, {{"/t/votes", "counter"}});
  const auto undo = all.ann.apply_with_undo(R"({"do": "erase", "path": "/t"})"_json, all.now());
  all.run(1s);
  undo(all.now());
  if (trigger) all.apply(all.bob, R"({"do": "set", "path": "/t", "value": {"tags": ["may"], "votes": 10}})");
  all.demand_one_of(R"([{"t": {"tags": ["may"], "votes": 10}}])");
}

// The only node that could make the repair is lost before it hears of the erasure.
void failing_repair(bool trigger) {
  editors all(R"({"t": {"title": "Rome", "tags": ["may"]}})"_json);
  all.apply(all.ann, R"({"do": "erase", "path": "/t"})");
  all.apply(all.bob, R"({"do": "set", "path": "/t", "value": {"title": "Naples", "tags": ["may"]}})");
  if (trigger) {
    all.start(all.b);  // this process does not open the document
    all.settle();
    all.replace(all.b);
  }
  all.demand_one_of(R"([{}, {"t": {"title": "Naples", "tags": ["may"]}}])");
}

// A third node removes the erased sums of a writer that has ended, and that overtakes the erasure.
void repair_of_counter(bool trigger) {
  editors all;
  all.heal();
  all.start(all.job(0));
  all.apply(handle(*all.job(0).node, kind::document, "app", all.now()),
            R"({"do": "set", "path": "/t", "value": {"votes": 10}, "as": {"/votes": "counter"}})");
  all.leave(all.job(0));
  all.settle();
  all.isolate(all.b);
  all.apply(all.bob, R"({"do": "set", "path": "/t", "value": {"votes": 10}})");
  all.apply(all.ann, R"({"do": "erase", "path": "/t"})");
  if (trigger) {
    all.start(all.c);  // a node looks for such sums when it opens an object
    const handle opened(*all.c.node, kind::document, "app", all.now());
    all.run(10s);
    all.hand_batches(all.c, all.a, all.b);
  }
  all.demand_one_of(R"([{}, {"t": {"votes": 10}}])");
}

void set_beside_import(bool trigger) {
  three all("saved_state");
  all.kill(all.c);
  const backup file = all.export_from(all.a).value();
  all.drop(all.a, all.object);
  const handle& current = all.open(all.a, all.object);
  current.apply(R"({"do": "set", "path": "/items", "value": []})"_json, all.now());
  all.import(all.a, all.object, file, false);
  current.apply(R"({"do": "insert", "path": "/items/0/tags/-", "value": "new"})"_json, all.now());
  all.run(1s);
  all.start(all.c);
  const handle& stale = all.open(all.c, all.object);
  if (trigger) stale.apply({{"do", "set"}, {"path", ""}, {"value", stale.value()}}, all.now());
  all.run(10s);
  require(current.value().dump().find("new") != std::string::npos, "the tag is gone");
}

void set_of_rescued_list(bool trigger) {
  three all("saved_state");
  const backup file = all.export_from(all.a).value();
  for (const bool restores : {false, true}) {
    all.kill(all.c);
    restores ? all.import(all.a, all.object, file, true) : all.drop(all.a, all.object);
    all.run(1s);
    all.start(all.c);
    const handle& stale = all.open(all.c, all.object);
    if (trigger) stale.apply({{"do", "set"}, {"path", ""}, {"value", stale.value()}}, all.now());
    all.run(10s);
  }
  require(all.open(all.a, all.object).value()["items"].size() == 1, "an item is there twice");
}

void edit_of_default(bool trigger) {
  editors all;
  all.apply(all.ann, R"({"do": "set", "path": "/title", "value": "Summer trip"})");
  all.apply(all.bob, R"({"do": "set_default", "path": "/title", "value": "Untitled", "as": {"": "text"}})");
  if (trigger) all.apply(all.bob, R"({"do": "splice", "path": "/title", "count": 0, "text": "!"})");
  all.demand_one_of(R"([{"title": "Summer trip"}, {"title": "Untitled!"}])");
}

void equally_long_numbers(bool trigger) {
  editors all(R"({"queue": [101, 102, 103]})"_json);
  all.apply(all.ann, R"({"do": "assign", "path": "/queue", "value": [102, 103, 104]})");
  if (trigger) all.apply(all.bob, R"({"do": "erase", "path": "/queue/1"})");
  all.demand_one_of(R"([{"queue": [103, 104]}, {"queue": [102, 103, 104]}])");
}

void same_cell(bool trigger) {
  editors all(R"({"rows": [["Ann", 30, "Rome"]]})"_json);
  all.apply(all.ann, R"({"do": "assign", "path": "/rows", "value": [["Ann", 31, "Rome"]]})");
  if (trigger) all.apply(all.bob, R"({"do": "assign", "path": "/rows", "value": [["Ann", 32, "Rome"]]})");
  all.demand_one_of(R"([{"rows": [["Ann", 31, "Rome"]]}, {"rows": [["Ann", 32, "Rome"]]}])");
}

struct scene {
  std::string_view name;
  void (*play)(bool trigger);
};

constexpr auto scenes = std::to_array<scene>({
    {"write_after_missed_erasure", write_after_missed_erasure},
    {"count_after_missed_restore", count_after_missed_restore},
    {"removal_after_missed_restore", removal_after_missed_restore},
    {"set_after_missed_restore", set_after_missed_restore},
    {"set_of_new_job_after_erasure", set_of_new_job_after_erasure},
    {"offline_set_beside_erased_count", offline_set_beside_erased_count},
    {"erasure_behind_a_clock", erasure_behind_a_clock},
    {"late_erasure", late_erasure},
    {"disturbed_restore", disturbed_restore},
    {"write_after_lost_restore", write_after_lost_restore},
    {"write_after_unsaved_restore", write_after_unsaved_restore},
    {"write_after_copied_restore", write_after_copied_restore},
    {"export_during_slow_copy", export_during_slow_copy},
    {"export_beside_new_disk", export_beside_new_disk},
    {"old_machine_after_erasure", old_machine_after_erasure},
    {"old_machine_after_import", old_machine_after_import},
    {"client_of_undeleted_space", client_of_undeleted_space},
    {"second_move", second_move},
    {"catch_up_beside_empty_node", catch_up_beside_empty_node},
    {"catch_up_after_a_day", catch_up_after_a_day<true>},
    {"open_after_a_day", catch_up_after_a_day<false>},
    {"snapshot_after_a_day", snapshot_after_a_day},
    {"move_by_status", move_by_status},
    {"majority_of_jobs", majority_of_jobs},
    {"majority_after_shutdown", majority_after_shutdown},
    {"majority_of_new_nodes", majority_of_new_nodes},
    {"majority_beside_killed_jobs", majority_beside_killed_jobs},
    {"edit_of_erased_record", edit_of_erased_record},
    {"undo_of_edited_record", undo_of_edited_record},
    {"undo_beside_repair", undo_beside_repair},
    {"failing_repair", failing_repair},
    {"repair_of_counter", repair_of_counter},
    {"set_beside_import", set_beside_import},
    {"set_of_rescued_list", set_of_rescued_list},
    {"edit_of_default", edit_of_default},
    {"equally_long_numbers", equally_long_numbers},
    {"same_cell", same_cell},
});

TEST_CASE("all promises hold in each scene") {
  for (const scene& each : scenes) {
    for (const bool trigger : {false, true}) {
      CAPTURE(each.name, trigger);
      CHECK_NOTHROW(each.play(trigger));
    }
  }
}

}  // namespace storm::scene_test

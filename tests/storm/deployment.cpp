// SPDX-License-Identifier: BSL-1.0
#include "tests/storm/deployment.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <hearsay/sim/disk.hpp>
#include <hearsay/sim/invariants.hpp>

#include "transport/gossip/backup_import.hpp"
#include "transport/gossip/ledger/erasure.hpp"

namespace storm {
namespace {

std::shared_ptr<hearsay::sim::disk> disk_with(const records& content) {
  auto made = std::make_shared<hearsay::sim::disk>([](const auto&) {}, [] { return 0; });
  made->restore(content);
  return made;
}

// A node without peers. Its clock is ahead of all simulated ones, so that it sets no update aside.
gossip::engine lone_node(std::shared_ptr<gossip::storage> disk, instant now) {
  gossip::options options{.endpoint = "alone", .storage = std::move(disk)};
  options.make_object = make_object;
  return {options, hearsay::replica({2}, hearsay::clock([] { return 2'000'000'000'000; })), 1, now};
}

view view_at(gossip::engine& node, const subject& which, instant now) {
  return which.load->read(handle(node, which.load->type, which.name, now).value());
}

// Returns false if the backup lacks the object.
bool import_at(gossip::engine& node, const subject& which, const records& file, bool restores, instant now) {
  gossip::records::content content = gossip::records::read(*disk_with(file));
  const hearsay::timestamp shown = gossip::latest_shown(content);
  auto deltas = gossip::to_import(gossip::deltas_of(std::move(content)));
  std::erase_if(deltas, [&](const gossip::object_delta& each) { return each.object.name != which.name; });
  const bool has_object = std::ranges::any_of(deltas, [](const auto& each) { return each.object.type != 0; });
  bool found = false;
  gossip::import_backup(std::move(deltas), shown, restores, node.options().update_bytes,
                        [&](const auto& step) {
                          step(node, now);
                          found = true;
                        });
  return restores ? has_object : found;
}

}  // namespace

void require(bool holds, const std::string& otherwise) {
  if (!holds) throw hearsay::sim::violation(otherwise);
}

void deployment::note(const std::string& who, const std::string& what, const std::string& detail) {
  ++counts[what];
  story.push_back(fmt::format("{} ms: {} {} {}", now() / 1ms, who, what, detail));
}

std::vector<process*> deployment::active() {
  std::vector<process*> found;
  for (process& each : processes) {
    if (each.node != nullptr && each.opens) found.push_back(&each);
  }
  return found;
}

std::vector<subject*> deployment::subjects_of(const std::string& space) {
  std::vector<subject*> found;
  for (subject& each : subjects) {
    if (each.space == space) found.push_back(&each);
  }
  return found;
}

void deployment::on_start(process& at, gossip::engine& node) {
  at.node = &node;
  at.memory = judge.new_copy();
  note(at.name, "starts",
       fmt::format("as {}, memory {}, disk {}{}", node.self().id(), at.memory, at.disk,
                   at.opens ? "" : ", without users"));
}

void deployment::on_end(process& at) {
  judge.lose(std::exchange(at.memory, 0));
  at.handles.clear();
  at.node = nullptr;
  at.ending = false;
}

void deployment::await(process& at, std::string what, std::function<bool()> look) {
  waits_.push_back({&at, at.memory, std::move(what), std::move(look)});
}

void deployment::look_at_waits() {
  for (auto each = waits_.begin(); each != waits_.end();)
    each = each->of->memory != each->memory || each->look() ? waits_.erase(each) : std::next(each);
}

bool deployment::run(duration most, const std::function<bool()>& done) {
  return advance(most, [&] {
    look_at_waits();
    return done && done();
  });
}

bool deployment::within(duration most, const std::function<bool()>& done) {
  for (const instant begun = now(); !done(); run(20ms + (now() - begun) / 4)) {
    if (now() - begun > most) return false;
  }
  return true;
}

const handle& deployment::open(process& at, const subject& which) {
  return at.handles.try_emplace(which.name, *at.node, which.load->type, which.name, now()).first->second;
}

void deployment::call(process& at, subject& which, const char* what,
                      change (workload::*function)(const turn&)) try {
  const std::uint64_t era = at.node->objects().era(which.name);

  change made = ((*which.load).*function)({open(at, which), draw, now(), at.memory, era});
  note(at.name, fmt::format("{} {}", what, which.name),
       fmt::format("+{} -{} again {}", made.adds, made.removes, made.revives));
  if (!at.reader) judge.did(at.memory, at.disk, which.label(), std::move(made));
} catch (const gossip::access_error&) {
  require(at.reader || at.demoted, at.name + " may not write");
}

moment deployment::drop(process& at, const subject& which) {
  if (at.is_banned()) return 0;
  const view seen = read(at, which);
  note(at.name, "drops", fmt::format("{} with {}", which.name, seen));
  at.node->erase(which.name, now());
  return judge.did(at.memory, at.disk, which.label(),
                   {.removes = {seen.begin(), seen.end()}, .erases = true});
}

view deployment::view_in(const backup& file, const subject& which, bool with_defaults) const {
  gossip::engine empty = lone_node(nullptr, now());
  import_at(empty, which, file.content, false, now());
  if (with_defaults) which.load->set_defaults({empty, which.load->type, which.name, now()}, now());
  return view_at(empty, which, now());
}

moment deployment::import(process& at, const subject& which, const backup& from, bool restores) {
  if (at.is_banned()) return 0;
  const view content = view_in(from, which);
  change made{.adds = {content.begin(), content.end()}, .erases = restores};
  // A backup can have the edit of a default that was dropped. That shows when a user sets the default again.
  const view stored = view_in(from, which, true);
  std::ranges::set_difference(stored, content, std::inserter(made.revives, made.revives.end()));
  if (restores)
    std::ranges::set_difference(read(at, which), stored, std::inserter(made.removes, made.removes.end()));
  if (!import_at(*at.node, which, from.content, restores, now())) return 0;
  note(at.name, restores ? "restores" : "imports", fmt::format("{} with {}", which.name, content));
  return judge.did(at.memory, at.disk, which.label(), std::move(made));
}

void deployment::import_unjudged(process& at, const subject& which, const backup& from) {
  import_at(*at.node, which, from.content, false, now());
}

// The call of a program throws then. Only the objects that the error names may lack earlier changes.
bool deployment::has_discarded(process& at, const gossip::wait_start& since) {
  const std::string error = at.node->take_discarded(since);
  for (const subject* each : subjects_of(at.space)) {
    if (error.find("'" + each->name + "'") == std::string::npos) continue;
    note(at.name, "reports discarded updates", each->name);
    judge.refuse(at.memory, at.disk, each->label());
  }
  return !error.empty();
}

std::shared_ptr<std::optional<promise>> deployment::begin_sync(process& at, std::size_t wanted) {
  note(at.name, "calls sync", wanted == majority ? "for a majority" : fmt::format("for {}", wanted));
  auto result = std::make_shared<std::optional<promise>>();
  await(at, "sync",
        [this, &at, result, call = judge.now(), start = at.node->start_wait(now()),
         look = wait_for_copies(at, wanted)] {
          *result = look();
          if (!*result) return false;
          if (has_discarded(at, start)) {
            result->reset();
            return true;
          }
          note(at.name, "has copies", fmt::format("{}", (*result)->of));
          judge.confirm(at.memory, at.disk, call, **result);
          on_synced(at);
          return true;
        });
  return result;
}

std::optional<promise> deployment::sync(process& at, std::size_t wanted, duration timeout) {
  const auto result = begin_sync(at, wanted);
  run(timeout, [&] { return result.use_count() == 1; });
  return *result;
}

void deployment::catch_up(process& at) {
  await(at, "catch_up", [this, &at] {
    if (!at.node->caught_up()) return false;
    note(at.name, "has caught up");
    if (has_old_disk) return true;
    // A node that meets no lasting one may catch up from any folder that had once caught up.
    copies sources = lasting_copies(at.space), others;
    for (const process& each : processes) {
      // The list of members also makes peers of those that have never said hello.
      const auto has_greeted = [&](const auto& peer) {
        return peer.second.id == each.node->self().id() && peer.second.answers_inquiries.has_value();
      };
      if (at.knows(each) && std::ranges::any_of(at.node->peers().all(), has_greeted))
        others.insert(each.keeper());
    }
    if (at.space.empty() && std::ranges::find_first_of(others, sources) == others.end())
      sources.merge(others);
    for (const subject* each : subjects_of(at.space))
      judge.check_caught_up(each->label(), read(at, *each), at.memory, sources);
    return true;
  });
}

std::optional<backup> deployment::export_from(process& at) {
  note(at.name, "exports");
  const storm::judge at_the_call = judge;
  const moment taken = judge.now();
  const copies members = sources_of_export(at);
  at.node->flush(now());
  gossip::export_wait waiting = at.node->prepare_export(now());
  // Like a node, this also looks while nothing happens.
  for (const instant begun = now(); !run(10ms, [&] { return waiting.ready(now()); });)
    require(now() - begun < 10min, "an export does not end");
  if (!waiting.flaw().empty()) return std::nullopt;
  const backup made{records_of(at), at.disk, taken, at.space, waiting.warning()};
  if (!made.warning.empty()) note(at.name, "warns of its export", made.warning);
  copies sources{at.disk};
  if (made.warning.empty())
    std::ranges::set_intersection(members, sources_of_export(at), std::inserter(sources, sources.end()));
  for (const subject* each : subjects_of(at.space)) {
    const view shown = view_in(made, *each);
    for (const copy which : sources) at_the_call.check_copy(each->label(), shown, which);
  }
  return made;
}

backup deployment::whole_export_from(process& at) {
  const std::optional<backup> file = export_from(at);
  require(file.has_value(), "an export fails in a healthy deployment");
  // A job that is killed before it has met a disk stays a dead voter, which this operator does not forget.
  // And a node with an old disk can remember a dead member that all others have forgotten.
  // The worker of such a job does not say that it has no disk, and a dead leaf is no problem in a status.
  const auto is_named_leaf = [&](const gossip::member_status& each) {
    return each.leaf && each.state == "dead" && file->warning.find(each.name) != std::string::npos;
  };
  const auto has_dead_member = [&](const process& each) {
    if (each.node == nullptr) return false;
    const auto status = each.node->status(now());
    return status.problem_counts.at(static_cast<std::size_t>(gossip::problem_kind::member_dead)) != 0 ||
           std::ranges::any_of(status.members, is_named_leaf);
  };
  require(file->warning.empty() || std::ranges::any_of(processes, has_dead_member),
          "in a healthy deployment, " + file->warning);
  return *file;
}

void deployment::check_copy(gossip::engine& node, const std::string& space, copy which) {
  for (const subject* each : subjects_of(space))
    judge.check_copy(each->label(), view_at(node, *each, now()), which);
}

void deployment::check_disk(const records& content, const std::string& space, copy which) {
  note("the judge", "reads a disk", std::to_string(which));
  gossip::engine loaded = lone_node(disk_with(content), now());
  check_copy(loaded, space, which);
}

void deployment::finish_waits() {
  if (run(30s, [this] { return waits_.empty(); })) return;
  const wait& first = waits_.front();
  require(false,
          fmt::format("{} of {} does not succeed in a healthy deployment", first.what, first.of->name));
}

void deployment::await_health() {
  const auto is_healthy = [this] { return trouble().empty(); };
  // A node without open objects makes no audits. It finds what an interrupted copy has left after ten
  // minutes.
  if (within(25min, is_healthy)) return;
  mend();
  if (!within(1min, is_healthy)) require(false, "the faults have ended, but " + trouble());
}

std::set<json> deployment::values_of(const subject& which) {
  std::set<json> values;
  for (process* each : active()) {
    if (each->space == which.space && must_agree(*each)) values.insert(open(*each, which).value());
  }
  return values;
}

// True if a node still has an object of an earlier era. It may have no users who could tell.
bool deployment::misses_erasure(const subject& which) {
  std::uint64_t latest = 0, earliest = UINT64_MAX;
  for (process& each : processes) {
    if (each.node == nullptr || each.space != which.space || each.reader) continue;
    const gossip::object_table& objects = each.node->objects();
    latest = std::max(latest, objects.era(which.name));
    if (!gossip::keys_named(objects.all(), which.name).empty())
      earliest = std::min(earliest, objects.era(which.name));
  }
  return earliest < latest;
}

void deployment::settle() {
  note("the operator", "ends all faults");
  heal();
  for (process* each : active()) {
    for (const subject* object : subjects_of(each->space)) open(*each, *object);
  }
  await_health();
  for (process* each : active()) {
    has_discarded(*each, each->node->start_wait(now()));  // so that the next waits succeed
    if (const std::size_t most = most_copies(*each); most != 0) {
      begin_sync(*each, most);
      begin_sync(*each, majority);
    } else {
      // It cannot wait, but it has run until now, and reports no problem.
      judge.confirm(each->memory, each->disk, judge.now(),
                    {promise::held_by::each, lasting_copies(each->space)});
    }
  }
  finish_waits();
  await_silence();
  const auto differs = [this](const subject& object) {
    return values_of(object).size() > 1 || misses_erasure(object);
  };
  if (std::ranges::any_of(subjects, differs)) run(clock_spread);  // each node ends a TTL by its own clock
  // Only an audit finds what a node has copied from a peer that has died before the end, and audits draw
  // their peers.
  // An erasure that a lost machine could not save is in no batch either.
  if ((has_empty_node || (fills_disks && destroys)) && std::ranges::any_of(subjects, differs)) {
    within(1h, [&] { return std::ranges::none_of(subjects, differs); });
    await_silence();
  }
  note("the judge", "reads all objects");
  for (subject& object : subjects) {
    const std::set<json> values = values_of(object);
    if (values.empty()) continue;  // its space is deleted
    if (values.size() > 1)
      require(false, fmt::format("the nodes differ in '{}': {}", object.label(), json(values).dump()));
    object.load->check_whole(*values.begin());
    judge.settle(object.label(), object.load->read(*values.begin()), judge.copies_since(judge.now()),
                 lasting_copies(object.space));
  }
  check_disks();
  has_empty_node = has_old_disk = false;
  has_settled = true;
}

}  // namespace storm

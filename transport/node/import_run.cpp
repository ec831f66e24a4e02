// SPDX-License-Identifier: BSL-1.0
#include "transport/node/import_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <stdexcept>
#include <thread>
#include <utility>

#include "transport/files/backup_reader.hpp"
#include "transport/gossip/backup_import.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/node/majority_waits.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

// A restore erases what is there, so it needs something whole for its place.
void leave_out_damaged(backup_objects& found) {
  if (found.any_may_be_damaged) {
    throw std::runtime_error(
        "some records of the backup or of its node are damaged, so any object can lack updates. Nothing was "
        "changed: use "
        "another backup, or import this one, which merges what is intact");
  }
  for (const std::string& name : found.damaged) {
    found.remove(name);
    found.add_flaw(
        fmt::format("'{}' stays as it is. To replace it by what is intact, drop it and import it", name));
  }
}

// Whether the exporting node may have shown an entry with this stamp, and this one would not.
bool is_hidden(runner& here, const backup_objects& found, timestamp stamp) {
  bool hidden = false;
  here.run([&](const gossip::engine& engine) {
    hidden = engine.self().time().is_future(std::min(stamp, found.shown));
  });
  return hidden;
}

// No node keeps the bytes of a file whose name it does not show.
std::vector<std::string> hidden_files(runner& here, const backup_objects& found) {
  std::vector<std::string> texts;
  for (const auto& [name, newest] : found.newest_files) {
    if (!is_hidden(here, found, newest)) continue;
    texts.push_back(fmt::format(
        "'{}' has files from a time that this node's clock has not reached, so no node would keep "
        "their bytes. Use this backup again when the clock is right or that time has come",
        name));
  }
  return texts;
}

// Before the first object is replaced, so that a refusal changes nothing.
void check_stamps(runner& here, const backup_objects& found) {
  if (!is_hidden(here, found, found.shown)) return;
  if (const auto texts = hidden_files(here, found); !texts.empty())
    throw std::runtime_error("nothing is restored, because " + texts.front());
  for (const gossip::object_delta& each : found.deltas) {
    if (each.object.type != 0 && !each.delta.empty())
      here.run([&](gossip::engine& engine) { engine.check_restore(each, steady_now(), found.shown); });
  }
}

// A large or locked object merges later. Until then, a `leave` would not know of its files.
void await_names(runner& here, const backup_report& imported) {
  const auto is_merging = [](const gossip::object_table& all, const backup_report::object& each) {
    const auto* const entry =
        each.files == 0 ? nullptr : all.find({each.name, gossip::type_tag(each.type), all.era(each.name)});
    return entry != nullptr &&
           (entry->merging || std::ranges::count(entry->waiting.all(), gossip::obstacle::busy,
                                                 &gossip::set_aside_delta::reason) != 0);
  };
  for (bool merging = true; merging && !here.mail().closed();) {
    here.run([&](const gossip::engine& engine) {
      merging =
          std::ranges::any_of(imported.objects, std::bind_front(is_merging, std::cref(engine.objects())));
    });
    if (merging) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
}

// Whether `import_backup` will try to take over an era. A restored object gets a new one.
bool has_unknown_era(runner& here, const backup_objects& found, bool restores) {
  std::map<std::string_view, std::uint64_t> eras;
  for (const gossip::object_delta& each : found.deltas) eras[each.object.name] = each.object.era;
  for (const backup_report::object& each : found.report.objects) {
    if (restores) eras.erase(each.name);
  }
  bool unknown = false;
  here.run([&](const gossip::engine& engine) {
    for (const auto& [name, era] : eras) unknown |= era > engine.objects().era(std::string(name));
  });
  return unknown;
}

// An import keeps the eras of its backup only if the node knows that they erase nothing.
void learn_about_cluster(runner& here) {
  constexpr gossip::duration quiet = std::chrono::seconds(3);
  bool known = false;
  here.run(
      [&](const gossip::engine& engine) { known = engine.knows_members() && engine.peers().known() == 0; });
  if (!known && here.online()) here.catch_up(quiet, std::chrono::minutes(1));
  here.run([](gossip::engine& engine) { engine.begin_survey(steady_now()); });
  if (!here.online()) return;  // the open questions keep the eras out
  here.mail().wait_for(quiet, [&] {
    here.run([&](const gossip::engine& engine) { known = !engine.awaits_survey(); });
    return known;
  });
}

class import_run {
 public:
  import_run(node_role& role, const detail::import_plan& plan) : role_(role), plan_(plan) {}

  backup_report run(const detail::backup_source& from) {
    const auto kept = service_ != nullptr ? service_->keep_bytes() : nullptr;
    backup_objects found = read(from);
    for (const gossip::object_delta& each : found.deltas)
      size_ += each.delta.size() + each.object.name.size() + each.type_name.size();
    try {
      prepare(found);
    } catch (const std::exception&) {
      take_back(found);
      throw;
    }
    const auto marks = discard_marks(found);
    try {
      apply(found);
      confirm(found);
    } catch (const std::length_error& error) {  // such as too many objects
      if (!begun_) take_back(found);
      throw std::length_error(
          fmt::format("the {} {}: {}", action(),
                      begun_ ? "has ended after some of its objects" : "is refused, and nothing was changed",
                      error.what()));
    } catch (const gossip::storage_error& error) {
      throw detail::open_outcome(fmt::format(
          "the {0} has begun, but its outcome is open: {1}. It can still take effect{2}. Mend the cause, and "
          "run the {0} again",
          action(), error.what(),
          plan_.restores ? " and erase later writes, so pause the writers of these objects" : ""));
    }
    for (const auto& [name, mark] : discard_marks(found)) {
      if (mark != marks.at(name))
        found.add_flaw(fmt::format(
            "another node has erased or restored '{}' at the same time: check it, and run the {} again", name,
            action()));
    }
    return std::move(found.report);
  }

 private:
  const char* action() const { return plan_.restores ? "restore" : "import"; }

  backup_objects read(const detail::backup_source& from) const {
    backup_objects found = read_pieces(from, plan_, service_ != nullptr ? &service_->folder() : nullptr);
    if (plan_.keeps_files && service_ == nullptr && !found.files.empty()) {
      for (const auto& each : found.files) found.damaged.insert(each.second.object);
      found.add_flaw(
          fmt::format("this node has no data folder for the bytes of files ({} in all), so import the backup "
                      "at a node that has one",
                      found.files.size()));
    }
    return found;
  }

  // A `sync` would also report the discards of other objects, and hide them from their writers.
  std::map<std::string, std::uint64_t> discard_marks(const backup_objects& found) const {
    std::map<std::string, std::uint64_t> marks;
    here_.run([&](const gossip::engine& engine) {
      for (const auto& each : found.report.objects)
        marks[each.name] = engine.written().discard_mark(each.name);
    });
    return marks;
  }

  void take_back(const backup_objects& found) const {
    if (service_ != nullptr) service_->take_back(found.added);
  }

  void prepare(backup_objects& found) const try {
    if (here_.mail().closed()) throw gossip::storage_error("the node has stopped");
    if (has_unknown_era(here_, found, plan_.restores)) learn_about_cluster(here_);
    if (plan_.restores) {
      leave_out_damaged(found);
      check_stamps(here_, found);
      if (plan_.majority_patience) require_caught_up();
      if (role_.stores()) require_room();
      if (plan_.majority_patience) require_majority();  // the steps before can take long
    }
    if (plan_.is_abandoned && plan_.is_abandoned()) throw gossip::storage_error("the command has ended");
  } catch (const gossip::storage_error& error) {
    throw gossip::storage_error(
        fmt::format("the {} is refused, and nothing was changed: {}", action(), error.what()));
  }

  gossip::copy_count require_majority() const {
    gossip::copy_count count = reach_majority(here_, *plan_.majority_patience);
    if (count.enough) return count;
    throw gossip::storage_error(
        fmt::format("this node reaches no majority ({} of {} answer and can save). Look for the cause in its "
                    "status, try another machine or a longer --timeout, or override this check with --force. "
                    "Members that have left for now count, too, until you forget them",
                    count.own + count.others.size(), count.voters));
  }

  void require_caught_up() const {
    // The only member of a cluster has nobody to catch up with.
    if (require_majority().others.empty() ||
        here_.catch_up(*plan_.majority_patience, std::chrono::minutes(10)))
      return;
    throw gossip::storage_error(
        "this node has not caught up with its cluster. Try again later, or override this check with --force");
  }

  void require_room() const {
    // SQLite writes everything to its log, and then to its file. The rest is for keys and half-empty pages.
    const std::uint64_t needed = size_ * 5 / 2 + (std::uint64_t{128} << 10);
    save();
    try {
      prove_room(role_.folder(), needed);
    } catch (const std::filesystem::filesystem_error& error) {
      throw gossip::storage_error(fmt::format("{} cannot take the {} kB that it needs: {}", role_.folder(),
                                              needed / 1000, error.code().message()));
    }
  }

  // Within an update or a read, the wait would never end.
  void save() const {
    if (role_.stores() && detail::lock_count::held == 0) role_.save();
  }

  void warn(const std::string& text) const { plan_.warn ? plan_.warn(text) : here_.out().log().write(text); }

  void apply(backup_objects& found) {
    const auto in_turn = [&](const auto& step) {
      here_.run([&](gossip::engine& engine) { step(engine, steady_now()); });
      begun_ = true;
    };
    for (const std::string& warning : gossip::import_backup(
             std::move(found.deltas), found.shown, plan_.restores, here_.options().update_bytes, in_turn))
      warn(warning);
    if (service_ == nullptr) return;
    if (here_.options().is_client() && !found.files.empty())
      warn(fmt::format("the bytes of files ({} in all) stay on this client, since a server takes none",
                       found.files.size()));
    if (detail::lock_count::held == 0) await_names(here_, found.report);
    for (std::string& text : hidden_files(here_, found)) found.add_flaw(std::move(text));
    for (const auto& each : found.files)
      service_->check(each.first.key);  // the names may have been here already
  }

  void confirm(const backup_objects& found) const {
    save();
    if (here_.mail().closed()) throw gossip::storage_error("the node has stopped");
    if (!plan_.majority_patience) return;
    std::deque<file_id> files;
    for (const auto& each : found.files) files.push_back(each.first);
    // A member shows no progress while it merges and saves a large object.
    const std::chrono::seconds merging(size_ >> 20);
    if (!deliver_to_majority(here_, std::move(files), *plan_.majority_patience + merging, plan_.is_abandoned))
      throw gossip::storage_error("no majority has confirmed it");
  }

  node_role& role_;
  const detail::import_plan& plan_;
  runner& here_ = *role_.core;
  file_service* const service_ = plan_.keeps_files ? here_.files() : nullptr;
  std::uint64_t size_ = 0;  // of the deltas
  bool begun_ = false;      // true after the first change
};

}  // namespace

backup_report run_import(node_role& role, const detail::backup_source& from,
                         const detail::import_plan& plan) {
  return import_run(role, plan).run(from);
}

}  // namespace hearsay::transport

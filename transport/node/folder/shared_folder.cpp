// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/shared_folder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <limits>
#include <stdexcept>
#include <utility>

#include <hearsay/gossip/detail/object/listeners.hpp>

#include "transport/keys/secret.hpp"
#include "transport/membership/votes.hpp"
#include "transport/node/folder/folder_conditions.hpp"
#include "transport/system/calls.hpp"

namespace hearsay::transport {
namespace {

using namespace std::chrono_literals;

constexpr gossip::duration watch_pause = 100ms;  // between two looks at the folder
constexpr gossip::duration join_pause = 5ms;     // the same during the start
constexpr gossip::duration failure_pause = 1s;   // after a keeper could not start

}  // namespace

shared_folder::shared_folder(const node_options& options)
    : options_(options), keeper_(options_), roster_(options_.path()) {
  const auto give_up = [this] {
    if (!mirror_) return;
    end_nodes();
    mirror_->out().join();
  };
  try {
    // Writers wait for a process in the roster, so one that does not reach the keeper drops out. If it then
    // gets through after all, it may have missed a write, and begins again.
    for (contact_limit_ = 1s; !mirror_ || !join(); contact_limit_ *= 2) {
      give_up();
      mirror_ = runner::start(options_.for_mirror(roster_.name(), options));
      followed_ = {};
      secrets_.clear();
    }
    contact_limit_ = folder_roster::stopped_after;
    in_use_ = true;
    return_free_memory();  // the copy has passed through large buffers
    thread_ = start_quiet_thread([this] { watch(); });
  } catch (...) {
    give_up();
    throw;
  }
}

void shared_folder::end_nodes() noexcept {
  mirror_->end_thread(true);
  roster_.leave();
  keeper_.stop();
  mirror_->close_callbacks();
}

// Returns false if this process has dropped out of the roster meanwhile.
bool shared_folder::join() {
  instant failing_since = instant::max();
  bool listed = true;
  std::uint64_t received = 0;
  // A keeper that starts, here or in another process, first copies the data of its seeds.
  const gossip::duration start_time = options_.has_seeds() ? folder_keeper::longest_copy : 0s;
  bool has_keeper = false;
  for (instant end = steady_now() + start_time + patience; steady_now() < end;) {
    try {
      listed &= follow();
      failing_since = instant::max();
    } catch (const std::runtime_error&) {
      // The system frees the locks and the port of a killed keeper one after the other.
      failing_since = std::min(failing_since, steady_now());
      if (steady_now() - failing_since > failure_pause) throw;
    }
    if (!listed && followed_.answered) return false;
    bool done = false;
    mirror_->run([&](const gossip::engine& engine) { done = engine.has_joined(); });
    if (done && (!listed || lease_.holds())) {
      roster_.others();  // removes the files of ended processes
      return listed;
    }
    const bool is_first_note = !followed_.note.endpoint.empty() && !std::exchange(has_keeper, true);
    if (const std::uint64_t now = mirror_->received(); std::exchange(received, now) != now || is_first_note)
      end = steady_now() + patience;
    std::this_thread::sleep_for(join_pause);
  }
  throw std::runtime_error(about_keeper());
}

// Returns whether this process is in the roster.
bool shared_folder::follow() {
  if (mirror_->mail().closed()) return false;
  if (in_use_ && is_gone()) {
    if (suspension_delay::is_due()) keeper_.stop();
    // Another keeper could have the folder under another path.
    if (has_heard_since(steady_now() - folder_roster::stopped_after)) lease_.extend();
    return false;
  }
  follow_clock_back(*mirror_);
  if (!ends_) keeper_.start(mirror_->out(), [this] { return in_use_ || !roster_.others().empty(); });
  if (std::string now = options_.secrets(); now != secrets_) {
    trusted_.clear();
    for (const key_pair& each : keys_in_secret(now)) trusted_.insert(each.id());
    mirror_->set_trusted(trusted_);
    secrets_ = std::move(now);
  }
  keeper_.trust(trusted_);
  // The start may have taken long, and writers read the roster as soon as the keeper answers.
  if (is_in_reach()) roster_.beat();
  keeper_.write_note();
  const auto note = keeper_note::read(options_.path());
  if (!note) followed_.since = steady_now();
  if (note && !note->has_way_of(followed_.note)) {
    followed_ = {*note, detail::close_in_children("ipc://" + note->socket)};
    roster_.beat();
    dial(*mirror_, *note);
  }
  socket_.address();  // the folder may be a new one
  if (in_use_ && !added_.empty()) had_added_ = true;
  followed_.answered = followed_.answered || (note && has_heard_since(followed_.since));
  const bool listed = is_in_reach();
  if (!listed) roster_.leave();
  lease_.renew(roster_, *mirror_, followed_.answered ? instant::max() : followed_.since + contact_limit_);
  const auto is_its_key = [&](const public_key& each) { return note->endpoint.ends_with('/' + each.text()); };
  if (note && std::ranges::none_of(trusted_, is_its_key)) {
    throw std::runtime_error(
        fmt::format("process {} uses the folder {} with another secret. Give all processes the same secret, "
                    "or none of them",
                    note->process, options_.path()));
  }
  repeat_seeds();
  if (note) follow_seeds(*note);
  return listed;
}

void shared_folder::add_seed(const std::string& seed) {
  std::string checked = options_.checked_seed(seed);
  const std::lock_guard alone(adding_);
  added_.add(checked);
  had_added_ = true;
  if (std::ranges::count(own_seeds_, checked) != 0) return;
  if (own_seeds_.size() >= added_seeds::most) own_seeds_.erase(own_seeds_.begin());
  own_seeds_.push_back(std::move(checked));
}

// A new keeper lacks them if the folder was removed, or if it has started while this process was stopped.
void shared_folder::repeat_seeds() {
  if (followed_.has_own_seeds && !added_.empty()) return;
  const std::lock_guard alone(adding_);
  for (const std::string& each : own_seeds_) added_.add(each);
  followed_.has_own_seeds = true;
}

void shared_folder::follow_seeds(const keeper_note& keeper) {
  const std::string seed = keeper.reached_seed ? *keeper.reached_seed : added_.last();
  if (seed.empty() || seed == reached_seed_) return;
  mirror_->run([&](gossip::engine& engine) {
    engine.reconnect(steady_now());  // to get what the keeper has now
    reached_seed_ = seed;
  });
}

bool shared_folder::shows_added_seeds(const gossip::engine& engine) const {
  const std::string last = added_.last();
  return last.empty() || (last == reached_seed_ && engine.has_joined());
}

void shared_folder::dial(runner& from, const keeper_note& keeper) const {
  std::string address = socket_.address();
  // Without /proc, a long path has no address. The socket itself is missing for a moment when the keeper
  // changes.
  if (keeper.socket.empty() || !std::filesystem::exists(std::filesystem::path(address).parent_path()))
    address.clear();
  from.with_sockets([&](network& all) { all.set_shortcut(keeper.endpoint, address); });
  from.run([&](gossip::engine& engine) { engine.set_seed(path(), {keeper.endpoint}, steady_now()); });
}

void shared_folder::connect_copy(runner& copy, keeper_note& dialled) const {
  if (const auto note = keeper_note::read(path()); note && !note->has_way_of(dialled))
    dial(copy, dialled = *note);
}

bool shared_folder::is_gone() const {
  std::error_code ignored;
  return !std::filesystem::exists(path(), ignored);
}

bool shared_folder::has_heard_since(instant time) const {
  bool heard = false;
  mirror_->run([&](const gossip::engine& engine) {
    const gossip::peer* const keeper = engine.peers().latest();
    heard = keeper != nullptr && keeper->last_heard >= time;
  });
  return heard;
}

bool shared_folder::knows_other_machine(const keeper_note& keeper) const {
  bool found = false;
  mirror_->run([&](const gossip::engine& engine) {
    found = std::ranges::any_of(engine.members(), [&](const auto& each) {
      return membership::has_vote(each.second) && each.second.profile.name != keeper.name;
    });
  });
  return found;
}

void shared_folder::watch() {
  for (std::unique_lock lock(mutex_); !ends_;) {
    lock.unlock();
    bool failed = false;
    try {
      if (!follow() && !doubt().empty())
        mirror_->out().log().write("lost keeper", doubt() + ": " + about_keeper(), steady_now());
    } catch (const std::exception& error) {
      failed = true;
      mirror_->out().log().write("shared_dir", error.what(), steady_now());
    }
    lock.lock();
    if (failed) {
      changed_.wait_for(lock, failure_pause, [this] { return ends_.load(); });
    } else if (!ends_) {
      changed_.wait_for(lock, watch_pause);
    }
  }
}

void shared_folder::prepare(const gossip::object& opened, open_objects::maker* make) {
  keeper_.learn(opened.key().type, make);
  if (detail::lock_count::held != 0 || mirror_->mail().closed()) return;
  const auto is_complete = [&] {
    bool complete = false;
    mirror_->run([&](const gossip::engine& engine) {
      const auto found = engine.objects().incomplete().find(opened.key());
      complete = found == engine.objects().incomplete().end() || found->second.shared_by_peer ||
                 found->second.cause != gossip::gap_cause::no_room;
    });
    return complete;
  };
  for (std::uint64_t before = mirror_->received(); !mirror_->mail().wait_for(patience, is_complete);) {
    if (std::exchange(before, mirror_->received()) == before)
      throw std::runtime_error(fmt::format("cannot open '{}': {}", opened.key().name, about_keeper()));
  }
}

std::string shared_folder::problem() const {
  const bool answers =
      mirror_->mail().closed() || has_heard_since(steady_now() - folder_roster::stopped_after);
  const std::string why = failure();
  return !why.empty() || answers ? why : about_keeper();
}

std::string shared_folder::about_seeds() const {
  const auto note = keeper_note::read(path());
  if (!note) return {};
  if (!note->silent_seed.empty()) return note->silent_seed;
  for (const std::string& each : options_.unused_seeds()) {
    // A deployment that adds a seed may wait for the health of new processes before it ends the keeper.
    if (added_.contains(each) || knows_other_machine(*note)) continue;
    return fmt::format(
        "process {} keeps the folder {}, and lacks the seed {} of this process, so nobody dials it. Restart "
        "that process with the same options",
        note->process, path(), each);
  }
  return {};
}

std::string shared_folder::doubt() const {
  if (mirror_->mail().closed() || lease_.holds()) return {};
  return fmt::format(
      "this process may show old data of the folder {}, because it was stopped, or does not reach the keeper",
      path());
}

std::string shared_folder::failure() const {
  if (is_gone()) return fmt::format("updates cannot be saved: the folder {} is gone", options_.path());
  const auto note = keeper_note::read(options_.path());
  return !note || note->failure.empty() ? std::string() : "updates cannot be saved: " + note->failure;
}

std::string shared_folder::about_keeper() const {
  const auto note = keeper_note::read(options_.path());
  if (!note)
    return fmt::format("no process has finished loading the folder {}. Look for one that is stopped",
                       options_.path());
  return fmt::format(
      "process {} keeps the folder {}, but does not answer. Check its log, and that it is not stopped, and "
      "has the same options{}",
      note->process, options_.path(), note->socket.empty() ? " and the same network as this process" : "");
}

node_options shared_folder::options_for_copy(const std::string& backup) const {
  const std::string name = fmt::format("{:016x}", replica_id::random().value);
  node_options made = options_.for_mirror(roster_.name() + ':' + name, {});
  // The copy has a log, batches and a checkpoint at the same time.
  const auto data = facts_of(path() + '/' + database::file_name);
  if (data && failure().empty() && file_folder(path()).has_room(3 * data->size)) {
    made.data_dir = roster_.scratch() / name;
    create_folder(roster_.scratch());  // so that the owner can remove it after a SIGKILL of root
    create_folder(made.data_dir);
  } else {
    made.data_dir = fmt::format("{}.{}.copy", backup, name);
  }
  made.gossip.set_aside_bytes = std::numeric_limits<std::size_t>::max() / 4;
  made.log = [](std::string_view) {};
  return made;
}

bool shared_folder::stop() noexcept {
  mirror_->drain();
  if (const std::lock_guard alone(stopping_); !ends_) {
    try {
      const instant end = steady_now() + options_.stop_timeout().value_or(patience);
      auto saving = std::make_unique<in_folder>(*this, in_folder::reach::keeper);
      saved_ = detail::lock_count::held == 0 && mirror_->waiting().wait(std::move(saving), end).enough;
      if (!saved_) mirror_->out().log().write("the last updates are not saved: " + about_keeper());
    } catch (const std::exception& error) {
      mirror_->out().log().write(fmt::format("the last updates may not be saved: {}", error.what()));
    }
    {
      const std::lock_guard lock(mutex_);
      ends_ = true;
    }
    changed_.notify_one();
    thread_.join();
  }
  end_nodes();
  return saved_;
}

}  // namespace hearsay::transport

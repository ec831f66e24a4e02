// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/folder_keeper.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <functional>
#include <iomanip>
#include <sstream>
#include <utility>

#include "transport/gossip/peers/own_keeper.hpp"
#include "transport/gossip/status/lag.hpp"
#include "transport/node/checked_options.hpp"
#include "transport/zmq/endpoint.hpp"

namespace hearsay::transport {
namespace {

constexpr const char* note_name = "keeper";
// Not empty, so that the file keeps its block. The next keeper may find the disk full.
constexpr std::string_view no_note = "\n";

bool has_met_others(const gossip::engine& keeper) {
  return keeper.peers().latest(std::not_fn(gossip::is_own_process)) != nullptr;
}

}  // namespace

std::optional<keeper_note> keeper_note::read(const std::filesystem::path& folder) {
  std::istringstream text(locked_file::text_of(folder / note_name));
  keeper_note found;
  text >> found.endpoint >> found.process >> std::quoted(found.name) >> std::quoted(found.failure);
  if (!text) return std::nullopt;
  text >> std::quoted(found.socket) >> std::quoted(found.silent_seed);  // since version 0.5
  if (std::string seed; text >> std::quoted(seed)) found.reached_seed = seed;
  text >> std::quoted(found.late_member) >> found.lag_seconds;
  return found;
}

folder_keeper::folder_keeper(const folder_options& of)
    : folder_(of),
      options_(of.for_keeper()),
      note_(std::filesystem::path(options_.data_dir) / note_name),
      socket_(options_.data_dir),
      only_here_(detail::close_in_children("ipc://" + socket_.address())) {
  checked_options(options_);
}

void folder_keeper::start(publisher& out, detail::function_ref<bool()> is_in_use) {
  const std::lock_guard alone(mutex_);
  if (suspension_delay::is_due()) return end();
  if (running_ && running_->mail().closed()) end();  // it has failed, and has logged why
  if (running_ && !lock_->is_in_place()) {           // the folder was removed, and may be back
    if (auto again = locked_file::try_lock(note_)) {
      lock_ = std::move(again);
      has_saved_options_ = false;
      recovers_until_ = steady_now() + std::chrono::seconds(2);
      for (const std::string& each : taken_) added_.add(each);
    } else {
      end();  // the mirrors have the data, and pass it on to the keeper that has been faster
    }
  }
  if (running_ && !listens_at_.empty() && !std::filesystem::is_socket(socket_.file())) listen_in_folder();
  if (running_) {
    follow_clock_back(*running_);
    if (!has_saved_options_) save_options();
    return take_added_seeds();
  }
  // Processes that start together enter the roster only after one of them has the lock.
  const bool takes_over = !options_.seeds.empty() && is_in_use();
  const bool has_old_seeds = !added_.empty() && !is_in_use();
  std::unique_ptr<suspension_delay> delay;  // after a failure, it has to outlive the lock
  auto lock = locked_file::try_lock(note_);
  if (!lock) return;
  delay = std::make_unique<suspension_delay>();
  lock->write(no_note);
  if (has_old_seeds) added_.clear();  // as any node forgets them when it ends
  node_options options = folder_.for_keeper();
  options.log = [&out](std::string_view line) { out.log().write(line); };
  options.log_info = [&out](std::string_view line) { out.inform(std::string(line)); };
  options.gossip.make_object = std::bind_front(&folder_keeper::make_object, this);
  const bool is_new = !std::filesystem::exists(note_.parent_path() / database::file_name);
  if (is_new) folder_.save(options);  // after a kill, the commands would refuse a database without them
  running_ = runner::start(options, folder_.has_own_secret());
  save_options();
  lock_ = std::move(lock);
  delay_ = std::move(delay);
  trusted_.clear();
  taken_.clear();
  last_seed_ = reached_seed_ = refused_seed_ = {};
  listen_in_folder();
  if (is_new || !takes_over) await_seeds();
}

// On a file system without sockets, the processes dial the TCP port, as those of version 0.4 do.
void folder_keeper::listen_in_folder() {
  const std::string address = socket_.address();
  running_->with_sockets([&](network& all) { listens_at_ = all.listen_beside(address) ? address : ""; });
  if (!listens_at_.empty()) make_private(socket_.file());
}

// The processes catch up with the keeper only. Without the data of its seeds, they would read old or empty
// objects, and write to names that the cluster has erased.
void folder_keeper::await_seeds() {
  bool has_seeds = false;
  running_->run(
      [&](const gossip::engine&) { has_seeds = running_->seeds().has_other_than(running_->endpoint()); });
  if (has_seeds && !running_->catch_up(seed_patience, longest_copy))
    running_->out().log().write(fmt::format(
        "no seed has sent all its data yet, so the folder {} begins with what it has", options_.data_dir));
}

void folder_keeper::save_options() {
  node_options present = options_;
  present.name = running_->options().members->name;
  has_saved_options_ = folder_.save(present);
}

void folder_keeper::take_added_seeds() {
  for (const std::string& each : added_.all()) {
    last_seed_ = each;
    try {
      if (!taken_.insert(each).second) continue;
      running_->add_peer(each);
      taken_at_ = steady_now();
    } catch (const std::exception& error) {  // its process can have other options, or a limit is reached
      refused_seed_ = fmt::format("the keeper of the folder cannot use a seed: {}", error.what());
      running_->out().log().write(refused_seed_);
    }
  }
}

// A keeper that ends delivers its last updates only to the peers that it has met.
void folder_keeper::await_added_seeds() {
  take_added_seeds();
  const gossip::duration left =
      taken_at_ + std::min(seed_patience, folder_.stop_timeout().value_or(seed_patience)) - steady_now();
  if (taken_.empty() || left <= gossip::duration::zero()) return;
  running_->mail().wait_for(left, [this] {
    bool has_met = false;
    running_->run([&](const gossip::engine& engine) { has_met = has_met_others(engine); });
    return has_met;
  });
}

// Only the keeper dials the seeds, and knows for how long the folder has had an update. But the operator asks
// some process, which may have just started.
void folder_keeper::look_at_cluster() {
  static constexpr std::int64_t lag_step = 10;  // seconds, so that the note rarely changes
  if (steady_now() < next_look_) return;
  next_look_ = steady_now() + std::chrono::seconds(1);
  late_member_.clear(), lag_seconds_ = 0;
  running_->run([this](gossip::engine& engine) {
    if (!folder_.has_seeds() && taken_.empty() && !has_met_others(engine)) return;
    const gossip::engine_status all = engine.status(steady_now());
    const auto found =
        std::ranges::find(all.problems, gossip::problem_kind::seed_silent, &gossip::diagnosis::kind);
    silent_seed_ = found != all.problems.end() ? found->name + ": " + found->text : refused_seed_;
    for (const gossip::member_status& each : all.members) {
      if (each.state != "alive" || each.lag < gossip::long_lag) continue;
      const std::int64_t seconds = *each.lag / std::chrono::seconds(lag_step) * lag_step;
      if (seconds > lag_seconds_) late_member_ = each.name, lag_seconds_ = seconds;
    }
  });
}

void folder_keeper::write_note() {
  constexpr std::size_t longest_failure = 200;
  const std::lock_guard alone(mutex_);
  if (!running_) return;
  const parsed_endpoint bound = parse_endpoint(running_->listen(), purpose::bind, reach::encrypted);
  look_at_cluster();
  if (reached_seed_ != last_seed_) {
    running_->run([this](const gossip::engine& engine) {
      // Without another seed, it has only caught up with its own processes.
      const bool lacks_seed =
          !refused_seed_.empty() && !running_->seeds().has_other_than(running_->endpoint());
      if (engine.caught_up() && !lacks_seed) reached_seed_ = last_seed_;
    });
  }
  const bool fails = running_->disk()->failing() && steady_now() >= recovers_until_;
  std::ostringstream text;
  text << tcp_endpoint(bound.any_address ? "127.0.0.1" : bound.host, bound.port, running_->key()) << '\n'
       << ::getpid() << '\n'
       << std::quoted(running_->options().members->name) << '\n'
       << std::quoted(fails ? running_->disk()->failure().substr(0, longest_failure) : "") << '\n'
       << std::quoted(listens_at_) << '\n'
       << std::quoted(silent_seed_.substr(0, longest_failure)) << '\n'
       << std::quoted(reached_seed_) << '\n'
       << std::quoted(late_member_) << ' ' << lag_seconds_ << '\n';
  if (text.str() != locked_file::text_of(note_)) lock_->write(text.str());
}

void folder_keeper::trust(const std::set<public_key>& keys) {
  const std::lock_guard alone(mutex_);
  if (running_ && std::exchange(trusted_, keys) != keys) running_->set_trusted(keys);
}

void folder_keeper::stop() noexcept {
  const std::lock_guard alone(mutex_);
  if (running_) await_added_seeds();
  end();
}

void folder_keeper::end() {
  if (!running_) return;
  running_->stop();
  running_->out().join();
  running_.reset();
  if (lock_->is_in_place()) ::unlink(socket_.file().c_str());
  try {
    lock_->write(no_note);
  } catch (const std::filesystem::filesystem_error&) {
    lock_->remove();
  }
  lock_.reset();  // only now, because the next keeper needs the folder and the port
  delay_.reset();
}

void folder_keeper::learn(std::uint32_t type, open_objects::maker* make) {
  if (const std::lock_guard lock(types_mutex_); !types_.emplace(type, make).second) return;
  const std::lock_guard alone(mutex_);
  if (running_) running_->run([](gossip::engine& engine) { engine.open_known_types(steady_now()); });
}

std::shared_ptr<gossip::object> folder_keeper::make_object(const std::string& name, std::uint32_t type,
                                                           const wire::limits& most) {
  if (auto made = options_.gossip.make_object ? options_.gossip.make_object(name, type, most) : nullptr)
    return made;
  const std::lock_guard lock(types_mutex_);
  const auto known = types_.find(type);
  return known != types_.end() ? known->second(name, most) : nullptr;
}

}  // namespace hearsay::transport

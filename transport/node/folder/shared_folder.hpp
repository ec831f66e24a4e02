// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/node/options.hpp>

#include "transport/node/folder/added_seeds.hpp"
#include "transport/node/folder/folder_keeper.hpp"
#include "transport/node/folder/folder_lease.hpp"
#include "transport/node/folder/folder_options.hpp"
#include "transport/node/folder/folder_roster.hpp"
#include "transport/node/runner.hpp"

namespace hearsay::transport {

/// The part of one process in a `node_options::shared_dir`. The program's node is a mirror without a disk,
/// which dials the keeper of the folder. A thread follows the keeper, and takes over when the keeper has
/// ended.
///
/// > When `sync` has succeeded, every running process shows the updates, and so does every later one.
///
/// The writer first waits for the keeper, and then reads the roster. A new process first enters the roster,
/// and then catches up with the keeper. So the writer waits for the process, or the process for the updates.
class shared_folder {
 public:
  using instant = gossip::instant;

  /// A call without a timeout gives up if the keeper sends nothing for this time.
  static constexpr gossip::duration patience = std::chrono::seconds(30);

  /// Starts the program's node, and returns when it has the data of the folder. Throws as `node` does.
  explicit shared_folder(const node_options& options);
  shared_folder(const shared_folder&) = delete;
  shared_folder& operator=(const shared_folder&) = delete;

  const std::shared_ptr<runner>& mirror() const { return mirror_; }
  /// True if the keeper looks for nodes on other machines.
  bool has_seeds() const { return options_.has_seeds() || had_added_ || !added_.empty(); }
  /// See `node::add_peer`. The keeper gets the seed when its process next looks at the folder.
  void add_seed(const std::string& seed);
  /// Waits until an object that the program opens is complete.
  void prepare(const gossip::object& opened, open_objects::maker* make);
  /// Why updates cannot be saved at the moment, or empty.
  std::string problem() const;
  /// Why the keeper reaches no seed, or empty.
  std::string about_seeds() const;
  /// Why this process may show old data, or empty.
  std::string doubt() const;
  /// Creates the folder again if somebody has removed it, as a new process would.
  void restore() const {
    if (!mirror_->mail().closed()) options_.restore();
  }
  /// True while the folder is removed.
  bool is_gone() const;
  /// The options of a temporary node that copies all data to a disk. The caller removes its `data_dir`.
  /// That lies beside the `backup` if the folder lacks room.
  node_options options_for_copy(const std::string& backup) const;
  /// Lets that node dial the keeper, unless it has `dialled` this one last.
  void connect_copy(runner& copy, keeper_note& dialled) const;
  /// Saves the last updates, and stops the program's node and the keeper. Returns whether they are saved.
  bool stop() noexcept;

  /// @name For the conditions
  /// @{
  const std::string& path() const { return options_.path(); }
  const folder_roster& roster() const { return roster_; }
  /// Has the folder's thread check at once whether the keeper has ended.
  void look_for_keeper() { changed_.notify_one(); }
  /// Why the keeper cannot save, or empty.
  std::string failure() const;
  /// What to check if the keeper does not answer.
  std::string about_keeper() const;
  bool was_saved_by_stop() const { return saved_; }
  /// False from an `add_seed` in any process until the keeper has caught up, and this one has followed.
  bool shows_added_seeds(const gossip::engine& engine) const;
  /// The time since a process has added a new seed.
  gossip::duration since_new_seed() const { return added_.age(); }
  /// @}

 private:
  struct contact {  // with one keeper
    keeper_note note{};
    std::shared_ptr<void> only_here{};  // no child process keeps the connection
    instant since = steady_now();
    bool answered = false;
    bool has_own_seeds = false;  // see `repeat_seeds`
  };

  bool join();
  void end_nodes() noexcept;
  bool follow();
  void repeat_seeds();
  void follow_seeds(const keeper_note& keeper);
  void dial(runner& from, const keeper_note& keeper) const;
  bool is_in_reach() const { return followed_.answered || steady_now() - followed_.since < contact_limit_; }
  bool has_heard_since(instant time) const;
  bool knows_other_machine(const keeper_note& keeper) const;
  void watch();

  const folder_options options_;
  folder_keeper keeper_;
  folder_roster roster_;
  const added_seeds added_{path()};
  std::atomic<bool> had_added_ = false;  // the file of those seeds goes if somebody removes the folder
  std::mutex adding_;
  std::vector<std::string> own_seeds_;  // those that this process has added; requires `adding_`
  std::string reached_seed_;            // see `keeper_note`; `follow` changes it under the lock of the engine
  folder_lease lease_;
  const folder_socket socket_{path()};
  std::shared_ptr<runner> mirror_;

  // For the thread that calls `follow`.
  contact followed_;
  gossip::duration contact_limit_{};  // for the first answer of a keeper
  std::string secrets_;
  std::set<public_key> trusted_;  // by these

  std::mutex stopping_;
  std::atomic<bool> saved_ = false;  // by `stop`
  std::mutex mutex_;                 // for `changed_`
  std::condition_variable changed_;
  std::atomic<bool> ends_ = false;
  bool in_use_ = false;  // by the program of this process
  std::thread thread_;
};

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include <hearsay/node/options.hpp>

#include "transport/node/folder/added_seeds.hpp"
#include "transport/node/folder/folder_options.hpp"
#include "transport/node/folder/folder_socket.hpp"
#include "transport/node/runner.hpp"
#include "transport/system/locked_file.hpp"
#include "transport/system/suspension.hpp"

namespace hearsay::transport {

/// What the keeper of a shared folder says about itself there.
struct keeper_note {
  std::string endpoint;     ///< on this machine, with the key
  std::string name;         ///< among the members
  std::string process;      ///< the id of its process
  std::string failure;      ///< why it cannot save, or empty
  std::string socket;       ///< the address of its Unix socket in that process, or empty
  std::string silent_seed;  ///< the text of such a problem, or empty
  /// The last added seed with which it has caught up, or empty. Nothing if its version does not tell.
  std::optional<std::string> reached_seed;
  std::string late_member;       ///< the member that is furthest behind, if that is a problem
  std::int64_t lag_seconds = 0;  ///< its lag, rounded down

  /// Whether a node that has dialled the keeper of another note reaches this one.
  bool has_way_of(const keeper_note& other) const {
    return endpoint == other.endpoint && process == other.process && socket == other.socket;
  }

  /// Nothing while a keeper starts. The note of a killed one stays until the next one starts.
  static std::optional<keeper_note> read(const std::filesystem::path& folder);
};

/// Lets a node follow at once if its clock was set back. New processes do, and their entries with a TTL would
/// have ended for the others.
inline void follow_clock_back(const runner& of) {
  clock& time = of.self().time();
  time.wall();
  if (const std::int64_t jump = time.ignored_jump(); jump < 0) time.correct(jump);
}

/// The keeper of a shared folder is an ordinary node that has the folder as its `data_dir`. It runs beside
/// the program's node, in the process that holds the lock of the file `keeper`. This class starts it in this
/// process when that lock is free, and ends it before Ctrl-Z stops the process.
class folder_keeper {
 public:
  /// The longest wait for a seed that is silent.
  static constexpr gossip::duration seed_patience = std::chrono::seconds(2);
  /// The longest wait of a starting keeper for seeds that keep sending.
  static constexpr gossip::duration longest_copy = std::chrono::minutes(1);

  /// Throws if no node can have these options.
  explicit folder_keeper(const folder_options& of);
  folder_keeper(const folder_keeper&) = delete;
  folder_keeper& operator=(const folder_keeper&) = delete;
  ~folder_keeper() { stop(); }

  /// Starts the keeper unless some process runs one. It logs to `out`. Throws as `node` does.
  /// Waits for the data of the seeds, unless `is_in_use()` says that processes still run on the folder.
  void start(publisher& out, detail::function_ref<bool()> is_in_use);
  /// Keeps the note current, if the keeper runs here.
  void write_note();
  /// Admits these keys, if the keeper runs here.
  void trust(const std::set<public_key>& keys);
  void stop() noexcept;
  /// Lets the keeper merge the objects of a type. It can keep only `set_aside_bytes` of the others.
  void learn(std::uint32_t type, open_objects::maker* make);

 private:
  std::shared_ptr<gossip::object> make_object(const std::string& name, std::uint32_t type,
                                              const wire::limits& most);
  void await_seeds();
  void listen_in_folder();
  void save_options();       // requires `mutex_`
  void take_added_seeds();   // requires `mutex_`
  void await_added_seeds();  // requires `mutex_`
  void look_at_cluster();
  void end();  // requires `mutex_`

  const folder_options& folder_;
  const node_options options_;
  const std::filesystem::path note_;
  const added_seeds added_{options_.data_dir};
  const folder_socket socket_;
  const std::shared_ptr<void> only_here_;  // no child process keeps that socket

  std::mutex types_mutex_;
  std::map<std::uint32_t, open_objects::maker*> types_;

  std::mutex mutex_;  // guards everything below
  std::unique_ptr<suspension_delay> delay_;
  std::optional<locked_file> lock_;
  gossip::instant recovers_until_{0};  // the disk needs a moment to find that the folder is back
  std::string listens_at_;             // see `keeper_note::socket`
  std::set<std::string> taken_;        // the added seeds that the running keeper has got
  gossip::instant taken_at_{0};        // the last of them
  std::string last_seed_;              // in their file
  std::string reached_seed_;           // see `keeper_note`
  bool has_saved_options_ = false;
  std::string refused_seed_;  // why the running keeper could not take one of the added seeds
  std::string silent_seed_;
  std::string late_member_;
  std::int64_t lag_seconds_ = 0;
  gossip::instant next_look_{0};
  std::shared_ptr<runner> running_;
  std::set<public_key> trusted_;
};

}  // namespace hearsay::transport

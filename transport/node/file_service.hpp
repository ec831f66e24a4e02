// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/detail/core.hpp>
#include <hearsay/node/status.hpp>

#include "transport/files/file_fetcher.hpp"
#include "transport/files/file_folder.hpp"
#include "transport/files/file_holders.hpp"
#include "transport/files/file_names.hpp"
#include "transport/files/file_server.hpp"

namespace hearsay::transport {

class guarded_engine;
class mailbox;
class publisher;
class saver;

/// The current members but this node, which may hold copies of its files.
std::vector<replica_id> other_members(const gossip::engine& engine, bool with_non_voters);

/// Keeps the bytes in a node's folder equal to the names in its open objects, and sends bytes to peers.
///
/// The node's thread only passes messages, so a disk that hangs stops no gossip. One callback serves peers,
/// and another one fetches and deletes. Bytes are deleted only after the change of their name is saved,
/// except those of erased files on a full disk.
class file_service : public std::enable_shared_from_this<file_service> {
 public:
  using instant = gossip::instant;

  file_service(guarded_engine& guarded, const wire::limits& limits, saver& saving, mailbox& mail,
               publisher& out, const std::string& data_dir, bool keeps_all);
  /// Connects to the engine, before the node's thread starts.
  void start(gossip::engine& engine);
  /// Ends all waits.
  void stop();

  /// @name For the node's thread
  /// @{
  /// Sends the messages that wait, and starts work that is due.
  void tick(gossip::engine& engine, instant now);
  instant next() const { return due_; }

  /// @}

  /// @name For all threads
  /// @{
  const file_folder& folder() const { return folder_; }
  /// Follows the names in an object from now on.
  void open(const std::shared_ptr<detail::node_object<file_names>>& names);
  /// No bytes are deleted while the result exists. Hold it from before bytes are written until a name has
  /// them.
  std::shared_ptr<void> keep_bytes(std::optional<file_key> of = {});
  /// Deletes bytes that the caller has written, and will give no names. The caller holds `keep_bytes`.
  void take_back(const std::vector<file_id>& added);
  /// Notes that this process has put a file; see `own`.
  void note_put(const file_id& id);
  /// Waits until `here()` returns true, and fetches the bytes of a name first. Returns its last result.
  bool wait_for(const file_key& key, instant end, const std::function<bool()>& here);
  /// Looks again whether the bytes of a name are here.
  void check(const file_key& key);

  /// Whether this node fetches the files of an object.
  bool keeps(const name_hash& of) { return keeps_all_ || is_open(of); }
  /// The facts about files for `node::status`, except `only_here`. O(files).
  file_status status();
  /// The bytes on this node of the files in each open object, by its name. O(files).
  std::map<std::string, std::uint64_t> sizes();

  /// The files that this process has put. O(files).
  std::deque<file_id> own();
  /// The files whose bytes are in the folder, also those of objects that are not open. O(files).
  std::deque<file_id> held();
  /// Whether the object of a file is open, and has no name for it any more.
  bool has_lost_name(const file_id& id);
  /// What peers have answered about files. Each answer notifies the mailbox.
  file_holders& holders() { return holders_; }
  /// Queues a message for the node's thread.
  void send(replica_id to, gossip::engine::file_message body);
  /// From now on, tells peers that they cannot rely on this node's copies. Opens the objects of which it has
  /// bytes, so that `held` leaves out the erased files.
  void begin_leave();
  /// Rises when a peer gets bytes, or reports that it has a file.
  std::uint64_t progress() const { return progress_; }
  /// @}

 private:
  static constexpr gossip::duration sweep_interval = std::chrono::minutes(10);

  struct entry {
    file_info file;
    bool here = false;
    bool own = false;
  };
  struct object {
    std::string name;
    std::shared_ptr<detail::node_object<file_names>> names;
    std::set<name_hash> erased{};  // since the last sweep
    instant sweep_at{0};
    bool listed = false;   // whether `entries_` has its names
    bool replaced = true;  // whether some bytes wait for their successors
  };
  template <class Message>
  using queue = std::deque<std::pair<replica_id, Message>>;

  void on_message(replica_id from, gossip::engine::file_message body);
  void on_names(const name_hash& of, const news<file_names>& told);
  void on_arrived(const file_id& id);
  void on_absent(const file_id& id);
  void serve();
  void work();
  void sweep(const name_hash& of, instant now);
  void look_at_objects();
  std::vector<name_hash> unopened_folders();
  bool is_open(const name_hash& of);
  bool save_names();
  void remove_dropped(const std::string& name);
  std::map<replica_id, file_fetcher::source> sources();
  void sweep_soon(const name_hash& of);
  entry* find(const file_id& id);

  guarded_engine& engine_;
  const wire::limits limits_;
  saver& saver_;
  mailbox& mail_;
  publisher& out_;
  const file_folder folder_;
  const bool keeps_all_;  // see `node_options::keep_all_files`
  file_fetcher fetcher_;  // belongs to `worker_`
  file_server answerer_;  // belongs to `server_`
  file_holders holders_;
  std::shared_ptr<detail::callback> server_, worker_;
  std::atomic<instant> fetched_at_ = instant::min();  // when a peer has last sent bytes
  std::atomic<bool> leaving_ = false;
  std::atomic<bool> device_ = false;  // this node only dials out
  std::atomic<std::size_t> without_room_ = 0, unavailable_ = 0;
  std::atomic<instant> due_ = instant::max();  // of `worker_`
  std::atomic<std::uint64_t> progress_ = 0;

  std::mutex deleting_;                          // guards `kept_`, and is held while bytes are deleted
  std::multiset<std::optional<file_key>> kept_;  // see `keep_bytes`

  std::mutex mutex_;  // guards everything below, and is never held during a call of the disk
  std::condition_variable changed_;
  std::uint64_t changes_ = 0;
  bool stopped_ = false;
  std::map<name_hash, object> objects_;
  std::map<file_key, entry> entries_;
  std::set<file_key> unchecked_;         // entries that the fetcher has to look at
  std::map<file_key, instant> hurried_;  // likewise
  queue<gossip::next_fragment> requests_;
  queue<gossip::fragment> answers_;
  queue<gossip::engine::file_message> outgoing_;
  std::uint64_t additions_ = 0;  // see `object_table`; at the last `tick`
  instant looked_at_{0};
  instant look_at_{0};  // when `look_at_objects` is due
};

}  // namespace hearsay::transport

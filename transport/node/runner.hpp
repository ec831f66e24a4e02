// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/detail/core.hpp>
#include <hearsay/node/options.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/files/rollback_files.hpp"
#include "transport/node/admission.hpp"
#include "transport/node/clock_note.hpp"
#include "transport/node/connectivity.hpp"
#include "transport/node/file_service.hpp"
#include "transport/node/first_writer.hpp"
#include "transport/node/frame_pump.hpp"
#include "transport/node/guarded_engine.hpp"
#include "transport/node/mailbox.hpp"
#include "transport/node/open_objects.hpp"
#include "transport/node/pacer.hpp"
#include "transport/node/publisher.hpp"
#include "transport/node/saver.hpp"
#include "transport/node/uplink.hpp"
#include "transport/node/waits.hpp"
#include "transport/sqlite/database.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {

/// A running node. Owns the engine, the other parts, and the thread that calls them in turn.
///
/// No part knows the runner, and each part outlives those that refer to it. The public functions are for
/// other threads, and reach the engine through the mailbox.
class runner {
 public:
  /// Opens the folder, binds the socket and starts the thread. Throws as `node` does. Unless the key is only
  /// `for_folder`, the data then belongs to a closed cluster; see `data_folder`.
  static std::shared_ptr<runner> start(node_options options, bool for_folder = false);

  replica& self() const noexcept { return engine_.self(); }
  replica& writer() const noexcept { return engine_.writer(); }
  const gossip::options& options() const noexcept { return engine_.options(); }
  /// See `node_options`.
  const std::string& data_dir() const noexcept { return data_dir_; }
  /// See `node::endpoint`.
  const std::string& endpoint() const noexcept { return net_.endpoint(); }
  /// The endpoint that is bound, with its port.
  const std::string& listen() const noexcept { return options_.listen; }
  /// Nothing without `node_options::key`.
  std::optional<public_key> key() const {
    return options_.key ? std::optional(options_.key->id()) : std::nullopt;
  }
  mailbox& mail() const noexcept { return *mail_; }
  publisher& out() const noexcept { return *out_; }
  saver& saving() noexcept { return saver_; }
  open_objects& objects() noexcept { return objects_; }
  waits& waiting() noexcept { return waits_; }
  /// Null without `node_options::data_dir`.
  database* disk() const noexcept { return disk_.get(); }
  /// Null without `node_options::data_dir`.
  file_service* files() const noexcept { return files_.get(); }
  const rollback_files& rollbacks() const noexcept { return rollbacks_; }

  /// See `guarded_engine::run`.
  void run(const mailbox::work& what) { guarded_.run(what); }
  guarded_engine& engine() noexcept { return guarded_; }
  /// Waits until the node's thread has taken all updates. Waits longer if peers are behind; see `pacer`.
  void pace_writer();
  node_stats stats();
  /// See `node::catch_up`.
  bool catch_up(gossip::duration quiet, gossip::duration most);
  /// Rises while data arrives.
  std::uint64_t received();
  void add_peer(const std::string& endpoint);
  void set_online(bool online);
  bool online();
  /// Calls `use` with the sockets, if the node is online.
  void with_sockets(detail::function_ref<void(network&)> use) {
    run([&](gossip::engine&) {
      if (net_.online()) use(net_.sockets());
    });
  }
  /// These two need the engine's lock.
  uplink& link() const { return *link_; }
  const seed_sources& seeds() { return net_.seeds(); }
  /// See `gossip::engine::require_writer`. The user may have got the right meanwhile, so a refusal renews the
  /// token.
  void require_writer() const {
    if (engine_.ban() != gossip::write_ban::none) link_->renew_token();
    engine_.require_writer();
  }
  void set_trusted(std::set<public_key> keys);
  std::shared_ptr<admission::list_object> keys() const;
  /// Prepares the end of this process, unless the next one continues its id; see `engine::retire`. For the
  /// node's thread.
  void retire(gossip::instant now);
  /// With `for_good`, a member without a disk also leaves, unless it has stopped before.
  void stop(bool for_good = false) noexcept { drain(), end_thread(for_good), close_callbacks(); }
  /// The steps of `stop`.
  void drain() noexcept;
  void end_thread(bool for_good) noexcept;
  void close_callbacks() noexcept;
  /// After `stop`: waits until no function of the program runs or is due, except for one that calls this.
  void join_callbacks() noexcept;

 private:
  using instant = gossip::instant;

  runner(node_options options, bool for_folder);
  void start_threads();
  std::function<void()> waker() const;
  gossip::options engine_options();
  void main();
  /// Runs until the node stops. Returns how long sent frames may still linger.
  gossip::duration loop();
  void warn();
  bool publish_events(instant now);
  void report_shared_key(replica_id member, instant now);

  node_options options_;  // `log` and `on_event` move to the publisher at the start
  const std::shared_ptr<mailbox> mail_ = std::make_shared<mailbox>();
  const std::shared_ptr<publisher> out_ = std::make_shared<publisher>(mail_);
  const std::string data_dir_ =
      options_.data_dir.empty() ? std::string() : std::filesystem::absolute(options_.data_dir).string();
  transport_counters counters_;
  rollback_files rollbacks_{data_dir_,
                            [this](const gossip::event& each) { out_->publish(each, steady_now()); }};
  const std::unique_ptr<security> keys_;  // null without `node_options::key`
  const std::shared_ptr<database> disk_;  // null without `node_options::data_dir`
  connectivity net_{options_, keys_.get(), counters_, *out_, waker()};
  const first_writer first_{options_.keep_writer ? disk_->ticket() : found_ticket{}, keys_.get(),
                            options_.gossip};
  clock_note clock_note_{options_};
  gossip::engine engine_;
  guarded_engine guarded_{engine_, *mail_};
  saver saver_{guarded_, engine_.options(), disk_.get(), *mail_, *out_};
  open_objects objects_{guarded_, engine_.options().wire};
  const std::shared_ptr<completions> completions_ = std::make_shared<completions>(out_);
  waits waits_{guarded_, *mail_, *completions_};
  std::shared_ptr<file_service> files_;
  const std::unique_ptr<admission> admission_;  // null without `node_options::cluster_key`
  std::unique_ptr<uplink> server_;              // null without `node_options::server`
  pacer pacer_;
  frame_pump pump_{engine_, net_, admission_.get(), pacer_, counters_, out_->log()};
  uplink* link_ = &pump_;  // or `server_`

  std::atomic<bool> leaves_ = false;
  std::mutex joining_;
  std::thread thread_;
};

}  // namespace hearsay::transport

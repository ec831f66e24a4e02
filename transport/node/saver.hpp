// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "transport/node/guarded_engine.hpp"
#include "transport/node/mailbox.hpp"
#include "transport/node/publisher.hpp"
#include "transport/node/shared_runs.hpp"
#include "transport/sqlite/database.hpp"

namespace hearsay::transport {

/// Throws `std::logic_error` within an update or a read, for which a wait for the disk would wait.
void require_no_lock();

/// Brings the updates of the program to the disk, for the threads that wait for that. Also owns the callback
/// that merges the files in `database::found`.
///
/// While the node runs, no thread waits for the disk here and holds the engine's lock. A found file is
/// removed only after its records are saved again.
class saver {
 public:
  using instant = gossip::instant;

  /// Says whether this process or an earlier one has renamed a file of `database::found`.
  enum class found_by : std::uint8_t { earlier_process, this_process };

  /// `disk` is null without `node_options::data_dir`. Keeps references to all arguments.
  saver(guarded_engine& engine, const gossip::options& options, database* disk, mailbox& mail, publisher& out)
      : engine_(engine), options_(options), disk_(disk), mail_(mail), out_(out) {}

  /// Creates the callback. Requires a disk.
  void start();
  /// Merges the files that had to make room for the one that the disk uses now. Not for the node's thread.
  void take_found(found_by who);
  /// Looks for such files again if the disk has lost its own. For the node's thread.
  void tick();
  /// Hands the objects to the disk that peers have sent as a whole. For the node's thread, at its end.
  void finish_checkpoint(gossip::engine& engine);

  /// Waits until all earlier updates are on the disk, which must exist. See `node::sync`.
  void save();
  /// Waits until the disk has all that the objects show. Returns `gossip::export_wait::flaw`, or the failure
  /// of the disk. Calls `warn` if there is a `gossip::export_wait::warning`.
  std::string prepare_export(const std::function<void(const std::string&)>& warn);
  /// See `database::failing` and `database::waiting_bytes`. Both require a disk.
  bool is_failing() const { return disk_->failing(); }
  std::size_t unsaved_bytes() const { return disk_->waiting_bytes(); }

 private:
  void flush_and_write();

  guarded_engine& engine_;
  const gossip::options& options_;
  database* const disk_;
  mailbox& mail_;
  publisher& out_;
  shared_runs save_{[this] { flush_and_write(); }};
  std::mutex taking_;
  std::shared_ptr<detail::callback> taker_;  // calls `take_found`
  std::uint64_t losses_ = 0;                 // of the disk, when it was called last
};

}  // namespace hearsay::transport

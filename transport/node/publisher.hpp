// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/gossip/event.hpp>

#include "transport/node/callback_queue.hpp"
#include "transport/node/executor.hpp"
#include "transport/node/mailbox.hpp"
#include "transport/system/reporter.hpp"

namespace hearsay::transport {

/// What a node tells its program: lines for the log, events, and the calls of listeners. They run on threads
/// of the publisher, so none of them delays the node. Any thread may use it.
class publisher : public std::enable_shared_from_this<publisher> {
 public:
  using instant = gossip::instant;

  /// After each call of the program, `mail` wakes the threads that wait for a condition.
  explicit publisher(std::shared_ptr<mailbox> mail) : mail_(std::move(mail)) {}

  using log_function = std::function<void(std::string_view)>;
  using event_function = std::function<void(const gossip::event&)>;
  /// From now on, passes lines to `log`, and events to `on_event`, if there is one. At most `most` lines and
  /// as many events wait for them, and the others are dropped. Without `log`, lines go to stderr. See
  /// `node_options` for `log_info`.
  void start(std::size_t most, log_function log, log_function log_info, event_function on_event);
  /// Waits at most `grace` for calls that are due.
  void drain(std::chrono::nanoseconds grace) noexcept { threads_->drain(grace); }
  /// The same. Then destroys all functions of the program, except those
  /// that run.
  void close(std::chrono::nanoseconds grace) noexcept { threads_->close(grace); }
  /// Waits for calls that run, except for one that calls this. Requires `close` first.
  void join() noexcept { threads_->join(); }

  /// Writes the log. Lines from before `start` are dropped.
  reporter& log() { return log_; }
  /// Writes a line that reports no problem. It must contain no text of other nodes.
  void inform(std::string line);
  /// Tells the program about an event, and writes it into the log if it is no ordinary one.
  void publish(const gossip::event& event, instant now);
  /// See `detail::core_ptr::add_listener`.
  std::shared_ptr<detail::callback> add_listener(std::string object, std::function<void()> listen);
  /// Makes one call of such a listener, on this thread.
  void call_listener(const std::string& object, const std::function<void()>& listen);

  std::uint64_t dropped_events() const { return dropped_events_; }
  std::uint64_t dropped_lines() const { return dropped_lines_; }

 private:
  struct waiting_line {
    std::string text;
    bool problem = true;
  };

  void write(std::string_view line);
  void call(const std::function<void()>& callback, const std::function<void(std::string)>& failed);

  const std::shared_ptr<mailbox> mail_;
  const std::shared_ptr<executor> threads_ = std::make_shared<executor>();
  std::size_t most_ = 0;
  std::optional<callback_queue<waiting_line>> lines_;
  std::optional<callback_queue<gossip::event>> events_;
  std::atomic<std::uint64_t> dropped_events_ = 0, dropped_lines_ = 0;
  std::uint64_t missing_ = 0;  // lines dropped since the last one that was queued; guarded by `log_`
  reporter log_{[this](std::string_view line) { write(line); }};
};

}  // namespace hearsay::transport

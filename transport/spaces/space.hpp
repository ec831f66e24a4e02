// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "transport/spaces/loaded_space.hpp"

namespace hearsay::spaces {

/// A space that a server has in use, awake or not. It passes frames between the links and the engine, and
/// knows what each client may do. `space_table` loads and unloads it.
///
/// > The link chooses the role of a frame's sender, and nothing in the frame does.
class space {
 public:
  struct needs {
    post& out;
    server::host& host;
    server_stats& stats;
  };
  /// What a token allows a client.
  struct terms {
    std::string user;
    bool may_write = false;
    std::uint64_t limit = 0;
  };

  space(const needs& with, std::string name) : with_(with), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  std::size_t clients() const { return clients_.size(); }
  /// The links of these.
  std::vector<link> links() const;
  /// Null while the space sleeps.
  loaded_space* live() const { return live_.get(); }
  /// When a frame last brought or fetched data.
  instant used_at() const { return used_at_; }

  /// Adds a client, or changes its terms.
  void admit(link at, terms allowed, instant now);
  /// Adds a partner, if the space is awake and lacks it.
  void admit_partner(link partner, instant now);
  /// Removes a client or a partner.
  void remove(link which, instant now);
  /// See the message `retry`.
  void on_retry(link at, bool withdrawn, instant now);

  /// Begins to run an engine.
  void wake(std::unique_ptr<loaded_space> loaded, instant now);
  /// Ends that, and returns the engine.
  std::unique_ptr<loaded_space> sleep() { return std::move(live_); }
  /// Tells the clients that the space sleeps.
  void tell_resting(const fingerprint& with) const;

  /// @name For a space that is awake. A result of false means that the engine has to be dropped.
  /// @{
  bool receive(link from, std::span<const std::byte> frame, instant now);
  bool tick(instant now);
  /// Passes the writes and the frames of the engine on.
  void serve(instant now);
  /// When `tick` must be called next.
  instant next() const { return live_->engine().next_tick(); }
  /// @}

 private:
  struct client : terms {
    replica_id id{};  // that of its last frame
    enum class room : std::uint8_t { enough, lacking, overdrawn } has = room::enough;
  };
  struct attachment {
    replica_id id{};
    instant time{0};
  };

  void attach(link at, client& which, instant now);
  void end_refusal(link at, client& which, instant now);
  bool identify(link at, client& which, replica_id id, instant now);
  void identify_partner(link at, replica_id id, instant now);
  bool step(std::optional<link> source, const std::function<void()>& work, instant now);
  void report_events();

  const needs with_;
  const std::string name_;
  std::map<link, client> clients_;
  std::map<link, attachment> attachments_;  // the last one of each partner to this engine
  std::unique_ptr<loaded_space> live_;
  instant used_at_{0};
  std::uint64_t moved_ = 0;     // the traffic of the engine at that time
  std::uint64_t reported_ = 0;  // the kinds of events that are in the log, as bits
};

}  // namespace hearsay::spaces

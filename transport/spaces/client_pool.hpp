// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>

#include <hearsay/spaces/client.hpp>

#include "transport/spaces/message.hpp"

namespace hearsay::spaces {

/// Lets many clients share one connection to each server. Each client behaves as if it had its own.
///
/// > No connection uses the number of a channel twice. So a late message never reaches another space.
class connection_pool {
 public:
  using instant = gossip::instant;
  using socket = std::uint32_t;

  /// The default of `server_limits::connection_channels`, until a server names a lower one. Further clients
  /// get another connection.
  static constexpr std::size_t most_channels = 1000;
  /// The first tokens that wait for an answer. A server reads only 64 in a second, and the updates of the
  /// other clients would wait behind them.
  static constexpr std::size_t most_joining = 16;

  /// The real connections; see `client::host`. No function may call the pool.
  class host {
   public:
    virtual void dial(socket which, const std::string& server) = 0;
    virtual void send(socket to, bytes message) = 0;
    virtual std::size_t unsent(socket of) const = 0;
    virtual void hang_up(socket which) = 0;

   protected:
    ~host() = default;
  };
  class member;

  explicit connection_pool(host& around) : host_(around) {}

  /// @name See `client`. They ignore a socket that has ended.
  /// @{
  void on_open(socket which);
  void on_message(socket from, std::span<const std::byte> data, instant now);
  void on_close(socket which, const std::string& why);
  /// @}

 private:
  struct connection {
    socket id = 0;
    std::string server, group;
    std::size_t room = most_channels;
    bool is_open = false;
    instant heard_at{0};
    std::map<std::uint32_t, member*> members{};    // by their channels
    std::set<std::uint32_t> waiting{}, joining{};  // see `most_joining`
    std::deque<std::uint32_t> probing{};           // in the order of their probes
    std::uint32_t last_channel = 0;
    std::uint32_t just_joined = 0;  // by the last message

    void let_join();
    void pass(std::uint32_t channel, std::span<const std::byte> data);
    void pass_pulse(std::span<const std::byte> data);
  };

  connection& connection_to(const std::string& server, const std::string& group);
  void abandon(socket which, const std::string& why) { host_.hang_up(which), on_close(which, why); }

  host& host_;
  std::map<socket, connection> all_;
  socket last_ = 0;
};

/// The connection of one client. Its events wait here, so that no client runs within the call of another one.
class connection_pool::member {
 public:
  /// Only members of the same `group` share a connection. `wake` asks for a later call of `deliver`.
  member(connection_pool& of, std::string group, std::function<void()> wake)
      : pool_(of), group_(std::move(group)), wake_(std::move(wake)) {}
  member(const member&) = delete;
  member& operator=(const member&) = delete;
  ~member() { hang_up(); }

  /// @name For `client::host`
  /// @{
  void dial(const std::string& server);
  void send(std::span<const std::byte> data);
  std::size_t unsent() const { return on_ != nullptr ? pool_.host_.unsent(on_->id) : 0; }
  void hang_up();
  instant heard_at() const { return on_ != nullptr ? on_->heard_at : instant{0}; }
  void on_silence();
  /// @}

  /// Passes the next event on. Returns false if there is none.
  bool deliver(client& to, instant now);
  /// The socket that this client uses, or 0.
  socket uses() const { return on_ != nullptr ? on_->id : 0; }

 private:
  friend connection_pool;
  using event = std::function<void(client&, instant)>;

  void post(event next) { events_.push_back(std::move(next)), wake_(); }

  connection_pool& pool_;
  const std::string group_;
  const std::function<void()> wake_;
  connection* on_ = nullptr;
  std::uint32_t channel_ = 0;
  std::list<event> events_;
};

}  // namespace hearsay::spaces

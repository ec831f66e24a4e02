// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "transport/websocket/hub.hpp"

namespace hearsay::transport {

/// One WebSocket at a time, on a thread of its own. Another thread uses it, and never waits for it.
///
/// > `take` returns nothing of a connection after `hang_up`.
class connection_thread final : websocket::hub::owner {
 public:
  /// An event of the connection.
  struct news {
    enum class kind : std::uint8_t { opened, message, closed } is;
    bytes data{};
    std::string why{};
  };

  /// Beyond so many bytes that wait for `take`, the thread reads slowly.
  static constexpr std::size_t most_received = std::size_t{4} << 20;

  /// The thread calls `wake` when there are news. Throws like the hub.
  connection_thread(websocket::hub::options options, std::function<void()> wake);
  ~connection_thread() { stop(); }

  void dial(const websocket::url& to);
  void send(bytes message);
  std::size_t unsent() const { return on_the_way_ + in_hub_; }
  void hang_up();
  std::vector<news> take();
  /// Ends the thread.
  void stop();

 private:
  void on_open(websocket::connection) override { add({news::kind::opened}); }
  void on_message(websocket::connection, std::span<const std::byte> data) override;
  void on_close(websocket::connection, const std::string& why) override {
    add({news::kind::closed, {}, why});
  }
  std::size_t add(news item);

  const std::function<void()> wake_;
  websocket::hub hub_;
  std::atomic<std::size_t> on_the_way_ = 0, in_hub_ = 0;

  std::mutex mutex_;          // guards the next three
  std::uint64_t wanted_ = 0;  // counts the calls of `dial` and `hang_up`
  std::vector<news> waiting_;
  std::size_t waiting_bytes_ = 0;

  std::uint64_t current_ = 0;  // for the thread: the call to which `connection_` belongs
  websocket::connection connection_ = 0;
  static constexpr std::chrono::nanoseconds never = std::chrono::nanoseconds::max();
  std::chrono::nanoseconds ends_by_ = never;
  std::thread thread_;
};

}  // namespace hearsay::transport

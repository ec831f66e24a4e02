// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include <hearsay/server.hpp>

#include "transport/server/disk_store.hpp"
#include "transport/server/following.hpp"
#include "transport/server/worker_pool.hpp"
#include "transport/system/reporter.hpp"
#include "transport/websocket/hub.hpp"

namespace hearsay::transport {

/// Runs a `spaces::server` with real sockets, a real disk and threads for its slow work. Any thread may call
/// the public functions but its own.
class server_thread final : websocket::hub::owner, spaces::server::host {
 public:
  /// Answers a request of HTTP, on a thread that may wait. It must not throw.
  using responder = std::function<websocket::response(server_thread&, const websocket::request&)>;

  /// The requests that may wait. Further ones get the status 503.
  static constexpr std::size_t most_requests = 256;

  server_thread(sync_server_options options, responder respond);
  ~server_thread();

  const sync_server_options& options() const { return options_; }
  std::uint16_t port() const { return port_; }
  disk_store& disk() { return disk_; }
  std::exception_ptr error() const;
  void log(const std::string& line) override;

  /// Calls `use(server, now)` on the thread, and returns or throws what it does. Throws `std::runtime_error`
  /// if the server has ended.
  template <class Use>
  auto call(Use use) {
    std::packaged_task<decltype(use(server_, gossip::instant()))()> task(
        [this, &use] { return use(server_, steady_now()); });
    auto result = task.get_future();
    run_and_wait([&task] { task(); });
    return result.get();
  }
  /// Waits until the disk has a write. Throws `storage_error` after 30 s.
  void await(std::uint64_t write);
  /// See `following::problems`.
  std::vector<std::string> follow_problems() {
    return call([this](auto&&...) { return following_.problems(); });
  }

 private:
  using connection = websocket::connection;

  void main();
  void step(gossip::instant limit);
  void on_stored();
  void run_and_wait(std::function<void()> task);

  bool admits(const websocket::request& asked) override;
  void on_open(connection which) override;
  void on_message(connection from, std::span<const std::byte> data) override;
  void on_close(connection which, const std::string& why) override;
  void on_request(connection from, const websocket::request& asked) override;

  void send(connection to, bytes message) override { hub_.send(to, std::move(message)); }
  std::size_t unsent(connection to) const override { return hub_.unsent(to); }
  void close(connection which) override;
  void pause(connection which, gossip::instant until) override { hub_.pause(which, until); }
  void trust(connection which) override { hub_.trust(which); }
  void defer(work_kind kind, std::function<void()> work, std::function<void(gossip::instant)> done) override;

  const sync_server_options options_;
  const responder respond_;
  worker_pool log_thread_{1};
  reporter log_;
  websocket::hub hub_;
  following following_;

  mutable std::mutex mutex_;  // guards the next three
  std::vector<std::function<void()>*> calls_;
  bool ended_ = false;
  std::exception_ptr error_;
  std::condition_variable progress_;

  disk_store disk_;
  spaces::server server_;
  const std::uint16_t port_;
  std::string disk_failure_;  // the last one in the log
  bool stopping_ = false;
  worker_pool token_threads_{4}, disk_threads_{2}, request_threads_{4};
  std::thread thread_;
};

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#include "transport/client/connection_thread.hpp"

#include "transport/system/system.hpp"

namespace hearsay::transport {

connection_thread::connection_thread(websocket::hub::options options, std::function<void()> wake)
    : wake_(std::move(wake)), hub_(std::move(options), *this) {
  thread_ = start_quiet_thread([this] {
    while (ends_by_ == never || (hub_.has(connection_) && steady_now() < ends_by_)) {
      try {
        hub_.run(ends_by_);
      } catch (const std::exception& error) {
        hub_.close(connection_);
        on_close(connection_, error.what());
      }
      in_hub_ = hub_.unsent(connection_);
    }
  });
}

void connection_thread::stop() {
  if (!thread_.joinable()) return;
  // The last message can have the ticket of this process. The server has read it when it answers the close.
  hub_.post([this] {
    hub_.close(connection_);
    ends_by_ = steady_now() + std::chrono::milliseconds(250);
  });
  thread_.join();
}

void connection_thread::hang_up() {
  const std::lock_guard lock(mutex_);
  ++wanted_;
  waiting_.clear();
  waiting_bytes_ = 0;
  hub_.post([this] { hub_.close(std::exchange(connection_, 0)); });
}

void connection_thread::dial(const websocket::url& to) {
  hang_up();
  const std::lock_guard lock(mutex_);
  hub_.post([this, to, number = wanted_] {
    current_ = number;
    connection_ = hub_.dial(to);
  });
}

void connection_thread::send(bytes message) {
  on_the_way_ += message.size();
  hub_.post([this, message = std::move(message)]() mutable {
    in_hub_ += message.size();
    on_the_way_ -= message.size();
    hub_.send(connection_, std::move(message));
  });
}

void connection_thread::on_message(websocket::connection from, std::span<const std::byte> data) {
  if (add({news::kind::message, {data.begin(), data.end()}}) > most_received)
    hub_.pause(from, steady_now() + std::chrono::seconds(1));
}

// Returns the bytes that wait.
std::size_t connection_thread::add(news item) {
  std::unique_lock lock(mutex_);
  if (current_ != wanted_) return 0;
  const std::size_t size = waiting_bytes_ += item.data.size() + sizeof(news);
  waiting_.push_back(std::move(item));
  const bool first = waiting_.size() == 1;
  lock.unlock();
  if (first) wake_();
  return size;
}

std::vector<connection_thread::news> connection_thread::take() {
  const std::lock_guard lock(mutex_);
  waiting_bytes_ = 0;
  return std::exchange(waiting_, {});
}

}  // namespace hearsay::transport

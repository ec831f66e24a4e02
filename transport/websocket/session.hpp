// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket/stream.hpp>

#include <list>
#include <memory>
#include <unordered_map>

#include "transport/websocket/hub.hpp"

namespace hearsay::websocket {

namespace asio = boost::asio;
namespace beast = boost::beast;
using tcp = asio::ip::tcp;
using time_point = std::chrono::steady_clock::time_point;

class session;

/// What all connections of a hub share.
struct commons {
  commons(hub::options given, hub::owner& news) : options(std::move(given)), owner(news) {}

  const hub::options options;
  hub::owner& owner;
  asio::io_context io{1};
  std::unordered_map<connection, std::shared_ptr<session>> all;
  connection last = 0;
};

/// One connection, from its first byte to its end. The hub looks at all of them once in a while, so none
/// needs a timer for its deadlines.
class session : public std::enable_shared_from_this<session> {
 public:
  /// For the handshakes, and for a request of HTTP.
  static constexpr std::chrono::seconds opening_time{10};

  explicit session(commons& of)
      : of_(of), id_(++of.last), deadline_(std::chrono::steady_clock::now() + opening_time) {}
  session(const session&) = delete;
  session& operator=(const session&) = delete;
  virtual ~session() = default;

  connection id() const { return id_; }
  std::size_t unsent() const { return unsent_; }
  void pause(time_point until) { paused_until_ = until; }

  virtual void send(bytes message) = 0;
  virtual void close() = 0;
  virtual void abort() = 0;
  virtual void trust() = 0;
  virtual void respond(response) {}
  /// Sends a ping, or gives up, if that is due.
  virtual void check(time_point now) = 0;

 protected:
  commons& of_;
  const connection id_;
  time_point deadline_;
  time_point paused_until_{};
  std::size_t unsent_ = 0;
};

/// The messages of a connection over `Stream`.
///
/// > The owner hears of the end once, and never from within one of its own calls.
template <class Stream>
class stream_session : public session {
 public:
  template <class... Arguments>
  stream_session(commons& of, bool pings, Arguments&&... arguments)
      : session(of), stream_(std::forward<Arguments>(arguments)...), pings_(pings) {
    stream_.binary(true);
    stream_.auto_fragment(false);
    stream_.read_message_max(pings ? of.options.stranger_bytes : of.options.message_bytes);
    stream_.control_callback([this](beast::websocket::frame_type, beast::string_view) { heard(); });
  }

  void send(bytes message) override {
    if (!open_ || closing_) return;
    unsent_ += cost_of(message);
    waiting_.push_back(std::move(message));
    if (waiting_.size() == 1) write();
  }

  void close() override {
    if (std::exchange(closing_, true)) return;
    reports_ = false;
    deadline_ = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    if (!open_) return end({});
    if (waiting_.empty()) say_goodbye();
  }

  void abort() override { reports_ = false, end({}); }
  void trust() override { stream_.read_message_max(of_.options.message_bytes); }

  void check(time_point now) override {
    if (open_ && !closing_ && paused_until_ > now) heard();
    if (deadline_ <= now) return end("it does not answer");
    if (!open_ || closing_ || !pings_ || pinging_ || now < deadline_ - 2 * of_.options.ping_after) return;
    pinging_ = true;  // until the next frame of the other end
    stream_.async_ping({}, [kept = shared_from_this()](beast::error_code) {});
  }

 protected:
  auto& socket() { return beast::get_lowest_layer(stream_); }

  /// Returns a handler that calls `next`, unless the operation has failed.
  template <class Next>
  auto then(Next next) {
    return [this, kept = shared_from_this(), next = std::move(next)](beast::error_code failed, auto&&...) {
      if (failed || ended_) return end(describe(failed));
      next();
    };
  }
  virtual std::string describe(beast::error_code failed) {
    const bool closed = failed == beast::websocket::error::closed || failed == asio::error::eof;
    return closed ? "the other end has closed the connection" : failed.message();
  }

  void on_open() {
    open_ = reports_ = true;
    heard();
    of_.owner.on_open(id_);
    read();
  }

  void end(const std::string& why) {
    if (std::exchange(ended_, true)) return;
    const auto kept = shared_from_this();
    beast::error_code ignored;
    socket().close(ignored);
    if (timer_) timer_->cancel();
    of_.all.erase(id_);
    if (reports_) of_.owner.on_close(id_, why);
  }

  beast::websocket::stream<Stream, false> stream_;
  beast::flat_buffer buffer_;
  bool reports_ = false;  // whether the owner waits for `on_close`
  bool ended_ = false;

 private:
  static constexpr std::size_t idle_bytes = 256;  // of the buffer for the next message

  static std::size_t cost_of(const bytes& message) { return message.size() + 64; }

  void heard() {
    if (!closing_) deadline_ = std::chrono::steady_clock::now() + 3 * of_.options.ping_after;
    pinging_ = false;
  }

  void read() {
    if (ended_ || closing_) return;
    if (paused_until_ > std::chrono::steady_clock::now()) {
      if (!timer_) timer_ = std::make_unique<asio::steady_timer>(of_.io);
      timer_->expires_at(paused_until_);
      return timer_->async_wait(then([this] { read(); }));
    }
    // `async_read` would keep a whole TCP segment ready for each connection, and most are idle.
    stream_.async_read_some(buffer_, std::max(idle_bytes, buffer_.size()), then([this] {
                              heard();
                              if (stream_.is_message_done()) deliver();
                              read();
                            }));
  }

  void deliver() {
    if (reports_)
      of_.owner.on_message(id_, {static_cast<const std::byte*>(buffer_.data().data()), buffer_.size()});
    buffer_.clear();
    if (buffer_.capacity() > idle_bytes) buffer_.shrink_to_fit();
  }

  void write() {
    stream_.async_write(asio::buffer(waiting_.front()), then([this] {
                          unsent_ -= cost_of(waiting_.front());
                          waiting_.pop_front();
                          if (!waiting_.empty()) return write();
                          if (closing_) say_goodbye();
                        }));
  }

  // A socket that is closed with unread bytes resets the connection, and the last messages could be lost.
  void say_goodbye() {
    stream_.async_close(beast::websocket::close_code::normal, then([this] { end({}); }));
  }

  const bool pings_;
  bool open_ = false, closing_ = false, pinging_ = false;
  std::list<bytes> waiting_;
  std::unique_ptr<asio::steady_timer> timer_;
};

/// Sets the options that every connection needs.
void prepare(tcp::socket& socket);
/// Begins to serve a connection that was accepted.
std::shared_ptr<session> accept_session(commons& of, tcp::socket socket);

/// Makes the connections that a hub dials.
class dialler {
 public:
  explicit dialler(commons& of);
  dialler(const dialler&) = delete;
  dialler& operator=(const dialler&) = delete;
  ~dialler();

  std::shared_ptr<session> dial(const url& to);

  struct state;

 private:
  std::shared_ptr<state> state_;
};

}  // namespace hearsay::websocket

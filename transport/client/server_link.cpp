// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <mutex>
#include <numeric>

#include <hearsay/node/server_link.hpp>
#include <hearsay/spaces/client.hpp>

#include "transport/client/addresses.hpp"
#include "transport/client/connection_thread.hpp"
#include "transport/client/folder_owner.hpp"
#include "transport/node/uplink.hpp"
#include "transport/system/system.hpp"

namespace hearsay {
namespace transport {
namespace {

const server_link& checked(const node_options& options) try {
  const server_link& link = options.server;
  spaces::check_name(link.space);
  if (link.urls.empty() || !link.token)
    throw std::invalid_argument("a client needs the address of a server, and a token");
  for (const std::string& each : link.urls) server_address(each, options.allow_insecure_network);
  return link;
} catch (const std::invalid_argument& error) {
  throw option_error("server", error.what());
}

/// Runs a `spaces::client` on the node's thread. A callback of the node gets its tokens.
class space_link final : public uplink, spaces::client::host {
 public:
  explicit space_link(const uplink_needs& with)
      : with_(with),
        link_(checked(with.options)),
        owner_(with.options.data_dir, link_.space),
        client_({link_.urls, link_.space, owner_.user}, with.engine, *this, replica_id::random().value,
                steady_now()),
        socket_(std::in_place, sockets_for_spaces(link_.ca_file), [mail = with.mail] { mail->wake(); }) {
    if (!owner_.may_write) with_.engine.set_ban(gossip::write_ban::reader);
  }

  bool receive(instant now) override {
    std::unique_lock lock(token_->mutex);
    const std::optional<std::string> token = std::exchange(token_->value, {});
    const std::optional<std::string> failure = std::exchange(token_->failure, {});
    lock.unlock();
    if (wants_token_.exchange(false)) client_.renew_token(now);
    if (token) client_.on_token(*token, now);
    if (failure) client_.on_no_token(*failure, now);
    const std::vector<connection_thread::news> all = socket_->take();
    hung_up_ = false;
    for (auto each = all.begin(); each != all.end() && !hung_up_; ++each) {
      using kind = connection_thread::news::kind;
      if (each->is == kind::opened) client_.on_open(now);
      if (each->is == kind::closed) client_.on_close(each->why, now);
      if (each->is != kind::message) continue;
      ++with_.counters.frames_received;
      with_.counters.bytes_received += each->data.size();
      client_.on_message(each->data, now);
    }
    return !all.empty();
  }

  bool send(instant now) override {
    const std::uint64_t frames = frames_in();
    client_.tick(now);
    const std::vector<gossip::event> events = client_.take_events();
    for (const gossip::event& each : events) with_.out.publish(each, now);
    return !events.empty() || frames_in() != frames;  // the client may have answered for the server
  }

  instant next() const override { return client_.next_tick(); }
  bool online() const override { return socket_ && client_.online(); }
  void set_online(bool online, instant now) override { client_.set_online(online, now); }
  void renew_token() override {
    if (!wants_token_.exchange(true)) with_.mail->wake();
  }
  bool refuses(instant since, instant now) override { return client_.refuses(since, now); }
  void close() override { socket_.reset(); }
  std::optional<gossip::diagnosis> problem() const override { return client_.problem(); }

 private:
  struct fetched {
    std::mutex mutex;
    std::optional<std::string> value, failure;
  };

  std::uint64_t frames_in() const {
    const auto& all = with_.engine.stats().frames_in;
    return std::accumulate(all.begin(), all.end(), std::uint64_t{0});
  }

  void fetch_token() override {
    if (!fetcher_) {
      fetcher_ = with_.out.add_listener({}, [source = link_.token, to = token_, mail = with_.mail] {
        try {
          std::string token = trimmed_token(source());
          const std::lock_guard lock(to->mutex);
          to->value = std::move(token);
        } catch (...) {
          const std::lock_guard lock(to->mutex);
          to->failure = gossip::describe(std::current_exception());
        }
        mail->wake();
      });
    }
    fetcher_->post();
  }

  void dial(const std::string& server) override { socket_->dial(websocket::url(server)); }
  void send(bytes message) override {
    ++with_.counters.frames_sent;
    with_.counters.bytes_sent += message.size();
    socket_->send(std::move(message));
  }
  std::size_t unsent() const override { return socket_->unsent(); }
  void hang_up() override { hung_up_ = true, socket_->hang_up(); }
  void admit(const std::string& user, bool may_write) override { owner_.admit(user, may_write); }

  const uplink_needs with_;
  const server_link& link_;
  folder_owner owner_;
  spaces::client client_;
  std::optional<connection_thread> socket_;
  bool hung_up_ = false;
  std::atomic<bool> wants_token_ = false;
  const std::shared_ptr<fetched> token_ = std::make_shared<fetched>();
  std::shared_ptr<detail::callback> fetcher_;
};

std::unique_ptr<uplink> connect_to_server(const uplink_needs& with) {
  return std::make_unique<space_link>(with);
}

}  // namespace
}  // namespace transport

server_link::server_link(std::vector<std::string> addresses, std::string name, token_source source)
    : urls(std::move(addresses)),
      space(std::move(name)),
      token(std::move(source)),
      connect_(transport::connect_to_server) {}

server_link::server_link(std::string url, std::string name, token_source source)
    : server_link(std::vector{std::move(url)}, std::move(name), std::move(source)) {}

server_link::server_link(std::initializer_list<std::string> addresses, std::string name, token_source source)
    : server_link(std::vector(addresses), std::move(name), std::move(source)) {}

}  // namespace hearsay

// SPDX-License-Identifier: BSL-1.0
#include <boost/asio/connect.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/websocket/ssl.hpp>
#include <fmt/format.h>
#include <netdb.h>

#include <cstring>
#include <mutex>
#include <optional>
#include <thread>

#include "transport/system/system.hpp"
#include "transport/websocket/proxy.hpp"
#include "transport/websocket/session.hpp"

namespace hearsay::websocket {

namespace ssl = asio::ssl;

namespace {

// OpenSSL and Asio clean up at the end of the process, but a global object may still use its node after that.
// This function runs before the constructors of such objects, so what it creates outlives them.
[[gnu::constructor(101)]] void keep_tls_until_the_end() {
#ifdef OPENSSL_INIT_NO_ATEXIT
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, nullptr);
#endif
  const ssl::detail::openssl_init<> creates_the_state_of_asio;
}

}  // namespace

struct dialler::state {
  /// A lookup that hangs keeps its thread, so further ones fail at once.
  static constexpr std::size_t most_lookups = 8;

  // Reading the certificates of the system takes long, so it waits for the first `wss`.
  ssl::context& tls() {
    if (context) return *context;
    ssl::context made(ssl::context::tls_client);
    SSL_CTX_set_min_proto_version(made.native_handle(), TLS1_2_VERSION);
    made.set_verify_mode(ssl::verify_peer);
    beast::error_code failed;
    of->options.ca_file.empty() ? made.set_default_verify_paths(failed)
                                : made.load_verify_file(of->options.ca_file, failed);
    if (failed)
      throw std::runtime_error(
          fmt::format("cannot read certificates from '{}': {}", of->options.ca_file, failed.message()));
    return context.emplace(std::move(made));
  }

  std::mutex mutex;  // guards the next two, which the threads of lookups use
  commons* of;       // null once the hub has ended
  std::size_t lookups = 0;
  std::optional<ssl::context> context{};
  const proxy_settings proxies = proxy_settings::of_environment();
};

namespace {

struct lookup {
  std::vector<tcp::endpoint> addresses;
  std::string failure;
};

lookup look_up(const url& name) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int failed = ::getaddrinfo(name.host.c_str(), name.port.c_str(), &wanted, &first); failed != 0)
    return {{}, fmt::format("the name {} cannot be resolved: {}", name.host, ::gai_strerror(failed))};
  lookup found;
  for (const addrinfo* each = first; each != nullptr; each = each->ai_next) {
    if (each->ai_family == AF_INET || each->ai_family == AF_INET6)
      std::memcpy(found.addresses.emplace_back().data(), each->ai_addr, each->ai_addrlen);
  }
  ::freeaddrinfo(first);
  return found;
}

/// The part of a dialled connection that the thread of its lookup knows.
class awaits_lookup {
 public:
  virtual void connect(lookup found) = 0;

 protected:
  ~awaits_lookup() = default;
};

template <class Stream>
class dialled final : public stream_session<Stream>, public awaits_lookup {
 public:
  template <class... Arguments>
  dialled(commons& of, url to, std::optional<proxy> via, Arguments&... arguments)
      : stream_session<Stream>(of, false, of.io, arguments...), to_(std::move(to)), via_(std::move(via)) {
    this->reports_ = true;
  }

  void connect(lookup found) override {
    if (found.addresses.empty()) return this->end(found.failure);
    addresses_ = std::move(found.addresses);
    try_next();
  }

 private:
  static constexpr bool secure = !std::is_same_v<Stream, tcp::socket>;
  /// An address that drops packets, as IPv6 often does, must leave time for the next one.
  static constexpr std::chrono::seconds address_time{2};

  void try_next() {
    beast::error_code ignored;
    this->socket().close(ignored);
    const tcp::endpoint address = addresses_.front();
    addresses_.erase(addresses_.begin());
    if (!addresses_.empty()) {
      patience_.expires_after(address_time);
      patience_.async_wait([this, kept = this->shared_from_this()](beast::error_code cancelled) {
        if (!cancelled && !addresses_.empty()) this->socket().close(cancelled);
      });
    }
    this->socket().async_connect(address, [this, kept = this->shared_from_this()](beast::error_code failed) {
      patience_.cancel();
      if (failed && !addresses_.empty() && !this->ended_) return try_next();
      addresses_.clear();
      this->then([this] { via_ ? ask_for_tunnel() : on_connected(); })(failed);
    });
  }

  void ask_for_tunnel() {
    const std::string host = to_.authority.starts_with('[') ? '[' + to_.host + ']' : to_.host;
    const std::string& login = via_->authorization;
    request_ = fmt::format("CONNECT {0}:{1} HTTP/1.1\r\nHost: {0}:{1}\r\n{2}\r\n", host, to_.port,
                           login.empty() ? "" : "Proxy-Authorization: " + login + "\r\n");
    tunnel_.skip(true);  // no body follows, whatever the headers say
    asio::async_write(this->socket(), asio::buffer(request_), this->then([this] {
      beast::http::async_read_header(this->socket(), this->buffer_, tunnel_,
                                     this->then([this] { on_tunnel(); }));
    }));
  }

  void on_tunnel() {
    if (const unsigned status = tunnel_.get().result_int(); status / 100 != 2)
      return this->end(fmt::format("the proxy {} of HTTPS_PROXY answers with the status {}",
                                   via_->address.authority, status));
    via_.reset();
    this->buffer_.clear();
    on_connected();
  }

  void on_connected() {
    prepare(this->socket());
    if constexpr (secure) {
      SSL* const tls = this->stream_.next_layer().native_handle();
      const bool numeric = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), to_.host.c_str()) == 1;
      if (!numeric &&
          (SSL_set1_host(tls, to_.host.c_str()) != 1 || SSL_set_tlsext_host_name(tls, to_.host.c_str()) != 1))
        return this->end("TLS does not accept the name of the host");
      this->stream_.next_layer().async_handshake(ssl::stream_base::client, this->then([this] { upgrade(); }));
    } else {
      upgrade();
    }
  }

  void upgrade() {
    const std::string& protocol = this->of_.options.protocol;
    this->stream_.set_option(
        beast::websocket::stream_base::decorator([&protocol](beast::websocket::request_type& asked) {
          asked.set(beast::http::field::sec_websocket_protocol, protocol);
          asked.set(beast::http::field::user_agent, "hearsay");
        }));
    this->stream_.async_handshake(answer_, to_.authority, to_.target, this->then([this, &protocol] {
      if (answer_[beast::http::field::sec_websocket_protocol] != protocol)
        return this->end("it does not speak " + protocol);
      answer_ = {};
      this->on_open();
    }));
  }

  std::string describe(beast::error_code failed) override {
    if (via_)
      return fmt::format("the proxy {} of HTTPS_PROXY fails: {}", via_->address.authority, failed.message());
    if (failed == beast::websocket::error::upgrade_declined)
      return fmt::format(
          "it answers with the status {} in place of a WebSocket. Check the path, and that a proxy passes "
          "the header Upgrade on",
          answer_.result_int());
    if constexpr (secure) {
      if (const long result = SSL_get_verify_result(this->stream_.next_layer().native_handle());
          result != X509_V_OK)
        return fmt::format("its certificate is not trusted: {}", X509_verify_cert_error_string(result));
    }
    return stream_session<Stream>::describe(failed);
  }

  const url to_;
  std::optional<proxy> via_;  // until it has opened the tunnel
  std::string request_;
  beast::http::response_parser<beast::http::empty_body> tunnel_;
  std::vector<tcp::endpoint> addresses_;
  asio::steady_timer patience_{this->of_.io};
  beast::websocket::response_type answer_;
};

void post_lookup(commons& of, connection id, lookup found) {
  asio::post(of.io, [&all = of.all, id, found = std::move(found)] {
    if (const auto still = all.find(id); still != all.end())
      std::dynamic_pointer_cast<awaits_lookup>(still->second)->connect(found);
  });
}

// The resolver of Asio would keep the hub from ending until the name server answers.
void begin_lookup(const std::shared_ptr<dialler::state>& shared, connection id, const url& name) {
  const auto report = [shared, id](lookup found) {
    const std::lock_guard lock(shared->mutex);
    --shared->lookups;
    if (shared->of != nullptr) post_lookup(*shared->of, id, std::move(found));
  };
  std::unique_lock lock(shared->mutex);
  const bool has_room = shared->lookups++ < dialler::state::most_lookups;
  lock.unlock();
  try {
    beast::error_code is_name;
    asio::ip::make_address(name.host, is_name);
    if (!is_name) return report(look_up(name));
    if (!has_room) return report({{}, "the name server does not answer"});
    transport::start_quiet_thread([report, name] { report(look_up(name)); }).detach();
  } catch (const std::system_error& error) {
    report({{}, error.what()});
  }
}

}  // namespace

dialler::dialler(commons& of) : state_(new state{.mutex = {}, .of = &of}) {
  if (!of.options.ca_file.empty()) state_->tls();
}

dialler::~dialler() {
  const std::lock_guard lock(state_->mutex);
  state_->of = nullptr;
}

std::shared_ptr<session> dialler::dial(const url& to) {
  commons& of = *state_->of;
  std::optional<proxy> via;
  std::string failure;
  try {
    via = state_->proxies.proxy_for(to);
  } catch (const std::invalid_argument& error) {
    failure = error.what();
  }
  std::shared_ptr<session> made;
  if (to.secure) {
    made = std::make_shared<dialled<ssl::stream<tcp::socket>>>(of, to, via, state_->tls());
  } else {
    made = std::make_shared<dialled<tcp::socket>>(of, to, via);
  }
  failure.empty() ? begin_lookup(state_, made->id(), via ? via->address : to)
                  : post_lookup(of, made->id(), {{}, failure});
  return made;
}

}  // namespace hearsay::websocket

// SPDX-License-Identifier: BSL-1.0
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/http/rfc7230.hpp>
#include <boost/beast/http/string_body.hpp>
#include <boost/beast/http/write.hpp>

#include <algorithm>
#include <cctype>

#include "transport/websocket/session.hpp"

namespace hearsay::websocket {
namespace {

namespace http = beast::http;

/// A connection that begins with a request of HTTP. That opens a WebSocket, or goes to the owner.
class accepted final : public stream_session<tcp::socket> {
 public:
  accepted(commons& of, tcp::socket socket) : stream_session(of, true, std::move(socket)) {}

  void start() {
    parser_ = std::make_unique<http::request_parser<http::empty_body>>();
    parser_->header_limit(static_cast<std::uint32_t>(of_.options.stranger_bytes));
    http::async_read_header(
        socket(), buffer_, *parser_,
        [this, kept = shared_from_this()](beast::error_code failed, std::size_t) {
          if (failed == http::error::header_limit)
            return respond({431, R"({"error":"the headers of the request are too large"})"});
          then([this] { on_header(); })(failed);
        });
  }

  void respond(response answer) override {
    if (answer_) return;
    answer_ = std::make_unique<http::response<http::string_body>>(static_cast<http::status>(answer.status),
                                                                  11, std::move(answer.body));
    answer_->set(http::field::content_type, answer.type);
    answer_->set(http::field::cache_control, "no-store");
    answer_->set("X-Content-Type-Options", "nosniff");
    if (answer.status == 401) answer_->set(http::field::www_authenticate, "Bearer");
    if (!answer.allow.empty()) answer_->set(http::field::allow, answer.allow);
    answer_->keep_alive(false);
    answer_->prepare_payload();
    if (parser_ && parser_->get().method() == http::verb::head) answer_->body().clear();
    http::async_write(socket(), *answer_, then([this] {
                        beast::error_code ignored;
                        socket().shutdown(tcp::socket::shutdown_send, ignored);
                        deadline_ = std::chrono::steady_clock::now() + std::chrono::seconds(2);
                        drain();
                      }));
  }

 private:
  // Closing with the body of a request unread would reset the connection, and could lose the answer.
  void drain() {
    socket().async_read_some(buffer_.prepare(1024), then([this] { drain(); }));
  }

  request read_request() {
    request made{std::string(parser_->get().method_string()), std::string(parser_->get().target()), {}};
    for (const auto& each : parser_->get()) {
      std::string name(each.name_string());
      std::ranges::transform(name, name.begin(),
                             [](unsigned char letter) { return static_cast<char>(std::tolower(letter)); });
      std::string& value = made.headers[name];
      value += (value.empty() ? "" : ", ") + std::string(each.value());
    }
    beast::error_code gone;
    asio::ip::address from = socket().remote_endpoint(gone).address();
    if (from.is_v6() && from.to_v6().is_v4_mapped())
      from = make_address_v4(asio::ip::v4_mapped, from.to_v6());
    made.from_this_machine = !gone && from.is_loopback();
    return made;
  }

  void on_header() {
    const request asked = read_request();
    buffer_ = {};
    if (!beast::websocket::is_upgrade(parser_->get())) {
      deadline_ += std::chrono::minutes(2);  // the answer may be large
      return of_.owner.on_request(id_, asked);
    }
    const std::string offered = asked.header("sec-websocket-protocol");
    if (!http::token_list(offered).exists(of_.options.protocol))
      return respond(
          {400, "This server speaks the subprotocol " + of_.options.protocol + ".\n", "text/plain"});
    if (!of_.owner.admits(asked))
      return respond({403, "This server does not admit this machine or origin.\n", "text/plain"});
    stream_.set_option(beast::websocket::stream_base::decorator(
        [&protocol = of_.options.protocol](beast::websocket::response_type& answer) {
          answer.set(http::field::sec_websocket_protocol, protocol);
          answer.set(http::field::server, "hearsay");
        }));
    stream_.async_accept(parser_->get(), then([this] { parser_.reset(), on_open(); }));
  }

  std::unique_ptr<http::request_parser<http::empty_body>> parser_;
  std::unique_ptr<http::response<http::string_body>> answer_;
};

}  // namespace

std::shared_ptr<session> accept_session(commons& of, tcp::socket socket) {
  prepare(socket);
  const auto made = std::make_shared<accepted>(of, std::move(socket));
  made->start();
  return made;
}

}  // namespace hearsay::websocket

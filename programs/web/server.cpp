// SPDX-License-Identifier: BSL-1.0
#include "server.hpp"

#include <fmt/format.h>
#include <httplib.h>
#include <sys/socket.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <stdexcept>
#include <system_error>
#include <utility>

#include "common/http_loop.hpp"
#include "connections.hpp"
#include "guard.hpp"
#include "hearsay_js.hpp"
#include "workers.hpp"

namespace web {
namespace {

// `verdict` is "refused" or "denied" if the page has to know that; see `refused`.
void fail(httplib::Response& response, int status, const std::string& why, const char* verdict = nullptr) {
  json body{{"error", why}};
  if (verdict != nullptr) body[verdict] = true;
  response.status = status;
  response.set_content(dumped(body), "application/json");
}

void fail(httplib::Response& response, const std::exception_ptr& what) {
  try {
    std::rethrow_exception(what);
  } catch (const denied& error) {
    fail(response, error.status, error.what(), "denied");
  } catch (const postponed& error) {
    fail(response, error.status, error.what());
  } catch (const refused& error) {
    fail(response, error.status, error.what(), "refused");
  } catch (const std::exception& error) {
    fail(response, 500, error.what());
  }
}

// HTTP/2 sends each cookie in a header of its own.
credentials credentials_of(const httplib::Request& request) {
  credentials found{.authorization = request.get_header_value("Authorization")};
  for (auto [each, end] = request.headers.equal_range("Cookie"); each != end; ++each)
    found.cookie += (found.cookie.empty() ? "" : "; ") + each->second;
  return found;
}

// cpp-httplib prefers Brotli, at a level that takes seconds for a script.
void prefer_gzip(const httplib::Request& request) {
  const bool gzip = request.get_header_value("Accept-Encoding").find("gzip") != std::string::npos;
  auto& headers = const_cast<httplib::Headers&>(request.headers);  // the server's own request is not constant
  headers.erase("Accept-Encoding");
  if (gzip) headers.emplace("Accept-Encoding", "gzip");
}

bool is_json(const std::string& type) { return type.substr(0, type.find(';')) == "application/json"; }

}  // namespace

struct server::impl {
  impl(pages& of, server_options given)
      : pages_(of), options_(std::move(given)), connections_(of, options_.pages, options_.body_bytes) {
    http_.set_tcp_nodelay(true);
    http_.set_keep_alive_timeout(2);
    http_.set_keep_alive_max_count(1);  // else the rest of a refused request would be read as the next one
    http_.set_read_timeout(5);
    http_.set_write_timeout(5);  // a page that reads nothing for this long is disconnected
    http_.set_payload_max_length(options_.body_bytes);
    http_.set_socket_options([this](socket_t socket) {
      socket_ = socket;
      const int yes = 1;  // not SO_REUSEPORT, which lets two programs share a port
      setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    });
    http_.new_task_queue = [this] {
      return new workers(options_.pages + options_.threads, options_.waiting);
    };
    port_ = options_.port == 0                                    ? http_.bind_to_any_port(options_.address)
            : http_.bind_to_port(options_.address, options_.port) ? options_.port
                                                                  : -1;
    if (port_ <= 0)
      throw std::runtime_error(fmt::format("cannot bind port {} of {} for the page; choose another one",
                                           options_.port, options_.address));
    ::listen(
        socket_,
        SOMAXCONN);  // cpp-httplib lets five connections wait, and all pages return at once after a restart
    auto hosts = options_.hosts;
    hosts.insert({"127.0.0.1", "localhost", "[::1]", url_host(options_.address)});
    guard_.emplace(hosts);
    loop_.emplace(http_, options_.address, port_);
    add_handlers();
  }

  void add_handlers() {
    httplib::Headers headers{{"X-Content-Type-Options", "nosniff"},
                             {"Referrer-Policy", "same-origin"},
                             {"Cross-Origin-Resource-Policy", "same-origin"},
                             {"Cross-Origin-Opener-Policy", "same-origin"},
                             {"Cache-Control", "no-store"}};
    if (!options_.policy.empty()) headers.emplace("Content-Security-Policy", options_.policy);
    http_.set_default_headers(std::move(headers));
    http_.set_pre_routing_handler([this](const httplib::Request& request, httplib::Response& response) {
      prefer_gzip(request);
      return turns_away(request, response) || is_cached(request, response)
                 ? httplib::Server::HandlerResponse::Handled
                 : httplib::Server::HandlerResponse::Unhandled;
    });
    http_.set_error_handler([](const httplib::Request&, httplib::Response& response) {
      if (!response.body.empty()) return;
      if (response.status == 413) return fail(response, 413, "The request is too long.", "refused");
      fail(response, response.status,
           response.status == 404 ? "There is nothing here; the page is at /."
                                  : "The request cannot be answered.");
    });
    http_.set_exception_handler([](const httplib::Request&, httplib::Response& response,
                                   const std::exception_ptr& what) { fail(response, what); });
    for (const auto& each : page_files) {
      add(each);
      add({"/hearsay" + std::string(each.path), each.type, each.text});  // a proxy may pass on nothing else
    }
    http_.Post("/hearsay/ask", [this](const httplib::Request& request, httplib::Response& response,
                                      const httplib::ContentReader& read) {
      if (!is_json(request.get_header_value("Content-Type")))
        throw refused(415, "The request has to be application/json.");
      const auto body = whole(read, response);
      response.status = 200;
      response.set_content(connects(body) ? "{}" : dumped(pages_.ask(body, credentials_of(request))),
                           "application/json");
    });
    http_.Get("/hearsay/events", [this](const httplib::Request& request, httplib::Response& response) {
      stream(request.has_param("page") ? std::optional(request.get_param_value("page")) : std::nullopt,
             response);
    });
  }

  bool turns_away(const httplib::Request& request, httplib::Response& response) const {
    // Any site may link to a page.
    const bool opens = request.method == "GET" && !request.path.starts_with("/hearsay/") &&
                       (request.path == "/" || request.get_header_value("Sec-Fetch-Dest") == "document");
    const auto why = guard_->refusal(request.get_header_value("Host"), request.get_header_value("Origin"),
                                     opens ? "" : request.get_header_value("Sec-Fetch-Site"));
    const bool known = request.method == "GET" || request.method == "HEAD" ||
                       (request.method == "POST" && request.path == "/hearsay/ask");
    if (why.empty() && known) return false;
    fail(response, why.empty() ? 404 : 403, why.empty() ? "There is nothing here; the page is at /." : why);
    return true;
  }

  // Lets a browser keep a file of the folder. Answers the request if the browser has the current version.
  bool is_cached(const httplib::Request& request, httplib::Response& response) const {
    if (folder_.empty() || !request.path.starts_with('/') || request.path.find("..") != std::string::npos)
      return false;
    const std::string path = folder_ + request.path + (request.path.ends_with('/') ? "index.html" : "");
    std::error_code no_size, no_time;
    const auto size = std::filesystem::file_size(path, no_size);
    const auto time = std::filesystem::last_write_time(path, no_time);
    if (no_size || no_time) return false;
    const auto version =
        fmt::format(R"(W/"{:x}-{:x}")", size, static_cast<std::uint64_t>(time.time_since_epoch().count()));
    response.headers.erase("Cache-Control");
    response.set_header("Cache-Control", "no-cache");
    response.set_header("ETag", version);
    if (request.get_header_value("If-None-Match") != version) return false;
    response.status = 304;
    return true;
  }

  // Carries out a request that adds a page to a connection, or removes it. Returns false for other requests.
  bool connects(const std::string& body) {
    constexpr std::size_t longest = 512;
    const auto request = body.size() <= longest ? json::parse(body, nullptr, false) : json();
    const auto text = [&](const char* key) {
      return request.contains(key) && request[key].is_string() ? request[key].get<std::string>() : "";
    };
    const std::string token = text("connection"), what = text("do");
    if (token.empty() || (what != "join" && what != "leave")) return false;
    what == "join" ? connections_.join(token, text("page")) : connections_.leave(token, text("page"));
    return true;
  }

  // Reads a body. A short one can become long when it is decompressed.
  std::string whole(const httplib::ContentReader& read, const httplib::Response& response) const {
    const auto end = std::chrono::steady_clock::now() + options_.body_time;
    std::string body;
    const bool complete = read([&](const char* data, std::size_t size) {
      body.append(data, size);
      const std::chrono::milliseconds earned(body.size() / 4);  // a slow line makes progress, too
      return body.size() <= options_.body_bytes && std::chrono::steady_clock::now() < end + earned;
    });
    if (body.size() > options_.body_bytes || response.status == 413)
      throw refused(413, "The request is too long.");
    if (!complete) throw postponed(408, "The request did not arrive in time. Send it again.");
    return body;
  }

  void add(const file& one) {
    http_.Get(std::string(one.path), [text = one.text, type = std::string(one.type)](
                                         const httplib::Request&, httplib::Response& response) {
      response.set_content(text.data(), text.size(), type);
    });
  }

  // Sends changes as server-sent events. Each connection occupies a thread.
  void stream(const std::optional<std::string>& page, httplib::Response& response) {
    const std::string token = connections_.open(page);
    response.set_header("X-Accel-Buffering", "no");  // or nginx would hold the events back
    response.set_chunked_content_provider(
        "text/event-stream",
        [this, token](std::size_t, httplib::DataSink& to) {
          const auto text = connections_.next(token);
          return text && to.write(text->data(), text->size());
        },
        [this, token](bool) { connections_.close(token); });
  }

  pages& pages_;
  const server_options options_;
  connections connections_;
  httplib::Server http_;
  socket_t socket_ = -1;
  std::string folder_;
  int port_ = -1;
  std::optional<guard> guard_;
  std::optional<http_loop> loop_;
};

server::server(pages& of, server_options options) : impl_(std::make_unique<impl>(of, std::move(options))) {}
server::~server() = default;

void server::add(const file& one) { impl_->add(one); }
void server::add(const std::string& path, const std::string& type, std::function<std::string()> make) {
  impl_->http_.Get(path,
                   [type, make = std::move(make)](const httplib::Request&, httplib::Response& response) {
                     response.set_content(make(), type);
                   });
}

void server::add_folder(const std::string& folder) {
  if (!impl_->http_.set_mount_point("/", folder))
    throw std::invalid_argument(fmt::format("'{}' is no folder", folder));
  impl_->folder_ = folder;
  impl_->http_.set_file_extension_and_mimetype_mapping("html", "text/html; charset=utf-8");
}

int server::port() const { return impl_->port_; }
std::string server::address() const {
  return fmt::format("http://{}:{}/", url_host(impl_->options_.address), port());
}
void server::run() { impl_->loop_->run(); }
void server::stop() {
  impl_->pages_.end();  // ends the event streams
  impl_->loop_->stop();
}

}  // namespace web

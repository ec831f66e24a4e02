// SPDX-License-Identifier: BSL-1.0
#include "access.hpp"

#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <string_view>

namespace web {
namespace {

constexpr auto patience = std::chrono::seconds(3);  // for connecting, and for each read and write

// As `encodeURIComponent` does it. A name can have any bytes, and a header cannot.
std::string percent_encoded(std::string_view text) {
  std::string encoded;
  for (const char c : text) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       std::string_view("-_.!~*'()").find(c) != std::string_view::npos;
    encoded += plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return encoded;
}

httplib::Headers headers_for(const access& wanted) {
  httplib::Headers headers{{"X-Hearsay-Name", percent_encoded(wanted.object.name)},
                           {"X-Hearsay-Access", wanted.writes ? "write" : "read"}};
  if (wanted.object.kind) headers.emplace("X-Hearsay-Kind", to_string(*wanted.object.kind));
  if (!wanted.by.cookie.empty()) headers.emplace("Cookie", wanted.by.cookie);
  if (!wanted.by.authorization.empty()) headers.emplace("Authorization", wanted.by.authorization);
  return headers;
}

}  // namespace

access_check ask_application(const std::string& url) {
  const std::size_t host = url.starts_with("http://") ? 7 : url.starts_with("https://") ? 8 : url.size();
  const std::size_t slash = std::min(url.find('/', host), url.size());
  const std::string origin = url.substr(0, slash), path = slash == url.size() ? "/" : url.substr(slash);
  if (slash == host || origin.find_first_of("@?# ") != std::string::npos)
    throw std::invalid_argument(fmt::format("'{}' is no URL like http://127.0.0.1:3000/auth", url));

  return [origin, path](const access& wanted) {
    httplib::Client client(origin);
    client.set_connection_timeout(patience);
    client.set_read_timeout(patience);
    client.set_write_timeout(patience);
    int status = 0;
    const auto take_status = [&](const httplib::Response& answer) {
      status = answer.status;
      return false;  // the body does not matter
    };
    // Some versions of cpp-httplib call no function for an answer without a body.
    if (const auto answer = client.Get(path, headers_for(wanted), take_status,
                                       [](const char*, std::size_t) { return false; }))
      status = answer->status;
    if (status / 100 == 2) return;
    const std::string deed = fmt::format("{} '{}'", wanted.writes ? "change" : "read", wanted.object.name);
    if (status == 401) throw denied(401, fmt::format("Log in to {}.", deed));
    if (status == 403) throw denied(403, fmt::format("You may not {}.", deed));
    throw denied(503, fmt::format("The application has not said whether you may {}: {}.", deed,
                                  status == 0 ? "it does not answer"
                                              : fmt::format("it answers with the status {}", status)));
  };
}

}  // namespace web

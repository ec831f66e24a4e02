// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "transport/websocket/url.hpp"

namespace hearsay::websocket {

/// A proxy of HTTP, which opens a tunnel for the method CONNECT.
struct proxy {
  url address;
  std::string authorization;  ///< for the header Proxy-Authorization, or empty
};

/// The variables `HTTPS_PROXY` and `NO_PROXY`.
struct proxy_settings {
  /// As with curl, the names in lower case come first.
  static proxy_settings of_environment();

  /// Nothing for this machine, and for `ws`, whose token a proxy could read. Throws `std::invalid_argument`,
  /// whose text has no password.
  std::optional<proxy> proxy_for(const url& server) const;

  std::string address;     ///< `[http://][USER:PASSWORD@]HOST[:PORT]`, or empty
  std::string exceptions;  ///< hosts and domains with commas between them, or `*`
};

}  // namespace hearsay::websocket

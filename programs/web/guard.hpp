// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace web {

/// A host name or address as it stands in a URL, that is, an IPv6 address in brackets.
std::string url_host(const std::string& address);

/// Decides whether a request comes from a page of this node. A page of another site can send requests to
/// 127.0.0.1, too. It can even make its own name resolve to 127.0.0.1 (DNS rebinding). The headers that the
/// browser sends show this, and are checked here.
class guard {
 public:
  /// `hosts` are the names and addresses under which the page is reached, as `url_host` returns them.
  /// Ports do not matter, because a proxy has another one.
  explicit guard(const std::set<std::string>& hosts);

  /// Returns why a request is refused, or an empty text if it is allowed. The arguments are the headers
  /// `Host`, `Origin` and `Sec-Fetch-Site`, empty if the request has none.
  std::string refusal(std::string_view host, std::string_view origin, std::string_view site) const;

 private:
  std::set<std::string, std::less<>> hosts_;  // without ports
};

}  // namespace web

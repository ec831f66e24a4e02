// SPDX-License-Identifier: BSL-1.0
#include "transport/websocket/proxy.hpp"

#include <boost/algorithm/string/predicate.hpp>
#include <openssl/evp.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <stdexcept>

#include "transport/websocket/target.hpp"

namespace hearsay::websocket {
namespace {

std::string first_variable(const char* name, const char* other) {
  for (const char* const each : {name, other}) {
    if (const char* const value = std::getenv(each); value != nullptr && *value != '\0') return value;
  }
  return {};
}

bool is_among(const url& server, std::string exceptions) {
  std::ranges::replace(exceptions, ',', ' ');
  std::istringstream all(exceptions);
  for (std::string each; all >> each;) {
    if (each == "*") return true;
    each.replace(0, each.find_first_not_of("*."), ".");
    if (boost::iends_with('.' + server.host, each) ||
        boost::iends_with('.' + server.host + ':' + server.port, each))
      return true;
  }
  return false;
}

std::string in_base64(const std::string& text) {
  std::string made(text.size() / 3 * 4 + 5, '\0');
  const int size =
      EVP_EncodeBlock(reinterpret_cast<unsigned char*>(made.data()),
                      reinterpret_cast<const unsigned char*>(text.data()), static_cast<int>(text.size()));
  return made.substr(0, static_cast<std::size_t>(size));
}

}  // namespace

proxy_settings proxy_settings::of_environment() {
  return {first_variable("https_proxy", "HTTPS_PROXY"), first_variable("no_proxy", "NO_PROXY")};
}

std::optional<proxy> proxy_settings::proxy_for(const url& server) const try {
  if (address.empty() || !server.secure || server.is_local() || is_among(server, exceptions))
    return std::nullopt;
  constexpr std::string_view scheme = "http://";
  const std::string rest = address.substr(boost::istarts_with(address, scheme) ? scheme.size() : 0);
  // Programs with such a proxy, as for SOCKS, rely on reaching their server directly.
  if (rest.find("://") != std::string::npos) return std::nullopt;
  const std::size_t at = rest.rfind('@');
  if (at == std::string::npos) return proxy{url("ws://" + rest), {}};
  return proxy{url("ws://" + rest.substr(at + 1)), "Basic " + in_base64(target::decoded(rest.substr(0, at)))};
} catch (const std::invalid_argument&) {
  throw std::invalid_argument(
      "HTTPS_PROXY has to be http://[USER:PASSWORD@]HOST[:PORT]. Correct it, or add the server to NO_PROXY");
}

}  // namespace hearsay::websocket

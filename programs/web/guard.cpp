// SPDX-License-Identifier: BSL-1.0
#include "guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace web {
namespace {

std::string lower(std::string_view text) {
  std::string made(text);
  std::ranges::transform(made, made.begin(),
                         [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return made;
}

// A host without its port.
std::string name_of(const std::string& host) {
  const std::size_t last = host.find_last_not_of("0123456789");
  return last != std::string::npos && host[last] == ':' ? host.substr(0, last) : host;
}

}  // namespace

std::string url_host(const std::string& address) {
  return address.find(':') == address.npos || address.starts_with('[') ? address : "[" + address + "]";
}

guard::guard(const std::set<std::string>& hosts) {
  for (const auto& host : hosts) hosts_.insert(name_of(lower(host)));
}

std::string guard::refusal(std::string_view host, std::string_view origin, std::string_view site) const {
  const auto unknown = [](const std::string& name) {
    return fmt::format(
        "This node does not serve the host name '{:.100}'. Allow it with --host, or server_options::hosts.",
        name);
  };
  const auto named = lower(host);
  if (!hosts_.contains(name_of(named))) return unknown(name_of(named));
  if (site == "cross-site" || site == "same-site") return "This request comes from another site.";
  if (origin.empty()) return "";

  const auto sender = lower(origin.starts_with("https://")  ? origin.substr(8)
                            : origin.starts_with("http://") ? origin.substr(7)
                                                            : "");
  if (sender == named) return "";
  // A proxy has changed the header Host. Only the browser knows which one it has sent.
  if (site == "same-origin") return hosts_.contains(name_of(sender)) ? "" : unknown(name_of(sender));
  return "This request comes from another site, or through a proxy that does not pass on the header Host.";
}

}  // namespace web

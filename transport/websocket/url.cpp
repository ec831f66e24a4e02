// SPDX-License-Identifier: BSL-1.0
#include "transport/websocket/url.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <stdexcept>

namespace hearsay::websocket {

url::url(std::string_view text) : secure(text.starts_with("wss://")) {
  static constexpr std::size_t longest = 256;
  const auto require = [text](bool holds) {
    if (!holds)
      throw std::invalid_argument(fmt::format(
          "{:?} is no address of a server: write wss://HOST[:PORT]/PATH, in at most {} ASCII characters",
          text.substr(0, longest), longest));
  };
  require((secure || text.starts_with("ws://")) && text.size() <= longest);
  require(std::ranges::all_of(text, [](char each) { return each > ' ' && each <= '~' && each != '#'; }));
  const std::string_view rest = text.substr(text.find("//") + 2);
  authority = rest.substr(0, rest.find_first_of("/?"));
  target = rest.substr(authority.size());
  if (!target.starts_with('/')) target.insert(0, "/");

  const bool bracketed = authority.starts_with('[');
  const std::size_t end = std::min(authority.find(bracketed ? ']' : ':'), authority.size());
  require(!bracketed || end != authority.size());
  host = bracketed ? authority.substr(1, end - 1) : authority.substr(0, end);
  const std::string after = authority.substr(bracketed ? end + 1 : end);
  require(!host.empty() && authority.find('@') == std::string::npos &&
          (after.empty() || after.starts_with(':')));
  port = after.empty() ? (secure ? "443" : "80") : after.substr(1);
  std::uint16_t number = 0;
  const auto [last, error] = std::from_chars(port.data(), port.data() + port.size(), number);
  require(error == std::errc() && last == port.data() + port.size() && number != 0);
}

bool url::is_local() const {
  in_addr number{};
  return host == "localhost" || host == "::1" ||
         (host.starts_with("127.") && ::inet_pton(AF_INET, host.c_str(), &number) == 1);
}

}  // namespace hearsay::websocket

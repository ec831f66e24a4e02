// SPDX-License-Identifier: BSL-1.0
#include "http_address.hpp"

#include <fmt/format.h>

#include <charconv>
#include <stdexcept>

#include "system.hpp"

namespace program {

http_address::http_address(const std::string& text, std::string_view option) {
  const auto colon = text.rfind(':');
  if (colon != std::string::npos) address = text.substr(0, colon);
  const char* const last = text.data() + text.size();
  const auto [end, error] =
      std::from_chars(text.data() + (colon + 1), last, port);  // from the start without a colon
  if (error != std::errc{} || end != last || port < 1 || port > 65535 ||
      (address != "*" && !is_address(address))) {
    throw std::invalid_argument(
        fmt::format("{} '{}' is not valid: write a port from 1 to 65535, or a numeric address and a "
                    "port, as in 0.0.0.0:9464 or *:9464",
                    option, text));
  }
  if (address.starts_with('[')) address = address.substr(1, address.size() - 2);
}

std::string http_address::numeric() const {
  if (address != "*") return address;
  return hearsay::settings::has_ipv6() ? "::" : "0.0.0.0";
}

}  // namespace program

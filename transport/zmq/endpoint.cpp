// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/endpoint.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <stdexcept>

#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

[[noreturn]] void refuse(std::string_view text, const detail::wording& why) {
  // The debug format escapes the text, which may come from another node.
  throw detail::worded<std::invalid_argument>(fmt::format("endpoint {:?} ", text) + why);
}

std::optional<std::string_view> after(std::string_view prefix, std::string_view text) {
  if (!text.starts_with(prefix)) return std::nullopt;
  return text.substr(prefix.size());
}

struct host {
  std::string text;  // canonical; empty if there is no valid address
  bool ipv6 = false;
  bool loopback = false;
  bool any_address = false;
};

/// Reads a numeric address, `localhost` or `*`. Other host names are not looked up.
host read_host(std::string_view text) {
  if (text == "localhost") return {"127.0.0.1", false, true, false};
  if (text == "*") return {"0.0.0.0", false, false, true};
  std::array<unsigned char, 16> address{};
  const auto all_zero = [&](std::size_t size) {
    return std::all_of(address.begin(), address.begin() + size, [](auto b) { return b == 0; });
  };
  if (inet_pton(AF_INET, std::string(text).c_str(), address.data()) == 1) {
    return {std::string(text), false, address[0] == 127, all_zero(4)};
  }
  if (text.size() <= 2 || text.front() != '[' || text.back() != ']') return {};
  const std::string inner(text.substr(1, text.size() - 2));
  if (inet_pton(AF_INET6, inner.c_str(), address.data()) != 1) return {};
  // An IPv4-mapped IPv6 address would be a second spelling of the IPv4 address.
  if (all_zero(10) && address[10] == 0xff && address[11] == 0xff) return {};
  std::array<char, INET6_ADDRSTRLEN> shortest{};
  inet_ntop(AF_INET6, address.data(), shortest.data(), shortest.size());
  return {fmt::format("[{}]", shortest.data()), true, all_zero(15) && address[15] == 1, all_zero(16)};
}

// Docker allows underscores, too. A name that ends in a number would be an abbreviated address, as 127.1 is.
bool is_host_name(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  };
  const std::string_view last = text.substr(text.rfind('.') + 1);
  return text.size() <= 253 && std::ranges::all_of(text, allowed) && !text.starts_with('.') &&
         text.find("..") == std::string_view::npos &&
         last.find_first_not_of("0123456789") != std::string_view::npos;
}

parsed_endpoint parse_tcp(std::string_view text, std::string_view rest, purpose what, reach allowed) {
  std::optional<public_key> key;
  if (const std::size_t slash = rest.find('/'); slash != std::string_view::npos) {
    if (allowed != reach::encrypted)
      refuse(text, "names the key of a node, but this node has none: " + phrase::set_key());
    if (what == purpose::bind) refuse(text, "must not name a key: this node has its own");
    try {
      key.emplace(rest.substr(slash + 1));
    } catch (const std::invalid_argument& error) {
      refuse(text.substr(0, text.find('/', 6)), fmt::format("has an invalid key: {}", error.what()));
    }
    rest = rest.substr(0, slash);
  } else if (allowed == reach::encrypted && what == purpose::connect) {
    refuse(text, "does not name the public key of that node: it should look like tcp://192.0.2.1:7400/KEY");
  }
  const std::size_t colon = rest.rfind(':');
  if (colon == std::string_view::npos) refuse(text, "has no port: it should look like tcp://127.0.0.1:7400");
  host where = read_host(rest.substr(0, colon));
  const bool named = what == purpose::resolve && where.text.empty() && is_host_name(rest.substr(0, colon));
  if (named) where.text = rest.substr(0, colon);
  if (allowed == reach::machine && !where.loopback) {
    refuse(text, "is not on the loopback interface, so " + phrase::needs_key());
  }
  if (where.text.empty()) {
    refuse(
        text,
        fmt::format(
            "has no numeric address{}: it should look like tcp://192.0.2.1:7400 or tcp://[2001:db8::1]:7400",
            what == purpose::resolve ? ", and no host name" : ""));
  }
  if (where.any_address && what != purpose::bind)
    refuse(text, "names no machine to connect to: use the address of one");
  const std::string_view port = rest.substr(colon + 1);
  std::uint32_t number = 0;
  if (port != "*") {
    const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), number);
    if (error != std::errc{} || end != port.data() + port.size() || number > 65535) {
      refuse(text, "has an invalid port: use a number from 1 to 65535");
    }
  }
  if (number == 0 && what != purpose::bind)
    refuse(text, "names no port to connect to: use a number from 1 to 65535");
  const auto port_number = static_cast<std::uint16_t>(number);
  return {.text = tcp_endpoint(where.text, port_number, key),
          .address = tcp_endpoint(where.text, port_number, {}),
          .key = key,
          .ipv6 = where.ipv6,
          .any_address = where.any_address,
          .host = where.text,
          .port = port_number,
          .named = named,
          .loopback = where.loopback};
}

}  // namespace

std::string tcp_endpoint(std::string_view host, std::uint16_t port, const std::optional<public_key>& key) {
  return fmt::format("tcp://{}:{}{}", host, port == 0 ? "*" : fmt::to_string(port),
                     key ? '/' + key->text() : "");
}

bool is_loopback(std::string_view address) { return read_host(address).loopback; }

reach reach_of(const node_options& options) {
  if (options.key) return reach::encrypted;
  return options.allow_insecure_network ? reach::network : reach::machine;
}

parsed_endpoint parse_endpoint(std::string_view text, purpose what, reach allowed) {
  if (const auto rest = after("tcp://", text)) return parse_tcp(text, *rest, what, allowed);
  if (text.starts_with(undialable)) refuse(text, "belongs to a node that only dials out: use another node");
  if (allowed != reach::machine && !text.starts_with("ipc://") && !text.starts_with("inproc://")) {
    refuse(text, fmt::format("has an unknown form: it should look like tcp://{}:7400",
                             what == purpose::bind ? "0.0.0.0" : "HOST"));
  }
  if (allowed == reach::encrypted) refuse(text, "cannot be encrypted: a node with a key uses tcp only");
  if (std::ranges::any_of(text, [](unsigned char c) { return c < ' ' || c == 127; })) {
    refuse(text, "contains control characters");
  }
  if (const auto path = after("ipc://", text)) {
    if (path->size() < 2 || (path->front() != '/' && path->front() != '@')) {
      refuse(text,
             "needs an absolute path, as in ipc:///run/app.sock, or an abstract name, as in ipc://@app");
    }
    return {.text = std::string(text), .address = std::string(text), .scheme = parsed_endpoint::kind::ipc};
  }
  if (const auto name = after("inproc://", text)) {
    if (name->empty() || name->starts_with(reserved_name) || name->starts_with("zeromq.")) {
      refuse(text, "has no name, or a reserved one: use another, as in inproc://app");
    }
    return {.text = std::string(text), .address = std::string(text), .scheme = parsed_endpoint::kind::inproc};
  }
  refuse(text,
         "has an unknown form: use tcp://127.0.0.1:PORT, tcp://[::1]:PORT, ipc:///PATH or inproc://NAME");
}

}  // namespace hearsay::transport

// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/node/options.hpp>

namespace hearsay::transport {

/// An endpoint in canonical form: equal endpoints have equal texts.
struct parsed_endpoint {
  enum class kind { tcp, ipc, inproc };
  std::string text;
  std::string address{};            ///< the same for ZeroMQ, without the key
  std::optional<public_key> key{};  ///< of the node at this endpoint
  kind scheme = kind::tcp;
  bool ipv6 = false;
  bool any_address = false;  ///< all addresses of this machine; valid for `purpose::bind` only
  std::string host{};        ///< of a tcp endpoint: an address, or with `purpose::resolve` a name
  std::uint16_t port = 0;    ///< 0 stands for any
  bool named = false;        ///< whether `host` is a name
  bool loopback = false;

  /// The address after the scheme.
  std::string rest() const { return address.substr(address.find("://") + 3); }
};

enum class purpose {
  bind,     ///< the port may be `*`
  connect,  ///< the port has to be a number
  resolve,  ///< the same, but the host may be a name, and the key may be missing
};

/// Which endpoints a node can use.
enum class reach {
  machine,   ///< those that other machines cannot reach
  network,   ///< all, in plain text
  encrypted  ///< tcp, with the key of the other node behind the port
};

/// Which endpoints a node with these options can use.
reach reach_of(const node_options& options);

/// The prefix of the inproc names that the transport itself uses.
inline constexpr std::string_view reserved_name = "hearsay-internal-";

/// The prefix of an endpoint that nobody can dial. A random number and the key follow, without a slash:
/// agents of version 0.2 save each endpoint that ends in `/KEY` as a seed, and cannot start with this one.
inline constexpr std::string_view undialable = "out:";

/// The canonical text of a tcp endpoint.
std::string tcp_endpoint(std::string_view host, std::uint16_t port, const std::optional<public_key>& key);
/// Whether this is a numeric address of the loopback interface.
bool is_loopback(std::string_view address);

/// Parses an endpoint. Throws `std::invalid_argument` if it cannot be used for `what`, or exceeds `allowed`.
/// The message says what is wrong and what to do.
parsed_endpoint parse_endpoint(std::string_view text, purpose what, reach allowed = reach::machine);

}  // namespace hearsay::transport

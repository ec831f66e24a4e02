// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

namespace hearsay {

namespace transport {
class uplink;
struct uplink_needs;
}  // namespace transport

/// Makes a node the client of a space; see docs/guide/spaces.md. The program has to link `hearsay::client`.
///
///     hearsay::node list({.data_dir = "ann", .server = {"wss://example.org/sync", "list/42", fetch_token}});
class server_link {
 public:
  /// Returns a token that is valid now. The node calls it on a thread of its own: before it first connects,
  /// and again before each token expires. If it throws, the node tries again later. The node also calls it
  /// after a refusal.
  using token_source = std::function<std::string()>;

  /// No server.
  server_link() = default;
  /// With one server.
  server_link(std::string url, std::string name, token_source source);
  /// With servers that follow each other. The node uses the first one that answers.
  server_link(std::vector<std::string> addresses, std::string name, token_source source);
  /// The same. Two strings in braces would also be the two iterators of one string.
  server_link(std::initializer_list<std::string> addresses, std::string name, token_source source);

  /// Whether there is a server.
  explicit operator bool() const noexcept { return connect_ != nullptr; }

  /// `wss://HOST/PATH`. `ws://` is only for this machine, unless `node_options::allow_insecure_network` is
  /// set.
  std::vector<std::string> urls{};
  std::string space{};   ///< its name
  token_source token{};  ///< see `token_source`
  /// A file with the certificates to trust, in place of those of the system.
  std::string ca_file{};

  /// Only for hearsay itself.
  std::unique_ptr<transport::uplink> connect(const transport::uplink_needs& with) const;

 private:
  // A pointer, so that programs without a server need no OpenSSL.
  std::unique_ptr<transport::uplink> (*connect_)(const transport::uplink_needs&) = nullptr;
};

}  // namespace hearsay
